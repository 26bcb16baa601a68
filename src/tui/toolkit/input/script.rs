//! Handles input from non-Latin keyboard layouts and input methods.

use super::{Key, KeyCode};
use crate::raft::text::from_full_width;

/// Replaces the key's character with its [`ascii_equivalent`].
pub(crate) fn to_ascii_key(key: Key) -> Key {
    match key.code {
        KeyCode::Char(character) => Key { code: KeyCode::Char(ascii_equivalent(character)), ..key },
        _ => key,
    }
}

pub(crate) fn is_non_latin_key(key: Key) -> bool {
    matches!(key.code, KeyCode::Char(character) if is_non_latin_letter(character))
}

/// Maps a full-width or Arabic character to the ASCII one on the same key, such as `？` to `?`. Returns any other
/// character unchanged.
pub(crate) fn ascii_equivalent(character: char) -> char {
    // Each of these ranges is in the order of ASCII.
    let (first, first_ascii) = match character {
        '\u{660}'..='\u{669}' => ('\u{660}', '0'),
        '\u{6f0}'..='\u{6f9}' => ('\u{6f0}', '0'),
        '\u{3000}' => return ' ',
        '。' => return '.',
        '\u{61f}' => return '?',
        _ => return from_full_width(character).unwrap_or(character),
    };
    let offset = u32::from(character) - u32::from(first);
    char::from_u32(u32::from(first_ascii) + offset).unwrap_or(character)
}

pub(crate) fn is_non_latin_letter(character: char) -> bool {
    // Greek, at U+0370, is the first non-Latin script. The excluded ranges hold accented Latin letters and full-width
    // forms.
    character.is_alphabetic()
        && character >= '\u{370}'
        && !matches!(character, '\u{1e00}'..='\u{1eff}' | '！'..='～')
}

/// The message shown when the user presses a non-Latin letter. No such letter has a binding.
pub(crate) const NEEDS_LATIN: &str = "the keys need a Latin layout: switch your keyboard";
