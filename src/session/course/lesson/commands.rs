//! Carries out a student's commands in a lesson: guess, ask for a hint, call a task impossible, return to a question.

use super::questions::Quiz;
use super::tasks::{Attempt, ClaimVerdict, count_actions};
use super::{Guesses, Solution};
use crate::session::{Page, SearchResult, Simulation};
use crate::sim::cluster::Action;
use crate::sim::history::{Moment, TravelError};
use crate::sim::play::lesson::{self, ActionNotAllowed};
use crate::sim::search::Moves;

#[doc(hidden)]
impl Simulation {
    pub fn quiz(&self) -> Quiz<'_> {
        Quiz { narrator: self.narrator(), student: &self.student }
    }

    /// The student's attempt at the current task; `None` outside a task.
    pub fn attempt(&self) -> Option<Attempt<'_>> {
        Attempt::current(self.narrator(), &self.student)
    }

    pub(in crate::session) fn is_in_task_with_solution(&self) -> bool {
        self.attempt().is_some_and(|attempt| attempt.has_solution())
    }

    /// Whether the play has gone on from the student's own solution to a task.
    pub(in crate::session) fn follows_own_solution(&self) -> bool {
        let statements = self.story.statements();
        (0..self.story.position()).any(|index| lesson::waits_for_student(statements, index))
    }

    /// Records a guess at a question. `choice` is zero-based. Returns `false` if the question has no such choice.
    pub fn guess(&mut self, question: usize, choice: usize) -> bool {
        let first = match self.student.guesses.get(&question) {
            Some(earlier) => earlier.first,
            None if self.quiz().was_answer_shown(question) => None,
            None => Some(choice),
        };
        self.set_guesses(question, Guesses { first, last: choice })
    }

    /// Replaces the guesses at a question. Returns `false` if the question has no such choices.
    pub(in crate::session) fn set_guesses(&mut self, question: usize, guesses: Guesses) -> bool {
        let count = self.quiz().question(question).map_or(0, |question| question.choices.len());
        let is_valid = guesses.last < count && guesses.first.is_none_or(|first| first < count);
        if is_valid {
            self.student.guesses.insert(question, guesses);
        }
        is_valid
    }

    /// Restores saved guesses. `guesses` has one item per question, in order; questions not yet reached are ignored.
    pub fn restore_guesses(&mut self, guesses: &[Option<usize>]) {
        let mut questions: Vec<_> = self.quiz().questions().map(|(index, _)| index).collect();
        questions.retain(|index| *index < self.story.position());
        for (question, guess) in questions.into_iter().zip(guesses) {
            if let Some(choice) = guess {
                self.guess(question, *choice);
            }
        }
    }

    /// Marks the reply to a wrong guess at this question as read, so that it is not shown again before the answer.
    pub fn note_reply_as_read(&mut self, question: usize) {
        let mut later_indexes = question..self.story.statements().len();
        self.student.reply_read = later_indexes
            .find(|index| lesson::asked(self.story.statements(), *index) == Some(question));
    }

    /// Runs to the text with this number, from 1. The questions on the way do not count as skipped.
    #[cfg(feature = "tui")]
    pub(crate) fn enter_at_text(&mut self, number: usize) {
        self.skip_to_text(number);
        let passed = self.narrator().texts_before(self.story.position());
        let answers = passed.filter(|index| self.quiz().question_answered_by(*index).is_some());
        self.student.unseen_answers = answers.collect();
    }

    /// Records that the student sees the current page.
    #[cfg(feature = "tui")]
    pub(crate) fn note_page_as_seen(&mut self) {
        if let Some(Page::Text(index)) = self.page() {
            self.student.unseen_answers.remove(&index);
        }
    }

    /// Goes back to the latest question or task, or to the previous one if already there. Returns `false` if there is
    /// none.
    pub fn back_to_question(&mut self) -> Result<bool, TravelError> {
        let is_at_question = self.page().is_some_and(Page::waits) && self.narrator().is_in_play();
        let skipped = usize::from(is_at_question);
        let Some(index) = self.quiz().questions_and_tasks_so_far().nth(skipped) else {
            return Ok(false);
        };
        self.student.forget_reply();
        self.go_to_position(index + 1)?;
        // Start a new branch, or going forward would replay the student's earlier attempt.
        if self.history.has_future() {
            self.fork();
        }
        Ok(true)
    }

    /// Shows the next hint. Returns whether there was one.
    pub(crate) fn reveal_hint(&mut self) -> bool {
        let Some(attempt) = self.attempt() else { return false };
        let (shown_hints, hint_count) = attempt.hints();
        let has_more = shown_hints.len() < hint_count;
        if has_more {
            self.student.hints.insert(attempt.goal(), shown_hints.len() + 1);
        }
        has_more
    }

    /// Returns why the task forbids `next` after the `earlier_actions` of the same input line, if it does. If acting
    /// now would start a task, that task's limits apply.
    pub fn task_refusal(
        &self,
        earlier_actions: &[Action],
        next: &Action,
    ) -> Option<ActionNotAllowed> {
        if let Some(task) = self.narrator().task_ahead() {
            return task.refuses(earlier_actions, next, self.view().node_count() as u64);
        }
        self.attempt()?.refusal(earlier_actions, next)
    }

    /// If the goal has just been reached for the first time on this path, records that and returns `true`. Called after
    /// every step.
    pub(in crate::session) fn record_goal_if_reached(&mut self) -> bool {
        let attempt = self.attempt().filter(|attempt| !attempt.is_done() && attempt.is_at_goal());
        let Some(mut success) = attempt.map(|attempt| attempt.steps_so_far()) else { return false };
        success.last.is_solved = true;
        self.student.successes.push(success);
        self.student.claims.retain(|_, claim| !matches!(claim, ClaimVerdict::Wrong(_)));
        true
    }

    /// Tries to show the play's next text without switching to the model solution's cluster, and returns whether it does.
    ///
    /// If the student's solution differs from the model, the `expect`s around the text must hold now. If there is no
    /// model, the play runs on to its next goal.
    pub(crate) fn show_text_over_own_solution(&mut self) -> bool {
        if let Some(attempt) = self.attempt().filter(|it| it.is_done() && !it.has_solution()) {
            return self.continue_to_next_goal(attempt.task.solution.end);
        }
        let text = self.attempt().and_then(|attempt| {
            attempt.valid_text_after_task().filter(|_| attempt.differs_from_solution())
        });
        self.student.text_after_task = text.map(|index| (index, self.history.here()));
        text.is_some()
    }

    /// Runs the play from the statement `start` to the next goal. Returns `false` if there is none.
    fn continue_to_next_goal(&mut self, start: usize) -> bool {
        let next_goal = lesson::goals(self.story.statements()).find(|goal| *goal > start);
        let Some(next_goal) = next_goal else { return false };
        self.stop();
        (start..=next_goal).for_each(|index| self.queue_statement_of_play(index));
        true
    }

    /// Each time that a task was solved, newest first. Each ends with the action that reached the goal, because a partial
    /// `settle` would be saved and counted as many actions.
    pub(in crate::session) fn solutions(&self) -> impl Iterator<Item = Solution> {
        self.student.successes.iter().rev().cloned().map(|mut solution| {
            let end = &mut solution.last.end;
            *end = Moment {
                steps: self.history.tree().before(*end).map_or(end.steps, |action| action.end),
                ..*end
            };
            solution
        })
    }

    /// Handles the student's claim that the goal is impossible. If the model solution disproves the claim, returns how
    /// many actions the solution takes. If the model solution switches a rule off, starts a search from the task's
    /// start to decide.
    pub fn claim_impossible(&mut self) -> Result<Option<usize>, TravelError> {
        let Some(attempt) = self.attempt() else { return Ok(None) };
        let goal = attempt.goal();
        let actions = count_actions(attempt.solution());
        let task = attempt.task;
        if task.solution.is_empty() {
            self.back_to_play()?;
            self.student.claims.insert(goal, ClaimVerdict::Noted);
            return Ok(None);
        }
        if !task.needs_break {
            self.student.claims.insert(goal, ClaimVerdict::Wrong(actions));
            return Ok(Some(actions));
        }
        let condition = task.condition.clone();
        let moves = Moves::by_hand().allowed(|verb| task.allows(verb));
        self.back_to_play()?;
        self.start_claim_search(condition, moves);
        Ok(None)
    }

    /// Repeats the "impossible" claim in a restored session. Uses a copy, because claiming rewinds to the task's start.
    pub(in crate::session) fn restore_claim(&mut self) -> Result<(), TravelError> {
        let mut copy = self.clone();
        copy.claim_impossible()?;
        copy.run_until_idle();
        self.student.claims = copy.student.claims;
        Ok(())
    }

    /// Judges the "impossible" claim by the result of the search for the goal.
    pub(in crate::session) fn judge_claim(&mut self, result: &SearchResult) {
        if let Some(attempt) = self.attempt() {
            let (goal, verdict) = (attempt.goal(), attempt.verdict_from(result));
            self.student.claims.insert(goal, verdict);
        }
    }
}
