//! Stores the fields of one JSON object by meaning, and builds the error message for a missing field.

use super::json::{Json, JsonExt, JsonMember};
use super::spellings::{KeyHash, TraceField};
use crate::raft::text::{short, visible};

/// How many unknown fields the advice lists.
const LISTED_MAX: usize = 16;
/// The most characters of a name that are printed.
const NAME_CHARS_MAX: usize = 200;

/// A field as it appears in the trace, before it is given a meaning.
#[derive(Clone, Copy, Debug)]
pub struct RawField<'j> {
    /// The hash of its whole path.
    pub key: KeyHash,
    /// The enclosing object, as an index into [`Fields::parents`].
    pub parent: Option<usize>,
    pub member: &'j JsonMember<'j>,
}

impl<'j> RawField<'j> {
    /// The last part of its path.
    pub fn name(self) -> &'j str {
        &self.member.0
    }

    pub fn value(self) -> &'j Json<'j> {
        &self.member.1
    }
}

/// How a field got its meaning.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MeaningSource {
    /// By a known spelling.
    Spelling,
    /// By the words of its name.
    Words,
    /// By `--field`.
    Custom,
    /// By `--field`, although another field has a known spelling of that meaning.
    CustomOverSpelling,
}

/// A field with a meaning.
#[derive(Clone, Copy, Debug)]
pub struct KnownField<'j> {
    /// If two fields have the same meaning, the one with the lower rank is used.
    pub rank: u8,
    pub source: MeaningSource,
    /// The field's value. With `--field NAME:VALUE`, a boolean that says whether the value equals `VALUE`.
    pub value: &'j Json<'j>,
    pub raw: RawField<'j>,
}

#[derive(Debug, Default)]
pub struct Fields<'j> {
    known: [Option<KnownField<'j>>; TraceField::COUNT],
    pub unknown: Vec<RawField<'j>>,
    /// The nested objects.
    pub parents: Vec<RawField<'j>>,
}

