//! Parses the square brackets in a play's notes. A bracketed phrase is a *pointer*: it names servers and entries for
//! the window to highlight.
//!
//! ```text
//! note "In term T, [s1, s2 and s3 stored x=1]. Later, [s7's #4-11 must go]."
//! ```
//!
//! A phrase is a pointer only if it begins with a server's name, and its brackets are not attached to a word or next to
//! another pair. Other brackets, as in `nextIndex[s2]` or `[s1 s2] [s3]`, are ordinary text. A pointer's brackets are
//! hidden, unless the text also uses brackets for groups of servers. The play stores the text with its brackets, so it
//! prints as it was written.

use super::names::node_word;
use crate::raft::ids::{Index, NODES_MAX, NodeId, NodeSet};
use std::borrow::Cow;
use std::ops::{Range, RangeInclusive};

/// The maximum number of pointers in one text. The Logs pane has no room for more.
const POINTERS_MAX: usize = 2;
/// The separators between two server names, longest first.
const NAME_SEPARATORS: [&str; 4] = [", and ", " and ", ", ", " "];

/// A text as it is displayed, and the pointers in it.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct PointingText {
    pub(crate) plain: String,
    pub(crate) pointers: Vec<Pointer>,
}

/// A bracketed phrase that names servers, and perhaps entries, to highlight.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Pointer {
    /// The phrase's bytes in [`PointingText::plain`].
    pub(crate) phrase: Range<usize>,
    pub(crate) servers: NodeSet,
    /// The first index or range of indexes in the phrase, written as `#4` or `#4-11`.
    pub(crate) indexes: Option<RangeInclusive<Index>>,
    /// The words that follow the names and their indexes. May be empty.
    pub(crate) tag: String,
    /// The whole phrase, to show beside the first of the servers.
    pub(crate) label: String,
    /// The part of the phrase after the names.
    pub(crate) after_names: String,
}

/// Returns the text as it is displayed, without the brackets around its pointers.
pub fn without_pointing(text: &str) -> Cow<'_, str> {
    if text.contains('[') { PointingText::read(text, NODES_MAX).plain.into() } else { text.into() }
}

impl PointingText {
    /// Reads a text about a cluster of `node_count` servers.
    pub(crate) fn read(text: &str, node_count: u64) -> Self {
        let mut pointers = Vec::new();
        // Whether the text shows a bracketed group of names that is not a pointer.
        let mut shows_group = false;
        for (open, close) in outer_brackets(text) {
            let Some(pointer) = Pointer::read(&text[open + 1..close], open + 1) else { continue };
            let before = &text[..open];
            let after = &text[close + 1..];
            if is_within_word(before, after) {
                continue;
            }
            if pointers.len() < POINTERS_MAX
                && pointer.servers.iter().all(|server| server.0 <= node_count)
                && !pointer.is_next_to_brackets(before, after)
            {
                pointers.push(pointer);
            } else {
                shows_group |= pointer.has_only_names();
            }
        }
        let keeps_all_brackets = has_spaced_list(text);
        let mut plain = String::new();
        let mut copied_to = 0;
        for pointer in &mut pointers {
            let keeps_brackets = keeps_all_brackets || (shows_group && pointer.has_only_names());
            let hidden_bytes = usize::from(!keeps_brackets);
            plain.push_str(&text[copied_to..pointer.phrase.start - hidden_bytes]);
            copied_to = pointer.phrase.end + hidden_bytes;
            let phrase = &text[pointer.phrase.clone()];
            pointer.phrase = plain.len()..plain.len() + phrase.len();
            plain.push_str(phrase);
        }
        plain.push_str(&text[copied_to..]);
        Self { plain, pointers }
    }
}

/// Whether a text has brackets around several names with only spaces between them, such as `[s1 s2]`.
fn has_spaced_list(text: &str) -> bool {
    let mut contents = text.split('[').skip(1).filter_map(|rest| Some(rest.split_once(']')?.0));
    contents.any(|list| {
        let names = list.split_whitespace();
        names.clone().count() > 1 && names.map(node_word).all(|name| name.is_some())
    })
}

