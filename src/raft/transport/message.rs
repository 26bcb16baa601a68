//! Raft messages: one struct per kind, with requests and replies paired by name (Figure 2 of the paper).
//!
//! [`super::wire`] encodes them. "§" cites the paper, and "diss." Ongaro's dissertation.

use crate::raft::ids::{Index, NodeId, RequestId, Term};
use crate::raft::log::{Entries, LogPosition};
use crate::raft::snapshot::Snapshot;
use serde::Serialize;
use std::num::NonZeroU64;
use std::sync::Arc;

/// A message with its sender, its receiver and the term that every message carries (§5.1).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Envelope {
    pub from: NodeId,
    pub to: NodeId,
    /// The sender's term when it sent the message.
    pub term: Term,
    pub message: Message,
}

/// The body of a message.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum Message {
    /// A candidate asks for a vote.
    RequestVote(RequestVote),
    RequestVoteReply(RequestVoteReply),
    /// A leader sends entries, or a heartbeat.
    AppendEntries(AppendEntries),
    AppendEntriesReply(AppendEntriesReply),
    /// A leader tells a follower to start an election at once, to transfer leadership (diss. 3.10).
    TimeoutNow,
    /// A vote request after `TimeoutNow`. Even servers that still hear from the leader may grant it (diss. 4.2.3).
    RequestVoteInTransfer(RequestVote),
    /// A server asks who would vote for it, in the term after the envelope's (diss. 9.6).
    PreVote(PreVote),
    PreVoteReply(PreVoteReply),
    /// A heartbeat for `ReadIndex`: its replies confirm that the leader still led after a read arrived (diss. 6.4).
    RoundHeartbeat {
        /// Has no entries.
        append: AppendEntries,
        /// The round, counted up within the term; 1 or more.
        round: u64,
    },
    RoundReply {
        /// The ordinary reply to the heartbeat.
        reply: AppendEntriesReply,
        round: u64,
    },
    /// A leader sends its snapshot to a follower that needs compacted entries (§7). It is one message, not chunks, and
    /// heartbeats continue meanwhile.
    InstallSnapshot(Arc<Snapshot>),
    InstallSnapshotReply {
        /// The snapshot's last index; 0 in a reply to a leader from a lower term.
        match_index: Index,
    },
    /// A follower asks its leader how far it must have applied the log to answer a client's read (diss. 6.4).
    ReadIndex {
        request: RequestId,
    },
    ReadIndexReply {
        request: RequestId,
        /// `None` for a refusal.
        grant: Option<ReadGrant>,
    },
}

/// A leader's answer to [`Message::ReadIndex`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ReadGrant {
    /// The leader's commit index, at some time after the request arrived.
    pub index: Index,
    /// The round of heartbeats that confirmed it, or on which the leader's lease rests.
    pub round: NonZeroU64,
}

/// A candidate asks for a vote (§5.2, §5.4.1).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RequestVote {
    /// The end of the candidate's log.
    pub last: LogPosition,
}

/// A server asks who would vote for it, without starting a new term (diss. 9.6).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PreVote {
    pub last: LogPosition,
}

/// The reply to a [`PreVote`]. The envelope has the sender's own term, which may be lower than `asked_term`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PreVoteReply {
    /// The term that the pre-candidate would start.
    pub asked_term: Term,
    /// Whether the sender would vote for it in that term.
    pub granted: bool,
}

/// The reply to a [`RequestVote`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RequestVoteReply {
    /// Whether the sender voted for the candidate in the envelope's term.
    pub granted: bool,
}

/// A leader's entries, and the position that they follow (§5.3). Without entries it is a heartbeat.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct AppendEntries {
    /// `prevLogIndex` and `prevLogTerm`.
    pub prev: LogPosition,
    /// The leader's commit index.
    pub leader_commit: Index,
    /// The entries from `prev.index + 1` on.
    pub entries: Entries,
}

/// The reply to an [`AppendEntries`], including a heartbeat.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct AppendEntriesReply {
    /// `prev.index` of the append that is answered.
    pub prev_index: Index,
    pub outcome: AppendOutcome,
}

/// The result of a follower's consistency check.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum AppendOutcome {
    /// The log now matches the leader's up to `match_index`, on disk.
    Accepted {
        /// The last index that the append covered.
        match_index: Index,
    },
    Refused {
        /// The follower's term at `prev_index`; 0 if its log is too short.
        conflict_term: Term,
        /// The follower's first index with that term; its last index + 1 if its log is too short.
        conflict_first: Index,
    },
}

