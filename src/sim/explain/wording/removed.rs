//! The entries that an event really removed. With a rule off, `Event::Truncated` also lists entries that are put back,
//! and the events for a crash or a snapshot list none.

use super::Circumstances;
use super::names::name_commands;
use crate::raft::ids::Index;
use crate::raft::log::Entry;
use crate::raft::node::event::words::Wording;
use crate::raft::node::{Event, RuleName};
use crate::sim::cluster::event::{ClusterEvent, Fact};
use crate::sim::cluster::removals::{Removal, RemovalCause};
use crate::sim::explain::conflict::partition_point;

/// The most removed entries that a sentence lists by their commands.
const COMMANDS_NAMED_MAX: usize = 8;

fn removal_by<'a>(event: &ClusterEvent, run: &'a dyn Circumstances) -> Option<&'a Removal> {
    run.cluster()?.node(event.node?)?.removals()?.by_event(event.id)
}

/// Whether an event removed entries from a log, other than by compaction.
pub(crate) fn has_removed_entries(event: &ClusterEvent, run: &dyn Circumstances) -> bool {
    removal_by(event, run).is_some_and(|removal| first_gone(removal, run).is_some())
}

/// The first and the last index that an `Event::Truncated` deleted. Returns `None` for any other event.
pub(crate) fn truncated_range(
    event: &ClusterEvent,
    run: &dyn Circumstances,
) -> Option<(Index, Index)> {
    let Fact::Node(Event::Truncated { from, last, .. }) = event.fact else { return None };
    Some(match removal_by(event, run) {
        Some(removal) => (from, removal.entries.last_index()),
        // Only the conflicting entry is certain to be gone.
        None if event.off == Some(RuleName::ConflictRemovesSuffix) => (from, from),
        None => (from, last),
    })
}

/// The first entry that is gone for good. Returns `None` if a snapshot covers them all, which is only compaction.
pub(crate) fn first_gone<'a>(removal: &'a Removal, run: &dyn Circumstances) -> Option<Entry<'a>> {
    let log = &removal.entries;
    let RemovalCause::Snapshot(covered) = removal.cause else { return log.iter().next() };
    // The committed entries are a prefix of the log, so a binary search finds their end.
    let may_be_committed =
        |index| log.entry(Index(index)).is_none_or(|entry| !run.is_uncommitted(entry.position()));
    let indexes = log.first_index().0..covered.min(log.last_index()).next().0;
    log.entry(Index(partition_point(indexes, may_be_committed)))
}

/// `deletes x=5 (#2, term 1)`, `loses #2 (term 1)` or `deletes #2-9`. Returns `None` if the event removed nothing.
pub(super) fn phrase(
    event: &ClusterEvent,
    run: &dyn Circumstances,
    wording: Wording,
) -> Option<String> {
    let Some(removal) = removal_by(event, run) else {
        let (first, last) = truncated_range(event, run)?;
        return Some(format!("delete{} {}", wording.s, wording.entries(first, last)));
    };
    let first = first_gone(removal, run)?;
    let last = removal.entries.last();
    let range = wording.entries(first.index, last.index);
    let setup = run.cluster()?.setup();
    let term = first.term;
    let entries = match name_commands(setup, &removal.entries, first.index, COMMANDS_NAMED_MAX) {
        Some(commands) if term == last.term => format!("{commands} ({range}, term {term})"),
        Some(commands) => format!("{commands} ({range})"),
        None if first.index == last.index => format!("{range} (term {term})"),
        None => range,
    };
    let verb = if removal.is_loss() { "lose" } else { "delete" };
    Some(format!("{verb}{} {entries}", wording.s))
}
