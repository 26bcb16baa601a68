//! The directory of servers: their addresses, and which of them were removed.

use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::addresses::Addresses;
use crate::raft::log::wire::addresses_of;
use crate::raft::log::{LogPosition, Members};
use crate::serve::replica::Replica;
use crate::sim::follow::cluster_file::ClusterSpec;
use std::sync::Arc;

#[derive(Debug, Default)]
pub struct Directory {
    /// Every server that the file `cluster`, the snapshot or the log names, removed ones included.
    addresses: Addresses,
    /// The addresses that peers sent in their handshakes.
    announced: Addresses,
    /// The servers whose removal this server has applied. Their numbers are never reused.
    pub removed: NodeSet,
    built_from: Option<LogState>,
}

/// The state that a [`Directory`] was built from. The directory is rebuilt when this changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct LogState {
    last_change: Option<LogPosition>,
    snapshot_index: Index,
    applied_members: Members,
}

impl Directory {
    pub fn update(&mut self, replica: &Replica, cluster: &ClusterSpec) {
        let node = replica.node();
        let log = node.log();
        let position_of = |index| Some(LogPosition { index, term: log.term_at(index)? });
        let applied_members = node.members_at(node.applied_index());
        let state = LogState {
            last_change: node.config_entry_indexes().next_back().and_then(position_of),
            snapshot_index: log.base().index,
            applied_members,
        };
        if self.built_from == Some(state) {
            return;
        }
        self.built_from = Some(state);
        self.addresses = cluster.founders().chain(replica.store().addresses()).collect();
        // A new server knows no members until it has applied a change or a snapshot.
        if !applied_members.voters.is_empty() {
            let known_servers: NodeSet = self.addresses.keys().copied().collect();
            let former_members = known_servers.difference(applied_members.all());
            self.removed = self.removed.union(former_members);
        }
        for entry in node.config_entry_indexes().filter_map(|index| log.entry(index)) {
            self.addresses.extend(addresses_of(entry.payload.as_bytes()));
        }
    }

    pub fn set_announced_address(&mut self, server: NodeId, address: &str) {
        if !address.is_empty() {
            self.announced.insert(server, address.into());
        }
    }

    pub fn address(&self, server: NodeId) -> Option<&Arc<str>> {
        self.addresses.get(&server).or_else(|| self.announced.get(&server))
    }

    /// Returns all known servers that have not been removed.
    pub fn servers(&self) -> NodeSet {
        let ids = self.addresses.keys().chain(self.announced.keys());
        ids.copied().collect::<NodeSet>().difference(self.removed)
    }

    /// The number that the next new server gets.
    pub fn next_number(&self) -> NodeId {
        NodeId(self.addresses.keys().next_back().map_or(1, |last| last.0 + 1))
    }
}
