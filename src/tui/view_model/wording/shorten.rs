//! Escapes keys and values, and shortens them to a width. An ellipsis marks every cut.

use super::words;
use crate::sim::explain::wording::names::cut_outside_numbers;
use crate::tui::toolkit::pen::{columns, fitting_len};
use crate::tui::toolkit::theme::Theme;
use std::ops::Range;

/// The most bytes that are read for one column. An emoji of two columns can have 35.
const BYTES_PER_COLUMN: usize = 20;
/// The most characters that are read for one column, including combining marks and joiners.
const CHARS_PER_COLUMN: usize = 5;
/// Extra characters that are read to see whether the cut falls inside a number.
const LOOK_AHEAD: usize = 32;
/// From this width on, a shortened URL or path keeps both ends.
const WIDTH_FOR_BOTH_ENDS: u16 = 12;
/// The bytes that cannot begin a character.
const UTF8_CONTINUATION: Range<u8> = 0x80..0xc0;

/// Like [`start`], but a URL or a path also keeps its end, where similar ones differ: `https://…-07.pdf`.
pub(crate) fn value(bytes: &[u8], width: u16, theme: &Theme) -> String {
    let text = start(bytes, width, theme);
    let is_cut = text.ends_with(theme.signs.more) && text.as_bytes() != bytes;
    if width < WIDTH_FOR_BOTH_ENDS || !text.contains('/') || !is_cut {
        return text;
    }
    let mut head = start(bytes, width / 2, theme);
    // Drop the head's ellipsis: the tail starts with one.
    head.pop();
    let tail = end(bytes, width - columns(&head), theme);
    head + &tail
}

/// The whole text if it fits, or else its start: `https://exa…`.
pub(crate) fn start(bytes: &[u8], width: u16, theme: &Theme) -> String {
    let text = words::value(bytes, usize::from(width) * CHARS_PER_COLUMN + LOOK_AHEAD);
    if columns(&text) <= width {
        return text;
    }
    let kept = cut_outside_numbers(&text, fitting_len(&text, width.saturating_sub(1)));
    format!("{kept}{}", theme.signs.more)
}

/// The whole text if it fits, or else its end: `…:name`.
pub(crate) fn end(bytes: &[u8], width: u16, theme: &Theme) -> String {
    let skipped = bytes.len().saturating_sub((usize::from(width) + 1) * BYTES_PER_COLUMN);
    let text = words::value(&bytes[skipped..], usize::MAX);
    if skipped == 0 && columns(&text) <= width {
        return text;
    }
    let mut kept = words::tail(&text, width.saturating_sub(1));
    // Drop a partial number, so that `120` is not shown as `…20`, unless nothing else would be left.
    let is_digit = |character: char| character.is_ascii_digit();
    if text[..text.len() - kept.len()].ends_with(is_digit) && !kept.chars().all(is_digit) {
        kept = kept.trim_start_matches(is_digit);
    }
    format!("{}{kept}", theme.signs.more)
}

/// Shortens values so that they can still be told apart. Keeps their starts or, if those are equal, their ends. If the
/// ends are equal too, shows where each value first differs from the most similar one: `…v2/ind…`.
pub(crate) fn distinct(values: &[&[u8]], width: u16, theme: &Theme) -> Vec<String> {
    let ellipsis = theme.signs.more.to_string();
    for shorten in [value, end] {
        let texts: Vec<_> = values.iter().map(|value| shorten(value, width, theme)).collect();
        let is_unique = |text: &String| texts.iter().filter(|other| *other == text).count() == 1;
        if texts.iter().all(|text| is_unique(text) && (*text != ellipsis || width <= 1)) {
            return texts;
        }
    }
    let from_difference = |bytes: &&[u8]| {
        let whole = start(bytes, width, theme);
        let common_len =
            |other: &&[u8]| bytes.iter().zip(*other).take_while(|(a, b)| a == b).count();
        let common = values.iter().filter(|other| *other != bytes).map(common_len).max();
        // Begin with the whole character before the difference, or with the whole word if it is short.
        let before = &bytes[..common.unwrap_or(0)];
        let word_len = before.iter().rev().take_while(|it| it.is_ascii_alphanumeric()).count();
        let skipped = if (1..=usize::from(width / 3)).contains(&word_len) {
            before.len() - word_len
        } else {
            before.iter().rposition(|byte| !UTF8_CONTINUATION.contains(byte)).unwrap_or(0)
        };
        if skipped == 0 || !whole.ends_with(theme.signs.more) {
            return whole;
        }
        format!("{ellipsis}{}", start(&bytes[skipped..], width.saturating_sub(1), theme))
    };
    values.iter().map(from_difference).collect()
}
