//! Why a node did something, refused it or could not do it yet: a value for each reason, its word and its clause.
//!
//! The variant is the `detail` of the event's line, its fields are fields of the line.

mod elections;

use super::words::{Wording, against, copies, nodes, place, up_to};
use crate::ids::{Index, NodeId, NodeSet, TERM_LEAP_MAX, Term};
use crate::log::LogPosition;
pub use elections::{
    CampaignCause, CampaignDenial, PrevoteDenial, PrevoteUseless, StepDown, TransferEnd,
    VoteDenial, VoteUseless,
};
use serde::Serialize;
use strum::IntoStaticStr;

/// Why the members are not changed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum ChangeDenial {
    /// The change before is not committed.
    #[strum(serialize = "change-pending")]
    Pending {
        /// Its entry.
        index: Index,
    },
    /// The leader has committed no entry of its own term.
    OwnTerm {
        /// That term.
        term: Term,
    },
    /// A member cannot become a learner.
    IsMember {
        /// The server.
        node: NodeId,
    },
    /// It has a vote already.
    HasVote {
        /// The server.
        node: NodeId,
    },
    /// It is no member.
    NoMember {
        /// The server.
        node: NodeId,
    },
    /// No voter would be left.
    LastVoter {
        /// The server.
        node: NodeId,
    },
    /// The learner has not caught up, as far as the leader knows.
    #[strum(serialize = "learner-behind")]
    Behind {
        /// The learner.
        node: NodeId,
        /// The leader's commit index.
        commit: Index,
    },
    /// The leader has not heard from the learner for an election timeout.
    #[strum(serialize = "learner-silent")]
    Silent {
        /// The learner.
        node: NodeId,
    },
    /// The server was removed, and has lost its disk.
    UsedName {
        /// The server.
        node: NodeId,
    },
}

impl ChangeDenial {
    /// Why, as a clause.
    pub fn clause(self) -> String {
        match self {
            Self::Pending { index } => {
                format!("#{index} changes the members too, and is not committed")
            }
            Self::OwnTerm { term } => {
                format!("it has committed no entry from its own term {term} yet")
            }
            Self::IsMember { node } => format!("{node} is a member already"),
            Self::HasVote { node } => format!("{node} has a vote already"),
            Self::NoMember { node } => format!("{node} is not a member"),
            Self::LastVoter { node } => format!("{node} is the last voter"),
            Self::Behind { node, commit } => {
                format!("as far as the leader knows, {node} has not caught up to #{commit}")
            }
            Self::Silent { node } => {
                format!("the leader has not heard from {node} for an election timeout")
            }
            Self::UsedName { node } => {
                format!("{node} was removed and has lost its disk, so it needs a new name")
            }
        }
    }
}

/// Why a server goes by other members.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum MembersCause {
    /// A leader put them into its log.
    Appended,
    /// They came from the leader.
    Received,
    /// A snapshot has them.
    Installed,
    /// The entry is gone that had the last ones.
    Deleted,
    /// Their entry is committed: only with a rule off.
    Committed,
}

impl MembersCause {
    pub(super) fn clause(self, Wording { its, plural, .. }: Wording) -> String {
        match self {
            Self::Appended | Self::Received => {
                format!("the last change in {its} log{plural} counts, committed or not")
            }
            Self::Installed => "the snapshot says so".to_owned(),
            Self::Deleted => "the entry is deleted that said otherwise".to_owned(),
            Self::Committed => "the entry that says so is committed".to_owned(),
        }
    }
}

/// Why an append is rejected.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum AppendDenial {
    /// Its term is older.
    StaleTerm {
        /// The node's own.
        mine: Term,
        /// The sender's term.
        theirs: Term,
    },
    /// The log ends before the place.
    TooShort { last: Index },
    /// Another term stands at the place.
    Conflict { mine: Term },
}

impl AppendDenial {
    pub(super) fn clause(self, prev: LogPosition) -> String {
        let place = place(prev);
        match self {
            Self::StaleTerm { theirs, mine } => {
                format!("it comes from a lower term: {}", against(theirs, mine))
            }
            Self::TooShort { last: Index::ZERO } => {
                format!("it must follow {place}, but this log is empty")
            }
            Self::TooShort { last } => {
                format!("it must follow {place}, but this log ends at #{last}")
            }
            Self::Conflict { mine } => {
                format!("it must follow {place}, but #{} is from term {mine} here", prev.index)
            }
        }
    }
}

/// Why an answer to an append changes nothing.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum AckUseless {
    /// It speaks to an earlier leadership.
    OldTerm,
    /// It is from a newer term, and the rule that would have the node adopt it is off.
    NewerTerm,
    /// The node does not lead.
    NotLeading,
    /// An acknowledgement of what is known already.
    Known,
    /// A refusal of an earlier append: `nextIndex` has changed since.
    Overtaken,
    /// A refusal while a snapshot is on its way.
    Installing,
    /// Its sender is no member any more.
    NoMember,
}

