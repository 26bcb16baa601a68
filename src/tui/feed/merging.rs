//! The rules by which events share a row, for the Now pane and for captions alike.
//!
//! 1. The events of one server's step share a row: [`FeedRow::can_absorb`].
//! 2. Servers that did the same share a row: [`merge_last`], [`is_same_rejection`] and [`is_same_loss`].
//! 3. Merging never moves a step past an event that concerns its server: [`concerned_server`] and [`must_follow`].

use super::rows::{FOLD_LINES_MAX, FeedEvents, FeedRow, is_rejection, leaves_client};
use crate::raft::ids::NodeId;
use crate::raft::node::Event;
use crate::raft::node::event::PrevoteDenial;
use crate::raft::node::event::words::Wording;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::{Cause, Fact};
use crate::sim::explain::mentions::sender;
use crate::sim::explain::weight::{is_bookkeeping, is_intervention};
use crate::sim::explain::wording::are_in_same_step;
use crate::sim::explain::wording::disk_write::DiskWrite;
use std::mem::discriminant;

impl FeedRow {
    /// Adds the next event of the feed to the row's step.
    pub(super) fn absorb_next(&mut self) {
        self.events += 1;
        self.newest += 1;
    }

    /// Whether the event at `position` is the next of the feed, and belongs to the row's step.
    pub(super) fn can_absorb(&self, position: usize, feed: &FeedEvents<'_>) -> bool {
        if !self.is_plain_step() || self.newest + 1 != position {
            return false;
        }
        let (Some(last), Some(next)) = (feed.get(self.newest), feed.get(position)) else {
            return false;
        };
        if leaves_client(last) && leaves_client(next) {
            return are_in_same_step(last, next);
        }
        last.node.is_some()
            && can_share_row(last)
            && can_share_row(next)
            && are_in_same_step(last, next)
            && !ends_row(last)
            && !starts_row(next)
    }

    /// Whether the row is neither an alarm nor a count of repeats.
    fn is_plain_step(&self) -> bool {
        self.alarm.is_none() && self.count == 1
    }

    /// Whether the row may join one for another server.
    pub(super) fn can_merge(&self, feed: &FeedEvents<'_>) -> bool {
        let can_merge = |it: &ClusterEvent| {
            can_share_row(it)
                || matches!(
                    it.fact,
                    Fact::Repeated(_) | Fact::IncrementFailed { .. } | Fact::Written { .. }
                )
        };
        self.is_plain_step() && self.step_events(feed).next().is_some_and(can_merge)
    }

    /// Whether the first servers of two rows did the same.
    pub(super) fn is_same_step(&self, other: &Self, feed: &FeedEvents<'_>) -> bool {
        self.is_plain_step()
            && self.place.is_some()
            && self.events == other.events
            && self.step_events(feed).zip(other.step_events(feed)).all(|(a, b)| {
                (is_same_decision(a, b) && feed.last_removed(a) == feed.last_removed(b))
                    || is_same_write(a, b, feed)
            })
    }

    /// Whether one of [`Self::others`] is a step of this server.
    fn has_other_server(&self, server: Option<NodeId>, feed: &FeedEvents<'_>) -> bool {
        self.others
            .iter()
            .filter_map(|&position| feed.get(position))
            .any(|event| event.node == server)
    }
}

/// Merges the last row into an earlier one of the same tick in which another server did the same.
pub(super) fn merge_last(rows: &mut Vec<FeedRow>, feed: &FeedEvents<'_>) {
    let Some((last, earlier_rows)) = rows.split_last_mut() else { return };
    let Some(position) = last.place else { return };
    let Some(first_event) = last.step_events(feed).next() else { return };
    if !last.can_merge(feed) {
        return;
    }
    for row in earlier_rows.iter_mut().rev().take(FOLD_LINES_MAX) {
        let row_tick = row.step_events(feed).next().map(|event| event.tick);
        if row_tick != Some(first_event.tick) {
            return;
        }
        if row.is_same_step(last, feed) && !row.has_other_server(first_event.node, feed) {
            // A series is drawn at its newest rejection, so do not merge across that.
            let mut between = feed.events[row.newest..position].iter();
            if !between.any(|event| is_rejection(event) && must_follow(last, event, feed)) {
                row.others.push(position);
                rows.pop();
            }
            return;
        }
        let step_starts = row.place.iter().chain(&row.others);
        let mut events = step_starts.flat_map(|start| &feed.events[*start..start + row.events]);
        if events.any(|event| must_follow(last, event, feed)) {
            return;
        }
    }
}

/// Whether the event must be the first in its row.
fn starts_row(event: &ClusterEvent) -> bool {
    matches!(event.fact, Fact::Node(Event::Campaign { .. })) || leaves_client(event)
}

/// Whether the event must be the last in its row. An election win or a rejection needs the whole line.
fn ends_row(event: &ClusterEvent) -> bool {
    is_rejection(event)
        || matches!(event.fact, Fact::Node(Event::Leader { .. }))
        || leaves_client(event)
}

/// Whether an event can share a row with others. An outside action on a server, such as a crash, gets its own row.
fn can_share_row(event: &ClusterEvent) -> bool {
    match event.fact {
        Fact::Node(_) => true,
        Fact::Answered { .. } => event.cause != Cause::Hand,
        _ => false,
    }
}

