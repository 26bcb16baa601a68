//! Defines administrative requests and their replies, which are sent as part of a handshake.

use crate::raft::ids::NodeId;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// How long either side of a backup waits for the other. This allows for the receiver's disk syncs.
pub const BACKUP_TIMEOUT: Duration = Duration::from_secs(10);

/// A cluster's members, as one server knows them.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct MemberList {
    /// The number of the server that made this list: the leader, if one could be found.
    pub reported_by: u64,
    /// The leader's number.
    pub leader: Option<u64>,
    pub members: Vec<Member>,
    /// The founders that the reporting server must meet before it takes part, because its folder is new.
    #[serde(default)]
    pub awaited_founders: Vec<u64>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Member {
    pub number: u64,
    /// False for a learner.
    pub is_voter: bool,
    pub address: String,
    /// Whether the reporting server is connected to this member.
    pub is_reachable: bool,
    /// The number of entries by which this member's match index trails the leader's log. `None` unless the leader is
    /// reporting and the member has accepted one of its appends.
    pub lag: Option<u64>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AdminRequest {
    List,
    /// `has_begun`: an earlier request of this caller may have begun the change.
    Change {
        change: Change,
        has_begun: bool,
    },
    /// Asks whether the server's log and snapshot are intact. Releases up to 0.2.0 hang up.
    CheckFiles,
    NewRun,
    /// If the reply says `Done`, a backup follows it.
    Backup,
    /// A peer asks for the hash of the store, if that has applied at least `index_min`. The reply is a [`StoreHash`].
    StoreHash {
        index_min: u64,
        /// The caller has found a different store, so the listener should compare its own now.
        has_seen_difference: bool,
    },
}

impl AdminRequest {
    /// Whether the server reads its whole log and snapshot before it answers.
    pub fn checks_files(&self) -> bool {
        matches!(self, Self::CheckFiles | Self::NewRun)
    }
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Change {
    /// The new server's number and address.
    Add(u64, String),
    Remove(u64),
    Lead(u64),
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct AdminReply {
    pub status: AdminStatus,
    pub list: MemberList,
    /// The number for the next new server; `None` from releases without this field.
    #[serde(default)]
    pub next_number: Option<u64>,
    /// Why the server cannot accept a change now, if it leads or waits for founders. If this is set, `list` may include a change that is never committed.
    #[serde(default)]
    pub obstacle: Option<String>,
    /// Always true. Without it, the command `backup` of 0.2.0 refuses to ask.
    #[serde(default)]
    pub sends_backups: bool,
}

impl AdminReply {
    pub fn is_from_leader(&self) -> bool {
        self.list.leader == Some(self.list.reported_by)
    }

    /// Whether `list` is known to be current and committed, so that it can justify refusing a request.
    pub fn is_authoritative(&self) -> bool {
        self.is_from_leader() && self.obstacle.is_none()
    }

    pub fn member(&self, server: NodeId) -> Option<&Member> {
        self.list.members.iter().find(|member| member.number == server.0)
    }
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AdminStatus {
    Done,
    Begun,
    /// Ask again, or ask the leader.
    Later,
    /// Ask again: another backup is being sent.
    Busy,
    Refused(String),
}

/// The hash of a server's store, after it has applied the entry at `index`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct StoreHash {
    pub server: u64,
    pub index: u64,
    /// `None` if the store is behind the index that was asked for.
    pub hash: Option<u64>,
}
