//! Interpreter of the play language, shared by the window and headless runs.
//!
//! A [`Script`] is given a statement, and then yields a [`ScriptStep`] on each call: an instruction to execute, or a
//! text to show. It reads the run but never changes it, so the caller decides how to execute: the window records
//! instructions in its history, while a plain [`crate::sim::play::run::Run`] just executes them.
//!
//! A statement that takes several calls keeps its intermediate state in `StatementState`, which [`Script::next`] handles.

use super::condition::Condition;
use super::evaluate;
use super::observations::Observations;
use super::parse_error::escape_and_truncate;
use super::print::statement_text;
use super::run::Run;
use super::statement::{Instruction, Statement};
use crate::raft::node::event::words::ticks;
use crate::sim::check::{Invariant, Violation};
use crate::sim::cluster::{Action, ActionError, ClusterEvent, EventBuffer, PlanStatus};
use std::sync::Arc;
use thiserror::Error;

/// The current statement, and the state carried over from earlier ones.
#[derive(Clone, Debug, Default)]
pub struct Script {
    state: StatementState,
    /// The invariants whose violation the play has expected.
    expected_violations: Vec<Invariant>,
    /// Separate observations for an `until` that ignores earlier events. The run's own observations cannot be cleared
    /// instead, because `expect` and goals still need those events.
    until_observations: Option<Observations>,
}

/// The unfinished part of a statement.
#[derive(Clone, Debug, Default)]
enum StatementState {
    NotStarted(Instruction),
    /// Ticking until the condition holds, for at most `max` ticks in all.
    Until {
        condition: Condition,
        max: u64,
        ticks_left: u64,
    },
    /// The counters and events seen have been reset; the task's text is still to be shown.
    Goal(Condition, Arc<str>),
    #[default]
    Finished,
}

/// The next thing that a statement requires of the caller.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ScriptStep {
    /// Execute this on the run, to completion: an action, or an update of its observers.
    Do {
        instruction: Instruction,
        /// Whether one undo reverts this instruction together with the statement's previous one.
        joined: bool,
    },
    /// Show this text to the student.
    Tell(Arc<str>),
    /// Give this name to the current moment.
    Mark(Arc<str>),
    /// Return the run to its state at the latest mark of this name.
    Back(Arc<str>),
    /// Return the run to its state after this many simulation steps, counted from the play's first statement.
    BackTo(u64),
    Done,
}

/// The reason that a statement failed.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum Failure {
    #[error(transparent)]
    Action(#[from] ActionError),
    /// An expectation failed; this describes the actual state.
    #[error("{0}")]
    Unmet(String),
    /// An invariant was violated unexpectedly.
    #[error("{}", .0.sentence())]
    Broken(Violation),
    #[error("the same steps led to a different run: this is a bug in Granary")]
    Diverged,
    /// An `until` timed out after `max` ticks; `unmet` describes the actual state.
    #[error("gave up after {}: {unmet}", ticks(*.max))]
    NotWithin { max: u64, unmet: String },
}

impl Failure {
    /// Appends the statement's text to the message of a failed `expect`. Without it, the reader may not see why the
    /// state is wrong.
    pub(crate) fn quoting(self, statement: &Statement) -> Self {
        const QUOTED_CHARS_MAX: usize = 120;
        match (self, &statement.what) {
            (Self::Unmet(actual), Instruction::Expect(_) | Instruction::Only(..)) => {
                let quoted = escape_and_truncate(&statement_text(statement), QUOTED_CHARS_MAX);
                Self::Unmet(format!("{actual}, so `{quoted}` fails"))
            }
            (failure, _) => failure,
        }
    }
}

impl Script {
    /// Starts a statement. A `broken:` statement is skipped while all rules are on, and a `whole:` statement while any
    /// is off.
    pub fn begin(&mut self, statement: &Statement, run: &Run) {
        self.state = match statement.what.under(run.view().rules()) {
            Some(instruction) => StatementState::NotStarted(instruction.clone()),
            None => StatementState::Finished,
        };
        self.until_observations = None;
    }

    /// Makes an `until` that has just begun ignore earlier events. It then sees only the events that are passed to
    /// [`Self::observe`].
    pub(crate) fn ignore_earlier_events(&mut self, run: &Run) {
        if let StatementState::NotStarted(Instruction::Until { .. }) = self.state {
            self.until_observations.insert(run.observations().clone()).forget_events();
        }
    }

    pub(crate) fn observe(&mut self, events: &[ClusterEvent]) {
        if let Some(until_observations) = &mut self.until_observations {
            until_observations.observe(events);
        }
    }