impl AckUseless {
    pub(super) fn clause(self, from: NodeId, term: Term, wording: Wording) -> String {
        match self {
            Self::OldTerm => format!("it is from term {term}, a lower one"),
            Self::NewerTerm => format!("it is from term {term}, a higher one"),
            Self::NotLeading => wording.of("it does not lead", "they do not lead").to_owned(),
            Self::Known => format!("{from} acknowledges what is known already"),
            Self::Overtaken => {
                format!("it rejects an earlier append, and nextIndex of {from} has changed since")
            }
            Self::Installing => format!("a snapshot is still in flight to {from}"),
            Self::NoMember => format!("{from} is no longer a member"),
        }
    }
}

/// How a node knows that entries are committed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum CommitCause {
    /// The leader counted disks.
    Counted {
        /// The term of the last of them.
        term: Term,
        /// The leader's term.
        current: Term,
        /// Who holds the last of them.
        holders: NodeSet,
        /// How many make a majority.
        needed: usize,
    },
    /// The leader said so.
    Told { leader: NodeId },
}

impl CommitCause {
    pub(super) fn clause(self, index: Index) -> String {
        match self {
            Self::Counted { term, current, .. } if term != current => {
                format!("#{index} is from term {term} and the leader's term is {current}")
            }
            Self::Counted { term, holders, needed, .. } => {
                format!(
                    "it counts {}, needs {needed}, and #{index} is from its own term {term}",
                    copies(holders)
                )
            }
            Self::Told { leader } => {
                format!(
                    "{leader}, the leader, has committed it, and their logs match up to #{index}"
                )
            }
        }
    }
}

/// Why a leader cannot commit an entry yet.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum CommitHold {
    /// It knows of too few disks that have it.
    Minority {
        /// How many make a majority.
        needed: usize,
    },
    /// A majority holds it, but it is of an earlier term (§5.4.2).
    OldTerm {
        /// The leader's term.
        current: Term,
    },
}

impl CommitHold {
    pub(super) fn clause(self, (index, term): (Index, Term), holders: NodeSet) -> String {
        match self {
            Self::Minority { needed } => {
                format!("it counts {} and needs {needed}", copies(holders))
            }
            Self::OldTerm { current } => format!(
                "it counts {}, a majority, but #{index} is from term {term}, not from term {current}",
                nodes(holders)
            ),
        }
    }
}

/// What a read waits for that makes no entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum ReadHold {
    /// For an entry of the leader's own term to be committed: before, it does not know all that is.
    OwnTerm {
        /// The leader's term.
        term: Term,
        /// How far it knows the log to be committed.
        #[serde(rename = "commit_index")]
        commit: Index,
    },
    /// For a majority to answer a round of heartbeats.
    Round {
        round: u64,
        /// The commit index when it began.
        #[serde(rename = "commit_index")]
        commit: Index,
    },
}

impl ReadHold {
    pub(super) fn clause(self) -> String {
        match self {
            Self::OwnTerm { term, .. } => format!(
                "no entry of its own term {term} is committed, so it does not know all that is"
            ),
            Self::Round { round, commit } => format!(
                "it has committed {}, and must hear in round {round} that it still leads",
                up_to(commit)
            ),
        }
    }
}

/// What was the matter with a log that a snapshot replaces.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum SnapshotCause {
    /// It ended before the snapshot does.
    TooShort {
        /// Its last index.
        #[serde(rename = "mine_index")]
        end: Index,
    },
    /// It had another term there.
    Conflict {
        /// That term.
        mine: Term,
    },
    /// Nothing: it held all that the snapshot covers. Only with a rule off.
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
                "{its} #{} was from term {mine}, the leader's from term {}, so {its} whole log{plural} {}",
                last.index,
                last.term,
                wording.of("goes", "go")
            ),
            Self::Held => format!("{it} had all of these entries"),
        }
    }
}

/// Why a leader's snapshot does not change a log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum SnapshotUseless {
    /// It comes from a leader of an older term.
    StaleTerm {
        /// The node's own.
        mine: Term,
        /// The sender's term.
        theirs: Term,
    },
    /// The node knows as much to be committed.
    Older {
        /// How much.
        #[serde(rename = "commit_index")]
        commit: Index,
    },
    /// The log has the last entry that it covers, and so all before it.
    Held,
}

impl SnapshotUseless {
    pub(super) fn clause(self, last: LogPosition, wording: Wording) -> String {
        let Wording { s, it, its, has, .. } = wording;
        match self {
            Self::StaleTerm { theirs, mine } => {
                format!("it comes from a lower term: {}", against(theirs, mine))
            }
            Self::Older { commit } => format!("{it} know{s} that #{commit} is committed"),
            Self::Held => {
                format!(
                    "{its} own #{} is from term {} too, so {it} {has} all of that",
                    last.index, last.term
                )
            }
        }
    }
}

/// What no correct peer sends.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
pub enum Implausible {
    /// A term more than 2^32 above the node's own, or above [`crate::ids::TERM_MAX`].
    TermLeap { theirs: Term },
    /// From itself, or from a number that no server can have.
    NotAMember,
    /// An acknowledgement beyond the end of the leader's log.
    MatchBeyondLog {
        #[serde(rename = "match_index")]
        claimed: Index,
    },
    /// A term of 0.
    TermZero,
    /// Entries that no leader of the message's term can have: terms that fall, begin below the one before them, or
    /// lie above the message's own.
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
                "its entries have terms that no log of a leader can have in that order".to_owned()
            }
        }
    }
}
