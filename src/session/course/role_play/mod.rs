//! Being a server: the window asks what it does, and the real node decides.
//!
//! Before a run goes on by a step, [`Scene`] sees on a copy what that step is for the server. [`table`] says whether
//! there is a choice, and which answers are right: those that the node bears out. Nothing here changes the run; what a
//! window does with a question is its own matter.

pub mod scene;
pub mod table;

use crate::history::Moment;
use crate::ids::NodeId;
use crate::node::event::EventKind;
use crate::play::Run;
use crate::transport::MessageNumber;
use scene::Scene;
use table::{Often, ROWS, Row};

/// The server that a person plays, and the questions so far.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Being {
    pub server: NodeId,
    asked: Vec<Asked>,
    /// Where the last append was rejected, until one is accepted.
    rejected: Option<Moment>,
    /// How many answers were right another day, and how many there were: up to this moment.
    earlier: Option<(Moment, (usize, usize))>,
}

/// What a server was asked before a step.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Asked {
    before: Moment,
    /// It counts for how often such a thing is asked.
    is_counted: bool,
    question: ServerQuestion,
    /// The answer; `None` where the question was skipped.
    answer: Option<usize>,
}

/// A question, with all that is to be told once it is answered.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServerQuestion {
    /// The place of its kind in [`table::ROWS`].
    pub row: usize,
    pub text: String,
    /// Two to four, each with whether it is right.
    pub choices: Vec<(String, bool)>,
    /// What the server does, and why.
    pub reason: String,
    /// The message that it is about, if it is about one.
    pub message: Option<MessageNumber>,
}

impl Being {
    pub fn new(server: NodeId) -> Self {
        Self { server, asked: Vec::new(), rejected: None, earlier: None }
    }

    /// Looks at what a run does next, and tells whether that is asked; `is_before` says which moments lie before this
    /// one.
    pub fn look(
        &mut self,
        run: &Run,
        here: Moment,
        is_before: impl Fn(Moment) -> bool,
    ) -> Option<&ServerQuestion> {
        let after_rejection = self.rejected.is_some_and(&is_before);
        let scene = Scene::ahead(run, self.server, after_rejection)?;
        if scene.does(EventKind::AppendRefused) {
            self.rejected = Some(here);
        } else if scene.does(EventKind::Acknowledged) {
            self.rejected = None;
        }
        let question = ServerQuestion::of(Row::of(&scene)?, &scene);
        // After going back, questions are asked again.
        self.asked.retain(|asked| is_before(asked.before));
        self.earlier.take_if(|(until, _)| *until != here && !is_before(*until));
        let mut of_kind = self.asked.iter().filter(|asked| asked.question.row == question.row);
        let often = (ROWS[question.row].often)(&scene);
        let is_due = match often {
            Often::Never => false,
            Often::AtMost(most) => of_kind.clone().filter(|asked| asked.is_counted).count() < most,
            Often::Always => true,
        };
        // What is said again and again is asked once.
        if !is_due || of_kind.next_back().is_some_and(|last| last.question.text == question.text) {
            return None;
        }
        let is_counted = often != Often::Always;
        self.asked.push(Asked { before: here, is_counted, question, answer: None });
        self.question()
    }

    pub fn question(&self) -> Option<&ServerQuestion> {
        self.asked.last().map(|asked| &asked.question)
    }

    /// The answer to it, from 0; `None` where there is none yet.
    pub fn answer(&self) -> Option<usize> {
        self.asked.last()?.answer
    }

    /// Answers what was asked last; tells whether that is right, none where there is no such answer.
    pub fn choose(&mut self, choice: usize) -> Option<bool> {
        let asked = self.asked.last_mut()?;
        let (_, is_right) = asked.question.choices.get(choice)?;
        asked.answer = Some(choice);
        Some(*is_right)
    }

    pub fn count(&self) -> usize {
        self.asked.len()
    }

    /// How many answers were right, and how many there were.
    pub fn score(&self) -> (usize, usize) {
        let answered = || self.asked.iter().filter_map(Asked::is_right);
        let (right, all) = self.earlier.map_or((0, 0), |(_, score)| score);
        (right + answered().filter(|is_right| *is_right).count(), all + answered().count())
    }

    /// Takes up the score of another day, which led to this moment.
    pub fn restore_score(&mut self, here: Moment, score: (usize, usize)) {
        self.earlier = Some((here, score));
    }

    /// What was answered wrong, each kind once.
    pub fn missed(&self) -> Vec<&'static Row> {
        let wrong = self.asked.iter().filter(|asked| asked.is_right() == Some(false));
        let mut missed: Vec<_> = wrong.map(|asked| &ROWS[asked.question.row]).collect();
        missed.sort_by_key(|row| row.about);
        missed.dedup_by_key(|row| row.about);
        missed
    }
}

impl Asked {
    fn is_right(&self) -> Option<bool> {
        self.answer.map(|choice| self.question.choices[choice].1)
    }
}

impl ServerQuestion {
    fn of(place: usize, scene: &Scene<'_>) -> Self {
        let row = &ROWS[place];
        let choices = row.choices.iter().map(|(words, is_right)| (words(scene), is_right(scene)));
        Self {
            row: place,
            text: (row.said)(scene),
            choices: choices.filter(|(words, _)| !words.is_empty()).collect(),
            reason: row.reason(scene),
            message: scene.message_number(),
        }
    }
}
