//! Alarms: each violation is reported once, at its step, with a way back to the last good moment.
//!
//! Replaying a path repeats no alarm; starting over does. [`crate::sim::check`] decides what is a violation.

use super::simulation::{Simulation, StatementOutcome};
use crate::sim::check::{Invariant, Violation};
use crate::sim::cluster::{Action, EventBuffer, PlanStatus};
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

    /// Whether the pending work can go on after an alarm. A play can. So can `flush` and `settle` in a task: if cut short,
    /// each would be saved as many single actions.
    pub(crate) fn outlasts_alarm(&self) -> bool {
        let is_flush =
            matches!(self.player.only_pending_action(), Some(Action::Flush | Action::Settle));
        self.player.is_running_play() || (is_flush && self.attempt().is_some())
    }

    /// Ends the pending statements at the step of an alarm. Returns whether a part of a typed line did not run.
    pub(crate) fn stop_at_alarm(&mut self) -> bool {
        let next_step = self.history.current_run().clone().advance(&mut EventBuffer::default());
        if self.history.is_busy() && next_step == Ok(PlanStatus::Done) {
            // Two more steps finish it: one completes the instruction, and one ends the statement.
            self.work(2);
        }
        let is_cut_short = self.player.statements().any(|queued| queued.is_typed);
        self.stop_within_tick();
        is_cut_short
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
