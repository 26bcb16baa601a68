//! Parse errors: one sentence with a source position, and a "did you mean" suggestion.
//!
//! This module only words the errors; `super::parse` knows what is expected where.

use super::statement::SourcePosition;
use crate::raft::text::escaped_prefix;
use std::fmt;

/// A parse error. If a text has one, none of it runs. It is displayed as `LINE:COLUMN: MESSAGE`.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{place}: {fault}")]
#[non_exhaustive]
pub struct ParseError {
    /// The position of the wrong or missing word.
    pub place: SourcePosition,
    /// What is wrong there.
    pub fault: ParseErrorKind,
}

/// The kind of a parse error.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ParseErrorKind {
    Unexpected {
        /// The token found, in backticks or quotes.
        found: String,
        expected: String,
        /// The word that was probably meant.
        hint: Option<String>,
    },
    /// Any other error, as one sentence without its full stop.
    Impossible(String),
}

impl ParseError {
    /// An error with a message of its own, as opposed to "expected .., found ..".
    pub(super) fn custom(position: SourcePosition, message: impl Into<String>) -> Self {
        Self { place: position, fault: ParseErrorKind::Impossible(message.into()) }
    }

    pub(super) fn unexpected(
        position: SourcePosition,
        found: String,
        expected: impl Into<String>,
    ) -> Self {
        let kind = ParseErrorKind::Unexpected { found, expected: expected.into(), hint: None };
        Self { place: position, fault: kind }
    }
}

/// Appended to `expected` if the valid words are too many to list.
pub(super) const HELP_POINTER: &str = " (`granary-tui help language` lists them)";

impl ParseErrorKind {
    /// Removes the pointer to `granary-tui help`, for users who have no shell at hand.
    #[must_use]
    pub fn without_help(mut self) -> Self {
        if let Self::Unexpected { expected, .. } = &mut self {
            let len_without_pointer = expected.trim_end_matches(HELP_POINTER).len();
            expected.truncate(len_without_pointer);
        }
        self
    }
}

impl fmt::Display for ParseErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unexpected { found, expected, hint } => {
                write!(f, "expected {expected}, found {found}")?;
                if let Some(word) = hint {
                    write!(f, "; did you mean `{word}`?")?;
                }
                Ok(())
            }
            Self::Impossible(message) => f.write_str(message),
        }
    }
}

/// The maximum number of characters of a word that an error quotes.
const QUOTED_CHARS_MAX: usize = 40;

/// A word as an error quotes it: truncated, and safe to print on a terminal.
pub(super) fn printable_word(word: &str) -> String {
    escape_and_truncate(word, QUOTED_CHARS_MAX)
}

/// Escapes a text and truncates it to `chars_max` characters, marking the cut with `..`.
pub(super) fn escape_and_truncate(text: &str, chars_max: usize) -> String {
    match escaped_prefix(text.as_bytes(), chars_max) {
        (escaped, Some(end)) => format!("{}..", &escaped[..end]),
        (escaped, None) => escaped.into_owned(),
    }
}

/// No keyword is longer than this.
const KEYWORD_BYTES_MAX: usize = 24;

/// The candidate closest to a misspelled word, if any is close enough; the first wins a tie. Failing that, the only
/// candidate that starts with the word.
pub fn nearest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    if word.len() > KEYWORD_BYTES_MAX {
        return None;
    }
    let edits_max = match word.chars().count() {
        // Too short to guess what was meant.
        0..=2 => return None,
        3..=5 => 1,
        _ => 2,
    };
    let candidates: Vec<_> = candidates.into_iter().collect();
    closest_within(edits_max, word, &candidates).or_else(|| only_completion(word, &candidates))
}

/// The first of the candidates that differ from the word by the fewest edits, at least 1 and at most `edits_max`.
fn closest_within<'a>(edits_max: usize, word: &str, candidates: &[&'a str]) -> Option<&'a str> {
    let mut closest = None;
    let mut fewest_edits = edits_max + 1;
    for &candidate in candidates {
        // The number of letters that the candidate lacks is a cheap lower bound on the edit distance. Speed matters,
        // because the prompt computes a suggestion on every keystroke.
        let missing_letters = word.chars().filter(|letter| !candidate.contains(*letter));
        if candidate.len() > KEYWORD_BYTES_MAX
            || missing_letters.take(fewest_edits).count() == fewest_edits
        {
            continue;
        }
        let edits = strsim::osa_distance(word, candidate);
        if edits > 0 && edits < fewest_edits {
            closest = Some(candidate);
            fewest_edits = edits;
        }
    }
    closest
}

/// The candidate that starts with the prefix and is longer, if there is exactly one.
fn only_completion<'a>(prefix: &str, candidates: &[&'a str]) -> Option<&'a str> {
    let mut completions = candidates
        .iter()
        .filter(|candidate| candidate.starts_with(prefix) && candidate.len() > prefix.len());
    match (completions.next(), completions.next()) {
        (Some(only), None) => Some(only),
        _ => None,
    }
}
