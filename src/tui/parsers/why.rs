//! Parses a why-question.

use super::first_word;
use crate::raft::ids::{Index, NodeId};
use crate::raft::transport::MessageNumber;
use crate::sim::cluster::event::RequestId;
use crate::sim::explain::why::WhyQuestion;
use crate::sim::play::names::node_word;
use crate::sim::play::typed_server;

/// What the user asks about.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Why {
    Selection,
    /// All questions about a server.
    Server(NodeId),
    Question(WhyQuestion),
    /// What happened to the most recent write with this text, such as `x=5`.
    Write(String),
    /// One possible future after this statement.
    WhatIf(String),
}

const USAGE: &str = "usage: why, why NODE, why leader NODE, why refused NODE, why wait NODE, why commit INDEX, \
    why REQUEST (such as r2, or x=5), why MESSAGE (such as m7), why nothing, why what if STATEMENT";

/// Parses the words after `why`. The word "leader" stands for the given server.
pub fn parse(rest: &str, leader: Option<NodeId>) -> Result<Why, String> {
    if let Some(statement) = rest.strip_prefix("what if") {
        let statement = statement.trim();
        return if statement.is_empty() {
            Err("expected a statement, as in `why what if heal`".to_owned())
        } else {
            Ok(Why::WhatIf(statement.to_owned()))
        };
    }
    if rest.contains('=') {
        return Ok(Why::Write(rest.to_owned()));
    }
    let rest = rest.to_ascii_lowercase();
    let words: Vec<&str> = rest.split_whitespace().collect();
    if let Ok(node) = parse_node(&rest, leader) {
        return Ok(Why::Server(node));
    }
    let node = parse_node(first_word(&rest).1, leader);
    let names_server = node.is_ok() || words.len() == 2;
    match words[..] {
        [] => Ok(Why::Selection),
        [_, "nothing", ..] | ["nothing", ..] => Ok(Why::Question(WhyQuestion::Nothing)),
        ["leader", _, ..] if names_server => Ok(Why::Question(WhyQuestion::NotLeader(node?))),
        ["refused", _, ..] if names_server => Ok(Why::Question(WhyQuestion::Refused(node?))),
        ["wait", _, ..] if names_server => Ok(Why::Question(WhyQuestion::Waits(node?))),
        ["commit", index] => {
            let index = parse_number(index.trim_start_matches('#'));
            let index = index.ok_or("expected an index, as in `why commit 4`")?;
            Ok(Why::Question(WhyQuestion::NotCommitted(Index(index), None)))
        }
        ["leader" | "refused" | "wait"] => Err("expected a server, such as s3".to_owned()),
        ["commit"] => Err("expected an index, as in `why commit 4`".to_owned()),
        [word] => parse_subject(word),
        // A whole question, such as the title of an answer: `why is s4 not leader?`
        _ => {
            let first_node = words.iter().find_map(|word| node_word(word.trim_end_matches('?')));
            first_node.map(Why::Server).ok_or_else(|| USAGE.to_owned())
        }
    }
}

/// Parses the name of a request or a message.
fn parse_subject(word: &str) -> Result<Why, String> {
    if let Some(request) = word.strip_prefix('r').and_then(parse_number) {
        return Ok(Why::Question(WhyQuestion::NotAnswered(RequestId(request))));
    }
    if let Some(message) = word.strip_prefix('m').and_then(parse_number) {
        return Ok(Why::Question(WhyQuestion::UnderWay(MessageNumber(message))));
    }
    Err(USAGE.to_owned())
}

fn parse_node(word: &str, leader: Option<NodeId>) -> Result<NodeId, String> {
    match typed_server::parse(word).and_then(|server| typed_server::resolve(server, leader)) {
        Some(node) if node.0 > 0 => Ok(node),
        _ => Err(format!("{word} is not a server: servers are s1, s2, ...")),
    }
}

fn parse_number(text: &str) -> Option<u64> {
    text.parse().ok()
}
