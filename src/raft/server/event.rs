//! Outcomes of client requests.

use crate::raft::command::{Reply, Serial, Sum};
pub use crate::raft::ids::RequestId;
use crate::raft::ids::{Index, NodeId};
use crate::raft::node::event::ChangeDenial;
use crate::raft::node::{ProposeError, ReadProof};
use std::sync::Arc;
use strum::IntoStaticStr;

/// The answer to a client's request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Outcome {
    /// A set or a delete was applied.
    Ok,
    Value(Arc<[u8]>),
    /// A get found no such key.
    Absent,
    /// The request had no effect.
    Refused(Refusal),
    /// The entry may or may not still commit.
    Unknown(UnknownReason),
    /// The transfer succeeded, and the given server leads now.
    Transferred(NodeId),
    /// The transfer did not succeed, as far as the server that was asked knows.
    NotTransferred(TransferFailure),
    /// A value read from the server's store, without a log entry.
    Seen {
        /// `None` if the key is absent.
        value: Option<Arc<[u8]>>,
        /// How far the server has applied the log.
        applied: Index,
        /// The evidence that the value is current; `None` for a local read, which may be stale.
        proof: Option<ReadProof>,
    },
    /// The command was a retry, and the entry at this index had already applied it.
    Repeated(Index),
    /// The reply to an increment.
    Sum {
        sum: Sum,
        /// For a retry, the entry that had already applied the command, and whose reply this is.
        done_by: Option<Index>,
    },
}

impl Outcome {
    /// The value that a read found, or that an increment left.
    pub fn value(&self) -> Option<Arc<[u8]>> {
        match self {
            Self::Value(value) | Self::Seen { value: Some(value), .. } => Some(Arc::clone(value)),
            Self::Sum { sum: Ok(sum), .. } => Some(sum.to_string().as_bytes().into()),
            _ => None,
        }
    }

    /// Whether it tells the client that its write has taken effect.
    pub fn confirms_write(&self) -> bool {
        matches!(self, Self::Ok | Self::Repeated(_) | Self::Sum { sum: Ok(_), .. })
    }

    /// For a retry that was not applied again, the entry that had applied the command.
    pub fn done_by(&self) -> Option<Index> {
        match *self {
            Self::Repeated(index) => Some(index),
            Self::Sum { done_by, .. } => done_by,
            _ => None,
        }
    }

    /// Whether a server sends it. The other outcomes say why the client hears nothing.
    pub fn is_sent(&self) -> bool {
        !matches!(
            self,
            Self::Unknown(_)
                | Self::Refused(Refusal::Down | Refusal::NoLeader)
                | Self::NotTransferred(TransferFailure::Crashed)
        )
    }
}

/// The outcome's name. Variants that look the same to a client share a name.
impl From<&Outcome> for &'static str {
    fn from(outcome: &Outcome) -> Self {
        match outcome {
            Outcome::Ok | Outcome::Transferred(_) | Outcome::Repeated(_) => "ok",
            Outcome::Value(_)
            | Outcome::Seen { value: Some(_), .. }
            | Outcome::Sum { sum: Ok(_), .. } => "value",
            Outcome::Sum { sum: Err(_), .. } => "error",
            Outcome::Absent | Outcome::Seen { value: None, .. } => "none",
            Outcome::Refused(_) => "refused",
            Outcome::Unknown(_) | Outcome::NotTransferred(_) => "unknown",
        }
    }
}

/// A log entry that repeats a command from a client session.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Retry {
    pub serial: Serial,
    pub index: Index,
    /// The index of this client's last applied command: either the same command or a later one.
    pub done_by: Index,
    /// Whether it was applied again anyway.
    pub again: bool,
}

/// Why a request had no effect.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Refusal {
    /// The node is not the leader. Holds the leader's id, if known.
    NotLeader(Option<NodeId>),
    Down,
    /// The request was addressed to the leader, but there is none.
    NoLeader,
    /// The node is transferring leadership to this server.
    Transferring(NodeId),
    /// The client's later command, with this number, was already applied. The entry is in the log, but has no effect.
    Outdated(u64),
    /// The target of a transfer is not a voter.
    NoVote(NodeId),
    /// The membership change is invalid, or not possible yet.
    Members(ChangeDenial),
    /// A follower got no read index: this server refused it, or no leader is known.
    NoReadIndex(Option<NodeId>),
}

/// Why a client cannot be told whether its request will take effect.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum UnknownReason {
    /// The node that took the request stopped leading.
    StoppedLeading,
    Crashed,
    /// The follower that took the read began to seek votes.
    Campaigned,
    /// The follower that took the read entered a higher term.
    TermChanged,
    /// The follower that took the read waited for the longest election timeout.
    TimedOut,
}

/// Why a server cannot confirm a leadership transfer.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum TransferFailure {
    /// It gave up waiting, or was asked to hand over to a different server.
    Ended,
    /// The given server, which is not the target, has become leader.
    OtherLeads(NodeId),
    Crashed,
}

impl From<ProposeError> for Refusal {
    fn from(error: ProposeError) -> Self {
        match error {
            ProposeError::NotLeader(leader) => Self::NotLeader(leader),
            ProposeError::Transferring(to) => Self::Transferring(to),
            ProposeError::NoVote(to) => Self::NoVote(to),
            ProposeError::Members(denial) => Self::Members(denial),
            ProposeError::StandsForNoop | ProposeError::NotACommand => {
                unreachable!("a server encodes its commands itself")
            }
        }
    }
}

impl From<Reply> for Outcome {
    fn from(reply: Reply) -> Self {
        match reply {
            Reply::Ok => Self::Ok,
            Reply::Value(value) => Self::Value(value),
            Reply::Absent => Self::Absent,
            Reply::Sum(sum) => Self::Sum { sum, done_by: None },
        }
    }
}
