//! Picks the row whose reason the Why pane shows: the most important event of the frame's subject, or else of the
//! user's last step. It may not be the newest.

use crate::raft::node::Event;
use crate::raft::node::event::{CommitCause, CommitHold};
use crate::sim::cluster::event::{Cause, EventId, Fact};
use crate::sim::cluster::{Action, ClusterEvent};
use crate::sim::explain::wording::is_refusal;
use crate::sim::play::statement::Instruction;
use crate::tui::feed::filter::FeedFilter;
use crate::tui::feed::rows::{FeedRow, leaves_client};
use crate::tui::state::Pane;
use crate::tui::view_model::View;
use crate::tui::view_model::step_words::{events_of, is_deletion};
use crate::tui::view_model::subject::{FrameSubject, SubjectMessage};

/// The most rows that are searched. Rows for abandoned client requests do not count.
const STEP_ROWS_MAX: usize = 12;

/// The importance of an event, lowest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Other,
    /// A follower learns of a commit, or a commit still waits for a majority.
    CommitDetail,
    StepDown,
    Refusal,
    Commit,
    Deletion,
    NewLeader,
    Violation,
}

fn rank(view: &View<'_>, event: &ClusterEvent) -> Rank {
    match event.fact {
        Fact::Node(Event::Leader { .. }) => Rank::NewLeader,
        _ if is_deletion(view, event) => Rank::Deletion,
        Fact::Node(
            Event::Commit { by: CommitCause::Told { .. }, .. }
            | Event::CommitHeld { why: CommitHold::Minority { .. }, .. },
        ) => Rank::CommitDetail,
        Fact::Node(Event::Commit { .. } | Event::CommitHeld { .. }) => Rank::Commit,
        Fact::Node(Event::SteppedDown { .. }) => Rank::StepDown,
        _ if is_refusal(event) => Rank::Refusal,
        _ => Rank::Other,
    }
}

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
}

/// Returns the main row among those from `first_row` on. `None` if there are none, or if the user has focused the pane
/// or moved its cursor.
pub(super) fn main_row<'a>(view: &View<'a>, first_row: usize) -> Option<MainRow<'a>> {
    if !view.ui.follows_newest || view.ui.focused_pane() == Pane::Why {
        return None;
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
        Some(FrameSubject::Other) | None => {
            let main =
                view.current_milestone().and_then(|it| it.main_event()).map(|it| it.event.id);
            let row = main.and_then(|id| listed_row(view, id, &|event| event.id == id, first_row));
            row.or_else(|| row_of_last_step(view, first_row)).map(MainRow::Listed)
        }
    }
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
    let is_shown = !events.is_empty() && view.ui.filter == FeedFilter::Off;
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
    rows.max_by_key(|(_, row)| row_rank(view, row)).map(|(index, _)| index)
}

fn row_rank(view: &View<'_>, row: &FeedRow) -> Option<Rank> {
    match row.alarm {
        Some(_) => Some(Rank::Violation),
        None => events_of(view, row).into_iter().map(|event| rank(view, event)).max(),
    }
}

fn row_of_last_step(view: &View<'_>, first_row: usize) -> Option<usize> {
    let step = UserStep::of(view);
    let mut main = None;
    let mut next = None;
    let mut row_count = 0;
    for (index, row) in view.rows().iter().enumerate().skip(first_row).rev() {
        let first = *events_of(view, row).first()?;
        row_count += usize::from(!leaves_client(first));
        if row_count > STEP_ROWS_MAX || next.is_some_and(|next| !step.includes(first, next)) {
            break;
        }
        next = Some(first);
        let rank = row_rank(view, row)?;
        // Several rounds of messages can pass in one tick. A later commit or deletion then outranks the election win.
        let is_superseded =
            rank == Rank::NewLeader && matches!(main, Some((Rank::Commit | Rank::Deletion, _)));
        if !is_superseded {
            main = main.max(Some((rank, index)));
        }
    }
    main.map(|(_, index)| index)
}
