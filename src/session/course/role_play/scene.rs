//! Previews the next step on a copy of the run, to find what one server receives and how it responds.

use crate::raft::command::Command;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::event::{CampaignCause, CommitCause, EventKind};
use crate::raft::node::{Event, RaftNode, Tally};
use crate::raft::transport::{
    AppendEntries, AppendOutcome, Envelope, InFlight, Message, MessageKind, MessageNumber,
};
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::Fact;
use crate::sim::cluster::{Cluster, ClusterEvent, ClusterView, EventBuffer, NodeView};
use crate::sim::explain::Explanation;
use crate::sim::explain::wording::{OnCopy, explain_in};
use crate::sim::play::Run;

/// A server before a step, and its events in that step.
pub struct StepPreview<'a> {
    pub cluster: ClusterView<'a>,
    /// The server that the user plays.
    pub me: NodeView<'a>,
    pub raft: &'a RaftNode,
    /// The message that arrives, if one does.
    pub flight: Option<&'a InFlight>,
    /// Whether the last append that reached the server was rejected.
    pub after_rejection: bool,
    /// What the server does, in order.
    events: Vec<ClusterEvent>,
    run: &'a Run,
    /// The copy on which the step has run.
    copy: Cluster,
}

impl<'a> StepPreview<'a> {
    /// Previews the next step. `None` if the server is down, nothing happens to it, or a rule that is off makes it
    /// deviate from Raft.
    pub fn ahead(run: &'a Run, server: NodeId, after_rejection: bool) -> Option<Self> {
        let cluster = run.view();
        let me = cluster.node(server)?;
        let raft = me.raft()?;
        let mut buffer = EventBuffer::default();
        let copy = run.step_on_copy(&mut buffer);
        let mut events = buffer.events;
        events.retain(|event| event.node == Some(server));
        let deviates_from_raft = events.iter().any(|event| event.off.is_some());
        if events.is_empty() || deviates_from_raft {
            return None;
        }
        let number = events.iter().find_map(|event| match event.fact {
            Fact::Delivered { number, .. } => Some(number),
            _ => None,
        });
        let flight = number.and_then(|number| cluster.message_in_flight(number));
        Some(Self { cluster, me, raft, flight, after_rejection, events, run, copy })
    }

    pub(super) fn explain(&self, event: &ClusterEvent) -> Explanation {
        explain_in(&OnCopy { run: self.run, events: &self.events, copy: self.copy.view() }, event)
    }

    /// The server's event of this kind.
    pub fn event(&self, kind: EventKind) -> Option<&ClusterEvent> {
        self.events.iter().find(|event| match event.fact {
            Fact::Node(node_event) => EventKind::from(node_event) == kind,
            _ => false,
        })
    }

    /// Tries the kinds in order, and returns the first event found.
    pub fn first_of(&self, kinds: &[EventKind]) -> Option<&ClusterEvent> {
        kinds.iter().find_map(|kind| self.event(*kind))
    }

    /// Whether the server has an event of this kind.
    pub fn does(&self, kind: EventKind) -> bool {
        self.event(kind).is_some()
    }

    /// The event in which the server answers a client.
    pub fn answer(&self) -> Option<&ClusterEvent> {
        self.events.iter().find(|event| matches!(event.fact, Fact::Answered { .. }))
    }

    pub fn message_number(&self) -> Option<MessageNumber> {
        self.flight.map(|flight| flight.number)
    }

