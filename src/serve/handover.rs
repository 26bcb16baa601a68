//! Transfers leadership before a leader shuts down, so that clients need not wait for an election timeout.
//!
//! The leader keeps serving while a [roll call](super::roll_call) finds the voters that are up to date. Commands are
//! delayed only during the transfer itself.

use super::membership::{Membership, best_successor};
use super::roll_call::Attendance;
use std::time::{Duration, Instant};

/// Limits the handover even if ticks are long, because a person or a service manager is waiting for the exit.
const TIMEOUT_MAX: Duration = Duration::from_secs(3);

#[derive(Debug)]
pub struct Handover {
    began_at: Instant,
    timeout: Duration,
}

impl Handover {
    pub fn begin(election_timeout: Duration) -> Self {
        Self { began_at: Instant::now(), timeout: election_timeout.min(TIMEOUT_MAX) }
    }

    /// Takes the next step. Returns `true` once the server may stop, because it knows the new leader or has given up.
    pub fn advance(&self, membership: &mut Membership<'_>) -> bool {
        let node = membership.replica.node();
        let elapsed = self.began_at.elapsed();
        let voters = node.members().voters;
        let reachable_voters = voters.intersection(membership.links.reachable());
        if elapsed >= self.timeout || reachable_voters.is_empty() {
            return true;
        }
        if !membership.replica.is_leader() {
            // Keep running until the new leader is known, so that waiting clients can be redirected to it.
            return node.leader().is_some();
        }
        if node.transferring().is_some_and(|transfer| reachable_voters.contains(transfer.to)) {
            return false;
        }
        let candidates = match membership.roll_call.poll(voters, node) {
            Attendance::Majority(present) => present.intersection(reachable_voters),
            // Stop waiting for the roll call. It needs a heartbeat, which may come too late if ticks are long.
            _ if elapsed >= self.timeout / 2 => reachable_voters,
            _ => return false,
        };
        if let Some(successor) = best_successor(node, candidates) {
            membership.replica.transfer(successor);
        }
        false
    }
}
