//! Explanations: a sentence for every event, causal chains, and answers to "why" questions. Use it to tell a person
//! what happened in a run, in the words of the window.
//!
//! `facts` says what is true of a cluster, and `wording` puts that and each event into words. `why` answers questions
//! about the current state, `causes` traces an event back, and `rpc` follows one message through Figure 2. `weight`
//! says how much an event matters, and `trace` has the machine-readable formats.
//!
//! Explanations never count servers themselves: they show a [`crate::raft::node::Tally`] from [`Facts`]. Whatever
//! is shown is also reported as a value (see `claim.rs`), which the tests check.

#[doc(hidden)]
pub mod causes;
#[doc(hidden)]
pub mod claim;
#[doc(hidden)]
pub mod facts;
mod fate;
#[doc(hidden)]
pub mod mentions;
pub(crate) mod rpc;
#[doc(hidden)]
pub mod trace;
#[doc(hidden)]
pub mod weight;
#[doc(hidden)]
pub mod why;
pub(crate) mod wording;

use crate::raft::ids::NodeId;
use crate::raft::node::event::words::Wording;
use crate::raft::node::event::{CampaignCause, CommitCause, CommitHold, StepDown};
use crate::raft::node::rules::Rule;
use crate::raft::node::{Event, ReadBasis};
use crate::sim::cluster::event::{ClusterEvent, Fact, Outcome};
use std::fmt;

pub use facts::reach::{Obstacle, Reach};
pub use facts::server_status::{MemberStatus, TimerStatus};
pub use facts::stores::StoreComparison;
pub use facts::{Committed, Facts, Phrase, UncommittedReason};
pub use why::{Answer, AnswerKind, NextStep, Reason, WhyQuestion};

/// The explanation of an event.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Explanation {
    /// The subject; `None` if [`Self::what`] includes its own.
    pub who: Option<NodeId>,
    /// The predicate, or the whole sentence if there is no [`Self::who`]: `refuses to vote for s1`.
    pub what: String,
    /// A shorter form of `what`: see [`crate::raft::node::event::words::Sentence::brief`].
    pub brief: String,
    /// The deciding fact, with the values that were compared. It also names a disabled rule that would have changed the
    /// outcome: `although ..., because one-vote-per-term is off`, or `... while majority is off`.
    pub because: String,
    /// Whether `because` starts with `although`.
    pub has_although: bool,
    /// The rule that governs the event, if any.
    pub rule: Option<&'static Rule>,
    /// Whether a rule that is off changed the outcome.
    pub off: bool,
}

impl Explanation {
    /// The full sentence, with its subject: `s4 refuses to vote for s1`.
    pub fn sentence(&self) -> String {
        match self.who {
            Some(subject) => format!("{subject} {}", self.what),
            None => self.what.clone(),
        }
    }

    /// The section or figure that the rule comes from: `§5.4.1`.
    pub fn section(&self) -> Option<&'static str> {
        self.rule.map(|rule| rule.source)
    }

    /// The reason as a subordinate clause: `because ...` or `although ...`.
    pub fn reason(&self) -> String {
        if self.has_although { self.because.clone() } else { format!("because {}", self.because) }
    }

    /// Whether the reason says what a server needs, or no longer needs. `event` and `wording` must be those that it was
    /// made from.
    pub(crate) fn states_requirement(&self, event: &ClusterEvent, wording: Wording) -> bool {
        // A rule's own `although` clause replaces the event's reason.
        if self.has_although && self.rule.is_some_and(|rule| !rule.although.is_empty()) {
            return false;
        }
        match event.fact {
            Fact::Node(Event::VoteCounted { votes, needed, .. }) => votes.len() <= needed,
            Fact::Node(
                Event::PrevoteCounted { .. }
                | Event::Campaign { why: CampaignCause::Prevote { .. }, .. }
                | Event::Appended { noop: true, .. },
            ) => true,
            Fact::Node(Event::Commit {
                by: CommitCause::Counted { term, current, .. }, ..
            }) => term == current,
            // For an entry from an earlier term, both the rule and the reason are different.
            Fact::Node(Event::CommitHeld { why: CommitHold::Minority { .. }, .. }) => {
                self.rule.map(|rule| rule.name) == event.rule()
            }
            Fact::Node(Event::SteppedDown { why: StepDown::NoQuorum { joint, .. }, .. }) => {
                joint.0.is_some()
            }
            Fact::Node(
                Event::ReadProved { answered, .. } | Event::ReadIndexSent { answered, .. },
            ) => answered.is_empty(),
            Fact::Answered { outcome: Outcome::Seen { proof: Some(proof), .. }, .. } => {
                proof.answered.is_empty() && !matches!(proof.basis, ReadBasis::Leader { .. })
            }
            // Only the singular says "needs".
            Fact::Node(Event::Compacted { .. }) => wording.plural.is_empty(),
            _ => false,
        }
    }
}

/// Whether the reason for an event only says the event again, so that a short description can leave it out.
pub(crate) fn has_obvious_reason(event: &ClusterEvent) -> bool {
    let is_obvious = match event.fact {
        Fact::Delivered { .. }
        | Fact::Node(Event::VoteWithheld { .. } | Event::PrevoteWithheld { .. }) => true,
        Fact::Node(Event::VoteGranted { to, .. }) => Some(to) == event.node,
        _ => false,
    };
    is_obvious && event.off.is_none()
}

/// Whether an event says that a reply was ignored. If the reply raised its receiver's term, it did have an effect, so
/// descriptions of that step omit this event.
pub(crate) fn is_ignored_reply(event: &ClusterEvent) -> bool {
    matches!(
        event.fact,
        Fact::Node(
            Event::AckIgnored { .. } | Event::VoteIgnored { .. } | Event::PrevoteIgnored { .. }
        )
    )
}

impl fmt::Display for Explanation {
    /// `SENTENCE: REASON (§5.4.1)`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.sentence(), self.because)?;
        match self.section() {
            Some(section) => write!(f, " ({section})"),
            None => Ok(()),
        }
    }
}

/// Explains an event. Client data is escaped and truncated.
///
/// It knows only the event. `Simulation::explain` also knows the run, and so can name the deleted entries, say that a
/// vote is repeated, or say that more copies would not commit an entry from an earlier term.
pub fn explain(event: &ClusterEvent) -> Explanation {
    wording::explain_in(&(), event)
}

/// Like [`explain`], with a choice of wording: for several servers at once, or in full.
pub fn explain_as(event: &ClusterEvent, wording: Wording) -> Explanation {
    wording::describe(event, &(), wording).explanation
}
