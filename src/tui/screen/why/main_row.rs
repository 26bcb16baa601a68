//! Picks the row whose reason the Why pane shows: the most important event of the user's last step, which may not be
//! the newest.

use crate::raft::node::Event;
use crate::raft::node::event::words::Wording;
use crate::raft::node::event::{CommitCause, CommitHold};
use crate::sim::cluster::event::{Cause, EventId, Fact};
use crate::sim::cluster::{Action, ClusterEvent};
use crate::sim::play::statement::Instruction;
use crate::tui::context::View;
use crate::tui::context::step_words::{events_of, is_deletion};
use crate::tui::feed::refusals::short_reason;
use crate::tui::feed::rows::leaves_client;
use crate::tui::state::Pane;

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
        _ if short_reason(event, Wording::ONE).is_some() => Rank::Refusal,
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
        let simulation = view.simulation;
        let narrator = simulation.narrator();
        let is_at_text =
            simulation.is_at_text() && narrator.is_in_play() && !narrator.is_saved_run();
        if is_at_text || narrator.is_playing_to_text() {
            return Self::ToText(narrator.last_event_of_previous_text());
        }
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

/// Returns the main row among those from `first_row` on. `None` if there are none, or if the user has focused the pane
/// or moved its cursor.
pub(super) fn main_row(view: &View<'_>, first_row: usize) -> Option<usize> {
    if !view.ui.follows_newest || view.ui.focused_pane() == Pane::Why {
        return None;
    }
    let step = UserStep::of(view);
    let mut main = None;
    let mut next = None;
    let mut row_count = 0;
    for (index, row) in view.rows().iter().enumerate().skip(first_row).rev() {
        let events = events_of(view, row);
        let first = *events.first()?;
        row_count += usize::from(!leaves_client(first));
        if row_count > STEP_ROWS_MAX || next.is_some_and(|next| !step.includes(first, next)) {
            break;
        }
        next = Some(first);
        let rank = match row.alarm {
            Some(_) => Rank::Violation,
            None => events.into_iter().map(|event| rank(view, event)).max()?,
        };
        // Several rounds of messages can pass in one tick. A later commit or deletion then outranks the election win.
        let is_superseded =
            rank == Rank::NewLeader && matches!(main, Some((Rank::Commit | Rank::Deletion, _)));
        if !is_superseded {
            main = main.max(Some((rank, index)));
        }
    }
    main.map(|(_, index)| index)
}