/// Whether a pair of brackets belongs to a word, as in `nextIndex[s2]`, given the text before and after it.
fn is_within_word(before: &str, after: &str) -> bool {
    let is_in_word = |character: char| character.is_alphanumeric() || "_=".contains(character);
    before.ends_with(is_in_word) || before.ends_with([')', '`']) || after.starts_with(is_in_word)
}

/// The offsets of the pairs of brackets that stand neither inside another pair nor in backticks.
fn outer_brackets(text: &str) -> Vec<(usize, usize)> {
    let mut pairs = Vec::new();
    let mut unclosed = Vec::new();
    let mut is_in_code = false;
    for (offset, character) in text.char_indices() {
        match character {
            '`' => is_in_code = !is_in_code && text[offset + 1..].contains('`'),
            '[' if !is_in_code => unclosed.push(offset),
            ']' if !is_in_code => {
                let Some(open) = unclosed.pop() else { continue };
                pairs.truncate(pairs.partition_point(|(earlier, _)| *earlier < open));
                pairs.push((open, offset));
            }
            _ => {}
        }
    }
    pairs
}

impl Pointer {
    fn has_only_names(&self) -> bool {
        self.tag.is_empty() && self.indexes.is_none()
    }

    /// Whether the phrase is next to another bracketed one, as in `[s1] [s2]`. `before` and `after` are the surrounding
    /// text.
    fn is_next_to_brackets(&self, before: &str, after: &str) -> bool {
        // `[s1], [s2]` is a list of groups, but `[s1 leads], [s2 follows]` is two pointers.
        let separators: &[char] =
            if self.has_only_names() { &[' ', '|', '/', ','] } else { &[' ', '|'] };
        before.trim_end_matches(separators).ends_with(']')
            || after.trim_start_matches(separators).starts_with('[')
    }

    /// `None` unless the phrase begins with a name. `start` is its offset in the text.
    fn read(phrase: &str, start: usize) -> Option<Self> {
        if phrase.contains(['\n', '[']) {
            return None;
        }
        let (first, mut rest) = split_name(phrase)?;
        let mut servers = NodeSet::from_iter([first]);
        while let Some((server, after)) = split_next_name(rest) {
            servers.insert(server);
            rest = after;
        }
        let words = rest.strip_prefix("'s").unwrap_or(rest);
        let words = words.trim_start_matches([' ', ',', ':']);
        let indexes = words.match_indices('#').find_map(|(at, _)| split_indexes(&words[at..]));
        let tag = split_indexes(words).map_or(words, |(_, after)| after.trim_start());
        Some(Self {
            phrase: start..start + phrase.len(),
            servers,
            indexes: indexes.map(|(indexes, _)| indexes),
            tag: tag.to_owned(),
            label: phrase.to_owned(),
            after_names: words.to_owned(),
        })
    }
}

/// Splits a server's name off the start of `text`. The name must be a whole word, so `s1->s2` does not match.
fn split_name(text: &str) -> Option<(NodeId, &str)> {
    let end = text.find([' ', ',', ':', '\'']).unwrap_or(text.len());
    let server = node_word(&text[..end]).filter(|server| server.0 <= NODES_MAX)?;
    Some((server, &text[end..]))
}

fn split_next_name(text: &str) -> Option<(NodeId, &str)> {
    NAME_SEPARATORS.iter().find_map(|separator| split_name(text.strip_prefix(separator)?))
}

/// Splits `#4` or `#4-11` off the start of `text`.
fn split_indexes(text: &str) -> Option<(RangeInclusive<Index>, &str)> {
    let (first, rest) = split_index(text.strip_prefix('#')?)?;
    let (last, rest) = rest.strip_prefix('-').and_then(split_index).unwrap_or((first, rest));
    Some((first..=last, rest))
}

fn split_index(text: &str) -> Option<(Index, &str)> {
    let end = text.find(|character: char| !character.is_ascii_digit()).unwrap_or(text.len());
    Some((Index(text[..end].parse().ok()?), &text[end..]))
}

/// The servers that a text points at, in a cluster of this size.
#[doc(hidden)]
pub fn pointed_servers(text: &str, node_count: usize) -> NodeSet {
    let pointers = PointingText::read(text, node_count as u64).pointers;
    pointers.iter().flat_map(|pointer| pointer.servers.iter()).collect()
}
