//! Records a student's work in a lesson: guesses, hints, solutions and claims.
//!
//! [`crate::sim::play::lesson`] pairs questions with their answers, and goals with their hints and solutions.

use super::finding::SearchResult;
use super::playhead::Playhead;
use crate::sim::cluster::Action;
use crate::sim::history::{History, Moment};
use std::collections::{BTreeMap, BTreeSet};

/// A student's guesses, hints and claims in the open play.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Student {
    /// The guesses at each question, by the question's index.
    guesses: BTreeMap<usize, Guesses>,
    /// The index of an `answer` statement. The student has read the reply to their wrong guess, which precedes it.
    reply_read: Option<usize>,
    /// The indexes of the `answer` statements that a link or `--at` has led past, until the student sees them.
    unseen_answers: BTreeSet<usize>,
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
    pub goal: usize,
    /// The step count at which the task began, on the path to `end`.
    pub start: u64,
    pub end: Moment,
    pub is_solved: bool,
}

/// A student's steps in a task, with those in the earlier tasks that it continues from.
#[derive(Clone, Debug)]
pub(in crate::session) struct Solution {
    pub earlier: Vec<TaskSteps>,
    pub last: TaskSteps,
}

/// A student's zero-based choices at one question.
#[derive(Clone, Copy, Debug)]
pub(in crate::session) struct Guesses {
    /// The guess that is scored. It is `None` if the student had already seen the answer.
    pub first: Option<usize>,
    /// The guess that the pages reply to.
    pub last: usize,
}

/// The verdict on a student's claim that a task is impossible.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ClaimVerdict {
    /// No solution comes with the task, so the teacher decides.
    Noted,
    /// It can be done, in this many actions.
    Wrong(usize),
    /// The goal can only be reached by switching a rule off.
    Right {
        /// The search that found no path.
        sought: SearchResult,
        /// The action of the model solution that switches the rule off.
        first: Action,
        /// How many actions the model solution takes after `first`.
        then: usize,
    },
}

impl Student {
    pub fn guesses(&self) -> &BTreeMap<usize, Guesses> {
        &self.guesses
    }

    /// Replaces the guesses at a question. Returns `false` if the question has no such choices.
    pub fn set_guesses(&mut self, playhead: &Playhead, question: usize, guesses: Guesses) -> bool {
        let count = playhead.question(question).map_or(0, |question| question.choices.len());
        let is_valid = guesses.last < count && guesses.first.is_none_or(|first| first < count);
        if is_valid {
            self.guesses.insert(question, guesses);
        }
        is_valid
    }

    pub fn unseen_answers(&self) -> &BTreeSet<usize> {
        &self.unseen_answers
    }

    pub fn set_unseen_answers(&mut self, answers: BTreeSet<usize>) {
        self.unseen_answers = answers;
    }

    pub fn mark_answer_unseen(&mut self, answer: usize) {
        self.unseen_answers.insert(answer);
    }

    pub fn mark_text_seen(&mut self, text: usize) {
        self.unseen_answers.remove(&text);
    }

    pub fn shown_hint_count(&self, goal: usize) -> usize {
        self.hints.get(&goal).copied().unwrap_or(0)
    }

    pub fn show_next_hint(&mut self, goal: usize) {
        *self.hints.entry(goal).or_default() += 1;
    }

    pub fn successes(&self) -> &[Solution] {
        &self.successes
    }

    /// Records that these steps have reached their goal.
    pub fn record_success(&mut self, mut success: Solution) {
        success.last.is_solved = true;
        self.successes.push(success);
        self.claims.retain(|_, claim| !matches!(claim, ClaimVerdict::Wrong(_)));
    }

    /// Each time that a task was solved, newest first. Each ends with the action that reached the goal, because a partial
    /// `settle` would be saved and counted as many actions.
    pub fn solutions(&self, history: &History) -> impl Iterator<Item = Solution> {
        self.successes.iter().rev().cloned().map(|mut solution| {
            let end = &mut solution.last.end;
            *end = Moment {
                steps: history.tree().before(*end).map_or(end.steps, |action| action.end),
                ..*end
            };
            solution
        })
    }

    pub fn reply_read(&self) -> Option<usize> {
        self.reply_read
    }

    pub fn mark_reply_read(&mut self, answer: usize) {
        self.reply_read = Some(answer);
    }

    /// Marks the reply to a wrong guess as unread, so that it is shown again.
    pub fn forget_reply(&mut self) {
        self.reply_read = None;
    }

    pub fn claim_about(&self, goal: usize) -> Option<&ClaimVerdict> {
        self.claims.get(&goal)
    }

    pub fn record_claim(&mut self, goal: usize, verdict: ClaimVerdict) {
        self.claims.insert(goal, verdict);
    }

    pub fn adopt_claims(&mut self, other: Self) {
        self.claims = other.claims;
    }

    pub fn has_claimed_rightly(&self, goal: usize) -> bool {
        matches!(self.claim_about(goal), Some(ClaimVerdict::Right { .. }))
    }

    /// The index of the text after a task, while that text is shown with the student's own cluster.
    pub fn text_after_task(&self, history: &History) -> Option<usize> {
        let (index, moment) = self.text_after_task?;
        history.is_at(moment).then_some(index)
    }

    /// Whether the text after a task was shown on the way to this moment.
    pub fn has_passed_text_after_task(&self, history: &History) -> bool {
        self.text_after_task.is_some_and(|(_, shown_at)| history.has_passed(shown_at))
    }

    /// Shows the text at this index with the cluster as it is now, or with `None` hides it.
    pub fn set_text_after_task(&mut self, text: Option<usize>, history: &History) {
        self.text_after_task = text.map(|index| (index, history.here()));
    }
}
