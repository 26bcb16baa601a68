//! Carries out a student's commands in a lesson: guess, ask for a hint, call a task impossible, return to a question.

use super::Simulation;
use crate::session::parts::finding::{PathSearch, SearchResult};
use crate::session::parts::student::ClaimVerdict;
use crate::session::queries::attempt::count_actions;
use crate::session::queries::pages::Page;
use crate::sim::cluster::Action;
use crate::sim::history::TravelError;
use crate::sim::play::lesson::{self, ActionNotAllowed};
use crate::sim::search::Moves;

impl Simulation {
    /// Whether the play has gone on from the student's own solution to a task.
    pub(super) fn follows_own_solution(&self) -> bool {
        let statements = self.playhead.statements();
        (0..self.playhead.position()).any(|index| lesson::waits_for_student(statements, index))
    }

    /// Records a guess at a question. `choice` is zero-based. Returns `false` if the question has no such choice.
    #[doc(hidden)]
    pub fn guess(&mut self, question: usize, choice: usize) -> bool {
        let guesses = self.quiz().guesses_with(question, choice);
        self.student.set_guesses(&self.playhead, question, guesses)
    }

    /// Restores saved guesses. `guesses` has one item per question, in order; questions not yet reached are ignored.
    #[doc(hidden)]
    pub fn restore_guesses(&mut self, guesses: &[Option<usize>]) {
        let mut questions: Vec<_> = self.quiz().questions().map(|(index, _)| index).collect();
        questions.retain(|index| *index < self.playhead.position());
        for (question, guess) in questions.into_iter().zip(guesses) {
            if let Some(choice) = guess {
                self.guess(question, *choice);
            }
        }
    }

    /// Marks the reply to a wrong guess at this question as read, so that it is not shown again before the answer.
    #[doc(hidden)]
    pub fn note_reply_as_read(&mut self, question: usize) {
        match self.quiz().answer_index(question) {
            Some(answer) => self.student.mark_reply_read(answer),
            None => self.student.forget_reply(),
        }
    }

    /// Runs to the text with this number, from 1. The questions on the way do not count as skipped.
    pub(crate) fn enter_at_text(&mut self, number: usize) {
        self.skip_to_text(number);
        self.mark_passed_answers_unseen();
    }

    /// Call this after running ahead without showing the pages, so that the questions on the way can still be answered.
    pub(super) fn mark_passed_answers_unseen(&mut self) {
        let passed = self.narrator().texts_before(self.playhead.position());
        let answers = passed.filter(|index| self.quiz().question_answered_by(*index).is_some());
        self.student.set_unseen_answers(answers.collect());
    }

    /// Records that the student sees the current page.
    pub(crate) fn note_page_as_seen(&mut self) {
        if let Some(Page::Text(index)) = self.page() {
            self.student.mark_text_seen(index);
        }
    }

    /// Goes back to the latest question or task, or to the previous one if already there. Returns `false` if there is
    /// none.
    #[doc(hidden)]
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
            self.student.show_next_hint(attempt.goal());
        }
        has_more
    }

    /// Returns why the task forbids `next` after the `earlier_actions` of the same input line, if it does. If acting
    /// now would start a task, that task's limits apply.
    #[doc(hidden)]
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
    pub(super) fn record_goal_if_reached(&mut self) -> bool {
        let attempt = self.attempt().filter(|attempt| !attempt.is_done() && attempt.is_at_goal());
        let Some(success) = attempt.map(|attempt| attempt.steps_so_far()) else { return false };
        self.student.record_success(success);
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
        self.student.set_text_after_task(text, &self.history);
        text.is_some()
    }

    /// Runs the play from the statement `start` to the next goal. Returns `false` if there is none.
    fn continue_to_next_goal(&mut self, start: usize) -> bool {
        let next_goal = lesson::goals(self.playhead.statements()).find(|goal| *goal > start);
        let Some(next_goal) = next_goal else { return false };
        self.stop();
        for index in start..=next_goal {
            self.player.queue_from_play(self.playhead.statements(), index);
        }
        true
    }

    /// Handles the student's claim that the goal is impossible. If the model solution disproves the claim, returns how
    /// many actions the solution takes. If the model solution switches a rule off, starts a search from the task's
    /// start to decide.
    #[doc(hidden)]
    pub fn claim_impossible(&mut self) -> Result<Option<usize>, TravelError> {
        let Some(attempt) = self.attempt() else { return Ok(None) };
        let goal = attempt.goal();
        let actions = count_actions(attempt.solution());
        let task = attempt.task;
        if task.solution.is_empty() {
            self.back_to_play()?;
            self.student.record_claim(goal, ClaimVerdict::Noted);
            return Ok(None);
        }
        if !task.needs_break {
            self.student.record_claim(goal, ClaimVerdict::Wrong(actions));
            return Ok(Some(actions));
        }
        let condition = task.condition.clone();
        let moves = Moves::by_hand().allowed(|verb| task.allows(verb));
        self.back_to_play()?;
        let run = self.outlook().trial_copy();
        self.player.start_search(PathSearch::for_claim(
            condition,
            moves,
            &run,
            self.history.bytes_max(),
        ));
        Ok(None)
    }

    /// Repeats the "impossible" claim in a restored session. Uses a copy, because claiming rewinds to the task's start.
    pub(super) fn restore_claim(&mut self) -> Result<(), TravelError> {
        let mut copy = self.clone();
        copy.claim_impossible()?;
        copy.run_until_idle();
        self.student.adopt_claims(copy.student);
        Ok(())
    }

    /// Judges the "impossible" claim by the result of the search for the goal.
    pub(super) fn judge_claim(&mut self, result: &SearchResult) {
        if let Some(attempt) = self.attempt() {
            let (goal, verdict) = (attempt.goal(), attempt.verdict_from(result));
            self.student.record_claim(goal, verdict);
        }
    }
}
