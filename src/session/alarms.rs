//! Alarms: each violation is reported once, at its step, with a way back to the last good moment.
//!
//! Replaying a path repeats no alarm; starting over does. [`crate::sim::check`] decides what is a violation.

use super::simulation::{Simulation, StatementOutcome};
use crate::sim::check::{Invariant, Violation};
use crate::sim::history::TravelError;

impl Simulation {
    /// The violations on the current path so far, in order, each invariant once.
    pub fn violations(&self) -> &[Violation] {
        self.history.current_run().checker().violations()
    }

    /// Takes the violations that have not been reported yet.
    #[doc(hidden)]
    pub fn take_new_violations(&mut self) -> Option<StatementOutcome> {
        let violations =
            self.reports.take_unreported(self.history.current_run().checker().violations());
        if violations.is_empty() {
            return None;
        }
        Some(StatementOutcome::Broken(violations))
    }

    /// Goes to just before the step that violated an invariant, stopping any work in progress. Returns whether it had
    /// been violated.
    pub(crate) fn go_before_violation(
        &mut self,
        invariant: Invariant,
    ) -> Result<bool, TravelError> {
        self.stop_within_tick();
        self.travel(|history| history.go_before_violation(invariant))
    }
}
