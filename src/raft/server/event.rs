//! What a server tells its clients.

use crate::command::{Reply, Serial};
use crate::ids::{Index, NodeId};
use crate::node::event::ChangeDenial;
use crate::node::{NotTaken, ReadProof};
use serde::Serialize;
use std::fmt;
use std::sync::Arc;

/// The number of a client's request within a run, from 1. Written `r3`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct RequestId(pub u64);

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "r{}", self.0)
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Outcome {
    /// A set or a delete was applied.
    Ok,
    Value(Arc<[u8]>),
    /// A get found no such key.
    Absent,
    /// Nothing entered a log.
    Refused(Refusal),
    /// The entry may still commit, or not.
    Unknown(UnknownReason),
    /// Leadership was handed over: this server leads now.
    Transferred(NodeId),
    /// It was not, as far as the server that was asked knows.
    NotTransferred(TransferDoubt),
    /// What the server's store has, without an entry of the log.
    Seen {
        /// What the key is bound to; `None` where it is not.
        value: Option<Arc<[u8]>>,
        /// How far the server has applied the log.
        applied: Index,
        /// What shows that this is current; `None` where nobody was asked.
        proof: Option<ReadProof>,
    },
    /// The entry at this index had done it before.
    Repeated(Index),
}

/// The word for it: what a client wants to know is what came of it, not how.
impl From<&Outcome> for &'static str {
    fn from(outcome: &Outcome) -> Self {
        match outcome {
            Outcome::Ok | Outcome::Transferred(_) | Outcome::Repeated(_) => "ok",
            Outcome::Value(_) | Outcome::Seen { value: Some(_), .. } => "value",
            Outcome::Absent | Outcome::Seen { value: None, .. } => "none",
            Outcome::Refused(_) => "refused",
            Outcome::Unknown(_) | Outcome::NotTransferred(_) => "unknown",
        }
    }
}

/// An entry that brought a command of a client session once more.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Retry {
    /// Which command of which client.
    pub serial: Serial,
    pub index: Index,
    /// The one that had done it, or a later command of that client, before.
    pub done_by: Index,
    /// Whether it was applied all the same.
    pub again: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Refusal {
    /// The node does not lead; the leader as far as it knows.
    NotLeader(Option<NodeId>),
    Down,
    /// No node was named, and none leads.
    NoLeader,
    /// The node hands its leadership to this one.
    Transferring(NodeId),
    /// The client has had a later command done, of this number. The entry stands in the log, and does nothing.
    Outdated(u64),
    /// Leadership cannot go to this one: it has no vote.
    NoVote(NodeId),
    /// The members cannot be changed like this now.
    Members(ChangeDenial),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum UnknownReason {
    /// The node that took the request stopped leading.
    StoppedLeading,
    Crashed,
}

/// Why a server cannot say that leadership was handed over.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum TransferDoubt {
    /// It gave up waiting, or was asked to hand over to another.
    Ended,
    OtherLeads(NodeId),
    Crashed,
}

impl From<NotTaken> for Refusal {
    fn from(why: NotTaken) -> Self {
        match why {
            NotTaken::NotLeader(leader) => Self::NotLeader(leader),
            NotTaken::Transferring(to) => Self::Transferring(to),
            NotTaken::NoVote(to) => Self::NoVote(to),
            NotTaken::Members(why) => Self::Members(why),
            NotTaken::StandsForNoop | NotTaken::NotACommand => {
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
        }
    }
}
