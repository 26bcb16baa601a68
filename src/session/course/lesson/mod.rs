//! Tracks a student's work in a lesson. [`Student`] is the state; `questions` and `tasks` read it, `commands` changes
//! it.
//!
//! [`crate::sim::play::lesson`] pairs questions with their answers, and goals with their hints and solutions.

mod commands;
mod questions;
mod tasks;

pub use questions::last_sentence;
pub(crate) use tasks::Attempt;
pub use tasks::{ClaimVerdict, TaskState};

use crate::sim::history::{History, Moment};
use std::collections::{BTreeMap, BTreeSet};

/// A student's guesses, hints and claims in the open play.
#[derive(Clone, Debug, Default)]
pub struct Student {
    /// The guesses at each question, by the question's index.
    guesses: BTreeMap<usize, Guesses>,
    /// The index of an `answer` statement. The student has read the reply to their wrong guess, which precedes it.
    reply_read: Option<usize>,
    /// The indexes of the `answer` statements that a link has led past, until the student sees them.
    pub(in crate::session) unseen_answers: BTreeSet<usize>,
    /// How many hints are shown for each goal, by its index.
    hints: BTreeMap<usize, usize>,
    /// Each time that a goal was reached, on any branch, oldest first.
    successes: Vec<Solution>,
    /// Set when the text after a task is shown with the student's cluster instead of the model solution's: the text's
    /// index, and the moment at which it was shown.
    text_after_task: Option<(usize, Moment)>,
    /// The verdict on each goal that the student called impossible, by its index.
    claims: BTreeMap<usize, ClaimVerdict>,
}

/// A student's steps in one task.
#[derive(Clone, Copy, Debug)]
pub(in crate::session) struct TaskSteps {
    pub(in crate::session) goal: usize,
    /// The step count at which the task began, on the path to `end`.
    pub(in crate::session) start: u64,
    pub(in crate::session) end: Moment,
    pub(in crate::session) is_solved: bool,
}

/// A student's steps in a task, with those in the earlier tasks that it continues from.
#[derive(Clone, Debug)]
pub(in crate::session) struct Solution {
    pub(in crate::session) earlier: Vec<TaskSteps>,
    pub(in crate::session) last: TaskSteps,
}

/// A student's zero-based choices at one question.
#[derive(Clone, Copy, Debug)]
pub(in crate::session) struct Guesses {
    /// The guess that is scored. It is `None` if the student had already seen the answer.
    pub(in crate::session) first: Option<usize>,
    /// The guess that the pages reply to.
    pub(in crate::session) last: usize,
}

impl Student {
    pub(in crate::session) fn guesses(&self) -> &BTreeMap<usize, Guesses> {
        &self.guesses
    }

    pub(in crate::session) fn reply_read(&self) -> Option<usize> {
        self.reply_read
    }

    pub(in crate::session) fn mark_reply_read(&mut self, answer: usize) {
        self.reply_read = Some(answer);
    }

    /// Marks the reply to a wrong guess as unread, so that it is shown again.
    pub(in crate::session) fn forget_reply(&mut self) {
        self.reply_read = None;
    }

    fn claim_about(&self, goal: usize) -> Option<&ClaimVerdict> {
        self.claims.get(&goal)
    }

    pub(in crate::session) fn has_claimed_rightly(&self, goal: usize) -> bool {
        matches!(self.claim_about(goal), Some(ClaimVerdict::Right { .. }))
    }

    /// The index of the text after a task, while that text is shown with the student's own cluster.
    pub(in crate::session) fn text_after_task(&self, history: &History) -> Option<usize> {
        let (index, moment) = self.text_after_task?;
        history.is_at(moment).then_some(index)
    }

    pub(in crate::session) fn hide_text_after_task(&mut self) {
        self.text_after_task = None;
    }
}
