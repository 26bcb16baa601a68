//! Draws the table for logs that the user has typed. These may be invalid logs, which no server could hold.

use super::entry_cell::{CellShape, EntryCell};
use super::grid::{Column, Outline, Widths};
use super::log_notes::LogNotes;
use super::style::{TableKind, TableStyle};
use super::table::{Row, Table};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::Role;
use crate::sim::explain::logs::{Logs, Outage};
use crate::tui::context::{Target, View};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

/// The columns around a log's name.
const NAME_MARGINS: u16 = 3;

/// Returns the typed logs if the Answers pane is about them. They replace the server table, whose assumed state would
/// give answers away.
pub(super) fn shown<'a>(view: &View<'a>) -> Option<&'a Logs> {
    view.ui.shown_answers().filter(|pane| pane.moment().is_none())?.current_logs()
}

pub(super) fn hit(view: &View<'_>, logs: &Logs, area: Rect, position: Position) -> Option<Target> {
    let (server, _) = placed_rows(view, logs, area).find(|(_, lines)| lines.contains(position))?;
    Some(Target::Server(server))
}

/// The visible servers, each with its row's area. The table scrolls just far enough to show the selected server.
fn placed_rows(view: &View<'_>, logs: &Logs, area: Rect) -> impl Iterator<Item = (NodeId, Rect)> {
    let count = logs.by_server().count();
    let body_height = area.height.saturating_sub(1);
    let height = (body_height / cells(count))
        .clamp(1, view.ui.last_frame.size_class().lines_per_server_max());
    let first = count.min(view.ui.selected.slot() + 1).saturating_sub(body_height.into());
    let tops = (area.y + 1..area.bottom()).step_by(height.into());
    (first..count).map(NodeId::at_slot).zip(tops.map(move |y| Rect { y, height, ..area }))
}

/// Draws a line of indexes and the logs. The entries that the selected answer is about are underlined.
pub(in crate::tui::screen) fn draw(view: &View<'_>, logs: &Logs, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    // While the user types, `logs` may be a preview to which the answers do not apply.
    let answers = view.ui.shown_answers().filter(|_| !view.is_typing());
    let is_marked = |server, index, term| {
        answers.is_some_and(|pane| pane.points_at(server, LogPosition { index, term }))
    };
    let entry = |server, index| entry_at(logs, server, index);
    let terms = logs.terms();
    let last_index = |server: NodeId| Index(terms[server.slot()].len() as u64);
    let placed: Vec<_> = placed_rows(view, logs, area).collect();
    let servers = || placed.iter().map(|(server, _)| *server);

    let is_padded = false;
    let shape =
        CellShape::new(terms.iter().flatten().copied().max().unwrap_or_default(), is_padded);
    let name_width =
        servers().map(|server| columns(&row_name(logs, server, theme))).max().unwrap_or(0);
    let logs_x = name_width.min(area.width / 3) + NAME_MARGINS;
    let lines = placed.first().map_or(1, |(_, lines)| lines.height);
    let shape = shape.for_lines(lines);
    let style =
        TableStyle { logs_x, lines, shape, ..TableStyle::new(view, TableKind::LogsOnly, area) };

    let command_width = |index| {
        let entries = servers().filter_map(|server| entry(server, index));
        entries.map(|(_, command)| columns(&command).min(area.width)).max().unwrap_or(0)
    };
    let last = servers().map(last_index).max().unwrap_or_default();
    let first_marked = |server: NodeId| {
        let mut entries = (1..).map(Index).zip(&terms[server.slot()]);
        entries.find(|(index, term)| is_marked(server, *index, **term)).map(|(index, _)| index)
    };
    let mut conflicts = (1..=last.0).map(Index).filter(|index| {
        let mut terms = servers().filter_map(|server| entry(server, *index)).map(|(term, _)| term);
        terms.next().is_some_and(|first| terms.any(|term| term != first))
    });
    let outline = Outline {
        last,
        newest: last,
        conflict: conflicts.next().map(|first| first..=conflicts.next_back().unwrap_or(first)),
        marked: servers().filter_map(first_marked).collect(),
        log_ends: servers().map(last_index).collect(),
        ..Outline::default()
    };
    let grid = outline.grid(&Widths {
        pane: style.logs_width(),
        compact: shape.compact_width(),
        command: &command_width,
        has_write: &|_| true,
        notes: 0,
    });

    let row = |server: NodeId| {
        let cell = |column: &Column| {
            let is_expanded = column.width > shape.compact_width();
            let mut cell = cell(view, logs, server, column.index, is_expanded)?;
            if is_marked(server, column.index, cell.term) {
                cell.fill = cell.fill.underlined();
                cell.command_fill = cell.command_fill.underlined();
            }
            Some((*column, cell))
        };
        let cells = grid.columns.iter().filter_map(cell).collect();
        Row {
            name: row_name(logs, server, theme),
            server: None,
            last_index: last_index(server),
            cells,
        }
    };
    let rows = servers().map(row).collect();
    Table { area, style, grid, notes: LogNotes::default(), rows }.draw(view, buffer);
    if answers.is_some()
        && !view.ui.presents
        && let Some((_, lines)) = placed.iter().find(|(server, _)| *server == view.ui.selected)
    {
        Pen::on(buffer, *lines, 0, theme).symbol(theme.signs.selected, theme.loud());
    }
}

/// The cell for a server's entry, marked as in the Logs pane.
fn cell(
    view: &View<'_>,
    logs: &Logs,
    server: NodeId,
    index: Index,
    is_expanded: bool,
) -> Option<EntryCell> {
    let theme = view.theme;
    let (term, command) = entry_at(logs, server, index)?;
    let log = logs.log(server);
    let is_down = log.outage == Some(Outage::Down);
    let is_committed = !is_down && index <= log.commit_index();
    let [fill, command_fill] = if is_down {
        [theme.dimmed_entry(term), theme.on_disk()]
    } else if is_expanded || !command.is_empty() {
        [theme.entry(term), theme.command(term, is_committed)]
    } else {
        [theme.entry(term); 2]
    };
    let (_, committer) = logs.by_server().max_by_key(|(_, log)| log.commit_index())?;
    let is_conflict = !view.hides_log_verdict()
        && !view.ui.log_panes.has_hidden_answers()
        && committer
            .first_difference(log)
            .is_some_and(|it| it <= index.min(committer.commit_index()));
    let mark = if is_committed { theme.committed_sign() } else { ' ' };
    Some(EntryCell { term, command, mark, is_conflict, fill, command_fill })
}

/// The term and the command of an entry.
fn entry_at(logs: &Logs, server: NodeId, index: Index) -> Option<(Term, String)> {
    let entry = logs.log(server).entries.get(usize::try_from(index.prev().0).ok()?)?;
    Some((entry.term, entry.command.as_ref().map(ToString::to_string).unwrap_or_default()))
}

fn row_name(logs: &Logs, server: NodeId, theme: &Theme) -> String {
    let name = logs.name(server);
    let signs = theme.signs;
    match logs.log(server).outage {
        Some(Outage::Down) => format!("{name} {} down", signs.down),
        Some(Outage::Paused) => format!("{name} {} paused", signs.held),
        None if logs.role(server) == Role::Follower => name,
        None if logs.role(server) == Role::Candidate => {
            format!("{name} {} candidate", signs.candidate)
        }
        None if logs.is_behind(server) => format!("{name} {} stale leader", signs.stale),
        None if name.eq_ignore_ascii_case("leader") => format!("{name} {}", signs.leader),
        None => format!("{name} {} leader", signs.leader),
    }
}