    fn envelope(&self) -> Option<&'a Envelope> {
        self.flight.map(|flight| &flight.envelope)
    }

    pub fn message(&self) -> Option<&'a Message> {
        self.envelope().map(|envelope| &envelope.message)
    }

    /// Whether a message of this kind arrives.
    pub fn gets(&self, kind: MessageKind) -> bool {
        self.message().is_some_and(|message| message.kind() == kind)
    }

    /// The message's sender; the server itself if none arrives.
    pub fn from(&self) -> NodeId {
        self.envelope().map_or(self.me.id(), |envelope| envelope.from)
    }

    /// The message's term; the server's own if none arrives.
    pub(crate) fn message_term(&self) -> Term {
        self.envelope().map_or(self.own_term(), |envelope| envelope.term)
    }

    pub(crate) fn own_term(&self) -> Term {
        self.me.hard_state().term
    }

    /// Whether the message's term is lower than the server's.
    pub fn is_older(&self) -> bool {
        self.message_term() < self.own_term()
    }

    /// Whether the message's term is higher than the server's.
    pub fn is_newer(&self) -> bool {
        self.message_term() > self.own_term()
    }

    pub(crate) fn other_voter(&self) -> Option<NodeId> {
        self.raft.vote_tally().of_others().voters().iter().next()
    }

    /// The server's votes so far, such as `1 of 5`.
    pub fn votes(&self) -> String {
        self.raft.vote_tally().to_string()
    }

    /// Whether the requesting candidate's log is less up-to-date than this server's (§5.4.1).
    pub fn is_behind(&self) -> bool {
        let own_last = self.me.log().last();
        let candidate_last = self.candidate_last_entry();
        candidate_last.recency() < own_last.recency()
    }

    /// The last log position in the arriving vote or pre-vote request.
    pub(crate) fn candidate_last_entry(&self) -> LogPosition {
        match self.message() {
            Some(Message::RequestVote(request) | Message::RequestVoteInTransfer(request)) => {
                request.last
            }
            Some(Message::PreVote(request)) => request.last,
            _ => LogPosition::default(),
        }
    }

    /// The append that arrives, heartbeats included.
    pub fn append(&self) -> Option<&'a AppendEntries> {
        self.message()?.as_append()
    }

    /// The `prevLogIndex` and `prevLogTerm` of the arriving append.
    pub fn prev(&self) -> LogPosition {
        self.append().map_or(LogPosition::default(), |append| append.prev)
    }

    /// Whether the server's log has this term at this index. Entries that its snapshot covers always match.
    pub fn has(&self, entry: LogPosition) -> bool {
        let log = self.me.log();
        entry.index < log.base().index || log.term_at(entry.index) == Some(entry.term)
    }

    /// The last entry of the snapshot that arrives.
    pub fn snapshot_end(&self) -> LogPosition {
        match self.message() {
            Some(Message::InstallSnapshot(snapshot)) => snapshot.last,
            _ => LogPosition::default(),
        }
    }

    pub(crate) fn reported_match(&self) -> Option<Index> {
        match self.message()? {
            Message::AppendEntriesReply(reply) | Message::RoundReply { reply, .. } => {
                match reply.outcome {
                    AppendOutcome::Accepted { match_index } => Some(match_index),
                    AppendOutcome::Refused { .. } => None,
                }
            }
            Message::InstallSnapshotReply { match_index } => Some(*match_index),
            _ => None,
        }
    }

    /// The index at which a peer rejected an append.
    pub fn rejected(&self) -> Index {
        self.message().and_then(Message::as_append_reply).map_or(Index::ZERO, |it| it.prev_index)
    }

    /// The entry that the leader commits or holds back in this step, and the tally of servers that have it.
    pub fn copies(&self) -> (LogPosition, Tally) {
        let counted = self.events.iter().find_map(|event| match event.fact {
            Fact::Node(
                Event::Commit { to: index, by: CommitCause::Counted { term, holders, .. }, .. }
                | Event::CommitHeld { index, term, holders, .. },
            ) => Some((LogPosition { index, term }, holders)),
            _ => None,
        });
        let (entry, holders) = counted.unwrap_or_default();
        (entry, self.raft.tally(holders))
    }

    /// How long the election timer had run when it expired.
    pub fn waited(&self) -> Option<u64> {
        self.events.iter().find_map(|event| match event.fact {
            Fact::Node(
                Event::Campaign { why: CampaignCause::Timeout { after }, .. }
                | Event::Precampaign { why: CampaignCause::Timeout { after }, .. },
            ) => Some(after),
            _ => None,
        })
    }

    pub(crate) fn client_request(&self) -> Option<&Request> {
        self.events.iter().find_map(|event| match &event.fact {
            Fact::Asked { what, .. } => Some(what),
            _ => None,
        })
    }

    /// Whether a client asks for a change of the store.
    pub fn is_asked_to_write(&self) -> bool {
        let command = self.client_request().and_then(Request::as_command);
        command.is_some_and(|command| !matches!(command, Command::Get { .. }))
    }
}
