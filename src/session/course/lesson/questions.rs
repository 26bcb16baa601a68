//! The questions of a lesson: the student's guesses, the replies to them, and going back to a question.

use crate::session::{Page, Simulation};
use crate::sim::cluster::ClusterView;
use crate::sim::cluster::event::{ClusterEvent, EventId};
use crate::sim::history::TravelError;
use crate::sim::play::condition::Condition;
use crate::sim::play::evaluate::holds;
use crate::sim::play::statement::{Instruction, Question};
use crate::sim::play::{Observations, lesson};
use std::sync::Arc;

#[doc(hidden)]
impl Simulation {
    /// The question at this index of the open play.
    pub fn question(&self, index: usize) -> Option<&Arc<Question>> {
        match &self.statements().get(index)?.what {
            Instruction::Ask(question) => Some(question),
            _ => None,
        }
    }

    /// The question that the text at this index answers.
    pub fn question_of(&self, answer: usize) -> Option<&Arc<Question>> {
        self.question(lesson::asked(self.statements(), answer)?)
    }

    /// The question that the text at this index answers, and the student's guess.
    pub fn answered(&self, answer: usize) -> Option<(&Arc<Question>, usize)> {
        let index = lesson::asked(self.statements(), answer)?;
        Some((self.question(index)?, *self.student.guesses.get(&index)?))
    }

    /// Whether every server's store is shown below the current text, or the one that the play is about to reach.
    pub fn shows_stores(&self) -> bool {
        let Some(Page::Text(index) | Page::Task(index)) = self.page_ahead() else {
            return false;
        };
        matches!(
            &self.statements()[index].what,
            Instruction::Note(text) | Instruction::Answer(text) | Instruction::Goal(_, text) if text.kv
        )
    }

    /// The last sentence of the question that this text answers, if other texts lie between the two: the reader may have
    /// forgotten it.
    pub fn asked_long_before(&self, answer: usize) -> Option<&str> {
        let question = lesson::asked(self.statements(), answer)?;
        if self.texts_before(answer).next()? == question {
            return None;
        }
        Some(last_sentence(self.text_at(question)?))
    }

    /// The guess (from 0) at the question just before this text, if the answer comes only later.
    pub fn guess_still_open(&self, text: usize) -> Option<usize> {
        let is_answer = lesson::asked(self.statements(), text).is_some();
        if is_answer {
            return None;
        }
        self.guessed(self.texts_before(text).next()?)
    }

    /// For the text just after a question: how many texts further on the answer is.
    pub(crate) fn texts_until_answer(&self, text: usize) -> Option<usize> {
        let question = self.texts_before(text).next();
        let mut later_texts = self.story.text_indexes().iter().filter(|index| **index > text);
        let texts_between =
            later_texts.position(|index| lesson::asked(self.statements(), *index) == question)?;
        Some(texts_between + 1)
    }

    /// Restores the guesses of an earlier day, in the order of the questions so far.
    pub fn restore_guesses(&mut self, guesses: &[Option<usize>]) {
        let mut questions = self.story.text_indexes().to_vec();
        questions.retain(|index| *index < self.story.position() && self.question(*index).is_some());
        for (question, guess) in questions.into_iter().zip(guesses) {
            if let Some(choice) = guess {
                self.guess(question, *choice);
            }
        }
    }

    /// Records a guess, from 0. Returns whether the question has such a choice.
    pub fn guess(&mut self, question: usize, choice: usize) -> bool {
        let is_valid =
            self.question(question).is_some_and(|question| choice < question.choices.len());
        if is_valid {
            self.student.guesses.insert(question, choice);
        }
        is_valid
    }

    /// Notes that the reply to a guess was read at the question itself, so it is not shown again before the answer.
    pub fn note_reply_as_read(&mut self, question: usize) {
        let mut later_indexes = question..self.statements().len();
        self.student.reply_read =
            later_indexes.find(|index| lesson::asked(self.statements(), *index) == Some(question));
    }

    /// The guess at the question at this index.
    pub fn guessed(&self, question: usize) -> Option<usize> {
        self.student.guesses.get(&question).copied()
    }

    /// Whether a reply to a wrong guess comes before the text at this index.
    pub(in crate::session) fn has_unread_reply(&self, answer: usize) -> bool {
        let is_wrong = self.answered(answer).is_some_and(|(question, guess)| {
            guess != question.right && question.choices[guess].reply.is_some()
        });
        is_wrong && self.student.reply_read != Some(answer)
    }

