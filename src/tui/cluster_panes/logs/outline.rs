//! Finds the [`Outline`] and the [`Widths`] of the cluster's logs, from which the [`Grid`] is built.
//!
//! Deleted entries count as if they were still in their log, so that a repair does not change the layout.

use super::entries::distinct_entries_at;
use super::entry_cell::CellShape;
use super::grid::{Form, Grid, Outline, Widths};
use super::key_commands::{KeyCommands, conflict_start};
use super::repair;
use super::snapshot_box::SNAPSHOT_LABEL_WIDTH;
use super::style::{TableKind, TableStyle};
use crate::raft::ids::Index;
use crate::raft::log::Payload;
use crate::raft::log::wire::{MEMBERS, serial_of};
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::tui::state::Pane;
use crate::tui::toolkit::pen::cells;
use crate::tui::toolkit::scroll::Extent;
use crate::tui::view_model::View;
use crate::tui::view_model::entry_text::{COMMAND_WIDTH_MAX, cell_width};
use std::ops::RangeInclusive;

/// The number of entries at the end of a log that count as recent.
const RECENT_ENTRIES: usize = 3;
/// The columns that two entries need besides their commands, with an ellipsis before each.
const TWO_ENTRIES_FRAME_WIDTH: u16 = 12;
/// A long command is not shortened further than this.
const SHORTENED_WIDTH_MIN: u16 = 9;

/// The server with the most up-to-date log.
fn newest<'a>(view: &View<'a>) -> Option<NodeView<'a>> {
    // A leader's log prevails over all earlier terms, even before it has an entry of its own.
    view.seen_nodes().max_by_key(|node| {
        let last = node.log().last();
        let leads = node.role() == Some(Role::Leader);
        (if leads { node.hard_state().term } else { last.term }, last.index)
    })
}

/// From the first conflicting entry to the last one.
pub(super) fn conflict(view: &View<'_>) -> Option<RangeInclusive<Index>> {
    let newest = newest(view);
    let conflicting = view
        .seen_nodes()
        .filter_map(|node| Some((conflict_start(view, node, newest?)?, node.log().last_index())));
    let replaced = view.deletions().filter(|it| !it.is_loss()).map(|it| (it.first.index, it.last));
    let (first, last) = conflicting.chain(replaced).reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)))?;
    Some(first..=last)
}

/// Whether the grid omits or shortens a command of the conflict, or of the entries that replace it.
pub(super) fn abridges_conflict(view: &View<'_>, grid: &Grid, style: &TableStyle) -> bool {
    let Some(conflict) = conflict(view) else { return false };
    let deletions: Vec<_> = view.deletions().collect();
    let indexes = conflict.start().0..=view.last_index().max(*conflict.end()).0;
    // No pane shows more indexes than it has columns.
    indexes.take(style.store_x.into()).map(Index).any(|index| {
        let room = grid.column(index).map_or(0, |it| it.command_width(style.shape));
        let mut entries = distinct_entries_at(view, &deletions, index).into_iter();
        entries.any(|it| it.payload != Payload::Noop && cell_width(view, it, style.store_x) > room)
    })
}

pub(super) fn of(view: &View<'_>, style: &TableStyle) -> Outline {
    let mut log_ends: Vec<_> = view.seen_nodes().map(|node| node.log().last_index()).collect();
    log_ends.extend(view.deletions().map(|deletion| deletion.last));
    log_ends.sort_unstable();
    let conflict = conflict(view);
    let newest = newest(view);
    let cursor = cursor(view, style);
    let is_free_play = !view.shows().has_own_pages;
    // A play's pages and the cursor choose their own entries.
    let key_commands = match newest.filter(|_| is_free_play && cursor.is_none()) {
        Some(newest) => KeyCommands::of(view, newest, conflict.is_some()),
        None => KeyCommands::default(),
    };
    let outline = Outline {
        key_commands,
        favours_writes: false,
        prioritized: Vec::new(),
        last: log_ends.last().copied().unwrap_or_default(),
        newest: newest.map_or(Index::ZERO, |node| node.log().last_index()).max(Index::FIRST),
        conflict,
        mentioned: mentioned(view),
        marked: Vec::new(),
        log_ends,
        snapshot_ends: snapshot_ends(view),
        is_typed: !view.cluster.setup().presets.is_empty(),
        cursor,
    };
    match view.repair_pair().filter(|_| style.kind == TableKind::Repair) {
        Some(pair) => repair::outline(view, pair, outline),
        None => outline,
    }
}

