//! Finds the cause of a stale read by lease. A lease trusts clocks, so a user can break it with every rule on.
//!
//! In real time, a lease can fail in two ways: the leader holds it for too long, or a server that answered its round votes
//! too early. A fault is named only if it came after the round was sent, and led to one of those.

use super::checker::{Checker, EventContext};
use crate::raft::ids::{NodeId, NodeSet, RequestId, Term, Tick};
use crate::raft::node::event::CampaignCause;
use crate::raft::node::{ReadBasis, ReadProof, Role};
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::{ClockFaults, NodeView};
use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::sync::Arc;

/// Something that the user did to a server, and that a lease cannot survive.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum LeaseFault {
    SlowClock(NodeId),
    FastClock(NodeId),
    Pause(NodeId),
    /// `tick s2` advanced its clock alone.
    Tick(NodeId),
    /// `elect` made it campaign during its promise.
    Elect(NodeId),
    /// `timeout` made it campaign during its promise.
    Timeout(NodeId),
}

impl fmt::Display for LeaseFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SlowClock(server) => write!(f, "{server}'s clock ran slow"),
            Self::FastClock(server) => write!(f, "{server}'s clock ran fast"),
            Self::Pause(server) => write!(f, "{server}'s clock stopped during a pause"),
            Self::Tick(server) => write!(f, "`tick {server}` moved {server}'s clock ahead"),
            Self::Elect(server) => write!(f, "`elect` made {server} campaign during its promise"),
            Self::Timeout(server) => {
                write!(f, "`timeout` made {server} campaign during its promise")
            }
        }
    }
}

/// What the checker remembers while leases are on.
#[derive(Clone, Debug, Default)]
pub(super) struct LeaseLedger {
    leaders: BTreeMap<NodeId, LeaderRecord>,
    /// The servers whose latest pre-vote or election was started by `elect`.
    asked_to_campaign: NodeSet,
    /// The faults behind each outdated read index that a lease has given for a read that is still open.
    stale_grants: BTreeMap<RequestId, Vec<LeaseFault>>,
}

#[derive(Clone, Debug, Default)]
struct LeaderRecord {
    /// Its rounds that are recent enough for a lease, oldest first.
    rounds: VecDeque<SentRound>,
    /// Each server's first vote in a term after this leader's.
    defections: BTreeMap<NodeId, Defection>,
}

#[derive(Clone, Copy, Debug)]
struct SentRound {
    round: u64,
    event: EventId,
    tick: Tick,
    /// The leader's own clock at the time.
    local_ticks: u64,
}

#[derive(Clone, Copy, Debug)]
struct Defection {
    tick: Tick,
    /// The voter's clock up to then.
    clock: ClockFaults,
    /// Set if the voter campaigned during its promise.
    early_campaign: Option<LeaseFault>,
}

