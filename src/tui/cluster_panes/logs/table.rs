//! The table's contents for one frame, and the row loop that draws them in every view.

use super::entry_cell::{CellShape, EntryCell, PADDING_WIDTH};
use super::grid::{Column, Form, Grid, Outline};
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
            let mut cell = entries::cell(view, node, entry, column.command_width(shape));
            if column.form == Form::Folded {
                cell.command = view.theme.signs.more.to_string();
            }
            Some((*column, cell))
        };
        let columns = grid.columns.iter().take_while(|column| column.index <= last_index);
        let cells = columns.filter_map(cell).collect();
        Self { name: node.id().to_string(), server: Some(node), last_index, cells }
    }
}

impl<'a> Table<'a> {
    /// Whether the zoom is offered as the way to read a conflict's commands.
    pub(super) fn offers_zoom(&self, view: &View<'_>) -> bool {
        let key = view.keymap.key(BindingId::Zoom);
        let shows = view.shows();
        outline::abridges_conflict(view, &self.grid, &self.style)
            && shows.zoom_hints
            && shows.majority
            && shows.conflict_marks
            && view.ui.delivery.receiver().is_none()
            && matches!(keymap::meaning(key, view), Some(Ok((row, _))) if row.is(BindingId::Zoom))
    }

    /// The table of the cluster's servers.
    pub(super) fn new(view: &View<'a>, kind: TableKind, area: Rect) -> Self {
        let mut style = TableStyle::new(view, kind, area);
        let outline = outline::of(view, &style);
        let mut notes = LogNotes::new(view, &style);
        let grid = if view.shows().has_own_pages {
            play_grid(view, outline, &notes, &mut style)
        } else {
            // Beside a `match` column, reserve room for `ok`. Without it, a finished check looks pending.
            let needs_verdict = style.lines == 1 && style.servers == ServerColumns::Variables;
            let verdict_width = style.shape.padding + columns(" ok");
            outline::grid(view, outline, &style, if needs_verdict { verdict_width } else { 0 })
        };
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
        let strip =
            (!store.is_empty()).then(|| StoreStrip::new(view, store.width, self.style.lines));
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

/// The grid of a play with its own pages, which leaves room for the notes beside the logs. The commands are padded if all of
/// them still fit.
fn play_grid(view: &View<'_>, outline: Outline, notes: &LogNotes, style: &mut TableStyle) -> Grid {
    let (preferred_width, reserved_width) = if style.kind == TableKind::Repair {
        (0, 0)
    } else {
        (notes.preferred_width(view, &outline, style), notes.reserved_width(view, &outline, style))
    };
    let mut grid = outline::grid(view, outline, style, reserved_width);
    let needed_width = |grid: &Grid| grid.end_of(Index(u64::MAX)) + preferred_width;
    let widened = grid.widened(PADDING_WIDTH);
    if !grid.is_abridged && needed_width(&widened) <= style.logs_width() {
        style.shape = style.shape.padded();
        return widened;
    }
    let touching = grid.touching_commands();
    if style.shape.height == 1 && needed_width(&grid) + cells(touching.len()) <= style.logs_width()
    {
        for index in touching {
            grid.insert_space_before(index);
        }
    }
    grid
}
