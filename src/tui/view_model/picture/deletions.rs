//! Entries that a server has deleted or lost: how long they stay on the screen, and which of them are news.
//!
//! Everything is derived from the current moment of the run, so stepping back and printing a frame show the same thing.

use crate::raft::ids::{Index, NodeId, NodeSet, Tick};
use crate::raft::node::Event;
use crate::session::Simulation;
use crate::sim::cluster::event::{Cause, EventId, Fact, Loss};
use crate::sim::cluster::{ClusterEvent, NodeView};
use crate::sim::explain::wording::names::Naming;
use crate::sim::explain::wording::removed::Deletion;
use crate::tui::feed::rows::leaves_client;
use crate::tui::view_model::words::sentence;
use crate::tui::view_model::{ServerStatus, View};
use std::cmp::Reverse;

/// Deleted entries stay on the screen until the next action, or until their log changes again. Under load that is
/// almost immediate, so the entries stay for at least this many ticks, which is four seconds at `x1`.
const FRESH_TICKS: u64 = 16;
/// The most events that [`is_latest_news`] searches. An older deletion is not news.
const LATER_EVENTS_MAX: usize = 200;

/// Whether there has been no action and no election since a deletion.
fn is_latest_news(simulation: &Simulation, deletion: &Deletion<'_>) -> bool {
    let id = deletion.removal.event;
    // Skip unanswered requests: a leader that steps down can leave enough of them to use up the search limit.
    let events = simulation.feed().newest_first().filter(|event| !leaves_client(event));
    let mut deciding_events = events
        .take(LATER_EVENTS_MAX)
        .filter(|event| event.id <= id || is_action_or_election(event));
    deciding_events.next().is_some_and(|event| event.id <= id)
}

fn is_action_or_election(event: &ClusterEvent) -> bool {
    is_action(event)
        || matches!(event.fact, Fact::Node(Event::Campaign { .. } | Event::Precampaign { .. }))
}

/// Whether an event is something that a user, a play or a client did to the cluster. A delivery does not count.
fn is_action(event: &ClusterEvent) -> bool {
    match event.fact {
        Fact::Node(
            Event::Campaign { .. } | Event::Precampaign { .. } | Event::Compacted { .. },
        )
        | Fact::Copied { .. }
        | Fact::AnswerLost { .. }
        | Fact::Delayed { .. } => event.cause == Cause::Hand,
        Fact::Lost { why, .. } => why == Loss::Dropped,
        Fact::Node(_)
        | Fact::Sent { .. }
        | Fact::Delivered { .. }
        | Fact::Written { .. }
        | Fact::Durable { .. }
        | Fact::Answered { .. }
        | Fact::Repeated(_)
        | Fact::IncrementFailed { .. }
        | Fact::TailCut { .. }
        | Fact::DamageFound { .. } => false,
        _ => true,
    }
}

/// Returns the newest event that is an action. If the feed holds none but has dropped events, an action may be among
/// those, so returns the first event after the gap.
pub(crate) fn last_action(simulation: &Simulation) -> EventId {
    let feed = simulation.feed();
    let mut since_gap = feed.newest_first().take(feed.len() - feed.contiguous_from());
    let oldest_known = feed.get(feed.contiguous_from()).filter(|_| feed.dropped_count() > 0);
    let event = since_gap.find(|event| is_action(event)).or(oldest_known);
    event.map(|event| event.id).unwrap_or_default()
}

impl<'a> View<'a> {
    /// The entries that are drawn as deleted from a server's log.
    pub(crate) fn deletion(&self, node: NodeView<'a>) -> Option<Deletion<'a>> {
        let removal =
            node.removals()?.newest().filter(|it| it.event > self.shows().deletions_after)?;
        let is_fresh = self.is_fresh(removal.tick);
        let is_undisturbed =
            || node.log().last() == removal.log_end && self.last_action() <= removal.event;
        if !self.sees(node.id()) || !(is_fresh || is_undisturbed()) {
            return None;
        }
        let deletion = Deletion::new(self.simulation, node.id(), removal)?;
        let is_restored = if deletion.first.index < node.log().base().index {
            // A snapshot holds exactly the committed entries.
            let checker = self.simulation.history().current_run().checker();
            checker.is_committed(deletion.first.position()) != Some(false)
        } else {
            node.log().term_at(deletion.first.index) == Some(deletion.first.term)
        };
        // In many plays the clock never advances, so a new term also hides the deletion.
        let is_recent = node.hard_state().term == removal.term
            || is_undisturbed()
            || is_latest_news(self.simulation, &deletion);
        if is_recent && !is_restored { Some(deletion) } else { None }
    }

    fn is_fresh(&self, tick: Tick) -> bool {
        self.cluster.now() < tick.plus(FRESH_TICKS)
    }

    pub(crate) fn has_fresh_deletion(&self) -> bool {
        self.deletions().any(|deletion| self.is_fresh(deletion.removal.tick))
    }

    /// All deletions that are drawn, in server order.
    pub(crate) fn deletions(&self) -> impl Iterator<Item = Deletion<'a>> {
        self.cluster.nodes().filter_map(|node| self.deletion(node))
    }

    /// The sentences about the deletions that are the latest news: what the newest one removed, why, and then the others.
    /// Servers that deleted the same entries share a sentence.
    pub(crate) fn deletion_sentences(&self) -> Vec<String> {
        self.deletion_sentences_by(Naming::Commands)
    }

    pub(crate) fn deletion_sentences_by(&self, naming: Naming) -> Vec<String> {
        let mut deletions: Vec<_> =
            self.deletions().filter(|it| is_latest_news(self.simulation, it)).collect();
        // A cluster without a working leader is the more important news.
        if self.facts.leader.is_none_or(|it| self.server_status(it) != ServerStatus::Leader) {
            deletions.retain(|deletion| self.is_fresh(deletion.removal.tick));
        }
        deletions.sort_by_key(|deletion| Reverse(deletion.removal.event));
        let mut sentences = Vec::new();
        while let Some(&newest) = deletions.first() {
            let is_same = |other: &mut Deletion<'_>| {
                (other.first, other.entry(other.last), other.reason())
                    == (newest.first, newest.entry(newest.last), newest.reason())
            };
            let servers: NodeSet = deletions.extract_if(.., is_same).map(|it| it.server).collect();
            let has_lost_snapshot = |id: &NodeId| {
                self.cluster.node(*id).and_then(|node| self.lost_snapshot(node)).is_some()
            };
            let is_first = sentences.is_empty();
            let without_snapshot = servers.iter().filter(has_lost_snapshot).collect();
            sentences.extend(newest.report(servers, without_snapshot, naming));
            if is_first {
                sentences.extend(newest.reasons().iter().map(|reason| sentence(reason)));
            }
        }
        sentences
    }

    /// Returns the last index of a snapshot that a server recently lost, as long as the server's log is still empty.
    pub(crate) fn lost_snapshot(&self, node: NodeView<'_>) -> Option<Index> {
        let (last, tick, event) = node.removals()?.lost_snapshot?;
        let is_recent = self.is_fresh(tick) || self.last_action() <= event;
        (is_recent && node.log().last_index() == Index::ZERO).then_some(last)
    }
}
