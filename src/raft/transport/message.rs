//! What servers say to each other: one struct a kind, request and reply paired by name (Figure 2 of the paper).
//!
//! Messages are values; [`super::wire`] gives their bytes.

use crate::ids::{Index, NodeId, Term};
use crate::log::{Entries, LogPosition};
use crate::snapshot::Snapshot;
use serde::Serialize;
use std::sync::Arc;

/// A message with its address. The term is the sender's own when it was sent: every message carries one (§5.1).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Envelope {
    pub from: NodeId,
    pub to: NodeId,
    /// The sender's term.
    pub term: Term,
    pub message: Message,
}

/// Everything that a server can say.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// A candidate asks for a vote.
    RequestVote(RequestVote),
    RequestVoteReply(RequestVoteReply),
    /// A leader sends entries, or only shows that it is there.
    AppendEntries(AppendEntries),
    AppendEntriesReply(AppendEntriesReply),
    /// A leader has its follower start an election at once, to hand over (diss. 3.10).
    TimeoutNow,
    /// That follower asks for a vote: also those who hear the leader may give it (diss. 4.2.3).
    RequestVoteInTransfer(RequestVote),
    /// A server asks who would vote for it, in the term after the envelope's (diss. 9.6).
    PreVote(PreVote),
    PreVoteReply(PreVoteReply),
    /// A heartbeat whose answers tell that the leader still led after a client wanted to read (diss. 6.4).
    RoundHeartbeat {
        /// As any heartbeat: without entries.
        append: AppendEntries,
        /// The round, counted up within the term; 1 or more.
        round: u64,
    },
    RoundReply {
        /// As any answer to a heartbeat.
        reply: AppendEntriesReply,
        round: u64,
    },
    /// A leader sends what its entries have made, to a follower that needs some which it has deleted (§7). It is sent
    /// whole, not in pieces: heartbeats go on meanwhile.
    InstallSnapshot(Arc<Snapshot>),
    /// And is answered.
    InstallSnapshotReply {
        /// The last index that the snapshot covers; 0 to a leader of an older term.
        match_index: Index,
    },
}

/// A candidate asks for a vote (§5.2, §5.4.1).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RequestVote {
    /// The end of the candidate's log.
    pub last: LogPosition,
}

/// A server asks who would vote for it, and begins no term yet (diss. 9.6).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PreVote {
    pub last: LogPosition,
}

/// The answer to a [`PreVote`]. The envelope has the sender's own term, which may be older than the one it agrees to.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PreVoteReply {
    /// The term that the asker would begin.
    pub asked_term: Term,
    /// Whether the sender would vote for it there.
    pub granted: bool,
}

/// The answer to a [`RequestVote`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RequestVoteReply {
    /// Whether the sender voted for the candidate in the envelope's term.
    pub granted: bool,
}

/// A leader's entries, after the place where they belong (§5.3). Without entries it is a heartbeat.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct AppendEntries {
    /// The place right before the entries.
    pub prev: LogPosition,
    /// How far the leader knows the log to be committed.
    pub leader_commit: Index,
    /// The entries from `prev.index + 1` on.
    pub entries: Entries,
}

/// The answer to an [`AppendEntries`], heartbeats included.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct AppendEntriesReply {
    /// `prev.index` of the append that is answered.
    pub prev_index: Index,
    /// Whether the place before the entries matched.
    pub outcome: AppendOutcome,
}

/// Whether a follower's log matched at the place before the entries.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum AppendOutcome {
    /// It did, and the log now agrees with the leader's up to here, durably.
    Accepted {
        /// The last index that the append covered.
        match_index: Index,
    },
    Refused {
        /// The term of the follower's own entry at that place; 0 where its log is too short.
        conflict_term: Term,
        /// The first index at which the follower has that term; its last index + 1 where its log is too short.
        conflict_first: Index,
    },
}

/// The kinds of messages as people tell them apart: an append without entries is a heartbeat.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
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
}

impl MessageKind {
    /// Every kind, with the word for it in plays, traces and on the screen.
    pub const ALL: [(Self, &'static str); 10] = [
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
            _ => self.word().replace('-', " "),
        }
    }

    /// Whether such messages go to and fro all the time.
    pub fn is_routine(self) -> bool {
        matches!(self, Self::Heartbeat | Self::AppendReply)
    }
}

impl Message {
    /// Which kind it is; always exactly one.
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
        }
    }
}
