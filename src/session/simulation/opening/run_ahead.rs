//! Takes a copy of the session through all that lies ahead of it, so that saving can include that. The rest of a play
//! may be long, so it runs in slices.

use super::{At, SLICE_STEPS};
use crate::session::simulation::Simulation;
use crate::sim::history::TravelError;

/// The most steps of a play that are run just to save them.
const UNPLAYED_STEPS_MAX: usize = 200_000;

/// A copy on its way to the end of the current branch.
#[derive(Clone, Debug, Default)]
pub(crate) struct RunAhead {
    /// The furthest copy that can be saved; `None` if nothing lies ahead.
    reached: Option<Simulation>,
    /// A copy that is running the rest of the user's own play.
    running: Option<Simulation>,
    steps_done: usize,
}

impl RunAhead {
    pub(crate) fn begin(simulation: &Simulation) -> Result<Self, TravelError> {
        let end = simulation.outlook().end_of_path();
        if end.steps == simulation.history.here().steps && !simulation.outlook().has_own_play() {
            return Ok(Self::default());
        }
        let mut reached = simulation.clone();
        reached.go_to(end)?;
        let mut running = reached.outlook().has_own_play().then(|| reached.clone());
        if let Some(running) = &mut running {
            running.open_at(At::End);
        }
        Ok(Self { reached: Some(reached), running, steps_done: 0 })
    }

    /// Runs about `steps` steps, and returns whether the copy has gone as far as it will. If the rest of the play
    /// fails, goes back or is too long, the copy leaves it out.
    pub(crate) fn advance(&mut self, steps: usize) -> bool {
        let (Some(mut running), Some(reached)) = (self.running.take(), &mut self.reached) else {
            return true;
        };
        // Only whole slices, so that the limit does not depend on how the caller divides the work.
        let steps =
            steps.clamp(1, UNPLAYED_STEPS_MAX - self.steps_done).next_multiple_of(SLICE_STEPS);
        self.steps_done += steps;
        match running.continue_opening(steps) {
            None if self.steps_done < UNPLAYED_STEPS_MAX => self.running = Some(running),
            // A play that goes back ends on another branch.
            Some(Ok(())) if running.history.has_passed(reached.history.here()) => {
                *reached = running;
            }
            _ => {}
        }
        self.running.is_none()
    }

    /// The copy at the end; `None` if nothing lay ahead.
    pub(crate) fn into_copy(self) -> Option<Simulation> {
        self.reached
    }
}
