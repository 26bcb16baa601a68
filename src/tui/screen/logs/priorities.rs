//! Decides which entries of the cluster's logs matter most, and builds the [`Grid`] from that.

use super::entries::{distinct_entries_at, is_conflict};
use super::entry_cell::CellShape;
use super::entry_text::{COMMAND_WIDTH_MAX, cell_text};
use super::grid::{Form, Grid, GridBuilder};
use super::snapshot_box;
use super::style::TableStyle;
use crate::raft::ids::Index;
use crate::raft::log::wire::{MEMBERS, serial_of};
use crate::raft::log::{Payload, RaftLog};
use crate::sim::cluster::NodeView;
use crate::tui::context::View;
use crate::tui::context::store_keys::partition_point;
use crate::tui::state::Pane;
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::scroll::Extent;

/// The number of entries at the end of a log that count as recent.
const RECENT_ENTRIES: usize = 3;
/// The most entries of a deletion that are kept in view.
const DELETED_ENTRIES_MAX: usize = 3;
/// The columns that two entries need besides their commands, with an ellipsis before each.
const TWO_ENTRIES_FRAME_WIDTH: u16 = 12;

/// The grid for this moment. If it can, it leaves `note_width` columns after the logs.
pub(super) fn grid(view: &View<'_>, style: &TableStyle, note_width: u16) -> Grid {
    let deletions: Vec<_> = view.deletions().filter(|_| style.lines > 1).collect();
    let conflicts: Vec<_> =
        view.seen_nodes().filter_map(|node| Some((node, first_conflict(view, node)?))).collect();
    // Long commands are shortened further, so that the conflict and the newest entry both fit.
    let shortened_width = if conflicts.is_empty() {
        COMMAND_WIDTH_MAX
    } else {
        (style.logs_width().saturating_sub(TWO_ENTRIES_FRAME_WIDTH) / 2).min(COMMAND_WIDTH_MAX)
    };
    let command_width = |index| {
        let mut entries = distinct_entries_at(view, index);
        if entries.is_empty() && view.seen_nodes().any(|node| node.log().base().index == index) {
            return snapshot_box::SNAPSHOT_LABEL_WIDTH;
        }
        entries.extend(deletions.iter().filter_map(|deletion| deletion.entry(index)));
        entries.retain(|entry| style.expands_no_ops || entry.payload != Payload::Noop);
        let widths = entries.iter().map(|entry| columns(&cell_text(view, *entry, shortened_width)));
        style.shape.added_width(widths.max().unwrap_or(0))
    };
    let last = deletions.iter().map(|deletion| deletion.last).fold(view.last_index(), Index::max);
    let mut builder =
        GridBuilder::new(style.logs_width(), last, style.shape.compact_width(), &command_width);
    let after_commit_mark =
        conflicts.iter().filter(|(node, index)| node.commit_index() >= index.prev());
    builder.needs_space_before = after_commit_mark.map(|(_, index)| *index).collect();

    let anchor = show_cursor(view, style, &mut builder);
    // A play's texts mention the entries' commands, so commands matter more than notes.
    if view.simulation.narrator().has_texts() && builder.clone().show_all(Form::Expanded) {
        let entries = view.seen_nodes().flat_map(|node| node.log().iter());
        for entry in entries.filter(|entry| entry.payload != Payload::Noop) {
            builder.show(entry.index, Form::Expanded);
        }
        // Only no-ops and snapshots are left to expand, and a text's tags matter more than they do.
        if view.pointers().iter().any(|pointer| !pointer.tag.is_empty()) {
            return builder.fill(anchor, note_width);
        }
    }
    show_mentioned(view, &mut builder);
    let conflict = conflicts.iter().map(|(_, index)| *index).min();
    let leader = view.facts.leader.filter(|leader| view.sees(leader.id()));
    let newest = leader.map(|leader| leader.log().last_index());
    let divergence = divergence(view);
    for index in [conflict, newest, Some(view.last_index()), divergence].into_iter().flatten() {
        builder.show(index, Form::Compact);
        builder.show(index, Form::Expanded);
    }
    // Without their last entries, logs of different lengths would look alike.
    let log_ends = view.seen_nodes().map(|node| node.log().last_index());
    for index in divergence.map(Index::prev).into_iter().chain(log_ends) {
        builder.show(index, Form::Compact);
    }
    // If a run has serial numbers or membership changes, they are what the user is watching.
    let recent = leader.into_iter().flat_map(|leader| {
        let log = leader.log();
        let indexes = (1..=log.last_index().0).rev().take(RECENT_ENTRIES);
        indexes.filter_map(|index| log.entry(Index(index)))
    });
    for entry in recent {
        let bytes = entry.payload.as_bytes();
        if serial_of(bytes).is_some() || bytes.first() == Some(&MEMBERS) {
            builder.show(entry.index, Form::Expanded);
        }
    }
    for deletion in &deletions {
        for index in (deletion.first.index.0..=deletion.last.0).take(DELETED_ENTRIES_MAX) {
            builder.show(Index(index), Form::Expanded);
        }
    }
    builder.fill(anchor, note_width)
}

