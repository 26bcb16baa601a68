//! The cursor and the editing keys of a text field, which the prompt, the log editor and the help's search share.
//!
//! Positions are byte offsets. The cursor moves by graphemes, so it never splits an accented letter, a syllable or an emoji.

use crate::tui::toolkit::input::{Key, KeyCode};
use unicode_segmentation::UnicodeSegmentation;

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
}

/// The cursor of a text field. By default, it is at the end.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct LineCursor {
    bytes_after: usize,
}

impl LineCursor {
    pub(crate) fn at(position: usize, text: &str) -> Self {
        Self { bytes_after: text.len() - position }
    }

    /// The cursor's position, or the end if the text was replaced by one that has no such position.
    pub(crate) fn position(self, text: &str) -> usize {
        let position = text.len().checked_sub(self.bytes_after);
        position.filter(|position| text.is_char_boundary(*position)).unwrap_or(text.len())
    }

    /// Inserts `addition` before the cursor.
    pub(crate) fn insert(self, addition: &str, text: &mut String) {
        text.insert_str(self.position(text), addition);
    }

    pub(crate) fn apply(&mut self, edit: Edit, text: &mut String) {
        let position = self.position(text);
        let new_position = match edit {
            Edit::To(movement) => movement.target(text, position),
            Edit::CutTo(movement) => {
                let target = movement.target(text, position);
                text.drain(position.min(target)..position.max(target));
                position.min(target)
            }
        };
        *self = Self::at(new_position, text);
    }
}

impl CursorMove {
    fn target(self, text: &str, cursor: usize) -> usize {
        let (before, after) = text.split_at(cursor);
        let mut before = before.graphemes(true).rev();
        let mut after = after.graphemes(true);
        match self {
            Self::Start => 0,
            Self::End => text.len(),
            Self::LetterBefore => cursor - before.next().map_or(0, str::len),
            Self::LetterAfter => cursor + after.next().map_or(0, str::len),
            Self::WordBefore => cursor - len_through_word(before),
            Self::WordAfter => cursor + len_through_word(after),
        }
    }
}

/// The bytes up to the far end of the first word. Spaces and symbols such as `=` and `|` separate words.
fn len_through_word<'a>(graphemes: impl Iterator<Item = &'a str>) -> usize {
    let mut len = 0;
    let mut was_in_word = false;
    for grapheme in graphemes {
        let is_in_word =
            grapheme.starts_with(|first: char| first.is_alphanumeric() || "_-.".contains(first));
        if was_in_word && !is_in_word {
            break;
        }
        was_in_word = is_in_word;
        len += grapheme.len();
    }
    len
}
