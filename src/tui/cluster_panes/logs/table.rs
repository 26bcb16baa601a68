//! The table's contents for one frame, and the row loop that draws them in every view.

use super::entry_cell::{CellShape, EntryCell, PADDING_WIDTH};
use super::grid::{Column, Grid};
use super::log_notes::LogNotes;
use super::servers::{self, ServerColumns};
use super::store_strip::StoreStrip;
use super::style::{TableKind, TableStyle};
use super::{deleted, entries, outline};
use crate::raft::ids::Index;
use crate::sim::cluster::NodeView;
use crate::tui::state::layout::{below_heading, split_left, split_top};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::view_model::keymap::{self, BindingId};
use crate::tui::view_model::{Target, View};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use std::ops::RangeInclusive;

pub(super) struct Table<'a> {
    /// Includes the column headings, but not the titles.
    pub(super) area: Rect,
    pub(super) style: TableStyle,
    pub(super) grid: Grid,
    pub(super) notes: LogNotes,
    pub(super) rows: Vec<Row<'a>>,
}

pub(super) struct Row<'a> {
    pub(super) name: String,
    /// `None` for a log that the user has typed, which no server holds.
    pub(super) server: Option<NodeView<'a>>,
    pub(super) last_index: Index,
    pub(super) cells: Vec<(Column, EntryCell)>,
}

impl<'a> Row<'a> {
    fn of(view: &View<'a>, node: NodeView<'a>, grid: &Grid, shape: CellShape) -> Self {
        let last_index = if view.sees(node.id()) { node.log().last_index() } else { Index::ZERO };
        let cell = |column: &Column| {
            let entry = node.log().entry(column.index)?;
            Some((*column, entries::cell(view, node, entry, shape.command_width(column.width))))
        };
        let columns = grid.columns.iter().take_while(|column| column.index <= last_index);
        let cells = columns.filter_map(cell).collect();
        Self { name: node.id().to_string(), server: Some(node), last_index, cells }
    }
}

impl<'a> Table<'a> {
    /// The table of the cluster's servers.
    pub(super) fn new(view: &View<'a>, kind: TableKind, area: Rect) -> Self {
        let table = Self::with_style(view, TableStyle::new(view, kind, area), area);
        let may_drop_store = kind == TableKind::Presenter && !view.shows().steady_layout;
        if may_drop_store
            && outline::abridges_conflict(view, &table.grid, &table.style)
            && outline::has_conflicting_commands(view)
        {
            let style = TableStyle { store_x: area.width, replaces_store: true, ..table.style };
            return Self::with_style(view, style, area);
        }
        table
    }

    /// Whether the zoom is offered as the way to read a conflict's commands.
    pub(super) fn offers_zoom(&self, view: &View<'_>) -> bool {
        let key = view.keymap.key(BindingId::Zoom);
        let shows = view.shows();
        outline::abridges_conflict(view, &self.grid, &self.style)
            && shows.zoom_hints
            && shows.majority
            && shows.conflict_marks
            && view.ui.receiver.is_none()
            && matches!(keymap::meaning(key, view), Some(Ok((row, _))) if row.is(BindingId::Zoom))
    }

    fn with_style(view: &View<'a>, mut style: TableStyle, area: Rect) -> Self {
        let outline = outline::of(view, &style);
        let mut notes = LogNotes::new(view, &style);
        let has_spare_lines = style.kind == TableKind::Repair;
        let preferred_width =
            if has_spare_lines { 0 } else { notes.preferred_width(view, &outline, &style) };
        let reserved_width =
            if has_spare_lines { 0 } else { notes.reserved_width(view, &outline, &style) };
        // Tags need their room, but notes on a conflict can go into the caption.
        let conflict = outline.conflict.clone().filter(|_| !view.shows().steady_layout);
        // Reserve room for the gaps in a conflict, even if that hides the word `no-op` in one entry.
        let gaps_width = match (&conflict, outline::spare_width(&outline, &style)) {
            (Some(it), Some(_)) => cells(it.end().above(*it.start()) + 2).min(columns("no-op")),
            _ => 0,
        };
        let mut grid = outline::grid(view, outline, &style, reserved_width + gaps_width);
        // Pad the commands with spaces only if all entries and notes still fit.
        let widened = grid.widened(PADDING_WIDTH);
        let needed_width = widened.end_of(Index(u64::MAX)) + preferred_width;
        if !grid.is_abridged && needed_width <= style.logs_width() {
            grid = widened;
            style.shape = style.shape.padded();
        } else if style.shape.height == 1 {
            insert_gaps(&mut grid, &style, conflict, reserved_width, preferred_width);
        }
        notes.place(view, &style, &grid);
        let row_count = usize::from(below_heading(area).height / style.lines);
        // Scroll just far enough to show the selected server.
        let first_slot = (view.selected().id().slot() + 1).saturating_sub(row_count);
        let nodes = match view.repair_pair().filter(|_| style.kind == TableKind::Repair) {
            Some(pair) => pair.to_vec(),
            None => view.cluster.nodes().skip(first_slot).take(row_count).collect(),
        };
        let rows = nodes.into_iter().map(|node| Row::of(view, node, &grid, style.shape)).collect();
        Self { area, style, grid, notes, rows }
    }

    /// Splits an area that is as wide as the table among Servers, Logs and Store.
    pub(super) fn split(&self, area: Rect) -> [Rect; 3] {
        let (rest, store) = split_left(area, self.style.store_x);
        let (servers, logs) = split_left(rest, self.style.logs_x);
        [servers, logs, store]
    }