/// Shows the entry under the cursor and the page around it. Returns the page's last index.
fn show_cursor(view: &View<'_>, style: &TableStyle, builder: &mut GridBuilder<'_>) -> Index {
    let extent = extent(view, style.logs_width(), style.shape);
    let scroll = view.ui.visible_scroll(Pane::Logs, extent);
    // The cursor also follows the event that is selected in the Why pane.
    if !view.ui.on_entry && view.highlighted_event().is_none() {
        return view.last_index();
    }
    builder.show(Index(scroll.cursor as u64 + 1), Form::Expanded);
    let page_end = (scroll.top + extent.page).min(extent.count);
    for position in scroll.top..page_end {
        builder.show(Index(position as u64 + 1), Form::Compact);
    }
    Index(page_end as u64)
}

/// Shows the entries that the consistency check compares, and those that a text points at.
fn show_mentioned(view: &View<'_>, builder: &mut GridBuilder<'_>) {
    if let Some(checks) = view.log_checks() {
        builder.show(checks.described_index(), Form::Compact);
    }
    let ranges = view.pointers().iter().filter_map(|pointer| pointer.indexes.as_ref());
    for range in ranges.clone() {
        builder.show(*range.start(), Form::Compact);
    }
    for form in [Form::Compact, Form::Expanded] {
        for range in ranges.clone() {
            let mut index = *range.start();
            while range.contains(&index) && builder.show(index, form) {
                index = index.next();
            }
        }
    }
}

/// The extent for scrolling sideways. A page has the entries that fit even beside a long command.
pub(super) fn extent(view: &View<'_>, width: u16, shape: CellShape) -> Extent {
    let page =
        width.saturating_sub(shape.added_width(COMMAND_WIDTH_MAX) + 2) / shape.compact_width();
    Extent {
        count: usize::try_from(view.last_index().0).unwrap_or(usize::MAX),
        page: page.max(1).into(),
    }
}

/// The first entry of a log that is in conflict. All later ones are too, so a binary search finds it.
pub(super) fn first_conflict(view: &View<'_>, node: NodeView<'_>) -> Option<Index> {
    let log = node.log();
    let agrees = |index| !log.entry(Index(index)).is_some_and(|it| is_conflict(view, node, it));
    if agrees(log.last_index().0) {
        return None;
    }
    Some(Index(partition_point(log.first_index().0..log.last_index().0, agrees)))
}

/// The first index at which a log has a different term from the longest log.
fn divergence(view: &View<'_>) -> Option<Index> {
    let longest = view.seen_nodes().map(NodeView::log).max_by_key(|log| log.last_index())?;
    let first_difference = |log: &RaftLog| {
        let agrees = |index| log.term_at(Index(index)) == longest.term_at(Index(index));
        let first = log.first_index().max(longest.first_index()).0;
        let last = log.last_index().0;
        (first <= last && !agrees(last)).then(|| Index(partition_point(first..last, agrees)))
    };
    view.seen_nodes().map(NodeView::log).filter_map(first_difference).min()
}
