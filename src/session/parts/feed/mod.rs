//! Keeps the feed: the newest notable events of each branch, which the window lists.
//!
//! Routine events, such as ordinary messages and heartbeats lost on a cut link, are dropped as they arrive. The full
//! trace is recovered by replaying.

pub mod branches;
pub(crate) mod key_events;
pub(crate) mod retries;
pub mod timeline;

use crate::raft::ids::{NodeId, Term};
use crate::raft::node::Event;
use crate::raft::transport::{MessageKind, MessageNumber};
use crate::sim::check::Violation;
use crate::sim::cluster::ClusterView;
use crate::sim::cluster::event::{ClusterEvent, EventId, Fact, Loss, MessageSummary};
use crate::sim::explain::weight::is_notable;
use crate::sim::explain::why::EventHistory;
use crate::sim::explain::wording::names::message_name;
use crate::sim::history::tree::Tree;
use crate::sim::history::{BranchId, History};
use branches::{Branches, Dated};
use key_events::KeyEvent;
use key_events::rounds::FinishedStep;
use std::collections::VecDeque;
use timeline::Timeline;

/// The most events that are kept; the oldest go first.
pub const FEED_MAX: usize = 10_000;
/// How many lost messages are kept per action.
pub const LOST_MAX: usize = 200;

/// How many sent messages are remembered, so that their contents can be shown if they are lost.
pub const SENT_MAX: usize = 512;

/// The most events that are searched for a duplicate.
const LOOK_BACK_MAX: usize = 64;

/// A message that never arrived, and why.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct LostMessage {
    pub number: MessageNumber,
    pub from: NodeId,
    pub to: NodeId,
    pub kind: MessageKind,
    pub why: Loss,
    /// The sender's term and the contents; `None` if the message was sent too long ago.
    pub said: Option<(Term, MessageSummary)>,
}

/// The notable events of every branch. Most methods see only the current path, up to the current moment.
#[derive(Clone, Debug)]
pub struct Feed {
    events: Branches<ClusterEvent>,
    /// The name of each delayed or copied message, by event. The event itself has only its number.
    names: Branches<MessageName>,
    /// The events that make milestones.
    key_events: Branches<KeyEvent>,
    timeline: Timeline,
    lost: VecDeque<LostMessage>,
    sent: VecDeque<SentMessage>,
}

/// The contents of a message, kept in case it is lost.
#[derive(Clone, Copy, Debug)]
struct SentMessage {
    number: MessageNumber,
    term: Term,
    summary: MessageSummary,
    link: (NodeId, NodeId),
}

/// The name of the message that an event delayed or copied.
#[derive(Clone, Debug)]
struct MessageName {
    event: EventId,
    name: String,
}

impl Dated for MessageName {
    fn event(&self) -> EventId {
        self.event
    }
}

/// The kind of run, which decides which lost messages are routine.
#[derive(Clone, Copy)]
enum Traffic {
    Pipelined,
    /// Unanswered requests are retried at every heartbeat.
    Unpipelined,
    /// A replay of real servers. Every undelivered message is replayed as a `drop`, so dropped heartbeats are routine
    /// too.
    Replayed,
}

impl Traffic {
    fn of(view: ClusterView<'_>) -> Self {
        if view.is_replay() {
            Self::Replayed
        } else if view.rules().is_pipelining() {
            Self::Pipelined
        } else {
            Self::Unpipelined
        }
    }
}

impl Default for Feed {
    fn default() -> Self {
        Self {
            events: Branches::new(FEED_MAX),
            names: Branches::new(FEED_MAX),
            // Each event can add a conclusion, so this needs twice the room.
            key_events: Branches::new(2 * FEED_MAX),
            timeline: Timeline::default(),
            lost: VecDeque::new(),
            sent: VecDeque::new(),
        }
    }
}

impl Dated for ClusterEvent {
    fn event(&self) -> EventId {
        self.id
    }
}

