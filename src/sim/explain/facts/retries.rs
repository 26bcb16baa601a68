//! Tells from a server's client sessions whether it has skipped a committed write (§8).

use crate::raft::command::Serial;
use crate::raft::log::Entry;
use crate::raft::log::wire::{decode_command, serial_of};
use crate::raft::state::SessionEntry;
use crate::sim::cluster::NodeView;

/// The number of a write that a server has applied or skipped, and the last command that it applied for that client.
/// The write was skipped if that command has an earlier entry. A read is never skipped, because its reply is not saved.
pub(crate) fn session_of_write(
    node: NodeView<'_>,
    entry: Entry<'_>,
) -> Option<(Serial, SessionEntry)> {
    let bytes = entry.payload.as_bytes();
    let serial = serial_of(bytes).filter(|_| entry.index <= node.applied_index())?;
    let is_write = decode_command(bytes).ok()?.is_write();
    Some(serial).zip(node.store().last_applied_for(serial.client)).filter(|_| is_write)
}

/// Like [`session_of_write`], but only if the session shows that the write was skipped.
pub(crate) fn session_of_skipped(
    node: NodeView<'_>,
    entry: Entry<'_>,
) -> Option<(Serial, SessionEntry)> {
    session_of_write(node, entry).filter(|(_, session)| session.by < entry.index)
}
