//! Verb table: every keyword that starts a statement, with its syntax, description and a runnable example.
//!
//! The parser, printer, completion, help and tests all iterate over [`verbs`]. Each group's file has its rows and its own
//! arguments; shared ones are in [`arguments`]. The actions themselves are in [`crate::sim::cluster::action`].
//!
//! A new verb needs its row, and an example in `tests/sim/language/lines.txt`.

mod arguments;
mod checking;
pub(super) mod clients;
mod faults;
mod header;
pub(crate) mod latency;
mod lessons;
mod messages;
mod rules;
mod texts;
mod time;

pub use clients::request_text;
#[cfg(feature = "tui")]
pub(crate) use clients::{AMOUNT_RULE, signed_amount};

use super::parse::cursor::Cursor;
use super::parse::header::HeaderDraft;
use super::parse_error::ParseError;
use super::statement::Instruction;
use arguments::Syntax;

#[derive(Clone, Debug)]
pub struct Verb {
    pub word: &'static str,
    pub usage: &'static [&'static str],
    /// What it does, in one sentence.
    pub sentence: &'static str,
    /// Example statements, which run in any new cluster of five.
    pub example: &'static str,
    pub(super) form: Form,
}

#[derive(Clone, Copy, Debug)]
pub struct Group {
    pub title: &'static str,
    pub verbs: &'static [Verb],
}

pub const GROUPS: &[Group] = &[
    Group { title: "Header", verbs: header::VERBS },
    Group { title: "Time", verbs: time::VERBS },
    Group { title: "Messages", verbs: messages::VERBS },
    Group { title: "Faults", verbs: faults::VERBS },
    Group { title: "Clients", verbs: clients::VERBS },
    Group { title: "Rules", verbs: rules::VERBS },
    Group { title: "Checking", verbs: checking::VERBS },
    Group { title: "Pages", verbs: texts::VERBS },
    Group { title: "Lessons", verbs: lessons::VERBS },
];

/// Every verb, in the order of [`GROUPS`].
pub fn verbs() -> impl Iterator<Item = &'static Verb> {
    GROUPS.iter().flat_map(|group| group.verbs)
}

pub fn verb_named(word: &str) -> Option<&'static Verb> {
    verbs().find(|verb| verb.word == word)
}

/// Synonyms from other programs, each with the verb used here.
const SYNONYMS: &[(&str, &str)] = &[
    ("kill", "crash"),
    ("stop", "pause"),
    ("start", "restart"),
    ("revive", "restart"),
    ("recover", "restart"),
    ("disconnect", "isolate"),
    ("reconnect", "heal"),
    ("connect", "heal"),
    ("campaign", "elect"),
    ("write", "submit"),
    ("put", "submit"),
    ("get", "submit"),
    ("resend", "retry"),
    ("wait", "until"),
    ("sleep", "tick"),
    ("assert", "expect"),
];

/// Returns the verb for which `word` is a synonym, such as `crash` for `kill`.
pub fn verb_called(word: &str) -> Option<&'static str> {
    SYNONYMS.iter().find(|(synonym, _)| *synonym == word).map(|(_, verb)| *verb)
}

/// Parses the rest of a header line.
type ReadHeader = fn(&mut Cursor<'_>, &mut HeaderDraft) -> Result<(), ParseError>;

/// Where a verb may appear in a play, and its syntax.
#[derive(Clone, Debug)]
pub(super) enum Form {
    Header(ReadHeader),
    /// An action, allowed after the header.
    Action(Syntax),
    /// Allowed after the header, but not an action itself: a check, a text, a goal.
    Script(Syntax),
    HeaderOrAction(ReadHeader, Syntax),
    /// Opens or closes a block, and produces no statement of its own.
    Block,
}

impl Verb {
    /// Whether it is allowed in the header.
    pub fn is_header(&self) -> bool {
        matches!(self.form, Form::Header(_) | Form::HeaderOrAction(..))
    }

    /// Whether it is allowed after the header and at the prompt.
    pub fn is_statement(&self) -> bool {
        !matches!(self.form, Form::Header(_))
    }

    /// Whether it is an action on the cluster, which a goal can allow or forbid.
    pub fn acts(&self) -> bool {
        matches!(self.form, Form::Action(_) | Form::HeaderOrAction(..))
    }

    /// Parses the rest of a statement; `None` if this verb cannot start one.
    pub(super) fn read(&self, cursor: &mut Cursor<'_>) -> Option<Result<Instruction, ParseError>> {
        self.syntax().map(|syntax| (syntax.read)(cursor))
    }

    /// Prints a statement; `None` if it has a different verb.
    fn write(&self, instruction: &Instruction) -> Option<String> {
        let arguments = (self.syntax()?.write)(instruction)?;
        Some(self.word.to_owned() + &arguments)
    }

    fn syntax(&self) -> Option<&Syntax> {
        match &self.form {
            Form::Action(syntax) | Form::Script(syntax) | Form::HeaderOrAction(_, syntax) => {
                Some(syntax)
            }
            Form::Header(_) | Form::Block => None,
        }
    }
}

/// The canonical text of an instruction, which parses back to the same value.
pub fn instruction_text(instruction: &Instruction) -> String {
    verbs().find_map(|verb| verb.write(instruction)).expect("some verb prints every instruction")
}

/// Whether the parser would read this instruction as a header line if it were the play's first statement.
pub(crate) fn fits_header(instruction: &Instruction) -> bool {
    verb_of(instruction).is_some_and(Verb::is_header)
}

pub(crate) fn verb_of(instruction: &Instruction) -> Option<&'static Verb> {
    verbs().find(|verb| verb.write(instruction).is_some())
}

const fn verb(
    word: &'static str,
    usage: &'static [&'static str],
    sentence: &'static str,
    example: &'static str,
    form: Form,
) -> Verb {
    Verb { word, usage, sentence, example, form }
}
