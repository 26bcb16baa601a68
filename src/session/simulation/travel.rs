//! Time travel: moves to any moment of the history, and updates the play and the task to match.

use super::Simulation;

use crate::raft::ids::Tick;
use crate::session::queries::request_start::RequestMessages;
use crate::session::queries::steps_ahead::STEPS_MAX;
use crate::sim::cluster::Action;
use crate::sim::history::travel::Stop;
use crate::sim::history::{BranchId, History, Moment, Remark, ReturnMark, TravelError};
use thiserror::Error;

/// The run has reached its limit on memory.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
#[error("stopped: the run has reached its memory limit of {} MiB", .bytes >> 20)]
pub struct MemoryFull {
    pub bytes: u64,
}

impl Simulation {
    /// Whether the user is in the past: later steps of this path are known.
    pub fn is_in_past(&self) -> bool {
        self.outlook().is_in_past()
    }

    /// Starts a new branch here, so that going forward replays nothing.
    pub fn fork(&mut self) {
        self.history.fork();
    }

    /// Like [`Self::fork`], but a replay also ends here.
    pub(crate) fn cut_off_rest(&mut self) -> Result<(), TravelError> {
        self.fork();
        if self.narrator().is_in_saved_run() {
            self.prepare_narration(self.history.here())?;
        }
        Ok(())
    }

    /// Goes forward by one tick, along the known path or by a new action.
    pub fn tick(&mut self) -> Result<(), TravelError> {
        self.go_forward(Stop::TickEnd, Action::Tick(1))
    }

    /// Goes forward by one event, along the known path or by a new action.
    pub fn step_forward(&mut self) -> Result<(), TravelError> {
        self.go_forward(Stop::Event, Action::Step(1))
    }

    /// Like [`Self::step_forward`], but passes over the idle traffic that arrives before a request's first message.
    pub(crate) fn step_to_request(&mut self) -> Result<(), TravelError> {
        let Some(messages) = RequestMessages::of(self.view()) else { return self.step_forward() };
        if !self.outlook().replays_known_path() {
            let count = self.outlook().count_steps_to_request(&messages);
            self.queue_action(Action::Step(count.unwrap_or(1)));
            return Ok(());
        }
        let mut destination = None;
        self.history.visit_steps_ahead(STEPS_MAX, |moment, events| {
            destination = messages.is_worth_showing(events).then_some(moment);
            destination.is_some()
        })?;
        match destination {
            Some(moment) => self.go_to(moment),
            None => self.step_forward(),
        }
    }

    /// Makes the next steps quick to replay.
    pub(crate) fn prepare_steps_forward(&mut self) {
        self.history.prepare_steps_forward();
    }

    fn go_forward(&mut self, stop: Stop, action: Action) -> Result<(), TravelError> {
        if self.outlook().replays_known_path() {
            // Goes to the end of the path if `stop` does not occur on it.
            self.history.travel(|history| history.forward(stop))?;
            self.update_after_travel();
        } else {
            self.queue_action(action);
        }
        Ok(())
    }

    /// Goes back to the end of the previous tick. Returns whether anything lies before the current moment.
    pub fn tick_back(&mut self) -> Result<bool, TravelError> {
        self.travel(|history| history.back(Stop::TickEnd))
    }

    /// Goes back by one event. Returns whether anything lies before the current moment.
    pub fn step_back(&mut self) -> Result<bool, TravelError> {
        self.travel(|history| {
            history.prepare_steps_back()?;
            history.back(Stop::Event)
        })
    }

    /// Undoes the last action. At the start of a run, undoes [`Self::start_over`]. Returns whether anything was undone.
    pub fn undo(&mut self) -> Result<bool, TravelError> {
        let was_undone = self.travel(History::undo)?;
        self.history.set_undone_here(true);
        Ok(was_undone)
    }

    /// Does the next action of the known path again. Returns whether there was one.
    pub fn redo(&mut self) -> Result<bool, TravelError> {
        self.travel(History::redo)
    }

