//! What a play says, as typed data: a set-up and a list of statements, each with its place in the text.
//!
//! No words here; they are in [`super::verbs`]. Read [`super::condition`] next.

use super::condition::Condition;
use super::lesson;
use super::names::Name;
use crate::cluster::action::{Action, Request};
use crate::cluster::settings::Setup;
use crate::ids::NodeId;
use crate::node::Rules;
use std::fmt;
use std::sync::Arc;

/// The largest text of a play, in bytes.
pub const TEXT_BYTES_MAX: usize = 1 << 20;
/// The most statements of a play, as `repeat` makes them.
pub const STATEMENTS_MAX: usize = 100_000;
/// The most text that `repeat` may make of a play, in bytes: a long line repeated often is no play.
pub const REPEATED_BYTES_MAX: usize = 64 << 20;
/// How deep `repeat` may stand in `repeat`.
pub const REPEAT_DEPTH_MAX: usize = 32;
/// Unless said otherwise, the largest count.
pub const COUNT_MAX: u64 = 1_000_000;
/// The largest number that a condition compares with, and the largest term and index.
pub const COMPARED_MAX: u64 = 1 << 63;
/// How many ticks `until` goes on where it does not say.
pub const UNTIL_TICKS: u64 = 1000;

/// A place in a text: line and column count from 1, the column in characters.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Place {
    /// From 1.
    pub line: u64,
    /// From 1, in characters; a byte-order mark does not count.
    pub column: u64,
}

impl Place {
    pub const START: Self = Self { line: 1, column: 1 };
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.line, self.column)
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Play {
    /// Its name in the list of plays.
    pub title: Option<String>,
    /// One paragraph for that list.
    pub about: Option<String>,
    /// What its cluster begins with.
    pub setup: Setup,
    /// What is done, in order; at most [`STATEMENTS_MAX`].
    pub statements: Vec<Statement>,
}

impl Play {
    /// Whether any statement asks how things are. Without one a play fails only by a broken invariant.
    pub fn expects(&self) -> bool {
        fn asks(what: &Instruction) -> bool {
            match what {
                Instruction::Expect(_) | Instruction::Until { .. } | Instruction::Goal(..) => true,
                Instruction::Only(_, what) => asks(what),
                _ => false,
            }
        }
        self.statements.iter().any(|statement| asks(&statement.what))
    }

    /// The same play with all rules on: `break` does nothing, and what was expected to be broken is to be whole.
    /// So a play of a rule is two: what is done is the same in both, and what is told and expected of one half only
    /// says so with a [`Half`].
    #[must_use]
    pub fn mended(mut self) -> Self {
        self.setup.rules = Rules::ALL.with_behaviour(self.setup.rules.behaviour());
        self.statements = lesson::mended(&self.statements);
        self.statements.retain(|statement| {
            let action = match &statement.what {
                Instruction::Act { action, .. } => Some(action),
                _ => None,
            };
            !matches!(action, Some(Action::SetRule(_, false)))
        });
        for statement in &mut self.statements {
            if let Instruction::Expect(condition) = &mut statement.what {
                condition.mend();
            }
        }
        self
    }
}

/// One statement and where it stands. Those that `repeat` makes keep the place of their source.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Statement {
    /// Its first word.
    pub place: Place,
    pub what: Instruction,
}

