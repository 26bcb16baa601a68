//! Runs a play without a window: every statement in order, until one fails or the work budget is spent.
//!
//! It prints nothing, but reports to an [`Observer`].

use crate::sim::check::Violation;
use crate::sim::cluster::{ClusterEvent, ClusterView, EventBuffer, NoEffect, PlanStatus};
use crate::sim::play::condition::Condition;
use crate::sim::play::lesson::{task, waits_for_student};
use crate::sim::play::parse::SOLUTION_ADVICE;
use crate::sim::play::run::Run;
use crate::sim::play::script::{Failure, Script, ScriptStep};
use crate::sim::play::statement::{Instruction, Play, Question, SourcePosition, Statement};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The default budget of work, in node ticks and deliveries.
pub const BUDGET: u64 = 100_000_000;

/// Callbacks for what happens while a play runs.
pub trait Observer {
    /// The statement at this position begins.
    fn begins(&mut self, _position: SourcePosition) {}
    /// A step has produced these events.
    fn happened(&mut self, _events: &[ClusterEvent]) {}
    /// Like [`Self::happened`], but also passes the cluster after the step.
    fn stepped(&mut self, _events: &[ClusterEvent], _view: ClusterView<'_>) {}
    /// The events just reported caused a new violation.
    fn violated(&mut self, _violation: &Violation) {}
    /// The play has a text for the reader.
    fn note(&mut self, _position: SourcePosition, _text: &str) {}
    /// The play asks a question; the run does not wait for an answer.
    fn asked(&mut self, _position: SourcePosition, _question: &Question) {}
    /// The cluster has returned to this mark. Event ids continue from their value at the mark.
    fn went_back(&mut self, _position: SourcePosition, _mark: &str, _view: ClusterView<'_>) {}
    /// The current goal's condition holds for the first time.
    fn reached(&mut self) {}
    /// A statement, or part of it, had no effect.
    fn remark(&mut self, _position: SourcePosition, _reason: NoEffect) {}
    /// Called at the end with the first violation that the play did not expect, if any.
    fn unexpected(&mut self, _violation: &Violation) {}
}

#[derive(Clone, Copy, Debug, Default)]
pub struct NoObserver;

impl Observer for NoObserver {}

/// How a play ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// Every statement succeeded, and no invariant was violated unexpectedly.
    Held,
    /// The statement at this position failed.
    Failed { place: SourcePosition, failure: Failure },
    /// The budget of work was spent.
    OverBudget {
        place: SourcePosition,
        /// The work allowed, in node ticks and deliveries.
        budget: u64,
    },
}

/// Runs a play to its end or its first failure, and returns the final state.
pub fn run_play(play: &Play, budget: u64, observer: &mut dyn Observer) -> (Run, Verdict) {
    PlayRunner::new(play, budget, observer).run_to_verdict(play)
}

/// Like [`run_play`], but the message for a failed `expect` also quotes the statement, to help the play's author.
#[doc(hidden)]
pub fn run_play_quoting(play: &Play, budget: u64, observer: &mut dyn Observer) -> (Run, Verdict) {
    PlayRunner { quotes_expectations: true, ..PlayRunner::new(play, budget, observer) }
        .run_to_verdict(play)
}

enum StopReason {
    Failed(Failure),
    OverBudget,
}

impl<F: Into<Failure>> From<F> for StopReason {
    fn from(failure: F) -> Self {
        Self::Failed(failure.into())
    }
}

struct PlayRunner<'a> {
    run: Run,
    script: Script,
    /// A clone of the run for each mark that a `back` names; `None` until the mark is reached.
    mark_checkpoints: BTreeMap<Arc<str>, Option<Run>>,
    /// A clone of the run for each N in a `back step N`; `None` until step N is reached.
    step_checkpoints: BTreeMap<u64, Option<Run>>,
    steps_done: u64,
    /// The events that the observer has not seen yet.
    buffer: EventBuffer,
    /// The position of the current statement, or of the last one.
    position: SourcePosition,
    /// For each reported violation, the statement during which it happened.
    violation_positions: Vec<SourcePosition>,
    /// The violations on branches that a `back` abandoned, each with the position of its statement.
    abandoned_violations: Vec<(SourcePosition, Violation)>,
    /// The work done on those branches.
    abandoned_work: u64,
    goal: Option<OpenGoal>,
    budget: u64,
    quotes_expectations: bool,
    observer: &'a mut dyn Observer,
}

