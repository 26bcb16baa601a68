//! The presenter view's picture of a log repair: the leader's log right above a follower's, and between them the append
//! and the verdict of its check. One line sums up the other servers.
//!
//! Here, the *leader* is the upper server of [`View::repair_pair`]. It may be stale, or may not lead at all.

use super::grid::{Form, Grid, Outline};
use super::outline::first_indexes;
use super::style::TableKind;
use super::table::Table;
use crate::raft::ids::{Index, NodeSet};
use crate::raft::log::Payload;
use crate::raft::node::Role;
use crate::raft::node::event::words::entries;
use crate::raft::text::join_with;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::MessageSummary;
use crate::sim::explain::facts::conflict::first_conflict_between;
use crate::sim::explain::wording::removed::Deletion;
use crate::tui::state::layout::{split_left, split_top};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::wrap::wrap;
use crate::tui::view_model::View;
use crate::tui::view_model::entry_text::cell_text;
use crate::tui::view_model::picture::log_check::next_index_move;
use crate::tui::view_model::subject::FrameSubject;
use crate::tui::view_model::words::first_that_fits;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// From this height on, a blank line follows the headline.
const HEIGHT_FOR_MARGIN: u16 = 22;

/// The table leaves the last column free, for the pointer to a nextIndex after the end of the log.
pub(crate) fn table_area(area: Rect) -> Rect {
    Rect { width: area.width.saturating_sub(1), ..area }
}

/// Narrows the outline of all logs to these two, and puts the entries of the frame's message first.
pub(super) fn outline(view: &View<'_>, pair: [NodeView<'_>; 2], all_logs: Outline) -> Outline {
    let [leader, follower] = pair;
    let follower_end = follower.log().last_index();
    let deleted = view.deletion(follower).map(|it| it.first.index..=it.last);
    let conflict =
        first_conflict_between(follower.log(), leader.log()).map(|first| first..=follower_end);
    let conflict = deleted.or(conflict);
    let compared = view.comparison().and_then(|it| it.marked_index(follower.id()));
    // In a deletion, the entries that are replaced matter more than the one that has matched.
    let (before, after) =
        if view.deletion(follower).is_some() { (None, compared) } else { (compared, None) };
    let sent = sent_entries(view, leader);
    let changed = conflict.iter().chain(&sent).flat_map(first_indexes);
    let prioritized = before.into_iter().chain(changed).chain(after).collect();
    let newest = leader.log().last_index().max(Index::FIRST);
    let last = conflict.as_ref().map_or(follower_end, |it| *it.end()).max(follower_end).max(newest);
    let first_sent = sent.map(|sent| *sent.start());
    let pointed_at = [compared, shown_next_index(view, pair), first_sent].into_iter().flatten();
    Outline {
        last,
        newest,
        prioritized,
        marked: pointed_at.filter(|index| (Index::FIRST..=last).contains(index)).collect(),
        log_ends: vec![follower_end, newest],
        favours_writes: true,
        conflict,
        ..all_logs
    }
}

fn shown_next_index(view: &View<'_>, [leader, follower]: [NodeView<'_>; 2]) -> Option<Index> {
    let progress = leader.progress(follower.id()).filter(|_| view.shows().explanations)?;
    Some(progress.next_index)
}

/// The entries of the append that the frame is about, lost or not. `None` unless this leader has sent it in its current
/// term, because a former leader may have other entries there.
fn sent_entries(view: &View<'_>, leader: NodeView<'_>) -> Option<RangeInclusive<Index>> {
    let (term, MessageSummary::Append { prev, count, .. }) = view.subject()?.contents()? else {
        return None;
    };
    let (sender, _) = view.subject_link()?;
    let is_current = sender == leader.id()
        && leader.role() == Some(Role::Leader)
        && term == leader.hard_state().term;
    (is_current && count > 0).then(|| prev.index.next()..=prev.index.plus(count))
}

