//! Tracks the peers that a node has heard from recently.
//!
//! A learner is promoted only if it is among them. With the rule `alive-or-not` off, they also determine the quorum
//! size: see [`super::rules::elections`].

use super::digest::Digest;
use crate::raft::ids::{NodeId, NodeSet};

/// The nodes heard from in the current period of ticks and in the previous one.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct RecentPeers {
    current: NodeSet,
    previous: NodeSet,
    /// Ticks since the current period began.
    ticks: u64,
}

impl RecentPeers {
    pub(super) fn record(&mut self, sender: NodeId) {
        self.current.insert(sender);
    }

    /// Counts a tick of the node's own clock, and begins a new period every `period_ticks`.
    pub(super) fn tick(&mut self, period_ticks: u64) {
        self.ticks += 1;
        if self.ticks >= period_ticks {
            *self = Self { current: NodeSet::EMPTY, previous: self.current, ticks: 0 };
        }
    }

    /// The recently heard nodes. A node stays among them for at least one period, and at most two.
    pub(super) fn nodes(&self) -> NodeSet {
        self.current.union(self.previous)
    }

    pub(super) fn digest(&self, digest: &mut Digest) {
        let Self { current, previous, ticks } = self;
        digest.nodes(current.iter());
        digest.nodes(previous.iter());
        digest.write(ticks);
    }
}
