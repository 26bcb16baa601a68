//! The Why pane: the event feed, one row per step, newest last. The row under the cursor and the newest deletion of
//! entries have their reason below them, if it adds a fact. Until the user moves it, the cursor is on the [`main_row`].
//! That row is bold, and the rows before the newest milestone are dim.
//!
//! Rows wrap, and are truncated only if one is too large for the whole pane.

mod main_row;

use super::details;

use crate::raft::node::Event;
use crate::session::Simulation;
use crate::sim::check::Violation;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{Cause, EventId, Fact};
use crate::sim::explain::weight::{is_bookkeeping, is_deletion};
use crate::sim::explain::why::{Answer, Reason, WhyQuestion};
use crate::sim::explain::wording::conclusions::ConclusionWords;
use crate::tui::features::causes::state::Subject;
use crate::tui::feed::filter::{FeedFilter, contains_ignoring_case, mentions};
use crate::tui::feed::rows::FeedRow;
use crate::tui::feed::step_words::{CitedReason, StepWords};
use crate::tui::state::{Pane, Ui};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns, digits};
use crate::tui::toolkit::scroll::{Extent, Motion};
use crate::tui::toolkit::wrap::{wrap, wrap_hanging};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View};
use main_row::MainRow;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::Line;
use std::ops::Range;

pub const PANE: PaneRow = PaneRow {
    pane: Pane::Why,
    name: "Why",
    title,
    rows,
    draw,
    hit,
    go,
    details: details::event,
    why: |view| match view.event_for_walk() {
        Some(event) => Subject::Past(explain_event(view, &event)),
        None => Subject::Question(WhyQuestion::Nothing),
    },
    event: |view| view.selected_event().or_else(|| view.simulation.feed().newest()).cloned(),
    ..PANE_DEFAULTS
};

fn hit(view: &View<'_>, area: Rect, position: Position) -> Option<Target> {
    let visible = VisibleRows::of(view, area);
    let line = usize::from(position.y.checked_sub(area.y)?);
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
fn go(ui: &mut Ui, motion: Motion, _node_count: usize, extent: Extent) -> bool {
    ui.fit_scroll(Pane::Why, extent);
    if motion.is_sideways() {
        return false;
    }
    ui.causes.set_follows_newest(false);
    ui.scroll(motion, extent)
}

/// Explains an event and its chain of causes.
fn explain_event(view: &View<'_>, event: &ClusterEvent) -> Answer {
    let simulation = view.simulation;
    let causes = simulation.causes_of(event.id);
    let mut reasons = vec![reason_of(simulation, event)];
    reasons.extend(simulation.explainer().writes().acknowledgement_text(event).map(Reason::plain));
    reasons.extend(causes.iter().map(|cause| reason_of(simulation, cause)));
    let question = format!("why did this happen at tick {}?", event.tick);
    let answer = Answer { question, reasons, ..Answer::default() };
    let root_cause = causes.last().unwrap_or(event);
    answer.ending(&origin(simulation, root_cause))
}

fn reason_of(simulation: &Simulation, event: &ClusterEvent) -> Reason {
    let explanation = simulation.explain(event);
    let text = format!("tick {}: {}: {}", event.tick, explanation.sentence(), explanation.because);
    Reason::of_event(&explanation, text)
}

/// Explains a violation: the rules that would have prevented it, and the event that caused it with its chain of causes.
pub(crate) fn about_violation(view: &View<'_>, violation: &Violation) -> Answer {
    let mut reasons = vec![Reason::plain(violation.sentence())];
    for rule in violation.broken_rules() {
        reasons.push(Reason::plain(format!("{rule} says: {}", rule.row().sentence)));
    }
    if let Some(event) = view.simulation.event(violation.event) {
        reasons.extend(explain_event(view, &event).reasons);
    }
    let question = format!("why was {} violated?", violation.invariant);
    Answer { question, reasons, ..Answer::default() }
}

/// Describes the root of a chain of causes.
pub(crate) fn origin(simulation: &Simulation, event: &ClusterEvent) -> String {
    match event.cause {
        Cause::Hand | Cause::Tick | Cause::Request(_) => {
            simulation.explainer().cause_in_words(event)
        }
        Cause::Message(_) | Cause::Sync(_) => "its cause is too far back to look up".to_owned(),
    }
}

/// Width of the mark at the end of a row whose event a rule would have prevented.
const RULE_OFF_WIDTH: u16 = 10;
/// Indent of a reason, and of a row's continuation lines.
const INDENT: u16 = 2;
/// In a narrower pane, reasons are not indented.
const WIDTH_FOR_INDENT: u16 = 40;

/// Width of the tick column. Zero while the clock has never advanced.
fn tick_column_width(view: &View<'_>) -> u16 {
    match view.cluster.now().0 {
        0 => 0,
        now => (digits(now) + 1).clamp(4, 6),
    }
}

/// The column where a row's text starts.
fn text_column(view: &View<'_>) -> u16 {
    tick_column_width(view) + 2
}

fn title(view: &View<'_>, _width: u16) -> Heading {
    let theme = view.theme;
    let [up, down] = theme.signs.beyond;
    let row_count = view.rows().len();
    let newer_count = row_count.saturating_sub(view.ui.pane_cursor(Pane::Why, row_count) + 1);
    if newer_count > 0 && !view.ui.causes.follows_newest() {
        let counter =
            Line::styled(format!(" F follow: {newer_count} newer {down} "), theme.badge());
        return Heading { counts: counter, ..Heading::default() };
    }
    let filter = view.ui.causes.filter().to_string();
    let earlier_count = first_row(view);
    let counter = if !filter.is_empty() {
        format!("filter: {filter}")
    } else if earlier_count > 0 {
        format!("{up} {earlier_count} earlier")
    } else if view.shows_diagram() {
        "newest last".to_owned()
    } else {
        "v: Ring".to_owned()
    };
    Heading::counting(theme, counter)
}

/// A page is the number of rows that are sure to fit along with a reason.
fn rows(view: &View<'_>, area: Rect) -> Extent {
    let page = (area.height.saturating_sub(2) / 2).max(1);
    Extent { count: view.rows().len(), page: usize::from(page) }
}

/// The first row to show. The rows before it are hidden until the user looks for them.
fn first_row(view: &View<'_>) -> usize {
    let setup_end = view.shows().events_after;
    if setup_end == EventId::default()
        || view.ui.selection.focused_pane() == Pane::Why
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
        first.min(view.ui.pane_scroll(Pane::Why).cursor)
    }
}

