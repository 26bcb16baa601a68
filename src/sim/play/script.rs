//! What statements mean: the one interpreter of the play language, for a window and without it.
//!
//! A [`Script`] is given a statement and then says, each time that it is asked, what comes [`Next`]: an instruction to
//! be carried out, a text to be told. It looks at the run and changes nothing in it, so whoever asks decides how things
//! are done: a window records them in its history, [`crate::play::run::Run`] alone just does them.
//!
//! To give a new statement its meaning, add what is left of it to `Rest` and say in [`Script::next`] how it goes on.

use super::condition::Condition;
use super::run::Run;
use super::statement::{Instruction, Statement};
use crate::check::{Invariant, Violation};
use crate::cluster::{Action, ActionError, Happenings, Progress};
use crate::node::event::words::ticks;
use std::sync::Arc;
use thiserror::Error;

/// The statement under way, and what must be remembered of those before it.
#[derive(Clone, Debug, Default)]
pub struct Script {
    rest: Rest,
    /// What was broken, and an expectation that held has named it.
    named: Vec<Invariant>,
}

/// What is left of a statement.
#[derive(Clone, Debug, Default)]
enum Rest {
    Whole(Instruction),
    /// Whole ticks until something holds: how many more may pass.
    Until {
        condition: Condition,
        max: u64,
        left: u64,
    },
    /// What is asked for and counted begins anew; the task is still to be told.
    Goal(Condition, Arc<str>),
    #[default]
    Nothing,
}

/// What a statement asks for next.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Next {
    /// This is to be carried out on the run, wholly: an action, or what only its observers take note of.
    Do {
        instruction: Instruction,
        /// It is one with what the statement did before: both are undone together.
        joined: bool,
    },
    Tell(Arc<str>),
    Mark(Arc<str>),
    /// The run is again as it was at the latest mark of that name.
    Back(Arc<str>),
    /// The run is again as it was after this many steps of the text.
    BackTo(u64),
    Done,
}

#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum Failure {
    #[error(transparent)]
    Action(#[from] ActionError),
    /// What was expected does not hold: what was found instead.
    #[error("{0}")]
    Unmet(String),
    /// An invariant was broken, and nothing had said that it would be.
    #[error("{}", .0.sentence())]
    Broken(Violation),
    #[error("the same steps led to a different run: this is a bug in Granary")]
    Diverged,
    /// What was waited for did not come within this many ticks; `unmet`: how it stands instead.
    #[error("gave up after {}: {unmet}", ticks(*.max))]
    NotWithin { max: u64, unmet: String },
}

impl Script {
    /// Takes up a statement. Of what belongs to the other half of a rule's play, nothing is done.
    pub fn begin(&mut self, statement: &Statement, run: &Run) {
        let instruction = statement.what.under(run.view().rules());
        self.rest = instruction.cloned().map_or(Rest::Nothing, Rest::Whole);
    }

    /// What the statement asks for next, once all that it asked for before is done.
    pub fn next(&mut self, run: &Run) -> Result<Next, Failure> {
        match std::mem::take(&mut self.rest) {
            Rest::Whole(instruction) => self.begin_instruction(instruction, run),
            Rest::Until { condition, max, left } => self.wait(condition, max, left, run),
            Rest::Goal(condition, _) if run.judge(&condition).is_ok() => {
                Err(Failure::Unmet("the goal is reached before anything is done".to_owned()))
            }
            Rest::Goal(_, text) => Ok(Next::Tell(text)),
            Rest::Nothing => Ok(Next::Done),
        }
    }

    fn begin_instruction(&mut self, instruction: Instruction, run: &Run) -> Result<Next, Failure> {
        let this = |instruction| Ok(Next::Do { instruction, joined: false });
        match instruction {
            Instruction::Act { .. } | Instruction::ResetCounters => this(instruction),
            Instruction::Expect(condition) => {
                run.judge(&condition).map_err(|unmet| Failure::Unmet(unmet.to_string()))?;
                self.name_violations(&condition);
                // What was asked for is not found a second time.
                if condition.asks_for_event() {
                    return this(Instruction::Expect(condition));
                }
                Ok(Next::Done)
            }
            Instruction::Until { condition, max } if run.view().is_mid_tick() => {
                self.rest = Rest::Until { condition, max, left: max };
                this(Instruction::act(Action::Tick(0)))
            }
            Instruction::Until { condition, max } => self.wait(condition, max, max, run),
            Instruction::Note(text) | Instruction::Answer(text) => Ok(Next::Tell(text.words)),
            Instruction::Ask(question) => Ok(Next::Tell(Arc::clone(&question.text))),
            Instruction::Goal(ref condition, ref text) => {
                self.rest = Rest::Goal(condition.clone(), Arc::clone(&text.words));
                this(instruction)
            }
            Instruction::Solve(what) => self.begin_instruction(*what, run),
            Instruction::Back(name) => Ok(Next::Back(name)),
            Instruction::BackTo(steps) => Ok(Next::BackTo(steps)),
            Instruction::Mark(name) => Ok(Next::Mark(name)),
            Instruction::Only(..)
            | Instruction::Allow(_)
            | Instruction::Need(..)
            | Instruction::Hint(_)
            | Instruction::Be(_)
            | Instruction::Chapter(..) => Ok(Next::Done),
        }
    }

    /// Looks whether what is waited for has come; another tick if not.
    fn wait(
        &mut self,
        condition: Condition,
        max: u64,
        left: u64,
        run: &Run,
    ) -> Result<Next, Failure> {
        let Err(unmet) = run.judge(&condition) else {
            self.name_violations(&condition);
            return Ok(Next::Done);
        };
        if left == 0 {
            return Err(Failure::NotWithin { max, unmet: unmet.to_string() });
        }
        self.rest = Rest::Until { condition, max, left: left - 1 };
        Ok(Next::Do { instruction: Instruction::act(Action::Tick(1)), joined: left < max })
    }

    /// Does the next step of the statement on a run that has no history. What it tells is not heard.
    pub fn advance(
        &mut self,
        run: &mut Run,
        happened: &mut Happenings,
    ) -> Result<Progress, Failure> {
        while run.advance(happened)? == Progress::Done {
            match self.next(run)? {
                Next::Do { instruction, .. } => run.begin(&instruction)?,
                Next::Tell(_) | Next::Mark(_) | Next::Back(_) | Next::BackTo(_) => {}
                Next::Done => return Ok(Progress::Done),
            }
        }
        Ok(Progress::More)
    }

    /// An expectation has held, or a goal was reached: if it was that something is broken, that is no surprise any
    /// more.
    pub fn name_violations(&mut self, condition: &Condition) {
        for part in condition.parts() {
            if let Condition::Violation { invariant, is: true } = part
                && !self.named.contains(invariant)
            {
                self.named.push(*invariant);
            }
        }
    }

    /// Whether no expectation that held has named what was broken here.
    pub fn is_unexpected(&self, violation: &Violation) -> bool {
        !self.named.contains(&violation.invariant)
    }
}
