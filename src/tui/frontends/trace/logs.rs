//! The trace window's Servers pane: each server's role, term and vote as inferred from its messages, and the entries
//! that its log must or may have.

use super::draw::WIDE_SCREEN_WIDTH;
use super::{TraceWindow, ruler};
use crate::judge::replay::{
    Certainty, LogCell, ProvedState, RequestKind, SeenRole, SentContent, StepKind, TraceStep,
};
use crate::raft::ids::Term;
use crate::tui::cluster_panes::logs::entry_cell::{CellShape, EntryCell};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;
use std::ops::Range;

/// The most columns of a server's name.
const NAME_COLUMNS_MAX: u16 = 10;
const ROLE_COLUMNS: u16 = 12;
const TERM_COLUMNS: u16 = 5;
const NARROW_CELL_WIDTH: u16 = 8;

/// Converts a term of the trace, which may be negative, to one that the theme has a colour for.
pub(super) fn term_for_colour(term: i64) -> Term {
    Term(term.try_into().unwrap_or(0))
}

pub(super) struct RoleAppearance {
    pub(super) sign: char,
    name: &'static str,
    pub(super) style: Style,
}

pub(super) fn role_appearance(state: &ProvedState, theme: &Theme) -> RoleAppearance {
    let signs = theme.signs;
    let term = term_for_colour(state.term);
    let (sign, name, style) = match state.role {
        SeenRole::Leader => (signs.leader, "LEADER", theme.solid(term).bold()),
        SeenRole::Candidate => (signs.candidate, "candidate", theme.candidate()),
        SeenRole::Follower => (signs.follower, "follower", theme.tint(term)),
        SeenRole::Down => (signs.down, "down", theme.lost()),
        SeenRole::Unknown => ('?', "not shown", theme.label()),
    };
    RoleAppearance { sign, name, style }
}

pub(super) fn name_columns(window: &TraceWindow) -> u16 {
    let names = window.replay.servers.iter().map(|server| columns(window.replay.name(*server)));
    names.max().unwrap_or(0).min(NAME_COLUMNS_MAX)
}

/// Builds the heading: a ruler over the entries that a leader has announced as committed, and a legend for `?`.
pub(super) fn heading(window: &TraceWindow, width: u16) -> Heading {
    let theme = &window.preferences.theme;
    let grid = Grid::of(window, width);
    let states: Vec<_> = window
        .replay
        .servers
        .iter()
        .map(|server| window.replay.known(*server, window.steps_done))
        .collect();
    let has_cell = |index: i64, wanted: Certainty| {
        let mut row_cells =
            states.iter().map(|state| window.replay.cell(state, index, window.steps_done));
        row_cells
            .any(|cell| matches!(cell, LogCell::Entry { certainty, .. } if certainty == wanted))
    };
    let indexes = grid.indexes(window.log_scroll);
    let mut heading = Heading::default();
    if let Some(last) = indexes.clone().rfind(|index| has_cell(*index, Certainty::Committed)) {
        let column = grid.first_column + cells(last + 1 - indexes.start) * grid.cell_width;
        let has_more = has_cell(indexes.end, Certainty::Committed);
        heading.says = ruler::line(grid.first_column, column, has_more, theme);
    }
    if indexes.into_iter().any(|index| has_cell(index, Certainty::MayHave)) {
        heading.counts = Line::styled("? may have", theme.label());
    }
    heading
}

/// The widths of the table's columns, and the indexes that it can show.
struct Grid {
    name_width: u16,
    vote_width: u16,
    applied_width: u16,
    /// The column of the first entry.
    first_column: u16,
    cell_width: u16,
    /// How many indexes fit.
    index_count: i64,
    /// The first visible index without scrolling, and when scrolled to the end.
    first_index_default: i64,
    first_index_max: i64,
}

impl Grid {
    fn of(window: &TraceWindow, width: u16) -> Self {
        let replay = &window.replay;
        let name_width = name_columns(window);
        let vote_width = name_width.max(columns("vote")) + 1;
        let is_wide = width >= WIDE_SCREEN_WIDTH;
        let applied_width = if is_wide { 8 } else { 0 };
        let cell_width = if is_wide { 11 } else { NARROW_CELL_WIDTH };
        let log_start =
            1 + name_width + 1 + ROLE_COLUMNS + TERM_COLUMNS + 1 + vote_width + applied_width;
        let index_count = i64::from(width.saturating_sub(log_start) / cell_width).max(1);
        let states = replay.servers.iter().map(|server| replay.known(*server, window.steps_done));
        let last_index = states.map(|state| state.last_index()).max().unwrap_or(0);
        // Up to a third of the visible indexes come after the one in focus.
        let last_wanted = match focused_index(window) {
            Some(index) => last_index.min(index + index_count / 3),
            None => last_index,
        };
        // The first visible index at which `last + 1` is in the rightmost column.
        let first_index_for = |last: i64| (last + 2 - index_count).max(1);
        Self {
            name_width,
            vote_width,
            applied_width,
            first_column: log_start,
            cell_width,
            index_count,
            first_index_default: first_index_for(last_wanted),
            first_index_max: first_index_for(last_index),
        }
    }

