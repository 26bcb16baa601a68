//! The editing keys of a text field, which the prompt and the help's search share.
//!
//! Positions are byte offsets, always at the start of a character of non-zero width, so that an accent is never separated
//! from its letter.

use crate::tui::toolkit::input::{Key, KeyCode};
use unicode_width::UnicodeWidthChar;

/// An editing command.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Edit {
    /// Moves the cursor.
    To(CursorMove),
    /// Deletes from the cursor to the target.
    CutTo(CursorMove),
}

/// A position relative to the cursor.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CursorMove {
    Start,
    End,
    /// Before the character on the left.
    LetterBefore,
    /// After the character on the right.
    LetterAfter,
    /// At the start of the word on the left.
    WordBefore,
    /// At the end of the word on the right.
    WordAfter,
}

const fn with_ctrl(code: KeyCode) -> Key {
    Key { code, ctrl: true, alt: false }
}

/// The editing keys, as in a shell.
pub const EDITS: [(Key, Edit); 28] = [
    (Key::plain(KeyCode::Left), Edit::To(CursorMove::LetterBefore)),
    (Key::plain(KeyCode::Right), Edit::To(CursorMove::LetterAfter)),
    (Key::plain(KeyCode::Home), Edit::To(CursorMove::Start)),
    (Key::plain(KeyCode::End), Edit::To(CursorMove::End)),
    (Key::plain(KeyCode::Backspace), Edit::CutTo(CursorMove::LetterBefore)),
    (Key::plain(KeyCode::Delete), Edit::CutTo(CursorMove::LetterAfter)),
    (Key::ctrl('a'), Edit::To(CursorMove::Start)),
    (Key::ctrl('e'), Edit::To(CursorMove::End)),
    (Key::ctrl('b'), Edit::To(CursorMove::LetterBefore)),
    (Key::ctrl('f'), Edit::To(CursorMove::LetterAfter)),
    (Key::ctrl('d'), Edit::CutTo(CursorMove::LetterAfter)),
    (Key::ctrl('h'), Edit::CutTo(CursorMove::LetterBefore)),
    (Key::ctrl('w'), Edit::CutTo(CursorMove::WordBefore)),
    (Key::ctrl('u'), Edit::CutTo(CursorMove::Start)),
    (Key::ctrl('k'), Edit::CutTo(CursorMove::End)),
    (Key::char('b').with_alt(), Edit::To(CursorMove::WordBefore)),
    (Key::char('f').with_alt(), Edit::To(CursorMove::WordAfter)),
    (Key::char('d').with_alt(), Edit::CutTo(CursorMove::WordAfter)),
    (with_ctrl(KeyCode::Left), Edit::To(CursorMove::WordBefore)),
    (with_ctrl(KeyCode::Right), Edit::To(CursorMove::WordAfter)),
    (with_ctrl(KeyCode::Home), Edit::CutTo(CursorMove::Start)),
    (with_ctrl(KeyCode::End), Edit::CutTo(CursorMove::End)),
    (with_ctrl(KeyCode::Backspace), Edit::CutTo(CursorMove::WordBefore)),
    (with_ctrl(KeyCode::Delete), Edit::CutTo(CursorMove::WordAfter)),
    (Key::plain(KeyCode::Left).with_alt(), Edit::To(CursorMove::WordBefore)),
    (Key::plain(KeyCode::Right).with_alt(), Edit::To(CursorMove::WordAfter)),
    (Key::plain(KeyCode::Backspace).with_alt(), Edit::CutTo(CursorMove::WordBefore)),
    (Key::plain(KeyCode::Delete).with_alt(), Edit::CutTo(CursorMove::WordAfter)),
];

impl Edit {
    pub(crate) fn of_key(key: Key) -> Option<Self> {
        EDITS.iter().find(|(edit_key, _)| *edit_key == key).map(|(_, edit)| *edit)
    }

    /// Edits a line, and returns the new position of its cursor.
    pub(crate) fn apply(self, text: &mut String, cursor: usize) -> usize {
        match self {
            Self::To(movement) => movement.target(text, cursor),
            Self::CutTo(movement) => {
                let target = movement.target(text, cursor);
                text.drain(cursor.min(target)..cursor.max(target));
                cursor.min(target)
            }
        }
    }
}

impl CursorMove {
    fn target(self, text: &str, cursor: usize) -> usize {
        let (before, after) = text.split_at(cursor);
        let is_separator = |character| !is_word_char(character);
        match self {
            Self::Start => 0,
            Self::End => text.len(),
            Self::LetterBefore => before.rfind(has_width).unwrap_or(0),
            Self::LetterAfter => {
                let next =
                    after.char_indices().skip(1).find(|(_, character)| has_width(*character));
                next.map_or(text.len(), |(offset, _)| cursor + offset)
            }
            Self::WordBefore => {
                before.trim_end_matches(is_separator).trim_end_matches(is_word_char).len()
            }
            Self::WordAfter => {
                text.len()
                    - after.trim_start_matches(is_separator).trim_start_matches(is_word_char).len()
            }
        }
    }
}

fn has_width(character: char) -> bool {
    character.width().unwrap_or(0) > 0
}

/// Spaces and signs such as `=` and `|` separate words. Accents belong to their letters.
fn is_word_char(character: char) -> bool {
    character.is_alphanumeric() || matches!(character, '_' | '-' | '.') || !has_width(character)
}
