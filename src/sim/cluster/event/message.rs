//! Summarises messages for events, which record a message's fields but not its entries.

use super::values::{Field, ToFields};
use crate::raft::ids::{Index, RequestId, Term};
use crate::raft::log::LogPosition;
use crate::raft::node::event::words::{after, entries, log_end, up_to};
use crate::raft::transport::{AppendOutcome, Envelope, Message, MessageKind};
use serde_json::Value;

/// A message's contents, without its entries.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum MessageSummary {
    /// A vote request, with the end of the candidate's log.
    Vote(LogPosition),
    /// Whether the vote was granted.
    VoteReply(bool),
    /// An append or a heartbeat.
    Append {
        /// The position just before the entries.
        prev: LogPosition,
        /// The number of entries; 0 in a heartbeat.
        count: u64,
        /// The leader's commit index.
        commit: Index,
    },
    AppendReply {
        /// The `prev` index of the append that this replies to.
        prev: Index,
        outcome: AppendOutcome,
    },
    /// Start an election at once.
    TimeoutNow,
    /// A vote request from the target of a leadership transfer, with the end of its log.
    VoteInTransfer(LogPosition),
    /// A pre-vote request, with the end of the sender's log.
    PreVote(LogPosition),
    PreVoteReply {
        /// The term that the election would start.
        term: Term,
        /// Whether the sender would grant its vote.
        granted: bool,
    },
    /// A heartbeat that confirms leadership for pending reads. The follower echoes `round` in its reply.
    RoundHeartbeat {
        /// The position just before the next entry.
        prev: LogPosition,
        /// The leader's commit index.
        commit: Index,
        round: u64,
    },
    /// The reply to a `RoundHeartbeat`.
    RoundReply {
        /// The `prev` index of that heartbeat.
        prev: Index,
        outcome: AppendOutcome,
        round: u64,
    },
    /// A snapshot, with the last entry that it covers.
    Snapshot(LogPosition),
    /// The reply to a snapshot, with the sender's match index.
    SnapshotReply(Index),
    /// A follower asks for a read index, for this request of a client.
    ReadIndex(RequestId),
    ReadIndexReply {
        request: RequestId,
        /// `None` for a refusal.
        index: Option<Index>,
    },
}

impl MessageSummary {
    pub fn of(envelope: &Envelope) -> Self {
        match &envelope.message {
            Message::RequestVote(request) => Self::Vote(request.last),
            Message::RequestVoteReply(reply) => Self::VoteReply(reply.granted),
            Message::AppendEntries(append) => Self::Append {
                prev: append.prev,
                count: append.entries.len() as u64,
                commit: append.leader_commit,
            },
            Message::AppendEntriesReply(reply) => {
                Self::AppendReply { prev: reply.prev_index, outcome: reply.outcome }
            }
            Message::TimeoutNow => Self::TimeoutNow,
            Message::RequestVoteInTransfer(request) => Self::VoteInTransfer(request.last),
            Message::PreVote(request) => Self::PreVote(request.last),
            Message::RoundHeartbeat { append, round } => Self::RoundHeartbeat {
                prev: append.prev,
                commit: append.leader_commit,
                round: *round,
            },
            Message::RoundReply { reply, round } => {
                Self::RoundReply { prev: reply.prev_index, outcome: reply.outcome, round: *round }
            }
            Message::PreVoteReply(reply) => {
                Self::PreVoteReply { term: reply.asked_term, granted: reply.granted }
            }
            Message::InstallSnapshot(snapshot) => Self::Snapshot(snapshot.last),
            Message::InstallSnapshotReply { match_index } => Self::SnapshotReply(*match_index),
            Message::ReadIndex { request } => Self::ReadIndex(*request),
            Message::ReadIndexReply { request, grant } => {
                Self::ReadIndexReply { request: *request, index: grant.map(|grant| grant.index) }
            }
        }
    }

    /// What the reply to an append or a heartbeat says, whether or not it belongs to a round.
    pub(crate) fn append_outcome(self) -> Option<AppendOutcome> {
        match self {
            Self::AppendReply { outcome, .. } | Self::RoundReply { outcome, .. } => Some(outcome),
            _ => None,
        }
    }

    pub fn kind(&self) -> MessageKind {
        match self {
            Self::Vote(_) | Self::VoteInTransfer(_) => MessageKind::Vote,
            Self::VoteReply(_) => MessageKind::VoteReply,
            Self::Append { count: 0, .. } | Self::RoundHeartbeat { .. } => MessageKind::Heartbeat,
            Self::Append { .. } => MessageKind::Append,
            Self::AppendReply { .. } | Self::RoundReply { .. } => MessageKind::AppendReply,
            Self::TimeoutNow => MessageKind::TimeoutNow,
            Self::PreVote(_) => MessageKind::PreVote,
            Self::PreVoteReply { .. } => MessageKind::PreVoteReply,
            Self::Snapshot(_) => MessageKind::Snapshot,
            Self::SnapshotReply(_) => MessageKind::SnapshotReply,
            Self::ReadIndex(_) => MessageKind::ReadIndex,
            Self::ReadIndexReply { .. } => MessageKind::ReadIndexReply,
        }
    }

