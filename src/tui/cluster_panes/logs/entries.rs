//! The parts of the Logs pane: the indexes, a server's entries and snapshot, and the mark of a compared entry.

use super::entry_cell::{CellShape, EntryCell};
use super::grid::{Column, Form, Grid};
use super::snapshot_box::SnapshotBox;
use crate::raft::ids::Index;
use crate::raft::log::Entry;
use crate::sim::cluster::NodeView;
use crate::sim::explain::wording::removed::Deletion;
use crate::tui::toolkit::pen::{Pen, columns, digits};
use crate::tui::view_model::View;
use crate::tui::view_model::entry_text::{cell_text, skip_note};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// If the index labels are too wide for their columns, only multiples of this number are labelled.
const INDEX_LABEL_INTERVAL: u64 = 5;

/// Draws the indexes on the first line of `area`.
pub(super) fn draw_indexes(
    view: &View<'_>,
    grid: &Grid,
    marks_commits: bool,
    area: Rect,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    if grid.columns.is_empty() && grid.gaps.is_empty() {
        Pen::on(buffer, area, 0, theme).skip(1).text("no entries", theme.label());
    }
    // If labels would overlap, the one with the earliest of these reasons is drawn.
    let rank = |column: &Column| {
        let reasons = [
            column.form == Form::Folded,
            view.chosen_index() == Some(column.index),
            view.comparison().is_some_and(|comparison| comparison.index == column.index),
            digits(column.index.0) < column.width,
            grid.column(column.index.prev()).is_none(),
            column.index.0.is_multiple_of(INDEX_LABEL_INTERVAL),
        ];
        reasons.iter().position(|applies| *applies)
    };
    let mut labelled: Vec<_> =
        grid.columns.iter().filter_map(|column| Some((rank(column)?, column))).collect();
    labelled.sort_by_key(|(rank, _)| *rank);
    let mut occupied = Vec::<(u16, u16)>::new();
    for (_, column) in labelled {
        // Where the `#` alone would make two labels touch, it is left out.
        let is_tight = digits(column.index.0) + 1 == column.width;
        let bare = (column.form != Form::Folded).then(|| column.index.to_string());
        let labels = [(!is_tight || bare.is_none()).then(|| column.label()), bare];
        let placed = labels.into_iter().flatten().find_map(|label| {
            let width = columns(&label);
            // A label begins above the term, not above the edge of the cell.
            let x =
                (column.x + u16::from(width < column.width)).min(area.width.saturating_sub(width));
            let is_free = occupied.iter().all(|(start, end)| x > *end || x + width < *start);
            is_free.then_some((label, x, width))
        });
        if let Some((label, x, width)) = placed {
            occupied.push((x, x + width));
            let style = if marks_commits { index_style(view, column.index) } else { theme.label() };
            Pen::on(buffer, area, 0, theme).go_to(x).text(&label, style);
        }
    }
}

/// An index is bright if any server has known it to be committed.
pub(super) fn index_style(view: &View<'_>, index: Index) -> Style {
    if view.chosen_index() == Some(index) {
        view.theme.ask()
    } else if index <= view.committed() {
        view.theme.loud().bold()
    } else {
        view.theme.label()
    }
}

/// Draws a server's snapshot, and the mark of its compared entry, over its row of entries.
pub(super) fn draw_snapshot_and_check(
    view: &View<'_>,
    node: NodeView<'_>,
    grid: &Grid,
    shape: CellShape,
    area: Rect,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    let base = node.log().base().index;
    let marked = view.comparison().and_then(|it| grid.column(it.marked_index(node.id())?));
    if let Some(last) = grid.columns.iter().rfind(|column| column.index <= base) {
        let x = grid.columns[0].x;
        let mut snapshot = SnapshotBox::of(view, node, last.right() - x);
        if let Some(column) = marked.filter(|column| column.index <= base) {
            snapshot.clear_from(column.x - x);
        }
        snapshot.draw(theme, Pen::on(buffer, area, 0, theme).go_to(x));
        if shape.height > 1 {
            snapshot.draw_blank(theme, Pen::on(buffer, area, 1, theme).go_to(x));
        }
    }
    if let Some(column) = marked {
        let mut pen = Pen::on(buffer, area, 0, theme);
        draw_compared_term(view, node, column.index, shape, pen.go_to(column.x));
        // A command in the second row stays readable.
        let has_command =
            column.width > shape.compact_width() && node.log().entry(column.index).is_some();
        if shape.height > 1 && theme.has_fills() && !has_command {
            let mut pen = Pen::on(buffer, area, 1, theme);
            pen.go_to(column.x).clear_ahead(shape.compact_width());
            pen.repeat(' ', shape.compact_width(), theme.ask().not_underlined());
        }
    }
}

