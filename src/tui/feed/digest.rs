//! Removes routine [rows](super::rows) from the Now pane when it has no filter.
//!
//! A routine row is kept only while it is the newest row, so that every step shows something.

use super::recurrence::Extension;
use super::rows::{FeedEvents, FeedRow};
use crate::sim::cluster::event::EventId;
use crate::sim::explain::weight::is_bookkeeping;

/// Removes routine rows, except for the newest, the row of `pinned`, and the first rows in which `nextIndex` goes back by
/// more than one. The latter explain why there are fewer rejections than Figure 2 would give.
pub(super) fn remove_routine(
    rows: &mut Vec<FeedRow>,
    events: &FeedEvents<'_>,
    pinned: Option<EventId>,
) {
    let newest = rows.iter().map(FeedRow::last_position).max();
    let first_skips = events.first_uses(Extension::Skip);
    rows.retain(|row| {
        let is_routine = row.alarm.is_none()
            && (row.step_events(events).all(is_bookkeeping) || events.is_repeat(row));
        !is_routine
            || Some(row.last_position()) == newest
            || row.step_events(events).any(|event| first_skips.contains(&event.id))
            || pinned.is_some_and(|pinned| row.has_event(events.simulation.feed(), pinned))
    });
}
