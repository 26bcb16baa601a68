//! Reasons for node events, each with its name and its explanatory clause.
//!
//! In JSON, the variant is the event's `detail`, and its fields are fields of the event.

mod elections;
mod reads;

use super::joint::{IfJoint, JointCount};
use super::words::{Wording, against, copies, nodes, place};
use crate::raft::ids::{Index, NodeId, NodeSet, TERM_LEAP_MAX, Term};
use crate::raft::log::LogPosition;
pub use elections::{
    CampaignCause, CampaignDenial, PrevoteDenial, PrevoteIgnoreReason, StepDown, TransferEnd,
    VoteDenial, VoteIgnoreReason,
};
pub use reads::{ReadHold, ReadIndexDenial};
use serde::Serialize;
use strum::IntoStaticStr;

/// Why a membership change is refused.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum ChangeDenial {
    /// The previous change is not committed.
    #[strum(serialize = "change-pending")]
    Pending {
        /// The index of that change.
        index: Index,
    },
    /// The leader has not committed an entry from its own term.
    OwnTerm {
        /// That term.
        term: Term,
    },
    /// The server is already a member, so it cannot be added as a learner.
    IsMember { node: NodeId },
    /// The server is already a voter.
    HasVote { node: NodeId },
    /// The server is not a member.
    NoMember { node: NodeId },
    /// No voter would be left.
    LastVoter { node: NodeId },
    /// The learner has not caught up, as far as the leader knows.
    #[strum(serialize = "learner-behind")]
    Behind {
        node: NodeId,
        /// The leader's commit index.
        commit: Index,
    },
    /// The leader has not heard from the learner for an election timeout.
    #[strum(serialize = "learner-silent")]
    Silent { node: NodeId },
    /// The server was removed, and has lost its disk.
    UsedName { node: NodeId },
    /// The leader's latest configuration is `C_old,new`. This also rules out a transfer of leadership.
    Joint,
    /// The named servers are the voters already.
    SameVoters,
    /// No server is named.
    NoVoters,
}

impl ChangeDenial {
    /// The reason, as a clause of a sentence.
    pub fn clause(self) -> String {
        match self {
            Self::Pending { index } => {
                format!(
                    "as far as the leader knows, the previous change, #{index}, is not committed"
                )
            }
            Self::OwnTerm { term } => {
                format!("the leader has not committed an entry from its own term {term} yet")
            }
            Self::IsMember { node } => format!("{node} is already a member in the leader's log"),
            Self::HasVote { node } => format!("{node} is already a voter in the leader's log"),
            Self::NoMember { node } => format!("{node} is not a member in the leader's log"),
            Self::LastVoter { node } => format!("{node} is the only voter in the leader's log"),
            Self::Behind { node, commit } => {
                format!("as far as the leader knows, {node} has not caught up to #{commit}")
            }
            Self::Silent { node } => {
                format!("the leader has not heard from {node} for an election timeout")
            }
            Self::UsedName { node } => {
                format!("{node} was removed and has lost its disk, so it needs a new name")
            }
            Self::Joint => {
                "the leader's log has C_old,new, and that change must end first".to_owned()
            }
            Self::SameVoters => {
                "these servers are already the voters in the leader's log".to_owned()
            }
            Self::NoVoters => "no voter would be left".to_owned(),
        }
    }
}

/// Why a server's configuration changed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum MembersCause {
    /// It appended the change as leader.
    Appended,
    /// It received the change from the leader.
    Received,
    /// It installed a snapshot.
    Installed,
    /// The entry with the previous configuration was deleted.
    Deleted,
    /// The change was committed: only with a rule off.
    Committed,
}

impl MembersCause {
    pub(super) fn clause(self, Wording { its, plural, .. }: Wording) -> String {
        match self {
            Self::Appended | Self::Received => {
                format!("the latest change in {its} log{plural} applies, committed or not")
            }
            Self::Installed => "the snapshot lists these members".to_owned(),
            Self::Deleted => "the entry with the last membership change was deleted".to_owned(),
            Self::Committed => "the membership change is committed".to_owned(),
        }
    }
}