/// Draws the picture at the top of `area`, and returns its height, including a blank line below it.
pub(crate) fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) -> u16 {
    let Some(pair) = view.repair_pair() else {
        let height = (2 + cells(view.server_rows())).min(area.height);
        super::draw_untitled(
            view,
            TableKind::LogsOnly,
            Rect { height, ..area },
            Rect::ZERO,
            buffer,
        );
        return height + 1;
    };
    let (_, rest) = split_top(area, u16::from(area.height >= HEIGHT_FOR_MARGIN));
    let (marker_line, rest) = split_top(rest, 1);
    let table = Table::new(view, TableKind::Repair, table_area(rest));
    table.draw(view, buffer);
    let (_, marker_line) = split_left(marker_line, table.style.logs_x);
    draw_next_index(view, pair, &table.grid, marker_line, buffer);

    let (_, between) = split_top(rest, 1 + table.style.shape.height);
    let [_, between, _] = table.split(between);
    draw_append(view, pair[0], &table.grid, between, buffer);
    draw_verdict(view, &table.grid, split_top(between, 1).1, buffer);

    let (_, below) = split_top(rest, 1 + 2 * table.style.lines);
    let width = below.width.saturating_sub(2);
    let mut summary = commands_in_full(view, pair, &table, width);
    summary.extend(wrap(&self::summary(view, pair, &table.grid), width));
    for (row, line) in (0..below.height).zip(&summary) {
        Pen::on(buffer, below, row, view.theme).skip(1).text(line, view.theme.text());
    }
    below.y - area.y + cells(summary.len()) + 1
}

