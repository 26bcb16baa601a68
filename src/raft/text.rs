//! Escaping of untrusted text: control characters and invisible characters are written as escapes.
//!
//! Keys, values, titles, notes, file names and error texts are data, never instructions to a terminal. They are escaped
//! when they enter the display, and again when they are printed outside the window. Escaping is idempotent, because an
//! escape consists of printable characters. The price is that a backslash is not escaped, so the text `\n` and an actual
//! line feed look alike.
//!
//! Sentences use [`short`]. Traces use [`exact`], which does tell the two apart, and JSON uses [`for_json`]. Text files are
//! read through `decode`.

#[cfg(feature = "sim")]
pub(crate) mod checksum;
#[cfg(feature = "sim")]
mod decoder;
#[cfg(feature = "sim")]
pub(crate) mod glyphs;
#[cfg(feature = "sim")]
mod normalize;
mod shaping;

use std::borrow::Cow;
use std::fmt::{Display, Write};

#[cfg(feature = "sim")]
pub(crate) use decoder::Lines;
#[cfg(feature = "sim")]
pub use decoder::{NUL_ERROR, decode};
#[cfg(feature = "sim")]
pub(crate) use normalize::{LINE_ENDS, from_full_width, unify_line_ends};

/// The most characters of a key or a value that a sentence shows.
pub const TEXT_CHARS_MAX: usize = 40;

/// The most combining marks kept on one character: more would overlap the neighbouring lines.
pub const MARKS_MAX: usize = 8;

/// Characters that are not control characters, but are invisible or change the order or width of others.
const INVISIBLE: [(char, char); 17] = [
    ('\u{ad}', '\u{ad}'),       // soft hyphen
    ('\u{34f}', '\u{34f}'),     // grapheme joiner
    ('\u{61c}', '\u{61c}'),     // Arabic letter mark
    ('\u{115f}', '\u{1160}'),   // Hangul fillers
    ('\u{17b4}', '\u{17b5}'),   // Khmer inherent vowels
    ('\u{180b}', '\u{180f}'),   // Mongolian separators
    ('\u{200b}', '\u{200f}'),   // zero-width space and joiners, direction marks
    ('\u{2028}', '\u{202e}'),   // line separators, embeddings and overrides
    ('\u{2060}', '\u{206f}'),   // word joiner, isolates
    ('\u{3164}', '\u{3164}'),   // Hangul filler
    ('\u{fe00}', '\u{fe0f}'),   // variation selectors
    ('\u{feff}', '\u{feff}'),   // byte-order mark
    ('\u{ffa0}', '\u{ffa0}'),   // Hangul filler, half width
    ('\u{fff0}', '\u{fffb}'),   // annotations
    ('\u{1bca0}', '\u{1bca3}'), // marks of shorthand
    ('\u{1d173}', '\u{1d17a}'), // marks of musical notation
    ('\u{e0000}', '\u{e0fff}'), // tags, more variation selectors
];

const COMBINING_MARKS: [(char, char); 5] = [
    ('\u{300}', '\u{36f}'),
    ('\u{1ab0}', '\u{1aff}'),
    ('\u{1dc0}', '\u{1dff}'),
    ('\u{20d0}', '\u{20ff}'),
    ('\u{fe20}', '\u{fe2f}'),
];

/// Escapes control characters and invisible characters: `\n`, `\e`, `\x07`, `\u{202e}`.
///
/// Wide characters stay, and so do up to [`MARKS_MAX`] accents per character, and the joiners and selectors inside an emoji
/// or a word that is spelled with them. Text that needs no escape is borrowed.
pub fn visible(text: &str) -> Cow<'_, str> {
    escape_with(text, escape)
}

/// Like [`visible`], for bytes that should be UTF-8. An invalid byte is written like `\xff`.
pub fn visible_bytes(bytes: &[u8]) -> Cow<'_, str> {
    if let Ok(text) = str::from_utf8(bytes) {
        return visible(text);
    }
    let mut out = String::with_capacity(bytes.len() * 2);
    for chunk in bytes.utf8_chunks() {
        out.push_str(&visible(chunk.valid()));
        for byte in chunk.invalid() {
            escape_byte(&mut out, *byte);
        }
    }
    Cow::Owned(out)
}

/// Like [`visible_bytes`], but doubles each backslash, so different bytes never look the same. For programs to read.
pub fn exact(bytes: &[u8]) -> String {
    let mut doubled = Vec::with_capacity(bytes.len());
    for &byte in bytes {
        if byte == b'\\' {
            doubled.push(byte);
        }
        doubled.push(byte);
    }
    visible_bytes(&doubled).into_owned()
}

/// A key or a value as a string for JSON: the text itself or, if it is not UTF-8, its [`exact`] form.
pub fn for_json(bytes: &[u8]) -> String {
    str::from_utf8(bytes).map_or_else(|_| exact(bytes), str::to_owned)
}

/// The bytes in hexadecimal, unless they are UTF-8. JSON output adds this because a `\xff` from [`for_json`] is
/// ambiguous.
pub fn hex_unless_text(bytes: &[u8]) -> Option<String> {
    str::from_utf8(bytes).is_err().then(|| hex(bytes))
}

/// Two hexadecimal digits per byte.
pub fn hex(bytes: &[u8]) -> String {
    let mut digits = String::with_capacity(2 * bytes.len());
    for byte in bytes {
        write!(digits, "{byte:02x}").expect("writing to a String cannot fail");
    }
    digits
}

