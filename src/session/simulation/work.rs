//! Runs the pending statements, one step at a time, and returns their outcomes.

use super::Simulation;
use crate::raft::ids::NodeId;
use crate::session::parts::finding::SearchResult;
use crate::session::parts::player::{PlaybackLimit, QueuedStatement};
use crate::sim::check::Violation;
use crate::sim::cluster::{NoEffect, PlanStatus};
use crate::sim::history::Remark;
use crate::sim::play::script::{Failure, ScriptStep};
use crate::sim::play::statement::{Instruction, Statement};
use std::sync::Arc;

/// The outcome of a statement, for the user who asked for it.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum StatementOutcome {
    Done,
    /// The statement had no effect, for these reasons.
    Idle(Vec<NoEffect>),
    /// The statement shows this text.
    Note(Arc<str>),
    /// The user role-plays this server from now on. `None` ends the role play.
    Be(Option<NodeId>),
    /// The condition of this `expect` or `until` holds.
    Holds(Statement),
    /// New violations. Automatic ticks have stopped at this step; requested work continues with the next call of
    /// [`Simulation::work`].
    Broken(Vec<Violation>),
    /// The open play has run to its end.
    PlayEnded,
    /// The goal of a task was reached just now.
    Reached,
    /// A search ended, and the path that it found is queued.
    SearchEnded(SearchResult),
    /// The statement failed, and the rest of the queue was dropped.
    Failed {
        statement: Statement,
        failure: Failure,
    },
}

impl Simulation {
    /// Whether any work is pending.
    pub fn is_busy(&self) -> bool {
        self.is_opening() || self.player.is_busy()
    }

    /// Whether the pending work is more than automatic ticks.
    #[doc(hidden)]
    pub fn has_requested_work(&self) -> bool {
        self.is_opening() || self.player.has_requested_work()
    }

    /// Drops the pending work. Returns whether there was any.
    pub fn stop(&mut self) -> bool {
        self.finish_tick();
        self.history.stop();
        let was_opening = self.opening.take().is_some();
        self.player.drop_all() || was_opening
    }

    /// Drops the pending statements at this step, even within a tick.
    pub(in crate::session) fn stop_within_tick(&mut self) {
        self.history.stop();
        self.player.drop_statements();
    }

    /// Finishes the current tick, because a saved `tick` statement could not reproduce a stop in the middle of one.
    fn finish_tick(&mut self) {
        let violations_before = self.violations().len();
        while self.history.is_passing_time() && self.view().is_mid_tick() {
            let is_hidden_setup = false;
            // A failure has already ended the instruction.
            let _ = self.step(is_hidden_setup);
        }
        if self.violations().len() > violations_before {
            // None of the new violations has been taken, so none has to be put back.
            self.alarms.postpone(&[]);
        }
    }

    /// Runs at most `steps` steps of the pending work, and returns at the first outcome: a statement has ended, an
    /// invariant is violated, a goal is reached. Returns `None` if the steps run out or no work is pending.
    pub fn work(&mut self, steps: usize) -> Option<StatementOutcome> {
        if self.is_opening() {
            return self.work_on_opening(steps);
        }
        if self.chaos.is_none() || !self.player.is_running() {
            return self.work_without_chaos(steps);
        }
        for _ in 0..steps {
            self.let_chaos_act();
            let outcome = self.work_without_chaos(1);
            if outcome.is_some() || !self.player.is_running() {
                return outcome;
            }
        }
        None
    }

    /// Like [`Self::work`], but chaos gets no turn. Recorded statements must run as they did then.
    pub(super) fn work_without_chaos(&mut self, steps: usize) -> Option<StatementOutcome> {
        if self.player.search().is_some() && !self.player.is_running() {
            return self.continue_search(steps);
        }
        for _ in 0..steps {
            let outcome = if let Some(current) = self.player.take_current() {
                self.advance_statement(current)
            } else if let Some(queued) = self.player.begin_queued(&mut self.history) {
                self.advance_statement(queued)
            } else if self.player.playback().is_some() {
                let has_next = self.queue_next_statement();
                if has_next {
                    continue;
                }
                self.player.set_playback(None);
                return Some(StatementOutcome::PlayEnded);
            } else {
                return None;
            };
            let Some(outcome) = outcome else { continue };
            let should_report = self.stop_playback_at(&outcome);
            if should_report {
                return Some(outcome);
            }
        }
        None
    }

    /// Stops a running play if `outcome` is a failure, or the text that the play was running to. Returns whether to
    /// report the outcome. If no play is running, every outcome is reported.
    fn stop_playback_at(&mut self, outcome: &StatementOutcome) -> bool {
        let Some(playback) = self.player.playback() else {
            return true;
        };
        let should_stop = match outcome {
            StatementOutcome::Note(_) => playback == PlaybackLimit::Text,
            StatementOutcome::Failed { .. } => true,
            // A violation that the play's own texts describe is not reported separately.
            StatementOutcome::Broken(violations) => {
                return !self.narrator().expects_violations(violations);
            }
            _ => false,
        };
        if should_stop {
            self.player.set_playback(None);
        }
        should_stop
    }

