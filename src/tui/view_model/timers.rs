//! Computes the election timers for display: the ticks that each has left, a common scale, and which runs out first.

use super::{ServerStatus, View};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Role;
use crate::raft::transport::InFlight;
use crate::sim::cluster::{NORMAL_CLOCK_RATE, NodeView};
use crate::sim::explain::facts::election::{next_timeouts, voters_to_ask_again};
use crate::tui::toolkit::theme::Theme;
use ratatui::style::Style;

/// The timers that are shown at one moment.
pub(crate) struct TimerRace {
    /// In server order.
    timers: Vec<Timer>,
    /// The ticks of a full bar: the longest that a timer can take.
    scale: u64,
}

#[derive(Clone, Copy)]
pub(crate) struct Timer {
    server: NodeId,
    /// The time left in cluster ticks, adjusted for the server's clock rate. For a stopped timer, in the server's own
    /// ticks.
    pub(crate) ticks_left: u64,
    pub(crate) state: TimerState,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TimerState {
    Running,
    /// The cluster is waiting for an election, and this timer is the next to run out.
    First,
    /// Its server is paused, or its clock stands still.
    Stopped,
}

impl TimerRace {
    pub(super) fn of(view: &View<'_>) -> Self {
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
            timers.push(Timer { server: node.id(), ticks_left, state });
        }
        if waits_for_election(view) {
            let first = first_to_run_out(view, &timers);
            for timer in timers.iter_mut().filter(|timer| first.contains(timer.server)) {
                timer.state = TimerState::First;
            }
        }
        Self { timers, scale }
    }

    pub(crate) fn timer(&self, server: NodeId) -> Option<Timer> {
        self.timers.iter().copied().find(|timer| timer.server == server)
    }

    pub(crate) fn scale(&self) -> u64 {
        self.scale
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.timers.is_empty()
    }

    pub(crate) fn is_running(&self) -> bool {
        self.timers.iter().any(|timer| timer.state != TimerState::Stopped)
    }
}

impl TimerState {
    /// How many of a bar's `steps` are filled by `ticks_left` of `scale` ticks, when the fraction `elapsed` of the next tick
    /// has passed. A time that has not run out fills at least one step.
    #[expect(clippy::cast_precision_loss, reason = "it is a length on the screen")]
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "at most `steps`")]
    pub(crate) fn filled_steps(self, ticks_left: u64, scale: u64, elapsed: f64, steps: u16) -> u16 {
        let passed = if self == Self::Stopped { 0.0 } else { elapsed };
        let share = (ticks_left as f64 - passed) / scale as f64;
        ((share * f64::from(steps)).ceil() as u16).max(1).min(steps)
    }
}

impl Timer {
    /// The style for the number of ticks left.
    pub(crate) fn number_style(self, theme: &Theme) -> Style {
        match self.state {
            TimerState::Running => theme.label(),
            TimerState::First => theme.loud().bold(),
            TimerState::Stopped => theme.faint(),
        }
    }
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
fn first_to_run_out(view: &View<'_>, timers: &[Timer]) -> NodeSet {
    let running = || timers.iter().filter(|timer| timer.state == TimerState::Running);
    let due_in = |ticks: u64| -> NodeSet {
        running().filter(|timer| timer.ticks_left == ticks).map(|timer| timer.server).collect()
    };
    let may_send = |node: NodeView<'_>| {
        !node.is_paused()
            && (node.role() == Some(Role::Leader)
                || node.saves_pending() > 0
                || !voters_to_ask_again(node).is_empty())
    };
    if !view.cluster.nodes().any(may_send) {
        return running().map(|timer| timer.ticks_left).min().map(due_in).unwrap_or_default();
    }

    // Future messages may restart some timers. That depends on all network faults, so simulate a copy of the run.
    let longest = running().map(|timer| timer.ticks_left).max().unwrap_or(0);
    let Some((ticks, timed_out)) = next_timeouts(view.cluster, longest) else {
        return NodeSet::EMPTY;
    };
    timed_out.intersection(due_in(ticks))
}
