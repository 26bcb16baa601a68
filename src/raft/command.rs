//! Commands of the replicated key-value store, and their replies. Use them to write to a server or to read from it.
//!
//! Independent of terms, indexes and encodings. Read [`crate::raft::log`] and [`crate::raft::state`] next.

use super::text::in_quotes;
use std::sync::Arc;
use strum::IntoStaticStr;
use thiserror::Error;

/// The longest key, in bytes; the shortest is 1.
pub const KEY_BYTES_MAX: usize = 4096;
/// The longest value, in bytes; the shortest is 0.
pub const VALUE_BYTES_MAX: usize = 1 << 20;

/// One operation on the key-value store. Keys and values are bytes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Command<'a> {
    /// Set the key to the value.
    Set {
        /// 1 to [`KEY_BYTES_MAX`] bytes.
        key: &'a [u8],
        /// At most [`VALUE_BYTES_MAX`] bytes.
        value: &'a [u8],
    },
    /// Delete the key; an absent key is not an error.
    Delete {
        /// 1 to [`KEY_BYTES_MAX`] bytes.
        key: &'a [u8],
    },
    /// Read the key, in log order like a write.
    Get {
        /// 1 to [`KEY_BYTES_MAX`] bytes.
        key: &'a [u8],
    },
    /// Add to the decimal integer that the key holds. An absent key counts as 0.
    Increment {
        /// 1 to [`KEY_BYTES_MAX`] bytes.
        key: &'a [u8],
        /// Negative to subtract.
        by: i64,
    },
}

impl<'a> Command<'a> {
    pub fn key(&self) -> &'a [u8] {
        match *self {
            Self::Set { key, .. }
            | Self::Delete { key }
            | Self::Get { key }
            | Self::Increment { key, .. } => key,
        }
    }

    /// The value that a set stores.
    pub fn value(&self) -> Option<&'a [u8]> {
        if let Self::Set { value, .. } = *self { Some(value) } else { None }
    }

    /// Whether it can change the store.
    pub fn is_write(&self) -> bool {
        !matches!(self, Self::Get { .. })
    }

    /// The command's name in plays and in JSON.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Set { .. } => "set",
            Self::Delete { .. } => "del",
            Self::Get { .. } => "get",
            Self::Increment { .. } => "incr",
        }
    }

    /// Formats the operands as `x=7`, `x+=7` or `x`. `display` escapes and shortens a key or a value.
    pub fn operands(&self, display: impl Fn(&[u8]) -> String) -> String {
        let key = key_text(display(self.key()));
        match *self {
            Self::Set { value, .. } => format!("{key}={}", display(value)),
            Self::Increment { by, .. } if by < 0 => format!("{key}-={}", by.unsigned_abs()),
            Self::Increment { by, .. } => format!("{key}+={by}"),
            Self::Delete { .. } | Self::Get { .. } => key,
        }
    }

    /// Formats the command as `set x=7`, `x+=7`, `del x` or `get x`.
    pub fn in_words(&self, display: impl Fn(&[u8]) -> String) -> String {
        match self {
            Self::Increment { .. } => self.operands(display),
            _ => format!("{} {}", self.word(), self.operands(display)),
        }
    }

    /// Like [`Self::in_words`], but a set is just `x=7`.
    pub fn in_brief(&self, display: impl Fn(&[u8]) -> String) -> String {
        if self.value().is_some() { self.operands(display) } else { self.in_words(display) }
    }
}

/// Quotes an escaped key that ends in `+` or `-`, so that setting it does not look like an increment.
pub(crate) fn key_text(escaped: String) -> String {
    if escaped.ends_with(['+', '-']) { in_quotes(&escaped) } else { escaped }
}

/// A client's serial number for a command (diss. 6.3). A client has one command outstanding at a time. If it gets no
/// answer it retries with the same number, and the command is applied only once.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Serial {
    /// The client. Written `c7`.
    pub client: u64,
    pub number: u64,
}

/// The result of applying a command.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Reply {
    /// A set or a delete was applied.
    Ok,
    Value(Arc<[u8]>),
    /// A get found no such key.
    Absent,
    Sum(Sum),
}

/// The result of an increment: the key's new value, or why the key is unchanged.
pub type Sum = Result<i64, SumError>;

/// Why an increment changed nothing.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Error, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum SumError {
    #[error("the value is not a 64-bit integer")]
    NotAnInteger,
    #[error("the sum does not fit into 64 bits")]
    Overflow,
}
