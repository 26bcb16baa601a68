//! Writes Granary's own runs as traces, which serve as examples of the format and as tests of the judge.

use super::recent::Recent;
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::wire::decode_command;
use crate::raft::log::{Entry, Payload};
use crate::raft::node::Event;
use crate::raft::node::event::SnapshotIgnoreReason;
use crate::raft::text::exact;
use crate::raft::transport::{AppendOutcome, Message, MessageKind, MessageNumber};
use crate::sim::cluster::event::{Cause, CrashKind, MessageSummary};
use crate::sim::cluster::{ClusterEvent, ClusterView, Fact};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Milliseconds in a tick, so that an election timeout is near the paper's.
const TICK_MS: u64 = 15;
/// How many bytes of a command's key or value are written.
const TEXT_BYTES_MAX: usize = 40;

/// A message that was sent, with the id that it has in the trace.
#[derive(Clone, Copy, Debug)]
struct SentMessage {
    /// A request's own message number or, for a reply, the number of its request.
    id: u64,
    from: NodeId,
    term: Term,
    summary: MessageSummary,
}

/// Turns the events of a run into lines.
#[derive(Debug, Default)]
pub struct TraceWriter {
    has_begun: bool,
    messages: Recent<SentMessage, 100_000>,
    /// For each server, the requests that it has handled but not yet replied to, and whether each succeeded.
    decisions: BTreeMap<NodeId, Vec<(SentMessage, bool)>>,
    /// The voters that each server has in its latest `members` line; empty until the voters first change.
    voters: BTreeMap<NodeId, NodeSet>,
    initial_voters: NodeSet,
    /// The servers whose disks were lost since they last started.
    wiped: BTreeSet<NodeId>,
}

impl TraceWriter {
    /// The lines for the events of one step; `view` is the cluster after that step.
    pub fn lines(&mut self, events: &[ClusterEvent], view: ClusterView<'_>) -> Vec<Value> {
        let mut lines = Vec::new();
        if !self.has_begun {
            self.has_begun = true;
            self.initial_voters = NodeSet::first(view.setup().nodes);
            for node in self.initial_voters.iter() {
                lines.push(json!({"raft": "start", "node": name(node), "ms": 0}));
            }
        }
        for event in events {
            let first_new = lines.len();
            if let Some(node) = event.node {
                self.write_event(node, event, view, &mut lines);
            }
            if let Fact::Copied { original, number } = event.fact
                && let Some(message) = self.messages.get(original.0).copied()
            {
                self.messages.insert(number.0, message);
            }
            for line in &mut lines[first_new..] {
                line["ms"] = event.tick.0.saturating_mul(TICK_MS).into();
            }
        }
        lines
    }

    fn write_event(
        &mut self,
        node: NodeId,
        event: &ClusterEvent,
        view: ClusterView<'_>,
        lines: &mut Vec<Value>,
    ) {
        match event.fact {
            // The judge does not check reads.
            Fact::Sent { brief, .. } if type_name(brief.kind()).is_none() => {}
            Fact::Delivered { kind, .. } if type_name(kind).is_none() => {}
            Fact::Sent { number, to, term, brief } => {
                let message = SentMessage { id: number.0, from: node, term, summary: brief };
                lines.extend(self.send_line(number, message, to, view));
            }
            Fact::Delivered { number, from, kind } => {
                let id = self.messages.get(number.0).map_or(number.0, |message| message.id);
                let body = if kind.is_reply() {
                    json!({"in_reply_to": id})
                } else {
                    json!({"msg_id": id})
                };
                lines.push(
                    json!({"raft": "recv", "src": name(from), "dest": name(node), "body": body}),
                );
            }
            Fact::Crashed { how: kind } | Fact::Torn { how: kind } => {
                if kind == CrashKind::Wiped {
                    self.wiped.insert(node);
                }
                self.decisions.remove(&node);
                // The commands in this step's `apply` lines were read from the log after the crash, so they may be
                // wrong.
                let own_lines = lines.iter_mut().filter(|line| line["node"] == name(node));
                for line in own_lines.filter_map(Value::as_object_mut) {
                    line.remove("command");
                }
                lines.push(json!({"raft": "crash", "node": name(node)}));
            }
            Fact::Restarted { .. } | Fact::ServerStarted => {
                let mut line = json!({"raft": "start", "node": name(node)});
                let was_wiped = self.wiped.remove(&node);
                if was_wiped {
                    line["wiped"] = true.into();
                }
                lines.push(line);
                let voters =
                    view.node(node).map(|node| node.members().old_voters()).unwrap_or_default();
                self.write_members(node, voters, lines);
            }
            Fact::Node(Event::Configured { voters, .. }) => self.write_members(node, voters, lines),
            Fact::Node(Event::Applied { first, last }) => {
                for index in first.0..=last.0 {
                    let mut line = json!({"raft": "apply", "node": name(node), "index": index});
                    if let Some(entry) =
                        view.node(node).and_then(|node| node.log().entry(Index(index)))
                    {
                        line["command"] = command_json(entry);
                    }
                    lines.push(line);
                }
            }
            Fact::Node(decision) => {
                if let Cause::Message(number) = event.cause
                    && let Some(success) = success_of(&decision)
                    && let Some(request) = self.messages.get(number.0)
                {
                    self.decisions.entry(node).or_default().push((*request, success));
                }
            }
            _ => {}
        }
    }

