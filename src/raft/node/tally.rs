//! Counts votes, copies or replies against one server's set of voters.
//!
//! Servers can disagree about who the voters are, and each server's view changes over time. So a [`Tally`] stores a
//! count such as "2 of 3" together with the voters that it refers to. The node decides by tallies, and the window shows
//! the same ones.

use super::quorum::Quorum;
use super::raft_node::RaftNode;
use super::role::RoleState;
use super::rules::{Rules, membership};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::Members;
use std::fmt;

/// A subset of a server's voters, and the quorum that it must reach. Displays as `2 of 3`, or as `2/3` with `{:#}`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tally {
    server: NodeId,
    counted: NodeSet,
    voters: NodeSet,
    quorum: Quorum,
}

impl Tally {
    /// Creates an empty tally from a configuration alone, such as that of a server that is down.
    pub(crate) fn for_members(server: NodeId, members: Members, rules: Rules) -> Self {
        // Without a running node to ask, every voter is taken to be up.
        let quorum = Quorum::new(rules, members, || members.voters.len());
        Self::empty(server, members, rules, quorum)
    }

    fn empty(server: NodeId, members: Members, rules: Rules, quorum: Quorum) -> Self {
        let everyone = members.all().union(NodeSet::from_iter([server]));
        let voters = membership::who_counts(rules, members, everyone);
        Self { server, counted: NodeSet::EMPTY, voters, quorum }
    }

    /// The same tally, but counting the voters among `servers`.
    #[must_use]
    pub fn of(self, servers: NodeSet) -> Self {
        Self { counted: servers.intersection(self.voters), ..self }
    }

    /// Removes the server itself from the tally. If it was counted, the quorum shrinks by one.
    #[must_use]
    pub fn of_others(mut self) -> Self {
        if self.counted.contains(self.server) {
            self.quorum = self.quorum.less_one();
        }
        self.counted.remove(self.server);
        self.voters.remove(self.server);
        self
    }

    /// The server whose configuration defines the voters.
    pub fn server(self) -> NodeId {
        self.server
    }

    pub fn counted(self) -> NodeSet {
        self.counted
    }

    /// The servers that can count: the voters, and the learners too while `only-voters-count` is off.
    pub fn voters(self) -> NodeSet {
        self.voters
    }

    /// The voters that are not counted.
    pub(crate) fn uncounted(self) -> NodeSet {
        self.voters.difference(self.counted)
    }

    /// A majority of the voters, or fewer while a rule is off.
    pub fn needed(self) -> usize {
        self.quorum.size()
    }

    /// How many more voters are needed for a quorum.
    pub fn missing(self) -> usize {
        self.quorum.shortfall(self.counted.len())
    }

    pub fn is_enough(self) -> bool {
        self.quorum.is_met_by(self.counted.len())
    }

    /// Whether `extra` more votes would complete the quorum.
    pub(super) fn is_enough_with(self, extra: usize) -> bool {
        let count = self.counted.len() + extra;
        self.quorum.is_met_by(count)
    }

    /// The highest index that enough of the counted servers hold; `None` if too few are counted.
    pub(super) fn replicated_index(self, match_index: impl Fn(NodeId) -> Index) -> Option<Index> {
        self.quorum.replicated_index(self.counted, match_index)
    }

    /// Whether the quorum is reached and is a true majority. With a rule off, a quorum can be smaller.
    pub(crate) fn is_majority(self) -> bool {
        self.is_enough() && self.quorum.is_majority_of(self.voters)
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if f.alternate() { "/" } else { " of " };
        write!(f, "{}{separator}{}", self.counted.len(), self.voters.len())
    }
}

impl RaftNode {
    /// Tallies `servers` against this node's current voters.
    pub fn tally(&self, servers: NodeSet) -> Tally {
        self.tally_under(self.rules, servers)
    }

    pub(super) fn tally_under(&self, rules: Rules, servers: NodeSet) -> Tally {
        Tally::empty(self.id, self.members(), rules, self.quorum_under(rules)).of(servers)
    }

    /// How many voters this node would need under `rules`.
    pub(super) fn quorum_under(&self, rules: Rules) -> Quorum {
        Quorum::new(rules, self.members(), || self.recent_peers.nodes().len())
    }

    /// The tally of the current election. For a leader, this is the tally at the moment of its win.
    pub fn vote_tally(&self) -> Tally {
        match &self.state {
            RoleState::Leader(leadership) => *leadership.election,
            _ => self.tally(self.votes),
        }
    }

    /// Tallies the leader and the voters that have answered this read round.
    pub(crate) fn round_tally(&self, round: u64) -> Tally {
        self.tally(self.with_self(self.answered_round(round)))
    }
}
