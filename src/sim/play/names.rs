//! Names of requests: which words may be one, and which are taken.
//!
//! Knows nothing of outcomes; those are in [`super::observations`].

use super::condition::{AND, CONDITIONS};
use super::field::FIELDS;
use super::statement::Statement;
use super::token::{TokenKind, tokens};
use crate::ids::NodeId;
use crate::transport::MessageNumber;
use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

/// The name of a request: a word that is used once in a play.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Name(Arc<str>);

/// Words besides those that begin a condition that are never a name.
const RESERVED: &[&str] = &["all", "live", "max", AND];

impl Name {
    /// The name that a word spells; `None` where the word means something else in a condition.
    pub fn new(word: &str) -> Option<Self> {
        let is_free = !word.is_empty() && Self::other_meaning(word).is_none();
        is_free.then(|| Self(word.into()))
    }

    /// What a word means in a condition already, if it means something.
    pub fn other_meaning(word: &str) -> Option<&'static str> {
        let meanings = [
            (node_word(word).is_some(), "a server"),
            (message_word(word).is_some(), "a message"),
            (is_field(word), "a field"),
            (RESERVED.contains(&word), "a word of the language"),
            (CONDITIONS.iter().any(|row| row.word == word), "a condition"),
        ];
        meanings.iter().find(|(means, _)| *means).map(|(_, meaning)| *meaning)
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The names that earlier statements have given: to requests, and to new servers.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct NamesInUse {
    requests: BTreeSet<Name>,
    /// Statements have named servers up to this one.
    servers: u64,
}

impl NamesInUse {
    /// No request has a name, and there are this many servers.
    pub fn of_servers(servers: u64) -> Self {
        Self { servers, ..Self::default() }
    }

    /// Takes a name; tells whether it was free.
    pub fn insert(&mut self, name: Name) -> bool {
        self.requests.insert(name)
    }

    /// Takes the names that these statements give.
    pub fn take_from(&mut self, statements: &[Statement]) {
        for statement in statements {
            self.requests.extend(statement.what.name().cloned());
            self.extend_servers(statement.what.named_server().map_or(0, |server| server.0));
        }
    }

    /// Servers up to this one may be named.
    pub fn extend_servers(&mut self, last: u64) {
        self.servers = self.servers.max(last);
    }

    pub fn contains(&self, name: &Name) -> bool {
        self.requests.contains(name)
    }

    /// The names of requests, in the order of the alphabet.
    pub fn iter(&self) -> impl Iterator<Item = &Name> {
        self.requests.iter()
    }

    /// The last server that statements have named.
    pub(super) fn servers(&self) -> u64 {
        self.servers
    }
}

/// Moments that every run has; no mark has their names.
pub const MOMENTS: [&str; 2] = ["start", "end"];

/// Whether a word may name a moment. Marks are a list of their own: the name of a request or of a node may be one too.
pub fn is_mark(word: &str) -> bool {
    !MOMENTS.contains(&word)
        && matches!(
            tokens(word).list.first().map(|token| &token.kind),
            Some(TokenKind::Word(spelling)) if spelling.text == word && spelling.slots.is_empty()
        )
}

/// The node that a word spells: `s` and a number from 1 without leading zeros.
pub fn node_word(word: &str) -> Option<NodeId> {
    numbered(word, 's').map(NodeId)
}

/// The message number that a word spells: `m` and a number from 1 without leading zeros.
pub fn message_word(word: &str) -> Option<MessageNumber> {
    numbered(word, 'm').map(MessageNumber)
}

/// A number too large for any node or message still has their shape, and so is never taken for something else.
fn numbered(word: &str, letter: char) -> Option<u64> {
    let digits = word.strip_prefix(letter)?;
    let plain = !digits.starts_with('0') && is_number(digits);
    plain.then(|| digits.parse().unwrap_or(u64::MAX))
}

/// Whether a word is a plain decimal.
pub fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_field(word: &str) -> bool {
    let stem = word.split_once('.').map(|(stem, _)| stem);
    FIELDS.iter().any(|row| row.word == word || (row.is_of_something() && Some(row.word) == stem))
}