/// A key or a value within a sentence: a plain word as it is, other text in quotes, and no more than
/// [`TEXT_CHARS_MAX`] characters of it.
pub fn short(bytes: &[u8]) -> String {
    match escaped_prefix(bytes, TEXT_CHARS_MAX) {
        (escaped, Some(end)) => format!("\"{}..\" ({} bytes)", &escaped[..end], bytes.len()),
        (escaped, None) if is_plain_word(&escaped) => escaped.into_owned(),
        (escaped, None) => in_quotes(&escaped),
    }
}

/// Escapes enough of `bytes` to show `chars_max` characters. If the result is longer, also returns the offset to cut it
/// at.
pub(crate) fn escaped_prefix(bytes: &[u8], chars_max: usize) -> (Cow<'_, str>, Option<usize>) {
    // A character has at most four bytes, and whether it is escaped depends on a few that follow it.
    let chars_read = chars_max.saturating_add(shaping::LOOK_AHEAD);
    let head = &bytes[..bytes.len().min(chars_read.saturating_mul(4))];
    let escaped = visible_bytes(head);
    let end = escaped.char_indices().nth(chars_max).map(|(end, _)| end);
    // Do not cut right after a zero-width joiner: without the character that follows, it would be escaped on display.
    let end = end.map(|end| escaped[..end].trim_end_matches(is_unseen).len());
    (escaped, end)
}

/// Joins items as in `a, b and c`, where `conjunction` is `and`.
pub(crate) fn join_with(conjunction: &str, items: impl IntoIterator<Item: Display>) -> String {
    let mut items: Vec<_> = items.into_iter().map(|item| item.to_string()).collect();
    let last = items.pop().unwrap_or_default();
    if items.is_empty() { last } else { format!("{} {conjunction} {last}", items.join(", ")) }
}

/// The numbers from one to ten.
pub(crate) const NUMBER_WORDS: [&str; 10] =
    ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];

/// `five`, or `12` for a number above ten.
pub(crate) fn number_word(number: usize) -> String {
    let word = number.checked_sub(1).and_then(|index| NUMBER_WORDS.get(index));
    word.map_or_else(|| number.to_string(), |it| (*it).to_owned())
}

/// Whether a text begins with these words, whatever spaces separate them. Text from web pages has no-break spaces.
pub(crate) fn starts_with_words(text: &str, prefix: &str) -> bool {
    let mut words = text.split_whitespace();
    prefix.split(' ').all(|wanted| words.next().is_some_and(|word| word.starts_with(wanted)))
}

fn is_plain_word(text: &str) -> bool {
    !text.is_empty()
        && text.chars().all(|character| character.is_ascii_alphanumeric() || character == '_')
}

pub fn in_quotes(text: &str) -> String {
    format!("\"{}\"", text.replace('"', "\\\""))
}

/// A string of the play language that reads back as exactly these bytes, and that a terminal can safely show.
#[cfg(feature = "sim")]
pub(crate) fn string_literal(bytes: &[u8]) -> String {
    in_quotes(&exact(bytes)).replace("$i", "\\$i")
}

/// Like [`visible`], for a line of JSON, with escapes such as `\u202e`. Such characters can occur only in its strings.
pub fn visible_json(line: &str) -> Cow<'_, str> {
    escape_with(line, |out, character| {
        for unit in character.encode_utf16(&mut [0; 2]) {
            write!(out, "\\u{unit:04x}").expect("writing to a String cannot fail");
        }
    })
}

/// Replaces each character that needs an escape with what `escape` appends for it.
fn escape_with(text: &str, escape: fn(&mut String, char)) -> Cow<'_, str> {
    // Most text is plain ASCII, which is faster to check byte by byte.
    let ascii_len = text.bytes().take_while(|byte| (b' '..=b'~').contains(byte)).count();
    let mut out = String::new();
    let mut copied_len = 0;
    let mut mark_count = 0;
    for (offset, character) in text[ascii_len..].char_indices() {
        let start = ascii_len + offset;
        let end = start + character.len_utf8();
        mark_count = if is_in(&COMBINING_MARKS, character) { mark_count + 1 } else { 0 };
        if needs_escape(character, mark_count)
            && !shaping::affects_shaping(&text[..start], character, &text[end..])
        {
            out.push_str(&text[copied_len..start]);
            escape(&mut out, character);
            copied_len = end;
        }
    }
    if copied_len == 0 { Cow::Borrowed(text) } else { Cow::Owned(out + &text[copied_len..]) }
}

/// Whether a character must be escaped. `mark_count` is its one-based position in a run of combining marks, or else 0.
fn needs_escape(character: char, mark_count: usize) -> bool {
    if mark_count > 0 {
        return mark_count > MARKS_MAX;
    }
    let is_plain_ascii = character == ' ' || character.is_ascii_graphic();
    !is_plain_ascii && (character.is_control() || is_unseen(character))
}

/// Whether a character is invisible without being a control character, such as a zero-width space or a direction mark.
pub fn is_unseen(character: char) -> bool {
    is_in(&INVISIBLE, character)
}

fn is_in(ranges: &[(char, char)], character: char) -> bool {
    ranges.iter().any(|&(first, last)| (first..=last).contains(&character))
}

fn escape(out: &mut String, character: char) {
    match character {
        '\n' => out.push_str("\\n"),
        '\r' => out.push_str("\\r"),
        '\t' => out.push_str("\\t"),
        '\u{1b}' => out.push_str("\\e"),
        '\0'..='\u{7f}' => escape_byte(out, character as u8),
        _ => write!(out, "\\u{{{:x}}}", u32::from(character))
            .expect("writing to a String cannot fail"),
    }
}

fn escape_byte(out: &mut String, byte: u8) {
    write!(out, "\\x{byte:02x}").expect("writing to a String cannot fail");
}
