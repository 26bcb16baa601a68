//! Picks the row whose reason the Now pane shows: the main event of the current milestone, or else the most important
//! event of the frame's subject or of the user's last step. It may not be the newest.

use crate::session::milestones::{KeyEvent, KeyRank, Milestone};
use crate::sim::cluster::event::{Cause, EventId, Fact};
use crate::sim::cluster::{Action, ClusterEvent};
use crate::sim::explain::weight::Class;
use crate::sim::explain::wording::are_in_same_step;
use crate::sim::explain::wording::conclusions::ConclusionWords;
use crate::sim::play::statement::Instruction;
use crate::tui::feed::caption::conclusion_words;
use crate::tui::feed::filter::FeedFilter;
use crate::tui::feed::rows::{FeedRow, leaves_client};
use crate::tui::state::Pane;
use crate::tui::view_model::View;
use crate::tui::view_model::subject::{FrameSubject, SubjectMessage};
use std::cmp::Reverse;

/// The most rows that are searched. Rows for abandoned client requests do not count.
const STEP_ROWS_MAX: usize = 12;

/// How the user last advanced the run, which decides how many rows belong to that step. A step never includes rows from
/// an earlier tick.
#[derive(Clone, Copy, PartialEq, Eq)]
enum UserStep {
    /// The user advanced to a play's next text. The step covers the events after the given id.
    ToText(EventId),
    /// The user stepped by one event or one delivery. Earlier events of the tick belong to earlier steps.
    Single,
    /// Any other action. The step reaches back to the last event that a user or a client caused.
    Action,
}

impl UserStep {
    fn of(view: &View<'_>) -> Self {
        if let Some(last_before) = view.last_event_before_play_step() {
            return Self::ToText(last_before);
        }
        let simulation = view.simulation;
        let here = simulation.history().here();
        let Some(record) = simulation.history().tree().before(here) else { return Self::Action };
        match **record.asked {
            Instruction::Act { action: Action::Step(_) | Action::Message(..), .. } => Self::Single,
            _ if here.steps < record.end && view.cluster.is_mid_tick() => Self::Single,
            _ => Self::Action,
        }
    }

    /// Whether a row that begins with `event` belongs to this step, given that the next row does.
    fn includes(self, event: &ClusterEvent, next: &ClusterEvent) -> bool {
        let is_included = match self {
            Self::ToText(last_before) => event.id > last_before,
            Self::Single => event.cause == next.cause,
            Self::Action => !matches!(next.cause, Cause::Hand | Cause::Request(_)),
        };
        is_included && event.tick == next.tick
    }
}

pub(super) enum MainRow<'a> {
    /// The index of a row of the view.
    Listed(usize),
    /// The events of the frame's subject, which are too routine to have a row. Never empty.
    Unlisted(Vec<&'a ClusterEvent>),
    /// A milestone's conclusion, with an event of its step, and the milestone's first event after that step.
    Conclusion { event: &'a ClusterEvent, words: ConclusionWords, next: Option<EventId> },
}

/// Whether the pane chooses the row of its cursor. It does until the user focuses the pane or moves the cursor.
pub(super) fn is_automatic(view: &View<'_>) -> bool {
    view.ui.causes.follows_newest() && view.ui.selection.focused_pane() != Pane::Now
}

/// Returns the main row among those from `first_row` on. `None` if there are none, or if the user chooses the row.
pub(super) fn main_row<'a>(view: &View<'a>, first_row: usize) -> Option<MainRow<'a>> {
    if !is_automatic(view) {
        return None;
    }
    if let Some(row) = row_of_milestone(view, first_row) {
        return Some(row);
    }
    match view.subject() {
        Some(FrameSubject::Message(message)) => {
            row_of_events(view, message.events, &|event| is_about(message, event), first_row)
        }
        Some(FrameSubject::Lost(lost, events)) => {
            row_of_events(view, events, &|event| lost.is_lost_in(event), first_row)
        }
        Some(FrameSubject::Step(events)) => {
            let is_in_step = |event: &ClusterEvent| events.iter().any(|it| it.id == event.id);
            row_of_events(view, events, &is_in_step, first_row)
        }
        Some(FrameSubject::Other) | None => row_of_last_step(view, first_row).map(MainRow::Listed),
    }
}

/// The row of the current milestone's main event, unless the user has turned to a message.
fn row_of_milestone<'a>(view: &View<'a>, first_row: usize) -> Option<MainRow<'a>> {
    let milestone = view.current_milestone().filter(|_| view.listed_number().is_none())?;
    let main = milestone.main_event()?;
    if let Some(words) = conclusion_words(view.simulation, main, &milestone.events) {
        let mut later = milestone.events.iter().skip_while(|it| !std::ptr::eq(**it, main));
        let next = later.find(|it| it.conclusion.is_none()).map(|it| it.event.id);
        return (*view.ui.causes.filter() == FeedFilter::Off).then_some(MainRow::Conclusion {
            event: &main.event,
            words,
            next,
        });
    }
    row_of_events(view, std::slice::from_ref(&main.event), &|it| it.id == main.event.id, first_row)
}

/// The key events of the newest round, which rank as they do in a caption. Empty while a play's own text is shown.
pub(super) fn key_events<'a>(view: &View<'a>) -> Vec<&'a KeyEvent> {
    let newest = view.simulation.feed().newest();
    // The tick of the clock does not matter, or the main row would change when time passes without an event.
    let is_newest_round = |milestone: &Milestone<'_>| {
        let (Some(first), Some(newest)) = (milestone.events.first(), newest) else { return false };
        view.last_event_before_play_step().is_none()
            && newest.tick <= first.event.tick
            && !first.precedes_round_of(newest)
    };
    let latest = || view.simulation.milestones().latest().filter(is_newest_round);
    let milestone = view.current_milestone().or_else(latest);
    let mut events = milestone.unwrap_or_default().events;
    events.retain(|it| it.conclusion.is_none());
    events.sort_by_key(|it| it.rank());
    events
}

