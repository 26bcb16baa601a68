//! Classifies the messages in flight by *topic*: an election, a log repair or a client's request. The window slows down
//! for such messages and names them. All others are routine.
//!
//! Topics depend only on the cluster's current state, not on its history.

use super::reach::Reach;
use crate::raft::ids::{Index, NodeId, RequestId, Term};
use crate::raft::node::{Role, RuleName};
use crate::raft::transport::{
    AppendEntries, AppendEntriesReply, AppendOutcome, Envelope, InFlight, Message, MessageNumber,
};
use crate::sim::cluster::{ClusterView, NodeView};
use std::collections::{BTreeMap, BTreeSet};

/// With more messages in flight than this, none gets a topic, because classifying them for each frame would be too
/// slow.
const FLIGHTS_MAX: usize = 1000;

/// What a message is about. Two messages have equal topics if they belong to the same repair or write.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Topic {
    Election,
    /// A leader is about to learn of a higher term.
    StaleLeader(NodeId),
    /// A leader is repairing a follower's log. Its `match_index` for that follower distinguishes successive repairs.
    Repair {
        follower: NodeId,
        match_index: Index,
    },
    /// The client that submitted the entry at this index is still waiting for its answer.
    Write(Index),
    /// A client waits for this round of heartbeats.
    Read(u64),
    /// A follower asks its leader for this request's read index.
    ReadIndex(RequestId),
}

/// The topic of each message in flight that is not routine.
#[derive(Clone, Default)]
pub(crate) struct Topics(BTreeMap<MessageNumber, Topic>);

impl Topics {
    pub(crate) fn of(view: ClusterView<'_>) -> Self {
        let mut topics = BTreeMap::new();
        if view.flight_count() > FLIGHTS_MAX {
            return Self(topics);
        }
        // Followers whose log an earlier message will change. We cannot predict their next consistency check.
        let mut changing_logs = BTreeSet::new();
        for flight in view.flights_by_arrival(0) {
            let Some(exchange) = Exchange::of(view, &flight.envelope) else { continue };
            let receiver = flight.envelope.to;
            if !view.node(receiver).is_some_and(NodeView::is_up) {
                continue;
            }
            let is_log_settled = !changing_logs.contains(&receiver);
            if let Some(topic) = exchange.topic(is_log_settled) {
                topics.insert(flight.number, topic);
            }
            if exchange.changes_log() {
                changing_logs.insert(receiver);
            }
        }
        Self(topics)
    }

    /// `None` for a routine message.
    pub(crate) fn get(&self, message: MessageNumber) -> Option<Topic> {
        self.0.get(&message).copied()
    }

    pub(crate) fn is_repair(&self, message: MessageNumber) -> bool {
        matches!(self.get(message), Some(Topic::Repair { .. }))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (MessageNumber, Topic)> {
        self.0.iter().map(|(number, topic)| (*number, *topic))
    }

    /// Returns the topics that make progress in the next tick. This excludes held or undeliverable messages, elections
    /// in a minority, and writes under a continuous load.
    pub(crate) fn advancing(&self, view: ClusterView<'_>) -> BTreeSet<Topic> {
        if self.0.is_empty() {
            return BTreeSet::new();
        }
        let reach = Reach::of(view);
        let advances = |flight: &InFlight, topic| {
            let (requester, responder) = requester_and_responder(&flight.envelope);
            let can_end = match topic {
                Topic::Election | Topic::Read(_) => reach.has_majority(requester),
                Topic::Write(_) => reach.has_majority(requester) && view.load().is_none(),
                Topic::StaleLeader(_) | Topic::Repair { .. } | Topic::ReadIndex(_) => {
                    reach.obstacle(requester, responder).is_none()
                }
            };
            can_end && flight.is_deliverable()
        };
        let advancing = self.iter().filter(|(number, topic)| {
            view.message_in_flight(*number).is_some_and(|flight| advances(flight, *topic))
        });
        advancing.map(|(_, topic)| topic).collect()
    }
}

fn requester_and_responder(envelope: &Envelope) -> (NodeId, NodeId) {
    let Envelope { from, to, ref message, .. } = *envelope;
    if message.kind().is_reply() { (to, from) } else { (from, to) }
}

/// A request or a reply, with the servers at both ends.
struct Exchange<'a> {
    view: ClusterView<'a>,
    envelope: &'a Envelope,
    requester: NodeView<'a>,
    responder: NodeView<'a>,
}

impl<'a> Exchange<'a> {
    fn of(view: ClusterView<'a>, envelope: &'a Envelope) -> Option<Self> {
        let (requester, responder) = requester_and_responder(envelope);
        Some(Self {
            view,
            envelope,
            requester: view.node(requester)?,
            responder: view.node(responder)?,
        })
    }

    fn topic(&self, is_log_settled: bool) -> Option<Topic> {
        match &self.envelope.message {
            Message::RequestVote(_)
            | Message::RequestVoteInTransfer(_)
            | Message::RequestVoteReply(_)
            | Message::PreVote(_)
            | Message::PreVoteReply(_)
            | Message::TimeoutNow => Some(Topic::Election),
            Message::InstallSnapshot(_) | Message::InstallSnapshotReply { .. } => {
                Some(self.repair())
            }
            Message::AppendEntries(append) => self.topic_of_append(append, is_log_settled),
            Message::AppendEntriesReply(reply) => self.topic_of_reply(*reply),
            Message::RoundHeartbeat { append, round } => {
                self.topic_of_append(append, is_log_settled).or_else(|| self.read(*round))
            }
            Message::RoundReply { reply, round } => {
                self.topic_of_reply(*reply).or_else(|| self.read(*round))
            }
            Message::ReadIndex { request } | Message::ReadIndexReply { request, .. } => {
                let is_awaited = self.requester.reads().any(|read| read == *request);
                is_awaited.then_some(Topic::ReadIndex(*request))
            }
        }
    }