/// Why an append is rejected.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum AppendDenial {
    /// It is from a lower term.
    StaleTerm {
        /// The node's own term.
        mine: Term,
        /// The sender's term.
        theirs: Term,
    },
    /// The log ends before `prevLogIndex`.
    TooShort { last: Index },
    /// The entry at `prevLogIndex` has a different term.
    Conflict { mine: Term },
}

impl AppendDenial {
    pub(super) fn clause(self, prev: LogPosition) -> String {
        let prev_entry = place(prev);
        match self {
            Self::StaleTerm { theirs, mine } => {
                format!("the append is from a lower term: {}", against(theirs, mine))
            }
            Self::TooShort { last: Index::ZERO } => {
                format!("the append follows {prev_entry}, but this log is empty")
            }
            Self::TooShort { last } => {
                format!("the append follows {prev_entry}, but this log ends at #{last}")
            }
            Self::Conflict { mine } => {
                format!(
                    "the append follows {prev_entry}, but #{} is from term {mine} here",
                    prev.index
                )
            }
        }
    }
}

/// Why an append reply is ignored.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum AckIgnoreReason {
    /// The reply is from a lower term.
    OldTerm,
    /// The reply is from a higher term, and `newer-term-steps-down` is off.
    NewerTerm,
    /// The node does not lead.
    NotLeading,
    /// The reply acknowledges no new entry. It may still confirm a read, or renew a lease.
    Known,
    /// The reply rejects an outdated append: `nextIndex` has changed since, or the append was from an earlier term.
    Overtaken,
    /// The reply is a rejection that arrived while a snapshot is in flight.
    Installing,
    /// Its sender is no longer a member.
    NoMember,
}

impl AckIgnoreReason {
    pub(super) fn clause(self, from: NodeId, term: Term, wording: Wording) -> String {
        match self {
            Self::OldTerm => format!("the reply is from a lower term, {term}"),
            Self::NewerTerm => format!("the reply is from a higher term, {term}"),
            Self::NotLeading => wording.of("it does not lead", "they do not lead").to_owned(),
            Self::Known => format!("{from} acknowledges no new entry"),
            Self::Overtaken => format!("{from}'s rejection seems to be out of date"),
            Self::Installing => {
                format!("it has sent {from} a snapshot, and is still waiting for the reply to that")
            }
            Self::NoMember => format!("{from} is not a member in its log"),
        }
    }
}

/// How a node knows that entries are committed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum CommitCause {
    /// The leader counted copies.
    Counted {
        /// The term of the last committed entry.
        term: Term,
        /// The leader's term.
        current: Term,
        /// The servers that have that entry.
        holders: NodeSet,
        /// How many make a majority.
        needed: usize,
        /// The counts among the old and the new voters.
        #[serde(flatten)]
        joint: IfJoint<JointCount>,
    },
    /// The leader sent its commit index, or a snapshot.
    Told { leader: NodeId },
}

impl CommitCause {
    pub(super) fn clause(self, index: Index) -> String {
        match self {
            Self::Counted { term, current, .. } if term != current => {
                format!("#{index} is from term {term}, not from its own term {current}")
            }
            // The rule comes first, because a narrow pane cuts off the end.
            Self::Counted { term, holders, joint: IfJoint(Some(counts)), .. }
                if counts.are_majorities() =>
            {
                format!(
                    "it counts a majority of each set ({}: {counts}), and #{index} is from its own term {term}",
                    holders.listed()
                )
            }
            Self::Counted { term, holders, needed, joint, .. } => {
                format!(
                    "it counts {}, needs {}, and #{index} is from its own term {term}",
                    counted_copies(holders, joint),
                    joint.needs(needed)
                )
            }
            Self::Told { leader } => {
                format!("the leader {leader} says so, and the logs match up to #{index}")
            }
        }
    }
}

/// `2 copies (s1 s2)`, or `2 copies (s1 s2: old 2 of 3, new 2 of 5)`.
fn counted_copies(holders: NodeSet, joint: IfJoint<JointCount>) -> String {
    match joint.0 {
        Some(counts) if !holders.is_empty() => counts.with_names(holders, "copies"),
        _ => copies(holders),
    }
}

