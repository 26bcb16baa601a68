//! The choices of a question: the right one, and those that named mistakes lead to.

use super::random::shuffled;
use crate::raft::rng::SeededRng;
use crate::raft::text::in_quotes;
use crate::session::course::shipped::lesson_number;

/// How many wrong choices a question has, unless its answer is yes or no.
pub(super) const WRONG_CHOICES: usize = 3;

/// A lesson that explains a mistake.
#[derive(Clone, Copy)]
pub(super) enum Lesson {
    Commit,
    Figure7,
    Figure8,
    HigherTerm,
    LateMessages,
    Repair,
    SplitVote,
    WhoMayWin,
}

impl Lesson {
    fn number(self) -> usize {
        let name = match self {
            Self::Commit => "lessons/when-is-a-write-done",
            Self::Figure7 => "lessons/figure-7",
            Self::Figure8 => "lessons/figure-8",
            Self::HigherTerm => "lessons/a-higher-term",
            Self::LateMessages => "lessons/late-messages",
            Self::Repair => "lessons/log-conflict-repair",
            Self::SplitVote => "lessons/nobody-wins",
            Self::WhoMayWin => "lessons/who-may-win",
        };
        lesson_number(name).expect("the lesson exists")
    }
}

/// An error in a student's reasoning.
#[derive(Clone)]
pub(super) struct Mistake {
    /// Completes a sentence that begins with "That".
    name: &'static str,
    lesson: Lesson,
    /// The facts of this question that refute it, without a final full stop.
    refutation: String,
}

impl Mistake {
    pub(super) fn new(name: &'static str, lesson: Lesson, refutation: String) -> Self {
        Self { name, lesson, refutation }
    }

    /// The first sentence can stand alone, for a page that has no room for more.
    fn reply(&self) -> String {
        format!("That {} (lesson {}). {}.", self.name, self.lesson.number(), self.refutation)
    }

    fn reply_with(&self, other: &Self) -> String {
        let lessons = match (self.lesson.number(), other.lesson.number()) {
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
