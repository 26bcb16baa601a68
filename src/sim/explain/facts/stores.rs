//! Store comparison: whether the servers' stores agree, and in which keys they differ. It compares the stores directly,
//! so it is unaffected by snapshots, lost disks and disabled rules.

use crate::raft::ids::NodeSet;
use crate::sim::cluster::{ClusterView, NodeView};
use std::cmp::Reverse;

/// A comparison of the stores of live servers. A server that is down has no store.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct StoreComparison<'a> {
    /// The baseline: the first server with the highest applied index.
    pub reference: Option<NodeView<'a>>,
    /// The servers whose stores differ from the reference's.
    pub differing: NodeSet,
    /// The first keys, in order, that do not have the same value in all stores.
    pub keys: Vec<&'a [u8]>,
    /// Whether more keys differ than were asked for.
    pub has_more: bool,
}

impl<'a> StoreComparison<'a> {
    /// Compares some live servers, and lists up to `keys_max` keys. Stores that agree cost one comparison of hashes.
    pub(in crate::sim::explain) fn among(
        view: ClusterView<'a>,
        servers: NodeSet,
        keys_max: usize,
    ) -> Self {
        let live_nodes = || view.nodes().filter(|node| servers.contains(node.id()));
        let Some(reference) = live_nodes().min_by_key(|node| Reverse(node.applied_index())) else {
            return Self {
                reference: None,
                differing: NodeSet::EMPTY,
                keys: Vec::new(),
                has_more: false,
            };
        };
        let mut differing = NodeSet::EMPTY;
        let mut keys = Vec::new();
        let mut compared_hashes = Vec::new();
        for node in live_nodes() {
            let store = node.store();
            if store.agrees_with(reference.store()) {
                continue;
            }
            differing.insert(node.id());
            // Followers usually lag by the same entries, so diff each distinct store once.
            if !compared_hashes.contains(&store.hash()) {
                compared_hashes.push(store.hash());
                // One key beyond the limit shows whether there are more.
                keys.extend(store.differing_keys(reference.store(), keys_max.saturating_add(1)));
            }
        }
        keys.sort_unstable();
        keys.dedup();
        let has_more = keys.len() > keys_max;
        keys.truncate(keys_max);
        Self { reference: Some(reference), differing, keys, has_more }
    }

    /// Whether all compared servers hold the same keys and values.
    pub fn agree(&self) -> bool {
        self.differing.is_empty()
    }
}
