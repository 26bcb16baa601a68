//! The faults that go with given logs: servers that are down or paused, and links that are cut.

use super::given::Logs;
use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::explain::facts::reach::Direction;
use std::collections::BTreeSet;

/// Links, each with its sender first.
pub(crate) type Links = BTreeSet<(NodeId, NodeId)>;

/// Why a server is not running.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Outage {
    Down,
    Paused,
}

impl Outage {
    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::Down => "down",
            Self::Paused => "paused",
        }
    }
}

impl Logs {
    pub(crate) fn has_faults(&self) -> bool {
        !self.cuts.is_empty() || self.has_outages()
    }

    pub(crate) fn has_outages(&self) -> bool {
        self.servers.iter().any(|log| log.outage.is_some())
    }

    pub(crate) fn crashed(&self) -> NodeSet {
        self.servers().filter(|server| self.log(*server).is_down()).collect()
    }

    pub(crate) fn links_where(&self, is_wanted: impl Fn(NodeId, NodeId) -> bool) -> Links {
        let pairs = self.servers().flat_map(|from| self.servers().map(move |to| (from, to)));
        pairs.filter(|&(from, to)| from != to && is_wanted(from, to)).collect()
    }

    /// The links that a split cuts. The servers that are in none of the groups form one more.
    pub(crate) fn links_between(&self, groups: &[NodeSet]) -> Links {
        self.links_where(|from, to| groups.iter().any(|it| it.contains(from) != it.contains(to)))
    }

    /// The server itself, and those to which it is connected in both directions.
    fn connected_to(&self, server: NodeId) -> NodeSet {
        let is_cut =
            |other| self.cuts.contains(&(server, other)) || self.cuts.contains(&(other, server));
        self.servers().filter(|other| !is_cut(*other)).collect()
    }

    /// The running servers that can exchange messages with this one.
    pub(crate) fn reached_by(&self, server: NodeId) -> NodeSet {
        self.connected_to(server).iter().filter(|other| self.log(*other).outage.is_none()).collect()
    }

    /// The direction in which [`Self::reached`] is true of a running server.
    pub(crate) fn direction(&self, server: NodeId) -> Direction {
        let running: NodeSet = self.servers().filter(|it| self.log(*it).outage.is_none()).collect();
        let others = running.difference(self.reached_by(server));
        Direction::of(server, others, |from, to| !self.cuts.contains(&(from, to)))
    }

    /// Describes the cuts in the notation for logs.
    pub(crate) fn cut_statements(&self) -> Vec<String> {
        self.cuts_with(|server| self.reference_to(server, &server.to_string()))
    }

    /// Describes the cuts as `split 12|345`, or else like `cut s1 s2` and `cut s1->s3`. Plays and the notation for logs
    /// share these forms.
    fn cuts_with(&self, name: impl Fn(NodeId) -> String) -> Vec<String> {
        let is_first = |server: &NodeId| self.connected_to(*server).rank(*server) == Some(0);
        let groups: Vec<_> =
            self.servers().filter(is_first).map(|it| self.connected_to(it)).collect();
        if groups.len() > 1 && self.links_between(&groups) == self.cuts {
            let digits = groups
                .iter()
                .map(|group| group.iter().map(|it| it.0.to_string()).collect::<String>());
            return vec![format!("split {}", digits.collect::<Vec<_>>().join("|"))];
        }
        let statements = self.cuts.iter().filter_map(|&(from, to)| {
            if self.cuts.contains(&(to, from)) {
                (from < to).then(|| format!("cut {} {}", name(from), name(to)))
            } else {
                Some(format!("cut {}->{}", name(from), name(to)))
            }
        });
        statements.collect()
    }

    /// The statements of a play that cause the faults.
    pub(crate) fn fault_statements(&self) -> Vec<String> {
        let mut healthy = self.clone();
        healthy.clear_faults();
        self.fault_statements_after(&healthy)
    }

    /// The statements that turn the faults of `before`, which has as many servers, into these.
    pub(crate) fn fault_statements_after(&self, before: &Self) -> Vec<String> {
        let mut statements = Vec::new();
        for (server, log) in self.by_server() {
            let verbs: &[&str] = match (before.log(server).outage, log.outage) {
                (old, new) if old == new => &[],
                (_, Some(Outage::Down)) => &["crash"],
                (Some(Outage::Down), Some(Outage::Paused)) => &["restart", "pause"],
                (_, Some(Outage::Paused)) => &["pause"],
                (Some(Outage::Down), None) => &["restart"],
                (_, None) => &["resume"],
            };
            statements.extend(verbs.iter().map(|verb| format!("{verb} {server}")));
        }
        if before.cuts.is_empty() {
            statements.extend(self.cuts_with(|server| server.to_string()));
        } else if self.cuts.is_empty() {
            statements.push("heal".to_owned());
        } else {
            let changes = [("heal", &before.cuts, &self.cuts), ("cut", &self.cuts, &before.cuts)];
            for (verb, links, others) in changes {
                let changed = links.difference(others);
                statements.extend(changed.map(|(from, to)| format!("{verb} {from}->{to}")));
            }
        }
        statements
    }

    pub(crate) fn clear_faults(&mut self) {
        self.cuts.clear();
        for log in &mut self.servers {
            log.outage = None;
        }
    }
}