    /// Writes a `members` line if a server's voters have changed. Before the first change, it also writes one for each
    /// initial voter.
    ///
    /// A line has one set of voters, so for `C_old,new` it names the old set. Whatever a server decides under `C_old,new` has a
    /// majority of that set, whereas it need not have a majority of the union.
    fn write_members(&mut self, node: NodeId, voters: NodeSet, lines: &mut Vec<Value>) {
        if self.voters.is_empty() && voters != self.initial_voters {
            for voter in self.initial_voters.iter() {
                self.voters.insert(voter, self.initial_voters);
                lines.push(members_line(voter, self.initial_voters));
            }
        }
        if self.voters.is_empty() {
            return;
        }
        let old_voters = self.voters.insert(node, voters);
        if old_voters != Some(voters) {
            lines.push(members_line(node, voters));
        }
    }

    /// The line for a message that is sent; `None` for a reply that matches no recorded decision.
    fn send_line(
        &mut self,
        number: MessageNumber,
        mut message: SentMessage,
        to: NodeId,
        view: ClusterView<'_>,
    ) -> Option<Value> {
        let mut body = json!({"type": type_name(message.summary.kind())?});
        if message.summary.kind().is_reply() {
            let decisions = self.decisions.entry(message.from).or_default();
            let position = decisions.iter().position(|(request, success)| {
                request.from == to && is_reply_to(&message, request, *success)
            })?;
            let (request, _) = decisions.remove(position);
            message.id = request.id;
            body["in_reply_to"] = message.id.into();
        } else {
            body["msg_id"] = message.id.into();
        }
        self.messages.insert(number.0, message);
        body["term"] = message.term.0.into();
        for (key, value) in fields(message.summary) {
            body[key] = value;
        }
        // If the append was lost at once, its entries are no longer available, and only their count is written.
        if let Some(Message::AppendEntries(append)) =
            view.message_in_flight(number).map(|flight| &flight.envelope.message)
        {
            let entry_json =
                |entry: Entry<'_>| json!({"term": entry.term.0, "command": command_json(entry)});
            body["entries"] = append.entries.iter().map(entry_json).collect();
        }
        Some(json!({"raft": "send", "src": name(message.from), "dest": name(to), "body": body}))
    }
}

/// Returns `Some(true)` if the event accepts a request, `Some(false)` if it refuses one, and `None` otherwise.
fn success_of(decision: &Event) -> Option<bool> {
    match decision {
        Event::VoteGranted { .. } | Event::PrevoteGranted { .. } | Event::Acknowledged { .. } => {
            Some(true)
        }
        Event::VoteDenied { .. } | Event::PrevoteDenied { .. } | Event::AppendRefused { .. } => {
            Some(false)
        }
        Event::SnapshotIgnored { why: SnapshotIgnoreReason::StaleTerm { .. }, .. } => Some(false),
        _ => None,
    }
}

