//! Time travel: moves to any moment of the history, and updates the feed and the play position to match.
//!
//! After going back, the steps already recorded ahead are the *known path*. Going forward replays them, and performs
//! new actions only at their end.

use super::look_ahead::{OFFER_STEPS_MAX, STEPS_MAX};
use super::milestones::NoMilestone;
use super::next_message::{self, MessageSearch, NoMessage};
use super::opening::{At, Opening};
use super::simulation::Simulation;
use crate::raft::ids::{NodeId, Tick};
use crate::sim::cluster::{Action, EventId};
use crate::sim::follow;
use crate::sim::history::travel::Stop;
use crate::sim::history::{BranchId, History, Moment, Remark, ReturnMark, TravelError};
use crate::sim::play::verbs::instruction_text;
use thiserror::Error;

/// How many upcoming actions [`Simulation::known_next_actions`] lists.
const LISTED_ACTIONS_MAX: usize = 4;

/// The run has reached its limit on memory.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
#[error("stopped: the run has reached its memory limit of {} MiB", .bytes >> 20)]
pub struct MemoryFull {
    pub bytes: u64,
}

/// The most steps of a play that are run just to save them. The window does not respond meanwhile.
const UNPLAYED_STEPS_MAX: usize = 200_000;

impl Simulation {
    /// Whether the user is in the past: later steps of this path are known.
    pub fn is_in_past(&self) -> bool {
        !self.player.is_running() && self.history.has_future()
    }

    /// Whether going forward replays the known path instead of performing a new action. In a task, the model solution
    /// is never replayed, because it would count as the student's own work.
    pub(crate) fn replays_known_path(&self) -> bool {
        if !self.is_in_past() {
            return false;
        }
        if self.is_in_task_with_solution() && self.narrator().is_play_ahead() {
            return false;
        }
        // An action that was just undone is not repeated, unless it is the play's.
        let is_undone_action_ahead = self.undone_at == Some(self.history.here())
            && !self.narrator().is_play_ahead()
            && self.history.is_action_next();
        !is_undone_action_ahead
    }

    /// Lists the user's actions that going forward will replay. Returns `None` if only ticks lie ahead, or if the
    /// actions come from a play or from real servers.
    #[doc(hidden)]
    pub fn known_next_actions(&self) -> Option<String> {
        let is_users_path = !self.saved_run().is_some_and(|run| run.is_on_path())
            && !self.narrator().is_play_ahead()
            && !follow::is_replay(self.view());
        if !is_users_path || !self.replays_known_path() {
            return None;
        }
        let instructions = self.history.actions_ahead().filter_map(|record| record.what());
        let texts: Vec<_> = instructions
            .take(LISTED_ACTIONS_MAX)
            .map(|instruction| instruction_text(&instruction))
            .collect();
        if texts.is_empty() {
            return None;
        }
        Some(texts.join("; "))
    }

    /// Starts a new branch here, so that going forward replays nothing.
    pub fn fork(&mut self) {
        let branch = self.history.fork();
        let last_event = self.view().last_event();
        self.reports.feed.begin_branch(branch, last_event);
        self.reports.follow(&self.history);
    }

    /// Like [`Self::fork`], but a replay also ends here.
    pub(crate) fn cut_off_rest(&mut self) -> Result<(), TravelError> {
        self.fork();
        if self.saved_run().is_some_and(|run| run.is_on_path()) {
            self.prepare_narration(self.history.here())?;
        }
        Ok(())
    }

    /// The end of what lies ahead, including actions that were undone. Where an undone experiment and the rest of the
    /// open play both lie ahead, the play counts.
    pub(crate) fn end_of_path_ahead(&self) -> Moment {
        let here = self.history.here();
        let is_back_in_play = !self.replays_known_path() && self.has_own_play_ahead();
        let end = if is_back_in_play { here } else { self.history.end_of(here.branch) };
        // After an undo in a replay, the current branch is the undone experiment, but `n` goes on in the saved run.
        let saved_end = self
            .story
            .narrated_end()
            .filter(|_| self.saved_run().is_some_and(|run| run.is_on_path()));
        saved_end
            .filter(|it| it.steps > end.steps || !self.history.tree().passes(end.branch, *it))
            .unwrap_or(end)
    }

    /// Whether the rest of the user's own play lies ahead, and has not run yet. A lesson must not be given away.
    pub(crate) fn has_own_play_ahead(&self) -> bool {
        let narrator = self.narrator();
        narrator.can_continue()
            && !narrator.is_lesson()
            && self.play().is_some_and(|(open, _)| open.shipped.is_none())
            // `cut_off_rest` starts another branch.
            && self.story.current_play_moment().branch == self.history.here().branch
    }