/// A row, wrapped for drawing.
struct WrappedRow<'a> {
    /// Its index among the rows of the view. `None` for a [`MainRow`] that is not listed.
    index: Option<usize>,
    row: FeedRow,
    /// Its events. Never empty.
    step: Vec<&'a ClusterEvent>,
    /// The lines that say what happened.
    lines: Vec<String>,
    /// The lines that say why. Empty if the reason is not shown.
    reason: Vec<String>,
}

impl<'a> WrappedRow<'a> {
    /// `None` if there is no such row, or its events are no longer in the feed.
    fn of(view: &'a View<'a>, index: usize, shows_reason: bool, area: Rect) -> Option<Self> {
        let row = view.rows().get(index)?;
        let step = view.events_of(row);
        if step.is_empty() {
            return None;
        }
        Some(Self { index: Some(index), ..Self::new(view, row.clone(), step, shows_reason, area) })
    }

    fn new(
        view: &View<'_>,
        row: FeedRow,
        step: Vec<&'a ClusterEvent>,
        shows_reason: bool,
        area: Rect,
    ) -> Self {
        let mark_width = if has_rule_off(&step) { RULE_OFF_WIDTH + 1 } else { 0 };
        let text_width = area.width.saturating_sub(text_column(view) + mark_width);
        let key_event =
            shows_reason.then(|| main_row::key_event_of(view, &row, &main_row::key_events(view)));
        let explained = explained_in_now_pane(view, &row, &step);
        let step_words = StepWords::new(
            view.row_context(),
            view.simulation,
            &row,
            &step,
            text_width,
            &explained,
        )
        .explaining(key_event.flatten());
        let second_line = if shows_reason { step_words.second_line() } else { None };
        // A user who has moved the cursor to a row always gets its reason.
        let shows_requirements = view.shows().requirements || !view.ui.causes.follows_newest();
        let second_line = second_line
            .filter(|line| shows_requirements || !line.states_requirement)
            .unwrap_or_default();
        let (lines, reason) =
            wrap_with_reason(view, &step_words.what, &second_line, text_width, area);
        Self { index: None, row, step, lines, reason }
    }

