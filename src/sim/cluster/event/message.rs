//! What a message says, as events carry it: without its entries.

use super::values::{Field, Listed};
use crate::ids::{Index, Term};
use crate::log::LogPosition;
use crate::node::event::words::{after, entries, log_end, up_to};
use crate::transport::{AppendOutcome, Envelope, Message, MessageKind};
use serde_json::Value;

/// What a message says, without its entries.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum MessageSummary {
    /// A candidate's request and the end of its log.
    Vote(LogPosition),
    /// Whether the vote was given.
    VoteReply(bool),
    /// An append or a heartbeat.
    Append {
        /// The place before the entries.
        prev: LogPosition,
        /// How many entries; 0 in a heartbeat.
        count: u64,
        /// How far the leader knows the log to be committed.
        commit: Index,
    },
    /// An answer to one.
    AppendReply {
        /// The place before the entries it answers.
        prev: Index,
        outcome: AppendOutcome,
    },
    /// Start an election at once.
    TimeoutNow,
    /// The request of a candidate to which leadership is handed, and the end of its log.
    VoteInTransfer(LogPosition),
    /// A question of who would vote, and the end of the asker's log.
    PreVote(LogPosition),
    /// The answer to one.
    PreVoteReply {
        /// The term that would begin.
        term: Term,
        /// Whether the sender would vote for the asker.
        granted: bool,
    },
    /// A heartbeat of a round.
    RoundHeartbeat {
        /// The place before the next entry.
        prev: LogPosition,
        /// How far the leader knows the log to be committed.
        commit: Index,
        round: u64,
    },
    /// The answer to one.
    RoundReply {
        /// The place that was compared.
        prev: Index,
        outcome: AppendOutcome,
        round: u64,
    },
    /// What the entries up to here have made.
    Snapshot(LogPosition),
    /// The answer: up to where the sender has all that.
    SnapshotReply(Index),
}

impl MessageSummary {
    /// What an envelope's message says.
    #[inline]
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
        }
    }

    /// The same as names and values.
    pub fn fields(&self) -> Vec<(&'static str, Value)> {
        self.list()
    }

    /// Whether an answer says yes; none: it is no answer.
    pub fn is_yes(&self) -> Option<bool> {
        self.list().iter().find_map(|(_, value)| value.as_bool())
    }

    /// The same in a few words.
    pub fn says(&self) -> String {
        match *self {
            Self::Vote(last) | Self::PreVote(last) => log_end(last),
            Self::VoteInTransfer(last) => {
                format!("the leader is handing over to it; {}", log_end(last))
            }
            Self::VoteReply(granted) | Self::PreVoteReply { granted, .. } => {
                if granted { "yes" } else { "no" }.to_owned()
            }
            Self::Append { prev, count: 0, commit } => {
                format!("{}, {} committed", after(prev), up_to(commit))
            }
            Self::Append { prev, count, commit } => {
                let which = entries(prev.index.next(), prev.index.plus(count));
                format!("{which} {}, {} committed", after(prev), up_to(commit))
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
            Self::RoundHeartbeat { prev, commit, round } => {
                format!("round {round}, {}", Self::Append { prev, count: 0, commit }.says())
            }
            Self::RoundReply { prev, outcome, round } => {
                format!("round {round}, {}", Self::AppendReply { prev, outcome }.says())
            }
        }
    }
}

impl Listed for MessageSummary {
    fn list(&self) -> Vec<Field> {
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
            Self::RoundHeartbeat { prev, commit, round } => {
                let mut fields = Self::Append { prev, count: 0, commit }.list();
                fields.push(("round", round.into()));
                fields
            }
            Self::RoundReply { prev, outcome, round } => {
                let mut fields = Self::AppendReply { prev, outcome }.list();
                fields.push(("round", round.into()));
                fields
            }
            Self::PreVoteReply { term, granted } => {
                vec![("asked_term", term.0.into()), ("granted", granted.into())]
            }
        }
    }
}
