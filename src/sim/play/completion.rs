//! Prompt completion. It has no grammar of its own: the parser reports what it expects at the end of the text.

use super::names::NamesInUse;
use super::parse::expected::{Candidate, Expected, Vocabulary};
use super::parse::expected_after;
use super::parse::scope::Scope;
use super::verbs::verb_named;
use crate::sim::cluster::settings::Setup;
use std::ops::Range;

/// A candidate word at the cursor.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Completion {
    /// The byte range of the line that it replaces: the word typed so far.
    pub replaces: Range<usize>,
    pub text: String,
    /// A one-sentence description; empty if the word needs none.
    pub sentence: &'static str,
}

/// The completions of the word typed before byte offset `cursor`, best first.
pub fn complete(line: &str, cursor: usize, setup: &Setup, names: &NamesInUse) -> Vec<Completion> {
    let before_cursor = line.get(..cursor).unwrap_or(line);
    let word_start = before_cursor.trim_end_matches(is_word_char).len();
    let (before_word, prefix) = before_cursor.split_at(word_start);
    let scope = Scope::new(setup.nodes, names.clone());
    let mut completions: Vec<Completion> = Vec::new();
    for expected in expected_after(before_word, &scope) {
        for Candidate { word, sentence } in expected.candidates(&scope) {
            if !starts_with_ignoring_case(&word, prefix) || is_for_header_only(expected, &word) {
                continue;
            }
            let is_new = completions.iter().all(|completion| completion.text != word);
            if is_new {
                completions.push(Completion {
                    replaces: word_start..before_cursor.len(),
                    text: word.into_owned(),
                    sentence,
                });
            }
        }
    }
    completions
}

fn is_word_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | '.' | '-')
}

fn starts_with_ignoring_case(word: &str, prefix: &str) -> bool {
    word.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix))
}

fn is_for_header_only(expected: Expected, word: &str) -> bool {
    expected == Expected::AnyOf(Vocabulary::VERB)
        && verb_named(word).is_some_and(|verb| !verb.is_statement())
}