    fn of_conclusion(
        view: &View<'_>,
        event: &'a ClusterEvent,
        words: ConclusionWords,
        area: Rect,
    ) -> Self {
        let text_width = area.width.saturating_sub(text_column(view));
        let reason = CitedReason::plain(words.explanation.unwrap_or_default());
        let (lines, reason) = wrap_with_reason(view, &words.sentence, &reason, text_width, area);
        Self { index: None, row: FeedRow::of_step(0), step: vec![event], lines, reason }
    }

    fn height(&self) -> usize {
        self.lines.len() + self.reason.len()
    }

    /// Whether the row's step has this event or a later one, on any of its servers.
    fn has_event_from(&self, view: &View<'_>, first: EventId) -> bool {
        let newest = self.row.step_positions().max().and_then(|it| view.simulation.feed().get(it));
        newest.is_some_and(|event| event.id >= first)
    }
}

/// The events of a row whose reason is in the Now pane's report on the last RPC. A row that stands for several servers
/// keeps its reason, and so does every row once the user has moved the cursor.
fn explained_in_now_pane(view: &View<'_>, row: &FeedRow, step: &[&ClusterEvent]) -> Vec<EventId> {
    let Some(report) = view.stepped_rpc().filter(|_| view.ui.causes.follows_newest()) else {
        return Vec::new();
    };
    let is_explained = |event: &&&ClusterEvent| {
        let is_check = match event.fact {
            Fact::Node(Event::VoteGranted { to, .. }) => Some(to) != event.node,
            Fact::Node(
                Event::AppendRefused { .. } | Event::VoteDenied { .. } | Event::Truncated { .. },
            ) => true,
            _ => false,
        };
        is_check && event.off.is_none() && report.events.iter().any(|it| it.id == event.id)
    };
    let events: Vec<_> = step.iter().filter(is_explained).map(|event| event.id).collect();
    let is_shown = !events.is_empty()
        && row.others.is_empty()
        && report.delivered.is_some()
        && view.shows_rpc_outcome();
    if is_shown { events } else { Vec::new() }
}

/// Wraps a sentence and its reason. The sentence has priority if they do not both fit.
fn wrap_with_reason(
    view: &View<'_>,
    sentence: &str,
    reason: &CitedReason,
    text_width: u16,
    area: Rect,
) -> (Vec<String>, Vec<String>) {
    let mut lines = wrap_hanging(sentence, text_width, &" ".repeat(INDENT.into()));
    truncate(view, &mut lines, area.height.max(1), text_width.saturating_sub(INDENT), "");

    let reason_width = area.width.saturating_sub(reason_column(view, area.width));
    let reason_lines_max = area.height.saturating_sub(cells(lines.len()));
    let mut reason_lines = wrap(&reason.full_text(), reason_width);
    truncate(view, &mut reason_lines, reason_lines_max, reason_width, &reason.citation());
    (lines, reason_lines)
}

/// Whether a rule that is switched off would have prevented or changed one of the events.
fn has_rule_off(step: &[&ClusterEvent]) -> bool {
    step.iter().any(|event| event.off.is_some())
}

/// The column where a reason starts.
fn reason_column(view: &View<'_>, pane_width: u16) -> u16 {
    let indent = if pane_width >= WIDTH_FOR_INDENT { INDENT } else { 0 };
    tick_column_width(view) + 2 + indent
}

/// Keeps the first `lines_max` lines. If any are dropped, the last one ends in an ellipsis and `suffix`, within `width`.
fn truncate(view: &View<'_>, lines: &mut Vec<String>, lines_max: u16, width: u16, suffix: &str) {
    if lines.len() <= usize::from(lines_max) {
        return;
    }
    lines.truncate(usize::from(lines_max));
    if let Some(last) = lines.last_mut() {
        let prefix_width = width.saturating_sub(columns(suffix) + 1);
        let prefix = wrap(last, prefix_width).into_iter().next().unwrap_or_default();
        let prefix = prefix.trim_end_matches(" and").trim_end_matches(',');
        *last = format!("{prefix}{}{suffix}", view.theme.signs.more);
    }
}

/// The rows that fit around the cursor.
struct VisibleRows<'a> {
    rows: Vec<WrappedRow<'a>>,
    /// The [`WrappedRow::index`] of the row under the cursor.
    cursor: Option<usize>,
}

