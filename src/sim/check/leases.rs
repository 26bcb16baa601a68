//! Finds the cause of a stale read by lease. A lease trusts clocks, so a user can break it with every rule on.
//!
//! A fault is named only if it can have mattered to this lease: it came after the lease's round was sent, and it either held
//! the leader's clock back, or cut short the promise of a server that answered.

use super::checker::{Checker, EventContext};
use crate::raft::ids::{Index, NodeId, NodeSet, RequestId};
use crate::raft::node::event::CampaignCause;
use crate::raft::node::{ReadBasis, ReadProof};
use crate::sim::cluster::event::EventId;
use crate::sim::cluster::{ClockFault, NodeView};
use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::sync::Arc;

/// Something that the user did to a server, and that a lease cannot survive.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum LeaseFault {
    Clock(NodeId, ClockFault),
    /// `elect` made it campaign during its promise.
    Elect(NodeId),
    /// `timeout` made it campaign during its promise.
    Timeout(NodeId),
}

impl fmt::Display for LeaseFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Clock(server, ClockFault::Slow) => write!(f, "{server}'s clock ran slow"),
            Self::Clock(server, ClockFault::Fast) => write!(f, "{server}'s clock ran fast"),
            Self::Clock(server, ClockFault::Paused) => {
                write!(f, "{server}'s clock stopped during a pause")
            }
            Self::Clock(server, ClockFault::Ticked) => {
                write!(f, "`tick {server}` moved {server}'s clock ahead")
            }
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
    /// Each leader's rounds that are recent enough for a lease, oldest first.
    rounds: BTreeMap<NodeId, VecDeque<SentRound>>,
    /// The servers whose latest pre-vote or election was started by `elect`.
    asked_to_campaign: NodeSet,
    /// Each server's latest campaign during a promise.
    broken_promises: BTreeMap<NodeId, (EventId, LeaseFault)>,
    /// The faults behind each outdated read index that a lease has given to a follower.
    stale_grants: BTreeMap<RequestId, Vec<LeaseFault>>,
}

#[derive(Clone, Copy, Debug)]
struct SentRound {
    round: u64,
    event: EventId,
    /// The leader's own clock at the time.
    local_ticks: u64,
}

impl Checker {
    /// The ledger and the event's server, if that has leases on.
    fn ledger<'a>(&mut self, cx: EventContext<'a>) -> Option<(&mut LeaseLedger, NodeView<'a>)> {
        let server = cx.view.node(cx.node)?;
        let has_leases = server.raft()?.settings().lease;
        has_leases.then(|| (Arc::make_mut(self.leases.get_or_insert_default()), server))
    }

    /// Forgets a new leader's earlier rounds, because it numbers them from 1 again.
    pub(super) fn forget_rounds(&mut self, leader: NodeId) {
        if let Some(ledger) = &mut self.leases {
            Arc::make_mut(ledger).rounds.remove(&leader);
        }
    }

    pub(super) fn on_round_sent(&mut self, cx: EventContext<'_>, round: u64) {
        let Some((ledger, leader)) = self.ledger(cx) else {
            return;
        };
        let rounds = ledger.rounds.entry(cx.node).or_default();
        if rounds.back().is_some_and(|latest| latest.round >= round) {
            return;
        }
        let local_ticks = leader.local_ticks();
        let lease_ticks = leader.raft().map_or(0, |raft| raft.settings().lease_ticks());
        let expired = rounds.partition_point(|sent| local_ticks - sent.local_ticks >= lease_ticks);
        rounds.drain(..expired);
        rounds.push_back(SentRound { round, event: cx.event.id, local_ticks });
    }

    pub(super) fn on_precampaign(&mut self, cx: EventContext<'_>, why: CampaignCause) {
        if let Some((ledger, _)) = self.ledger(cx) {
            ledger.asked_to_campaign.remove(cx.node);
            if why == CampaignCause::Asked {
                ledger.asked_to_campaign.insert(cx.node);
            }
        }
    }

    pub(super) fn on_campaign(&mut self, cx: EventContext<'_>, why: CampaignCause) {
        let Some((ledger, candidate)) = self.ledger(cx) else {
            return;
        };
        let fault = match why {
            CampaignCause::Transfer { .. } => return,
            CampaignCause::Asked => LeaseFault::Elect(cx.node),
            CampaignCause::Prevote { .. } if ledger.asked_to_campaign.contains(cx.node) => {
                LeaseFault::Elect(cx.node)
            }
            CampaignCause::Prevote { .. } | CampaignCause::Timeout { .. } => {
                LeaseFault::Timeout(cx.node)
            }
        };
        if candidate.raft().is_some_and(|raft| raft.promise().is_some()) {
            ledger.broken_promises.insert(cx.node, (cx.event.id, fault));
        }
    }

    /// Remembers why a read index by lease is outdated, until the follower answers with it.
    pub(super) fn on_lease_grant(
        &mut self,
        cx: EventContext<'_>,
        request: RequestId,
        index: Index,
        (round, answered): (u64, NodeSet),
    ) {
        if index >= self.clients.last_seen {
            return;
        }
        let faults = self.faults_during_lease(cx, round, answered);
        if let Some((ledger, _)) = self.ledger(cx) {
            ledger.stale_grants.insert(request, faults);
        }
    }

    /// The faults that explain a stale answer with this proof.
    pub(super) fn lease_faults(
        &self,
        cx: EventContext<'_>,
        request: RequestId,
        proof: ReadProof,
    ) -> Vec<LeaseFault> {
        match proof.basis {
            ReadBasis::Round => Vec::new(),
            ReadBasis::Lease { .. } => {
                self.faults_during_lease(cx, proof.round.get(), proof.answered)
            }
            ReadBasis::Leader { .. } => {
                let grant = self.leases.as_ref().and_then(|it| it.stale_grants.get(&request));
                grant.cloned().unwrap_or_default()
            }
        }
    }

    fn faults_during_lease(
        &self,
        cx: EventContext<'_>,
        round: u64,
        answered: NodeSet,
    ) -> Vec<LeaseFault> {
        let Some(ledger) = &self.leases else {
            return Vec::new();
        };
        let mut rounds = ledger.rounds.get(&cx.node).into_iter().flatten();
        let Some(&SentRound { event: start, .. }) = rounds.find(|sent| sent.round == round) else {
            return Vec::new();
        };
        let clock_faults = |server: NodeId, kinds: [ClockFault; 2]| {
            let has_had = move |kind: &ClockFault| {
                cx.view.node(server).is_some_and(|node| node.has_had_clock_fault(*kind, start))
            };
            kinds.into_iter().filter(has_had).map(move |kind| LeaseFault::Clock(server, kind))
        };
        let mut faults: Vec<_> =
            clock_faults(cx.node, [ClockFault::Slow, ClockFault::Paused]).collect();
        for server in answered.iter() {
            faults.extend(clock_faults(server, [ClockFault::Fast, ClockFault::Ticked]));
            let campaign = ledger.broken_promises.get(&server).filter(|(event, _)| *event > start);
            faults.extend(campaign.map(|(_, fault)| *fault));
        }
        faults
    }
}