impl<'j> Fields<'j> {
    pub fn known(&self, field: TraceField) -> Option<&KnownField<'j>> {
        self.known[field as usize].as_ref()
    }

    /// The field's value, even if that is `null`.
    pub fn get_nullable(&self, field: TraceField) -> Option<&'j Json<'j>> {
        self.known(field).map(|known| known.value)
    }

    /// The field's value, unless that is `null`.
    pub fn get(&self, field: TraceField) -> Option<&'j Json<'j>> {
        self.get_nullable(field).filter(|value| !matches!(value, Json::Null))
    }

    /// Whether the field is there, even as `null`.
    pub fn has(&self, field: TraceField) -> bool {
        self.known(field).is_some()
    }

    /// Proposes a field for a meaning. Of two such fields the lower rank wins, and the other becomes unknown.
    pub fn offer(&mut self, field: TraceField, offered: KnownField<'j>) {
        match self.known[field as usize] {
            None => self.known[field as usize] = Some(offered),
            Some(current) => self.choose(field, current, offered),
        }
    }

    #[cold]
    fn choose(&mut self, field: TraceField, current: KnownField<'j>, offered: KnownField<'j>) {
        // A message may have the program's own `MsgId` or `Type` beside the trace format's `msg_id` or `type`. On a
        // tie, prefer the format's id, which links the lines, but the program's type, which may be more specific.
        let wins_tie = match field {
            TraceField::Id | TraceField::ReplyTo => offered.raw.name() == field.word(),
            TraceField::Type => current.raw.name() == field.word(),
            _ => false,
        };
        let wins = offered.rank < current.rank || (offered.rank == current.rank && wins_tie);
        let (mut winner, loser) = if wins { (offered, current) } else { (current, offered) };
        if winner.source == MeaningSource::Custom && loser.source == MeaningSource::Spelling {
            winner.source = MeaningSource::CustomOverSpelling;
        }
        self.known[field as usize] = Some(winner);
        if field != TraceField::Ignore {
            self.unknown.push(loser.raw);
        }
    }

    /// Gives a meaning to an unknown field. A `null` can stand for both an index and a term, so it also stays unknown.
    pub fn assign(&mut self, field: TraceField, raw: RawField<'j>, source: MeaningSource) {
        self.unassign(&[field]);
        if !matches!(raw.value(), Json::Null) {
            self.unknown.retain(|unknown| !std::ptr::eq(unknown.member, raw.member));
        }
        self.known[field as usize] = Some(KnownField { rank: 0, source, value: raw.value(), raw });
    }

    /// Makes fields unknown again, since their meanings do not apply to this type of message.
    pub fn unassign(&mut self, unused: &[TraceField]) {
        for field in unused {
            self.unknown.extend(self.known[*field as usize].take().map(|known| known.raw));
        }
    }

    pub fn add_parent(&mut self, object: RawField<'j>) -> usize {
        self.parents.push(object);
        self.parents.len() - 1
    }

    pub fn parent_of(&self, raw: RawField<'_>) -> Option<RawField<'j>> {
        raw.parent.map(|position| self.parents[position])
    }

    /// A field's whole path, as `--field` takes it.
    pub fn path(&self, raw: RawField<'j>) -> String {
        let ancestors = std::iter::successors(Some(raw), |inner| self.parent_of(*inner));
        let mut names: Vec<String> = ancestors.map(|part| sanitize_name(part.name())).collect();
        names.reverse();
        sanitize_name(&names.join("."))
    }

    /// Returns the field's number, or `None` if it is missing or `null`. Fails if it is not a whole number.
    pub fn number(&self, field: TraceField) -> Result<Option<i64>, String> {
        let Some(value) = self.get(field) else { return Ok(None) };
        if let Some(number) = value.number() {
            return Ok(Some(number));
        }
        let text = short(value.plain_text().as_bytes());
        Err(format!("expected a whole number up to 2^53 as {}, found {text}", field.word()))
    }

    /// Fails with advice unless every field in `needed` has a value.
    pub fn require(&self, subject: &str, needed: &[TraceField]) -> Result<(), String> {
        let is_missing = |field: &TraceField| self.get(*field).is_none();
        if !needed.iter().any(is_missing) {
            return Ok(());
        }
        let missing: Vec<_> = needed.iter().copied().filter(is_missing).collect();
        Err(self.advice(subject, &missing))
    }

    /// Lists the missing and the unknown fields. It does not try to pair them up, because a wrong guess would lead to a
    /// wrong verdict.
    pub fn advice(&self, subject: &str, missing: &[TraceField]) -> String {
        let words: Vec<_> = missing.iter().map(|field| field.word()).collect();
        let problem = format!("{subject} has no field for {}", words.join(" or "));
        if self.unknown.is_empty() {
            return format!("{problem}; write every field, even when it is 0 or false");
        }
        let samples = self.unknown.iter().take(LISTED_MAX);
        let samples: Vec<_> = samples
            .map(|unknown| format!("{} ({})", self.path(*unknown), sample(unknown.value())))
            .collect();
        let ellipsis = if self.unknown.len() > LISTED_MAX { " and more" } else { "" };
        let options: Vec<_> = words.iter().map(|word| format!("--field NAME={word}")).collect();
        let value_advice = if missing == [TraceField::Success] {
            ", or the value that means yes with --field NAME:VALUE=success"
        } else {
            ""
        };
        format!(
            "{problem}; its unknown fields are {}{ellipsis}. Name the right {} with {}{value_advice}",
            samples.join(", "),
            if missing.len() > 1 { "ones" } else { "one" },
            options.join(" ")
        )
    }
}

/// A value in a few characters.
fn sample(value: &Json<'_>) -> String {
    match value {
        Json::Null => "null".to_owned(),
        Json::Array(items) => format!("a list of {}", items.len()),
        Json::Object(_) => "an object".to_owned(),
        Json::Str(text) => short(text.as_bytes()),
        Json::Bool(_) | Json::Number(_) => value.plain_text(),
    }
}

/// Sanitises a name for a suggested `--field` option. Since `--field` ignores punctuation, characters that would need
/// shell quotes become `_`.
pub fn sanitize_name(name: &str) -> String {
    let is_safe = |character: char| {
        character.is_alphanumeric() || !character.is_ascii() || "._-".contains(character)
    };
    let characters = name.trim_start_matches('-').chars().take(NAME_CHARS_MAX);
    let word: String =
        characters.map(|character| if is_safe(character) { character } else { '_' }).collect();
    visible(&word).into_owned()
}
