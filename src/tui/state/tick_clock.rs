//! The running clock: turns elapsed time into ticks, slows down for the messages that matter, and tells a frame how far
//! the next tick has come. It changes only when ticks happen, never what happens in them.

use super::App;
use super::preferences::Preferences;
use crate::raft::ids::Term;
use crate::sim::cluster::ClusterView;
use crate::sim::explain::topics::{Topic, Topics};
use crate::tui::toolkit::pace::{SPEED_DEFAULT, SPEEDS, Speed, TickPacer};
use std::collections::{BTreeMap, BTreeSet};

/// The speed of what matters at `x1`: one tick per second.
const SLOWED: Speed = SPEEDS[0];
/// The most slow ticks for one election, repair or write. An election lasts until there is a new leader.
const SLOW_TICKS_MAX: u64 = 10;
/// The fastest speed at which things move between ticks: `x2`.
const FASTEST_READABLE: Speed = SPEEDS[SPEED_DEFAULT + 1];

/// What a frame shows of the running clock. The default is a still frame.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ClockReading {
    /// The part of the next tick that has passed, from 0 to 1. `None` if nothing moves between ticks.
    pub(crate) elapsed: Option<f64>,
    pub(crate) is_slowed: bool,
}

pub(crate) struct TickClock {
    pacer: TickPacer,
    /// What the coming tick is slowed for.
    slowed_for: BTreeSet<Topic>,
    /// The slow ticks of each topic since the leader of `leader_term` was elected.
    slow_ticks: BTreeMap<Topic, u64>,
    leader_term: Option<Term>,
}

impl TickClock {
    /// `now` is in microseconds, here and below.
    pub(crate) fn new(now: u64) -> Self {
        Self {
            pacer: TickPacer::start(now),
            slowed_for: BTreeSet::new(),
            slow_ticks: BTreeMap::new(),
            leader_term: None,
        }
    }

    /// The user has started the clock, perhaps at another moment of the run.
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
        // The records of server processes keep their pace.
        if app.ui.preferences.speed() != SPEEDS[SPEED_DEFAULT] || cluster.is_replay() {
            self.slowed_for.clear();
            return;
        }
        if leader_term(cluster) > self.leader_term {
            self.leader_term = leader_term(cluster);
            self.slow_ticks.clear();
        }
        let mut topics = Topics::of(cluster).advancing(cluster);
        topics.retain(|topic| self.slow_ticks.get(topic).is_none_or(|it| *it < SLOW_TICKS_MAX));
        // In role play, a slow heartbeat would give away that it must be rejected.
        if app.ui.played.is_some() {
            topics.retain(|topic| *topic == Topic::Election);
        }
        // A message that a key sends late in a tick gets a whole one for its way.
        if self.slowed_for.is_empty() && !topics.is_empty() {
            self.pacer = TickPacer::start(now);
        }
        self.slowed_for = topics;
    }

    /// The ticks that have become due. The caller is expected to run them.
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
            reading.elapsed = Some(self.pacer.elapsed_part(now, self.actual_speed(speed)));
        }
        reading
    }

    fn actual_speed(&self, speed: Speed) -> Speed {
        if self.slowed_for.is_empty() { speed } else { SLOWED }
    }
}

/// Whether a person can follow single ticks at this speed.
pub(crate) fn is_readable(speed: Speed) -> bool {
    speed.ticks_per_1000_s <= FASTEST_READABLE.ticks_per_1000_s
}

fn leader_term(cluster: ClusterView<'_>) -> Option<Term> {
    Some(cluster.node(cluster.leader()?)?.hard_state().term)
}