/// The end of the shortest snapshot, and of the shortest on a server that is up. The boxes of the others are wider.
fn snapshot_ends(view: &View<'_>) -> Vec<Index> {
    let shortest = |includes_down: bool| {
        let nodes = view.seen_nodes().filter(|node| includes_down || node.is_up());
        nodes.map(|node| node.log().base().index).filter(|end| *end > Index::ZERO).min()
    };
    [true, false].into_iter().filter_map(shortest).collect()
}

/// While the frame is about a message that repairs a conflict: the compared entry, the first command on each side, and
/// then the rest of the conflict. A play's pages choose their own entries.
fn prioritized(view: &View<'_>, outline: &Outline) -> Vec<Index> {
    let is_about_repair =
        !view.shows().has_own_pages && view.follower_repaired_by_subject().is_some();
    let (Some(conflict), Some(comparison)) =
        (outline.conflict.as_ref().filter(|_| is_about_repair), view.comparison())
    else {
        return Vec::new();
    };
    let compared = Some(comparison.index).filter(|index| conflict.contains(index));
    let first_commands = outline.key_commands.conflicting.iter().copied();
    compared.into_iter().chain(first_commands).chain(first_indexes(conflict)).collect()
}

/// As many indexes of a range as can get their commands on any screen.
pub(super) fn first_indexes(range: &RangeInclusive<Index>) -> impl Iterator<Item = Index> + use<> {
    const COUNT_MAX: usize = 16;
    (range.start().0..=range.end().0).take(COUNT_MAX).map(Index)
}

/// The entries that a text points at. A text cannot point at the entries that the user adds, so wherever tags can
/// appear, recent serial numbers and membership changes count too.
fn mentioned(view: &View<'_>) -> Vec<RangeInclusive<Index>> {
    let mut ranges: Vec<_> = view.pointers().iter().filter_map(|it| it.indexes.clone()).collect();
    let leader = view.facts.leader.filter(|leader| view.sees(leader.id()));
    if let Some(log) = leader.map(NodeView::log).filter(|_| view.shows().has_own_pages) {
        let recent = (1..=log.last_index().0).rev().take(RECENT_ENTRIES);
        for entry in recent.filter_map(|index| log.entry(Index(index))) {
            let bytes = entry.payload.as_bytes();
            if serial_of(bytes).is_some() || bytes.first() == Some(&MEMBERS) {
                ranges.push(entry.index..=entry.index);
            }
        }
    }
    ranges
}

/// The index under the cursor, and the page around it. The cursor also follows the event selected in the Why pane.
fn cursor(view: &View<'_>, style: &TableStyle) -> Option<(Index, RangeInclusive<Index>)> {
    if !view.ui.selection.is_on_entry() && view.highlighted_event().is_none() {
        return None;
    }
    let extent = extent(view, style.logs_width(), style.shape);
    let scroll = view.ui.visible_scroll(Pane::Logs, extent);
    let page_end = (scroll.top + extent.page).min(extent.count);
    Some((Index(scroll.cursor as u64 + 1), Index(scroll.top as u64 + 1)..=Index(page_end as u64)))
}

/// The columns that the terms of all entries leave for commands. Returns `None` if the logs have to scroll.
pub(super) fn spare_width(outline: &Outline, style: &TableStyle) -> Option<u16> {
    style.logs_width().checked_sub(cells(outline.last.0).checked_mul(style.shape.compact_width())?)
}

