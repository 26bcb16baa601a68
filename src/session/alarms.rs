//! What is broken: told once, at the very step, with the way back to the last good moment.
//!
//! A path that is done again tells nothing that it has told before; starting over tells everything anew. What makes a
//! violation is [`crate::check`]'s matter.

use super::simulation::{Simulation, StatementOutcome};
use crate::check::{Invariant, Violation};
use crate::history::TravelError;

impl Simulation {
    /// What was broken on the present path up to here, each invariant once, in order.
    pub fn violations(&self) -> &[Violation] {
        self.history.present().checker().violations()
    }

    /// What was broken up to here and nobody was told of yet; told with this.
    pub fn take_new_violations(&mut self) -> Option<StatementOutcome> {
        let fresh = self.reports.take_unreported(self.history.present().checker().violations());
        (!fresh.is_empty()).then_some(StatementOutcome::Broken(fresh))
    }

    /// Goes to the last moment at which an invariant was whole, right before the step that broke it; tells whether it
    /// was broken up to here. What is under way stops at this very step.
    pub fn go_to_last_good(&mut self, invariant: Invariant) -> Result<bool, TravelError> {
        self.stop_within_tick();
        self.travel(|simulation| simulation.history.go_before_violation(invariant))
    }
}
