//! Remembers when a member's clock was last out of step, so that a count of its ticks can say so, and the alarm of a broken
//! lease can name the cause. This does not affect the simulation.

use super::event::EventId;
use super::member::{NORMAL_CLOCK_RATE, SimMember};
use crate::raft::ids::Tick;

/// The last tick that has passed under each fault of a server's clock; 0 if none has.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ClockFaults {
    pub(crate) slow: Tick,
    pub(crate) fast: Tick,
    pub(crate) paused: Tick,
    /// The first event after the clock was last advanced alone, by `tick s2`.
    pub(crate) ticked: EventId,
    /// The first and the last tick at which any fault began, ended or was in force during an action.
    span: Option<(Tick, Tick)>,
    /// The ticks up to this one are accounted for.
    as_of: Tick,
}

impl SimMember {
    /// The faults up to `now`. Store them before every action, because it may begin or end one.
    pub(super) fn clock_faults_at(&self, now: Tick) -> ClockFaults {
        let old = self.clock_faults;
        let last = |is_in_force: bool, old_tick: Tick| {
            if is_in_force && now > old.as_of { now } else { old_tick }
        };
        ClockFaults {
            slow: last(self.is_awake() && self.clock.rate < NORMAL_CLOCK_RATE, old.slow),
            fast: last(self.clock.rate > NORMAL_CLOCK_RATE, old.fast),
            paused: last(self.is_up() && !self.is_awake(), old.paused),
            as_of: now,
            ..old
        }
    }

    /// Records that an action at `now` has found or left the clock out of step.
    pub(super) fn record_drift(&mut self, now: Tick) {
        let first = self.clock_faults.span.map_or(now, |(first, _)| first);
        self.clock_faults.span = Some((first, now));
    }

    /// Whether the clock may have been out of step during the `ticks` before `at`.
    pub(super) fn has_drifted(&self, at: Tick, ticks: u64) -> bool {
        self.clock_faults.span.is_some_and(|(first, last)| {
            first <= at && (self.is_drifting() || at <= last.plus(ticks))
        })
    }

    /// Whether the clock runs fast or slow, or stands still in a pause.
    pub(super) fn is_drifting(&self) -> bool {
        self.clock.rate != NORMAL_CLOCK_RATE || (self.is_up() && !self.is_awake())
    }
}
