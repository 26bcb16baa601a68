//! Names that earlier releases gave to public items of Raft. Each module below is re-exported, hidden, by the
//! module that it is named after. New code must not use them.

pub mod hash {
    pub use crate::hash::CachedHash as KeptHash;
}

pub mod log_raft_log {
    pub use crate::log::raft_log::LogComparison as Comparison;
}

pub mod log_wal {
    pub use crate::log::wal::CorruptionKind as Flaw;
    pub use crate::log::wal::WalContents as Reading;
    pub use crate::log::wal::WalCorruption as Damage;
    pub use crate::log::wal::WalFrame as Frame;
    pub use crate::log::wal::WalFrames as Frames;
    pub use crate::log::wal::recovery as reading;
}

pub mod log_wal_frames {
    pub use crate::log::wal::frames::WalFrame as Frame;
    pub use crate::log::wal::frames::WalFrames as Frames;
}

pub mod log_wal_recovery {
    pub use crate::log::wal::recovery::WalContents as Reading;
}

pub mod log_wal_replay {
    pub use crate::log::wal::replay::CorruptionKind as Flaw;
    pub use crate::log::wal::replay::WalCorruption as Damage;
}

pub mod log_wire {
    pub use crate::log::wire::WalRecord as Record;
}

pub mod node {
    pub use crate::node::Digest as FutureFold;
    pub use crate::node::NodeConfig as Identity;
    pub use crate::node::ProposeError as NotTaken;
    pub use crate::node::SendAfter as Departure;
    pub mod state_fold {
        pub use crate::node::{Clocks, Digest as FutureFold};
    }
}

pub mod node_effects {
    pub use crate::node::effects::SendAfter as Departure;
}

pub mod node_event {
    pub use crate::node::event::AckIgnoreReason as AckUseless;
    pub use crate::node::event::PrevoteIgnoreReason as PrevoteUseless;
    pub use crate::node::event::SnapshotIgnoreReason as SnapshotUseless;
    pub use crate::node::event::VoteIgnoreReason as VoteUseless;
}

pub mod node_event_reasons {
    pub use crate::node::event::reasons::AckIgnoreReason as AckUseless;
    pub use crate::node::event::reasons::PrevoteIgnoreReason as PrevoteUseless;
    pub use crate::node::event::reasons::SnapshotIgnoreReason as SnapshotUseless;
    pub use crate::node::event::reasons::VoteIgnoreReason as VoteUseless;
}

pub mod node_raft_node {
    pub use crate::node::raft_node::NodeConfig as Identity;
    pub use crate::node::raft_node::ProposeError as NotTaken;
}

pub mod node_rules_commit {
    pub use crate::node::rules::commit::SerialCheck as Novelty;
}

pub mod node_rules_prevote {
    pub use crate::node::rules::prevote::LeaderContact as Heard;
}

pub mod node_rules_replication {
    pub use crate::node::rules::replication::AppendRejection as Refusal;
}

pub mod node_rules_snapshots {
    pub use crate::node::rules::snapshots::SnapshotVerdict as Reception;
}

pub mod server {
    pub use crate::server::TransferFailure as TransferDoubt;
}

pub mod server_event {
    pub use crate::server::event::TransferFailure as TransferDoubt;
}

pub mod server_server {
    pub use crate::server::server::WaitingRequest as Waiting;
}

pub mod state {
    pub use crate::state::StoreEntry as Binding;
}

pub mod state_store {
    pub use crate::state::store::SessionEntry as Done;
    pub use crate::state::store::StoreEntry as Binding;
}

#[doc(hidden)]
#[allow(non_upper_case_globals, reason = "it was a variant")]
impl crate::node::progress::CanSend {
    pub const AwaitProbe: Self = Self::AwaitAnswer;
}

#[doc(hidden)]
impl crate::ids::NodeSet {
    pub const CAPACITY: usize = u128::BITS as usize;
}
