//! Quorum counts for display: votes, copies, replies and reachable voters. Each is a [`Tally`] of one specific server.

use super::Facts;
use super::reach::Direction;
use crate::raft::ids::{Index, NodeSet};
use crate::raft::log::Entry;
use crate::raft::node::{RuleName, Tally};
use crate::sim::cluster::NodeView;
use crate::sim::explain::claim::Claim;

impl<'a> Facts<'a> {
    /// The votes that a server has, or that a leader won with; `None` while it is down.
    pub fn votes(&self, node: NodeView<'_>) -> Option<Tally> {
        Some(self.claimed(node.raft()?.vote_tally(), Claim::Votes))
    }

    /// Counts the voters that have an entry on disk. Uses the configuration of `leader`, or the latest one if that is
    /// `None`.
    pub fn copies(&self, entry: Entry<'_>, leader: Option<NodeView<'_>>) -> Tally {
        let tally = match leader {
            Some(leader) => self.reach.tally(leader.id()),
            None => self.reach.authority(),
        };
        self.claimed(tally.of(self.held(entry)), |tally| Claim::Copies(entry.position(), tally))
    }

    /// The copies of an index that a leader knows of.
    pub fn acknowledged(&self, leader: NodeView<'_>, index: Index) -> Tally {
        let tally = self.tally_where(leader, |node| leader.match_index(node.id()) >= index);
        self.claimed(tally, |tally| Claim::Acknowledged(index, tally))
    }

    /// A leader's replies to a round of heartbeats, including its own.
    pub fn replies(&self, leader: NodeView<'_>, round: u64) -> Option<Tally> {
        let tally = leader.raft()?.round_tally(round);
        Some(self.claimed(tally, |tally| Claim::Replies(round, tally)))
    }

    /// The voters that a server reaches in both directions, including itself.
    pub fn reached(&self, node: NodeView<'_>) -> Tally {
        self.claimed(self.reach.tally(node.id()), Claim::Reached)
    }

    /// Says [`Self::reached`] in the direction in which it is true: `reaches 2 of 5`, or `hears 2 of 5`.
    pub(crate) fn reach_phrase(&self, node: NodeView<'_>) -> String {
        self.reach.direction(node.id()).phrase(self.reached(node))
    }

    /// Whether a leader without a majority is in a minority. After a one-way fault, a majority may still follow it and
    /// store its entries. Under joint consensus, it may have a majority of one set.
    pub(crate) fn is_in_minority(&self, leader: NodeView<'_>) -> bool {
        self.reach.direction(leader.id()) == Direction::Outgoing
            && !self.reach.tally(leader.id()).is_joint()
    }

    /// The voters that are reached by the best-connected server that could lead.
    pub fn best_reach(&self) -> Tally {
        self.claimed(self.reach.best(), Claim::BestReach)
    }

    /// Whether nothing new can be committed until a fault is repaired.
    pub fn has_no_quorum(&self) -> bool {
        let best = self.reach.best();
        // With `alive-or-not` off, silent servers stop counting, so the required majority shrinks.
        let majority_shrinks =
            !self.view.rules().is_on(RuleName::AliveOrNot) && !best.counted().is_empty();
        let has_no_quorum =
            !best.is_enough() && !majority_shrinks && !self.reach.will_gain_majority(self.view);
        self.claimed(has_no_quorum, Claim::NoQuorum)
    }

    pub(crate) fn in_higher_term(&self, node: NodeView<'_>) -> Tally {
        let tally =
            self.tally_where(node, |other| other.hard_state().term > node.hard_state().term);
        self.claimed(tally, Claim::InHigherTerm)
    }

    /// Whether every server is a voter in this tally, so that "2 of 3" needs no qualifier.
    pub(crate) fn are_all_servers_voters(&self, tally: Tally) -> bool {
        self.view.nodes().all(|node| tally.voters().contains(node.id()))
    }

    /// Describes a tally of the plural `noun`: `2 of 3 disks (s1 s2)`, or `2 of 3 voters' disks (s1 s2)` if some servers
    /// are not voters.
    pub(crate) fn describe_tally(&self, tally: Tally, noun: &str) -> String {
        let has_non_voters = !self.are_all_servers_voters(tally);
        let noun = match noun {
            "servers" if has_non_voters => "voters",
            "disks" if has_non_voters && !tally.is_joint() => "voters' disks",
            _ => noun,
        };
        tally.with_names(noun)
    }

    pub(crate) fn servers_where(&self, predicate: impl Fn(NodeView<'a>) -> bool) -> NodeSet {
        self.view.nodes().filter(|node| predicate(*node)).map(NodeView::id).collect()
    }

    /// Those of a server's voters that satisfy a predicate.
    fn tally_where(&self, node: NodeView<'_>, predicate: impl Fn(NodeView<'a>) -> bool) -> Tally {
        self.reach.tally(node.id()).of(self.servers_where(predicate))
    }
}
