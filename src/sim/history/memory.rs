//! How much memory a history takes: counted from what it holds, never asked of the system, so that the same run does
//! the same everywhere.
//!
//! Copies share most of what they hold. So each counts for what it has for itself, and for what was written since the
//! copy before it. `tests/bench/memory.rs` holds this against what the system says: it is right to about a third.

use crate::cluster::NodeView;
use crate::play::run::Run;

/// The memory that a run may take where nobody says otherwise, in bytes.
pub const MEMORY: u64 = 1 << 30;

/// Lists grow by doubling, so that half of one may be room.
const ROOM: u64 = 2;

/// The memory that a copy adds to that of the one before it on its path, in bytes.
pub(super) fn added_by(copy: &Run, before: Option<&Run>) -> u64 {
    let (view, before) = (copy.view(), before.map(Run::view));
    let own = (view.own_bytes() + copy.checker().own_bytes()) as u64;
    let written = view.nodes().map(|node| {
        // The logs that a run begins with late share their entries, so the longest stands for all.
        let on_disk =
            before.map_or(u64::MAX, |it| it.node(node.id()).map_or(0, NodeView::disk_len));
        let before = before.and_then(|before| before.node(node.id()));
        let (now, then) = (node.store().memory(), before.map(|before| before.store().memory()));
        // Behind a restart the store is made anew; what was written over between two copies is in neither.
        let taken = now.taken.checked_sub(then.unwrap_or_default().taken).unwrap_or(now.held);
        node.disk_len().saturating_sub(on_disk) + taken.min(now.held)
    });
    let first_logs = view.nodes().map(NodeView::disk_len).max().filter(|_| before.is_none());
    own * ROOM + written.sum::<u64>() + first_logs.unwrap_or(0)
}
