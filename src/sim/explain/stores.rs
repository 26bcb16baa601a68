//! Whether the servers' stores agree, and in which keys they differ. It compares the stores themselves, so snapshots,
//! lost disks and rules that are off make no difference.

use crate::cluster::{ClusterView, NodeView};
use crate::ids::NodeSet;

/// How the stores of the servers that are up compare. A server that is down has no store.
#[derive(Clone, Debug)]
pub struct StoreComparison<'a> {
    /// The server that the others are compared with: of those that have applied most, the first.
    pub reference: Option<NodeView<'a>>,
    /// The servers whose stores differ from the reference's.
    pub differing: NodeSet,
    /// The first keys, in order, that do not have the same value in all stores.
    pub keys: Vec<&'a [u8]>,
    /// Whether more keys differ than were asked for.
    pub has_more: bool,
}

impl<'a> StoreComparison<'a> {
    /// Compares the stores, and lists up to `keys_max` keys. Stores that agree cost one comparison of hashes.
    pub fn of(view: ClusterView<'a>, keys_max: usize) -> Self {
        let up = || view.nodes().filter(|node| node.is_up());
        let reference = up().min_by_key(|node| std::cmp::Reverse(node.applied_index()));
        let (mut differing, mut keys, mut hashes) = (NodeSet::EMPTY, Vec::new(), Vec::new());
        for (node, reference) in up().zip(std::iter::repeat(reference).map_while(|it| it)) {
            let (store, reference) = (node.store(), reference.store());
            if store.agrees_with(reference) {
                continue;
            }
            differing.insert(node.id());
            // Followers mostly lag by the same entries.
            if !hashes.contains(&store.hash()) {
                hashes.push(store.hash());
                keys.extend(store.differing_keys(reference, keys_max.saturating_add(1)));
            }
        }
        keys.sort_unstable();
        keys.dedup();
        let has_more = keys.len() > keys_max;
        keys.truncate(keys_max);
        Self { reference, differing, keys, has_more }
    }

    /// Whether all servers that are up hold the same keys and values.
    pub fn agree(&self) -> bool {
        self.differing.is_empty()
    }
}
