//! The command of an entry in given logs or in a `preset`, and how each of them writes it.

use crate::raft::command::{Command, Serial};
use crate::raft::log::entry::NOOP;
use crate::raft::log::wire::{decode_command, put_command, put_serial, serial_of};
use crate::raft::log::{Entry, LogPosition};
use crate::raft::text::{TEXT_CHARS_MAX, in_quotes, short, visible, visible_bytes};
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

    /// Returns `None` for the default command, a configuration, and a command that a play cannot express.
    pub(crate) fn of(entry: Entry<'_>) -> Option<Self> {
        let command = Self(entry.payload.as_bytes().into());
        let is_command = command.is_noop() || decode_command(&command.0).is_ok();
        (is_command
            && !Self::is_inexpressible(entry)
            && command != Self::default_at(entry.position()))
        .then_some(command)
    }

    /// Whether an entry has a key or a value that a play cannot express.
    pub(crate) fn is_inexpressible(entry: Entry<'_>) -> bool {
        let is_text = |bytes| str::from_utf8(bytes).is_ok();
        decode_command(entry.payload.as_bytes()).is_ok_and(|command| match command {
            Command::Set { key, value } => !is_text(key) || !is_text(value),
            _ => !is_text(command.key()),
        })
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
        let mut text = decode_command(&self.0).ok()?.in_brief(|bytes| {
            let text = String::from_utf8_lossy(bytes);
            if is_word(&text) {
                text.into_owned()
            } else {
                visible(&in_quotes(&text.replace('\\', "\\\\")).replace("$i", "\\$i")).into()
            }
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