pub(super) fn grid(view: &View<'_>, mut outline: Outline, style: &TableStyle, notes: u16) -> Grid {
    // The repair scene points at the column after a log, which must lie beyond the padding of the last command.
    let pointer_width = if style.kind == TableKind::Repair { style.shape.padding } else { 0 };
    let pane = style.logs_width().saturating_sub(pointer_width);
    let is_free_play = !view.shows().has_own_pages;
    // Long commands are shortened further, so that the conflict and the newest entry both fit. In free play that must not
    // depend on the length of the logs.
    let spare = spare_width(&outline, style).filter(|_| !is_free_play);
    let spare = spare.unwrap_or(pane.saturating_sub(TWO_ENTRIES_FRAME_WIDTH));
    let has_both = outline.conflict.as_ref().is_some_and(|it| *it.start() < outline.last);
    let share = if has_both { spare / 2 } else { spare };
    let padding = 2 * style.shape.padding;
    let shortened_width =
        share.saturating_sub(padding).clamp(SHORTENED_WIDTH_MIN, COMMAND_WIDTH_MAX);
    let deletions: Vec<_> = view.deletions().collect();
    let entries_at = |index| distinct_entries_at(view, &deletions, index);
    let command = &|index| {
        let mut entries = entries_at(index);
        if entries.is_empty()
            && view.seen_nodes().map(NodeView::log).any(|log| log.base().index == index)
        {
            return SNAPSHOT_LABEL_WIDTH;
        }
        entries.retain(|entry| !style.is_crowded || entry.payload != Payload::Noop);
        let widths = entries.iter().map(|entry| cell_width(view, *entry, shortened_width));
        style.shape.added_width(widths.max().unwrap_or(0))
    };
    let has_write = &|index| entries_at(index).iter().any(|entry| entry.payload != Payload::Noop);
    let widths = Widths { pane, shape: style.shape, command, has_write, notes };
    let log_ends = outline.log_ends.clone();
    let fold_start = |index| fold_start(view, &log_ends, index);
    let build = |outline: &Outline| {
        if is_free_play { outline.folded_grid(&widths, &fold_start) } else { outline.grid(&widths) }
    };
    let mut grid = build(&outline);
    // The columns move only if that reveals the first hidden command that the message is about.
    if outline.prioritized.is_empty() {
        let prioritized = prioritized(view, &outline);
        let is_expanded =
            |grid: &Grid, index| grid.column(index).is_some_and(|it| it.form == Form::Expanded);
        if let Some(&hidden) =
            prioritized.iter().find(|&&index| has_write(index) && !is_expanded(&grid, index))
        {
            outline.prioritized = prioritized;
            let moved = build(&outline);
            if is_expanded(&moved, hidden) {
                grid = moved;
            } else {
                outline.prioritized.clear();
            }
        }
    }
    // Long logs scroll to a compared entry only if it would be hidden.
    match view.comparison().map(|comparison| comparison.index) {
        Some(index) if index > Index::ZERO && grid.column(index).is_none() => {
            outline.marked.push(index);
            build(&outline)
        }
        _ => grid,
    }
}

/// The first of the indexes up to `index` that can share a cell: each log has all of them from one term, or none, or has
/// them in its snapshot. Each server knows that all of them are committed, or none.
fn fold_start(view: &View<'_>, log_ends: &[Index], index: Index) -> Index {
    let logs = || view.seen_nodes().map(NodeView::log);
    let mut terms = logs().filter_map(|log| log.term_at(index));
    if terms.next().is_some_and(|first| terms.any(|term| term != first)) {
        return index;
    }
    let commits = view.seen_nodes().map(NodeView::commit_index).chain([view.committed()]);
    let ends = log_ends.iter().copied().chain(logs().map(|log| log.base().index)).chain(commits);
    let starts = logs().filter(|log| log.entry(index).is_some()).map(|it| it.first_of_run(index));
    ends.filter(|end| *end < index).map(Index::next).chain(starts).fold(Index::FIRST, Index::max)
}

/// The extent for scrolling sideways. A page has the entries that fit even beside a long command.
pub(super) fn extent(view: &View<'_>, width: u16, shape: CellShape) -> Extent {
    let page = width.saturating_sub(COMMAND_WIDTH_MAX + 2) / shape.compact_width();
    Extent {
        count: usize::try_from(view.last_index().0).unwrap_or(usize::MAX),
        page: page.max(1).into(),
    }
}
