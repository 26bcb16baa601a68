//! Remembers when a member's clock was last out of step, so that the alarm of a broken lease can name the cause. This does
//! not affect the simulation.

use super::event::EventId;
use super::member::{NORMAL_CLOCK_RATE, SimMember};

/// A way in which a server's clock departs from the global one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ClockFault {
    Slow,
    Fast,
    Paused,
    /// It was advanced alone, by `tick s2`.
    Ticked,
}

/// For each [`ClockFault`], the first event after it was last seen.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ClockFaults([EventId; 4]);

impl SimMember {
    /// Records the faults that are in force, before an action may end them. `is_ticked` is for the action `tick s2`.
    pub(super) fn record_clock_faults(&mut self, is_ticked: bool, next_event: EventId) {
        for fault in [ClockFault::Slow, ClockFault::Fast, ClockFault::Paused] {
            if self.has_clock_fault(fault) {
                self.clock_faults.0[fault as usize] = next_event;
            }
        }
        if is_ticked {
            self.clock_faults.0[ClockFault::Ticked as usize] = next_event;
        }
    }

    /// Whether the fault was in force at any time after the event `start`.
    pub(super) fn has_had_clock_fault(&self, fault: ClockFault, start: EventId) -> bool {
        self.has_clock_fault(fault) || self.clock_faults.0[fault as usize] > start
    }

    fn has_clock_fault(&self, fault: ClockFault) -> bool {
        match fault {
            ClockFault::Slow => self.clock.rate < NORMAL_CLOCK_RATE,
            ClockFault::Fast => self.clock.rate > NORMAL_CLOCK_RATE,
            ClockFault::Paused => self.is_up() && !self.is_awake(),
            ClockFault::Ticked => false,
        }
    }
}
