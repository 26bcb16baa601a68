//! Role play (`be`): the user predicts what a server does next, and the real node's behaviour decides if that is right.
//!
//! [`StepPreview`] first runs each step on a copy. [`table`] decides whether to ask about that step, and which answers
//! match what the node does. Nothing here changes the run.

pub mod scene;
pub mod table;

use crate::raft::ids::NodeId;
use crate::raft::node::event::EventKind;
use crate::raft::transport::MessageNumber;
use crate::sim::history::Moment;
use crate::sim::play::Run;
use scene::StepPreview;
use table::{AskLimit, QuestionRow, ROWS};

/// The server that a user plays, and the questions so far.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RolePlay {
    pub server: NodeId,
    questions: Vec<AskedQuestion>,
    /// The moment at which the server last rejected an append. Cleared when it accepts one.
    rejected_at: Option<Moment>,
    restored_score: Option<RestoredScore>,
}

/// A score restored from saved progress.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct RestoredScore {
    /// The moment that the user had reached. Going back before it drops the score.
    until: Moment,
    right: usize,
    total: usize,
}

/// A question about the step that follows `moment`.
#[derive(Clone, PartialEq, Eq, Debug)]
struct AskedQuestion {
    moment: Moment,
    counts_against_limit: bool,
    question: ServerQuestion,
    /// The answer; `None` where the question was skipped.
    answer: Option<usize>,
}

/// A question, with the explanation that follows the answer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServerQuestion {
    /// The index of its kind in [`table::ROWS`].
    pub row: usize,
    pub text: String,
    /// Two to four answers, each with whether it is right.
    pub choices: Vec<(String, bool)>,
    /// What the server does, and why.
    pub reason: String,
    /// The message that it is about, if it is about one.
    pub message: Option<MessageNumber>,
}

impl RolePlay {
    pub fn new(server: NodeId) -> Self {
        Self { server, questions: Vec::new(), rejected_at: None, restored_score: None }
    }

    /// Previews the run's next step, and records and returns a question about it if one is due. `is_before` tests
    /// whether a moment lies before `here`.
    pub fn look(
        &mut self,
        run: &Run,
        here: Moment,
        is_before: impl Fn(Moment) -> bool,
    ) -> Option<&ServerQuestion> {
        let after_rejection = self.rejected_at.is_some_and(&is_before);
        let preview = StepPreview::ahead(run, self.server, after_rejection)?;
        if preview.does(EventKind::AppendRefused) {
            self.rejected_at = Some(here);
        } else if preview.does(EventKind::Acknowledged) {
            self.rejected_at = None;
        }
        let row_index = QuestionRow::of(&preview)?;
        let question = ServerQuestion::of(row_index, &preview);
        // After going back, questions are asked again.
        self.questions.retain(|asked| is_before(asked.moment));
        self.restored_score.take_if(|score| score.until != here && !is_before(score.until));
        let mut same_kind =
            self.questions.iter().filter(|asked| asked.question.row == question.row);
        let limit = (ROWS[question.row].often)(&preview);
        let is_due = match limit {
            AskLimit::Never => false,
            AskLimit::AtMost(max) => {
                let times_asked =
                    same_kind.clone().filter(|asked| asked.counts_against_limit).count();
                times_asked < max
            }
            AskLimit::Always => true,
        };
        // The same question is not asked twice in a row.
        let is_repeat =
            same_kind.next_back().is_some_and(|last| last.question.text == question.text);
        if !is_due || is_repeat {
            return None;
        }
        let counts_against_limit = limit != AskLimit::Always;
        self.questions.push(AskedQuestion {
            moment: here,
            counts_against_limit,
            question,
            answer: None,
        });
        self.question()
    }

    pub fn question(&self) -> Option<&ServerQuestion> {
        self.questions.last().map(|asked| &asked.question)
    }

    /// The user's zero-based answer to the last question, if they have answered.
    pub fn answer(&self) -> Option<usize> {
        self.questions.last()?.answer
    }

    /// Answers the last question. Returns whether that is right; `None` if there is no such choice.
    pub fn choose(&mut self, choice: usize) -> Option<bool> {
        let asked = self.questions.last_mut()?;
        let (_, is_right) = asked.question.choices.get(choice)?;
        asked.answer = Some(choice);
        Some(*is_right)
    }

    pub fn count(&self) -> usize {
        self.questions.len()
    }

    /// How many answers were right, and how many there were.
    pub fn score(&self) -> (usize, usize) {
        let (mut right, mut total) =
            self.restored_score.map_or((0, 0), |score| (score.right, score.total));
        for is_right in self.questions.iter().filter_map(AskedQuestion::is_right) {
            total += 1;
            right += usize::from(is_right);
        }
        (right, total)
    }

    /// Restores a saved [`Self::score`], which covers the questions up to the moment `here`.
    pub fn restore_score(&mut self, here: Moment, score: (usize, usize)) {
        let (right, total) = score;
        self.restored_score = Some(RestoredScore { until: here, right, total });
    }

    /// The kinds of question that were answered wrong.
    pub fn missed(&self) -> Vec<&'static QuestionRow> {
        let wrong = self.questions.iter().filter(|asked| asked.is_right() == Some(false));
        let mut missed: Vec<_> = wrong.map(|asked| &ROWS[asked.question.row]).collect();
        missed.sort_by_key(|row| row.about);
        missed.dedup_by_key(|row| row.about);
        missed
    }
}

impl AskedQuestion {
    fn is_right(&self) -> Option<bool> {
        let (_, is_right) = self.question.choices[self.answer?];
        Some(is_right)
    }
}

impl ServerQuestion {
    fn of(row_index: usize, preview: &StepPreview<'_>) -> Self {
        let row = &ROWS[row_index];
        let choices = row.choices.iter().map(|(text, is_right)| (text(preview), is_right(preview)));
        Self {
            row: row_index,
            text: (row.said)(preview),
            choices: choices.filter(|(text, _)| !text.is_empty()).collect(),
            reason: row.reason(preview),
            message: preview.message_number(),
        }
    }
}