/// A goal whose model solution is running.
struct OpenGoal {
    condition: Condition,
    position: SourcePosition,
    /// The index of the solution's last statement.
    solution_last_index: usize,
    is_reached: bool,
}

impl<'a> PlayRunner<'a> {
    fn new(play: &Play, budget: u64, observer: &'a mut dyn Observer) -> Self {
        let mut mark_checkpoints = BTreeMap::new();
        let mut step_checkpoints = BTreeMap::new();
        for statement in &play.statements {
            if let Instruction::Back(name) = &statement.what {
                mark_checkpoints.insert(Arc::clone(name), None);
            } else if let Instruction::BackTo(steps) = statement.what {
                step_checkpoints.insert(steps, None);
            }
        }
        let mut runner = Self {
            run: Run::new(play.setup.clone()),
            script: Script::default(),
            mark_checkpoints,
            step_checkpoints,
            steps_done: 0,
            buffer: EventBuffer::default(),
            position: SourcePosition::START,
            violation_positions: Vec::new(),
            abandoned_violations: Vec::new(),
            abandoned_work: 0,
            goal: None,
            budget,
            quotes_expectations: false,
            observer,
        };
        runner.checkpoint_step();
        runner
    }

    fn run_to_verdict(mut self, play: &Play) -> (Run, Verdict) {
        let budget = self.budget;
        let result = self.run_statements(&play.statements).and_then(|()| self.finish());
        let verdict = match result {
            Ok(()) => Verdict::Held,
            Err(StopReason::Failed(failure)) => Verdict::Failed { place: self.position, failure },
            Err(StopReason::OverBudget) => Verdict::OverBudget { place: self.position, budget },
        };
        if let Some((_, violation)) = self.unexpected_violation() {
            self.observer.unexpected(&violation);
        }
        (self.run, verdict)
    }

    /// Runs all statements. Fails if a goal holds before its model solution starts, or if the solution does not reach
    /// it.
    fn run_statements(&mut self, statements: &[Statement]) -> Result<(), StopReason> {
        for (index, statement) in statements.iter().enumerate() {
            if waits_for_student(statements, index) {
                break;
            }
            self.run_statement(statement)?;
            // An exercise may come without a solution.
            if let Some(task) = task(statements, index)
                && !task.solution.is_empty()
            {
                self.goal = Some(OpenGoal {
                    condition: task.condition.clone(),
                    position: statement.place,
                    solution_last_index: task.solution.end - 1,
                    is_reached: false,
                });
            }
            if let Some(goal) = self.goal.take_if(|goal| goal.solution_last_index == index) {
                let is_line_continued = statements
                    .get(index + 1)
                    .is_some_and(|next| next.place.line == statement.place.line);
                self.check_reached(&goal, is_line_continued)?;
            }
        }
        Ok(())
    }

    /// At the end of a goal's model solution: fails unless the goal has been reached, or holds now.
    fn check_reached(
        &mut self,
        goal: &OpenGoal,
        is_line_continued: bool,
    ) -> Result<(), StopReason> {
        if !goal.is_reached
            && let Err(unmet) = self.run.evaluate(&goal.condition)
        {
            self.position = goal.position;
            let mut message = format!("the model solution does not reach this goal: {unmet}");
            if is_line_continued {
                message.extend(["; ", SOLUTION_ADVICE]);
            }
            return Err(Failure::Unmet(message).into());
        }
        self.script.name_violations(&goal.condition);
        Ok(())
    }

    fn run_statement(&mut self, statement: &Statement) -> Result<(), StopReason> {
        self.position = statement.place;
        self.observer.begins(self.position);
        if let Instruction::Chapter(_, title) = &statement.what {
            self.observer.note(self.position, title);
        }
        self.script.begin(statement, &self.run);
        loop {
            let step = self.script.next(&self.run).map_err(|failure| {
                if self.quotes_expectations { failure.quoting(statement) } else { failure }
            })?;
            match step {
                ScriptStep::Do { instruction, .. } => self.run_instruction(&instruction)?,
                ScriptStep::Tell(text) => match &statement.what {
                    Instruction::Ask(question) => self.observer.asked(self.position, question),
                    _ => self.observer.note(self.position, &text),
                },
                ScriptStep::Mark(name) => {
                    if let Some(checkpoint) = self.mark_checkpoints.get_mut(&name) {
                        *checkpoint = Some(self.run.clone());
                    }
                }
                ScriptStep::Back(name) => {
                    let checkpoint = self.mark_checkpoints.get(&name).cloned().flatten();
                    self.go_back(
                        &name,
                        checkpoint.expect("the parser allows `back` only to an earlier mark"),
                    );
                }
                ScriptStep::BackTo(steps) => {
                    let Some(Some(checkpoint)) = self.step_checkpoints.get(&steps).cloned() else {
                        let message = format!("the play has not run {steps} steps yet");
                        return Err(Failure::Unmet(message).into());
                    };
                    self.go_back(&format!("step {steps}"), checkpoint);
                }
                ScriptStep::Done => return Ok(()),
            }
        }
    }

