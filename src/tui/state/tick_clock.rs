//! The running clock: turns elapsed time into ticks, slows down for important messages, and reports how much of the current
//! tick has passed. It affects only the timing of ticks, never their contents.

use super::App;
use super::preferences::Preferences;
use crate::raft::ids::Term;
use crate::sim::cluster::ClusterView;
use crate::sim::explain::facts::topics::{Topic, Topics};
use crate::tui::toolkit::pace::{SPEED_DEFAULT, SPEEDS, Speed, TickPacer};
use std::collections::{BTreeMap, BTreeSet};

/// At `x1`, ticks that move an important message run at one per second.
const SLOW_MOTION: Speed = SPEEDS[0];
/// Maximum number of slow ticks for one election, repair or write. An election lasts until there is a new leader.
const SLOW_TICKS_MAX: u64 = 10;
/// The fastest speed at which a person can follow single ticks: `x2`. Above it, nothing is animated.
const FASTEST_READABLE: Speed = SPEEDS[SPEED_DEFAULT + 1];

/// The state of the running clock, for drawing a frame. By default, nothing moves.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ClockReading {
    /// The fraction of the current tick that has passed, from 0 to 1. `None` if nothing moves between ticks.
    pub(crate) elapsed: Option<f64>,
    pub(crate) is_slowed: bool,
}

pub(crate) struct TickClock {
    pacer: TickPacer,
    /// The topics for which the next tick is slowed down.
    slowed_for: BTreeSet<Topic>,
    /// The number of slow ticks for each topic since the leader of `leader_term` was elected.
    slow_ticks: BTreeMap<Topic, u64>,
    leader_term: Option<Term>,
}

impl TickClock {
    /// All methods take `now` in microseconds.
    pub(crate) fn new(now: u64) -> Self {
        Self {
            pacer: TickPacer::start(now),
            slowed_for: BTreeSet::new(),
            slow_ticks: BTreeMap::new(),
            leader_term: None,
        }
    }

    /// Resets the clock when the user starts it, because the run may be at a different moment.
    pub(crate) fn start(&mut self, now: u64) {
        self.pacer.restart(now);
        self.slow_ticks.clear();
        self.leader_term = None;
    }

    /// Continues from `now` without catching up.
    pub(crate) fn resume(&mut self, now: u64) {
        self.pacer.restart(now);
    }

    /// Decides whether the coming tick is slow. Call it after anything that may have changed the cluster or the speed.
    pub(crate) fn observe(&mut self, now: u64, app: &App) {
        let cluster = app.simulation.view();
        // A replay of server processes is never slowed down.
        if app.preferences.speed() != SPEEDS[SPEED_DEFAULT] || cluster.is_replay() {
            self.slowed_for.clear();
            return;
        }
        if leader_term(cluster) > self.leader_term {
            self.leader_term = leader_term(cluster);
            self.slow_ticks.clear();
        }
        let mut topics = Topics::of(cluster).advancing(cluster);
        topics.retain(|topic| self.slow_ticks.get(topic).is_none_or(|it| *it < SLOW_TICKS_MAX));
        // In role play, slowing down for a heartbeat would reveal that the played server must reject it.
        if app.ui.role_play.played().is_some() {
            topics.retain(|topic| *topic == Topic::Election);
        }
        // Restart the tick, so that a message that the user sends late in it still travels for a whole tick.
        if self.slowed_for.is_empty() && !topics.is_empty() {
            self.pacer = TickPacer::start(now);
        }
        self.slowed_for = topics;
    }

    /// Returns the number of ticks that are due. The caller is expected to run them.
    pub(crate) fn take_due(&mut self, now: u64, speed: Speed) -> u64 {
        let due = self.pacer.due(now, self.actual_speed(speed));
        for topic in &self.slowed_for {
            *self.slow_ticks.entry(*topic).or_default() += due;
        }
        due
    }

    /// Microseconds until the next tick is due.
    pub(crate) fn until_next(&self, now: u64, speed: Speed) -> Option<u64> {
        self.pacer.until_next(now, self.actual_speed(speed))
    }

    pub(crate) fn reading(&self, now: u64, preferences: &Preferences) -> ClockReading {
        let speed = preferences.speed();
        let mut reading = ClockReading { elapsed: None, is_slowed: !self.slowed_for.is_empty() };
        if preferences.has_motion() && is_readable(speed) {
            reading.elapsed = Some(self.pacer.tick_fraction(now, self.actual_speed(speed)));
        }
        reading
    }

    fn actual_speed(&self, speed: Speed) -> Speed {
        if self.slowed_for.is_empty() { speed } else { SLOW_MOTION }
    }
}

/// Whether a person can follow single ticks at this speed.
pub(crate) fn is_readable(speed: Speed) -> bool {
    speed.ticks_per_1000_s <= FASTEST_READABLE.ticks_per_1000_s
}

fn leader_term(cluster: ClusterView<'_>) -> Option<Term> {
    Some(cluster.node(cluster.leader()?)?.hard_state().term)
}
