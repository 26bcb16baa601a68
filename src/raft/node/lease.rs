//! Leases: a leader answers reads without asking the others, for as long as no other leader can be elected (diss. 6.4.1).
//!
//! A follower that answers a round of heartbeats has made a promise (see `promise`), which it keeps for the minimum election
//! timeout. It did so after the round was *sent*. So once a majority has answered, no other server can win until that timeout
//! has passed since the sending. The lease is a fifth shorter, which leaves room for clocks that differ a little. Clocks that
//! differ more break it, and nothing else in Raft.
//!
//! The lease is not stored. It is worked out from the replies whenever it is needed, so it follows a change of the members.

use super::digest::Digest;
use super::raft_node::RaftNode;
use super::read::{ReadBasis, ReadProof};
use super::role::RoleState;
use super::rules::reads::{self, LeaseFacts};
use super::rules::{RuleName, Rules, commit};
use super::tally::Tally;
use crate::raft::ids::NodeId;
use std::collections::VecDeque;
use std::num::NonZeroU64;

/// A lease that holds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Lease {
    /// The latest round that a majority has answered.
    pub round: NonZeroU64,
    /// The leader and the voters that have answered that round, or a later one.
    pub replies: Tally,
    /// Ticks of the leader's clock since the lease began.
    pub age: u64,
    /// Ticks until it ends, unless a later round is answered; 1 or more.
    pub left: u64,
}

/// Why a node holds no lease.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum NoLease {
    /// It does not lead, or leases are off.
    NotApplicable,
    /// It has sent `TimeoutNow` in this term.
    HandedOver,
    NoOwnCommit,
    /// No majority has answered a round since the election, or since `lease` or `election` was last set.
    NoRound,
    RunOut,
}

/// When a leader sent its recent rounds, by its own clock. Only rounds since leases came on, or since the election timeout
/// last changed, are known to it.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct RoundTimes {
    now: u64,
    /// The number of rounds recorded so far.
    count: u64,
    /// The times of the latest rounds, oldest first. Rounds that are too old for a lease are dropped.
    sent_at: VecDeque<u64>,
    /// When a reply last completed a majority. It matters only while `lease-from-sending` is off.
    confirmed_at: Option<u64>,
}

impl RoundTimes {
    pub(super) fn record_round(&mut self) {
        self.count += 1;
        self.sent_at.push_back(self.now);
    }

    /// Whether the latest round was sent at the current tick.
    pub(super) fn has_fresh_round(&self) -> bool {
        self.sent_at.back() == Some(&self.now)
    }

    /// The ticks since the round that is `back` rounds before the latest; `None` if it is not known.
    fn age(&self, back: u64) -> Option<u64> {
        let sent_at = self.sent_at.iter().nth_back(usize::try_from(back).ok()?)?;
        Some(self.now - sent_at)
    }

    pub(super) fn digest(&self, digest: &mut Digest) {
        let Self { now, count, sent_at, confirmed_at } = self;
        digest.write((count, sent_at.len(), confirmed_at.map(|tick| now - tick)));
        for tick in sent_at {
            digest.write(now - tick);
        }
    }
}

impl RaftNode {
    /// The lease that this node holds now, by its own clock.
    pub fn lease(&self) -> Option<Lease> {
        self.check_lease().ok()
    }

    /// Like [`Self::lease`], with the reason if there is none.
    pub fn check_lease(&self) -> Result<Lease, NoLease> {
        self.lease_under(self.rules)
    }

    /// Proves a read by the lease, if the node holds one. The caller may then answer from its store as soon as it has
    /// applied what is committed. Otherwise call [`Self::read`]. Also returns a disabled rule that would have ended the lease.
    pub fn read_by_lease(&self) -> Option<(ReadProof, Option<RuleName>)> {
        if self.transferring().is_some() {
            return None;
        }
        let Lease { round, replies, age, left } = self.lease()?;
        let (_, rule_off) = self.rules.judge(|rules| self.lease_under(rules).is_ok());
        let basis = ReadBasis::Lease { age, ticks: age + left };
        Some((ReadProof { round, answered: replies.of_others().counted(), basis }, rule_off))
    }

    fn lease_under(&self, rules: Rules) -> Result<Lease, NoLease> {
        let leadership = match &self.state {
            RoleState::Leader(leadership) if self.settings.lease => leadership,
            _ => return Err(NoLease::NotApplicable),
        };
        let commit_term = self.log.term_at(self.commit_index).unwrap_or_default();
        if !commit::knows_what_is_committed(rules, commit_term, self.hard_state.term) {
            return Err(NoLease::NoOwnCommit);
        }
        let rounds = leadership.reads.as_deref().ok_or(NoLease::NoRound)?;
        let (round, replies) = self.latest_confirmed_round(rules).ok_or(NoLease::NoRound)?;
        let rounds_since = rounds.round - round.get();
        let times = rounds
            .times
            .as_ref()
            .filter(|times| rounds_since < times.count)
            .ok_or(NoLease::NoRound)?;
        let facts = LeaseFacts {
            since_sending: times.age(rounds_since),
            since_arrival: times.confirmed_at.map(|tick| times.now - tick),
            has_handed_over: leadership.has_handed_over,
        };
        let age = reads::lease_age(rules, facts)?;
        match self.settings.lease_ticks().saturating_sub(age) {
            0 => Err(NoLease::RunOut),
            left => Ok(Lease { round, replies, age, left }),
        }
    }

    /// The latest round that a majority has answered, with the tally of its replies.
    fn latest_confirmed_round(&self, rules: Rules) -> Option<(NonZeroU64, Tally)> {
        let reads = self.reads()?;
        // The leader itself counts for every round, including the latest.
        let rounds = reads.answered.values().copied().chain([reads.round]);
        let mut latest: Option<(NonZeroU64, Tally)> = None;
        for round in rounds.filter_map(NonZeroU64::new) {
            if latest.is_some_and(|(latest, _)| round <= latest) {
                continue;
            }
            let replies = self.tally_under(rules, self.with_self(self.answered_round(round.get())));
            if replies.is_enough() {
                latest = Some((round, replies));
            }
        }
        latest
    }

    /// Notes the time, if the reply that has just arrived is the one that completes a majority for `round`.
    pub(super) fn record_arrival(&mut self, from: NodeId, round: u64) {
        let replies = self.round_tally(round);
        let mut others = replies.counted();
        others.remove(from);
        if replies.is_enough()
            && !replies.of(others).is_enough()
            && let Some(times) = self.round_times_mut()
        {
            times.confirmed_at = Some(times.now);
        }
    }

    /// One tick of the clock by which the lease runs down.
    pub(super) fn tick_lease(&mut self) {
        let lease_ticks = self.settings.lease_ticks();
        if let Some(times) = self.round_times_mut() {
            times.now += 1;
            let expired = times.sent_at.partition_point(|tick| times.now - tick >= lease_ticks);
            times.sent_at.drain(..expired);
        }
    }

    /// Forgets when the rounds so far were sent. The followers that answered them promised nothing, or promised for a
    /// different time.
    pub(super) fn forget_round_times(&mut self) {
        if let Some(reads) = self.reads_mut() {
            reads.times = None;
        }
    }

    fn round_times_mut(&mut self) -> Option<&mut RoundTimes> {
        self.reads_mut()?.times.as_mut()
    }
}
