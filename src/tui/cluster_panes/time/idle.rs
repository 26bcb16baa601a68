//! Idle stretches of the time diagram, in which there is nothing to draw but the lanes.
//!
//! Idle stretches after the last election are compressed just enough to keep that election in view. Lengths are in
//! ticks, and [`super::time_layout`] turns them into columns.

use crate::raft::ids::Tick;
use crate::session::feed::timeline::LaneState;
use crate::tui::view_model::View;
use std::collections::BTreeSet;
use std::ops::Range;

/// A compressed stretch is at least as wide as this many ordinary ticks.
pub(super) const LENGTH_MIN: u64 = 3;

/// The tick at which the last election began, or the start of the run.
pub(super) fn last_election(view: &View<'_>) -> Tick {
    let newest_first = view.simulation.feed().timeline().role_changes();
    let mut campaigns = newest_first.filter(|change| change.lane == LaneState::Candidate);
    let Some(newest) = campaigns.next() else { return Tick::default() };
    campaigns.take_while(|rival| rival.term == newest.term).last().unwrap_or(newest).tick
}

/// The stretches after `since` that can be compressed, newest first. The search stops once a diagram `visible_ticks`
/// wide is full.
pub(super) fn stretches(view: &View<'_>, since: Tick, visible_ticks: u64) -> Vec<Range<u64>> {
    let timeline = view.simulation.feed().timeline();
    let now = view.cluster.now();
    let mut busy = BTreeSet::from([since, now]);
    busy.extend(newest_ticks(timeline.marks().map(|mark| mark.tick), visible_ticks));
    busy.extend(newest_ticks(timeline.role_changes().map(|change| change.tick), visible_ticks));
    for request in view.simulation.requests().iter() {
        busy.insert(request.asked);
        busy.extend(request.outcome.as_ref().map(|(_, tick)| *tick));
    }

    let mut stretches = Vec::new();
    let mut end = now.0;
    let mut length = 0;
    for tick in busy.range(since.min(now)..now).rev() {
        if length >= visible_ticks {
            break;
        }
        let stretch = tick.0 + 1..end;
        let idle_ticks = stretch.end - stretch.start;
        if idle_ticks > LENGTH_MIN {
            stretches.push(stretch);
        }
        length += 1 + idle_ticks.min(LENGTH_MIN);
        end = tick.0;
    }
    stretches
}

/// The first `count` distinct ticks.
fn newest_ticks(
    newest_first: impl Iterator<Item = Tick>,
    count: u64,
) -> impl Iterator<Item = Tick> {
    let mut previous = None;
    let distinct = newest_first.filter(move |tick| previous.replace(*tick) != Some(*tick));
    (0..count).zip(distinct).map(|(_, tick)| tick)
}

/// Shares `spare` ticks among the stretches, and returns the length that each may have.
pub(super) fn length_max(stretches: &[Range<u64>], spare: u64) -> u64 {
    let growth = |length: u64| -> u64 {
        stretches.iter().map(|stretch| (stretch.end - stretch.start).min(length) - LENGTH_MIN).sum()
    };
    let lengths = LENGTH_MIN..=LENGTH_MIN + spare;
    lengths.take_while(|length| growth(*length) <= spare).last().unwrap_or(LENGTH_MIN)
}
