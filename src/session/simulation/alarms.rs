//! Raises an alarm when a step violates an invariant, and can go back to the moment before that step.

use super::{Simulation, StatementOutcome};
use crate::sim::check::Invariant;
use crate::sim::cluster::{Action, EventBuffer, PlanStatus};
use crate::sim::history::TravelError;

impl Simulation {
    /// Takes the violations that have not been reported yet.
    #[doc(hidden)]
    pub fn take_new_violations(&mut self) -> Option<StatementOutcome> {
        let violations =
            self.alarms.take_unreported(self.history.current_run().checker().violations());
        if violations.is_empty() {
            return None;
        }
        Some(StatementOutcome::Broken(violations))
    }

    /// Takes the alarm of work that could not stop for it, unless the run has since gone back to before its step.
    pub(crate) fn take_postponed_alarm(&mut self) -> Option<StatementOutcome> {
        if self.alarms.take_postponed() { self.take_new_violations() } else { None }
    }

    /// Runs all pending work. Unlike [`Self::run_until_idle`], it keeps the alarms, for [`Self::take_postponed_alarm`].
    pub(crate) fn finish_work(&mut self) {
        while self.is_busy() {
            if let Some(StatementOutcome::Broken(violations)) = self.work(usize::MAX) {
                self.alarms.postpone(&violations);
            }
        }
    }

    /// Whether the pending work should continue after an alarm. A running play continues. So does a `flush` or `settle`
    /// in a task, because an interrupted one would be saved as many single actions.
    pub(crate) fn continues_after_alarm(&self) -> bool {
        let is_flush = !self.is_opening()
            && matches!(self.player.only_pending_action(), Some(Action::Flush | Action::Settle));
        self.player.is_running_play() || (is_flush && self.attempt().is_some())
    }

    /// Drops the pending statements after an alarm. Returns `true` if this cut short a line that the user typed.
    pub(crate) fn stop_at_alarm(&mut self) -> bool {
        let next_step = self.history.current_run().clone().advance(&mut EventBuffer::default());
        if self.history.is_busy() && next_step == Ok(PlanStatus::Done) {
            // The statement has no work left, so let it end: one step completes the instruction, one the statement.
            self.work_without_chaos(2);
        }
        let is_cut_short = self.player.statements().any(|queued| queued.is_typed);
        self.stop_within_tick();
        is_cut_short
    }

    /// Stops any work and goes to just before the step that violated `invariant`. Returns `false` if no step did.
    #[doc(hidden)]
    pub fn go_before_violation(&mut self, invariant: Invariant) -> Result<bool, TravelError> {
        self.stop_within_tick();
        self.travel(|history| history.go_before_violation(invariant))
    }
}
