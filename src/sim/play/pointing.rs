//! Pointing: the square brackets with which a text marks the servers and entries that it talks about.
//!
//! ```text
//! note "In term T, [s1, s2 and s3 stored x=1]. Later, [s7's #4-11 must go]."
//! ```
//!
//! Brackets point only if they begin with a server's name, and stand by themselves in a sentence. All others are the
//! author's own notation, such as `nextIndex[s2]` or `[s1 s2] [s3]`, and are shown. The markup stays in the words of a text,
//! so a play is printed as it was written.

use super::names::node_word;
use crate::raft::ids::{Index, NODES_MAX, NodeId, NodeSet};
use std::borrow::Cow;
use std::ops::{Range, RangeInclusive};

/// The most phrases of one text that point. The logs have no room for more.
const POINTERS_MAX: usize = 2;
/// What may stand between two names, longest first.
const NAME_SEPARATORS: [&str; 4] = [", and ", " and ", ", ", " "];

/// Verbs that are the same for one server as for several, besides those that end in "ed".
const INVARIABLE_VERBS: [&str; 14] = [
    "can", "cannot", "did", "gave", "got", "had", "heard", "kept", "lost", "must", "said", "sent",
    "will", "won",
];

/// A text without its markup, and what it points at.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct PointingText {
    pub(crate) plain: String,
    pub(crate) pointers: Vec<Pointer>,
}

/// One phrase that points.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Pointer {
    /// The phrase's bytes in [`PointingText::plain`].
    pub(crate) phrase: Range<usize>,
    pub(crate) servers: NodeSet,
    /// The first indexes in the phrase, written as `#4` or `#4-11`.
    pub(crate) indexes: Option<RangeInclusive<Index>>,
    /// The words that follow the names and their indexes. May be empty.
    pub(crate) tag: String,
    /// The phrase, and its part after the names.
    whole: String,
    pub(crate) after_names: String,
}

/// A text as it is read aloud: without the square brackets that point at servers.
pub fn without_pointing(text: &str) -> Cow<'_, str> {
    if text.contains('[') { PointingText::read(text, NODES_MAX).plain.into() } else { text.into() }
}

impl PointingText {
    /// Reads a text about a cluster of `node_count` servers.
    pub(crate) fn read(text: &str, node_count: u64) -> Self {
        let mut read = Self::default();
        let mut copied_to = 0;
        for (open, close) in outer_brackets(text) {
            let lead = &text[copied_to..open];
            let phrase = &text[open + 1..close];
            if read.pointers.len() < POINTERS_MAX
                && let Some(pointer) = Pointer::read(phrase, read.plain.len() + lead.len())
                && pointer.servers.iter().all(|server| server.0 <= node_count)
                && !pointer.is_notation(&text[..open], &text[close + 1..])
            {
                read.pointers.push(pointer);
                read.plain.extend([lead, phrase]);
                copied_to = close + 1;
            }
        }
        read.plain.push_str(&text[copied_to..]);
        read
    }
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
    /// What the phrase says of one of its servers, or the whole phrase if its verb may need them all.
    pub(crate) fn about(&self, server: NodeId) -> String {
        let words = &self.after_names;
        let verb = words.trim_start_matches("already ").split(' ').next().unwrap_or_default();
        let is_invariable =
            verb.ends_with("ed") && verb != "need" || INVARIABLE_VERBS.contains(&verb);
        if words.starts_with('#') {
            format!("{server}'s {words}")
        } else if self.servers.len() > 1 && is_invariable {
            format!("{server} {words}")
        } else {
            self.whole.clone()
        }
    }

    /// Whether its brackets belong to a word or to a row of pairs, given the text before and after them.
    fn is_notation(&self, before: &str, after: &str) -> bool {
        let is_in_word = |character: char| character.is_alphanumeric() || "_=".contains(character);
        // A comma may join two clauses that point, but between bare names it makes a list of groups.
        let has_only_names = self.tag.is_empty() && self.indexes.is_none();
        let separators: &[char] = if has_only_names { &[' ', '|', '/', ','] } else { &[' ', '|'] };
        before.ends_with(is_in_word)
            || before.ends_with([')', '`'])
            || after.starts_with(is_in_word)
            || before.trim_end_matches(separators).ends_with(']')
            || after.trim_start_matches(separators).starts_with('[')
    }

    /// `None` unless the phrase begins with a name. `start` is its offset in the plain text.
    fn read(phrase: &str, start: usize) -> Option<Self> {
        if phrase.contains(['\n', '[']) {
            return None;
        }
        let (first, mut rest) = split_name(phrase)?;
        let mut servers = NodeSet::from_iter([first]);
        while let Some((server, after)) = split_further_name(rest) {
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
            whole: phrase.to_owned(),
            after_names: words.to_owned(),
        })
    }
}

/// The server whose name begins a text, and the rest. The name must be a word of its own, so `s1->s2` is none.
fn split_name(text: &str) -> Option<(NodeId, &str)> {
    let end = text.find([' ', ',', ':', '\'']).unwrap_or(text.len());
    let server = node_word(&text[..end]).filter(|server| server.0 <= NODES_MAX)?;
    Some((server, &text[end..]))
}

fn split_further_name(text: &str) -> Option<(NodeId, &str)> {
    NAME_SEPARATORS.iter().find_map(|separator| split_name(text.strip_prefix(separator)?))
}

/// The `#4` or `#4-11` that begins a text, and the rest.
fn split_indexes(text: &str) -> Option<(RangeInclusive<Index>, &str)> {
    let (first, rest) = split_index(text.strip_prefix('#')?)?;
    let (last, rest) = rest.strip_prefix('-').and_then(split_index).unwrap_or((first, rest));
    Some((first..=last, rest))
}

fn split_index(text: &str) -> Option<(Index, &str)> {
    let end = text.find(|character: char| !character.is_ascii_digit()).unwrap_or(text.len());
    Some((Index(text[..end].parse().ok()?), &text[end..]))
}
