//! The promise on which a leader's lease rests: for a time, a server helps no other server to win (diss. 6.4.1).
//!
//! Leader stickiness, in [`super::prevote`], is not enough for a lease, because it ends with a higher term or a restart. A
//! promise ends only with time. It is made only while leases are on. Read `lease` next.

use super::event::words::Wording;
use super::raft_node::RaftNode;
use super::rules::{Rules, reads};
use crate::raft::ids::NodeId;
use serde::Serialize;

/// A server's promise to ignore vote requests and refuse pre-votes for the minimum election timeout.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[non_exhaustive]
pub struct Promise {
    /// The leader that it last heard. `None` after a restart, when it cannot know what it has promised before.
    pub leader: Option<NodeId>,
    /// Ticks of the server's own clock since it heard that leader, or restarted.
    #[serde(rename = "ticks")]
    pub ago: u64,
}

impl Promise {
    pub(super) fn clause(self, wording: Wording) -> String {
        let Wording { it, has, .. } = wording;
        let (event, promise) = match self.leader {
            Some(leader) => (format!("heard from {leader}"), "promised not to vote yet"),
            None => ("restarted".to_owned(), "may have promised a leader not to vote yet"),
        };
        if self.ago == 0 {
            format!("{it} {has} just {event}, and {promise}")
        } else {
            format!("{it} {event} {} ago, and {promise}", wording.ticks(self.ago))
        }
    }
}

impl RaftNode {
    /// The promise that binds this node now.
    pub fn promise(&self) -> Option<Promise> {
        self.promise_under(self.rules)
    }

    pub(super) fn promise_under(&self, rules: Rules) -> Option<Promise> {
        self.promise.filter(|promise| reads::promise_binds(rules, promise.leader.is_none()))
    }

    /// Tells a node that it has never run before. With leases on, [`Self::start`] must otherwise assume that it has made a
    /// promise just before a crash.
    pub fn presume_first_start(&mut self) {
        self.promise = None;
    }

    /// Begins a promise, if leases are on.
    #[inline(always)]
    pub(super) fn make_promise(&mut self, leader: Option<NodeId>) {
        if self.settings.lease {
            self.promise = Some(Promise { leader, ago: 0 });
        }
    }

    #[inline(always)]
    pub(super) fn tick_promise(&mut self) {
        if let Some(promise) = &mut self.promise {
            promise.ago += 1;
            self.end_promise_if_over();
        }
    }

    /// Ends the promise once its time is over, or leases are off.
    pub(super) fn end_promise_if_over(&mut self) {
        let ticks = if self.settings.lease { self.settings.election_ticks_min() } else { 0 };
        self.promise.take_if(|promise| promise.ago >= ticks);
    }
}