    /// A copy that has gone through what lies ahead. Returns `None` if nothing does. The copy stops before the rest of a
    /// play if that fails, goes back or takes too long.
    pub(crate) fn copy_at_end_of_branch(&self) -> Result<Option<Self>, TravelError> {
        let (here, end) = (self.history.here(), self.end_of_path_ahead());
        if end.steps == here.steps && !self.has_own_play_ahead() {
            return Ok(None);
        }
        let mut copy = self.clone();
        copy.go_to(end)?;
        if copy.has_own_play_ahead() {
            let mut finished = copy.clone();
            finished.open_at(At::End);
            let has_finished = finished.continue_opening(UNPLAYED_STEPS_MAX) == Some(Ok(()));
            // A play that goes back ends on another branch.
            if has_finished && finished.history.has_passed(end) {
                copy = finished;
            }
        }
        Ok(Some(copy))
    }

    /// Goes forward by one tick, along the known path or by a new action.
    pub fn tick(&mut self) -> Result<(), TravelError> {
        self.go_forward(Stop::TickEnd, Action::Tick(1))
    }

    /// Goes forward by one event, along the known path or by a new action.
    pub fn step_forward(&mut self) -> Result<(), TravelError> {
        self.go_forward(Stop::Event, Action::Step(1))
    }

    /// Goes forward to the next message that a server receives, along the known path and then by new steps. If none
    /// arrives, no new step is taken. Returns the number of replies that were skipped because they change nothing.
    pub(crate) fn step_to_next_message(&mut self, server: NodeId) -> Result<u64, NoMessage> {
        if !self.replays_known_path() {
            return self.queue_steps_to_next_message(server);
        }
        let mut search = MessageSearch::new(server, &self.facts());
        self.history
            .visit_steps_ahead(STEPS_MAX, |moment, events| search.observe(moment, events))?;
        if let Some(destination) = search.destination {
            self.go_to(destination.position)?;
            return Ok(destination.skipped_replies);
        }
        let start = self.history.here();
        let end = self.history.end_of(start.branch);
        if end.steps - start.steps > STEPS_MAX {
            return Err(NoMessage::NoneWithinLimit(server));
        }
        self.go_to(end)?;
        let result = self.queue_steps_to_next_message(server);
        if result.is_err() && start != end {
            // The error describes the end of the path and may not apply at `start`, so return a less specific error.
            self.go_to(start)?;
            return Err(NoMessage::NoneLeft(server));
        }
        result
    }

    fn queue_steps_to_next_message(&mut self, server: NodeId) -> Result<u64, NoMessage> {
        // In an exercise, the user's first action starts the task. Start it now, so that steps are counted from there.
        if self.narrator().goal_ahead().is_some() {
            self.prepare_user_action();
        }
        let destination =
            next_message::count_steps(self.trial_copy(), self.chaos.clone(), server, STEPS_MAX)?;
        self.queue_action(Action::Step(destination.position));
        Ok(destination.skipped_replies)
    }

    /// Whether a server receives a message soon, if only time passes.
    pub(crate) fn has_next_message(&self, server: NodeId) -> bool {
        next_message::count_steps(self.trial_copy(), self.chaos.clone(), server, OFFER_STEPS_MAX)
            .is_ok()
    }

    /// Whether a milestone comes soon, if only time passes.
    pub(crate) fn has_next_milestone(&self) -> bool {
        self.count_steps_to_milestone(OFFER_STEPS_MAX).is_ok()
    }

    fn count_steps_to_milestone(&self, steps_max: u64) -> Result<u64, NoMilestone> {
        self.milestones().count_steps_to_next(self.trial_copy(), self.chaos.clone(), steps_max)
    }

    /// Goes forward to the next milestone: along the known path, then through the rest of the open play, and then by
    /// new steps. If there is none, no time passes.
    pub(crate) fn go_to_next_milestone(&mut self) -> Result<(), NoMilestone> {
        let start = self.history.here();
        if self.replays_known_path() {
            if let Some(steps) = self.milestone_after(start.steps) {
                return Ok(self.go_to_milestone(steps)?);
            }
            self.go_to_branch(start.branch)?;
        }
        let count = if follow::is_replay(self.view()) {
            Err(NoMilestone::NoneLeft)
        } else if self.narrator().can_continue() {
            self.player.opening = Some(Box::new(Opening::MilestoneAfter(start.steps)));
            return Ok(());
        } else {
            self.count_steps_to_milestone(STEPS_MAX)
        };
        if count.is_err() && !self.history.is_at(start) {
            self.go_to(start)?;
            return Err(NoMilestone::NoneLeft);
        }
        self.queue_action(Action::Step(count?));
        Ok(())
    }

