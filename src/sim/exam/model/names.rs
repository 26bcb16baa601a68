//! Names the servers in the answers: by the user's label if there is one, and otherwise `s1`, `s2` and so on.

use super::given::Logs;
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::text::join_with;

impl Logs {
    /// A server's name in the answers. No two servers have the same name.
    pub fn name(&self, server: NodeId) -> String {
        let Some(label) = self.label(server) else { return server.to_string() };
        let name = short_name(label);
        let namesakes = self.servers_labelled(|other| short_name(other) == name);
        match namesakes.rank(server) {
            Some(_) if namesakes.len() > 1 && name != label => label.to_owned(),
            Some(rank) if namesakes.len() > 1 => format!("{name} ({})", rank + 1),
            _ if name.bytes().all(|byte| byte.is_ascii_digit()) => format!("server {name}"),
            _ => name.to_owned(),
        }
    }

    /// Resolves a name that the user typed. Tries the exact label, and then ids such as `s1`. Finally, looks for a
    /// unique match with a label or one of its words, ignoring case and punctuation.
    pub fn server_named(&self, name: &str) -> Option<NodeId> {
        let simplified = |text: &str| text.to_lowercase().replace([' ', '(', ')', '.', '_'], "");
        let is_similar = |text: &str| simplified(text) == simplified(name);
        let matches = [
            self.servers().filter(|server| self.name(*server) == name).collect(),
            self.servers().filter(|server| server.to_string() == name).collect(),
            self.servers().filter(|server| is_similar(&self.name(*server))).collect(),
            self.servers_labelled(|label| is_similar(label) || label.split(' ').any(is_similar)),
            self.servers().filter(|server| is_similar(&server.to_string())).collect(),
        ];
        matches.into_iter().find(|servers| servers.len() == 1)?.iter().next()
    }

    /// `A`, `A and B`, or `A, B and C`.
    pub(crate) fn join_names(&self, servers: NodeSet) -> String {
        join_with("and", servers.iter().map(|server| self.name(server)))
    }

    /// `A B C`, with commas if any server's name is more than a short word.
    pub(crate) fn list_names(&self, servers: NodeSet) -> String {
        let names: Vec<_> = servers.iter().map(|server| self.name(server)).collect();
        let has_long_name = self.servers().any(|server| self.name(server).len() > 3);
        names.join(if has_long_name { ", " } else { " " })
    }

    /// A sentence that maps the user's labels to the names `s1`, `s2`, ... used in plays; `None` if they are the same.
    pub(crate) fn label_note(&self) -> Option<String> {
        let renamed: Vec<_> = self
            .servers()
            .filter(|server| !self.name(*server).eq_ignore_ascii_case(&server.to_string()))
            .map(|server| format!("{server} = {}", self.name(server)))
            .collect();
        (!renamed.is_empty()).then(|| format!("Your labels: {}.", renamed.join(", ")))
    }

    pub(crate) fn label(&self, server: NodeId) -> Option<&str> {
        self.servers.get(server.slot())?.label.as_deref()
    }

    fn servers_labelled(&self, is_wanted: impl Fn(&str) -> bool) -> NodeSet {
        self.servers().filter(|server| self.label(*server).is_some_and(&is_wanted)).collect()
    }
}

/// Shortens `leader for term 8` and `leader log` to `leader`, and `S1 (offline)` to `S1`.
pub(crate) fn short_name(label: &str) -> &str {
    let label = match label.split_once(" (") {
        Some((name, remark)) if remark.chars().take(2).all(char::is_alphabetic) => name,
        _ => label,
    };
    let lower_case = label.to_ascii_lowercase();
    let phrases = [" for term", " in term", " of term", " at term", " term"];
    let end = phrases.iter().find_map(|phrase| lower_case.find(phrase));
    let end = end.or(lower_case.strip_suffix(" log").map(str::len));
    &label[..end.unwrap_or(label.len())]
}