/// Draws the leader's nextIndex for the follower above its column, and how the last rejection has moved it.
fn draw_next_index(
    view: &View<'_>,
    [leader, follower]: [NodeView<'_>; 2],
    grid: &Grid,
    line: Rect,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    let Some(index) = shown_next_index(view, [leader, follower]) else {
        if leader.role() != Some(Role::Leader) && view.shows().explanations {
            let text =
                format!("{} has no nextIndex for {}: it does not lead", leader.id(), follower.id());
            Pen::on(buffer, line, 0, theme).text(&text, theme.label());
        }
        return;
    };
    let (value, style) = match next_index_move(view, leader.id(), follower.id()) {
        None if view.facts.is_progress_in_flight(leader, follower.id()) => {
            (format!("{index} (reply in flight)"), theme.text())
        }
        Some(moved) => (moved.text(theme), theme.loud().bold()),
        None => (index.to_string(), theme.text()),
    };
    let wordings = [
        format!("{}'s nextIndex for {}: {value}", leader.id(), follower.id()),
        format!("nextIndex {value}"),
    ];
    let x = grid.column(index).map_or(grid.end_of(index), |column| column.x + 1);
    let sign = if theme.is_ascii() { 'v' } else { '▼' };
    draw_at_column((sign, &wordings, style), x, view, line, buffer);
}

/// Draws a bracket below the leader's entries that the append carries.
fn draw_append(
    view: &View<'_>,
    leader: NodeView<'_>,
    grid: &Grid,
    line: Rect,
    buffer: &mut Buffer,
) {
    let Some(sent) = sent_entries(view, leader) else { return };
    let theme = view.theme;
    let is_lost = matches!(view.subject(), Some(FrameSubject::Lost(..)));
    let (outcome, style) =
        if is_lost { (", lost", theme.lost().bold()) } else { ("", theme.loud()) };
    let label = format!(" append {}{outcome} ", entries(*sent.start(), *sent.end()));
    let start = grid.column(*sent.start()).map_or(grid.end_of(*sent.start()), |column| column.x);
    let width = grid.end_of(*sent.end()).saturating_sub(start);
    let [left, bar, right] =
        if theme.is_ascii() { ['\\', '_', '/'] } else { ['╰', '─', '╯'] };
    let mut pen = Pen::on(buffer, line, 0, theme);
    if width >= 2 {
        pen.go_to(start).symbol(left, style).repeat(bar, width - 2, style).symbol(right, style);
    }
    let label_width = columns(&label);
    let x = match width.checked_sub(label_width + 2) {
        Some(spare) => start + 1 + spare / 2,
        None if start + width + label_width <= line.width => start + width,
        None => start.saturating_sub(label_width),
    };
    Pen::on(buffer, line, 0, theme).go_to(x).text(&label, style);
}

fn draw_verdict(view: &View<'_>, grid: &Grid, line: Rect, buffer: &mut Buffer) {
    let Some(comparison) = view.comparison() else { return };
    let has_match_column = false;
    let verdicts = comparison.verdicts(view.theme, has_match_column);
    let Some(verdict) = verdicts.first() else { return };
    let Some((sign, wordings)) = &verdict.at_column else { return };
    // Index 0 has no column.
    let x = grid.column(comparison.index).map_or(0, |column| column.x + 1);
    draw_at_column((*sign, wordings, verdict.style), x, view, line, buffer);
}

/// Draws a sign at `x`, and the longest wording that fits after it, or else before it.
fn draw_at_column(
    (sign, wordings, style): (char, &[String], Style),
    x: u16,
    view: &View<'_>,
    line: Rect,
    buffer: &mut Buffer,
) {
    let wider_side = x.max(line.width.saturating_sub(x + 1));
    let text = first_that_fits(wordings.iter().cloned(), wider_side.saturating_sub(1));
    let width = columns(&text) + 1;
    let mut pen = Pen::on(buffer, line, 0, view.theme);
    if x + width >= line.width && width <= x {
        pen.go_to(x - width).text(&format!("{text} {sign}"), style);
    } else {
        pen.go_to(x).text(&format!("{sign} {text}"), style);
    }
}

/// One line for the first conflicting command on each side, if its cell is too narrow for it. Two long commands often
/// differ only near their ends.
fn commands_in_full(
    view: &View<'_>,
    [leader, follower]: [NodeView<'_>; 2],
    table: &Table<'_>,
    width: u16,
) -> Vec<String> {
    let deletion = view.deletion(follower);
    let first = deletion
        .map(|it| it.first.index)
        .or_else(|| first_conflict_between(follower.log(), leader.log()));
    let Some(first) = first else { return Vec::new() };
    let line = |(server, deletion): (NodeView<'_>, Option<Deletion<'_>>)| {
        let mut shown = table.grid.columns.iter().filter(|column| column.index >= first);
        let (column, entry) = shown.find_map(|column| {
            let entry = match deletion {
                Some(deletion) => deletion.entry(column.index),
                None => server.log().entry(column.index),
            };
            Some((column, entry.filter(|entry| entry.payload != Payload::Noop)?))
        })?;
        let verb = if deletion.is_some() { "was" } else { "is" };
        let name = format!("{}'s #{} {verb} ", server.id(), entry.index);
        let in_full = cell_text(view, entry, width.saturating_sub(columns(&name)));
        let in_cell = cell_text(view, entry, table.style.shape.command_width(column.width));
        (column.form == Form::Expanded && in_full != in_cell).then(|| name + &in_full)
    };
    [(leader, None), (follower, deletion)].into_iter().filter_map(line).collect()
}

/// Says how the other servers' logs compare with the leader's, after naming any deleted commands that have no room.
fn summary(view: &View<'_>, [leader, follower]: [NodeView<'_>; 2], grid: &Grid) -> String {
    let mut sentences = Vec::new();
    if let Some(deletion) = view.deletion(follower)
        && grid.hidden_count(deletion.last) > grid.hidden_count(deletion.first.index.prev())
    {
        sentences.push(format!("{} {} {}.", follower.id(), deletion.verb(), deletion.described()));
    }
    let others = view.cluster.nodes().filter(|it| ![leader.id(), follower.id()].contains(&it.id()));
    let others: Vec<_> = others.map(|it| (compare_logs(view, it, leader), it.id())).collect();
    for comparison in others.iter().map(|(comparison, _)| comparison).collect::<BTreeSet<_>>() {
        let servers: NodeSet =
            others.iter().filter(|it| it.0 == *comparison).map(|it| it.1).collect();
        let verb = if servers.len() == 1 { "has" } else { "have" };
        sentences.push(format!("{} {verb} {}.", join_with("and", servers.iter()), comparison.1));
    }
    sentences.join(" ")
}

/// Whether a server's log differs from the leader's, and what that server has. Each server compacts its log by itself.
fn compare_logs(view: &View<'_>, node: NodeView<'_>, leader: NodeView<'_>) -> (bool, String) {
    let name = leader.id();
    if view.facts.first_difference(node, leader).is_some() {
        return (true, format!("a different log from {name}"));
    }
    let [own, leaders] = [node, leader].map(|it| it.log().base().index);
    let (first, last) = (own.min(leaders).next(), own.max(leaders));
    let form = if own < leaders { "still in the log" } else { "in a snapshot" };
    if own == leaders {
        (false, format!("the same log as {name}"))
    } else {
        (false, format!("the same history as {name}, but with {} {form}", entries(first, last)))
    }
}
