//! Memory accounting for a history. It is computed from the contents, never queried from the system, so that a run
//! behaves the same everywhere.
//!
//! Keyframes share most of their data. So each is charged for its unshared memory, and for what was written since the
//! previous one. `tests/bench/memory.rs` compares this with the system's figure: it is accurate to about a third.

use crate::sim::cluster::NodeView;
use crate::sim::play::run::Run;

/// The default memory limit of a run, in bytes.
pub const MEMORY: u64 = 1 << 30;

/// Vectors grow by doubling, so half of their capacity may be unused.
const CAPACITY_FACTOR: u64 = 2;

/// The memory that a keyframe adds to the previous one on its path, in bytes.
pub(super) fn added_bytes(keyframe: &Run, previous: Option<&Run>) -> u64 {
    let view = keyframe.view();
    let unshared_bytes = (view.own_bytes() + keyframe.checker().own_bytes()) as u64;
    let mut bytes = unshared_bytes * CAPACITY_FACTOR;
    if let Some(previous) = previous {
        for node in view.nodes() {
            let earlier = previous.view().node(node.id());
            let earlier_disk_len = earlier.map_or(0, NodeView::disk_len);
            bytes += node.disk_len().saturating_sub(earlier_disk_len);
            bytes += added_store_bytes(node, earlier);
        }
    } else {
        // This is the first keyframe. Any logs that the servers start with share their memory, so count only the
        // longest.
        bytes += view.nodes().map(NodeView::disk_len).max().unwrap_or(0);
        for node in view.nodes() {
            bytes += added_store_bytes(node, None);
        }
    }
    bytes
}

/// The memory that a node's store has gained since `earlier`, which is the same node in the previous keyframe.
fn added_store_bytes(node: NodeView<'_>, earlier: Option<NodeView<'_>>) -> u64 {
    let memory = node.store().memory();
    let allocated_earlier = earlier.map_or(0, |earlier| earlier.store().memory().taken);
    match memory.taken.checked_sub(allocated_earlier) {
        // Cap at the current size: a value that was written and then overwritten between two keyframes is in neither.
        Some(allocated_since) => allocated_since.min(memory.held),
        // A restart has rebuilt the store.
        None => memory.held,
    }
}
