//! Names what a server has deleted from its log. The event has only indexes, so the writes come from the clients' requests.

use super::step_words::join_with_and;
use super::words::{as_noun, entries, request_in_brief};
use crate::raft::command::Command;
use crate::raft::ids::Index;
use crate::raft::log::LogPosition;
use crate::raft::node::Event;
use crate::session::Simulation;
use crate::sim::check::Invariant;
use crate::sim::cluster::event::Fact;
use std::collections::BTreeMap;

const WRITES_NAMED_MAX: usize = 3;

/// The deleted entries from `first` to `last`: `x=5 (#2, term 1)`, or `#2-9 (including x=5)`.
pub(super) fn deleted_entries(simulation: &Simulation, first: LogPosition, last: Index) -> String {
    let range = entries(first.index, last);
    let writes = deleted_writes(simulation, first, last);
    let names = join_with_and(&writes);
    match writes.len() as u64 {
        0 if first.index == last => format!("{range} (term {})", first.term),
        0 => range,
        count if count == last.above(first.index.prev()) => {
            format!("{names} ({range}, term {})", first.term)
        }
        _ => format!("{range} (including {names})"),
    }
}

/// The first few writes that were surely among those entries.
pub(super) fn deleted_writes(
    simulation: &Simulation,
    first: LogPosition,
    last: Index,
) -> Vec<String> {
    let mut violated = simulation.violations().iter().map(|violation| violation.invariant);
    // Otherwise, an index and a term stand for one entry.
    if violated.any(|it| matches!(it, Invariant::ElectionSafety | Invariant::LogMatching)) {
        return Vec::new();
    }
    let mut writes = Vec::new();
    for record in simulation.requests().iter() {
        if let Some(LogPosition { index, term }) = record.entry
            && term == first.term
            && (first.index..=last).contains(&index)
            && matches!(
                record.what.as_command(),
                Some(Command::Set { .. } | Command::Delete { .. })
            )
            && writes.len() < WRITES_NAMED_MAX
            && (index == first.index || is_same_term(simulation, first, index))
        {
            writes.push(as_noun(request_in_brief(&record.what)));
        }
    }
    writes
}

/// Whether a log with the entry `first` must have that term at `index` too: no higher term begins between the two.
fn is_same_term(simulation: &Simulation, first: LogPosition, index: Index) -> bool {
    let feed = simulation.feed();
    let mut term_starts = BTreeMap::new();
    for event in feed.newest_first().take(feed.len() - feed.unbroken_from()) {
        match event.fact {
            Fact::Node(Event::Appended { first: start, term, .. }) => {
                // No leader that was elected before this can have the entry.
                if term == first.term && start <= first.index {
                    return true;
                }
                term_starts.insert(term, start);
            }
            Fact::Node(Event::Leader { term, .. }) if term > first.term => {
                let start = term_starts.get(&term);
                if start.is_some_and(|start| (first.index.next()..=index).contains(start)) {
                    return false;
                }
            }
            _ => {}
        }
    }
    false
}