    fn first_index(&self, scroll: i64) -> i64 {
        (self.first_index_default + scroll).clamp(1, self.first_index_max)
    }

    /// The visible indexes.
    fn indexes(&self, scroll: i64) -> Range<i64> {
        let first = self.first_index(scroll);
        first..first + self.index_count
    }
}

/// The new `log_scroll` after scrolling by `distance` indexes, clamped to the ends of the logs.
pub(super) fn scroll_after(window: &TraceWindow, distance: i64, width: u16) -> i64 {
    let grid = Grid::of(window, width);
    let first_index =
        (grid.first_index(window.log_scroll) + distance).clamp(1, grid.first_index_max);
    first_index - grid.first_index_default
}

pub(super) fn draw(window: &TraceWindow, area: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let replay = &window.replay;
    let grid = Grid::of(window, area.width);
    let indexes = grid.indexes(window.log_scroll);

    let mut pen = Pen::on(buffer, area, 0, theme);
    pen.skip(grid.name_width + 2);
    pen.left("last role", ROLE_COLUMNS + 1, theme.label());
    pen.left("term", TERM_COLUMNS, theme.label());
    pen.left("vote", grid.vote_width, theme.label());
    pen.left("applied", grid.applied_width, theme.label());
    for index in indexes.clone() {
        pen.skip(1).left(
            &format!("#{}", replay.written(index)),
            grid.cell_width - 1,
            theme.label(),
        );
    }

    for (&server, row) in replay.servers.iter().zip(1..) {
        let state = replay.known(server, window.steps_done);
        let is_acting = window.last_step().is_some_and(|step| step.server == server);
        let role = role_appearance(&state, theme);
        let term = if state.term > 0 { state.term.to_string() } else { String::new() };
        let vote = state.vote.map_or("", |candidate| replay.name(candidate));
        let applied = state.applied.map(|index| format!("#{index}")).unwrap_or_default();
        let mut pen = Pen::on(buffer, area, row, theme);
        pen.symbol(if is_acting { theme.signs.selected } else { ' ' }, theme.loud());
        pen.left(replay.name(server), grid.name_width, theme.loud()).skip(1);
        pen.left(&format!("{} {}", role.sign, role.name), ROLE_COLUMNS, role.style);
        pen.right(&term, TERM_COLUMNS, theme.loud()).skip(1);
        pen.left(vote, grid.vote_width, theme.text());
        pen.left(&applied, grid.applied_width, theme.text());
        for index in indexes.clone() {
            let cell = replay.cell(&state, index, window.steps_done);
            let has_applied = state.applied.is_some_and(|applied| index <= applied);
            draw_cell(cell, has_applied, grid.cell_width, theme, &mut pen);
        }
    }
}

/// Draws a log entry. It gets the check mark only once the server has applied it, because nothing else in a trace shows
/// that the server knows of the commit. An entry that the server may or may not have has no background.
fn draw_cell(cell: LogCell<'_>, has_applied: bool, width: u16, theme: &Theme, pen: &mut Pen<'_>) {
    let end = pen.column() + width;
    match cell {
        LogCell::Nothing => {}
        LogCell::Unclear => _ = pen.skip(1).text("?", theme.label()),
        LogCell::Entry { term, command, certainty } => {
            let term = term_for_colour(term);
            let (fill, mark) = match certainty {
                Certainty::MayHave => (theme.label(), '?'),
                Certainty::Committed if has_applied => (theme.entry(term), theme.committed_sign()),
                Certainty::Committed | Certainty::MustHave => (theme.entry(term), ' '),
            };
            let is_padded = width > NARROW_CELL_WIDTH;
            let command_fill = match certainty {
                Certainty::MayHave => fill,
                _ => theme.command(term, mark != ' '),
            };
            let command = command.to_owned();
            let cell = EntryCell { term, command, mark, is_conflict: false, fill, command_fill };
            CellShape::new(term, is_padded).draw(&cell, width, theme, pen);
        }
    }
    pen.go_to(end);
}

/// The log index that the next step is about, or else that of the last step.
fn focused_index(window: &TraceWindow) -> Option<i64> {
    let next_step = window.replay.steps.get(window.steps_done);
    [next_step, window.last_step()].into_iter().flatten().find_map(index_of_step)
}

/// The log index that a step's message is about.
fn index_of_step(step: &TraceStep) -> Option<i64> {
    let index = match step.act {
        // A vote compares two logs. Focus on the end of the shorter one, where both still have an entry.
        StepKind::Send { content: SentContent::Reply(reply), .. }
            if reply.kind == RequestKind::Vote =>
        {
            let log_ends = [reply.named_entry.index, step.known.must_have_index()];
            log_ends.into_iter().filter(|index| *index > 0).min()?
        }
        StepKind::Send { content, .. } | StepKind::Receive { content, .. } => match content {
            SentContent::Request(request) => request.named_entry.index,
            SentContent::Reply(reply) => reply.named_entry.index,
            SentContent::Other => return None,
        },
        _ => return None,
    };
    if index > 0 { Some(index) } else { None }
}
