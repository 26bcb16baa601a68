//! Draws the table for logs that the user has typed or is editing. These may be invalid logs, which no server could hold.

use super::entries;
use super::entry_cell::{CellShape, EntryCell};
use super::grid::{Column, Outline, Widths};
use super::log_notes::LogNotes;
use super::style::{TableKind, TableStyle};
use super::table::{Row, Table};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::{Entry, LogPosition};
use crate::raft::node::{Role, Rules};
use crate::session::facts_of;
use crate::sim::cluster::NodeView;
use crate::sim::exam::{Answers, Logs, Outage};
use crate::tui::cluster_panes::role;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::picture::{Count, CutOff};
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::entry_text::{COMMAND_WIDTH_MAX, cell_text};
use crate::tui::view_model::{ServerStatus, Target, View};
use crate::tui::widgets::log_editor::{Canvas, LogEditor};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

/// The columns around a log's name.
const NAME_MARGINS: u16 = 3;

/// Where the table gets its roles and marks.
#[derive(Clone, Copy)]
enum Source<'a> {
    /// The servers that hold the logs. They are drawn as in the other panes.
    Run(&'a View<'a>),
    /// The values that are given with the logs, for a run with these rules.
    Text(Rules),
}

impl<'a> Source<'a> {
    /// An entry of the run. Returns `None` if it is only in a snapshot.
    fn entry(
        self,
        server: NodeId,
        index: Index,
    ) -> Option<(&'a View<'a>, NodeView<'a>, Entry<'a>)> {
        let Self::Run(view) = self else { return None };
        let node = view.cluster.node(server)?;
        Some((view, node, node.log().entry(index)?))
    }
}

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
    let height =
        (body_height / cells(count)).clamp(1, view.frame.size_class().lines_per_server_max());
    let first = count.min(view.ui.selection.server().slot() + 1).saturating_sub(body_height.into());
    let tops = (area.y + 1..area.bottom()).step_by(height.into());
    (first..count).map(NodeId::at_slot).zip(tops.map(move |y| Rect { y, height, ..area }))
}

/// Draws the logs that the Answers pane is about.
pub(super) fn draw(view: &View<'_>, logs: &Logs, area: Rect, buffer: &mut Buffer) {
    draw_table(view, logs, Source::Text(view.cluster.rules()), area, buffer);
}

/// Draws the state that Enter in the editor leads to.
pub(crate) fn draw_edited(
    view: &View<'_>,
    editor: &LogEditor,
    canvas: Canvas<'_>,
    buffer: &mut Buffer,
) {
    let Some((typed, area)) = editor.logs().zip(editor.table_area(canvas)) else { return };
    if editor.statements().is_some_and(|statements| statements.is_empty()) {
        draw_table(view, typed, Source::Run(view), area, buffer);
    } else if let Some(copy) = editor.edited_run() {
        let logs = editor.answers().map_or(typed, Answers::logs);
        draw_table(view, logs, Source::Run(&view.with_facts(facts_of(copy))), area, buffer);
    } else {
        let answers = editor.answers().filter(|_| view.shows().log_verdict);
        let started = answers.map(Answers::logs_as_started);
        let rules = editor.original().map_or(Rules::ALL, |original| original.setup.rules);
        draw_table(view, started.as_ref().unwrap_or(typed), Source::Text(rules), area, buffer);
    }
}

