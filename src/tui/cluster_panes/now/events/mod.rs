//! The events in the Now pane, one row per step, newest last. The row under the cursor and the newest deletion of
//! entries have their reason below them, if it adds a fact. Until the user moves it, the cursor is on the [`main_row`].
//! That row is bold, and the rows before the newest milestone are dim.

pub(crate) mod causes;
mod main_row;
mod visible;
mod wrapping;

use crate::sim::cluster::event::EventId;
use crate::tui::feed::filter::{contains_ignoring_case, mentions};
use crate::tui::feed::rows::FeedRow;
use crate::tui::feed::step_words::StepWords;
use crate::tui::state::{Pane, Ui};
use crate::tui::toolkit::pen::Pen;
use crate::tui::toolkit::scroll::{Extent, Motion};
use crate::tui::view_model::{Target, View};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use visible::VisibleRows;
use wrapping::{
    INDENT, RULE_OFF_WIDTH, WrappedRow, has_rule_off, reason_column, text_column, tick_column_width,
};

pub(super) fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    let visible = VisibleRows::of(view, area);
    let line = usize::from(position.y.checked_sub(visible.area.y)?);
    let mut row_end = 0;
    for row in &visible.rows {
        row_end += row.height();
        if line < row_end {
            return row.index.map(Target::Row);
        }
    }
    None
}

/// Moving the cursor stops following the newest event.
pub(super) fn go(ui: &mut Ui, motion: Motion, _node_count: usize, extent: Extent) -> bool {
    ui.fit_scroll(Pane::Now, extent);
    if motion.is_sideways() {
        return false;
    }
    ui.causes.set_follows_newest(false);
    ui.scroll(motion, extent)
}

/// A page is the number of rows that are sure to fit along with a reason.
pub(super) fn rows(view: &View<'_>, area: Rect) -> Extent {
    let page = (area.height.saturating_sub(2) / 2).max(1);
    Extent { count: view.rows().len(), page: usize::from(page) }
}

/// The first row to show. The rows before it are hidden until the user looks for them.
pub(super) fn first_row(view: &View<'_>) -> usize {
    let setup_end = view.shows().events_after;
    if setup_end == EventId::default()
        || view.ui.selection.focused_pane() == Pane::Now
        || view.ui.causes.walk_event().is_some()
    {
        return 0;
    }
    let feed = view.simulation.feed();
    let is_setup = |row: &FeedRow| feed.get(row.newest).is_some_and(|event| event.id <= setup_end);
    let first = view.rows().iter().take_while(|row| is_setup(row)).count();
    if view.ui.causes.follows_newest() {
        first
    } else {
        first.min(view.ui.pane_scroll(Pane::Now).cursor)
    }
}

pub fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let visible = VisibleRows::of(view, area);
    let area = visible.area;
    let tick_column_width = tick_column_width(view);
    // In a theme that cannot highlight a row, only the mark shows which event belongs to the message.
    let marks_cursor = !view.ui.causes.follows_newest()
        || (theme.row().bg.is_none() && view.subject_link().is_some());
    let first_recent = first_recent_event(view);
    let mut is_recent = false;
    let mut line = 0;
    let mut previous_tick = None;
    for row in &visible.rows {
        let has_cursor = row.index == visible.cursor;
        is_recent |= has_cursor || row.has_event_from(view, first_recent);
        let plain_style = if is_recent { theme.text() } else { theme.label() };
        let style = if let Some(invariant) = row.row.alarm {
            if invariant.is_only_a_risk() { theme.warning() } else { theme.lost() }.bold()
        } else if has_cursor {
            theme.loud().bold()
        } else {
            plain_style
        };
        let tick = row.step[0].tick;
        for line_in_row in 0..row.lines.len() {
            if has_cursor {
                Pen::on(buffer, area, line, theme).paint(area.width, theme.row());
            }
            let mut pen = Pen::on(buffer, area, line, theme);
            // Show the tick number only when it changes.
            if tick_column_width > 0 && previous_tick != Some(tick) {
                pen.number(tick.0, tick_column_width, theme.label());
                previous_tick = Some(tick);
            }
            draw_line(view, row, line_in_row, style, &mut pen);
            if line_in_row == 0 && has_cursor && marks_cursor {
                Pen::on(buffer, area, line, theme)
                    .symbol(theme.signs.selected, theme.loud().not_dim());
            }
            line += 1;
        }
        for text in &row.reason {
            Pen::on(buffer, area, line, theme)
                .skip(reason_column(view, area.width))
                .text(text, plain_style);
            line += 1;
        }
    }
}

/// Draws one line of a row.
fn draw_line(
    view: &View<'_>,
    row: &WrappedRow<'_>,
    line_in_row: usize,
    style: Style,
    pen: &mut Pen<'_>,
) {
    let is_first_line = line_in_row == 0;
    let indent = if is_first_line { 0 } else { INDENT };
    pen.go_to(text_column(view) + indent).text(row.lines[line_in_row].trim_start(), style);
    if is_first_line && has_rule_off(&row.step) {
        // Right-aligned, because it is not part of the sentence.
        pen.go_to_last(RULE_OFF_WIDTH).text(" rule off ", view.theme.risk());
    }
}

/// The event from which on the rows are bright: the first of the newest milestone, or of all that a play's text is about.
/// No row is dim while the user looks through them.
fn first_recent_event(view: &View<'_>) -> EventId {
    if !main_row::is_automatic(view) {
        return EventId::default();
    }
    if let Some(last_before) = view.last_event_before_play_step() {
        return EventId(last_before.0 + 1);
    }
    let milestone = view.simulation.milestones().latest_with(|_| true);
    milestone.map(|it| it.events[0].event.id).unwrap_or_default()
}

/// Whether a row contains this text, either as drawn or in the explanation of one of its events.
pub(crate) fn has(view: &View<'_>, row: &FeedRow, text: &str) -> bool {
    let step = view.events_of(row);
    if !step.is_empty()
        && contains_ignoring_case(
            &StepWords::of(view.row_context(), row, &step, u16::MAX).what,
            text,
        )
    {
        return true;
    }
    // A row may stand for the same step on several servers.
    let other_positions = row.others.iter().flat_map(|&first| first..first + row.events);
    let other_events = other_positions.filter_map(|position| view.simulation.feed().get(position));
    let mut all_events = step.iter().copied().chain(other_events);
    all_events.any(|event| mentions(event, text, view.simulation))
}
