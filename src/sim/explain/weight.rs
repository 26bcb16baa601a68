//! Says how much an event matters. It looks at one event alone: `session::milestones` also considers the earlier ones.

use super::wording::Circumstances;
use super::wording::removed::Deletion;
use crate::raft::node::Event;
use crate::raft::node::event::{CommitCause, CommitHold};
use crate::sim::cluster::bounds::NEVER;
use crate::sim::cluster::event::{ClusterEvent, Fact, Loss};

/// Whether an event is worth showing, as opposed to ordinary traffic.
pub fn is_notable(event: &ClusterEvent) -> bool {
    let is_routine_lost = matches!(event.fact, Fact::Lost { kind, why, .. } if kind.is_routine() && why != Loss::Dropped);
    event.row().notable && !is_routine_lost && !is_unsynced(event)
}

/// Whether an event is a server process's write that is not synced yet. The sync is an event of its own.
fn is_unsynced(event: &ClusterEvent) -> bool {
    // In a replay, the sync of a write is scheduled `NEVER` ticks ahead.
    matches!(event.fact, Fact::Written { due, .. } if due.0 >= event.tick.0 + NEVER)
}

/// Whether an event is bookkeeping, or reports a temporary state such as a commit that waits for a majority.
pub(crate) fn is_bookkeeping(event: &ClusterEvent) -> bool {
    event.off.is_none()
        && matches!(
            event.fact,
            Fact::Written { .. }
                | Fact::Node(
                    Event::VoteCounted { .. }
                        | Event::PrevoteCounted { .. }
                        | Event::Follows { .. }
                        | Event::BackedOff { .. }
                        | Event::Retried { .. }
                        | Event::CommitHeld { why: CommitHold::Minority { .. }, .. }
                )
        )
}

/// Whether the audience needs to see an event. Routine events are left out, and so are lost messages, which follow from an
/// earlier action.
pub(crate) fn is_worth_showing(event: &ClusterEvent) -> bool {
    event.row().notable && !matches!(event.fact, Fact::Lost { .. } | Fact::Written { .. })
}

/// Whether an event only sets up a play's next scene, for example by holding messages or fixing a timeout.
pub(crate) fn is_scene_setup(event: &ClusterEvent) -> bool {
    matches!(
        event.fact,
        Fact::Losing(_)
            | Fact::Keeping(_)
            | Fact::Held(_)
            | Fact::Released(_)
            | Fact::TimeoutSet { .. }
            | Fact::Set(_)
    )
}

/// Whether an event changes the cluster from outside, as a crash, a heal or a setting does.
pub(crate) fn is_intervention(event: &ClusterEvent) -> bool {
    !matches!(
        event.fact,
        Fact::Node(_)
            | Fact::Lost { .. }
            | Fact::Written { .. }
            | Fact::Asked { .. }
            | Fact::Answered { .. }
    )
}

/// Whether an event is a crash, a restart, or a change of the cut links.
pub(crate) fn is_fault(fact: &Fact) -> bool {
    fact.is_crash()
        || matches!(
            fact,
            Fact::Restarted { .. }
                | Fact::WasCut { .. }
                | Fact::Isolated { .. }
                | Fact::Partitioned { .. }
                | Fact::Healed { .. }
        )
}

/// Whether an event is a landmark: an election, a new leader, a commit, a truncation, a crash or a partition.
pub(crate) fn is_turning_point(event: &ClusterEvent) -> bool {
    event.fact.is_crash()
        || matches!(
            event.fact,
            Fact::Node(
                Event::Campaign { .. }
                    | Event::Leader { .. }
                    | Event::Commit { .. }
                    | Event::Truncated { .. }
            ) | Fact::Partitioned { .. }
        )
}

/// Whether an event is a vote, a refused vote or a turning point. Commits are left to the text that follows.
pub(crate) fn is_decisive(event: &ClusterEvent) -> bool {
    let is_vote =
        matches!(event.fact, Fact::Node(Event::VoteGranted { .. } | Event::VoteDenied { .. }));
    let is_commit = matches!(event.fact, Fact::Node(Event::Commit { .. }));
    is_vote || (is_turning_point(event) && !is_commit)
}

/// Whether an event belongs in a short report of what an action has led to.
pub(crate) fn is_worth_reporting(event: &ClusterEvent) -> bool {
    matches!(
        event.fact,
        Fact::Node(
            Event::Leader { .. }
                | Event::SteppedDown { .. }
                | Event::Truncated { .. }
                | Event::Commit { by: CommitCause::Counted { .. }, .. }
                | Event::Campaign { .. }
        ) | Fact::Answered { .. }
            | Fact::Restarted { .. }
            | Fact::Crashed { .. }
            | Fact::Torn { .. }
            | Fact::DamageFound { .. }
    )
}

/// Whether an event removed entries from a log, other than by compaction.
pub(crate) fn is_deletion(run: &dyn Circumstances, event: &ClusterEvent) -> bool {
    Deletion::by_event(run, event).is_some()
}
