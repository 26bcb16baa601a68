//! Picks the *key events* of a run: those that make its milestones.
//!
//! [`rule`] picks them as each step runs, and [`rounds`] groups them. A [`Conclusion`] counts as a key event of the step
//! that led to it.

pub(in crate::session) mod rounds;
pub(in crate::session) mod rule;

use super::branches::Dated;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Event;
use crate::raft::node::event::AppendDenial;
use crate::sim::cluster::event::{ClusterEvent, EventId, Fact};
use crate::sim::explain::facts::conclusions::{Conclusion, Conflict};
use crate::sim::explain::weight::Class;
use rounds::Round;
use std::cmp::Reverse;
use std::sync::Arc;

/// Why an event matters.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Kind {
    /// Something that the user, a play or chaos did.
    Action,
    Deletion,
    Win,
    StepDown,
    /// A leader sends a message that would make a follower delete entries.
    Conflict,
    Rejection,
    /// A server does not apply a committed entry, because it repeats a command.
    Skip,
    /// A leader's commit.
    Commit,
    /// A follower appends the entries that a repair has led to, or installs a snapshot.
    CatchUp,
    SplitVote,
    /// A campaign, a vote or a refusal.
    Election,
    /// A server learns of a higher term from that term's leader.
    NewTerm,
    /// A server refuses a candidate because it has voted for another.
    AlreadyVoted,
    Other,
    Rest,
}

impl Kind {
    fn class(self) -> Class {
        match self {
            Self::Action => Class::Action,
            Self::Deletion => Class::Deletion,
            Self::Win => Class::Win,
            Self::StepDown => Class::StepDown,
            Self::Conflict | Self::Rejection | Self::Skip => Class::Rejection,
            Self::Commit => Class::Commit,
            Self::CatchUp => Class::Progress,
            Self::SplitVote | Self::Election => Class::Election,
            Self::NewTerm => Class::NewTerm,
            // The vote that came first is a key event too, so this refusal is no surprise.
            Self::AlreadyVoted => Class::Answer,
            Self::Other => Class::Other,
            Self::Rest => Class::Routine,
        }
    }
}

/// An event that matters.
#[derive(Clone, Debug)]
pub(crate) struct KeyEvent {
    /// For a conclusion, this only identifies the step.
    pub(crate) event: ClusterEvent,
    pub(crate) kind: Kind,
    pub(crate) conclusion: Option<Arc<Conclusion>>,
    /// Whether it violated an invariant.
    pub(crate) is_alarm: bool,
    /// The step count after its step.
    pub(in crate::session) steps: u64,
    state: StateAfter,
    pub(in crate::session) round: Round,
}

/// The lasting states after a key event's step. Such a state is a conclusion only if the key event before did not have it,
/// so one that comes and goes by itself is told once.
#[derive(Clone, Copy, Debug, Default)]
struct StateAfter {
    is_at_rest: bool,
    /// The leaders whose leases had run out.
    ended_leases: NodeSet,
}

impl StateAfter {
    fn union(self, other: Self) -> Self {
        Self {
            is_at_rest: self.is_at_rest || other.is_at_rest,
            ended_leases: self.ended_leases.union(other.ended_leases),
        }
    }
}

impl Dated for KeyEvent {
    fn event(&self) -> EventId {
        self.event.id
    }
}

/// Orders key events, the most important first.
pub(crate) type KeyRank = (bool, Reverse<Class>, bool, bool);

impl KeyEvent {
    /// Within a class, a conclusion comes first, and a request after its immediate answer.
    pub(crate) fn rank(&self) -> KeyRank {
        let is_request = matches!(self.event.fact, Fact::Asked { .. });
        (!self.is_alarm, Reverse(self.kind.class()), self.conclusion.is_none(), is_request)
    }

    /// Whether `event` belongs to a later round.
    pub(crate) fn precedes_round_of(&self, event: &ClusterEvent) -> bool {
        self.round.is_over_at(event)
    }

    pub(crate) fn conflict(&self) -> Option<&Conflict> {
        match self.conclusion.as_deref()? {
            Conclusion::Conflict(conflict) => Some(conflict),
            _ => None,
        }
    }

    /// The server whose log is being repaired, if the event is a step in that repair.
    pub(crate) fn repaired_follower(&self) -> Option<NodeId> {
        if self.conclusion.is_some() {
            return self.conflict().map(|it| it.follower);
        }
        let is_repair = match self.event.fact {
            Fact::Node(Event::AppendRefused { why, .. }) => {
                !matches!(why, AppendDenial::StaleTerm { .. })
            }
            _ => matches!(self.kind, Kind::Deletion | Kind::CatchUp),
        };
        self.event.node.filter(|_| is_repair)
    }
}
