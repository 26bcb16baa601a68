//! Records a trace's *reading*: the meanings chosen for names without a known spelling. The reading is checked for
//! plausibility, and printed under a verdict.

use super::fields::{Fields, MeaningSource, RawField, sanitize_name};
use super::json::{Json, JsonExt};
use super::spellings::{KeyHash, TraceField, TypeMeaning};
use crate::judge::record::{ChoiceSet, RequestKind};
use crate::raft::text::{join_with, short};

/// How many choices are remembered. A real trace has a dozen.
const CHOICES_MAX: usize = ChoiceSet::BITS as usize;

/// The part of a trace in which a name has a meaning.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Part {
    Line,
    Request(RequestKind),
    Entry,
    Reply,
}

impl Part {
    /// The words that introduce this part's choices in [`phrases`].
    fn prefix(self) -> &'static str {
        match self {
            Self::Line => "",
            Self::Request(RequestKind::PreVote | RequestKind::Vote) => "in a vote request, ",
            Self::Request(RequestKind::Append) => "in an append, ",
            Self::Request(RequestKind::Heartbeat) => "in a heartbeat, ",
            Self::Request(RequestKind::Snapshot) => "in a snapshot, ",
            Self::Entry => "in an entry, ",
            Self::Reply => "in a reply, ",
        }
    }
}

/// One interpretation of the trace: guessed from a name's words, given by `--field`, or assumed for a known library.
#[derive(Debug)]
pub struct Choice {
    pub part: Part,
    pub field: TraceField,
    pub source: MeaningSource,
    subject: Subject,
    /// The description for the user, such as `index is prev_index`.
    text: String,
}

/// Distinguishes two choices for one field, so that no text has to be built for every line.
#[derive(PartialEq, Eq, Debug)]
enum Subject {
    Key(KeyHash),
    Answer { key: KeyHash, success: bool },
    Quirk(&'static str),
    Type(String),
}

#[derive(Debug, Default)]
pub struct Reading {
    pub choices: Vec<Choice>,
    /// The choices that were used since this was last cleared.
    pub used: ChoiceSet,
}

impl Reading {
    /// Records a choice for each field in `used` that was not recognised by a known spelling.
    pub fn record_fields(&mut self, part: Part, fields: &Fields<'_>, used: &[TraceField]) {
        for field in used {
            let Some(known) = fields.known(*field) else { continue };
            // Skip `null`: it replaces an object, whose fields are recorded from the lines that have them.
            if known.source != MeaningSource::Spelling && !matches!(known.value, Json::Null) {
                let text = || format!("{} is {}", fields.path(known.raw), field.word());
                self.record(part, *field, known.source, Subject::Key(known.raw.key), text);
            }
        }
    }

    /// Records that a string in a reply is interpreted as success or failure.
    pub fn record_answer<'j>(&mut self, fields: &Fields<'j>, raw: RawField<'j>, success: bool) {
        let text = || {
            let value = short(raw.value().plain_text().as_bytes());
            format!("{value} as {} is a {}", fields.path(raw), if success { "yes" } else { "no" })
        };
        self.record(
            Part::Reply,
            TraceField::Success,
            MeaningSource::Words,
            Subject::Answer { key: raw.key, success },
            text,
        );
    }

    /// Records that a library's quirk is assumed. If the assumption is wrong, `field` is misread.
    pub fn record_quirk(&mut self, field: TraceField, text: &'static str) {
        self.record(Part::Line, field, MeaningSource::Words, Subject::Quirk(text), || {
            text.to_owned()
        });
    }

    pub fn record_type(&mut self, word: &str, meaning: TypeMeaning) {
        let meaning = match meaning {
            TypeMeaning::Raft(RequestKind::PreVote) => "a pre-vote",
            TypeMeaning::Raft(RequestKind::Vote) => "a vote",
            TypeMeaning::Raft(RequestKind::Append) => "an append",
            TypeMeaning::Raft(RequestKind::Heartbeat) => "a heartbeat",
            TypeMeaning::Raft(RequestKind::Snapshot) => "a snapshot",
            TypeMeaning::Ignore => "ignored",
        };
        let text = || format!("the type {} is {meaning}", sanitize_name(word));
        self.record(
            Part::Line,
            TraceField::Type,
            MeaningSource::Custom,
            Subject::Type(word.to_owned()),
            text,
        );
    }

    fn record(
        &mut self,
        part: Part,
        field: TraceField,
        source: MeaningSource,
        subject: Subject,
        text: impl FnOnce() -> String,
    ) {
        let is_same = |choice: &Choice| {
            choice.field == field && choice.part == part && choice.subject == subject
        };
        let position = self.choices.iter().position(is_same).unwrap_or(self.choices.len());
        if position == CHOICES_MAX {
            return;
        }
        if position == self.choices.len() {
            self.choices.push(Choice { part, field, source, subject, text: text() });
        }
        self.used |= 1 << position;
    }
}

/// One phrase for each part: `in an append, index is prev_index and log_term is prev_term`.
pub fn phrases<'c>(choices: impl IntoIterator<Item = &'c Choice>) -> Vec<String> {
    let mut groups: Vec<(&str, Vec<&str>)> = Vec::new();
    for choice in choices {
        let prefix = choice.part.prefix();
        let text = choice.text.as_str();
        if groups
            .iter()
            .any(|(group_prefix, texts)| *group_prefix == prefix && texts.contains(&text))
        {
            continue;
        }
        // Choices without a prefix get a phrase each.
        match groups.iter_mut().find(|(group_prefix, _)| *group_prefix == prefix) {
            Some((_, texts)) if !prefix.is_empty() => texts.push(text),
            _ => groups.push((prefix, vec![text])),
        }
    }
    groups.iter().map(|(prefix, texts)| format!("{prefix}{}", join_with("and", texts))).collect()
}