/// Why a leader cannot commit an entry yet.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum CommitHold {
    /// Too few servers are known to have the entry on disk.
    Minority {
        /// How many make a majority.
        needed: usize,
        /// The counts among the old and the new voters.
        #[serde(flatten)]
        joint: IfJoint<JointCount>,
    },
    /// A majority holds the entry, but the entry is from an earlier term (§5.4.2).
    OldTerm {
        /// The leader's term.
        current: Term,
    },
}

impl CommitHold {
    pub(super) fn clause(self, index: Index, term: Term, holders: NodeSet) -> String {
        match self {
            Self::Minority { needed, joint } => {
                format!(
                    "it counts {} of #{index} and needs {}",
                    counted_copies(holders, joint),
                    joint.needs(needed)
                )
            }
            Self::OldTerm { current } => format!(
                "it counts a majority ({}), but #{index} is from term {term}, not from term {current}",
                nodes(holders)
            ),
        }
    }
}

/// Why a snapshot replaces a log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum SnapshotCause {
    /// The log ended before the snapshot's last entry.
    TooShort {
        /// Its last index.
        #[serde(rename = "mine_index")]
        end: Index,
    },
    /// The log had a different term at that index.
    Conflict {
        /// That term.
        mine: Term,
    },
    /// The log already had every entry that the snapshot covers. This happens only with a rule off.
    Held,
}

impl SnapshotCause {
    pub(super) fn clause(self, last: LogPosition, wording: Wording) -> String {
        let Wording { it, its, plural, .. } = wording;
        match self {
            Self::TooShort { end: Index::ZERO } => {
                wording.of("its log was empty", "their logs were empty").to_owned()
            }
            Self::TooShort { end } => format!("{its} log{plural} ended at #{end}"),
            Self::Conflict { mine } => format!(
                "{its} #{} was from term {mine}, the leader's from term {}, so {its} whole log{plural} {} discarded",
                last.index,
                last.term,
                wording.of("is", "are")
            ),
            Self::Held => format!("{it} already had all of these entries"),
        }
    }
}

/// Why a leader's snapshot does not change a log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum SnapshotIgnoreReason {
    /// It is from a lower term.
    StaleTerm {
        /// The node's own term.
        mine: Term,
        /// The sender's term.
        theirs: Term,
    },
    /// The node has already committed everything that the snapshot covers.
    Older {
        #[serde(rename = "commit_index")]
        commit: Index,
    },
    /// The log has the snapshot's last entry, and therefore all earlier ones.
    Held,
}

impl SnapshotIgnoreReason {
    pub(super) fn clause(self, last: LogPosition, wording: Wording) -> String {
        let Wording { s, it, its, has, .. } = wording;
        match self {
            Self::StaleTerm { theirs, mine } => {
                format!("the snapshot is from a lower term: {}", against(theirs, mine))
            }
            Self::Older { commit } => format!("{it} already know{s} that #{commit} is committed"),
            Self::Held => {
                format!(
                    "{its} own #{} is from term {} too, so {it} already {has} those entries",
                    last.index, last.term
                )
            }
        }
    }
}

/// Why a message cannot have come from a correct server.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum Implausible {
    /// A term more than 2^32 above the node's own, or above [`crate::raft::ids::TERM_MAX`].
    TermLeap { theirs: Term },
    /// The sender is the receiver itself, or has an id that no server can have.
    NotAMember,
    /// An acknowledgement beyond the end of the leader's log.
    MatchBeyondLog {
        #[serde(rename = "match_index")]
        claimed: Index,
    },
    /// A term of 0.
    TermZero,
    /// Entry terms that no leader's log can have: they decrease, start below `prevLogTerm`, or exceed the message's term.
    EntryTerms,
}

impl Implausible {
    pub(super) fn clause(self, from: NodeId) -> String {
        match self {
            Self::TermLeap { theirs } => {
                format!("its term {theirs} is more than {TERM_LEAP_MAX} above this server's own")
            }
            Self::NotAMember => format!("no other server can be {from}"),
            Self::MatchBeyondLog { claimed } => {
                format!("it acknowledges #{claimed}, which this log does not have")
            }
            Self::TermZero => "its term is 0, and terms begin at 1".to_owned(),
            Self::EntryTerms => {
                "no current leader's log can have entries with those terms".to_owned()
            }
        }
    }
}
