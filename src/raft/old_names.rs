//! Keeps the old names of Raft's public items, for compatibility. New code must not use them. Each submodule holds the
//! old names of one module, which re-exports them: `log_wal` is for `log::wal`.

use crate::raft::command::{Command, Serial};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::{Config, LogPosition, RaftLog};
use crate::raft::node::event::Event;
use crate::raft::node::event::words::{Sentence, Wording};
use crate::raft::node::{Digest, Effects, ProposeError, RaftNode, RuleName, Rules, Tally};
use crate::raft::server::{Host, Outcome, RequestId, Server};
use crate::raft::state::Store;
use crate::raft::state::store::SessionEntry;
use std::hash::Hash;

pub mod hash {
    pub use crate::raft::hash::CachedHash as KeptHash;
}

pub mod log_raft_log {
    pub use crate::raft::log::raft_log::LogComparison as Comparison;
}

pub mod log_wal {
    pub use crate::raft::log::wal::CorruptionKind as Flaw;
    pub use crate::raft::log::wal::WalContents as Reading;
    pub use crate::raft::log::wal::WalCorruption as Damage;
    pub use crate::raft::log::wal::WalFrame as Frame;
    pub use crate::raft::log::wal::WalFrames as Frames;
    pub use crate::raft::log::wal::recovery as reading;
}

pub mod log_wal_frames {
    pub use crate::raft::log::wal::frames::WalFrame as Frame;
    pub use crate::raft::log::wal::frames::WalFrames as Frames;
}

pub mod log_wal_recovery {
    pub use crate::raft::log::wal::recovery::WalContents as Reading;
}

pub mod log_wal_replay {
    pub use crate::raft::log::wal::replay::CorruptionKind as Flaw;
    pub use crate::raft::log::wal::replay::WalCorruption as Damage;
}

pub mod log_wire {
    pub use crate::raft::log::wire::WalRecord as Record;
}

pub mod node {
    pub use crate::raft::node::Digest as FutureFold;
    pub use crate::raft::node::NodeConfig as Identity;
    pub use crate::raft::node::ProposeError as NotTaken;
    pub use crate::raft::node::SendAfter as Departure;
    pub mod state_fold {
        pub use crate::raft::node::{Clocks, Digest as FutureFold};
    }
}

pub mod node_effects {
    pub use crate::raft::node::effects::SendAfter as Departure;
}

pub mod node_event {
    pub use crate::raft::node::event::AckIgnoreReason as AckUseless;
    pub use crate::raft::node::event::PrevoteIgnoreReason as PrevoteUseless;
    pub use crate::raft::node::event::SnapshotIgnoreReason as SnapshotUseless;
    pub use crate::raft::node::event::VoteIgnoreReason as VoteUseless;
}

pub mod node_event_reasons {
    pub use crate::raft::node::event::reasons::AckIgnoreReason as AckUseless;
    pub use crate::raft::node::event::reasons::PrevoteIgnoreReason as PrevoteUseless;
    pub use crate::raft::node::event::reasons::SnapshotIgnoreReason as SnapshotUseless;
    pub use crate::raft::node::event::reasons::VoteIgnoreReason as VoteUseless;
}

pub mod node_event_words {
    pub use crate::raft::node::event::words::sentence as told;
}

pub mod node_raft_node {
    pub use crate::raft::node::raft_node::NodeConfig as Identity;
    pub use crate::raft::node::raft_node::ProposeError as NotTaken;
}

pub mod node_rules_commit {
    pub use crate::raft::node::rules::commit::SerialCheck as Novelty;
}

pub mod node_rules_prevote {
    pub use crate::raft::node::rules::prevote::LeaderContact as Heard;
}

pub mod node_rules_replication {
    pub use crate::raft::node::rules::replication::AppendRejection as Refusal;
}

pub mod node_rules_snapshots {
    pub use crate::raft::node::rules::snapshots::SnapshotVerdict as Reception;
}

pub mod server {
    pub use crate::raft::server::TransferFailure as TransferDoubt;
}

pub mod server_event {
    pub use crate::raft::server::event::TransferFailure as TransferDoubt;
}

pub mod server_server {
    pub use crate::raft::server::server::WaitingRequest as Waiting;
}

pub mod state {
    pub use crate::raft::state::StoreEntry as Binding;
}

pub mod state_store {
    pub use crate::raft::state::store::SessionEntry as Done;
    pub use crate::raft::state::store::StoreEntry as Binding;
}

#[doc(hidden)]
#[allow(non_upper_case_globals, reason = "it was a variant")]
impl crate::raft::node::progress::CanSend {
    pub const AwaitProbe: Self = Self::AwaitAnswer;
}

#[doc(hidden)]
impl NodeSet {
    pub const CAPACITY: usize = u128::BITS as usize;

    #[must_use]
    pub fn or(self, other: Self) -> Self {
        self.union(other)
    }

    #[must_use]
    pub fn and(self, other: Self) -> Self {
        self.intersection(other)
    }

    #[must_use]
    pub fn without(self, other: Self) -> Self {
        self.difference(other)
    }
}

#[doc(hidden)]
impl RaftLog {
    pub fn behind(base: LogPosition) -> Self {
        Self::starting_after(base)
    }

    pub fn cut(&mut self, from: Index) {
        self.truncate_from(from);
    }

    pub fn cover(&mut self, last: LogPosition) {
        self.compact_through(last);
    }
}

#[doc(hidden)]
impl RaftNode {
    pub fn heard_lately(&self) -> NodeSet {
        self.recently_active()
    }

    pub fn has_led_to_its_end(&self) -> bool {
        self.should_retire()
    }

    pub fn take(
        &mut self,
        payload: &[u8],
        effects: &mut Effects,
    ) -> Result<LogPosition, ProposeError> {
        self.append_command(payload, effects)
    }

    pub fn may_cover(&self, index: Index) -> Option<LogPosition> {
        self.snapshot_position(index)
    }

    pub fn silent_ticks(&self) -> Option<u64> {
        self.ticks_since_heartbeat()
    }

    pub fn election(&self) -> Tally {
        self.vote_tally()
    }

    /// The voters in its configuration.
    #[deprecated = "`members` knows the learners too"]
    pub fn config(&self) -> Config {
        Config { voters: self.members().voters }
    }
}

#[doc(hidden)]
impl Digest {
    pub fn take(&mut self, value: impl Hash) {
        self.write(value);
    }

    pub fn number(&self, rename: impl Fn(NodeId) -> u64) -> u64 {
        self.finish_with(rename)
    }
}

#[doc(hidden)]
impl Rules {
    pub fn holds(self, rule: RuleName) -> bool {
        self.is_on(rule)
    }
}

#[doc(hidden)]
impl Server {
    pub fn request_of<H: Host>(
        &mut self,
        serial: Option<Serial>,
        request: RequestId,
        command: &Command<'_>,
        effects: &mut Effects,
        host: &mut H,
    ) -> Result<(), H::End> {
        self.request_with_serial(serial, request, command, effects, host)
    }

    pub fn end(&mut self) -> impl Iterator<Item = (RequestId, Outcome)> + use<> {
        self.abort_requests()
    }
}

#[doc(hidden)]
impl Store {
    pub fn done_for(&self, client: u64) -> Option<SessionEntry> {
        self.last_applied_for(client)
    }

    pub fn note_done(&mut self, serial: Serial, index: Index) {
        self.record_applied(serial, index);
    }
}

#[doc(hidden)]
impl Event {
    #[deprecated = "`sentence_as`"]
    pub fn sentence(&self, me: NodeId) -> Sentence {
        self.sentence_as(me, Wording::ONE)
    }
}
