//! The trace window's Time pane: a lane for each server over all steps, with the current moment as a vertical line.

use super::{TraceWindow, picture, texts};
use crate::judge::replay::{ProvedState, SeenRole};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::picture::fit::NAME_WIDTH_MAX;
use crate::tui::toolkit::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// The column at which the lanes begin, and their width.
fn lanes_start_and_width(window: &TraceWindow, area: Rect) -> (u16, usize) {
    let names = window.replay.servers.iter().map(|server| columns(window.replay.name(*server)));
    let lanes_start = names.max().unwrap_or(0).min(NAME_WIDTH_MAX) + 2;
    (lanes_start, usize::from(area.width.saturating_sub(lanes_start)).max(1))
}

/// How many steps are done at the end of a column.
fn column_moment(window: &TraceWindow, column: usize, width: usize) -> usize {
    (column + 1) * window.replay.steps.len() / width
}

pub(super) fn moment_at(window: &TraceWindow, area: Rect, x: u16) -> Option<usize> {
    let (lanes_start, width) = lanes_start_and_width(window, area);
    let column = x.checked_sub(area.x + lanes_start)?;
    Some(column_moment(window, usize::from(column), width))
}

pub(super) fn draw(window: &TraceWindow, area: Rect, buffer: &mut Buffer) {
    let theme = &window.preferences.theme;
    let replay = &window.replay;
    let (lanes_start, width) = lanes_start_and_width(window, area);
    let current_column = (0..width)
        .find(|column| column_moment(window, *column, width) >= window.steps_done)
        .unwrap_or(0);
    for (server, row) in replay.servers.iter().zip(0..) {
        let mut pen = Pen::on(buffer, area, row, theme);
        pen.skip(1).left(&texts::short_name(window, *server), lanes_start - 1, theme.text());
        let mut previous = replay.known(*server, 0);
        for column in 0..width {
            let state = replay.known(*server, column_moment(window, column, width));
            let (sign, style) = if column == current_column {
                (theme.signs.upright, theme.loud().bold())
            } else {
                lane_symbol(&previous, &state, theme)
            };
            pen.symbol(sign, style);
            previous = state;
        }
    }
    if let Some(first) = replay.steps.first()
        && let Some(last) = replay.steps.last()
    {
        let first_label = format!("line {}", window.line_label(first.line));
        let last_label = window.line_label(last.line);
        let mut pen = Pen::on(buffer, area, cells(replay.servers.len()), theme);
        pen.skip(lanes_start).text(&first_label, theme.label()).skip(1);
        pen.go_to_last(columns(&last_label)).text(&last_label, theme.label());
    }
}

/// The symbol for one column of a lane: the role's sign where the role or term changes, and otherwise a line.
fn lane_symbol(previous: &ProvedState, state: &ProvedState, theme: &Theme) -> (char, Style) {
    let signs = theme.signs;
    let colour = theme.line(picture::term(state.term));
    let has_changed = previous.role != state.role || previous.term != state.term;
    let [leader_line, candidate_line, follower_line] = signs.lanes;
    match state.role {
        SeenRole::Down => (if has_changed { signs.down } else { ' ' }, theme.lost()),
        SeenRole::Leader => (if has_changed { signs.leader } else { leader_line }, colour),
        SeenRole::Candidate => (if has_changed { signs.candidate } else { candidate_line }, colour),
        _ if previous.role == SeenRole::Down => (signs.restart, theme.text()),
        SeenRole::Follower => (follower_line, colour),
        SeenRole::Unknown => (signs.free, theme.faint()),
    }
}
