//! Log grid: the entries of all logs with one column per index, so that agreement and conflicts are visible.
//!
//! [`Columns`] computes the positions, and [`super::entry_cell`] has the look of a cell.

use super::entry_cell::{CellHead, FRAME_WIDTH, draw_hairline};
use super::entry_text::cell_text;
use super::ruler::RulerEnd;
use super::snapshot_box::SnapshotBox;
use crate::raft::ids::Index;
use crate::raft::log::Entry;
use crate::sim::cluster::NodeView;
use crate::tui::context::View;
use crate::tui::toolkit::pen::{Pen, cells, columns, digits};
use crate::tui::toolkit::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;

const TERM_WIDTH_MAX: u16 = 4;
/// If long indexes would run together, only the multiples of this one are shown.
const INDEX_LABEL_INTERVAL: u64 = 5;

/// The horizontal layout of the entries.
pub(in crate::tui::screen) struct Columns {
    /// The first visible entry.
    pub(in crate::tui::screen) start: Index,
    /// How many entries fit.
    pub(in crate::tui::screen) count: u16,
    /// Whether the index after the longest log is written too.
    pub(super) shows_next_index: bool,
    pub(super) first_column: u16,
    cell_width: u16,
    term_width: u16,
}

impl Columns {
    /// Fits as many entries as possible between the columns `from` and `to`, each with `command_width` columns for its
    /// command.
    pub(super) fn new(view: &View<'_>, (from, to): (u16, u16), command_width: u16) -> Self {
        let term_width = digits(view.last_term().0).min(TERM_WIDTH_MAX);
        let cell_width = FRAME_WIDTH + term_width + command_width;
        Self {
            start: Index::FIRST,
            count: to.saturating_sub(from) / cell_width,
            shows_next_index: true,
            first_column: from,
            cell_width,
            term_width,
        }
    }

    /// The column after the last entry, if all entries up to this index were shown.
    pub(super) fn end(&self, last: Index) -> u16 {
        self.first_column.saturating_add(cells(last.0).saturating_mul(self.cell_width))
    }

    /// The column after the visible entries up to this index.
    pub(super) fn visible_end(&self, last: Index) -> u16 {
        self.column(self.slots_through(last))
    }

    pub(super) fn ruler_end(&self, committed: Index) -> RulerEnd {
        if committed < self.start {
            RulerEnd::Before(committed.0)
        } else if committed >= self.index(self.count) {
            RulerEnd::Beyond(self.visible_end(committed))
        } else {
            RulerEnd::At(self.visible_end(committed))
        }
    }

    /// The entry at a column of the table.
    pub(super) fn index_at(&self, column: u16) -> Option<Index> {
        let slot = column.checked_sub(self.first_column)? / self.cell_width;
        if slot < self.count { Some(self.index(slot)) } else { None }
    }

    /// The number of slots up to and including an index. Slots are numbered from the first visible entry.
    fn slots_through(&self, last: Index) -> u16 {
        cells(last.next().0.saturating_sub(self.start.0)).min(self.count)
    }

    fn column(&self, slot: u16) -> u16 {
        self.first_column + slot * self.cell_width
    }

    fn index(&self, slot: u16) -> Index {
        self.start.plus(u64::from(slot))
    }
}

/// Draws the indexes, highlighted up to the cluster's highest committed one.
pub(super) fn draw_indexes(view: &View<'_>, grid: &Columns, pen: &mut Pen<'_>) {
    let theme = view.theme;
    let cursor = view.chosen_index();
    let last_in_logs = view.last_index();
    let last = last_in_logs.plus(u64::from(grid.shows_next_index));
    // 100 must not run into 99.
    let mut previous_end = 0;
    for slot in 0..grid.slots_through(last) {
        let index = grid.index(slot);
        let has_cursor = Some(index) == cursor;
        let style = if has_cursor {
            theme.ask()
        } else if index <= view.committed() {
            theme.loud().bold()
        } else if index <= last_in_logs {
            theme.label()
        } else {
            theme.faint()
        };
        let number = index.0.to_string();
        let width = columns(&number);
        let fits_with_gap = width < grid.cell_width;
        // A number stands above the term, not above the hairline.
        let column = grid.column(slot) + u16::from(fits_with_gap);
        let is_milestone = index.0.is_multiple_of(INDEX_LABEL_INTERVAL) && column > previous_end;
        // The cursor's index has priority. If it fills its cell, it needs the cells on both sides too.
        let touches_cursor = cursor.is_some_and(|cursor| {
            let distance = cells(cursor.0.abs_diff(index.0)).saturating_mul(grid.cell_width);
            distance <= digits(cursor.max(index).0)
        });
        if has_cursor || ((fits_with_gap || is_milestone) && !touches_cursor) {
            pen.go_to(column).text(&number, style);
            previous_end = column + width;
        }
    }
}

/// Whether any log has an entry in conflict. A conflict extends to all later entries, so it is enough to check each log at
/// the last committed index, or at its end if it is shorter.
pub(super) fn has_conflict(view: &View<'_>) -> bool {
    view.seen_nodes().any(|node| {
        let index = node.log().last_index().min(view.facts.committed());
        node.log().entry(index).is_some_and(|entry| view.facts.conflicts(entry))
    })
}

