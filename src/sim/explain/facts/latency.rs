//! What follows from latency: how far away a server's fastest majority is, how long a write takes, and which servers
//! cannot win. Without latency, there are no such facts.

use super::Facts;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::{Event, Role};
use crate::sim::cluster::event::{Fact, Outcome, RequestId};
use crate::sim::cluster::{NORMAL_CLOCK_RATE, NodeView};
use crate::sim::explain::why::ahead::{Suggestion, wait_after, wait_for};

/// The round trip of a new message from a server to the fastest majority that it reaches.
#[derive(Clone, Copy)]
pub(crate) struct RoundTrip {
    /// The voters that reply within this time, with the server itself if it is one.
    pub(crate) voters: NodeSet,
    /// The ticks that latency adds.
    pub(crate) latency: u64,
    /// The fewest and the most ticks, which differ if the delay is random. They do not include any wait for a disk.
    pub(crate) ticks: (u64, u64),
}

/// A server's election timer always runs out before a majority's votes can arrive.
#[derive(Clone, Copy)]
pub(crate) struct TooSlow {
    pub(crate) round_trip: RoundTrip,
    pub(crate) longest_timeout: u64,
}

impl Facts<'_> {
    /// Like [`Self::fastest_round_trip`], but `None` if no link has a latency.
    pub(crate) fn round_trip(&self, id: NodeId) -> Option<RoundTrip> {
        self.view.network().has_latency().then(|| self.fastest_round_trip(id))?
    }

    /// Returns `None` if the server reaches no majority, or is one by itself.
    pub(super) fn fastest_round_trip(&self, id: NodeId) -> Option<RoundTrip> {
        let network = self.view.network();
        let reached = self.reach.tally(id);
        if reached.of(NodeSet::from_iter([id])).is_enough() {
            return None;
        }
        let latency_to = |voter| network.latency(id, voter) + network.latency(voter, id);
        let within = |latency| -> NodeSet {
            reached.counted().iter().filter(|voter| latency_to(*voter) <= latency).collect()
        };
        let mut latencies: Vec<_> = reached.counted().iter().map(latency_to).collect();
        latencies.sort_unstable();
        latencies.dedup();
        let latency = latencies.into_iter().find(|it| reached.of(within(*it)).is_enough())?;
        let with_delay = |delay: u64| delay.saturating_mul(2).saturating_add(latency);
        let ticks = (with_delay(network.delay_min()), with_delay(network.delay_max()));
        Some(RoundTrip { voters: within(latency), latency, ticks })
    }

    /// The shortest round trip that any election needs.
    pub(crate) fn shortest_round_trip(&self) -> Option<RoundTrip> {
        let round_trips = self.possible_candidates().map(|node| self.round_trip(node.id()));
        // `None` comes first: a server that is a majority by itself needs no round trip.
        round_trips.min_by_key(|round_trip| round_trip.map(|it| it.latency))?
    }

    /// The running servers that may start an election, and reach a majority.
    pub(crate) fn possible_candidates(&self) -> impl Iterator<Item = NodeView<'_>> {
        self.view.nodes().filter(|node| {
            self.reach.has_majority(node.id())
                && node.raft().is_some_and(|raft| raft.may_campaign().is_ok())
        })
    }

    /// The fewest and the most ticks that a new write takes, if that is one round trip and the followers' sync. A copy of
    /// the cluster confirms it, because a backlog or an election can get in the way.
    pub(crate) fn write_ticks(&self) -> Option<(u64, u64)> {
        let (fewest, most) = self.round_trip(self.leader?.id())?.ticks;
        let sync = self.view.sync_ticks();
        let (fewest, most) = (fewest.saturating_add(sync), most.saturating_add(sync));
        let write = RequestId(self.view.last_request().0 + 1);
        let answer = wait_after(
            self.view,
            &Suggestion::submit(),
            most,
            |event, _| matches!(event.fact, Fact::Answered { request, outcome: Outcome::Ok } if request == write),
        )?;
        (answer.ticks_ahead >= fewest).then_some((fewest, most))
    }

    /// Whether latency keeps a server from winning an election that it starts from now on.
    pub(crate) fn too_slow_for_new_election(&self, node: NodeView<'_>) -> Option<TooSlow> {
        let round_trip = self.round_trip(node.id())?;
        let (_, longest) = self.view.setup().node.election_ticks?;
        let longest_timeout = node.forced_timeout().unwrap_or(longest);
        // A vote that arrives in the timer's last tick still counts.
        let is_too_slow = round_trip.ticks.0 > longest_timeout
            && node.clock_rate() == NORMAL_CLOCK_RATE
            && self.view.rules().all_hold();
        is_too_slow.then_some(TooSlow { round_trip, longest_timeout })
    }

    /// Like [`Self::too_slow_for_new_election`], but a candidate must lose its present election too. It may have asked
    /// before its links became slow.
    pub(crate) fn too_slow_to_win(&self, node: NodeView<'_>) -> Option<TooSlow> {
        let too_slow = self.too_slow_for_new_election(node)?;
        if node.role() != Some(Role::Candidate) {
            return Some(too_slow);
        }
        let end = wait_for(self.view, |event, _| {
            let Fact::Node(decision) = event.fact else { return false };
            event.node == Some(node.id())
                && matches!(
                    decision,
                    Event::Leader { .. }
                        | Event::Campaign { .. }
                        | Event::Precampaign { .. }
                        | Event::SteppedDown { .. }
                )
        });
        let has_won = matches!(end.ok()?.event.fact, Fact::Node(Event::Leader { .. }));
        (!has_won).then_some(too_slow)
    }

    /// Whether latency makes a server's election take longer than the shortest timeout, so that it may fail.
    pub(crate) fn may_time_out_first(&self, node: NodeView<'_>) -> bool {
        let Some((shortest, _)) = self.view.setup().node.election_ticks else { return false };
        let syncs = self.view.sync_ticks().saturating_mul(2);
        let timeout = node.forced_timeout().unwrap_or(shortest);
        node.clock_rate() == NORMAL_CLOCK_RATE
            && self
                .round_trip(node.id())
                .is_some_and(|it| it.latency > 0 && it.ticks.1.saturating_add(syncs) > timeout)
    }
}