/// Whether two different servers did the same thing.
fn is_same_decision(a: &ClusterEvent, b: &ClusterEvent) -> bool {
    let differs_in_rule_off = a.off != b.off;
    if a.node == b.node || differs_in_rule_off {
        return false;
    }
    let (Fact::Node(decision_a), Fact::Node(decision_b)) = (&a.fact, &b.fact) else {
        return matches!(a.fact, Fact::Repeated(_) | Fact::IncrementFailed { .. })
            && a.fact == b.fact;
    };
    match (decision_a, decision_b) {
        (Event::Taken { first, last, .. }, Event::Taken { first: first_b, last: last_b, .. }) => {
            first == first_b && last == last_b && sender(a) == sender(b)
        }
        (Event::Commit { from, to, by }, Event::Commit { from: from_b, to: to_b, by: by_b }) => {
            from == from_b && to == to_b && discriminant(by) == discriminant(by_b)
        }
        (
            Event::VoteGranted { to, term, .. },
            Event::VoteGranted { to: to_b, term: term_b, .. },
        ) => {
            let are_own_votes = Some(*to) == a.node && Some(*to_b) == b.node;
            term == term_b && (to == to_b || are_own_votes)
        }
        (Event::Campaign { term, why, .. }, Event::Campaign { term: term_b, why: why_b, .. }) => {
            term == term_b && discriminant(why) == discriminant(why_b)
        }
        // Each candidate counts its own vote.
        (
            Event::VoteCounted { from, term, votes, members, joint, .. },
            Event::VoteCounted {
                from: from_b,
                term: term_b,
                votes: votes_b,
                members: members_b,
                joint: joint_b,
                ..
            },
        ) => {
            let are_own_votes = Some(*from) == a.node && Some(*from_b) == b.node;
            let have_same_count = (members, joint) == (members_b, joint_b);
            are_own_votes
                && have_same_count
                && term == term_b
                && votes.len() == 1
                && votes_b.len() == 1
        }
        // The leader refuses because it leads, and followers because they hear from it, so the leader gets its own row.
        (
            Event::RequestIgnored { heard, .. }
            | Event::PrevoteDenied { why: PrevoteDenial::HearsLeader(heard), .. },
            _,
        ) => {
            let leader = Some(heard.leader);
            decision_a == decision_b && a.node != leader && b.node != leader
        }
        (Event::TermAdopted { to, .. }, Event::TermAdopted { to: to_b, .. }) => to == to_b,
        _ => decision_a == decision_b,
    }
}

/// Whether two different servers began to write the same to their disks.
fn is_same_write(a: &ClusterEvent, b: &ClusterEvent, feed: &FeedEvents<'_>) -> bool {
    let write = |event| DiskWrite::of(event, feed.simulation, Wording::ONE);
    a.node != b.node && write(a).is_some_and(|it| Some(it) == write(b))
}

/// Whether two servers rejected the same append in the same tick, equally often and for the same reason.
pub(super) fn is_same_rejection(
    row: &FeedRow,
    next_row: &FeedRow,
    events: &FeedEvents<'_>,
) -> bool {
    let Some(event) = row.step_events(events).next() else { return false };
    let Some(next) = next_row.step_events(events).next() else { return false };
    is_rejection(event)
        && event.tick == next.tick
        && event.fact == next.fact
        && event.off == next.off
        && event.node != next.node
        && row.count == next_row.count
        && row.alarm.is_none()
        && next_row.alarm.is_none()
        && !row.has_other_server(next.node, events)
}

/// Whether both events are lost messages that differ at most in their receivers.
pub(super) fn is_same_loss(a: &ClusterEvent, b: &ClusterEvent) -> bool {
    let loss = |event: &ClusterEvent| match event.fact {
        Fact::Lost { from, kind, why, .. } => Some((from, kind, why)),
        _ => None,
    };
    loss(a).is_some_and(|it| Some(it) == loss(b))
}

/// The server whose steps must keep their order relative to an event. `None` if it concerns the whole cluster.
pub(super) fn concerned_server(event: &ClusterEvent) -> Option<NodeId> {
    match event.fact {
        Fact::Lost { to, .. } => Some(to),
        _ => event.node,
    }
}

/// Whether a step has to stay below an earlier event of its tick. A tick, unlike a round, can hold both a message's
/// sending and its arrival. So a step also stays below those of its sender, and below requests and interventions.
fn must_follow(step: &FeedRow, earlier: &ClusterEvent, feed: &FeedEvents<'_>) -> bool {
    if matches!(earlier.fact, Fact::Asked { .. }) || is_intervention(earlier) {
        return true;
    }
    // Of all bookkeeping, only a back-off can remain on the screen.
    let is_hidden =
        is_bookkeeping(earlier) && !matches!(earlier.fact, Fact::Node(Event::BackedOff { .. }));
    let Some(server) = concerned_server(earlier).filter(|_| !is_hidden) else { return false };
    step.step_events(feed).any(|event| event.node == Some(server) || sender(event) == Some(server))
}
