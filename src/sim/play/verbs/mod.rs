//! The table of verbs: every word that begins a statement, how it is written, what it does, and an example that runs.
//!
//! Parser, printer, completion, help and tests walk [`verbs`]. Each group has a file: its rows, and beside them those
//! of its [`arguments`] that no other group has.
//! What an action does to the cluster is in [`crate::cluster::action`].

mod arguments;
mod checking;
mod clients;
mod faults;
mod header;
mod lessons;
mod messages;
mod rules;
mod texts;
mod time;

pub use clients::request_text;

use super::mistake::Mistake;
use super::parse::cursor::Cursor;
use super::parse::header::Draft;
use super::statement::Instruction;
use arguments::Syntax;

#[derive(Clone, Debug)]
pub struct Verb {
    pub word: &'static str,
    pub usage: &'static [&'static str],
    /// What it does, in one sentence.
    pub sentence: &'static str,
    /// Statements that show it and run in any new cluster of five.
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
    Group { title: "Texts", verbs: texts::VERBS },
    Group { title: "Lessons", verbs: lessons::VERBS },
];

/// Every verb, in the order of [`GROUPS`].
pub fn verbs() -> impl Iterator<Item = &'static Verb> {
    GROUPS.iter().flat_map(|group| group.verbs)
}

pub fn verb_named(word: &str) -> Option<&'static Verb> {
    verbs().find(|verb| verb.word == word)
}

/// What other programs call a verb, and its word here.
const OTHER_WORDS: &[(&str, &str)] = &[
    ("kill", "crash"),
    ("stop", "pause"),
    ("start", "restart"),
    ("connect", "heal"),
    ("campaign", "elect"),
    ("write", "submit"),
    ("put", "submit"),
    ("get", "submit"),
    ("wait", "until"),
    ("sleep", "tick"),
    ("assert", "expect"),
];

/// The verb that other programs call so.
pub fn verb_called(word: &str) -> Option<&'static str> {
    OTHER_WORDS.iter().find(|(other, _)| *other == word).map(|(_, verb)| *verb)
}

/// Reads a line of the header after its verb.
type ReadHeader = fn(&mut Cursor<'_>, &mut Draft) -> Result<(), Mistake>;

/// Where a verb may stand, and what stands behind it.
#[derive(Clone, Debug)]
pub(super) enum Form {
    Header(ReadHeader),
    /// It stands after the header.
    Statement(Syntax),
    /// The same, but it does nothing to the cluster by itself: a check, a text, a goal.
    Script(Syntax),
    Both(ReadHeader, Syntax),
    /// It shapes the text, and is gone once that is read.
    Text,
}

impl Verb {
    /// Whether it may stand in the header.
    pub fn is_header(&self) -> bool {
        matches!(self.form, Form::Header(_) | Form::Both(..))
    }

    /// Whether it may stand after the header and at the prompt.
    pub fn is_statement(&self) -> bool {
        !matches!(self.form, Form::Header(_))
    }

    /// Whether it does something to the cluster, so that a goal may allow it or not.
    pub fn acts(&self) -> bool {
        self.is_statement() && !matches!(self.form, Form::Script(_) | Form::Text)
    }

    /// Reads what stands after it in a statement; `None` where it begins no statement.
    pub(super) fn read(&self, cursor: &mut Cursor<'_>) -> Option<Result<Instruction, Mistake>> {
        self.syntax().map(|syntax| (syntax.read)(cursor))
    }

    /// Writes a statement of this verb; `None` where it has another one.
    fn write(&self, instruction: &Instruction) -> Option<String> {
        let arguments = (self.syntax()?.write)(instruction)?;
        Some(self.word.to_owned() + &arguments)
    }

    fn syntax(&self) -> Option<&Syntax> {
        match &self.form {
            Form::Statement(syntax) | Form::Script(syntax) | Form::Both(_, syntax) => Some(syntax),
            Form::Header(_) | Form::Text => None,
        }
    }
}

/// The one spelling of a statement that is read back as the same.
pub fn instruction_text(instruction: &Instruction) -> String {
    verbs().find_map(|verb| verb.write(instruction)).expect("every statement has its verb")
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
