//! Quotes the user's text in notes and errors.
//!
//! The parser works on a normalised text, in which `S₁ = 1` and `S1 → 1` both look like `S1: 1`. To quote what the user
//! really typed, an error first marks the normalised words, which are later looked up in the original text.

use super::LogsError;
use super::decoration::{LINE_ENDS, normalized};
use super::variables::Variables;
use crate::raft::text::{TEXT_CHARS_MAX, visible};
use std::ops::Range;

/// Encloses an excerpt. Normalisation turns every `\r` into `\n`, so an excerpt cannot contain this character.
const DELIMITER: char = '\r';

/// Puts the user's text in backticks for a message, escaped and truncated.
pub(super) fn quote(word: &str) -> String {
    let ellipsis = if word.chars().count() > TEXT_CHARS_MAX { "..." } else { "" };
    format!("`{}{ellipsis}`", visible(&word.chars().take(TEXT_CHARS_MAX).collect::<String>()))
}

/// Marks normalised words in an error message, so that [`LogsError::quoting`] can replace them with the original.
pub(super) fn excerpt(words: &str) -> String {
    format!("{DELIMITER}{words}{DELIMITER}")
}

impl LogsError {
    /// Replaces each [`excerpt`] by a quote from the original text, or by the error's whole line if it is not found.
    pub(super) fn quoting(self, text: &str, variables: &Variables) -> Self {
        let text = text.replace("\r\n", "\n");
        let line = text.split(LINE_ENDS).nth(self.line - 1).unwrap_or_default();
        let mut message = String::new();
        for (position, part) in self.message.split(DELIMITER).enumerate() {
            if position % 2 == 0 {
                message.push_str(part);
                continue;
            }
            let words = variables.restored(part);
            let original = find(line, words.trim()).or_else(|| find(&text, words.trim()));
            message.push_str(&quote(original.unwrap_or(line.trim())));
        }
        Self { message, ..self }
    }
}

/// Finds the part of the original `text` that was normalised to `words`, by matching their letters and digits.
fn find<'a>(text: &'a str, words: &str) -> Option<&'a str> {
    if let Some(start) = text.find(words) {
        return Some(&text[start..start + words.len()]);
    }
    let wanted: Vec<_> = words.chars().filter(|it| it.is_alphanumeric()).collect();
    let letters = letters_in(text);
    let marks_before = words.chars().take_while(|it| !it.is_alphanumeric()).filter(|it| *it != ' ');
    let marks_after = words.chars().rev().take_while(|it| !it.is_alphanumeric());
    let (marks_before, marks_after) = (marks_before.count(), marks_after.count());
    letters.windows(wanted.len().max(1)).find_map(|run| {
        if !run.iter().map(|(letter, _)| letter).eq(&wanted) {
            return None;
        }
        let (start, end) = (run[0].1.start, run[run.len() - 1].1.end);
        let start = start - punctuation_length(text[..start].chars().rev(), marks_before)?;
        let end = end + punctuation_length(text[end..].chars(), marks_after)?;
        Some(&text[start..end])
    })
}

/// The letters and digits of a text in their plain form, each with its position.
fn letters_in(text: &str) -> Vec<(char, Range<usize>)> {
    let letters = text.char_indices().filter_map(|(start, character)| {
        let plain = normalized(&character.to_string()).chars().next()?;
        plain.is_alphanumeric().then_some((plain, start..start + character.len_utf8()))
    });
    letters.collect()
}

/// Returns the length in bytes of the next `count` punctuation marks, including spaces before them. An arrow counts as
/// one mark. Returns `None` if a letter or digit comes first, or if there are too few marks.
fn punctuation_length(characters: impl Iterator<Item = char>, count: usize) -> Option<usize> {
    let mut characters = characters.peekable();
    if characters.peek().is_some_and(|next| next.is_alphanumeric()) {
        return None;
    }
    let mut length = 0;
    for _ in 0..count {
        while let Some(space) = characters.next_if(|next| next.is_whitespace()) {
            length += space.len_utf8();
        }
        let mark = characters.next().filter(|mark| !mark.is_alphanumeric())?;
        let rest_of_arrow =
            characters.next_if(|next| matches!((mark, next), ('-', '>') | ('<', '-')));
        length += mark.len_utf8() + usize::from(rest_of_arrow.is_some());
    }
    Some(length)
}
