//! The row that Why explains: the main event of the last step, which need not be its last.

use crate::raft::node::Event;
use crate::raft::node::event::words::Wording;
use crate::raft::node::event::{CommitCause, CommitHold};
use crate::sim::cluster::event::{Cause, Fact};
use crate::sim::cluster::{Action, ClusterEvent};
use crate::sim::play::statement::Instruction;
use crate::tui::context::View;
use crate::tui::context::step_words::events_of;
use crate::tui::feed::refusals::short_reason;
use crate::tui::state::Pane;

/// The most rows that one step is taken to have.
const STEP_ROWS_MAX: usize = 8;

/// Lowest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Other,
    /// It follows from a leader's commit, or passes by itself.
    CommitDetail,
    StepDown,
    Refusal,
    Commit,
    Deletion,
    NewLeader,
    Violation,
}

fn rank(event: &ClusterEvent) -> Rank {
    match event.fact {
        Fact::Node(Event::Leader { .. }) => Rank::NewLeader,
        Fact::Node(Event::Truncated { .. }) => Rank::Deletion,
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

/// The main row among those from `first_row` on. `None` if there are none, or if the user has the cursor.
pub(super) fn main_row(view: &View<'_>, first_row: usize) -> Option<usize> {
    if !view.ui.follows_newest || view.ui.focused() == Pane::Why {
        return None;
    }
    let rows = view.rows();
    let newest = *events_of(view, rows.last()?).first()?;
    let is_single_step = is_after_single_step(view);
    let mut ranked = Vec::new();
    for index in (first_row..rows.len()).rev().take(STEP_ROWS_MAX) {
        let step = events_of(view, &rows[index]);
        let first = step.first()?;
        if first.tick != newest.tick || (is_single_step && first.cause != newest.cause) {
            break;
        }
        let highest = step.iter().map(|event| rank(event)).max()?;
        // Where several rounds of messages pass in one tick, a commit makes the win before it old news.
        if highest == Rank::NewLeader && ranked.iter().any(|(later, _)| *later == Rank::Commit) {
            break;
        }
        ranked.push((if rows[index].alarm.is_some() { Rank::Violation } else { highest }, index));
        // Whatever came before an action of the user belongs to an earlier step.
        let is_action = matches!(first.cause, Cause::Hand | Cause::Request(_));
        if is_action && !matches!(first.fact, Fact::Lost { .. }) {
            break;
        }
    }
    ranked.into_iter().max().map(|(_, index)| index)
}

/// Whether the user goes from event to event, so that earlier events of this tick have had their turn.
fn is_after_single_step(view: &View<'_>) -> bool {
    let history = view.simulation.history();
    let is_single = history.tree().before(history.here()).is_some_and(|record| {
        let is_unfinished = history.here().steps < record.end && view.cluster.is_mid_tick();
        is_unfinished
            || matches!(
                **record.asked,
                Instruction::Act { action: Action::Step(_) | Action::Message(..), .. }
            )
    });
    is_single && !view.simulation.has_text()
}
