//! The choices of a question: the right one, and those that named mistakes lead to.

use super::random::shuffled;
use crate::raft::rng::SeededRng;
use crate::raft::text::in_quotes;
use crate::session::course::shipped::lesson_number;

/// How many wrong choices a question has, unless its answer is yes or no.
pub(super) const WRONG_CHOICES: usize = 3;

/// An error in a student's reasoning.
#[derive(Clone)]
pub(super) struct Mistake {
    /// Completes a sentence that begins with "That".
    name: &'static str,
    /// The name of the lesson that explains it, without its folder.
    lesson: &'static str,
    /// The facts of this question that refute it, without a final full stop.
    refutation: String,
}

impl Mistake {
    pub(super) fn new(name: &'static str, lesson: &'static str, refutation: String) -> Self {
        Self { name, lesson, refutation }
    }

    fn lesson_number(&self) -> usize {
        lesson_number(&format!("lessons/{}", self.lesson)).expect("the lesson exists")
    }

    /// The first sentence can stand alone, for a page that has no room for more.
    fn reply(&self) -> String {
        format!("That {} (lesson {}). {}.", self.name, self.lesson_number(), self.refutation)
    }

    fn reply_with(&self, other: &Self) -> String {
        let lessons = match (self.lesson_number(), other.lesson_number()) {
            (first, second) if first == second => format!("lesson {first}"),
            (first, second) => format!("lessons {first} and {second}"),
        };
        let mut refutations = vec![self.refutation.as_str(), &other.refutation];
        refutations.dedup();
        format!("That {}, and {} ({lessons}). {}.", self.name, other.name, refutations.join(". "))
    }
}

/// The choices of a question, as they are written in a play.
pub(super) struct Choices(Vec<String>);

impl Choices {
    pub(super) fn new(right: &str, wrong: impl IntoIterator<Item = (String, Mistake)>) -> Self {
        let mut choices = Self(vec![format!("*{}", in_quotes(right))]);
        for (text, mistake) in wrong {
            choices.add(&text, &mistake.reply());
        }
        choices
    }

    /// Offers all four combinations of two independent mistakes. With only three, the right choice would be the one that
    /// resembles both others. `text` is told whether the first and the second mistake are made.
    pub(super) fn combining(
        [first, second]: [Mistake; 2],
        text: impl Fn(bool, bool) -> String,
    ) -> Self {
        let reply = first.reply_with(&second);
        let single = [(text(true, false), first), (text(false, true), second)];
        let mut choices = Self::new(&text(false, false), single);
        choices.add(&text(true, true), &reply);
        choices
    }

    fn add(&mut self, text: &str, reply: &str) {
        self.0.push(format!("{} {}", in_quotes(text), in_quotes(reply)));
    }

    pub(super) fn shuffled(self, rng: &mut SeededRng) -> Vec<String> {
        shuffled(rng, self.0)
    }
}