    fn run_instruction(&mut self, instruction: &Instruction) -> Result<(), StopReason> {
        self.run.begin(instruction)?;
        let steps_before = self.steps_done;
        loop {
            let status = self.run.advance(&mut self.buffer);
            // An instruction without steps still counts as one.
            let is_first_advance = self.steps_done == steps_before;
            if status == Ok(PlanStatus::More) || is_first_advance {
                self.steps_done += 1;
                self.checkpoint_step();
            }
            self.notify_observer();
            self.update_goal();
            if status? == PlanStatus::Done {
                break;
            }
            let total_work = self.abandoned_work + self.run.view().work();
            if total_work > self.budget {
                return Err(StopReason::OverBudget);
            }
        }
        for reason in self.run.no_effect_reasons() {
            self.observer.remark(self.position, *reason);
        }
        Ok(())
    }

    /// Marks the open goal as reached once its condition holds, and tells the observer.
    fn update_goal(&mut self) {
        if let Some(goal) = &mut self.goal
            && !goal.is_reached
            && self.run.evaluate(&goal.condition).is_ok()
        {
            goal.is_reached = true;
            self.observer.reached();
        }
    }

    /// Saves a copy of the run if the play goes back to this step.
    fn checkpoint_step(&mut self) {
        if let Some(checkpoint) = self.step_checkpoints.get_mut(&self.steps_done) {
            *checkpoint = Some(self.run.clone());
        }
    }

    /// Returns to a checkpoint. Violations on the abandoned branch stay reported.
    fn go_back(&mut self, name: &str, checkpoint: Run) {
        let violations = self.run.checker().violations().iter().cloned();
        self.abandoned_violations.extend(self.violation_positions.drain(..).zip(violations));
        for violation in checkpoint.checker().violations() {
            // A violation from before the checkpoint keeps the position at which it was first reported.
            let report = self.abandoned_violations.iter().find(|(_, other)| other == violation);
            let position = report.map_or(self.position, |(position, _)| *position);
            self.violation_positions.push(position);
        }
        // The checkpoint includes the work up to it, so that part is not abandoned.
        let total_work = self.abandoned_work + self.run.view().work();
        self.abandoned_work = total_work - checkpoint.view().work();
        self.run = checkpoint;
        self.observer.went_back(self.position, name, self.run.view());
    }

    /// Returns the first violation that the play did not expect, with the position of the statement that caused it.
    fn unexpected_violation(&self) -> Option<(SourcePosition, Violation)> {
        let violations = self.run.checker().violations().iter().cloned();
        let on_this_branch = self.violation_positions.iter().copied().zip(violations);
        let mut all = self.abandoned_violations.iter().cloned().chain(on_this_branch);
        all.find(|(_, violation)| self.script.is_unexpected(violation))
    }

    /// Ends the current tick. An unexpected violation fails the statement during which it happened.
    fn finish(&mut self) -> Result<(), StopReason> {
        let result = self.run.finish_tick(&mut self.buffer);
        self.notify_observer();
        result?;
        let Some((position, violation)) = self.unexpected_violation() else {
            return Ok(());
        };
        self.position = position;
        Err(Failure::Broken(violation).into())
    }

    /// Passes the new events and violations to the observer.
    fn notify_observer(&mut self) {
        if !self.buffer.events.is_empty() {
            self.observer.happened(&self.buffer.events);
            self.observer.stepped(&self.buffer.events, self.run.view());
            self.buffer.clear();
        }
        let violations = self.run.checker().violations();
        let reported_count = self.violation_positions.len();
        for violation in &violations[reported_count..] {
            self.observer.violated(violation);
        }
        self.violation_positions.resize(violations.len(), self.position);
    }
}
