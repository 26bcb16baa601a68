//! Printers for arguments that several statements share: nodes, links, keys, values and strings.

use crate::raft::ids::NodeId;
use crate::raft::text::string_literal;
use crate::sim::cluster::action::{Link, MessageFilter, NodeSelector};
use crate::sim::play::token::{escaped_char, is_single_word};

/// A link, `s1->*`.
pub fn link_text(link: Link) -> String {
    let end_text =
        |node: Option<NodeId>| node.map_or_else(|| "*".to_owned(), |node| node.to_string());
    format!("{}->{}", end_text(link.from), end_text(link.to))
}

/// A message filter: a link and perhaps a kind, `s1->* append`.
pub fn traffic_text(filter: MessageFilter) -> String {
    match filter.kind {
        None => link_text(filter.link),
        Some(kind) => format!("{} {}", link_text(filter.link), kind.word()),
    }
}

pub fn nodes_text(nodes: &NodeSelector) -> String {
    match nodes {
        NodeSelector::These(nodes) => node_list_text(nodes),
        NodeSelector::All => "all".to_owned(),
        NodeSelector::Live => "live".to_owned(),
        NodeSelector::Leader => "leader".to_owned(),
    }
}

/// Nodes separated by spaces.
pub(in crate::sim::play) fn node_list_text(nodes: &[NodeId]) -> String {
    let names: Vec<String> = nodes.iter().map(NodeId::to_string).collect();
    names.join(" ")
}

/// A key or value: a bare word if possible, otherwise quoted.
pub fn value_text(bytes: &[u8]) -> String {
    value_text_quoted_if(bytes, |_| false)
}

/// Like [`value_text`], but also quoted if `is_ambiguous` says that the bare word would be ambiguous.
pub(in crate::sim::play) fn value_text_quoted_if(
    bytes: &[u8],
    is_ambiguous: impl Fn(&str) -> bool,
) -> String {
    // Negative numbers are quoted, because that is the form that every release prints and reads.
    let is_bare = |text: &str| {
        bytes.len() <= BARE_WORD_BYTES_MAX
            && is_single_word(text)
            && !text.starts_with('-')
            && !is_ambiguous(text)
    };
    match str::from_utf8(bytes) {
        Ok(text) if is_bare(text) => text.to_owned(),
        _ => string_literal(bytes),
    }
}

/// Longer texts are always quoted.
const BARE_WORD_BYTES_MAX: usize = 4096;

/// The text in double quotes, with `"`, `\` and `$i` escaped. Control characters and invisible characters are escaped
/// too, so that a terminal can safely show the file.
pub fn quoted(text: &str) -> String {
    string_literal(text.as_bytes())
}

/// Rewrites printed statements with the characters themselves in place of their escapes, as releases up to 0.1.12 print
/// them. The result parses to the same statements, so a line feed and a byte that is not UTF-8 keep their escapes.
pub(crate) fn with_raw_characters(printed: &str) -> String {
    let mut raw = String::with_capacity(printed.len());
    let mut rest = printed;
    while let Some((before, after)) = rest.split_once('\\') {
        raw.push_str(before);
        let length = match escaped_char(after) {
            Some((c, length)) if !matches!(c, '"' | '\\' | '$' | '\n') => {
                raw.push(c);
                length
            }
            kept => {
                let length = kept.map_or(0, |(_, length)| length);
                raw.extend(["\\", &after[..length]]);
                length
            }
        };
        rest = &after[length..];
    }
    raw + rest
}

/// Keys and values, `{x=5 y=7}`.
pub fn bindings_text<'a>(pairs: impl Iterator<Item = (&'a [u8], &'a [u8])>) -> String {
    let assignments: Vec<String> =
        pairs.map(|(key, value)| format!("{}={}", value_text(key), value_text(value))).collect();
    format!("{{{}}}", assignments.join(" "))
}

/// `1` or `1..3`.
pub(in crate::sim::play) fn range_text(min: u64, max: u64) -> String {
    if min == max { min.to_string() } else { format!("{min}..{max}") }
}
