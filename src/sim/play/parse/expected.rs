//! Expected tokens at a position, for errors ("expected a server or `all`") and for completion.

use super::scope::Scope;
use crate::raft::ids::{NODES_MAX, NodeId};
use crate::raft::node::RULES;
use crate::raft::text::join_with;
use crate::raft::transport::MessageKind;
use crate::sim::check::INVARIANTS;
use crate::sim::cluster::event::EVENTS;
use crate::sim::play::condition::{CONDITIONS, MESSAGE_FIELDS};
use crate::sim::play::field::{FIELDS, FieldRow, FieldShape};
use crate::sim::play::names::NamesInUse;
use crate::sim::play::settings::SETTINGS;
use crate::sim::play::statement::COMPARED_MAX;
use crate::sim::play::token::Symbol;
use crate::sim::play::verbs::verbs;
use std::borrow::Cow;

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Expected {
    Word(&'static str),
    Symbol(Symbol),
    /// A number in this inclusive range.
    Number(u64, u64),
    /// Any word of a vocabulary.
    AnyOf(Vocabulary),
    /// Something described in prose, with no completions.
    Described(&'static str),
    End,
}

/// The maximum number of a vocabulary's words that an error lists.
const LISTED_WORDS_MAX: usize = 20;

/// A class of words, such as the verbs or the servers.
#[derive(Clone, Copy, Debug)]
pub struct Vocabulary {
    description: &'static str,
    candidates: fn(&Scope) -> Vec<Candidate>,
}

/// A vocabulary made of the keywords of a table.
macro_rules! words_of {
    ($description:literal, $rows:expr) => {
        Self::new($description, |_| {
            $rows.map(|row| Candidate::new(row.word, row.sentence)).collect()
        })
    };
}

impl Vocabulary {
    pub const VERB: Self = words_of!("a verb", verbs());
    pub const ACTION_VERB: Self =
        words_of!("a verb that does something to the cluster", verbs().filter(|verb| verb.acts()));
    pub const HEADER_VERB: Self =
        words_of!("a word of the header", verbs().filter(|verb| verb.is_header()));
    pub const SETTING: Self = words_of!("a setting", SETTINGS.iter());
    pub const ACTION_SETTING: Self = words_of!(
        "a setting that may change during the run",
        SETTINGS.iter().filter(|row| row.is_action())
    );
    pub const EVENT: Self = words_of!("a kind of event", EVENTS.iter());
    pub const CONDITION: Self = words_of!("a condition", CONDITIONS.iter());
    pub const MESSAGE_FIELD: Self = words_of!("a field of a message", MESSAGE_FIELDS.iter());
    pub const RULE: Self = words_of!("a rule of the rulebook", RULES.iter());
    pub const INVARIANT: Self = words_of!("an invariant", INVARIANTS.iter());
    pub const FIELD: Self = Self::new("a field", |scope| {
        FIELDS.iter().flat_map(|row| field_candidates(row, scope)).collect()
    });
    pub const KIND: Self = Self::new("a kind of message", |_| {
        MessageKind::ALL.iter().map(|(_, word)| Candidate::new(*word, "")).collect()
    });
    pub const NODE: Self = Self::new("a server", |scope| name_candidates(nodes(scope)));
    /// A server, or the next new one.
    pub const NODE_OR_NEW: Self = Self::new("a server", |scope| {
        let new_node = NodeId((scope.nodes + 1).min(NODES_MAX));
        name_candidates(nodes(scope).chain([new_node]))
    });
    pub const NAME: Self =
        Self::new("the name of a request", |scope| name_candidates(scope.names.iter()));
    pub const MARK: Self = Self::new("an earlier `mark`", |scope| name_candidates(&scope.marks));

    const fn new(description: &'static str, candidates: fn(&Scope) -> Vec<Candidate>) -> Self {
        Self { description, candidates }
    }

    /// Lists the vocabulary's words in parentheses, for an error message. Returns an empty string if the words depend
    /// on the play, and `None` if there are too many.
    fn word_list(self) -> Option<String> {
        let smallest_scope = Scope::new(1, NamesInUse::default());
        let candidates = (self.candidates)(&smallest_scope);
        if candidates.iter().all(Candidate::is_name) {
            return Some(String::new());
        }
        if candidates.len() > LISTED_WORDS_MAX {
            return None;
        }
        let mut words: Vec<&str> = candidates.iter().map(|candidate| &*candidate.word).collect();
        // Skip prefixes such as `kv.`, which need a key.
        words.retain(|word| !word.ends_with('.'));
        Some(format!(" ({})", words.join(", ")))
    }
}

/// Compares descriptions only.
impl PartialEq for Vocabulary {
    fn eq(&self, other: &Self) -> bool {
        self.description == other.description
    }
}

/// A word that would be accepted.
pub struct Candidate {
    pub word: Cow<'static, str>,
    /// Its description; empty if it needs none.
    pub sentence: &'static str,
}

impl Candidate {
    fn new(word: impl Into<Cow<'static, str>>, sentence: &'static str) -> Self {
        Self { word: word.into(), sentence }
    }

    /// Whether it comes from [`name_candidates`], and not from a table of keywords.
    fn is_name(&self) -> bool {
        matches!(self.word, Cow::Owned(_)) && self.sentence.is_empty()
    }
}

/// Candidates for the names of servers, requests or marks, which depend on the play.
fn name_candidates(names: impl IntoIterator<Item = impl ToString>) -> Vec<Candidate> {
    names.into_iter().map(|name| Candidate::new(name.to_string(), "")).collect()
}

fn nodes(scope: &Scope) -> impl Iterator<Item = NodeId> {
    (1..=scope.nodes).map(NodeId)
}

/// The spellings of a field; one per node if it takes a node suffix.
fn field_candidates(row: &'static FieldRow, scope: &Scope) -> Vec<Candidate> {
    match row.shape {
        FieldShape::Plain(_) => vec![Candidate::new(row.word, row.sentence)],
        FieldShape::OfKey(_) => vec![Candidate::new(format!("{}.", row.word), row.sentence)],
        FieldShape::OfNode(_) => nodes(scope)
            .map(|node| Candidate::new(format!("{}.{node}", row.word), row.sentence))
            .collect(),
    }
}

impl Expected {
    /// The acceptable words.
    pub fn candidates(self, scope: &Scope) -> Vec<Candidate> {
        match self {
            Self::Word(word) => vec![Candidate::new(word, "")],
            Self::AnyOf(vocabulary) => (vocabulary.candidates)(scope),
            Self::Symbol(_) | Self::Number(..) | Self::Described(_) | Self::End => Vec::new(),
        }
    }

    /// Whether it has too many words to list.
    pub fn has_too_many_words(self) -> bool {
        matches!(self, Self::AnyOf(vocabulary) if vocabulary.word_list().is_none())
    }

    fn description(self) -> String {
        match self {
            Self::Word(word) => format!("`{word}`"),
            Self::Symbol(symbol) => format!("`{}`", symbol.spelling()),
            Self::Number(min, u64::MAX) => format!("a number from {min} to 2^64-1"),
            Self::Number(min, COMPARED_MAX) => format!("a number from {min} to 2^63"),
            Self::Number(min, max) => format!("a number from {min} to {max}"),
            Self::AnyOf(vocabulary) => vocabulary.description.to_owned(),
            Self::Described(description) => description.to_owned(),
            Self::End => "the end of the statement".to_owned(),
        }
    }
}

/// The alternatives as `a, b or c`, without duplicates. With `lists_words`, each vocabulary also lists its words.
pub fn describe_alternatives(alternatives: &[Expected], lists_words: bool) -> String {
    let mut descriptions: Vec<String> = Vec::new();
    for alternative in alternatives {
        let mut description = alternative.description();
        if lists_words
            && let Expected::AnyOf(vocabulary) = alternative
            && let Some(words) = vocabulary.word_list()
        {
            description.push_str(&words);
        }
        if !descriptions.contains(&description) {
            descriptions.push(description);
        }
    }
    if descriptions.is_empty() { "nothing".to_owned() } else { join_with("or", descriptions) }
}
