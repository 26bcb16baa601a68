//! Explains lost writes, and finds out whether the client of a deleted entry had been told "ok".
//!
//! A client may rely on "ok", so that reply is called a *promise* here. The findings come from the recorded events, not
//! from Raft's guarantees, because some rules may be off.

use crate::raft::command::Command;
use crate::raft::ids::{Index, NodeId, Tick};
use crate::raft::log::wire::decode_command;
use crate::raft::log::{LogPosition, Payload};
use crate::raft::node::Event;
use crate::raft::node::event::words::entries;
use crate::raft::text::exact;
use crate::raft::transport::{InFlight, Message};
use crate::session::parts::facts::facts_of;
use crate::session::parts::feed::Feed;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::{self, Cause, ClusterEvent, Fact, Outcome, RequestId};
use crate::sim::explain::facts::Facts;
use crate::sim::explain::why::{Answer, Reason};
use crate::sim::explain::wording::explain_in;
use crate::sim::explain::wording::removed::truncated_range;
use crate::sim::history::History;
use crate::sim::play::Run;

/// Entries that a server deleted.
pub struct Deletion {
    /// Explains why the entries were deleted, and what their clients had been told.
    pub answer: Answer,
    /// Whether the server is still in the term in which it deleted them.
    pub is_recent: bool,
}

/// The state of the client that asked for an entry.
enum ClientState {
    /// The client was told at this tick that its request is done.
    Acknowledged(RequestId, Tick),
    /// The client was never told that its request is done, or the entry has no client.
    NotAcknowledged,
    /// The events of that time are no longer kept.
    Unknown,
}

/// The requests of deleted entries are named only if there are at most this many.
const REQUESTS_NAMED_MAX: usize = 3;

/// A view of the current path that finds out what became of writes.
pub struct WriteHistory<'a> {
    pub(super) history: &'a History,
    pub(super) feed: &'a Feed,
    /// Whether replies to clients are recorded. Server processes do not record them.
    pub(super) has_replies: bool,
}