/// Whether `reply` can be the answer to `request`, which the server accepted if `success` is set.
fn is_reply_to(reply: &SentMessage, request: &SentMessage, success: bool) -> bool {
    use MessageSummary as Summary;
    match (request.summary, reply.summary) {
        (Summary::Vote(_) | Summary::VoteInTransfer(_), Summary::VoteReply(granted))
        | (Summary::PreVote(_), Summary::PreVoteReply { granted, .. }) => granted == success,
        (Summary::Snapshot(last), Summary::SnapshotReply(index)) => {
            let expected = if success { last.index } else { Index::ZERO };
            index == expected
        }
        (
            Summary::Append { prev, .. } | Summary::RoundHeartbeat { prev, .. },
            Summary::AppendReply { prev: answered_prev, outcome }
            | Summary::RoundReply { prev: answered_prev, outcome, .. },
        ) => {
            let count = if let Summary::Append { count, .. } = request.summary { count } else { 0 };
            if prev.index != answered_prev {
                return false;
            }
            match outcome {
                AppendOutcome::Accepted { match_index } => {
                    success && match_index >= answered_prev.plus(count)
                }
                AppendOutcome::Refused { .. } => !success,
            }
        }
        _ => false,
    }
}

/// The fields of a message, with the names of Figure 2.
fn fields(summary: MessageSummary) -> Vec<(&'static str, Value)> {
    use MessageSummary as Summary;
    match summary {
        Summary::Vote(last) | Summary::VoteInTransfer(last) | Summary::PreVote(last) => {
            vec![("last_log_index", last.index.0.into()), ("last_log_term", last.term.0.into())]
        }
        Summary::VoteReply(granted) | Summary::PreVoteReply { granted, .. } => {
            vec![("vote_granted", granted.into())]
        }
        Summary::Append { prev, count, commit } => vec![
            ("prev_log_index", prev.index.0.into()),
            ("prev_log_term", prev.term.0.into()),
            ("leader_commit", commit.0.into()),
            ("entries", count.into()),
        ],
        Summary::RoundHeartbeat { prev, commit, .. } => {
            fields(Summary::Append { prev, count: 0, commit })
        }
        Summary::AppendReply { outcome, .. } | Summary::RoundReply { outcome, .. } => match outcome
        {
            AppendOutcome::Accepted { match_index } => {
                vec![("success", true.into()), ("match_index", match_index.0.into())]
            }
            AppendOutcome::Refused { conflict_term, conflict_first } => vec![
                ("success", false.into()),
                ("conflict_term", conflict_term.0.into()),
                ("conflict_index", conflict_first.0.into()),
            ],
        },
        Summary::Snapshot(last) => {
            vec![
                ("last_included_index", last.index.0.into()),
                ("last_included_term", last.term.0.into()),
            ]
        }
        Summary::SnapshotReply(_)
        | Summary::TimeoutNow
        | Summary::ReadIndex(_)
        | Summary::ReadIndexReply { .. } => Vec::new(),
    }
}

/// `None` for the messages that are left out.
fn type_name(kind: MessageKind) -> Option<&'static str> {
    Some(match kind {
        MessageKind::Vote => "request_vote",
        MessageKind::VoteReply => "request_vote_reply",
        MessageKind::Append | MessageKind::Heartbeat => "append_entries",
        MessageKind::AppendReply => "append_entries_reply",
        MessageKind::TimeoutNow => "timeout_now",
        MessageKind::PreVote => "pre_vote",
        MessageKind::PreVoteReply => "pre_vote_reply",
        MessageKind::Snapshot => "install_snapshot",
        MessageKind::SnapshotReply => "install_snapshot_reply",
        MessageKind::ReadIndex | MessageKind::ReadIndexReply => return None,
    })
}

fn name(node: NodeId) -> Value {
    node.to_string().into()
}

fn members_line(node: NodeId, voters: NodeSet) -> Value {
    json!({"raft": "members", "node": name(node), "members": voters.iter().map(name).collect::<Vec<_>>()})
}

fn command_json(entry: Entry<'_>) -> Value {
    let text = |bytes: &[u8]| exact(&bytes[..bytes.len().min(TEXT_BYTES_MAX)]);
    match entry.payload {
        Payload::Noop => "no-op".into(),
        Payload::Command(bytes) => match decode_command(bytes) {
            Ok(command) => command.in_brief(text).into(),
            Err(_) => "members".into(),
        },
    }
}