impl Feed {
    /// Adds the events of the step that has just run at the end of a branch. An event that caused one of the violations
    /// is kept even if it is routine.
    pub(super) fn observe(
        &mut self,
        history: &History,
        branch: BranchId,
        events: &[ClusterEvent],
        violations: &[Violation],
    ) {
        self.observe_unlisted(branch, events);
        let traffic = Traffic::of(history.view());
        for event in events {
            let is_violation = violations.iter().any(|violation| violation.event == event.id);
            if is_violation || (is_notable(event) && self.is_worth_listing(event, traffic)) {
                self.events.push(branch, event.clone());
            }
        }
        FinishedStep { history, moment: history.here(), run: history.current_run(), events }
            .record(&mut self.key_events);
    }

    /// Whether a notable event is worth listing, rather than routine traffic or a repeat of an earlier event.
    fn is_worth_listing(&self, event: &ClusterEvent, traffic: Traffic) -> bool {
        let is_routine = match traffic {
            Traffic::Pipelined => false,
            Traffic::Unpipelined => {
                retries::is_futile(event, self.events.newest_first())
                    || retries::is_repetitive(event, self.events.newest_first())
            }
            Traffic::Replayed => matches!(event.fact, Fact::Lost { kind, .. } if kind.is_routine()),
        };
        !is_routine && !repeats_held_commit(event, self.events.newest_first())
    }

    /// Like [`Self::observe`], but only for the timeline and the lost messages: the feed does not list these events.
    pub(super) fn observe_unlisted(&mut self, branch: BranchId, events: &[ClusterEvent]) {
        self.timeline.observe(branch, events);
        for event in events {
            self.track_message(branch, event);
        }
    }

    /// Records that a branch begins after an event.
    pub fn begin_branch(&mut self, branch: BranchId, fork_event: EventId) {
        self.events.begin(branch, fork_event);
        self.names.begin(branch, fork_event);
        self.key_events.begin(branch, fork_event);
        self.timeline.begin_branch(branch, fork_event);
    }

    pub(super) fn set_lost(&mut self, lost: VecDeque<LostMessage>) {
        self.lost = lost;
    }

    /// Switches to the path that ends at the history's current moment.
    pub(super) fn follow(&mut self, history: &History) {
        let branch = history.here().branch;
        let last = history.view().last_event();
        self.events.switch_path(history.tree(), branch, last);
        self.names.switch_path(history.tree(), branch, last);
        self.key_events.switch_path(history.tree(), branch, last);
        self.timeline.switch_path(history.tree(), branch, last);
        self.lost.clear();
        self.sent.clear();
        for flight in history.view().messages_in_flight().rev().take(SENT_MAX) {
            let summary = MessageSummary::of(&flight.envelope);
            let link = (flight.envelope.from, flight.envelope.to);
            let sent =
                SentMessage { number: flight.number, term: flight.envelope.term, summary, link };
            self.sent.push_front(sent);
        }
    }

    /// The events on the path to the end of a branch, in order.
    pub(crate) fn events_on_branch(
        &self,
        tree: &Tree,
        branch: BranchId,
    ) -> impl Iterator<Item = &ClusterEvent> {
        self.events.items_on_branch(tree, branch)
    }

    pub(in crate::session) fn key_events(&self) -> &Branches<KeyEvent> {
        &self.key_events
    }

    /// The role changes and messages for the time diagram.
    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    fn sent_message(&self, number: MessageNumber) -> Option<SentMessage> {
        let index = self.sent.binary_search_by_key(&number, |sent| sent.number).ok()?;
        Some(self.sent[index])
    }

    fn track_message(&mut self, branch: BranchId, event: &ClusterEvent) {
        if let Fact::Delayed { number, .. } | Fact::Copied { original: number, .. } = event.fact
            && let Some(sent) = self.sent_message(number)
        {
            let name = message_name(sent.link, sent.summary.kind());
            self.names.push(branch, MessageName { event: event.id, name });
            if let Fact::Copied { number, .. } = event.fact {
                push_bounded(&mut self.sent, SentMessage { number, ..sent }, SENT_MAX);
            }
        }
        match event.fact {
            Fact::Sent { number, to, term, brief: summary } => {
                let Some(link) = event.node.map(|from| (from, to)) else { return };
                push_bounded(&mut self.sent, SentMessage { number, term, summary, link }, SENT_MAX);
            }
            Fact::Lost { number, from, to, kind, why } => {
                let contents = self.sent_message(number).map(|sent| (sent.term, sent.summary));
                let lost = LostMessage { number, from, to, kind, why, said: contents };
                push_bounded(&mut self.lost, lost, LOST_MAX);
            }
            _ => {}
        }
    }