/// The cell for a server's entry. It is compact if `command_width` is 0.
pub(super) fn cell(
    view: &View<'_>,
    node: NodeView<'_>,
    entry: Entry<'_>,
    command_width: u16,
) -> EntryCell {
    let theme = view.theme;
    let knows_commit = node.is_up() && entry.index <= node.commit_index();
    let mut fills = if !node.is_up() {
        [theme.dimmed_entry(entry.term), theme.on_disk()]
    } else if command_width == 0 && view.simulation.setup().has_placeholder_command(entry) {
        [theme.entry(entry.term); 2]
    } else {
        [theme.entry(entry.term), theme.command(entry.term, knows_commit)]
    };
    let is_answered =
        view.ui.shown_answers().is_some_and(|it| it.points_at(node.id(), entry.position()));
    if is_answered || view.points_at_entry(node.id(), entry.index) {
        fills = fills.map(|fill| fill.underlined().bold());
    }
    let [fill, command_fill] = fills;
    EntryCell {
        term: entry.term,
        command: if command_width > 0 {
            let note = skip_note(view, node, entry);
            cell_text(view, entry, command_width.saturating_sub(columns(note))) + note
        } else {
            String::new()
        },
        mark: if knows_commit { theme.committed_sign() } else { ' ' },
        is_conflict: is_conflict(view, node, entry) && view.shows().conflict_marks,
        fill,
        command_fill,
    }
}

/// Whether to mark an entry as conflicting. Always false from one server's viewpoint, because it cannot know.
fn is_conflict(view: &View<'_>, node: NodeView<'_>, entry: Entry<'_>) -> bool {
    view.shows().viewpoint.is_none() && view.facts.conflicts_up_to(node, entry)
}

/// Highlights the term that a message compares, or shows that there is none. Without colours, it is `»4«`, or `»4✓`.
fn draw_compared_term(
    view: &View<'_>,
    node: NodeView<'_>,
    index: Index,
    shape: CellShape,
    pen: &mut Pen<'_>,
) {
    let theme = view.theme;
    let [open, close] = theme.comparison_signs();
    let style = theme.ask().not_underlined();
    let conflicts = node.log().entry(index).is_some_and(|entry| is_conflict(view, node, entry));
    let knows_commit = node.is_up() && (Index::FIRST..=node.commit_index()).contains(&index);
    if conflicts && view.shows().conflict_marks && (theme.has_fills() || !knows_commit) {
        pen.skip(1);
    } else {
        pen.clear_ahead(1).symbol(if theme.has_fills() { ' ' } else { open }, style);
    }
    pen.clear_ahead(shape.term_width);
    if let Some(term) = node.log().term_at(index) {
        pen.number(term.0, shape.term_width, style);
    } else {
        let is_compacted = index < node.log().base().index;
        let symbol = if is_compacted { theme.signs.snapshot } else { theme.signs.free };
        pen.right(&symbol.to_string(), shape.term_width, style);
    }
    if knows_commit {
        pen.clear_ahead(1).symbol(theme.committed_sign(), style);
    } else if theme.has_fills() {
        pen.clear_style_ahead(1).paint(1, style);
    } else {
        pen.symbol(close, style);
    }
}

/// The different entries that the servers have or have just deleted at an index, ordered by term.
pub(super) fn distinct_entries_at<'a>(
    view: &View<'a>,
    deletions: &[Deletion<'a>],
    index: Index,
) -> Vec<Entry<'a>> {
    let mut entries = Vec::new();
    let deleted = deletions.iter().filter_map(|deletion| deletion.former_entry(index));
    for entry in view.seen_nodes().filter_map(|node| node.log().entry(index)).chain(deleted) {
        if !entries.contains(&entry) {
            entries.push(entry);
        }
    }
    entries.sort_by_key(|entry| entry.term);
    entries
}