/// For a statement that was not read from a text: it stands at its start.
impl From<Instruction> for Statement {
    fn from(what: Instruction) -> Self {
        Self { place: Place::START, what }
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Instruction {
    /// Something is done to the cluster.
    Act {
        action: Action,
        /// The name given to the request; only a `submit` has one.
        name: Option<Name>,
    },
    Expect(Condition),
    /// Ticks until a condition holds.
    Until {
        condition: Condition,
        /// After this many ticks without it the play fails; may be 0.
        max: u64,
    },
    /// `sent` and `rejected` count anew.
    ResetCounters,
    Note(Text),
    /// This moment has a name in the history; [`super::names::is_mark`] says which words may be one.
    Mark(Arc<str>),
    /// A part of a lecture begins, which is planned for this minute.
    Chapter(u64, Arc<str>),
    /// A note or an expectation that belongs to one half of a rule's play.
    Only(Half, Box<Instruction>),
    /// A question to the student. An [`Instruction::Answer`] below it tells what became of it.
    Ask(Arc<Question>),
    /// A text that first says what became of the latest question without an answer; [`super::lesson::asked`] finds it.
    Answer(Text),
    /// The student's turn, until the condition holds; [`super::lesson::task`] has what belongs to it.
    Goal(Condition, Text),
    /// In a window, the student plays this server from here on, or none.
    Be(Option<NodeId>),
    /// Below a goal: nothing else may be done. Several add up.
    Allow(Vec<Allowed>),
    /// Below a goal: shown on request, one after the other.
    Hint(Option<Arc<str>>),
    /// Below a goal: a line of the model solution, an [`Instruction::Act`] or [`Instruction::Until`].
    Solve(Box<Instruction>),
    /// The cluster is again as it was at the latest [`Instruction::Mark`] of that name above.
    Back(Arc<str>),
    /// The cluster is again as it was after this many steps that the text did from its first statement on.
    BackTo(u64),
    /// Below a goal: what the student is told is missing while the condition does not hold.
    Need(Condition, Arc<str>),
}

/// What a play tells the student.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Text {
    /// One or two sentences.
    pub words: Arc<str>,
    /// Whether the stores of all nodes are shown below it, as `kv` asks.
    pub kv: bool,
}

impl<T: Into<Arc<str>>> From<T> for Text {
    fn from(words: T) -> Self {
        Self { words: words.into(), kv: false }
    }
}

/// The letters that answers go by, in their order.
pub const ANSWER_LETTERS: [char; 4] = ['A', 'B', 'C', 'D'];

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Question {
    pub text: Arc<str>,
    /// Two to four, in the order in which they are shown.
    pub choices: Vec<Choice>,
    /// Which of them is right, from 0.
    pub right: usize,
}

/// An answer that the student can choose.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Choice {
    pub text: Arc<str>,
    /// For a student who chose it.
    pub reply: Option<Arc<str>>,
}

/// What the student may do to reach a goal.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Allowed {
    /// A verb, or more of the beginning of a statement, such as `set delay`.
    pub beginning: Arc<str>,
    /// How many times at most; `None`: as often as wanted.
    pub times: Option<u64>,
}

/// A half of a rule's play. What is done is the same in both; what is told and expected may differ.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Half {
    /// While a rule is off.
    Broken,
    /// While all rules are in force.
    Whole,
}

impl Half {
    /// Both, in the order of [`Half`].
    #[deprecated = "`under` tells which one is played"]
    pub const ALL: [Self; 2] = [Self::Broken, Self::Whole];

    /// The verb that makes a statement belong to it.
    #[deprecated = "`verbs::instruction_text` writes the whole statement"]
    pub fn word(self) -> &'static str {
        match self {
            Self::Broken => "broken",
            Self::Whole => "whole",
        }
    }

    /// The half that is played while these rules are in force.
    pub fn under(rules: Rules) -> Self {
        if rules.all_hold() { Self::Whole } else { Self::Broken }
    }
}

impl Instruction {
    /// What there is to do while these rules are in force; `None` for what belongs to the other half.
    pub fn under(&self, rules: Rules) -> Option<&Self> {
        match self {
            Self::Only(half, what) => (*half == Half::under(rules)).then_some(what),
            what => Some(what),
        }
    }

    /// Whether it only describes the goal above it, and is never run.
    pub(crate) fn describes_goal(&self) -> bool {
        matches!(self, Self::Allow(_) | Self::Need(..) | Self::Hint(_))
    }

    pub fn is_goal(&self) -> bool {
        matches!(self, Self::Goal(..))
    }

    /// What it says to the student. The play stops there, so that it can be read.
    pub fn words(&self) -> Option<&Arc<str>> {
        match self {
            Self::Note(text) | Self::Answer(text) | Self::Goal(_, text) => Some(&text.words),
            Self::Ask(question) => Some(&question.text),
            _ => None,
        }
    }

    /// The name that it gives to a request.
    pub fn name(&self) -> Option<&Name> {
        match self {
            Self::Act { name, .. } => name.as_ref(),
            Self::Solve(what) => what.name(),
            _ => None,
        }
    }

    /// The server whose membership it changes: it may be new.
    pub fn named_server(&self) -> Option<NodeId> {
        match self {
            Self::Act { action: Action::Submit(_, Request::Members(change)), .. } => {
                Some(change.node)
            }
            Self::Solve(what) => what.named_server(),
            _ => None,
        }
    }

    /// What is done to the cluster; `None` where only observers take note of something.
    pub fn action(&self) -> Option<&Action> {
        match self {
            Self::Act { action, .. } => Some(action),
            _ => None,
        }
    }

    /// Whether it does nothing but let time pass.
    pub fn passes_time(&self) -> bool {
        self.action().is_some_and(Action::passes_time)
    }

    /// Something is done that has no name.
    pub fn act(action: Action) -> Self {
        Self::Act { action, name: None }
    }
}