impl<'a> VisibleRows<'a> {
    /// Takes the rows from the cursor to the end of its page, then earlier ones, then later ones, for as long as they fit.
    fn of(view: &'a View<'a>, area: Rect) -> Self {
        let extent = rows(view, area);
        let first = first_row(view);
        let scroll = view.ui.visible_scroll(Pane::Why, extent);
        let main_row = main_row::main_row(view, first);
        let cursor = match main_row {
            Some(MainRow::Listed(index)) => Some(index),
            Some(MainRow::Unlisted(_) | MainRow::Conclusion { .. }) => None,
            None => Some(scroll.cursor),
        };
        let mut rows = Vec::new();
        let mut fitter = RowFitter {
            view,
            area,
            cursor,
            free_lines: usize::from(area.height),
            explains_next_deletion: view.ui.causes.follows_newest(),
        };
        match main_row {
            Some(MainRow::Listed(cursor)) => {
                // A routine event, such as a late vote, would only distract from the main row.
                let is_notable = |index: &usize| {
                    let step = view.events_of(&view.rows()[*index]);
                    *view.ui.causes.filter() != FeedFilter::Off
                        || !step.into_iter().all(is_bookkeeping)
                };
                let later = (cursor + 1..extent.count).rev().filter(is_notable);
                let order = std::iter::once(cursor).chain(later).chain((first..cursor).rev());
                rows.extend(order.map_while(|index| fitter.try_fit(index)));
            }
            Some(MainRow::Unlisted(step)) => {
                let shows_reason = true;
                let main =
                    WrappedRow::new(view, FeedRow::of_step(step.len()), step, shows_reason, area);
                let mut rows = fitter.newest_beside(&main, first..extent.count);
                rows.insert(rows.partition_point(|row| row.step[0].id < main.step[0].id), main);
                return Self { rows, cursor };
            }
            Some(MainRow::Conclusion { event, words, next }) => {
                let main = WrappedRow::of_conclusion(view, event, words, area);
                let mut rows = fitter.newest_beside(&main, first..extent.count);
                let is_earlier = |row: &WrappedRow<'_>| next.is_none_or(|it| row.step[0].id < it);
                rows.insert(rows.partition_point(is_earlier), main);
                return Self { rows, cursor };
            }
            None if scroll.cursor < first => {}
            None => {
                let cursor = scroll.cursor;
                let page_end = (scroll.top + extent.page).min(extent.count);
                rows.extend((cursor..page_end).map_while(|index| fitter.try_fit(index)));
                let next_index = cursor + rows.len();
                rows.extend((first..cursor).rev().map_while(|index| fitter.try_fit(index)));
                rows.extend((next_index..extent.count).map_while(|index| fitter.try_fit(index)));
            }
        }
        rows.sort_by_key(|row| row.index);
        Self { rows, cursor }
    }
}

/// Hands out the lines of the pane to rows.
struct RowFitter<'a> {
    view: &'a View<'a>,
    area: Rect,
    cursor: Option<usize>,
    free_lines: usize,
    /// Whether the next row with a deletion shows its reason even without the cursor. A deletion is the main step of a
    /// log repair, but the cursor moves on with the leader's next event.
    explains_next_deletion: bool,
}

impl<'a> RowFitter<'a> {
    /// The last of these rows that fit along with `main`, in their order.
    fn newest_beside(
        &mut self,
        main: &WrappedRow<'_>,
        indexes: Range<usize>,
    ) -> Vec<WrappedRow<'a>> {
        self.free_lines = self.free_lines.saturating_sub(main.height());
        let mut rows: Vec<_> = indexes.rev().map_while(|index| self.try_fit(index)).collect();
        rows.reverse();
        rows
    }

    /// Wraps a row and subtracts its height from `free_lines`. `None` if it does not fit.
    fn try_fit(&mut self, index: usize) -> Option<WrappedRow<'a>> {
        if self.free_lines == 0 {
            return None;
        }
        let has_cursor = Some(index) == self.cursor;
        let mut row = WrappedRow::of(self.view, index, has_cursor, self.area)?;
        if self.explains_next_deletion
            && row.step.iter().any(|event| is_deletion(self.view.simulation, event))
        {
            self.explains_next_deletion = false;
            let shows_reason = true;
            if let Some(with_reason) = WrappedRow::of(self.view, index, shows_reason, self.area)
                && with_reason.height() <= self.free_lines
            {
                row = with_reason;
            }
        }
        self.free_lines = self.free_lines.checked_sub(row.height())?;
        Some(row)
    }
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let visible = VisibleRows::of(view, area);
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
        let style = if row.row.alarm.is_some() {
            theme.lost().bold()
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
        pen.go_to_last(RULE_OFF_WIDTH).text(" rule off ", view.theme.alarm());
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
