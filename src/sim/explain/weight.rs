//! Says how much an event matters: its [`Class`], and whether each kind of list shows it.
//!
//! The order of the classes decides which sentence is bold, and which part of a step is explained. Nothing here looks at
//! earlier events: the session's `key_events` does that.

use super::wording::Circumstances;
use super::wording::removed::Deletion;
use crate::raft::node::event::{CommitCause, CommitHold};
use crate::raft::node::{Event, Role};
use crate::sim::cluster::bounds::NEVER;
use crate::sim::cluster::event::{ClusterEvent, Fact, Loss, Outcome};

/// How much an event matters to someone who is learning Raft, the least first.
///
/// A change that cannot be undone outranks a change of leader, which outranks a leader's work. In that work,
/// a failed consistency check is rarer than a commit, and harder to understand.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Class {
    /// Traffic that even an idle cluster has, or that follows from every write.
    Routine,
    /// A server counts, retries or writes to its disk.
    Bookkeeping,
    /// A play sets up its next scene, for example by holding messages or fixing a timeout.
    Setup,
    /// A server crashes or restarts, or links are cut or healed.
    Fault,
    Other,
    /// An answer that was to be expected.
    Answer,
    NewTerm,
    /// A campaign or a vote.
    Election,
    /// A follower catches up with the leader, or an entry has too few copies so far.
    Progress,
    /// A candidate gives up.
    Concession,
    /// A server refuses or ignores a message or a request, other than by a [`Self::Rejection`].
    Refusal,
    /// A leader commits, or must not commit an entry that a majority has.
    Commit,
    /// A follower rejects an append, a command is skipped or fails, or its answer is lost.
    Rejection,
    /// A leader steps down.
    StepDown,
    Win,
    /// Entries are gone from a log, other than by compaction.
    Deletion,
    /// What the user has just done. Only a milestone can tell that, because it knows who took the step.
    Action,
}

impl Class {
    /// The class that follows from the event alone. See also [`Self::in_run`].
    pub fn of(fact: &Fact) -> Self {
        match fact {
            Fact::Node(decision) => Self::of_decision(decision),
            Fact::Sent { .. } | Fact::Delivered { .. } | Fact::Durable { .. } => Self::Routine,
            Fact::Written { .. } => Self::Bookkeeping,
            Fact::Losing(_)
            | Fact::Keeping(_)
            | Fact::LatencySet { .. }
            | Fact::Held(_)
            | Fact::Released(_)
            | Fact::TimeoutSet { .. }
            | Fact::Set(_) => Self::Setup,
            Fact::Crashed { .. }
            | Fact::Torn { .. }
            | Fact::Restarted { .. }
            | Fact::WasCut(_)
            | Fact::Isolated { .. }
            | Fact::Partitioned { .. }
            | Fact::Healed(_) => Self::Fault,
            Fact::Answered { outcome: Outcome::Refused(_), .. } => Self::Refusal,
            Fact::Answered { .. } => Self::Answer,
            Fact::Repeated(_) | Fact::IncrementFailed { .. } | Fact::AnswerLost { .. } => {
                Self::Rejection
            }
            Fact::Copied { .. }
            | Fact::Lost { .. }
            | Fact::Delayed { .. }
            | Fact::Asked { .. }
            | Fact::TailCut { .. }
            | Fact::DamageFound { .. }
            | Fact::Rotted { .. }
            | Fact::Paused
            | Fact::Resumed
            | Fact::ClockSet { .. }
            | Fact::SyncSwitched { .. }
            | Fact::CrashArmed(_)
            | Fact::LoadSet { .. }
            | Fact::RuleSet { .. }
            | Fact::Resent { .. }
            | Fact::LosingAnswer { .. }
            | Fact::ServerStarted => Self::Other,
        }
    }

