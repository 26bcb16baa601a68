//! Syntax tree of a play: a setup and a list of statements, each with its source position.
//!
//! The keywords are in [`super::verbs`]. Read [`super::condition`] next.

use super::condition::Condition;
use super::lesson;
use super::names::Name;
use crate::raft::ids::NodeId;
use crate::raft::node::Rules;
use crate::sim::cluster::action::Action;
use crate::sim::cluster::settings::Setup;
use crate::sim::exam::preset_warning;
use std::fmt;
use std::sync::Arc;

/// The maximum size of a play's text, in bytes.
pub const TEXT_BYTES_MAX: usize = 1 << 20;
/// The maximum number of statements in a play, after expanding `repeat`.
pub const STATEMENTS_MAX: usize = 100_000;
/// The maximum size in bytes after expanding `repeat`, which guards against repeating a long line many times.
pub const REPEATED_BYTES_MAX: usize = 64 << 20;
/// The first bytes of a session.
pub(crate) const SESSION_MAGIC: &str = "# Written by granary-tui while it was done.";
/// The first bytes of a run that a search or a test found.
pub(crate) const FOUND_RUN_PREFIX: &str = "# Found by granary-tui";
/// The maximum size of a session that is read as a play. A run is saved as a session if it is too long for a play.
const SESSION_BYTES_MAX: usize = 64 << 20;
/// The maximum number of statements in such a session.
pub(super) const SESSION_STATEMENTS_MAX: usize = 2_000_000;
/// The maximum nesting depth of `repeat`.
pub const REPEAT_DEPTH_MAX: usize = 32;
/// The default upper bound for counts.
pub const COUNT_MAX: u64 = 1_000_000;
/// The largest number in a comparison, and the largest term and index.
pub const COMPARED_MAX: u64 = 1 << 63;
/// The default tick limit of `until`.
pub const UNTIL_TICKS: u64 = 1000;

/// A source position.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct SourcePosition {
    /// From 1.
    pub line: u64,
    /// From 1, in characters; a byte-order mark does not count.
    pub column: u64,
}

impl SourcePosition {
    pub const START: Self = Self { line: 1, column: 1 };
}

impl fmt::Display for SourcePosition {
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
    pub setup: Setup,
    /// At most [`STATEMENTS_MAX`].
    pub statements: Vec<Statement>,
}

impl Play {
    /// Whether any statement checks a condition. If none does, only a violation or a failed action can fail the play.
    pub fn expects(&self) -> bool {
        fn checks_condition(instruction: &Instruction) -> bool {
            match instruction {
                Instruction::Expect(_) | Instruction::Until { .. } | Instruction::Goal(..) => true,
                Instruction::Only(_, instruction) => checks_condition(instruction),
                _ => false,
            }
        }
        self.statements.iter().any(|statement| checks_condition(&statement.what))
    }

    /// Returns a warning if Raft certainly cannot reach the preset state. A play that switches a rule off gets no
    /// warning.
    #[doc(hidden)]
    pub fn preset_warning(&self) -> Option<String> {
        let breaks_rule = self.statements.iter().any(|statement| statement.what.is_break());
        if breaks_rule { None } else { preset_warning(&self.setup) }
    }

    /// Returns the same play with all rules on. Every `break` is removed, and `expect violation X` becomes
    /// `expect no violation X`. The other actions stay the same. See [`Half`] for notes and expectations that apply to
    /// only one version.
    #[must_use]
    pub fn with_all_rules_on(mut self) -> Self {
        self.setup.rules = self.setup.rules.with_all_on();
        self.statements = lesson::mend_goals(&self.statements);
        self.statements.retain(|statement| !statement.what.is_break());
        for statement in &mut self.statements {
            if let Instruction::Expect(condition) = &mut statement.what {
                condition.mend();
            }
        }
        self
    }
}

/// A statement and its position. Statements expanded from a `repeat` keep the position of their source.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Statement {
    /// The position of its first word.
    pub place: SourcePosition,
    /// Its instruction.
    pub what: Instruction,
}