    /// Goes back to the previous milestone, or from the first one to the start.
    pub(crate) fn go_to_previous_milestone(&mut self) -> Result<(), NoMilestone> {
        let here = self.history.here();
        let milestones = self.milestones().of_branch();
        let steps = match milestones.iter().rfind(|it| it.steps < here.steps) {
            Some(previous) => previous.steps,
            None if self.history.is_at_start() => return Err(NoMilestone::AtStart),
            None if self.feed().dropped_count() > 0 => return Err(NoMilestone::NotKept),
            None => 0,
        };
        Ok(self.go_to_milestone(steps)?)
    }

    pub(super) fn milestone_after(&self, steps: u64) -> Option<u64> {
        self.milestones().of_branch().iter().map(|it| it.steps).find(|later| *later > steps)
    }

    /// Goes to this step count, and shows the note that the user wrote there, if any.
    pub(super) fn go_to_milestone(&mut self, steps: u64) -> Result<(), TravelError> {
        self.go_to(Moment { steps, ..self.history.here() })?;
        let note = self.history.remarks().iter().rev().find_map(|(moment, remark)| match remark {
            Remark::Note(text) if self.history.is_at(*moment) => Some(text.clone()),
            _ => None,
        });
        if let Some(text) = note.filter(|_| !self.narrator().has_pages()) {
            self.reports.set_note(text, &self.history);
        }
        Ok(())
    }

    /// Makes the next steps quick to replay.
    pub(crate) fn prepare_steps_forward(&mut self) {
        self.history.prepare_steps_forward();
    }

    fn go_forward(&mut self, stop: Stop, action: Action) -> Result<(), TravelError> {
        if self.replays_known_path() {
            // Goes to the end of the path if `stop` does not occur on it.
            self.history.forward(stop)?;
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
        self.undone_at = Some(self.history.here());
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
        let branch = self.history.start_over();
        self.reports.feed.begin_branch(branch, EventId::default());
        self.reports.forget_alarms();
        self.update_after_travel();
        self.story.set_position(0);
    }

    /// Sets the run's limit on memory.
    pub fn set_bytes_max(&mut self, bytes: u64) {
        self.history.set_bytes_max(bytes);
    }

    /// Stops all work if the run has reached its memory limit. Then raises the limit by an eighth, so that the user can
    /// continue and is warned again later.
    #[doc(hidden)]
    pub fn stop_if_full(&mut self) -> Option<MemoryFull> {
        if !self.history.is_full() {
            return None;
        }
        self.stop();
        let bytes_max = self.history.bytes_max();
        self.history.set_bytes_max(bytes_max + bytes_max / 8);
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
        let path_end =
            if self.replays_known_path() { self.history.end_of(here.branch) } else { here };
        let play_position = self.story.position();
        let mark = ReturnMark { steps: here.steps, path_end, play_position };
        self.history.set_return_mark(Some(mark));
    }

    pub(crate) fn forget_return_mark(&mut self) {
        self.history.set_return_mark(None);
    }

    /// Whether [`Self::return_to_mark`] would change nothing.
    pub(crate) fn is_at_return_mark(&self) -> bool {
        let branch = self.history.here().branch;
        self.history.return_mark().is_some_and(|mark| {
            self.history.is_at(mark.moment())
                && self.story.position() == mark.play_position
                && self.history.branch_ending_at(self.path_end_after(mark)) == Some(branch)
        })
    }

    /// Goes to the marked moment and page. Whatever was done since the mark was made stays on other branches.
    pub(crate) fn return_to_mark(&mut self) -> Result<(), TravelError> {
        let mark = self.history.return_mark().ok_or(TravelError::NoSuchMoment)?;
        self.go_to(mark.moment())?;
        self.go_to_path(mark.steps, self.path_end_after(mark))?;
        self.story.return_to_position(mark.play_position, &self.history);
        self.recompute_story_exit();
        Ok(())
    }

    /// The last moment to replay after a return to the mark. The later steps of server processes are included, because
    /// they are not an experiment.
    fn path_end_after(&self, mark: ReturnMark) -> Moment {
        let is_after_mark = |end: &Moment| {
            end.steps >= mark.steps && self.history.tree().passes(end.branch, mark.moment())
        };
        self.end_of_servers_run().filter(is_after_mark).unwrap_or(mark.path_end)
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
        let outcome = go(&mut self.history)?;
        self.undone_at = None;
        self.update_after_travel();
        Ok(outcome)
    }

    /// Updates the feed, the play and the task after a move.
    fn update_after_travel(&mut self) {
        self.reports.follow(&self.history);
        if !self.is_in_task_with_solution() {
            self.story.follow(&self.history);
        }
        self.recompute_story_exit();
        self.record_goal_if_reached();
    }
}
