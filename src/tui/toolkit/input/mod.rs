//! Input events: keys, pastes, clicks and resizes, independent of escape sequences and of the drawing library.
//!
//! [`decode`] produces them from a terminal's bytes, and the keymap gives them a meaning.

pub mod decode;
pub(crate) mod script;
pub(crate) mod sequence;

/// An event from the terminal.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input {
    Key(Key),
    /// Pasted text, at most [`PASTE_MAX`] bytes. Control characters are not removed.
    Paste(String),
    /// The primary button was pressed on this cell (zero-based).
    Click {
        column: u16,
        row: u16,
    },
    /// The wheel was turned over this cell (zero-based).
    Wheel {
        up: bool,
        column: u16,
        row: u16,
    },
    /// The screen was resized and needs a full redraw.
    Resize,
    /// The program resumed after a suspend. The screen needs a full redraw, and the lost time is not caught up.
    Resumed,
    /// The terminal's reply to the query for its background colour.
    Background {
        is_light: bool,
    },
}

/// The most bytes kept of one paste. The rest is dropped.
pub const PASTE_MAX: usize = 64 * 1024;

/// A key and its modifiers. Shift is part of the character.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Key {
    pub code: KeyCode,
    /// Ctrl was held. The letter is then always lower case.
    pub ctrl: bool,
    /// Alt was held, or Esc came right before it.
    pub alt: bool,
}

/// The keys that terminals can tell apart.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum KeyCode {
    /// A character, never a control character.
    Char(char),
    /// F1 to F12.
    Function(u8),
    Enter,
    Esc,
    Tab,
    BackTab,
    Backspace,
    Delete,
    Insert,
    Up,
    Down,
    Left,
    Right,
    Home,
    End,
    PageUp,
    PageDown,
}

impl Key {
    pub const fn plain(code: KeyCode) -> Self {
        Self { code, ctrl: false, alt: false }
    }

    pub const fn char(character: char) -> Self {
        Self::plain(KeyCode::Char(character))
    }

    pub const fn ctrl(character: char) -> Self {
        Self { code: KeyCode::Char(character), ctrl: true, alt: false }
    }

    /// Whether this is a character without Ctrl or Alt.
    pub(crate) const fn types(self) -> bool {
        matches!(self, Self { code: KeyCode::Char(_), ctrl: false, alt: false })
    }

    #[must_use]
    pub const fn with_alt(self) -> Self {
        Self { alt: true, ..self }
    }
}

/// A key's name in the help and in messages: `space`, `Ctrl-L`, `x`.
pub fn name(key: Key) -> String {
    let base = match key.code {
        KeyCode::Char(' ') => "space".to_owned(),
        KeyCode::Char(c) if key.ctrl => c.to_ascii_uppercase().to_string(),
        KeyCode::Char(c) => c.to_string(),
        KeyCode::Function(number) => format!("F{number}"),
        KeyCode::PageUp => "PgUp".to_owned(),
        KeyCode::PageDown => "PgDn".to_owned(),
        code => format!("{code:?}"),
    };
    let ctrl = if key.ctrl { "Ctrl-" } else { "" };
    let alt = if key.alt { "Alt-" } else { "" };
    format!("{ctrl}{alt}{base}")
}
