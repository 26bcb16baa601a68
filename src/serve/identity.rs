//! Detects a peer that has lost durable state, and a leader that contradicts committed entries.
//!
//! Raft assumes that a server never loses what it has written to disk. A server whose data folder was emptied, or restored
//! from an old copy, has forgotten votes and entries. A majority that includes it can lose acknowledged writes.
//!
//! A *life* is one run of a server process, from its start until it stops. In the handshake, a server sends [`Credentials`]
//! that list its recent lives. Its peer checks that they include the life that it saw last, and that the server's term and
//! log have not fallen below a [`Watermark`]. This module does no I/O.

use crate::raft::ids::{Index, NodeId};
use crate::raft::log::{LogPosition, RaftLog};
use crate::raft::node::RaftNode;
use crate::raft::transport::{AppendEntriesReply, AppendOutcome, Envelope, Message};
use serde::{Deserialize, Serialize};
use std::fmt;
use thiserror::Error;

/// The most lives that [`Credentials::lineage`] lists.
pub const LINEAGE_MAX: usize = 64;

/// A peer whose store differed from this server's, after both had applied `index`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Difference {
    pub peer: u64,
    pub index: u64,
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a different store from {}'s at #{}", NodeId(self.peer), self.index)
    }
}

/// The identity that a server sends in the handshake. It changes only when the server starts.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Credentials {
    /// The id of the data folder, chosen at random when the folder was created.
    pub folder: u64,
    /// The number of times that the server has started from this folder.
    pub life: u64,
    /// The random ids of the most recent lives, newest first. A copy of the folder lacks the ids of all lives that the
    /// original began after the copy was made.
    pub lineage: Vec<u64>,
    /// The term and the last log index at the start of this life. `None` in the first version of the file `server`.
    pub began_with: Option<Watermark>,
}

/// A term and a log index. As a peer's watermark, they are lower bounds on what that peer must have on disk.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Watermark {
    pub term: u64,
    pub index: u64,
}

/// What a server remembers about the last life of a peer that it accepted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct KnownLife {
    pub folder: u64,
    pub life: u64,
    /// The random id of that life, from [`Credentials::lineage`].
    pub draw: u64,
    /// Whether the peer used the first version of the handshake. 0.1.15 cannot read the file `server` without this field.
    pub is_legacy: bool,
}

/// The latest lives of a peer, if they have completed the handshake but sent no promise (see [`is_promise`]). This server
/// has not relied on them, so it may discard them if they turn out to have run from the wrong folder.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct UnheardLives {
    /// The last life that was accepted before them, if any.
    pub before: Option<KnownLife>,
    /// The term and the last log index at the start of the newest of them.
    pub began_with: Watermark,
}

/// How a server has lost durable state. In either case it must no longer take part in the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Amnesia {
    #[error("has lost its folder, and with it its votes and its log")]
    LostFolder,
    #[error("is running from an old copy of its folder, and has forgotten what it promised since")]
    OldCopy,
}

impl Watermark {
    pub fn is_below(self, other: Self) -> bool {
        self.term < other.term || self.index < other.index
    }

    pub fn raise(&mut self, other: Self) {
        *self = Self { term: self.term.max(other.term), index: self.index.max(other.index) };
    }

    /// The lower bounds that a message implies for its sender's disk. `commit` is the receiver's commit index. Only
    /// committed entries count, because a later leader may replace the others.
    pub fn proved_by(envelope: &Envelope, commit: Index) -> Self {
        let index = match &envelope.message {
            Message::AppendEntries(append) => append.leader_commit,
            Message::AppendEntriesReply(AppendEntriesReply {
                outcome: AppendOutcome::Accepted { match_index },
                ..
            }) => commit.min(*match_index),
            _ => Index::ZERO,
        };
        Self { term: envelope.term.0, index: index.0 }
    }
}

impl Credentials {
    pub fn known_life(&self) -> KnownLife {
        let draw = self.lineage.first().copied().unwrap_or_default();
        let is_legacy = self.began_with.is_none();
        KnownLife { folder: self.folder, life: self.life, draw, is_legacy }
    }

    /// Checks that this life is `known_life` or a successor of it. A successor must also have started at or above the
    /// peer's watermark.
    pub fn check(&self, known_life: KnownLife, watermark: Watermark) -> Result<(), Amnesia> {
        let restarts = self.restarts_since(known_life)?;
        let has_shrunk =
            restarts > 0 && self.began_with.is_some_and(|start| start.is_below(watermark));
        if has_shrunk { Err(Amnesia::OldCopy) } else { Ok(()) }
    }