    /// Returns the next thing that the caller must do for the statement. The caller must have completed the previous
    /// one.
    pub fn next(&mut self, run: &Run) -> Result<ScriptStep, Failure> {
        match std::mem::take(&mut self.state) {
            StatementState::NotStarted(instruction) => self.begin_instruction(instruction, run),
            StatementState::Until { condition, max, ticks_left } => {
                self.continue_until(condition, max, ticks_left, run)
            }
            StatementState::Goal(condition, _) if run.evaluate(&condition).is_ok() => {
                Err(Failure::Unmet("the goal is reached before anything is done".to_owned()))
            }
            StatementState::Goal(_, text) => Ok(ScriptStep::Tell(text)),
            StatementState::Finished => Ok(ScriptStep::Done),
        }
    }

    fn begin_instruction(
        &mut self,
        instruction: Instruction,
        run: &Run,
    ) -> Result<ScriptStep, Failure> {
        let execute = |instruction| Ok(ScriptStep::Do { instruction, joined: false });
        match instruction {
            Instruction::Act { .. } | Instruction::ResetCounters => execute(instruction),
            Instruction::Expect(condition) => {
                run.evaluate(&condition).map_err(|unmet| Failure::Unmet(unmet.to_string()))?;
                self.name_violations(&condition);
                // Clear the events seen, so that they do not match a second time.
                if condition.asks_for_event() {
                    return execute(Instruction::Expect(condition));
                }
                Ok(ScriptStep::Done)
            }
            Instruction::Until { condition, max } if run.view().is_mid_tick() => {
                self.state = StatementState::Until { condition, max, ticks_left: max };
                // Zero ticks finish the tick in progress.
                execute(Instruction::act(Action::Tick(0)))
            }
            Instruction::Until { condition, max } => self.continue_until(condition, max, max, run),
            Instruction::Note(text) | Instruction::Answer(text) => Ok(ScriptStep::Tell(text.words)),
            Instruction::Ask(question) => Ok(ScriptStep::Tell(Arc::clone(&question.text))),
            Instruction::Goal(ref condition, ref text) => {
                self.state = StatementState::Goal(condition.clone(), Arc::clone(&text.words));
                execute(instruction)
            }
            Instruction::Solve(solution) => self.begin_instruction(*solution, run),
            Instruction::Back(name) => Ok(ScriptStep::Back(name)),
            Instruction::BackTo(steps) => Ok(ScriptStep::BackTo(steps)),
            Instruction::Mark(name) => Ok(ScriptStep::Mark(name)),
            Instruction::Only(..)
            | Instruction::Allow(_)
            | Instruction::Need(..)
            | Instruction::Hint(_)
            | Instruction::Be(_)
            | Instruction::Chapter(..) => Ok(ScriptStep::Done),
        }
    }

    /// Checks the condition of an `until`, and asks for another tick if it does not hold.
    fn continue_until(
        &mut self,
        condition: Condition,
        max: u64,
        ticks_left: u64,
        run: &Run,
    ) -> Result<ScriptStep, Failure> {
        let observations = self.until_observations.as_ref().unwrap_or(run.observations());
        let Err(unmet) = evaluate::holds(&condition, run.view(), observations, run.checker())
        else {
            self.name_violations(&condition);
            return Ok(ScriptStep::Done);
        };
        if ticks_left == 0 {
            return Err(Failure::NotWithin { max, unmet: unmet.to_string() });
        }
        self.state = StatementState::Until { condition, max, ticks_left: ticks_left - 1 };
        let is_first_tick = ticks_left == max;
        Ok(ScriptStep::Do {
            instruction: Instruction::act(Action::Tick(1)),
            joined: !is_first_tick,
        })
    }

    /// Performs the statement's next step on a run without history. Texts, marks and `back` are ignored.
    pub fn advance(
        &mut self,
        run: &mut Run,
        events: &mut EventBuffer,
    ) -> Result<PlanStatus, Failure> {
        while run.advance(events)? == PlanStatus::Done {
            match self.next(run)? {
                ScriptStep::Do { instruction, .. } => run.begin(&instruction)?,
                ScriptStep::Tell(_)
                | ScriptStep::Mark(_)
                | ScriptStep::Back(_)
                | ScriptStep::BackTo(_) => {}
                ScriptStep::Done => return Ok(PlanStatus::Done),
            }
        }
        Ok(PlanStatus::More)
    }

    /// Marks the violations in a condition as expected. Call it when an expectation has held or a goal is reached.
    pub fn name_violations(&mut self, condition: &Condition) {
        for part in condition.parts() {
            if let Condition::Violation { invariant, is: true } = part
                && !self.expected_violations.contains(invariant)
            {
                self.expected_violations.push(*invariant);
            }
        }
    }

    /// Whether the play has not expected this violation: see [`Self::name_violations`].
    pub fn is_unexpected(&self, violation: &Violation) -> bool {
        !self.expected_violations.contains(&violation.invariant)
    }
}
