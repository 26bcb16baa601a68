//! Who was heard from lately. A learner must be among these to be promoted, and with the rule `alive-or-not` off a
//! majority is counted of these.
//!
//! What it means for a majority is decided in [`super::rules::elections`].

use crate::ids::{NodeId, NodeSet};

/// The nodes heard from in the present span of a node's own ticks and in the one before.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct RecentPeers {
    now: NodeSet,
    before: NodeSet,
    ticks: u64,
}

impl RecentPeers {
    pub(super) fn hear(&mut self, from: NodeId) {
        self.now.insert(from);
    }

    /// One tick of the node's own clock; a span is this many of them.
    pub(super) fn tick(&mut self, span: u64) {
        self.ticks += 1;
        if self.ticks >= span {
            (self.before, self.now, self.ticks) = (self.now, NodeSet::EMPTY, 0);
        }
    }

    /// Who was heard in this span and in the one before, and how many ticks of it have passed.
    pub(super) fn spans(&self) -> (NodeSet, NodeSet, u64) {
        (self.now, self.before, self.ticks)
    }

    /// The servers heard from within one span at least, and two at most.
    pub(super) fn heard(&self) -> NodeSet {
        self.now.or(self.before)
    }
}
