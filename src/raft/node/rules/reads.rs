//! Rules for leases and for reads at followers (diss. 6.4, 6.4.1), as pure functions. They apply only with those settings.

use super::{RuleName, Rules};
use crate::raft::ids::Index;
use crate::raft::node::NoLease;

/// The rules that apply only with leases on.
#[cfg(feature = "sim")]
pub(crate) const LEASE_RULES: &[RuleName] =
    &[RuleName::LeaseFromSending, RuleName::PromiseSurvivesRestart, RuleName::TransferEndsLease];

/// What a leader knows about the latest round that a majority has answered. Times are ticks of its own clock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LeaseFacts {
    /// The time since the round was sent; `None` if that is too long ago for a lease.
    pub since_sending: Option<u64>,
    /// The time since a reply completed the majority; `None` if the leader has never needed one.
    pub since_arrival: Option<u64>,
    /// Whether it has sent `TimeoutNow` in this term.
    pub has_handed_over: bool,
}

/// How much of a lease has been used up, in ticks (`lease-from-sending`,
/// `transfer-ends-lease`).
pub fn lease_age(rules: Rules, facts: LeaseFacts) -> Result<u64, NoLease> {
    // The successor's vote requests override every promise, and `TimeoutNow` can arrive at any time.
    if facts.has_handed_over && rules.is_on(RuleName::TransferEndsLease) {
        return Err(NoLease::HandedOver);
    }
    let age = if rules.is_on(RuleName::LeaseFromSending) {
        facts.since_sending
    } else {
        facts.since_arrival.into_iter().chain(facts.since_sending).min()
    };
    age.ok_or(NoLease::RunOut)
}

/// Whether a promise binds a server (`promise-survives-restart`).
pub fn promise_binds(rules: Rules, is_from_restart: bool) -> bool {
    !is_from_restart || rules.is_on(RuleName::PromiseSurvivesRestart)
}

/// Whether a follower that has the leader's read index may answer (`follower-applies-first`).
pub fn may_answer_at_follower(rules: Rules, applied: Index, read_index: Index) -> bool {
    applied >= read_index || !rules.is_on(RuleName::FollowerAppliesFirst)
}