    pub fn go_to(&mut self, moment: Moment) -> Result<(), TravelError> {
        self.travel(|history| history.go_to(moment))
    }

    /// Goes to the moment on the current path at which the clock showed `tick`.
    pub fn go_to_tick(&mut self, tick: Tick) -> Result<(), TravelError> {
        self.travel(|history| history.go_to_tick(tick))
    }

    /// Goes to the end of a branch.
    pub fn go_to_branch(&mut self, branch: BranchId) -> Result<(), TravelError> {
        let end = self.history.end_of(branch);
        self.go_to(end)
    }

    /// Starts a new branch at the start, with the play at its beginning. The old run is kept, and [`Self::undo`] at the
    /// start returns to it.
    pub fn start_over(&mut self) {
        self.stop();
        self.player.end_auto_ticks();
        self.history.start_over();
        self.alarms.forget();
        self.update_after_travel();
        self.playhead.set_position(0);
    }

    /// Sets the run's limit on memory.
    pub fn set_bytes_max(&mut self, bytes: u64) {
        self.history.set_bytes_max(bytes);
    }

    /// Stops all work if the run has reached its memory limit. Then allows an eighth of it more, so that the user can
    /// continue and is warned again later.
    #[doc(hidden)]
    pub fn stop_if_full(&mut self) -> Option<MemoryFull> {
        if !self.history.is_full() {
            return None;
        }
        self.stop();
        let bytes_max = self.history.bytes_max();
        // One keyframe can go well beyond the limit.
        self.history.set_bytes_max(self.history.bytes().max(bytes_max) + bytes_max / 8);
        Some(MemoryFull { bytes: bytes_max })
    }

    /// Gives the current moment a name.
    #[doc(hidden)]
    pub fn mark(&mut self, name: &str) {
        self.history.remark(Remark::Name(name.into()));
    }

    /// Makes the current moment the one that [`Self::return_to_mark`] goes to.
    pub(crate) fn set_return_mark(&mut self) {
        let here = self.history.here();
        let path_end = if self.outlook().replays_known_path() {
            self.history.end_of(here.branch)
        } else {
            here
        };
        let play_position = self.playhead.position();
        let mark = ReturnMark { steps: here.steps, path_end, play_position };
        self.history.set_return_mark(Some(mark));
    }

    pub(crate) fn forget_return_mark(&mut self) {
        self.history.set_return_mark(None);
    }

    /// Goes to the marked moment and page. Whatever was done since the mark was made stays on other branches.
    pub(crate) fn return_to_mark(&mut self) -> Result<(), TravelError> {
        let mark = self.history.return_mark().ok_or(TravelError::NoSuchMoment)?;
        self.go_to(mark.moment())?;
        self.go_to_path(mark.steps, self.outlook().path_end_after(mark))?;
        self.playhead.return_to_position(mark.play_position, &self.history);
        Ok(())
    }

    /// Goes to a step count on a branch that ends at `end`. Starts such a branch if there is none.
    pub(super) fn go_to_path(&mut self, steps: u64, end: Moment) -> Result<(), TravelError> {
        let branch = if let Some(branch) = self.history.branch_ending_at(end) {
            branch
        } else {
            self.go_to(end)?;
            self.fork();
            self.history.here().branch
        };
        self.go_to(Moment { branch, steps })
    }

    /// Stops the pending work, lets `go` move through the history, and updates what depends on the moment.
    pub(super) fn travel<T>(
        &mut self,
        go: impl FnOnce(&mut History) -> Result<T, TravelError>,
    ) -> Result<T, TravelError> {
        self.stop();
        self.player.end_auto_ticks();
        let outcome = self.history.travel(go)?;
        self.history.set_undone_here(false);
        self.update_after_travel();
        Ok(outcome)
    }

    /// Updates the play and the task after a move.
    fn update_after_travel(&mut self) {
        if !self.outlook().is_in_task_with_solution() {
            self.playhead.follow(&self.history);
        }
        self.record_goal_if_reached();
    }
}