/// The kinds of message that users see: an append without entries is a heartbeat.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum MessageKind {
    /// [`RequestVote`]
    Vote,
    /// [`RequestVoteReply`]
    VoteReply,
    /// [`AppendEntries`] with entries
    Append,
    /// [`AppendEntriesReply`], to an append or a heartbeat
    AppendReply,
    /// [`AppendEntries`] without entries
    Heartbeat,
    /// [`Message::TimeoutNow`]
    TimeoutNow,
    /// [`PreVote`]
    #[serde(rename = "prevote")]
    PreVote,
    /// [`PreVoteReply`]
    #[serde(rename = "prevote-reply")]
    PreVoteReply,
    /// [`Message::InstallSnapshot`]
    Snapshot,
    /// [`Message::InstallSnapshotReply`]
    SnapshotReply,
    /// [`Message::ReadIndex`]
    ReadIndex,
    /// [`Message::ReadIndexReply`]
    ReadIndexReply,
}

impl MessageKind {
    /// Every kind, with the word for it in plays, traces and on the screen.
    pub const ALL: [(Self, &'static str); 12] = [
        (Self::Vote, "vote"),
        (Self::VoteReply, "vote-reply"),
        (Self::Append, "append"),
        (Self::AppendReply, "append-reply"),
        (Self::Heartbeat, "heartbeat"),
        (Self::TimeoutNow, "timeout-now"),
        (Self::PreVote, "prevote"),
        (Self::PreVoteReply, "prevote-reply"),
        (Self::Snapshot, "snapshot"),
        (Self::SnapshotReply, "snapshot-reply"),
        (Self::ReadIndex, "read-index"),
        (Self::ReadIndexReply, "read-index-reply"),
    ];

    pub fn word(self) -> &'static str {
        Self::ALL[self as usize].1
    }

    /// Its name within a sentence: `vote request`, `append reply`.
    pub fn name(self) -> String {
        match self {
            Self::Vote => "vote request".to_owned(),
            Self::TimeoutNow => "TimeoutNow".to_owned(),
            Self::PreVote => "pre-vote request".to_owned(),
            Self::PreVoteReply => "pre-vote reply".to_owned(),
            Self::ReadIndex => "read index request".to_owned(),
            _ => self.word().replace('-', " "),
        }
    }

    /// Whether even an idle cluster sends such messages constantly.
    pub fn is_routine(self) -> bool {
        matches!(self, Self::Heartbeat | Self::AppendReply)
    }

    #[cfg(feature = "sim")]
    pub(crate) fn is_reply(self) -> bool {
        matches!(
            self,
            Self::VoteReply
                | Self::AppendReply
                | Self::PreVoteReply
                | Self::SnapshotReply
                | Self::ReadIndexReply
        )
    }
}

impl Message {
    /// The fields of an append or a heartbeat, whether or not it belongs to a round.
    #[doc(hidden)]
    pub fn as_append(&self) -> Option<&AppendEntries> {
        match self {
            Self::AppendEntries(append) | Self::RoundHeartbeat { append, .. } => Some(append),
            _ => None,
        }
    }

    /// The fields of a reply to what [`Self::as_append`] returns.
    #[doc(hidden)]
    pub fn as_append_reply(&self) -> Option<AppendEntriesReply> {
        match self {
            Self::AppendEntriesReply(reply) | Self::RoundReply { reply, .. } => Some(*reply),
            _ => None,
        }
    }

    pub fn kind(&self) -> MessageKind {
        match self {
            Self::RequestVote(_) | Self::RequestVoteInTransfer(_) => MessageKind::Vote,
            Self::RequestVoteReply(_) => MessageKind::VoteReply,
            Self::AppendEntries(append) if append.entries.is_empty() => MessageKind::Heartbeat,
            Self::RoundHeartbeat { .. } => MessageKind::Heartbeat,
            Self::AppendEntries(_) => MessageKind::Append,
            Self::AppendEntriesReply(_) | Self::RoundReply { .. } => MessageKind::AppendReply,
            Self::TimeoutNow => MessageKind::TimeoutNow,
            Self::PreVote(_) => MessageKind::PreVote,
            Self::PreVoteReply(_) => MessageKind::PreVoteReply,
            Self::InstallSnapshot(_) => MessageKind::Snapshot,
            Self::InstallSnapshotReply { .. } => MessageKind::SnapshotReply,
            Self::ReadIndex { .. } => MessageKind::ReadIndex,
            Self::ReadIndexReply { .. } => MessageKind::ReadIndexReply,
        }
    }
}
