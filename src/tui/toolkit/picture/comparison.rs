//! The entries that a message compares: the consistency check of an append (§5.3), or the last entries for a vote (§5.4.1).

use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::LogPosition;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Comparison {
    /// The leader or the candidate.
    pub sender: NodeId,
    /// The receiver that matters most, and the index that is compared in its log.
    pub receiver: NodeId,
    pub index: Index,
    /// The compared index in each log.
    pub marks: Vec<(NodeId, Index)>,
    pub compared: Compared,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Compared {
    Vote {
        candidate_last: LogPosition,
        voter_last: LogPosition,
    },
    Append {
        /// The `prevLogIndex` and `prevLogTerm` that the receiver is sent.
        prev: LogPosition,
        /// The checks that deserve a remark, in server order.
        checks: Vec<Check>,
        /// The move of the receiver's `nextIndex` that led to `prev`.
        next_index_move: Option<NextIndexMove>,
        /// A report on the RPC already tells the outcome.
        is_reported: bool,
    },
}

/// One follower's check of one append.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Check {
    pub follower: NodeId,
    /// The append's `prevLogIndex` and `prevLogTerm`.
    pub prev: LogPosition,
    /// `None` until the follower has made the check.
    pub result: Option<PrevEntry>,
    /// The leader's `matchIndex` for this follower. `None` if the sender no longer leads.
    pub match_index: Option<Index>,
}

/// What the follower has at `prevLogIndex`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PrevEntry {
    Missing,
    OtherTerm(Term),
    SameTerm,
    /// The index is 0, where all logs match.
    LogStart,
    /// The follower's snapshot covers the index. That entry is committed, so every leader has the same one. The verdict
    /// does not mention the snapshot, which may have been taken after the check.
    Compacted,
}

/// A leader's lowering of `nextIndex` after a rejection.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NextIndexMove {
    /// `None` with pipelining, where `nextIndex` may have run ahead of the rejected append.
    pub from: Option<Index>,
    pub to: Index,
}

impl Comparison {
    /// The index that is marked in a server's log.
    pub(crate) fn marked_index(&self, server: NodeId) -> Option<Index> {
        self.marks.iter().find(|(marked, _)| *marked == server).map(|(_, index)| *index)
    }
}

impl PrevEntry {
    pub(crate) fn is_match(self) -> bool {
        !matches!(self, Self::Missing | Self::OtherTerm(_))
    }
}