    fn of_decision(decision: &Event) -> Self {
        match decision {
            Event::AckIgnored { .. }
            | Event::Acknowledged { .. }
            | Event::Applied { .. }
            | Event::Heartbeat { .. }
            | Event::MatchAdvanced { .. }
            | Event::VoteWithheld { .. }
            | Event::PrevoteWithheld { .. } => Self::Routine,
            Event::VoteCounted { .. }
            | Event::PrevoteCounted { .. }
            | Event::Follows { .. }
            | Event::BackedOff { .. }
            | Event::ReadIndexIgnored { .. }
            | Event::Retried { .. } => Self::Bookkeeping,
            Event::TermAdopted { .. } => Self::NewTerm,
            Event::Campaign { .. }
            | Event::Precampaign { .. }
            | Event::VoteGranted { .. }
            | Event::PrevoteGranted { .. } => Self::Election,
            Event::Commit { by: CommitCause::Told { .. }, .. }
            | Event::CommitHeld { why: CommitHold::Minority { .. }, .. } => Self::Progress,
            Event::Commit { .. } | Event::CommitHeld { .. } => Self::Commit,
            Event::SteppedDown { was: Role::Leader, .. } => Self::StepDown,
            Event::SteppedDown { .. } => Self::Concession,
            Event::VoteDenied { .. }
            | Event::PrevoteDenied { .. }
            | Event::CampaignRefused { .. }
            | Event::RequestIgnored { .. }
            | Event::PromiseKept { .. }
            | Event::ReadIndexRefused { .. }
            | Event::VoteIgnored { .. }
            | Event::PrevoteIgnored { .. }
            | Event::AppendIgnored { .. }
            | Event::SnapshotIgnored { .. }
            | Event::StrangerIgnored { .. }
            | Event::Implausible { .. } => Self::Refusal,
            Event::AppendRefused { .. } => Self::Rejection,
            Event::Leader { .. } => Self::Win,
            Event::Truncated { .. } => Self::Deletion,
            Event::Transferring { .. }
            | Event::HandedOver { .. }
            | Event::TransferEnded { .. }
            | Event::Appended { .. }
            | Event::Taken { .. }
            | Event::AlreadyHeld { .. }
            | Event::WindowFull { .. }
            | Event::ReadWaits { .. }
            | Event::ReadProved { .. }
            | Event::ReadIndexSent { .. }
            | Event::Compacted { .. }
            | Event::SnapshotSent { .. }
            | Event::Installed { .. }
            | Event::Configured { .. } => Self::Other,
        }
    }

    /// Like [`Self::of`], but knows whether a crash or a snapshot has removed entries.
    pub(crate) fn in_run(run: &dyn Circumstances, event: &ClusterEvent) -> Self {
        if is_deletion(run, event) { Self::Deletion } else { Self::of(&event.fact) }
    }

    /// Whether an event of this class keeps the reader's attention when lesser ones follow it.
    pub(crate) fn stands_out(self) -> bool {
        self >= Self::Progress
    }

    /// Whether an event of this class replaces an `earlier` event of a higher class. Several rounds of
    /// messages can pass in one tick, and a reader then wants to know how they ended.
    pub(crate) fn supersedes(self, earlier: Self) -> bool {
        match earlier {
            Self::Win => self == Self::Commit,
            Self::StepDown | Self::Rejection => (Self::Refusal..earlier).contains(&self),
            _ => false,
        }
    }
}

/// Whether an event is worth listing, as opposed to ordinary traffic.
pub fn is_notable(event: &ClusterEvent) -> bool {
    let is_routine_lost = matches!(event.fact, Fact::Lost { kind, why, .. } if kind.is_routine() && why != Loss::Dropped);
    event.row().notable && !is_routine_lost && !is_unsynced(event)
}

/// Whether an event is a server process's write that is not synced yet. The sync is an event of its own.
fn is_unsynced(event: &ClusterEvent) -> bool {
    // In a replay, the sync of a write is scheduled `NEVER` ticks ahead.
    matches!(event.fact, Fact::Written { due, .. } if due.0 >= event.tick.0 + NEVER)
}

/// Whether an event is bookkeeping, or reports a commit that waits for a majority. Either is soon out of date.
pub(crate) fn is_bookkeeping(event: &ClusterEvent) -> bool {
    let is_waiting = matches!(
        event.fact,
        Fact::Node(Event::CommitHeld { why: CommitHold::Minority { .. }, .. })
    );
    event.off.is_none() && (is_waiting || Class::of(&event.fact) == Class::Bookkeeping)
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
            | Fact::Repeated(_)
            | Fact::IncrementFailed { .. }
            | Fact::Resent { .. }
            | Fact::AnswerLost { .. }
    )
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
            | Fact::AnswerLost { .. }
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