    /// Whether this life replaces `known`, the last accepted one, after [`Self::check`] has failed. It must have
    /// started with a longer log, which shows that `known` ran from an old copy or an empty folder.
    pub fn supersedes(
        &self,
        known: KnownLife,
        unheard: UnheardLives,
        watermark: Watermark,
    ) -> bool {
        let Some(start) = self.began_with else { return false };
        let has_more = start.index > unheard.began_with.index;
        if self.folder != known.folder {
            // The terms that we have seen came from the other folder, so they are not lower bounds for this one.
            return has_more && unheard.before.is_none();
        }
        has_more
            && !start.is_below(unheard.began_with)
            && !start.is_below(watermark)
            && unheard.before.is_none_or(|before| self.restarts_since(before).is_ok())
    }

    /// The number of restarts since a known life. Fails if this life is neither that one nor a successor of it.
    ///
    /// If either side's `server` file has no checksum, one of `folder`, `life` and `draw` may be corrupt. So finding `draw`
    /// in the lineage is sufficient, even if the other two fields do not match.
    fn restarts_since(&self, known_life: KnownLife) -> Result<u64, Amnesia> {
        if let Some(restarts) =
            self.lineage.iter().position(|draw| is_same_life_id(*draw, known_life.draw))
        {
            return Ok(restarts as u64);
        }
        if self.folder != known_life.folder {
            return Err(Amnesia::LostFolder);
        }
        match self.life.checked_sub(known_life.life) {
            // The known life is older than any in the lineage, so it cannot be checked and is accepted.
            Some(restarts) if restarts >= self.lineage.len() as u64 => Ok(restarts),
            _ => Err(Amnesia::OldCopy),
        }
    }
}

/// Whether the receiver may rely on the sender to remember the state behind this message, such as a vote or entries.
/// Pre-votes and refusals do not count, because no election or commit depends on them. Every `RoundReply` counts, because a
/// read may depend on it.
pub fn is_promise(message: &Message) -> bool {
    match message {
        Message::PreVote(_) | Message::PreVoteReply(_) => false,
        Message::RequestVoteReply(reply) => reply.granted,
        Message::AppendEntriesReply(reply) => {
            matches!(reply.outcome, AppendOutcome::Accepted { .. })
        }
        _ => true,
    }
}

/// Whether two ids of lives are equal, allowing for one corrupt digit. Files store them in decimal or in hexadecimal. Two
/// independent random ids are practically never this similar.
fn is_same_life_id(a: u64, b: u64) -> bool {
    differing_digits(&format!("{a:020}"), &format!("{b:020}")) <= 1
        || differing_digits(&format!("{a:016x}"), &format!("{b:016x}")) <= 1
}

fn differing_digits(a: &str, b: &str) -> usize {
    a.bytes().zip(b.bytes()).filter(|(a, b)| a != b).count()
}

/// The first index up to `commit` at which a leader's message and this node's log have different terms. Messages from lower
/// terms are ignored. In Raft this cannot happen unless servers have lost durable state.
pub fn find_contradiction(node: &RaftNode, commit: Index, envelope: &Envelope) -> Option<Index> {
    if envelope.term < node.hard_state().term {
        return None;
    }
    let (first, entries) = match &envelope.message {
        Message::AppendEntries(append) | Message::RoundHeartbeat { append, .. } => {
            (append.prev, Some(append.entries.iter()))
        }
        Message::InstallSnapshot(snapshot) => (snapshot.last, None),
        _ => return None,
    };
    let entry_positions = entries
        .into_iter()
        .flatten()
        .map(|entry| LogPosition { index: entry.index, term: entry.term });
    for position in std::iter::once(first).chain(entry_positions) {
        if position.index > commit {
            break;
        }
        if conflicts_with(node.log(), position) {
            return Some(position.index);
        }
    }
    None
}

fn conflicts_with(log: &RaftLog, position: LogPosition) -> bool {
    match log.term_at(position.index) {
        Some(term) => term != position.term,
        // If a snapshot covers the entry, its term is unknown, but cannot be higher than the snapshot's last term.
        None => position.index < log.base().index && position.term > log.base().term,
    }
}
