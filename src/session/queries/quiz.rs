//! Looks up a lesson's questions, their answers, the student's guesses, and the replies to wrong guesses.
//!
//! A *text* is a statement that shows prose, such as `note`, `ask` or `answer`. All indexes are statement indexes.

use super::narrator::Narrator;
use super::pages::Page;
use crate::session::course::results::FirstTry;
use crate::session::parts::feed::Feed;
use crate::session::parts::student::{Guesses, Student};
use crate::sim::cluster::event::{ClusterEvent, EventId};
use crate::sim::history::Remark;
use crate::sim::play::condition::Condition;
use crate::sim::play::evaluate::holds;
use crate::sim::play::statement::{Instruction, Question};
use crate::sim::play::{Observations, Run, lesson};
use std::sync::Arc;

/// A view of the open play's questions, with the student's guesses.
#[derive(Clone, Copy)]
pub struct Quiz<'a> {
    pub(in crate::session) narrator: Narrator<'a>,
    pub(in crate::session) student: &'a Student,
}

impl<'a> Quiz<'a> {
    /// The index of the question that the text at this index answers.
    fn question_index(self, answer: usize) -> Option<usize> {
        lesson::asked(self.narrator.playhead.statements(), answer)
    }

    /// The question at this index of the open play.
    pub fn question(self, index: usize) -> Option<&'a Arc<Question>> {
        self.narrator.playhead.question(index)
    }

    /// The question that the text at this index answers.
    pub fn question_answered_by(self, answer: usize) -> Option<&'a Arc<Question>> {
        self.question(self.question_index(answer)?)
    }

    pub fn guess_at(self, question: usize) -> Option<usize> {
        self.student.guesses().get(&question).map(|guesses| guesses.last)
    }

    /// The question that the text at this index answers, and the student's guess.
    pub(crate) fn question_and_guess(self, answer: usize) -> Option<(&'a Arc<Question>, usize)> {
        let index = self.question_index(answer)?;
        Some((self.question(index)?, self.guess_at(index)?))
    }

    /// The last sentence of an answer's question, as a reminder. Returns `None` if the answer directly follows the
    /// question.
    pub(crate) fn question_reminder(self, answer: usize) -> Option<&'a str> {
        let question = self.question_index(answer)?;
        if self.narrator.texts_before(answer).next()? == question {
            return None;
        }
        Some(last_sentence(self.narrator.text_at(question)?))
    }

    /// The student's zero-based guess, if this text directly follows a question without revealing its answer.
    pub(crate) fn pending_guess(self, text: usize) -> Option<usize> {
        let is_answer = self.question_index(text).is_some();
        if is_answer {
            return None;
        }
        self.guess_at(self.narrator.texts_before(text).next()?)
    }

    /// If this text directly follows a question, counts the texts from here to that question's answer.
    pub(crate) fn texts_until_answer(self, text: usize) -> Option<usize> {
        let question = self.narrator.texts_before(text).next();
        let mut later_texts =
            self.narrator.playhead.text_indexes().iter().filter(|index| **index > text);
        let texts_between =
            later_texts.position(|index| self.question_index(*index) == question)?;
        Some(texts_between + 1)
    }

    pub(crate) fn page_of(self, index: usize) -> Page {
        match self.narrator.playhead.statements()[index].what {
            Instruction::Ask(_) => Page::Question(index),
            Instruction::Goal(..) => Page::Task(index),
            _ if self.has_unread_reply(index) => Page::Reply(index),
            _ => Page::Text(index),
        }
    }

    /// Whether a reply to a wrong guess comes before the text at this index.
    fn has_unread_reply(self, answer: usize) -> bool {
        let is_wrong = self.question_and_guess(answer).is_some_and(|(question, guess)| {
            guess != question.right && question.choices[guess].reply.is_some()
        });
        is_wrong && self.student.reply_read() != Some(answer)
    }

    /// The event that proves an answer right: the one named by an `expect` after the answer, or else the newest notable
    /// one.
    pub fn deciding_event(self, answer: usize, feed: &'a Feed) -> Option<&'a ClusterEvent> {
        // Return early unless this text is an answer.
        self.question_index(answer)?;
        let after_answer = self.narrator.playhead.statements().get(answer + 1..)?.iter();
        let mut before_next_text =
            after_answer.take_while(|statement| statement.what.words().is_none());
        let expected_event = before_next_text.find_map(|statement| match &statement.what {
            Instruction::Expect(condition) => {
                condition.parts().iter().find(|part| part.asks_for_event())
            }
            _ => None,
        });
        let run = self.narrator.history.current_run();
        let mut newest_first = feed.newest_first();
        match expected_event {
            Some(condition) => newest_first.find(|event| satisfies(event, condition, run)),
            None => newest_first.find(|event| event.row().notable),
        }
    }

    /// The last of the events that only set up a question, if this page leads to that question, asks it or answers it.
    pub(crate) fn last_event_of_setup(self, page: Page) -> Option<EventId> {
        let question = match page {
            Page::Way(Some(text)) if self.question(text).is_some() => {
                return Some(self.narrator.history.view().last_event());
            }
            Page::Question(question) => question,
            Page::Way(Some(answer)) | Page::Reply(answer) | Page::Text(answer) => {
                self.question_index(answer)?
            }
            _ => return None,
        };
        Some(self.narrator.last_event_before(question))
    }

    /// The guesses at a question once the student has made this zero-based choice.
    pub(in crate::session) fn guesses_with(self, question: usize, choice: usize) -> Guesses {
        let first = match self.student.guesses().get(&question) {
            Some(earlier) => earlier.first,
            None if self.was_answer_shown(question) => None,
            None => Some(choice),
        };
        Guesses { first, last: choice }
    }

    /// The index of the text that answers a question.
    pub(in crate::session) fn answer_index(self, question: usize) -> Option<usize> {
        let mut later_indexes = question..self.narrator.playhead.statements().len();
        later_indexes.find(|index| self.question_index(*index) == Some(question))
    }

    /// Whether the open play asks questions, as lessons do. Challenges and exercises only set tasks.
    pub(crate) fn has_questions(self) -> bool {
        self.questions().next().is_some()
    }

    /// The questions of the open play, with their indexes.
    pub(crate) fn questions(self) -> impl Iterator<Item = (usize, &'a Arc<Question>)> {
        let texts = self.narrator.playhead.text_indexes().iter();
        texts.filter_map(move |index| Some((*index, self.question(*index)?)))
    }

    /// Whether the student has ever reached this question's answer, on any branch.
    fn was_answer_shown(self, question: usize) -> bool {
        let Some(answer) = self.answer_index(question) else {
            return false;
        };
        if self.student.unseen_answers().contains(&answer) {
            return false;
        }
        let mut remarks = self.narrator.history.remarks().iter();
        remarks.any(|(_, remark)| matches!(remark, Remark::Played(position) if *position > answer))
    }

    /// The student's first try at each question of the open play.
    pub(crate) fn first_tries(self) -> Vec<FirstTry> {
        let tries = self.questions().map(|(index, question)| {
            match self.student.guesses().get(&index).and_then(|guesses| guesses.first) {
                Some(choice) if choice == question.right => FirstTry::Right(choice),
                Some(choice) => FirstTry::Wrong(choice),
                None if self.was_answer_shown(index) => FirstTry::Skipped,
                None => FirstTry::Pending,
            }
        });
        tries.collect()
    }

    /// Whether the student's last guess at some question differs from the first try.
    pub(crate) fn has_changed_guess(self) -> bool {
        self.student.guesses().values().any(|guesses| guesses.first != Some(guesses.last))
    }

    /// Whether at most one question or task has been reached so far.
    pub(crate) fn is_first_question_or_task(self) -> bool {
        self.questions_and_tasks_so_far().nth(1).is_none()
    }

    /// The questions and tasks so far, the last one first.
    pub(in crate::session) fn questions_and_tasks_so_far(self) -> impl Iterator<Item = usize> {
        let playhead = self.narrator.playhead;
        let texts = self.narrator.texts_before(playhead.position());
        texts.filter(|index| playhead.is_question_or_task(*index))
    }
}

/// The last sentence of a question, without the sentences that introduce it.
pub fn last_sentence(question: &str) -> &str {
    let sentence_end = [". ", "? "].iter().filter_map(|end| question.rfind(end)).max();
    match sentence_end {
        Some(end) => &question[end + ". ".len()..],
        None => question,
    }
}

/// Whether this event alone satisfies a condition about events.
fn satisfies(event: &ClusterEvent, condition: &Condition, run: &Run) -> bool {
    let mut observations = Observations::new();
    observations.observe(std::slice::from_ref(event));
    holds(condition, run.view(), &observations, run.checker()).is_ok()
}