    /// Runs all pending work, and returns only the last outcome, so look at [`Self::violations`] afterwards. This includes
    /// an opening, but only [`Self::finish_opening`] reports all of its errors.
    pub fn run_until_idle(&mut self) -> Option<StatementOutcome> {
        let mut last = None;
        while self.is_busy() {
            if let Some(outcome) = self.work(usize::MAX) {
                last = Some(outcome);
            }
        }
        last
    }

    /// Advances a statement by one step.
    fn advance_statement(&mut self, queued: QueuedStatement) -> Option<StatementOutcome> {
        let violations_before = self.violations().len();
        let status = if self.history.is_busy() {
            self.step(queued.is_hidden_setup)
        } else {
            self.begin_next_instruction(&queued)
        };
        let has_ended = !matches!(status, Ok(PlanStatus::More));
        if has_ended && let Some(position) = queued.play_position {
            self.advance_play(position);
            self.record_goal_if_reached();
        }
        match status {
            Ok(PlanStatus::More) => {
                let is_auto_tick = queued.is_auto_tick;
                self.player.put_back(queued);
                let outcome = self.check_after_step(violations_before);
                if outcome.is_some() && is_auto_tick {
                    self.stop_within_tick();
                }
                outcome
            }
            Ok(PlanStatus::Done) => Some(self.outcome_of(queued)),
            Err(failure) => {
                self.player.clear_queue();
                Some(StatementOutcome::Failed { statement: queued.statement, failure })
            }
        }
    }

    /// Reports the violations of the last step, or else that it reached the goal of a task.
    fn check_after_step(&mut self, violations_before: usize) -> Option<StatementOutcome> {
        let mut alarm = None;
        if self.violations().len() > violations_before {
            alarm = self.take_new_violations();
        }
        // Checked even after an alarm, since this call records when the goal was reached.
        let has_reached_goal = self.record_goal_if_reached();
        if alarm.is_none() && has_reached_goal {
            return Some(StatementOutcome::Reached);
        }
        alarm
    }

    fn begin_next_instruction(&mut self, queued: &QueuedStatement) -> Result<PlanStatus, Failure> {
        if let Some(rest) = self.player.end_interruption() {
            self.history.begin_action();
            let undo_with_previous = true;
            return self
                .player
                .begin_instruction(&mut self.history, Instruction::act(rest), undo_with_previous)
                .map(|()| PlanStatus::More);
        }
        let step = match self.player.next_script_step(self.history.current_run()) {
            // A student who solves one task may reach the next goal on the way.
            Err(_) if queued.statement.what.is_goal() && self.follows_own_solution() => {
                ScriptStep::Done
            }
            step => step?,
        };
        match step {
            ScriptStep::Do { instruction, joined } => {
                self.player.begin_instruction(
                    &mut self.history,
                    instruction,
                    joined || queued.undo_with_previous,
                )?;
                if queued.is_hidden_setup {
                    self.history.take_over();
                }
            }
            ScriptStep::Tell(text) => self.record_note(text, queued.play_position.is_some()),
            ScriptStep::Mark(name) => self.mark(&name),
            ScriptStep::Back(name) => self.back_to_mark(&name)?,
            ScriptStep::BackTo(steps) => self.back_to_step(steps)?,
            ScriptStep::Done => return Ok(PlanStatus::Done),
        }
        Ok(PlanStatus::More)
    }

    fn record_note(&mut self, text: Arc<str>, is_from_play: bool) {
        // Kept in the history, so that it is shown again after going back.
        self.history.remark(Remark::Note(Arc::clone(&text)));
        if !is_from_play {
            self.playhead.set_note(text, &self.history);
        }
    }

    /// Runs one step of the current instruction. With `is_hidden_setup`, its events stay out of the feed.
    fn step(&mut self, is_hidden_setup: bool) -> Result<PlanStatus, Failure> {
        let status = self.history.step(is_hidden_setup);
        let events = self.history.step_events();
        self.player.observe(events);
        if let Some(interruption) = self.player.interruption() {
            self.history.attribute_to_chaos(interruption.previous_event);
            if let Some(chaos) = &mut self.chaos {
                chaos.set_report(interruption.report.clone(), self.history.here());
            }
        }
        // Even if this instruction is done, the statement may have another. `begin_next_instruction` decides that.
        status.map(|_| PlanStatus::More)
    }

    /// The outcome of a statement that has ended without a failure.
    fn outcome_of(&self, queued: QueuedStatement) -> StatementOutcome {
        let no_effect_reasons = self.history.current_run().no_effect_reasons();
        if let Some(text) = queued.statement.what.words() {
            return StatementOutcome::Note(Arc::clone(text));
        }
        match &queued.statement.what {
            Instruction::Expect(_) | Instruction::Until { .. } => {
                StatementOutcome::Holds(queued.statement)
            }
            Instruction::Act { .. } if !queued.is_auto_tick && !no_effect_reasons.is_empty() => {
                StatementOutcome::Idle(no_effect_reasons.to_vec())
            }
            Instruction::Be(server) => StatementOutcome::Be(*server),
            _ => StatementOutcome::Done,
        }
    }
}
