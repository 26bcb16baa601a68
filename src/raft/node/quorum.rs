//! Quorums: the only place where the node compares a count with a majority. Pure: counts in, verdict out.
//!
//! Votes, pre-votes, commits, check-quorum and reads all ask whether enough voters agree. Each makes a
//! [`Tally`](super::Tally) of those voters, and the tally asks its [`Quorum`]. Events and the screen show that same tally,
//! so they cannot disagree with the decision. Under joint consensus, a tally has one quorum for each set of voters.
//!
//! One exception is deliberate: with the rule `votes-counted-once` off, a candidate adds repeated votes that no tally
//! shows. Read `tally` next.

use super::rules::{Rules, elections};
use crate::raft::ids::{Index, NodeId, NodeSet};

use crate::raft::log::config::held_by;

/// How many voters it takes to decide: a majority, or fewer while a rule is off.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Quorum {
    size: usize,
}

impl Quorum {
    /// The quorum of a set of voters. `recent_peers` returns how many other servers the node has heard from lately, and is
    /// called only while `alive-or-not` is off.
    pub(super) fn new(rules: Rules, voters: NodeSet, recent_peers: impl FnOnce() -> usize) -> Self {
        Self { size: elections::quorum(rules, voters, recent_peers) }
    }

    /// A quorum whose size is already known, such as from an event.
    pub(super) fn of_size(size: usize) -> Self {
        Self { size }
    }

    pub(super) fn size(self) -> usize {
        self.size
    }

    /// The quorum that remains once one voter has agreed.
    pub(super) fn less_one(self) -> Self {
        Self { size: self.size.saturating_sub(1) }
    }

    /// Whether this many voters are enough.
    pub(super) fn is_met_by(self, count: usize) -> bool {
        count >= self.size
    }

    /// Whether this many voters are more than enough.
    pub(super) fn is_exceeded_by(self, count: usize) -> bool {
        count > self.size
    }

    /// How many voters are missing if `count` have agreed.
    pub(super) fn shortfall(self, count: usize) -> usize {
        self.size.saturating_sub(count)
    }

    /// The quorum that `count` voters reach with `shortfall` more.
    pub(super) fn completing(count: usize, shortfall: usize) -> Self {
        Self { size: count + shortfall }
    }

    /// The fewest voters that make up the shortfalls of two quorums, if `shared` of the remaining voters count in both.
    pub(super) fn shortfall_of_both(old: usize, new: usize, shared: usize) -> usize {
        old + new - shared.min(old).min(new)
    }

    /// Whether this quorum is more than half of `voters`, so that any two quorums share a server.
    pub(super) fn is_majority_of(self, voters: NodeSet) -> bool {
        self.size * 2 > voters.len()
    }

    /// The highest index that a quorum of these voters holds (§5.3); `None` if they are too few.
    pub(super) fn replicated_index(
        self,
        voters: NodeSet,
        match_index: impl Fn(NodeId) -> Index,
    ) -> Option<Index> {
        if !self.is_met_by(voters.len()) {
            return None;
        }
        Some(held_by(self.size, voters.iter().map(match_index)))
    }
}
