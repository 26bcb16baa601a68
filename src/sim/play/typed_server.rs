//! Parses a server as people type it at a prompt or in an option: `2`, `s2`, `S2`, `node 2`, `server 2` or `leader`.

use crate::raft::ids::NodeId;
use crate::sim::cluster::action::RequestTarget;

/// Parses a server. The caller checks that the cluster has it.
pub fn parse(text: &str) -> Option<RequestTarget> {
    let (server, rest) = split_off(text.trim())?;
    rest.is_empty().then_some(server)
}

/// Splits off the server at the start of a text.
pub(crate) fn split_off(text: &str) -> Option<(RequestTarget, &str)> {
    let after_word = text.trim_start_matches(char::is_alphabetic);
    let word = text[..text.len() - after_word.len()].to_ascii_lowercase();
    let number = match word.as_str() {
        "leader" => return Some((RequestTarget::Leader, after_word)),
        "" | "s" | "n" => after_word,
        "server" | "servers" | "node" | "nodes" => {
            let name = after_word.trim_start_matches([' ', '-', '_']);
            name.strip_prefix(['s', 'S']).unwrap_or(name)
        }
        _ => return None,
    };
    let rest = number.trim_start_matches(|character: char| character.is_ascii_digit());
    let number = number[..number.len() - rest.len()].parse().ok()?;
    Some((RequestTarget::Node(NodeId(number)), rest))
}

/// Resolves `server` to a node id, given the current leader.
pub(crate) fn resolve(server: RequestTarget, leader: Option<NodeId>) -> Option<NodeId> {
    match server {
        RequestTarget::Node(node) => Some(node),
        RequestTarget::Leader => leader,
    }
}
