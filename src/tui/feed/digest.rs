//! Removes routine [rows](super::rows) from the Now pane when it has no filter.
//!
//! A routine row is kept only while it is the newest row, so that every step shows something. A series of rejections is
//! shown as one row, at the position of the newest rejection.

use super::merging::is_same_rejection;
use super::recurrence::Extension;
use super::rows::{FeedEvents, FeedRow, is_rejection, leaves_client};
use crate::raft::node::event::words::Wording;
use crate::session::Simulation;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{EventId, Fact};
use crate::sim::explain::weight::is_bookkeeping;
use crate::sim::explain::wording::disk_write::DiskWrite;

/// How many events before a write are searched for the same write on other servers.
const SAME_WRITE_EVENTS_MAX: usize = 128;

/// Removes routine rows and merges identical rejections. `newest` is the feed position of the last event shown.
///
/// Two kinds of routine row are kept: the row of `pinned`, and the first rows in which `nextIndex` goes back by more
/// than one. The latter explain why there are fewer rejections than Figure 2 would give.
pub(super) fn condense(
    rows: &mut Vec<FeedRow>,
    simulation: &Simulation,
    events: &FeedEvents<'_>,
    newest: usize,
    pinned: Option<EventId>,
) {
    let mut has_moved = false;
    let is_rejection_or_delay =
        |event: &ClusterEvent| is_rejection(event) || matches!(event.fact, Fact::Delayed { .. });
    let first_skips = events.first_uses(Extension::Skip);
    rows.retain_mut(|row| {
        if row.step_events(events).any(|event| first_skips.contains(&event.id)) {
            return true;
        }
        let is_routine_row = row.alarm.is_none()
            && (row.step_events(events).all(is_bookkeeping) || events.is_repeat(row));
        if is_routine_row && last_position(row) < newest {
            return pinned.is_some_and(|pinned| row.has_event(simulation.feed(), pinned));
        }
        if row.count > 1 && (is_routine_row || row.step_events(events).all(is_rejection_or_delay)) {
            // Show the newest of the repeats instead of the oldest.
            row.place = Some(row.newest);
            row.events = 1;
            has_moved = true;
        }
        if is_routine_row && row.others.is_empty() {
            row.others = same_write_elsewhere(simulation, row.newest);
        }
        true
    });
    if has_moved {
        rows.sort_by_key(|row| row.place);
    }
    rows.dedup_by(|next, row| {
        let is_duplicate = is_same_rejection(row, next, events);
        if is_duplicate {
            row.others.extend(next.place);
        }
        is_duplicate
    });
    put_rejection_last(rows, events, pinned);
}

/// Moves a server's rejection of an append below the rows of the client requests that it abandons in the same tick. The
/// rejection happens first, but matters more to a user who is watching a log repair.
fn put_rejection_last(rows: &mut [FeedRow], events: &FeedEvents<'_>, pinned: Option<EventId>) {
    for row_index in 1..rows.len() {
        if let Some(unanswered) = movable_event(&rows[row_index], events, pinned)
            && leaves_client(unanswered)
            && let Some(rejection) = movable_event(&rows[row_index - 1], events, pinned)
            && is_rejection(rejection)
            && rejection.tick == unanswered.tick
            && rejection.node == unanswered.node
        {
            rows.swap(row_index - 1, row_index);
        }
    }
}

/// The row's first event, unless the row must stay where it is: it is an alarm, is pinned, or shows a rule that is off.
fn movable_event<'a>(
    row: &FeedRow,
    events: &FeedEvents<'a>,
    pinned: Option<EventId>,
) -> Option<&'a ClusterEvent> {
    let event = events.get(row.place?)?;
    let must_stay = row.alarm.is_some() || event.off.is_some() || pinned == Some(event.id);
    if must_stay { None } else { Some(event) }
}

/// The feed position of the row's newest event, on any of its servers.
fn last_position(row: &FeedRow) -> usize {
    match row.others.last() {
        Some(step_start) => row.newest.max(step_start + row.events - 1),
        None => row.newest,
    }
}

/// The feed positions at which other servers began the same write just before this one, in the same tick.
fn same_write_elsewhere(simulation: &Simulation, position: usize) -> Vec<usize> {
    let feed = simulation.feed();
    let Some(event) = feed.get(position) else { return Vec::new() };
    let Some(write) = DiskWrite::of(event, simulation, Wording::ONE) else { return Vec::new() };
    let mut writers = vec![event.node];
    let mut positions = Vec::new();
    for earlier_position in (0..position).rev().take(SAME_WRITE_EVENTS_MAX) {
        let Some(earlier) = feed.get(earlier_position) else { break };
        // A crash or a manual sync may have ended an earlier write.
        let leaves_writes_pending = matches!(earlier.fact, Fact::Node(_) | Fact::Written { .. });
        if earlier.tick != event.tick || !leaves_writes_pending {
            break;
        }
        let is_same =
            DiskWrite::of(earlier, simulation, Wording::ONE).is_some_and(|other| other == write);
        if is_same && !writers.contains(&earlier.node) {
            writers.push(earlier.node);
            positions.push(earlier_position);
        }
    }
    positions
}
