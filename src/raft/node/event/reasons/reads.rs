//! Reasons for the events of reads that do not go through the log.

use super::super::words::{against, up_to};
use crate::raft::ids::{Index, NodeId, Term};
use serde::Serialize;
use strum::IntoStaticStr;

/// What a `ReadIndex` read is waiting for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum ReadHold {
    /// The commit of an entry from the leader's own term. Until then its commit index may be behind.
    OwnTerm {
        /// The leader's term.
        term: Term,
        #[serde(rename = "commit_index")]
        commit: Index,
    },
    /// A majority's replies to a round of heartbeats.
    Round {
        round: u64,
        /// The commit index when the round began.
        #[serde(rename = "commit_index")]
        commit: Index,
    },
    /// At a follower: the leader's read index.
    Index { leader: NodeId },
    /// At a follower: the entries up to the leader's read index.
    Apply {
        leader: NodeId,
        /// The read index.
        index: Index,
        /// How far the follower has applied the log.
        #[serde(rename = "applied_index")]
        applied: Index,
    },
}

impl ReadHold {
    pub(in crate::raft::node::event) fn clause(self) -> String {
        match self {
            Self::OwnTerm { term, .. } => format!(
                "until it commits an entry from its own term {term}, it may not know of every committed entry"
            ),
            Self::Round { round, .. } => {
                format!("a majority must first confirm, in round {round}, that it still leads")
            }
            Self::Index { leader } => {
                format!("it must first ask its leader {leader} how far the log is committed")
            }
            Self::Apply { leader, index, applied } => {
                format!("{leader}'s read index is #{index}, and it has applied {}", up_to(applied))
            }
        }
    }
}

/// Why a server gives a follower no read index.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, IntoStaticStr)]
#[serde(untagged)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum ReadIndexDenial {
    NotLeader {},
    Transferring {
        #[serde(rename = "peer")]
        successor: NodeId,
    },
    /// The request is from a lower term.
    StaleTerm {
        mine: Term,
        theirs: Term,
    },
}

impl ReadIndexDenial {
    pub(in crate::raft::node::event) fn clause(self) -> String {
        match self {
            Self::NotLeader {} => "it does not lead".to_owned(),
            Self::Transferring { successor } => format!("it is handing over to {successor}"),
            Self::StaleTerm { mine, theirs } => {
                format!("the request comes from a lower term: {}", against(theirs, mine))
            }
        }
    }
}