/// Draws a server's visible entries into `rows`, which has the width of the table and the server's lines.
pub(super) fn draw_entries(
    view: &View<'_>,
    node: NodeView<'_>,
    grid: &Columns,
    rows: Rect,
    buffer: &mut Buffer,
) {
    let theme = view.theme;
    // Right after a number, the mark for earlier entries would make that number look cut off.
    let mark_column = grid.first_column - 1;
    let cell_before = buffer.cell((rows.x + mark_column - 1, rows.y));
    let follows_digit = cell_before.is_some_and(|cell| cell.symbol().parse::<u8>().is_ok());
    if grid.start > Index::FIRST && node.log().last_index() > Index::ZERO && !follows_digit {
        Pen::on(buffer, rows, 0, theme).go_to(mark_column).symbol(theme.signs.more, theme.label());
    }
    // If a server has several lines, the last one parts its log from the next.
    let lines = rows.height.saturating_sub(1).max(1);
    for line in 0..lines {
        let row = LogRow { view, node, grid, line, lines };
        row.draw(&mut Pen::on(buffer, rows, line, theme));
    }
    if let Some(index) = view.log_checks().and_then(|checks| checks.marked_index(node.id()))
        && (grid.start..grid.index(grid.count)).contains(&index)
    {
        let mut pen = Pen::on(buffer, rows, 0, theme);
        pen.go_to(grid.visible_end(index) - grid.cell_width);
        draw_compared(node, index, grid, theme, &mut pen);
    }
}

/// Marks the term that the consistency check compares, `»4«`, or that there is none.
fn draw_compared(
    node: NodeView<'_>,
    index: Index,
    grid: &Columns,
    theme: &Theme,
    pen: &mut Pen<'_>,
) {
    let [open, close] = theme.comparison_signs();
    let style = theme.ask();
    pen.clear_ahead(FRAME_WIDTH + grid.term_width).symbol(open, style);
    if let Some(term) = node.log().term_at(index) {
        pen.number(term.0, grid.term_width, style);
    } else {
        let is_compacted = index < node.log().base().index;
        let symbol = if is_compacted { theme.signs.snapshot } else { theme.signs.free };
        pen.right(&symbol.to_string(), grid.term_width, style);
    }
    pen.symbol(close, style);
}

/// One line of a server's log. The first has the terms. A command is on the second if there is one, or else follows its term.
struct LogRow<'a> {
    view: &'a View<'a>,
    node: NodeView<'a>,
    grid: &'a Columns,
    line: u16,
    lines: u16,
}

impl LogRow<'_> {
    fn draw(&self, pen: &mut Pen<'_>) {
        let Self { node, grid, .. } = *self;
        let log = node.log();
        let compacted_slots = grid.slots_through(log.base().index);
        if compacted_slots > 0 {
            self.draw_snapshot(compacted_slots * grid.cell_width, pen.go_to(grid.first_column));
        }
        for slot in compacted_slots..grid.count {
            let Some(entry) = log.entry(grid.index(slot)) else { return };
            self.draw_entry(entry, pen.go_to(grid.column(slot)));
        }
    }

    fn draw_snapshot(&self, width: u16, pen: &mut Pen<'_>) {
        let theme = self.view.theme;
        let mut snapshot = SnapshotBox::of(self.node, width, theme);
        let marked = self.view.log_checks().and_then(|checks| checks.marked_index(self.node.id()));
        if marked == Some(self.node.log().base().index) {
            snapshot.clear_end();
        } else if marked
            .is_some_and(|index| (self.grid.start..self.node.log().base().index).contains(&index))
        {
            snapshot.clear_text();
        }
        if self.line == 0 {
            snapshot.draw_text(theme, pen);
        } else {
            snapshot.draw_blank(theme, pen);
        }
    }

    fn draw_entry(&self, entry: Entry<'_>, pen: &mut Pen<'_>) {
        let Self { view, node, grid, .. } = *self;
        let theme = view.theme;
        let mut fill = if node.is_up() { theme.entry(entry.term) } else { theme.on_disk() };
        if view.points_at_entry(node.id(), entry.index) {
            fill = fill.underlined().bold();
        }
        if self.line > 0 {
            draw_hairline(fill, theme, pen);
            self.draw_command(entry, grid.cell_width - 1, fill, pen);
            return;
        }
        self.head(entry).draw(fill, theme, pen);
        let width = grid.cell_width - grid.term_width - FRAME_WIDTH;
        if self.lines > 1 {
            pen.repeat(' ', width, fill);
        } else if width > 0 {
            self.draw_command(entry, width, fill, pen);
        }
    }

    fn head(&self, entry: Entry<'_>) -> CellHead {
        let Self { view, node, grid, .. } = *self;
        let knows_commit = node.is_up() && entry.index <= node.commit_index();
        // In role play, only what the server itself knows is shown.
        let is_conflict = view.playing_as.is_none() && view.facts.conflicts_up_to(node, entry);
        CellHead {
            term: entry.term.0,
            term_width: grid.term_width,
            mark: if knows_commit { view.theme.committed_sign() } else { ' ' },
            is_conflict,
        }
    }

    fn draw_command(&self, entry: Entry<'_>, width: u16, fill: Style, pen: &mut Pen<'_>) {
        let text = cell_text(self.view, entry, width);
        // A preset entry has its term as its value, such as `t3`. Without the key, that would only repeat the term.
        let repeats_term = text == format!("{}t{}", self.view.theme.signs.more, entry.term);
        pen.left(if repeats_term { "" } else { &text }, width, fill);
    }
}
