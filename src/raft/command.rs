//! What clients ask of the replicated store, and what they are told.
//!
//! Knows nothing of terms, indexes or bytes on a disk. Read [`crate::log`] and [`crate::state`] next.

use std::sync::Arc;

/// The longest key, in bytes; the shortest is 1.
pub const KEY_BYTES_MAX: usize = 4096;
/// The longest value, in bytes; the shortest is 0.
pub const VALUE_BYTES_MAX: usize = 1 << 20;

/// One operation on the key-value store. Keys and values are bytes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Command<'a> {
    /// Bind the key to the value.
    Set {
        /// 1 to [`KEY_BYTES_MAX`] bytes.
        key: &'a [u8],
        /// At most [`VALUE_BYTES_MAX`] bytes.
        value: &'a [u8],
    },
    /// Unbind the key; an absent key is no error.
    Delete {
        /// 1 to [`KEY_BYTES_MAX`] bytes.
        key: &'a [u8],
    },
    /// Read the key, in log order like a write.
    Get {
        /// 1 to [`KEY_BYTES_MAX`] bytes.
        key: &'a [u8],
    },
}

impl<'a> Command<'a> {
    /// The key that the command speaks of.
    pub fn key(&self) -> &'a [u8] {
        match *self {
            Self::Set { key, .. } | Self::Delete { key } | Self::Get { key } => key,
        }
    }

    /// Its word in plays and in JSON.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Set { .. } => "set",
            Self::Delete { .. } => "del",
            Self::Get { .. } => "get",
        }
    }

    /// `x=7`, or `x`. `text` makes a key or a value safe to show, and as short as its place needs it.
    pub fn operands(&self, text: impl Fn(&[u8]) -> String) -> String {
        match self {
            Self::Set { key, value } => format!("{}={}", text(key), text(value)),
            _ => text(self.key()),
        }
    }

    /// `set x=7`, `del x`, `get x`.
    pub fn in_words(&self, text: impl Fn(&[u8]) -> String) -> String {
        format!("{} {}", self.word(), self.operands(text))
    }

    /// The same where there is little room: a write is `x=7`.
    pub fn in_brief(&self, text: impl Fn(&[u8]) -> String) -> String {
        if matches!(self, Self::Set { .. }) { self.operands(text) } else { self.in_words(text) }
    }
}

/// The place of a command among those of its client, which numbers them and asks for one thing at a time (diss. 6.3). A
/// client that hears nothing sends the same command again under the same number, and it is done once.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Serial {
    /// The client. Written `c7`.
    pub client: u64,
    pub number: u64,
}

/// What an applied command gives back.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Reply {
    /// A set or a delete was applied.
    Ok,
    Value(Arc<[u8]>),
    /// A get found no such key.
    Absent,
}
