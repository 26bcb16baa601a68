//! Entries that a server has deleted or lost: how long they stay on the screen, and the sentences about them.
//!
//! Everything is derived from the current moment of the run, so stepping back and printing a frame show the same thing.

use super::words::{entries, first_that_fits, sentence};
use super::{ServerStatus, View};
use crate::raft::ids::{Index, NodeId, Tick};
use crate::raft::log::{Entry, RaftLog};
use crate::raft::node::Event;
use crate::raft::text::join_with;
use crate::session::Simulation;
use crate::sim::cluster::event::{Cause, EventId, Fact, Loss};
use crate::sim::cluster::removals::{Removal, RemovalCause};
use crate::sim::cluster::{ClusterEvent, NodeView};
use crate::sim::explain::wording::names::name_commands;
use crate::sim::explain::wording::removed::first_gone;
use crate::tui::feed::rows::leaves_client;
use std::cmp::Reverse;

/// Deleted entries stay on the screen until the next action, or until their log changes again. Under load that is
/// almost immediate, so the entries stay for at least this many ticks, which is four seconds at `x1`.
const FRESH_TICKS: u64 = 16;
/// The most events that [`Deletion::is_latest_news`] searches. An older deletion is not news.
const LATER_EVENTS_MAX: usize = 200;
/// The most commands that a short sentence names, and the most columns that they take with their indexes.
const BRIEF_NAMES_MAX: usize = 4;
const BRIEF_WIDTH_MAX: u16 = 40;

/// Entries that one server deleted or lost at one moment.
#[derive(Clone, Copy)]
pub(crate) struct Deletion<'a> {
    pub(crate) server: NodeId,
    pub(crate) first: Entry<'a>,
    pub(crate) last: Index,
    simulation: &'a Simulation,
    removal: &'a Removal,
}

impl<'a> Deletion<'a> {
    /// The entries that an event removed, if any.
    pub(crate) fn by_event(simulation: &'a Simulation, event: &ClusterEvent) -> Option<Self> {
        let node = simulation.view().node(event.node?)?;
        Self::new(simulation, node.id(), node.removals()?.by_event(event.id)?)
    }

    /// Returns `None` if a snapshot covers all of the removed entries, because that is only compaction.
    fn new(simulation: &'a Simulation, server: NodeId, removal: &'a Removal) -> Option<Self> {
        let first = first_gone(removal, simulation)?;
        Some(Self { server, first, last: removal.entries.last_index(), simulation, removal })
    }

