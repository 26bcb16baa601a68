//! Builds the election timers and the leases of a picture: the ticks that each has left, and which runs out first.

use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::{Event, Role};
use crate::raft::transport::InFlight;
use crate::sim::cluster::trial_run::Budget;
use crate::sim::cluster::{Fact, NORMAL_CLOCK_RATE, NodeView};
use crate::sim::explain::facts::election::voters_to_ask_again;
use crate::tui::toolkit::picture::{Timer, TimerState};
use crate::tui::view_model::{ServerStatus, View};

/// The most server ticks and deliveries that a frame simulates to find the first timer.
const WORK_MAX: u64 = 500;

/// The election timers that are shown at one moment, in server order.
pub(crate) struct TimerRace(Vec<(NodeId, Timer)>);

impl TimerRace {
    pub(crate) fn of(view: &View<'_>) -> Self {
        let timeouts = view.cluster.setup().node.election_ticks;
        let mut scale = timeouts.map_or(1, |(_, longest)| longest);
        let mut timers = Vec::new();
        // A silent process may have ended, and then it has no timer.
        let is_replay = view.is_replay();
        for node in view.seen_nodes().filter(|node| !is_replay || !node.is_paused()) {
            let Some(own_timer) = node.election_timer() else { continue };
            let (ticks_left, state, length) = match view.facts.runs_out_in(node) {
                Some(ticks) => (ticks, TimerState::Running, longest_timeout(node, own_timer.drawn)),
                None => (own_timer.left, TimerState::Stopped, own_timer.drawn),
            };
            scale = scale.max(length).max(ticks_left);
            timers.push((node.id(), Timer { ticks_left, scale, state }));
        }
        let first =
            if waits_for_election(view) { first_to_run_out(view, &timers) } else { NodeSet::EMPTY };
        for (server, timer) in &mut timers {
            timer.scale = scale;
            if first.contains(*server) {
                timer.state = TimerState::First;
            }
        }
        Self(timers)
    }

    pub(crate) fn timer(&self, server: NodeId) -> Option<Timer> {
        self.0.iter().find(|(owner, _)| *owner == server).map(|(_, timer)| *timer)
    }
}

/// What is left of a server's lease. `None` unless leases are on and the server leads.
pub(crate) fn lease(node: NodeView<'_>) -> Option<Timer> {
    let raft = node.raft().filter(|raft| raft.settings().lease && raft.role() == Role::Leader)?;
    let own_left = raft.lease().map_or(0, |lease| lease.left);
    let own_length = raft.settings().lease_ticks();
    let in_cluster_ticks = node.global_ticks(own_left).zip(node.global_ticks(own_length));
    Some(match in_cluster_ticks.filter(|_| !node.is_paused()) {
        Some((ticks_left, scale)) => Timer { ticks_left, scale, state: TimerState::Running },
        None => Timer { ticks_left: own_left, scale: own_length, state: TimerState::Stopped },
    })
}

/// Returns the longest election timeout of a server, in cluster ticks. Its clock must be running. Uses the configured
/// maximum, or `timeout` if that is larger, so that random draws do not change the scale.
fn longest_timeout(node: NodeView<'_>, timeout: u64) -> u64 {
    let range = node.raft().and_then(|raft| raft.settings().election_ticks);
    let longest = range.map_or(timeout, |(_, longest)| longest.max(timeout));
    longest.saturating_mul(NORMAL_CLOCK_RATE).div_ceil(node.clock_rate())
}

/// Whether the next thing to happen is a timeout: no server leads a majority, and no message in flight could restart a
/// timer. Messages from a leader without a majority are ignored here, because it never stops sending;
/// [`first_to_run_out`] simulates their effect.
fn waits_for_election(view: &View<'_>) -> bool {
    let cluster = view.cluster;
    let has_leader = cluster.nodes().any(|node| view.server_status(node) == ServerStatus::Leader);
    let may_restart_timer = |flight: &InFlight| {
        let role = |id| cluster.node(id).filter(|node| !node.is_paused())?.role();
        flight.is_deliverable()
            && role(flight.envelope.from) != Some(Role::Leader)
            && role(flight.envelope.to).is_some_and(|role| role != Role::Leader)
    };
    // In the middle of a tick, only some clocks have advanced, so the timers cannot be compared.
    let in_sync = !cluster.is_advancing_clocks();
    let may_show = view.shows().first_timer;
    in_sync && may_show && !has_leader && !cluster.messages_in_flight().any(may_restart_timer)
}

/// Returns the servers whose timers run out next, leaving out any whose timer would be restarted first.
fn first_to_run_out(view: &View<'_>, timers: &[(NodeId, Timer)]) -> NodeSet {
    let running = || timers.iter().filter(|(_, timer)| timer.state == TimerState::Running);
    let due_in = |ticks: u64| -> NodeSet {
        running().filter(|(_, timer)| timer.ticks_left == ticks).map(|(id, _)| *id).collect()
    };
    let may_send = |node: NodeView<'_>| {
        !node.is_paused()
            && (node.role() == Some(Role::Leader)
                || node.saves_pending() > 0
                || !voters_to_ask_again(node).is_empty())
    };
    if !view.cluster.nodes().any(may_send) {
        return running().map(|(_, timer)| timer.ticks_left).min().map(due_in).unwrap_or_default();
    }

    // Future messages may restart some timers. That depends on all network faults, so simulate a copy of the run.
    let longest = running().map(|(_, timer)| timer.ticks_left).max().unwrap_or(0);
    let mut ahead = view.cluster.ahead(Budget { ticks: longest, work: WORK_MAX });
    while ahead.tick() {
        let campaigns = ahead.events().iter().filter(|event| {
            matches!(event.fact, Fact::Node(Event::Campaign { .. } | Event::Precampaign { .. }))
        });
        let timed_out: NodeSet = campaigns.filter_map(|event| event.node).collect();
        if !timed_out.is_empty() {
            return timed_out.intersection(due_in(ahead.view().now().0 - view.cluster.now().0));
        }
    }
    NodeSet::EMPTY
}