    fn topic_of_append(&self, append: &AppendEntries, is_log_settled: bool) -> Option<Topic> {
        if self.is_from_lower_term() {
            return self.stale_leader(self.responder.hard_state().term);
        }
        let prev_index = append.prev.index;
        let will_delete = || self.responder.log().compare(&append.entries).conflict.is_some();
        if self.is_probe(prev_index)
            || (is_log_settled && (self.fails_check(append) || will_delete()))
        {
            return Some(self.repair());
        }
        let last = append.entries.last_index()?;
        let has_missed_commit =
            append.leader_commit > prev_index && self.responder.log().last_index() == prev_index;
        if is_log_settled && has_missed_commit && self.is_retried_from(prev_index) {
            return Some(self.catch_up(last));
        }
        self.write(prev_index, last)
    }

    fn topic_of_reply(&self, reply: AppendEntriesReply) -> Option<Topic> {
        if self.envelope.term != self.requester.hard_state().term {
            return self.stale_leader(self.envelope.term);
        }
        let progress = self.requester.progress(self.responder.id())?;
        match reply.outcome {
            AppendOutcome::Accepted { .. } if self.is_probe(reply.prev_index) => {
                Some(self.repair())
            }
            AppendOutcome::Accepted { match_index }
                if self.acknowledges_committed(reply.prev_index, match_index) =>
            {
                Some(self.catch_up(match_index))
            }
            AppendOutcome::Accepted { match_index } => self.write(reply.prev_index, match_index),
            AppendOutcome::Refused { .. } if progress.is_news(reply.prev_index) => {
                Some(self.repair())
            }
            AppendOutcome::Refused { .. } => None,
        }
    }

    fn repair(&self) -> Topic {
        let follower = self.responder.id();
        Topic::Repair { follower, match_index: self.requester.match_index(follower) }
    }

    /// The topic of a repair that brings a follower up to `last` without a rejection. Batches that end below the commit
    /// index share one topic.
    fn catch_up(&self, last: Index) -> Topic {
        if last < self.requester.commit_index() {
            return Topic::Repair { follower: self.responder.id(), match_index: Index::ZERO };
        }
        self.repair()
    }

    /// Whether the leader resends the entries after `prev` until they are acknowledged. A follower that missed them
    /// then catches up without rejecting anything.
    fn is_retried_from(&self, prev: Index) -> bool {
        !self.view.rules().is_pipelining()
            && self.requester.next_index(self.responder.id()) == prev.next()
    }

    /// The reply covers the entries after `prev`, up to `last`.
    fn acknowledges_committed(&self, prev: Index, last: Index) -> bool {
        // Under a continuous write load, every slightly slow reply would qualify.
        self.view.load().is_none()
            && self.is_retried_from(prev)
            && last.min(self.responder.commit_index()) > prev
    }

    /// The oldest write after `prev`, and up to `last`, whose client still waits.
    fn write(&self, prev: Index, last: Index) -> Option<Topic> {
        if last <= prev.max(self.requester.applied_index()) {
            return None;
        }
        let mut waiting = self.requester.waiting().filter_map(|(_, index)| index);
        waiting.find(|index| prev < *index && *index <= last).map(Topic::Write)
    }

    fn read(&self, round: u64) -> Option<Topic> {
        self.requester.raft()?.has_started_read().then_some(Topic::Read(round))
    }

    fn stale_leader(&self, other_term: Term) -> Option<Topic> {
        let leader = self.requester;
        let is_stale = leader.role() == Some(Role::Leader) && leader.hard_state().term < other_term;
        if is_stale { Some(Topic::StaleLeader(leader.id())) } else { None }
    }

    /// Whether the request's term is stale, so that the receiver rejects it without checking its log.
    fn is_from_lower_term(&self) -> bool {
        self.envelope.term < self.responder.hard_state().term
    }

    /// Whether the leader has gone back to try this `prevLogIndex`.
    fn is_probe(&self, prev_index: Index) -> bool {
        let progress = self.requester.progress(self.responder.id());
        progress.is_some_and(|it| it.is_probing() && it.next_index.prev() == prev_index)
    }

    /// Whether the follower's log, as it is now, fails the consistency check (§5.3).
    fn fails_check(&self, append: &AppendEntries) -> bool {
        let log = self.responder.log();
        match log.term_at(append.prev.index) {
            Some(term) => {
                term != append.prev.term && self.view.rules().is_on(RuleName::EntriesFollowMatch)
            }
            None => append.prev.index > log.last_index(),
        }
    }

    fn changes_log(&self) -> bool {
        match &self.envelope.message {
            _ if self.is_from_lower_term() => false,
            Message::AppendEntries(append) => {
                !append.entries.is_empty() && !self.fails_check(append)
            }
            Message::InstallSnapshot(_) => true,
            _ => false,
        }
    }
}