    /// Each row with its area.
    fn placed_rows(&self) -> impl Iterator<Item = (&Row<'a>, Rect)> {
        let height = self.style.lines;
        let tops = (self.area.y + 1..self.area.bottom()).step_by(height.into());
        self.rows.iter().zip(tops.map(move |y| Rect { y, height, ..self.area }))
    }

    pub(super) fn hit(&self, position: Position) -> Option<Target> {
        let (row, _) = self.placed_rows().find(|(_, row_area)| row_area.contains(position))?;
        let server = row.server?.id();
        let x = position.x.checked_sub(self.area.x + self.style.logs_x);
        let is_hit = |it: &&Column| x.is_some_and(|x| (it.x..it.right()).contains(&x));
        match self.grid.columns.iter().find(is_hit) {
            Some(column) if column.index <= row.last_index => {
                Some(Target::Entry(server, column.index))
            }
            _ => Some(Target::Server(server)),
        }
    }

    pub(super) fn draw(&self, view: &View<'a>, buffer: &mut Buffer) {
        let theme = view.theme;
        let [servers, logs, store] = self.split(self.area);
        let has_servers = self.rows.iter().any(|row| row.server.is_some());
        if has_servers {
            self.style.servers.draw_headings(view, &mut Pen::on(buffer, servers, 0, theme));
        }
        entries::draw_indexes(view, &self.grid, has_servers, logs, buffer);
        let strip = (!store.is_empty()).then(|| StoreStrip::new(view, store.width));
        if let Some(strip) = &strip {
            strip.draw_frame(view, self.style.kind, store, buffer);
        }

        for (row, row_area) in self.placed_rows() {
            let [servers, logs, store] = self.split(row_area);
            let id = row.server.map(NodeView::id);
            let is_selected =
                self.style.kind != TableKind::LogsOnly && id == Some(view.selected().id());
            let is_pointed_at = id.is_some_and(|id| self.notes.marks_name(id));
            let mut pen = Pen::on(buffer, servers, 0, theme);
            servers::draw_name(view, &row.name, is_selected, is_pointed_at, &mut pen);

            let mut pen = Pen::on(buffer, logs, 0, theme);
            for (_, x) in self.grid.gaps.iter().filter(|(index, _)| *index <= row.last_index) {
                pen.go_to(*x).symbol(theme.signs.more, theme.label());
            }
            let shape = self.style.shape;
            for (column, cell) in &row.cells {
                shape.draw(
                    cell,
                    column.width,
                    theme,
                    Pen::on(buffer, logs, 0, theme).go_to(column.x),
                );
                if shape.height > 1 {
                    let mut pen = Pen::on(buffer, logs, 1, theme);
                    shape.draw_lower(cell, column.width, theme, pen.go_to(column.x));
                }
            }

            let Some(node) = row.server else { continue };
            if let Some(strip) = strip.as_ref().filter(|_| view.sees(node.id())) {
                strip.draw_row(view, node, store, buffer);
            }
            self.draw_server(view, node, row_area, buffer);
        }
    }

    /// Draws a server's state, and its snapshot, consistency check, notes and deleted entries.
    fn draw_server(&self, view: &View<'a>, node: NodeView<'a>, area: Rect, buffer: &mut Buffer) {
        let theme = view.theme;
        let [servers, logs, _] = self.split(area);
        let name_end = 1 + columns(&node.id().to_string());
        self.style.servers.draw(view, node, Pen::on(buffer, servers, 0, theme).go_to(name_end));
        if let Some(viewpoint) = view.shows().viewpoint.filter(|_| !view.sees(node.id())) {
            let text = format!("{viewpoint} cannot see this log");
            Pen::on(buffer, logs, 0, theme).text(&text, theme.faint());
            return;
        }
        entries::draw_snapshot_and_check(view, node, &self.grid, self.style.shape, logs, buffer);
        self.notes.draw(view, node.id(), self.style.shape.height, logs, buffer);
        if !node.is_up() && node.damage().is_none() && self.style.kind == TableKind::Panes {
            let mut pen = Pen::on(buffer, servers, 1, theme);
            let disk_status = view.facts.left_behind(node);
            pen.go_to(servers::ROLE_TEXT_X).text(disk_status, theme.label());
        }
        if let Some(deletion) = view.deletion(node) {
            let (_, below_entries) = split_top(logs, self.style.shape.height);
            deleted::draw_below(view, deletion, self, below_entries, buffer);
        }
    }
}

/// Puts a space after the commands that touch the next entry, as far as the notes beside the logs leave room. The notes need
/// `reserved_width`, and can use `preferred_width`.
fn insert_gaps(
    grid: &mut Grid,
    style: &TableStyle,
    conflict: Option<RangeInclusive<Index>>,
    reserved_width: u16,
    preferred_width: u16,
) {
    let spare = style.logs_width().saturating_sub(grid.end_of(Index(u64::MAX)));
    let mut touching = grid.touching_commands();
    if let Some(conflict) = conflict {
        touching.sort_by_key(|index| index < conflict.start());
        // A note beside a log keeps its room if it has enough to name a deleted command.
        let note_fits = style.lines == 1 && columns(" ✗ x=1 deleted") <= spare;
        let note_width = if note_fits { preferred_width.min(spare) } else { reserved_width };
        // Beside a `match` column, keep room for `ok`. Without it, a finished check looks pending.
        let needs_verdict = style.lines == 1 && style.servers == ServerColumns::Variables;
        let verdict_width = if needs_verdict { columns(" ok") } else { 0 };
        let widths = [note_width.max(verdict_width), verdict_width];
        let kept_width = widths.into_iter().find(|width| *width <= spare).unwrap_or(0);
        touching.truncate((spare - kept_width).into());
    } else if cells(touching.len()) + preferred_width > spare {
        touching.clear();
    }
    for index in touching {
        grid.insert_space_before(index);
    }
}
