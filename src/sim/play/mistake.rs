//! What is wrong with a text, in one sentence with its place, and the word that was probably meant.
//!
//! Only sentences; what is expected where is known in `super::parse`.

use super::statement::Place;
use crate::text::visible;
use std::fmt;

/// Something wrong in a text. Nothing of the text is run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Mistake {
    /// Where the wrong word stands, or where one is missing.
    pub place: Place,
    pub fault: Fault,
}

/// What is wrong at a place.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Fault {
    Unexpected {
        /// What stands there, in backticks or quotes.
        found: String,
        expected: String,
        /// The word that was probably meant.
        hint: Option<String>,
    },
    /// Nothing gives this any more: every word of the language is there.
    NotThereYet(String),
    /// Well-formed, but it cannot be; one sentence without its full stop.
    Impossible(String),
}

impl Mistake {
    pub(super) fn impossible(place: Place, sentence: impl Into<String>) -> Self {
        let fault = Fault::Impossible(sentence.into());
        Self { place, fault }
    }

    pub(super) fn unexpected(place: Place, found: String, expected: impl Into<String>) -> Self {
        let (expected, hint) = (expected.into(), None);
        let fault = Fault::Unexpected { found, expected, hint };
        Self { place, fault }
    }
}

/// What ends `expected` where the words that may stand there are too many for a sentence.
pub(super) const WHERE_LISTED: &str = " (`granary-tui help language` lists them)";

impl Fault {
    /// The same for somebody who has no shell in which to ask for help.
    #[must_use]
    pub fn without_help(mut self) -> Self {
        if let Self::Unexpected { expected, .. } = &mut self {
            expected.truncate(expected.trim_end_matches(WHERE_LISTED).len());
        }
        self
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unexpected { found, expected, hint } => {
                write!(f, "expected {expected}, found {found}")?;
                hint.iter().try_for_each(|word| write!(f, "; did you mean `{word}`?"))
            }
            Self::NotThereYet(word) => write!(f, "`{word}` is not there yet"),
            Self::Impossible(sentence) => f.write_str(sentence),
        }
    }
}

impl fmt::Display for Mistake {
    /// `LINE:COLUMN: ` and what is wrong there.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.place, self.fault)
    }
}

impl std::error::Error for Mistake {}

/// The most characters of a found word that a mistake shows.
const SHOWN_CHARS_MAX: usize = 40;

/// A word as a mistake shows it: cut short, and without what could upset a terminal.
pub(super) fn shown(word: &str) -> String {
    shortened(word, SHOWN_CHARS_MAX)
}

/// At most this many characters of a text, made harmless, and `..` for the rest.
pub(super) fn shortened(text: &str, chars_max: usize) -> String {
    let end = text.char_indices().nth(chars_max).map(|(end, _)| end);
    let mut shown = visible(&text[..end.unwrap_or(text.len())]).into_owned();
    if end.is_some() {
        shown.push_str("..");
    }
    shown
}

/// No word of the language is longer.
const WORD_BYTES_MAX: usize = 24;

/// The word among the candidates that a misspelled one is nearest to, if it is near at all; the earlier of equals. Or
/// the only one that begins like it.
pub fn nearest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    if word.len() > WORD_BYTES_MAX {
        return None;
    }
    let near = match word.chars().count() {
        0..=2 => 0,
        3..=5 => 1,
        _ => 2,
    };
    let candidates: Vec<_> = candidates.into_iter().collect();
    let short = candidates.iter().filter(|candidate| candidate.len() <= WORD_BYTES_MAX);
    let nearest = short
        .map(|candidate| (edits(word, candidate), *candidate))
        .filter(|(edits, _)| (1..=near).contains(edits))
        .min_by_key(|(edits, _)| *edits)
        .map(|(_, candidate)| candidate);
    let is_longer = |candidate: &&str| candidate.starts_with(word) && candidate.len() > word.len();
    let mut longer = candidates.iter().copied().filter(is_longer);
    let only = longer.next().filter(|_| near > 0 && longer.next().is_none());
    nearest.or(only)
}

/// How many letters must be put in, taken out, changed or swapped with a neighbour to make one word of the other.
fn edits(from: &str, to: &str) -> usize {
    let (from, to): (Vec<char>, Vec<char>) = (from.chars().collect(), to.chars().collect());
    let mut rows: Vec<Vec<usize>> = vec![(0..=to.len()).collect()];
    for (i, a) in from.iter().enumerate() {
        let mut row = vec![i + 1];
        for (j, b) in to.iter().enumerate() {
            let changed = rows[i][j] + usize::from(a != b);
            let mut least = changed.min(rows[i][j + 1] + 1).min(row[j] + 1);
            if i > 0 && j > 0 && *a == to[j - 1] && from[i - 1] == *b {
                least = least.min(rows[i - 1][j - 1] + 1);
            }
            row.push(least);
        }
        rows.push(row);
    }
    rows[from.len()][to.len()]
}
