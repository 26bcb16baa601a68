//! Wraps a row and its reason. They are truncated only if they are too large for all the lines that the events have.

use super::main_row;
use crate::raft::node::Event;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{EventId, Fact};
use crate::sim::explain::wording::conclusions::ConclusionWords;
use crate::tui::feed::rows::FeedRow;
use crate::tui::feed::step_words::{CitedReason, StepWords};
use crate::tui::toolkit::pen::{cells, columns, digits};
use crate::tui::toolkit::wrap::{wrap, wrap_hanging};
use crate::tui::view_model::View;
use ratatui::layout::Rect;

/// Width of the mark at the end of a row whose event a rule would have prevented.
pub(super) const RULE_OFF_WIDTH: u16 = 10;
/// Indent of a reason, and of a row's continuation lines.
pub(super) const INDENT: u16 = 2;
/// In a narrower pane, reasons are not indented.
const WIDTH_FOR_INDENT: u16 = 40;

/// Width of the tick column. Zero while the clock has never advanced.
pub(super) fn tick_column_width(view: &View<'_>) -> u16 {
    match view.cluster.now().0 {
        0 => 0,
        now => (digits(now) + 1).clamp(4, 6),
    }
}

/// The column where a row's text starts.
pub(super) fn text_column(view: &View<'_>) -> u16 {
    tick_column_width(view) + 2
}

/// A row, wrapped for drawing.
pub(super) struct WrappedRow<'a> {
    /// Its index among the rows of the view. `None` for a [`main_row::MainRow`] that is not listed.
    pub(super) index: Option<usize>,
    pub(super) row: FeedRow,
    /// Its events. Never empty.
    pub(super) step: Vec<&'a ClusterEvent>,
    /// The lines that say what happened.
    pub(super) lines: Vec<String>,
    /// The lines that say why. Empty if the reason is not shown.
    pub(super) reason: Vec<String>,
    pub(super) is_truncated: bool,
}

impl<'a> WrappedRow<'a> {
    /// `None` if there is no such row, or its events are no longer in the feed.
    pub(super) fn of(
        view: &'a View<'a>,
        index: usize,
        shows_reason: bool,
        area: Rect,
    ) -> Option<Self> {
        let row = view.rows().get(index)?;
        let step = view.events_of(row);
        if step.is_empty() {
            return None;
        }
        Some(Self { index: Some(index), ..Self::new(view, row.clone(), step, shows_reason, area) })
    }

    pub(super) fn new(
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
        let explained = explained_in_summary(view, &row, &step);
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
        let (lines, reason, is_truncated) =
            wrap_with_reason(view, &step_words.what, &second_line, text_width, area);
        Self { index: None, row, step, lines, reason, is_truncated }
    }

    pub(super) fn of_conclusion(
        view: &View<'_>,
        event: &'a ClusterEvent,
        words: ConclusionWords,
        area: Rect,
    ) -> Self {
        let text_width = area.width.saturating_sub(text_column(view));
        let reason = CitedReason::plain(words.explanation.unwrap_or_default());
        let (lines, reason, is_truncated) =
            wrap_with_reason(view, &words.sentence, &reason, text_width, area);
        Self {
            index: None,
            row: FeedRow::of_step(0),
            step: vec![event],
            lines,
            reason,
            is_truncated,
        }
    }

    pub(super) fn height(&self) -> usize {
        self.lines.len() + self.reason.len()
    }

    /// Whether the row's step has this event or a later one, on any of its servers.
    pub(super) fn has_event_from(&self, view: &View<'_>, first: EventId) -> bool {
        let newest = self.row.step_positions().max().and_then(|it| view.simulation.feed().get(it));
        newest.is_some_and(|event| event.id >= first)
    }
}

/// The events of a row whose reason is in the summary's report on the last RPC. A row that stands for several servers
/// keeps its reason, and so does every row once the user has moved the cursor.
fn explained_in_summary(view: &View<'_>, row: &FeedRow, step: &[&ClusterEvent]) -> Vec<EventId> {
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

/// Wraps a sentence and its reason. The sentence has priority if they do not both fit. Also returns whether
/// anything was cut.
fn wrap_with_reason(
    view: &View<'_>,
    sentence: &str,
    reason: &CitedReason,
    text_width: u16,
    area: Rect,
) -> (Vec<String>, Vec<String>, bool) {
    let mut lines = wrap_hanging(sentence, text_width, &" ".repeat(INDENT.into()));
    let sentence_height = lines.len();
    truncate(view, &mut lines, area.height.max(1), text_width.saturating_sub(INDENT), "");

    let reason_width = area.width.saturating_sub(reason_column(view, area.width));
    let reason_lines_max = area.height.saturating_sub(cells(lines.len()));
    let mut reason_lines = wrap(&reason.full_text(), reason_width);
    let is_truncated = sentence_height + reason_lines.len() > area.height.into();
    truncate(view, &mut reason_lines, reason_lines_max, reason_width, &reason.citation());
    (lines, reason_lines, is_truncated)
}

/// Whether a rule that is switched off would have prevented or changed one of the events.
pub(super) fn has_rule_off(step: &[&ClusterEvent]) -> bool {
    step.iter().any(|event| event.off.is_some())
}

/// The column where a reason starts.
pub(super) fn reason_column(view: &View<'_>, pane_width: u16) -> u16 {
    let indent = if pane_width >= WIDTH_FOR_INDENT { INDENT } else { 0 };
    text_column(view) + indent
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