    /// The event that settles an answer: the one that the play expects after it, or else the newest notable one.
    pub fn deciding_event(&self, answer: usize) -> Option<&ClusterEvent> {
        // Only the answer to a question has one.
        lesson::asked(self.statements(), answer)?;
        let after_answer = self.statements().get(answer + 1..)?.iter();
        let mut before_next_text =
            after_answer.take_while(|statement| statement.what.words().is_none());
        let expected_event = before_next_text.find_map(|statement| match &statement.what {
            Instruction::Expect(condition) => {
                condition.parts().iter().find(|part| part.asks_for_event())
            }
            _ => None,
        });
        let mut newest_first = self.feed().newest_first();
        match expected_event {
            Some(condition) => newest_first.find(|event| satisfies(event, condition, self)),
            None => newest_first.find(|event| event.row().notable),
        }
    }

    /// Whether the open play has questions or tasks, so that what comes next must not be given away.
    pub fn is_lesson(&self) -> bool {
        self.story.text_indexes().iter().any(|index| self.is_question_or_task(*index))
    }

    /// The last event that only set the scene for a lesson's current text. Outside lessons, every event counts.
    pub(crate) fn last_setup_event(&self) -> EventId {
        if self.is_lesson() { self.last_event_of_previous_text() } else { EventId::default() }
    }

    /// The last event before those that the current text, or the coming one, is about.
    pub(crate) fn last_event_of_previous_text(&self) -> EventId {
        let mut texts = self.texts_before(self.story.position());
        let Some(current_text) = texts.next() else { return EventId::default() };
        let is_on_path = |text: &usize| self.history().has_passed(self.story.moment_after(*text));
        if !is_on_path(&current_text) {
            return EventId::default();
        }
        let current_event = self.story.last_event(current_text + 1);
        if self.is_telling() {
            return current_event;
        }
        // Several texts may describe the same moment, so look for the last one at an earlier event.
        for text in texts.take_while(is_on_path) {
            let event = self.story.last_event(text + 1);
            if event < current_event {
                return event;
            }
        }
        current_event
    }

    /// Whether the open play asks questions, as lessons do. Challenges and exercises only set tasks.
    pub(crate) fn has_questions(&self) -> bool {
        self.story.text_indexes().iter().any(|index| self.question(*index).is_some())
    }

    /// Whether the play goes from the current text to a question without anything happening in between.
    pub(crate) fn is_question_next(&self) -> bool {
        let Some(Page::Text(index) | Page::Reply(index)) = self.page_ahead() else { return false };
        let ahead = self.statements()[index..].iter().map(|statement| &statement.what);
        let mut at_this_moment = ahead.take_while(|instruction| instruction.action().is_none());
        at_this_moment.any(|instruction| matches!(instruction, Instruction::Ask(_)))
    }

    /// Whether the statement at this index is a question or a task.
    fn is_question_or_task(&self, index: usize) -> bool {
        matches!(self.statements()[index].what, Instruction::Ask(_) | Instruction::Goal(..))
    }

    /// Goes back to the start of the last question or task, or from there to the one before. Returns whether there is
    /// one.
    pub fn back_to_question(&mut self) -> Result<bool, TravelError> {
        let is_at_question = self.page().is_some_and(Page::waits) && self.is_in_play();
        let target = if is_at_question {
            self.questions_and_tasks_so_far().nth(1)
        } else {
            self.questions_and_tasks_so_far().next()
        };
        let Some(index) = target else {
            return Ok(false);
        };
        self.student.reply_read = None;
        self.go_to_position(index + 1)?;
        // An earlier attempt must not replay by itself.
        if self.history.has_future() {
            self.fork();
        }
        Ok(true)
    }

    /// Whether at most one question or task has been reached so far.
    pub fn is_first_asked(&self) -> bool {
        self.questions_and_tasks_so_far().nth(1).is_none()
    }

    /// The questions and tasks so far, the last one first.
    fn questions_and_tasks_so_far(&self) -> impl Iterator<Item = usize> {
        self.texts_before(self.story.position()).filter(|index| self.is_question_or_task(*index))
    }
}

/// A question without its introduction.
pub fn last_sentence(question: &str) -> &str {
    let sentence_end = [". ", "? "].iter().filter_map(|end| question.rfind(end)).max();
    match sentence_end {
        Some(end) => &question[end + ". ".len()..],
        None => question,
    }
}

/// Whether this event alone satisfies a condition about events.
fn satisfies(event: &ClusterEvent, condition: &Condition, simulation: &Simulation) -> bool {
    let mut observations = Observations::new();
    observations.observe(std::slice::from_ref(event));
    let present = simulation.history().current_run();
    let view: ClusterView<'_> = present.view();
    holds(condition, view, &observations, present.checker()).is_ok()
}
