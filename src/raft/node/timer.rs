//! The election timer: when it runs, when it restarts, and with which timeout (§5.2).
//!
//! [`RaftNode::tick`] counts it down, and starts an election when it runs out.

use super::raft_node::{ElectionTimer, RaftNode};
use super::rules::elections::{self, TimerCause};
use crate::raft::rng::SeededRng;

impl RaftNode {
    /// Sets the running election timer, and every later one, to `ticks`. With `None`, later timeouts are random again.
    pub fn force_timeout(&mut self, ticks: Option<u64>) {
        self.forced_timeout = ticks;
        if let Some(ticks) = ticks
            && !self.is_leading()
            && self.may_campaign().is_ok()
        {
            self.timer = Some(ElectionTimer { left: ticks, drawn: ticks });
        }
    }

    /// Restarts the timer if the rules call for that after `cause`. A leader has no timer.
    #[inline(always)]
    pub(super) fn restart_timer_if_required(&mut self, cause: TimerCause, rng: &mut SeededRng) {
        if elections::restarts_timer(self.rules, cause) && !self.is_leading() {
            self.reset_timer(rng);
        }
    }

    /// Starts the timer with a new timeout, or stops it if the node may not start an election.
    #[inline(always)]
    pub(super) fn reset_timer(&mut self, rng: &mut SeededRng) {
        // Draw even if the result is unused, so that the random sequence stays the same.
        let random_timeout = self
            .settings
            .election_range()
            .map(|range| elections::election_timeout(self.rules, range, rng));
        self.timer = match self.forced_timeout.or(random_timeout) {
            Some(ticks) if self.may_campaign().is_ok() => {
                Some(ElectionTimer { left: ticks, drawn: ticks })
            }
            _ => None,
        };
    }

    /// Lets the timer run only if the node may start an election. Call this after a change of the members or of the commit
    /// index.
    pub(super) fn start_or_stop_timer(&mut self, rng: &mut SeededRng) {
        let should_run = self.may_campaign().is_ok();
        if should_run != self.timer.is_some() {
            self.reset_timer(rng);
        }
    }
}