/// For statements without source text; their position is [`SourcePosition::START`].
impl From<Instruction> for Statement {
    fn from(instruction: Instruction) -> Self {
        Self { place: SourcePosition::START, what: instruction }
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Instruction {
    /// An action on the cluster.
    Act {
        action: Action,
        /// The name given to the request, if the action sends one.
        name: Option<Name>,
    },
    Expect(Condition),
    /// Ticks until a condition holds.
    Until {
        condition: Condition,
        /// The play fails if the condition does not hold within this many ticks; may be 0.
        max: u64,
    },
    /// Resets `sent` and `rejected`.
    ResetCounters,
    Note(Text),
    /// Names this moment in the history. The name must be one word, and cannot be `start` or `end`.
    Mark(Arc<str>),
    /// Starts a chapter of a lecture, planned for this minute.
    Chapter(u64, Arc<str>),
    /// A note or an expectation that applies only while a rule is off (`broken:`), or only while all are on (`whole:`).
    Only(Half, Box<Instruction>),
    /// A question for the student, resolved by a later [`Instruction::Answer`].
    Ask(Arc<Question>),
    /// A text that resolves the latest unanswered question above it.
    Answer(Text),
    /// A task: the student acts until the condition holds. Its hints and model solution follow it.
    Goal(Condition, Text),
    /// `be s3` starts a role play: the window asks the student to make that server's decisions. `None` (`be nobody`)
    /// ends it.
    Be(Option<NodeId>),
    /// Below a goal: only these actions are allowed. Several such lists are combined.
    Allow(Vec<Allowed>),
    /// Below a goal: a hint, shown on request. `None` is `hint off`.
    Hint(Option<Arc<str>>),
    /// Below a goal: a line of the model solution, an [`Instruction::Act`] or [`Instruction::Until`].
    Solve(Box<Instruction>),
    /// Returns the cluster to its state at the latest [`Instruction::Mark`] of this name.
    Back(Arc<str>),
    /// Returns the cluster to its state after this many simulation steps, counted from the play's first statement.
    BackTo(u64),
    /// Below a goal: tells the student what is missing while the condition does not hold.
    Need(Condition, Arc<str>),
}

/// A text for the student.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Text {
    /// One or two sentences.
    pub words: Arc<str>,
    /// Whether all nodes' stores are shown below it (the `kv` option).
    pub kv: bool,
}

impl<T: Into<Arc<str>>> From<T> for Text {
    fn from(words: T) -> Self {
        Self { words: words.into(), kv: false }
    }
}

/// The labels of a question's choices, in order.
pub const ANSWER_LETTERS: [char; 4] = ['A', 'B', 'C', 'D'];

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Question {
    pub text: Arc<str>,
    /// Two to four, in display order.
    pub choices: Vec<Choice>,
    /// The index of the right choice.
    pub right: usize,
}

/// An answer that the student can choose.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Choice {
    pub text: Arc<str>,
    /// Feedback for a student who chose it.
    pub reply: Option<Arc<str>>,
}

/// An entry in a goal's allow list.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Allowed {
    /// A verb, or a longer statement prefix such as `set delay`.
    pub beginning: Arc<str>,
    /// The maximum number of uses; `None` is unlimited.
    pub times: Option<u64>,
}

/// One of the two ways to run a play that demonstrates a rule: with that rule off, or with all rules on. Both runs have
/// the same actions, but their notes and expectations may differ.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Half {
    /// The run with a rule off. Statements for it begin with `broken:`.
    Broken,
    /// The run with all rules on ("whole" as the opposite of "broken"). Statements for it begin with `whole:`.
    Whole,
}

impl Half {
    /// The half that runs under these rules.
    pub fn under(rules: Rules) -> Self {
        if rules.all_hold() { Self::Whole } else { Self::Broken }
    }
}

impl Instruction {
    /// Returns the instruction to run under these rules, or `None` for a `broken:` or `whole:` statement that does not
    /// apply.
    pub fn under(&self, rules: Rules) -> Option<&Self> {
        match self {
            Self::Only(half, instruction) if *half == Half::under(rules) => Some(instruction),
            Self::Only(..) => None,
            _ => Some(self),
        }
    }

    /// Whether it switches a rule off.
    pub(super) fn is_break(&self) -> bool {
        matches!(self.action(), Some(Action::SetRule(_, false)))
    }

    /// Whether it only describes the goal above it, and is never run.
    pub(crate) fn describes_goal(&self) -> bool {
        matches!(self, Self::Allow(_) | Self::Need(..) | Self::Hint(_))
    }

    pub fn is_goal(&self) -> bool {
        matches!(self, Self::Goal(..))
    }

    /// Returns the text that the instruction shows, if any. The play stops there, so that the student can read it.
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
            Self::Solve(solution) => solution.name(),
            _ => None,
        }
    }

    /// The server whose membership it changes, which may be a new one. If it names several, returns the highest.
    pub fn named_server(&self) -> Option<NodeId> {
        match self {
            Self::Act { action: Action::Submit(_, request), .. } => {
                request.named_members().iter().last()
            }
            Self::Solve(solution) => solution.named_server(),
            _ => None,
        }
    }

    /// Its action on the cluster, if it is an [`Instruction::Act`].
    pub fn action(&self) -> Option<&Action> {
        match self {
            Self::Act { action, .. } => Some(action),
            _ => None,
        }
    }

    /// Whether it only advances time.
    pub fn passes_time(&self) -> bool {
        self.action().is_some_and(Action::passes_time)
    }

    /// An action without a request name.
    pub fn act(action: Action) -> Self {
        Self::Act { action, name: None }
    }
}

/// Whether a text has the limits of a session. A search can start from a session, and repeats it in its result.
pub(super) fn has_session_limits(start: &[u8]) -> bool {
    [SESSION_MAGIC, FOUND_RUN_PREFIX].iter().any(|prefix| start.starts_with(prefix.as_bytes()))
}

/// The maximum size of a text that begins with these bytes.
#[doc(hidden)]
pub fn text_bytes_max(start: &[u8]) -> usize {
    if has_session_limits(start) { SESSION_BYTES_MAX } else { TEXT_BYTES_MAX }
}