    /// Forgets the messages that were lost during the previous action.
    pub fn begin_action(&mut self) {
        self.lost.clear();
    }

    /// How many events of the path are kept.
    pub fn len(&self) -> usize {
        self.events.len()
    }

    pub fn is_empty(&self) -> bool {
        self.events.is_empty()
    }

    /// How many events of the path were dropped.
    #[doc(hidden)]
    pub fn dropped_count(&self) -> usize {
        self.events.dropped_count()
    }

    /// The position just after the last gap that dropped events have left in the path.
    pub(crate) fn contiguous_from(&self) -> usize {
        self.events.contiguous_from()
    }

    /// The oldest event after the last that was dropped, on the path to the end of a branch; `None` if all are kept.
    pub(in crate::session) fn first_after_gap(
        &self,
        tree: &Tree,
        branch: BranchId,
    ) -> Option<&ClusterEvent> {
        self.events.first_after_gap(tree, branch)
    }

    /// The position of an event, or of the next one that is kept.
    pub(crate) fn position_of(&self, id: EventId) -> usize {
        self.events.count_before(id)
    }

    /// The event at this position; 0 is the oldest that is kept.
    pub fn get(&self, index: usize) -> Option<&ClusterEvent> {
        self.events.get(index)
    }

    /// The events of the path, the newest first.
    pub fn newest_first(&self) -> impl Iterator<Item = &ClusterEvent> {
        self.events.newest_first()
    }

    /// The events before this one, newest first, back to the first gap.
    pub(crate) fn contiguous_before(&self, id: EventId) -> impl Iterator<Item = &ClusterEvent> {
        let positions = self.contiguous_from()..self.events.count_before(id);
        positions.rev().filter_map(|position| self.get(position))
    }

    /// The name of the message that an event delayed or copied, if that is known.
    pub(crate) fn message_of(&self, id: EventId) -> Option<String> {
        let MessageName { event, name } = self.names.get(self.names.count_before(id))?;
        (*event == id).then(|| name.clone())
    }

    pub fn newest(&self) -> Option<&ClusterEvent> {
        self.get(self.len().checked_sub(1)?)
    }

    /// The messages that were lost since the last action began, in order.
    pub fn lost(&self) -> impl ExactSizeIterator<Item = &LostMessage> {
        self.lost.iter()
    }
}

/// Whether `event` is a `CommitHeld` with the same index, holders and reason as that leader's previous one.
fn repeats_held_commit<'a>(
    event: &ClusterEvent,
    newest_first: impl Iterator<Item = &'a ClusterEvent>,
) -> bool {
    let Fact::Node(Event::CommitHeld { index, holders, why, .. }) = &event.fact else {
        return false;
    };
    for earlier in newest_first.take(LOOK_BACK_MAX) {
        if let Fact::Node(Event::CommitHeld {
            index: old_index,
            holders: old_holders,
            why: old_why,
            ..
        }) = &earlier.fact
            && is_same_incarnation(earlier, event)
        {
            return old_index == index && old_holders == holders && old_why == why;
        }
    }
    false
}

/// Whether both events come from the same server, with no restart between them.
fn is_same_incarnation(a: &ClusterEvent, b: &ClusterEvent) -> bool {
    a.node == b.node && a.life == b.life
}

/// Pushes an item, and drops the oldest beyond `len_max`.
fn push_bounded<T>(queue: &mut VecDeque<T>, item: T, len_max: usize) {
    queue.push_back(item);
    queue.drain(..queue.len().saturating_sub(len_max));
}

impl EventHistory for Feed {
    fn last_of(&self, predicate: &dyn Fn(&ClusterEvent) -> bool) -> Option<&ClusterEvent> {
        self.newest_first().find(|event| predicate(event))
    }
}
