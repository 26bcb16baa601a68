//! The command of an entry in given logs or in a `preset`, and how each of them writes it.

use crate::raft::command::{Command, Serial};
use crate::raft::log::entry::NOOP;
use crate::raft::log::wire::{decode_command, put_command, put_serial, serial_of};
use crate::raft::log::{Entry, LogPosition};
use crate::raft::text::{TEXT_CHARS_MAX, in_quotes, short, string_literal, visible_bytes};
use crate::sim::cluster::settings::is_placeholder;
use std::fmt;
use std::sync::Arc;

/// A client's command or a no-op, encoded as the payload of an entry.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct GivenCommand(Arc<[u8]>);

impl GivenCommand {
    pub(crate) fn new(command: Command<'_>, serial: Option<Serial>) -> Self {
        let mut payload = Vec::new();
        if let Some(serial) = serial {
            put_serial(&mut payload, serial);
        }
        put_command(&mut payload, &command);
        Self(payload.into())
    }

    pub(crate) fn set(key: &str, value: &str) -> Self {
        Self::new(Command::Set { key: key.as_bytes(), value: value.as_bytes() }, None)
    }

    /// The command of an entry for which none is given: `k7=t3` for #7 from term 3.
    pub(crate) fn default_at(LogPosition { index, term }: LogPosition) -> Self {
        Self::set(&format!("k{index}"), &format!("t{term}"))
    }

    /// Returns `None` for the default command and for a configuration.
    pub(crate) fn of(entry: Entry<'_>) -> Option<Self> {
        let payload = entry.payload.as_bytes();
        let is_given = match decode_command(payload) {
            Ok(command) => {
                serial_of(payload).is_some() || !is_placeholder(command, entry.position())
            }
            Err(_) => payload == [NOOP],
        };
        is_given.then(|| Self(payload.into()))
    }

    pub(crate) fn payload(&self) -> &[u8] {
        &self.0
    }

    pub(crate) fn is_noop(&self) -> bool {
        *self.0 == [NOOP]
    }

    /// Writes `x=3` or `city="New York"`. The notation for logs has no other commands, no escapes and no long texts.
    pub(crate) fn in_notation(&self) -> Option<String> {
        let Ok(Command::Set { key, value }) = decode_command(&self.0) else { return None };
        let (key, value) = (str::from_utf8(key).ok()?, str::from_utf8(value).ok()?);
        let write = |text: &str| {
            if is_word(text) {
                Some(text.to_owned())
            } else {
                is_quotable(text).then(|| in_quotes(text))
            }
        };
        // In a table, a key that starts with a digit would be taken for part of a term.
        let is_clear = !key.starts_with(|first: char| first.is_ascii_digit());
        is_clear.then_some(format!("{}={}", write(key)?, write(value)?))
    }

    /// Writes the arguments of a play's `submit`, such as `del x from c1 2`. Returns `None` for a no-op.
    pub(crate) fn in_play(&self) -> Option<String> {
        let mut text =
            decode_command(&self.0).ok()?.in_brief(|bytes| match str::from_utf8(bytes) {
                Ok(text) if is_word(text) => text.to_owned(),
                _ => string_literal(bytes),
            });
        text.extend(serial_of(&self.0).map(|it| format!(" from c{} {}", it.client, it.number)));
        Some(text)
    }
}

/// Whether a key or a value needs no quotes anywhere.
pub(crate) fn is_word(text: &str) -> bool {
    (1..=TEXT_CHARS_MAX).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

pub(crate) fn is_quotable(text: &str) -> bool {
    text.chars().count() <= TEXT_CHARS_MAX
        && !text.contains('"')
        && visible_bytes(text.as_bytes()) == text
}

impl fmt::Display for GivenCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match decode_command(&self.0) {
            Ok(command) => f.write_str(&command.in_brief(short)),
            Err(_) => f.write_str("no-op"),
        }
    }
}