/// Draws a line of indexes and the logs. The entries that the selected answer is about are underlined.
fn draw_table(view: &View<'_>, logs: &Logs, source: Source<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    // While the user types, `logs` may be a preview to which the answers do not apply.
    let answers = view.ui.shown_answers().filter(|_| !view.is_typing());
    let is_marked = |server, index, term| {
        answers.is_some_and(|pane| pane.points_at(server, LogPosition { index, term }))
    };
    let entry = |server, index| match source.entry(server, index) {
        Some((view, _, entry)) => Some((entry.term, cell_text(view, entry, COMMAND_WIDTH_MAX))),
        None => entry_at(logs, server, index),
    };
    let terms = logs.terms();
    let last_index = |server: NodeId| Index(terms[server.slot()].len() as u64);
    let placed: Vec<_> = placed_rows(view, logs, area).collect();
    let servers = || placed.iter().map(|(server, _)| *server);

    let is_padded = !view.shows().has_own_pages;
    let shape =
        CellShape::new(terms.iter().flatten().copied().max().unwrap_or_default(), is_padded);
    let name_width =
        servers().map(|server| columns(&row_name(logs, source, server, theme))).max().unwrap_or(0);
    let logs_x = name_width.min(area.width / 3) + NAME_MARGINS;
    let lines = placed.first().map_or(1, |(_, lines)| lines.height);
    let shape = shape.for_lines(lines);
    let style =
        TableStyle { logs_x, lines, shape, ..TableStyle::new(view, TableKind::LogsOnly, area) };

    let command_width = |index| {
        let entries = servers().filter_map(|server| entry(server, index));
        let widths = entries.map(|(_, command)| columns(&command).min(area.width));
        shape.added_width(widths.max().unwrap_or(0))
    };
    let last = servers().map(last_index).max().unwrap_or_default();
    let first_marked = |server: NodeId| {
        let mut entries = (1..).map(Index).zip(&terms[server.slot()]);
        entries.find(|(index, term)| is_marked(server, *index, **term)).map(|(index, _)| index)
    };
    let has_conflict = |index: &Index| {
        let mut terms = servers().filter_map(|server| entry(server, *index)).map(|(term, _)| term);
        terms.next().is_some_and(|first| terms.any(|term| term != first))
    };
    let mut conflicts = (1..=last.0).map(Index).filter(has_conflict);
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
        shape,
        command: &command_width,
        has_write: &|_| true,
        notes: 0,
    });

    let row = |server: NodeId| {
        let cell = |column: &Column| {
            let mut cell = if let Some((view, node, entry)) = source.entry(server, column.index) {
                entries::cell(view, node, entry, shape.command_width(column.width))
            } else {
                let is_expanded = column.width > shape.compact_width();
                given_cell(view, logs, source, server, column.index, is_expanded)?
            };
            if is_marked(server, column.index, cell.term) {
                cell.fill = cell.fill.underlined();
                cell.command_fill = cell.command_fill.underlined();
            }
            Some((*column, cell))
        };
        let cells = grid.columns.iter().filter_map(cell).collect();
        let name = row_name(logs, source, server, theme);
        Row { name, server: None, last_index: last_index(server), cells }
    };
    let rows = servers().map(row).collect();
    Table { area, style, grid, notes: LogNotes::default(), rows }.draw(view, buffer);
    if answers.is_some()
        && !view.ui.display.presents()
        && let Some((_, lines)) =
            placed.iter().find(|(server, _)| *server == view.ui.selection.server())
    {
        Pen::on(buffer, *lines, 0, theme).symbol(theme.signs.selected, theme.loud());
    }
}

/// The cell for an entry that no server's log holds, because it is typed or in a snapshot.
fn given_cell(
    view: &View<'_>,
    logs: &Logs,
    source: Source<'_>,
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
    let is_conflict = matches!(source, Source::Text(_))
        && view.shows().log_verdict
        && !view.ui.what_if.has_hidden_answers()
        && committer
            .first_conflict_with(log)
            .is_some_and(|it| it <= index.min(committer.commit_index()));
    let mark = if is_committed { theme.committed_sign() } else { ' ' };
    Some(EntryCell { term, command, mark, is_conflict, fill, command_fill })
}

/// The term and the command of an entry.
fn entry_at(logs: &Logs, server: NodeId, index: Index) -> Option<(Term, String)> {
    let entry = logs.log(server).entries.get(usize::try_from(index.prev().0).ok()?)?;
    Some((entry.term, entry.command.as_ref().map(ToString::to_string).unwrap_or_default()))
}

/// A server's name, and its role unless it is a follower.
fn row_name(logs: &Logs, source: Source<'_>, server: NodeId, theme: &Theme) -> String {
    let name = logs.name(server);
    let role = match source {
        Source::Run(view) => view
            .cluster
            .node(server)
            .filter(|node| view.server_status(*node) != ServerStatus::Follower)
            .map(|node| role::symbol_and_label(view, node)),
        Source::Text(rules) => given_role(logs, server, rules, theme),
    };
    match role {
        Some((symbol, label)) if label.eq_ignore_ascii_case(&name) => format!("{name} {symbol}"),
        Some((symbol, label)) => format!("{name} {symbol} {}", label.to_lowercase()),
        None => name,
    }
}

fn given_role(logs: &Logs, server: NodeId, rules: Rules, theme: &Theme) -> Option<(char, String)> {
    let signs = theme.signs;
    let reached = logs.reached(server, rules);
    let (symbol, label) = match logs.log(server).outage {
        Some(Outage::Down) => (signs.down, "down"),
        Some(Outage::Paused) => (signs.held, "paused"),
        None if logs.role(server) == Role::Follower => return None,
        None if logs.role(server) == Role::Candidate => (signs.candidate, "candidate"),
        None if logs.is_stale_leader(server, rules) => (signs.stale, "stale leader"),
        None if !reached.is_enough() => {
            let cut_off = CutOff { reached: Count::of(reached), direction: logs.direction(server) };
            return Some((signs.stale, role::label_without_majority(cut_off)));
        }
        None => (signs.leader, "leader"),
    };
    Some((symbol, label.to_owned()))
}