impl WriteHistory<'_> {
    fn run(&self) -> &Run {
        self.history.current_run()
    }

    /// A server's deletions, newest first, each with its first and last index.
    fn deletions(&self, node: NodeId) -> impl Iterator<Item = (&ClusterEvent, Index, Index)> {
        let events = self.feed.newest_first().filter(move |event| event.node == Some(node));
        events.filter_map(|event| {
            truncated_range(event, self.run()).map(|(from, last)| (event, from, last))
        })
    }

    /// Explains a server's latest deletion: its cause, the deleted writes, and what their clients had been told.
    /// Returns `None` if the feed has no deletion by this server.
    pub fn why_deleted(&self, node: NodeId) -> Option<Deletion> {
        let (event, from, last) = self.deletions(node).next()?;
        let explanation = explain_in(self.run(), event);
        let range = entries(from, last);
        let text = format!("at tick {}: {}", event.tick, explanation.because);
        let mut answer = Answer {
            question: format!("why did {node} delete {range}?"),
            reasons: vec![Reason::of_event(&explanation, text)],
            ..Answer::default()
        };
        let mut requests = Vec::new();
        for entry in self.deleted_writes(event, from, last).unwrap_or_default() {
            for request in self.requests_for(entry, node) {
                requests.extend(self.request_text(request));
            }
        }
        if !requests.is_empty() && requests.len() <= REQUESTS_NAMED_MAX {
            let subject = if from == last { "it was" } else { "they were" };
            answer.reasons.push(Reason::plain(format!("{subject}: {}", requests.join(", "))));
        }
        answer.reasons.extend(self.acknowledgement_text(event).map(Reason::plain));
        let enters_term = |other: &&ClusterEvent| {
            other.node == Some(node)
                && matches!(
                    other.fact,
                    Fact::Node(Event::TermAdopted { .. } | Event::Campaign { .. })
                )
        };
        let last_term_change = self.feed.newest_first().find(enters_term);
        let is_recent = last_term_change.is_none_or(|change| change.id < event.id);
        Some(Deletion { answer, is_recent })
    }

    /// Explains that a request was never carried out, because its entry is gone from every log. Returns `None` if the
    /// entry was committed, or still can be.
    pub(super) fn fate_of_request(&self, facts: &Facts<'_>, request: RequestId) -> Option<String> {
        // After a violation, even a committed entry may have been deleted, so a missing entry proves nothing.
        if !self.has_replies || !self.run().checker().violations().is_empty() {
            return None;
        }
        let record = self.run().requests().iter().rfind(|record| record.id == request)?;
        // Exclude membership changes, which take effect even without being committed.
        record.what.as_command()?;
        let LogPosition { index, term } = record.entry?;
        let may_have_entry = |node: NodeView<'_>| {
            node.log().term_at(index) == Some(term) || index <= node.log().base().index
        };
        // The entry may survive only in a message, because a leader sends entries before they are on its own disk.
        let carries_entry = |flight: &InFlight| match &flight.envelope.message {
            Message::AppendEntries(append) => {
                append.entries.iter().any(|entry| entry.index == index && entry.term == term)
            }
            _ => false,
        };
        let view = self.history.view();
        let is_gone =
            !view.nodes().any(may_have_entry) && !view.messages_in_flight().any(carries_entry);
        if !is_gone || !facts.was_never_committed(LogPosition { index, term }) {
            return None;
        }
        Some(format!(
            "its entry #{index} is no longer in any log and was never committed, so {request} was never carried out"
        ))
    }

    /// Finds the last request for a write given as `key=value`.
    pub(crate) fn last_write(&self, write: &str) -> Option<RequestId> {
        let is_that_write = |request: &Request| match request.as_command() {
            Some(Command::Set { key, value }) => [key, value].join(&b'=') == write.as_bytes(),
            Some(command @ Command::Increment { .. }) => command.operands(exact) == write,
            _ => false,
        };
        let record = self.run().requests().iter().rfind(|record| is_that_write(&record.what))?;
        Some(record.id)
    }

    /// A request in words: `set x=5 (r2)`.
    fn request_text(&self, request: RequestId) -> Option<String> {
        self.feed.newest_first().find_map(|event| match &event.fact {
            Fact::Asked { request: id, what, .. } if *id == request => {
                Some(format!("{} ({request})", event::asked_to(what)))
            }
            _ => None,
        })
    }

    /// Says whether any entry that `event` deleted had been acknowledged to its client. The sentence has no full stop.
    /// Returns `None` if the event is not a deletion.
    pub(crate) fn acknowledgement_text(&self, event: &ClusterEvent) -> Option<String> {
        let (from, last) = truncated_range(event, self.run())?;
        if !self.has_replies {
            return None;
        }
        let node = event.node?;
        let deleted = self.deleted_writes(event, from, last)?;
        let pronoun = if from == last { "it" } else { "them" };
        let subject = if from == last { "it was" } else { "any of them was" };
        if deleted.is_empty() {
            return Some(format!("no promise was broken: no client had written {pronoun}"));
        }
        let mut is_known = true;
        for entry in deleted {
            match self.client_state(entry, node) {
                ClientState::Acknowledged(request, tick) => {
                    return Some(format!(
                        "the client of {request} was told ok at tick {tick}, so #{} should have stayed",
                        entry.index
                    ));
                }
                ClientState::NotAcknowledged => {}
                ClientState::Unknown => is_known = false,
            }
        }
        Some(if is_known {
            format!("no promise was broken: no client had been told that {subject} done")
        } else {
            format!("there is no longer a record of what clients were told about {pronoun}")
        })
    }

    /// Like [`Self::acknowledgement_text`], for the last time that `node` deleted `index`. Also names the tick.
    pub(super) fn acknowledgement_text_at(&self, node: NodeId, index: Index) -> Option<String> {
        let mut deletions = self.deletions(node);
        let (event, from, last) =
            deletions.find(|&(_, from, last)| (from..=last).contains(&index))?;
        let acknowledgement = self.acknowledgement_text(event)?;
        let entries = entries(from, last);
        Some(format!("at tick {}, {node} deleted its {entries}: {acknowledgement}", event.tick))
    }

    /// Predicts that `node` will delete its entry at `index`, if a different entry is committed there.
    pub(super) fn fate_of_conflict(&self, node: NodeId, index: Index) -> Option<String> {
        let facts = facts_of(self.run());
        let entry = facts.view.node(node)?.log().entry(index)?;
        let has_guarantees =
            facts.view.rules().all_hold() && self.run().checker().violations().is_empty();
        let is_lost = facts.committed_entry(index).is_some() && facts.conflicts(entry);
        if !has_guarantees || !is_lost || !self.has_replies {
            return None;
        }
        let position = LogPosition { index, term: entry.term };
        let request = self.run().requests().iter().rfind(|record| record.entry == Some(position));
        // Check the actual answer: with a rule off at the time, the client may have been told "ok".
        let was_never_acknowledged =
            request.is_some_and(|record| !record.received().is_some_and(Outcome::confirms_write));
        let client = if was_never_acknowledged { "; its client was never told ok" } else { "" };
        Some(format!("{node} deletes it as soon as it gets the leader's entries{client}"))
    }

    /// The writes among the entries that an event deleted. Losing a read breaks no promise.
    fn deleted_writes(
        &self,
        event: &ClusterEvent,
        from: Index,
        last: Index,
    ) -> Option<Vec<LogPosition>> {
        let before = self.history.run_before(event.id)?;
        let log = before.view().node(event.node?)?.log();
        let entries = log.iter_from(from).take_while(|entry| entry.index <= last);
        let is_read = |bytes| matches!(decode_command(bytes), Ok(Command::Get { .. }));
        let writes = entries.filter(|entry| match entry.payload {
            Payload::Noop => false,
            Payload::Command(bytes) => !is_read(bytes),
        });
        Some(writes.map(|entry| LogPosition { index: entry.index, term: entry.term }).collect())
    }

    /// The requests that may have created an entry of this server.
    fn requests_for(&self, entry: LogPosition, node: NodeId) -> Vec<RequestId> {
        let mut on_this_node = Vec::new();
        let mut on_other_nodes = Vec::new();
        for event in self.feed.newest_first() {
            if let Fact::Node(Event::Appended { first, last, term, .. }) = event.fact
                && let Cause::Request(request) = event.cause
                && term == entry.term
                && (first..=last).contains(&entry.index)
            {
                if event.node == Some(node) {
                    on_this_node.push(request);
                } else {
                    on_other_nodes.push(request);
                }
            }
        }
        // While a rule is off, two leaders of one term may each have made such an entry.
        if on_this_node.is_empty() { on_other_nodes } else { on_this_node }
    }

    /// Finds what the client that wrote this entry was told.
    fn client_state(&self, entry: LogPosition, node: NodeId) -> ClientState {
        let requests = self.requests_for(entry, node);
        let [request] = requests[..] else {
            // An entry without a request was in the log from the start.
            let is_feed_complete = self.feed.dropped_count() == 0;
            let is_preset = requests.is_empty() && is_feed_complete;
            return if is_preset { ClientState::NotAcknowledged } else { ClientState::Unknown };
        };
        let mut newest_first = self.feed.newest_first();
        let answer = newest_first.find_map(|event| match &event.fact {
            Fact::Answered { request: answered, outcome } if *answered == request => {
                Some(Some((outcome, event.tick)))
            }
            Fact::AnswerLost { request: answered } if *answered == request => Some(None),
            _ => None,
        });
        match answer {
            Some(Some((outcome, tick))) if outcome.confirms_write() => {
                ClientState::Acknowledged(request, tick)
            }
            None if self.feed.dropped_count() > 0 => ClientState::Unknown,
            _ => ClientState::NotAcknowledged,
        }
    }
}