    pub(crate) fn entry(&self, index: Index) -> Option<Entry<'a>> {
        if index < self.first.index { None } else { self.removal.entries.entry(index) }
    }

    /// Like [`Self::entry`], but includes the committed entries that the leader's snapshot replaced at the same time.
    pub(crate) fn former_entry(&self, index: Index) -> Option<Entry<'a>> {
        self.removal.entries.entry(index)
    }

    pub(crate) fn is_single(&self) -> bool {
        self.first.index == self.last
    }

    pub(crate) fn is_loss(&self) -> bool {
        self.removal.is_loss()
    }

    /// `deleted` or `lost`.
    pub(crate) fn verb(&self) -> &'static str {
        if self.is_loss() { "lost" } else { "deleted" }
    }

    /// `#2` or `#2-4`.
    pub(crate) fn range(&self) -> String {
        entries(self.first.index, self.last)
    }

    /// Names up to `names_max` of the entries: `x=1, y=2 and 5 more`. Returns `None` if no client wrote any of them.
    pub(crate) fn commands(&self, names_max: usize) -> Option<String> {
        name_commands(self.simulation.setup(), &self.removal.entries, self.first.index, names_max)
    }

    /// `x=1 and y=2 (#2-3)`, or just the indexes.
    pub(crate) fn described(&self) -> String {
        describe_suffix(self.simulation, &self.removal.entries, self.first.index)
    }

    /// Whether none of the entries has been committed so far. Entries commit in order, so checking the first is enough.
    pub(crate) fn was_never_committed(&self) -> bool {
        let checker = self.simulation.history().current_run().checker();
        checker.is_safe() && checker.is_committed(self.first.position()) == Some(false)
    }

    /// Why the entries are gone, as a clause.
    pub(crate) fn reason(&self) -> String {
        self.reasons().join(", and ")
    }

    /// The parts of the reason, most important first.
    fn reasons(&self) -> Vec<String> {
        let (subject, object) =
            if self.is_single() { ("it was", "it") } else { ("they were", "them") };
        let cause = match self.removal.cause {
            RemovalCause::Unsynced => {
                return vec![format!("{subject} not on disk yet at the crash")];
            }
            RemovalCause::DiskFault => return vec![format!("the disk did not keep {object}")],
            RemovalCause::RuleOff => return vec!["a rule of Raft was switched off".to_owned()],
            RemovalCause::Snapshot(_) => "the leader's snapshot replaced the log".to_owned(),
            RemovalCause::Conflict => format!("the leader's #{} was different", self.first.index),
        };
        match self.removal.cause {
            _ if !self.was_never_committed() => vec![cause],
            // Name the snapshot first, or the user would assume the usual cause: a conflict with an append.
            RemovalCause::Snapshot(_) => {
                let verb = if self.is_single() { "was" } else { "were" };
                vec![cause, format!("the old {} {verb} never committed", self.range())]
            }
            _ => vec![format!("{subject} never committed"), cause],
        }
    }

    /// Whether there has been no action and no election since the deletion.
    fn is_latest_news(&self) -> bool {
        // Skip unanswered requests: a leader that steps down can leave enough of them to use up the search limit.
        let events = self.simulation.feed().newest_first().filter(|event| !leaves_client(event));
        let newest_first = events.take(LATER_EVENTS_MAX);
        let mut deciding_events = newest_first
            .filter(|event| event.id <= self.removal.event || is_action_or_election(event));
        deciding_events.next().is_some_and(|event| event.id <= self.removal.event)
    }
}

/// Describes the entries of a log from `first` on, briefly enough for a sentence: `x=1 and y=2 (#2-3)`, or just the indexes.
pub(crate) fn describe_suffix(simulation: &Simulation, log: &RaftLog, first: Index) -> String {
    let range = entries(first, log.last_index());
    let names = (1..=BRIEF_NAMES_MAX)
        .rev()
        .filter_map(|max| name_commands(simulation.setup(), log, first, max));
    let wordings = names.map(|names| format!("{names} ({range})")).chain([range.clone()]);
    first_that_fits(wordings, BRIEF_WIDTH_MAX)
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
        | Fact::Delayed { .. } => event.cause == Cause::Hand,
        Fact::Lost { why, .. } => why == Loss::Dropped,
        Fact::Node(_)
        | Fact::Sent { .. }
        | Fact::Delivered { .. }
        | Fact::Written { .. }
        | Fact::Durable { .. }
        | Fact::Answered { .. }
        | Fact::Repeated(_)
        | Fact::TailCut { .. }
        | Fact::DamageFound { .. } => false,
        _ => true,
    }
}

/// Returns the newest event that is an action. If the feed holds none but has dropped events, an action may be among
/// those, so returns the first event after the gap.
pub(super) fn last_action(simulation: &Simulation) -> EventId {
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
        let is_recent =
            node.hard_state().term == removal.term || is_undisturbed() || deletion.is_latest_news();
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
        let mut deletions: Vec<_> = self.deletions().filter(Deletion::is_latest_news).collect();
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
            let mut servers: Vec<_> =
                deletions.extract_if(.., is_same).map(|it| it.server).collect();
            servers.sort_unstable();
            let is_first = sentences.is_empty();
            sentences.push(format!(
                "{} {} {}.",
                join_with("and", &servers),
                newest.verb(),
                newest.described()
            ));
            let has_lost_snapshot = |id: &NodeId| {
                self.cluster.node(*id).and_then(|node| self.lost_snapshot(node)).is_some()
            };
            servers.retain(has_lost_snapshot);
            if !servers.is_empty() {
                sentences.push(format!(
                    "{} also lost a snapshot of all earlier entries.",
                    join_with("and", &servers)
                ));
            }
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
