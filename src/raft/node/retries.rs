//! Tracks a leader's RPCs to one follower when pipelining is off, to decide when to resend and which rejections are
//! stale. The `unpipelined` module does the sending.

use super::settings::NodeSettings;
use crate::raft::ids::Index;
use std::hash::{Hash, Hasher};

/// The fewest consecutive rejections of an acknowledged entry after which the leader assumes a lost disk.
const LOST_DISK_REJECTIONS_MIN: u64 = 3;

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct Retries {
    /// Ticks of the leader's clock since it last sent the follower an append or a snapshot.
    ticks_since_send: u32,
    /// The highest `prevLogIndex` from which the leader has backed off.
    highest_rejected: Index,
    /// Rejections of an acknowledged entry since the last success, counting at most one for each append.
    rejections_of_acked: u32,
    /// Whether an append has been sent since the last reply that was recorded.
    awaits_reply: bool,
}

/// Hashes only what can affect the future. The tick count matters only while clocks run: see [`super::digest`].
impl Hash for Retries {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let Self { ticks_since_send: _, highest_rejected, rejections_of_acked, awaits_reply } =
            self;
        if *highest_rejected > Index::ZERO {
            (highest_rejected, rejections_of_acked, awaits_reply).hash(hasher);
        }
    }
}

impl Retries {
    /// Counts a tick, and returns the ticks since the last send.
    pub(super) fn tick(&mut self) -> u64 {
        self.ticks_since_send = self.ticks_since_send.saturating_add(1);
        self.ticks_since_send()
    }

    pub(super) fn ticks_since_send(self) -> u64 {
        self.ticks_since_send.into()
    }

    pub(super) fn record_send(&mut self) {
        self.ticks_since_send = 0;
        self.awaits_reply = true;
    }

    /// Records a reply that is not stale.
    pub(super) fn record_reply(&mut self) {
        self.rejections_of_acked = 0;
        self.awaits_reply = false;
    }

    /// Records a rejection of `prev`, the index before `nextIndex`, and returns whether the leader should back off.
    ///
    /// If the follower has already acknowledged `prev`, either the rejection is stale or the follower has lost its
    /// disk. The rejection can be stale only if the leader has backed off from `prev` or higher before. In that case
    /// the leader waits for several rejections, because only a follower with a lost disk keeps rejecting new appends.
    pub(super) fn record_rejection(
        &mut self,
        prev: Index,
        match_index: Index,
        settings: &NodeSettings,
    ) -> bool {
        let may_be_stale = prev == match_index && prev <= self.highest_rejected;
        if may_be_stale {
            if self.awaits_reply {
                self.awaits_reply = false;
                self.rejections_of_acked += 1;
            }
            // Each retry can cause one stale rejection, and replies should arrive within an election timeout (§5.6).
            let retries_per_timeout =
                settings.election_ticks_min() / settings.heartbeat_ticks.max(1);
            if u64::from(self.rejections_of_acked)
                < retries_per_timeout.max(LOST_DISK_REJECTIONS_MIN)
            {
                return false;
            }
        }
        self.highest_rejected = self.highest_rejected.max(prev);
        self.record_reply();
        true
    }
}
