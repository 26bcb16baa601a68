//! Names of requests, marks, servers and messages: which words are valid, and which are taken.
//!
//! The outcomes of named requests are in [`super::observations`].

use super::condition::{AND, CONDITIONS};
use super::field::FIELDS;
use super::statement::Statement;
use super::token::is_single_word;
use crate::raft::ids::NodeId;
use crate::raft::transport::MessageNumber;
use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

/// The name of a request, unique within a play.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Name(Arc<str>);

/// Reserved words, in addition to the keywords of conditions and fields.
const RESERVED: &[&str] = &["all", "live", "max", AND];

impl Name {
    /// Makes a name of a word; `None` if the word is empty or already means something in a condition.
    pub fn new(word: &str) -> Option<Self> {
        if word.is_empty() || Self::other_meaning(word).is_some() {
            return None;
        }
        Some(Self(word.into()))
    }

    /// The meaning that a word already has in a condition, if any.
    pub fn other_meaning(word: &str) -> Option<&'static str> {
        if node_word(word).is_some() {
            Some("a server")
        } else if message_word(word).is_some() {
            Some("a message")
        } else if is_field(word) {
            Some("a field")
        } else if RESERVED.contains(&word) {
            Some("a word of the language")
        } else if CONDITIONS.iter().any(|row| row.word == word) {
            Some("a condition")
        } else {
            None
        }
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

/// The names that earlier statements have given to requests and new servers.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct NamesInUse {
    requests: BTreeSet<Name>,
    /// The highest server number named so far.
    servers: u64,
}

impl NamesInUse {
    /// No request names, and this many servers.
    pub fn of_servers(servers: u64) -> Self {
        Self { servers, ..Self::default() }
    }

    /// The same request names, with this many servers.
    pub(crate) fn with_servers(&self, servers: u64) -> Self {
        Self { requests: self.requests.clone(), servers }
    }

    /// Reserves a name. Returns whether it was free.
    pub fn insert(&mut self, name: Name) -> bool {
        self.requests.insert(name)
    }

    /// Reserves the names that these statements introduce.
    pub fn take_from(&mut self, statements: &[Statement]) {
        for statement in statements {
            if let Some(name) = statement.what.name() {
                self.requests.insert(name.clone());
            }
            if let Some(server) = statement.what.named_server() {
                self.extend_servers(server.0);
            }
        }
    }

    /// Makes the servers up to `last` valid names.
    pub fn extend_servers(&mut self, last: u64) {
        self.servers = self.servers.max(last);
    }

    pub fn contains(&self, name: &Name) -> bool {
        self.requests.contains(name)
    }

    /// The request names, in alphabetical order.
    pub fn iter(&self) -> impl Iterator<Item = &Name> {
        self.requests.iter()
    }

    /// The highest server number named so far.
    pub(super) fn servers(&self) -> u64 {
        self.servers
    }
}

/// The built-in names of a run's first and last moments. Marks cannot use them.
pub const MOMENTS: [&str; 2] = ["start", "end"];

/// Whether a word can name a mark. Marks have their own namespace, so it may also be the name of a request or node.
pub fn is_mark(word: &str) -> bool {
    !MOMENTS.contains(&word) && is_single_word(word)
}

/// Parses a node name: `s` and a positive number without leading zeros.
pub fn node_word(word: &str) -> Option<NodeId> {
    number_after('s', word).map(NodeId)
}

/// Parses a message name: `m` and a positive number without leading zeros.
pub fn message_word(word: &str) -> Option<MessageNumber> {
    number_after('m', word).map(MessageNumber)
}

/// Parses `prefix` and a positive number without leading zeros. An overflowing number saturates, so that the word is
/// still recognised as a node or message.
pub(super) fn number_after(prefix: char, word: &str) -> Option<u64> {
    let digits = word.strip_prefix(prefix)?;
    if digits.starts_with('0') || !is_number(digits) {
        return None;
    }
    Some(digits.parse().unwrap_or(u64::MAX))
}

/// Whether a word is a plain decimal.
pub fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_field(word: &str) -> bool {
    match word.split_once('.') {
        Some((keyword, _)) => FIELDS.iter().any(|row| row.word == keyword && row.is_of_something()),
        None => FIELDS.iter().any(|row| row.word == word),
    }
}