    /// The fields as names and JSON values.
    pub fn fields(&self) -> Vec<(&'static str, Value)> {
        self.to_fields()
    }

    /// Whether a reply grants or accepts; `None` if the message carries no such flag.
    pub fn is_yes(&self) -> Option<bool> {
        // The only boolean fields are `granted` and `accepted`.
        self.to_fields().iter().find_map(|(_, value)| value.as_bool())
    }

    /// A short description for people.
    pub fn says(&self) -> String {
        match *self {
            Self::Vote(last) | Self::PreVote(last) => log_end(last),
            Self::VoteInTransfer(last) => {
                format!("the leader is handing over to it; {}", log_end(last))
            }
            Self::VoteReply(granted) | Self::PreVoteReply { granted, .. } => {
                let answer = if granted { "yes" } else { "no" };
                answer.to_owned()
            }
            Self::Append { prev, count: 0, commit } => {
                format!("{}, {} committed", after(prev), up_to(commit))
            }
            Self::Append { prev, count, commit } => {
                let range = entries(prev.index.next(), prev.index.plus(count));
                format!("{range} {}, {} committed", after(prev), up_to(commit))
            }
            Self::AppendReply { outcome: AppendOutcome::Accepted { match_index }, .. } => {
                format!("{} acknowledged", up_to(match_index))
            }
            Self::AppendReply { prev, outcome: AppendOutcome::Refused { .. } } => {
                format!("#{prev} does not match")
            }
            Self::Snapshot(last) => format!("the state up to #{}", last.index),
            Self::SnapshotReply(match_index) => format!("{} acknowledged", up_to(match_index)),
            Self::TimeoutNow => "start an election".to_owned(),
            Self::ReadIndex(request) => format!("for {request}"),
            Self::ReadIndexReply { request, index: Some(index) } => {
                format!("#{index} for {request}")
            }
            Self::ReadIndexReply { request, index: None } => format!("no index for {request}"),
            Self::RoundHeartbeat { prev, commit, round } => {
                format!("round {round}, {}", Self::Append { prev, count: 0, commit }.says())
            }
            Self::RoundReply { prev, outcome, round } => {
                format!("round {round}, {}", Self::AppendReply { prev, outcome }.says())
            }
        }
    }
}

impl ToFields for MessageSummary {
    fn to_fields(&self) -> Vec<Field> {
        match *self {
            Self::SnapshotReply(match_index) => vec![("match_index", match_index.0.into())],
            Self::Snapshot(last) => {
                vec![("snapshot_index", last.index.0.into()), ("snapshot_term", last.term.0.into())]
            }
            Self::Vote(last) | Self::VoteInTransfer(last) | Self::PreVote(last) => {
                vec![("last_index", last.index.0.into()), ("last_term", last.term.0.into())]
            }
            Self::VoteReply(granted) => vec![("granted", granted.into())],
            Self::Append { prev, count, commit } => vec![
                ("prev_index", prev.index.0.into()),
                ("prev_term", prev.term.0.into()),
                ("entries", count.into()),
                ("commit_index", commit.0.into()),
            ],
            Self::AppendReply { prev, outcome: AppendOutcome::Accepted { match_index } } => vec![
                ("prev_index", prev.0.into()),
                ("accepted", true.into()),
                ("match_index", match_index.0.into()),
            ],
            Self::AppendReply {
                prev,
                outcome: AppendOutcome::Refused { conflict_term, conflict_first },
            } => vec![
                ("prev_index", prev.0.into()),
                ("accepted", false.into()),
                ("conflict_term", conflict_term.0.into()),
                ("conflict_first", conflict_first.0.into()),
            ],
            Self::TimeoutNow => Vec::new(),
            Self::ReadIndex(request) => vec![("request", request.0.into())],
            Self::ReadIndexReply { request, index } => {
                let mut fields =
                    vec![("request", request.0.into()), ("granted", index.is_some().into())];
                fields.extend(index.map(|index| ("read_index", index.0.into())));
                fields
            }
            Self::RoundHeartbeat { prev, commit, round } => {
                let mut fields = Self::Append { prev, count: 0, commit }.to_fields();
                fields.push(("round", round.into()));
                fields
            }
            Self::RoundReply { prev, outcome, round } => {
                let mut fields = Self::AppendReply { prev, outcome }.to_fields();
                fields.push(("round", round.into()));
                fields
            }
            Self::PreVoteReply { term, granted } => {
                vec![("asked_term", term.0.into()), ("granted", granted.into())]
            }
        }
    }
}