/// The most important of the [`key_events`] that a row has.
pub(super) fn key_event_of<'a>(
    view: &View<'_>,
    row: &FeedRow,
    key_events: &[&'a KeyEvent],
) -> Option<&'a KeyEvent> {
    let events =
        row.step_positions().chain([row.newest]).filter_map(|it| view.simulation.feed().get(it));
    let events: Vec<_> = events.filter(|_| row.place.is_some()).collect();
    // A write to disk has a row of its own, but only completes its step.
    let stands_for = |event: &ClusterEvent, key: &ClusterEvent| {
        event.id == key.id
            || (matches!(event.fact, Fact::Written { .. }) && are_in_same_step(event, key))
    };
    key_events.iter().copied().find(|key| events.iter().any(|it| stands_for(it, &key.event)))
}

/// Returns the most important row that has a wanted event from `step` on, or else the wanted events of that step.
fn row_of_events<'a>(
    view: &View<'a>,
    step: &'a [ClusterEvent],
    is_wanted: &dyn Fn(&ClusterEvent) -> bool,
    first_row: usize,
) -> Option<MainRow<'a>> {
    if let Some(index) = listed_row(view, step.first()?.id, is_wanted, first_row) {
        return Some(MainRow::Listed(index));
    }
    let decisions = step.iter().filter(|event| matches!(event.fact, Fact::Node(_)));
    let mut events: Vec<_> = decisions.filter(|event| is_wanted(event)).collect();
    if events.is_empty() {
        events.extend(step.iter().find(|event| is_wanted(event)));
    }
    // A filter asks for other events.
    let is_shown = !events.is_empty() && *view.ui.causes.filter() == FeedFilter::Off;
    is_shown.then_some(MainRow::Unlisted(events))
}

/// Whether an event belongs to a message. After its arrival, that is what the receiver did. While it is in flight, that is
/// what the sender did in the step that sent it, and its delays and copies.
fn is_about(message: SubjectMessage<'_>, event: &ClusterEvent) -> bool {
    let envelope = &message.flight.envelope;
    let actor = if message.has_arrived { envelope.to } else { envelope.from };
    match event.fact {
        Fact::Delayed { number, .. } | Fact::Copied { number, .. } | Fact::Sent { number, .. } => {
            !message.has_arrived && number == message.flight.number
        }
        Fact::Lost { number, .. } => number == message.flight.number,
        _ => event.node == Some(actor) && message.events.iter().any(|it| it.id == event.id),
    }
}

fn listed_row(
    view: &View<'_>,
    first_id: EventId,
    is_wanted: &dyn Fn(&ClusterEvent) -> bool,
    first_row: usize,
) -> Option<usize> {
    let feed = view.simulation.feed();
    let recent =
        (0..feed.len()).rev().zip(feed.newest_first()).take_while(|(_, it)| it.id >= first_id);
    let positions: Vec<_> =
        recent.filter(|(_, event)| is_wanted(event)).map(|(position, _)| position).collect();
    let has_event = |row: &FeedRow| {
        row.step_positions().chain([row.newest]).any(|position| positions.contains(&position))
    };
    if positions.is_empty() {
        return None;
    }
    let rows = view.rows().iter().enumerate().skip(first_row).filter(|(_, row)| has_event(row));
    most_important(view, rows.rev().map(|(index, _)| index))
}

fn row_of_last_step(view: &View<'_>, first_row: usize) -> Option<usize> {
    let step = UserStep::of(view);
    let mut indexes = Vec::new();
    let mut next = None;
    let mut row_count = 0;
    for (index, row) in view.rows().iter().enumerate().skip(first_row).rev() {
        let first = row.event(view.simulation.feed(), view.walk_event())?;
        row_count += usize::from(!leaves_client(first));
        if row_count > STEP_ROWS_MAX || next.is_some_and(|next| !step.includes(first, next)) {
            break;
        }
        next = Some(first);
        indexes.push(index);
    }
    most_important(view, indexes.into_iter())
}

/// The importance of a row, lowest first. Of rows that rank the same, the newest wins.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct RowRank {
    is_alarm: bool,
    key_event: Option<Reverse<KeyRank>>,
    /// The highest class among its events, if that stands out.
    class: Option<Class>,
    index: usize,
}

/// The most important of the rows with these indexes, which must begin with the newest.
fn most_important(view: &View<'_>, indexes: impl Iterator<Item = usize>) -> Option<usize> {
    let key_events = key_events(view);
    let mut later_classes: Vec<Class> = Vec::new();
    let mut main = None;
    for index in indexes {
        let row = &view.rows()[index];
        let classes = view.events_of(row).into_iter().map(|it| Class::in_run(view.simulation, it));
        let mut classes: Vec<_> = classes.filter(|class| class.stands_out()).collect();
        let is_alarm = row.alarm.is_some();
        let key_event = key_event_of(view, row, &key_events).map(|it| Reverse(it.rank()));
        let is_current = |class: &Class| {
            is_alarm || key_event.is_some() || !later_classes.iter().any(|it| it.supersedes(*class))
        };
        let class = classes.iter().copied().filter(is_current).max();
        main = main.max(Some(RowRank { is_alarm, key_event, class, index }));
        later_classes.append(&mut classes);
    }
    main.map(|rank| rank.index)
}
