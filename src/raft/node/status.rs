//! Read-only accessors for a node's state.

use super::raft_node::{ElectionTimer, RaftNode};
use super::role::{Role, RoleState};
use super::settings::NodeSettings;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::{HardState, RaftLog};

impl RaftNode {
    pub fn id(&self) -> NodeId {
        self.id
    }

    pub fn role(&self) -> Role {
        match self.state.role() {
            Role::Follower if self.members().learners.contains(self.id) => Role::Learner,
            role => role,
        }
    }

    /// Its term and vote (`currentTerm`, `votedFor`).
    pub fn hard_state(&self) -> HardState {
        self.hard_state
    }

    /// Its log (`log[]`).
    pub fn log(&self) -> &RaftLog {
        &self.log
    }

    /// The leader of the current term, if known. This may be the node itself.
    pub fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    /// The highest index that it knows to be committed (`commitIndex`).
    pub fn commit_index(&self) -> Index {
        self.commit_index
    }

    /// The highest index that it has handed to the state machine (`lastApplied`).
    pub fn applied_index(&self) -> Index {
        self.applied_index
    }

    /// Its term and vote on disk, which would survive a crash.
    pub fn durable_hard_state(&self) -> HardState {
        self.saves.durable
    }

    /// The last entry of its log that is durable.
    pub fn durable_index(&self) -> Index {
        self.saves.durable_index
    }

    /// The votes counted in the node's current or won election; empty on a follower.
    pub fn votes(&self) -> NodeSet {
        self.votes
    }

    /// Whether this is a preset candidate that has not sent its requests yet.
    #[cfg(feature = "sim")]
    pub(crate) fn is_about_to_ask(&self) -> bool {
        matches!(self.state, RoleState::Candidate(candidacy) if !candidacy.has_asked)
    }

    /// The voters that have not answered this candidate, and that it will still ask. Empty for other roles, and with
    /// pipelining once the requests are sent.
    #[cfg(feature = "sim")]
    pub(crate) fn voters_to_ask_again(&self) -> NodeSet {
        match self.state {
            RoleState::Candidate(candidacy) if candidacy.will_ask(self.rules) => {
                self.voters_yet_to_reply(candidacy)
            }
            _ => NodeSet::EMPTY,
        }
    }

    /// How many voters make a quorum; under joint consensus, the fewest that can.
    pub fn quorum(&self) -> usize {
        self.tally(NodeSet::EMPTY).needed()
    }

    /// Its election timer, if one is running.
    pub fn election_timer(&self) -> Option<ElectionTimer> {
        self.timer
    }

    /// Ticks since the last heartbeats; `None` if the node is not the leader. If each follower has its own
    /// timer, this returns the maximum.
    pub fn ticks_since_heartbeat(&self) -> Option<u64> {
        match &self.state {
            RoleState::Leader(leadership) if self.has_one_heartbeat_timer() => {
                Some(leadership.silent_ticks)
            }
            RoleState::Leader(leadership) => leadership
                .progress
                .iter()
                .map(|(_, progress)| progress.retries.ticks_since_send())
                .max(),
            _ => None,
        }
    }

    /// Whether a leader sends all its heartbeats together. If pipelining and leases are both off, each follower has a timer.
    pub(crate) fn has_one_heartbeat_timer(&self) -> bool {
        self.rules.is_pipelining() || self.settings.lease
    }

    pub fn settings(&self) -> &NodeSettings {
        &self.settings
    }
}
