//! Parsers for what people type at the prompts. Each is a pure function from text to a value, and its error is a sentence
//! that says what to type instead.
//!
//! Servers are read by [`crate::sim::play::typed_server`], which the play parser and the command line share.

pub(crate) mod client;
pub(crate) mod file_name;
pub mod groups;
pub(crate) mod moment;
pub(crate) mod path;
pub(crate) mod quotes;
pub(crate) mod setting;
pub mod why;

/// Splits off the first word. Both parts are trimmed.
pub(crate) fn first_word(text: &str) -> (&str, &str) {
    let text = text.trim();
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim_start())
}

/// Whether a word is in a list of words that are separated by spaces, ignoring case.
pub(crate) fn is_one_of(word: &str, list: &str) -> bool {
    list.split(' ').any(|listed| listed.eq_ignore_ascii_case(word))
}