impl Checker {
    /// The ledger and the event's server, if that has leases on.
    fn ledger<'a>(&mut self, cx: EventContext<'a>) -> Option<(&mut LeaseLedger, NodeView<'a>)> {
        let server = cx.view.node(cx.node)?;
        let has_leases = server.raft()?.settings().lease;
        has_leases.then(|| (Arc::make_mut(self.leases.get_or_insert_default()), server))
    }

    /// Forgets a new leader's earlier leadership, because it numbers its rounds from 1 again.
    pub(super) fn forget_rounds(&mut self, leader: NodeId) {
        if let Some(ledger) = &mut self.leases {
            Arc::make_mut(ledger).leaders.remove(&leader);
        }
    }

    pub(super) fn on_round_sent(&mut self, cx: EventContext<'_>, round: u64) {
        let Some((ledger, leader)) = self.ledger(cx) else {
            return;
        };
        let rounds = &mut ledger.leaders.entry(cx.node).or_default().rounds;
        if rounds.back().is_some_and(|latest| latest.round >= round) {
            return;
        }
        let local_ticks = leader.local_ticks();
        let lease_ticks = cx.view.setup().node.lease_ticks();
        let expired = rounds.partition_point(|sent| local_ticks - sent.local_ticks >= lease_ticks);
        rounds.drain(..expired);
        rounds.push_back(SentRound { round, event: cx.event.id, tick: cx.event.tick, local_ticks });
    }

    pub(super) fn on_precampaign(&mut self, cx: EventContext<'_>, why: CampaignCause) {
        if let Some((ledger, _)) = self.ledger(cx) {
            ledger.asked_to_campaign.remove(cx.node);
            if why == CampaignCause::Asked {
                ledger.asked_to_campaign.insert(cx.node);
            }
        }
    }

    /// Records a vote in `term`. `campaign` is set if the server votes for itself.
    pub(super) fn on_vote(
        &mut self,
        cx: EventContext<'_>,
        term: Term,
        campaign: Option<CampaignCause>,
    ) {
        let Some((ledger, voter)) = self.ledger(cx) else {
            return;
        };
        let has_promise = voter.raft().is_some_and(|raft| raft.promise().is_some());
        let early_campaign = campaign.filter(|_| has_promise).and_then(|why| match why {
            CampaignCause::Transfer { .. } => None,
            CampaignCause::Asked => Some(LeaseFault::Elect(cx.node)),
            CampaignCause::Prevote { .. } if ledger.asked_to_campaign.contains(cx.node) => {
                Some(LeaseFault::Elect(cx.node))
            }
            CampaignCause::Prevote { .. } | CampaignCause::Timeout { .. } => {
                Some(LeaseFault::Timeout(cx.node))
            }
        });
        let tick = cx.event.tick;
        let defection = Defection { tick, clock: voter.clock_faults(tick), early_campaign };
        let is_left_behind = |leader: NodeView<'_>| {
            leader.role() == Some(Role::Leader) && leader.hard_state().term < term
        };
        for (leader, record) in &mut ledger.leaders {
            if cx.view.node(*leader).is_some_and(is_left_behind) {
                record.defections.entry(cx.node).or_insert(defection);
            }
        }
    }

    /// Remembers why a read index by lease is outdated, because the follower answers with it only later.
    pub(super) fn on_stale_grant(
        &mut self,
        cx: EventContext<'_>,
        request: RequestId,
        round: u64,
        answered: NodeSet,
    ) {
        let faults = self.faults_of_lease(cx, round, answered).unwrap_or_default();
        if let Some(ledger) = &mut self.leases {
            let grants = &mut Arc::make_mut(ledger).stale_grants;
            grants.retain(|request, _| self.clients.is_open(*request));
            grants.insert(request, faults);
        }
    }

    /// The faults that explain a stale answer with this proof.
    pub(super) fn lease_faults(
        &self,
        cx: EventContext<'_>,
        request: RequestId,
        proof: ReadProof,
    ) -> Option<Vec<LeaseFault>> {
        match proof.basis {
            ReadBasis::Round => None,
            ReadBasis::Lease { .. } => self.faults_of_lease(cx, proof.round.get(), proof.answered),
            ReadBasis::Leader { .. } => self.leases.as_ref()?.stale_grants.get(&request).cloned(),
        }
    }

    /// `None` if the round is too old for a lease, as it can be with `lease-from-sending` off.
    fn faults_of_lease(
        &self,
        cx: EventContext<'_>,
        round: u64,
        answered: NodeSet,
    ) -> Option<Vec<LeaseFault>> {
        let record = self.leases.as_ref()?.leaders.get(&cx.node)?;
        let sent = record.rounds.iter().find(|sent| sent.round == round)?;
        let (settings, now) = (cx.view.setup().node, cx.event.tick);
        let mut faults = Vec::new();
        if now >= sent.tick.plus(settings.lease_ticks()) {
            let clock = cx.view.node(cx.node)?.clock_faults(now);
            faults.extend((clock.slow > sent.tick).then_some(LeaseFault::SlowClock(cx.node)));
            faults.extend((clock.paused > sent.tick).then_some(LeaseFault::Pause(cx.node)));
        }
        let promised_until = sent.tick.plus(settings.election_ticks_min());
        for (&voter, &Defection { tick, clock, early_campaign }) in &record.defections {
            if answered.contains(voter) && tick < promised_until {
                faults.extend((clock.fast > sent.tick).then_some(LeaseFault::FastClock(voter)));
                faults.extend((clock.ticked > sent.event).then_some(LeaseFault::Tick(voter)));
                faults.extend(early_campaign);
            }
        }
        Some(faults)
    }
}
