//! The table for logs that the user has typed. They need not be logs that servers can hold.

use super::entry_cell::{CellShape, EntryCell};
use super::grid::{Column, Form, GridBuilder};
use super::log_notes::LogNotes;
use super::style::{TableKind, TableStyle};
use super::table::{Row, Table};
use crate::raft::ids::{Index, Term};
use crate::tui::context::View;
use crate::tui::toolkit::pen::columns;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// The columns around a log's name.
const NAME_MARGINS: u16 = 3;

pub(crate) struct GivenLog {
    pub(crate) name: String,
    /// Each entry's term and command. The command may be empty.
    pub(crate) entries: Vec<(Term, String)>,
}

impl GivenLog {
    fn entry(&self, index: Index) -> Option<&(Term, String)> {
        self.entries.get(usize::try_from(index.prev().0).ok()?)
    }

    fn last_index(&self) -> Index {
        Index(self.entries.len() as u64)
    }
}

/// Draws a line of indexes, and a line for each log.
pub(crate) fn draw_given(view: &View<'_>, logs: &[GivenLog], area: Rect, buffer: &mut Buffer) {
    let terms = logs.iter().flat_map(|log| &log.entries).map(|(term, _)| *term);
    let is_padded = false;
    let shape = CellShape::new(terms.max().unwrap_or_default(), is_padded);
    let name_width = logs.iter().map(|log| columns(&log.name)).max().unwrap_or(0);
    let logs_x = name_width.min(area.width / 3) + NAME_MARGINS;
    let style =
        TableStyle { logs_x, lines: 1, shape, ..TableStyle::new(view, TableKind::LogsOnly, area) };

    let command_width = |index| {
        let entries = logs.iter().filter_map(|log| log.entry(index));
        entries.map(|(_, command)| columns(command).min(area.width)).max().unwrap_or(0)
    };
    let last = logs.iter().map(GivenLog::last_index).max().unwrap_or_default();
    let mut builder =
        GridBuilder::new(style.logs_width(), last, shape.compact_width(), &command_width);
    for log in logs {
        builder.show(log.last_index(), Form::Compact);
    }
    let grid = builder.fill(last, 0);

    let row = |log: &GivenLog| {
        let cell = |column: &Column| {
            let (term, command) = log.entry(column.index)?.clone();
            let fill = view.theme.entry(term);
            Some((*column, EntryCell { term, command, mark: ' ', is_conflict: false, fill }))
        };
        let cells = grid.columns.iter().filter_map(cell).collect();
        Row { name: log.name.clone(), server: None, last_index: log.last_index(), cells }
    };
    let rows = logs.iter().map(row).collect();
    Table { area, style, grid, notes: LogNotes::default(), rows }.draw(view, buffer);
}
