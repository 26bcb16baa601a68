//! Counts votes, copies or replies against one server's set of voters, or against both sets of a joint configuration.
//!
//! Servers can disagree about who the voters are, and each server's view changes over time. So a [`Tally`] stores a
//! count such as "2 of 3" together with the voters that it refers to. The node decides by tallies, and the window shows
//! the same ones.

use super::event::{IfJoint, JointCount, SetCount};
use super::quorum::Quorum;
use super::raft_node::RaftNode;
use super::role::RoleState;
use super::rules::{Rules, membership};
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::Members;
use std::fmt;

/// A subset of a server's voters, and the quorum that it must reach. Displays as `2 of 3`, or as `2/3` with `{:#}`. Under
/// joint consensus it must reach two quorums, and displays as `old 2 of 3, new 2 of 5`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tally {
    server: NodeId,
    counted: NodeSet,
    /// All voters or, under joint consensus, the old ones.
    first: VoterSet,
    /// The new voters, under joint consensus.
    second: Option<VoterSet>,
}

/// Voters that must agree by a quorum of their own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct VoterSet {
    voters: NodeSet,
    quorum: Quorum,
}

impl Tally {
    /// Creates an empty tally from a configuration alone, such as that of a server that is down.
    pub(crate) fn for_members(server: NodeId, members: Members, rules: Rules) -> Self {
        // Without a running node to ask, every voter is taken to be up.
        Self::empty(server, members, rules, || members.voters.len())
    }

    /// `recent_peers` is as for [`Quorum::new`].
    #[inline(always)]
    fn empty(
        server: NodeId,
        members: Members,
        rules: Rules,
        recent_peers: impl Fn() -> usize,
    ) -> Self {
        let everyone = members.all().union(NodeSet::from_iter([server]));
        // Empty, unless `only-voters-count` is off.
        let non_voters =
            membership::who_counts(rules, members, everyone).difference(members.voters);
        let set = |voters: NodeSet| VoterSet {
            voters: voters.union(non_voters),
            quorum: Quorum::new(rules, voters, &recent_peers),
        };
        let (first, second) = match membership::separate_majorities(rules, members) {
            Some(joint) => (set(joint.old), Some(set(joint.new))),
            None => (set(members.voters), None),
        };
        Self { server, counted: NodeSet::EMPTY, first, second }
    }

    /// The same tally, but counting the voters among `servers`.
    #[must_use]
    #[inline(always)]
    pub fn of(self, servers: NodeSet) -> Self {
        Self { counted: servers.intersection(self.voters()), ..self }
    }

    /// Removes the server itself from the tally. If it was counted, the quorum shrinks by one.
    #[must_use]
    pub fn of_others(mut self) -> Self {
        let was_counted = self.counted.remove(self.server);
        for set in std::iter::once(&mut self.first).chain(&mut self.second) {
            if set.voters.remove(self.server) && was_counted {
                set.quorum = set.quorum.less_one();
            }
        }
        self
    }

    /// Under joint consensus, the tallies of the old voters and of the new.
    pub fn halves(self) -> Option<[Self; 2]> {
        let half = |set| Self { first: set, second: None, ..self }.of(self.counted);
        self.second.map(|second| [half(self.first), half(second)])
    }

    /// The server whose configuration defines the voters.
    pub fn server(self) -> NodeId {
        self.server
    }

    pub fn counted(self) -> NodeSet {
        self.counted
    }

    /// The servers that can count: the voters of either set, and the learners too while `only-voters-count` is off.
    #[inline(always)]
    pub fn voters(self) -> NodeSet {
        self.second.map_or(self.first.voters, |second| second.voters.union(self.first.voters))
    }

    /// The voters that are not counted.
    pub(crate) fn uncounted(self) -> NodeSet {
        self.voters().difference(self.counted)
    }

    /// A majority of the voters, or fewer while a rule is off. Under joint consensus no single number decides, and this
    /// is the counted voters plus the [missing](Self::missing) ones.
    #[inline(always)]
    pub fn needed(self) -> usize {
        if self.second.is_some() {
            Quorum::completing(self.counted.len(), self.missing()).size()
        } else {
            self.first.quorum.size()
        }
    }

    /// How many more voters are needed at least.
    pub fn missing(self) -> usize {
        let Some([old, new]) = self.halves() else {
            return self.first.quorum.shortfall(self.counted.len());
        };

        let shared = old.uncounted().intersection(new.uncounted()).len();
        Quorum::shortfall_of_both(old.missing(), new.missing(), shared)
    }

    #[inline(always)]
    pub fn is_enough(self) -> bool {
        self.is_enough_with(0)
    }

    /// Whether `extra` more votes would complete each quorum. Under joint consensus, they count in both sets.
    #[inline(always)]
    pub(super) fn is_enough_with(self, extra: usize) -> bool {
        let is_met = |set: VoterSet| {
            let count = self.counted.intersection(set.voters).len() + extra;
            set.quorum.is_met_by(count)
        };
        is_met(self.first) && self.second.is_none_or(is_met)
    }

    /// The highest index that enough of the counted servers hold; `None` if too few are counted.
    pub(super) fn replicated_index(self, match_index: impl Fn(NodeId) -> Index) -> Option<Index> {
        let index_in = |set: VoterSet| {
            set.quorum.replicated_index(self.counted.intersection(set.voters), &match_index)
        };
        let index = index_in(self.first);
        // `None` is less than any index.
        self.second.map_or(index, |second| index.min(index_in(second)))
    }

    /// Whether each quorum is reached and is a true majority. With a rule off, a quorum can be smaller.
    pub(crate) fn is_majority(self) -> bool {
        let is_majority = |set: VoterSet| set.quorum.is_majority_of(set.voters);
        self.is_enough() && is_majority(self.first) && self.second.is_none_or(is_majority)
    }

    /// Both counts, as events hold them.
    #[inline(always)]
    pub(crate) fn joint(self) -> IfJoint<JointCount> {
        IfJoint(self.halves().map(|[old, new]| JointCount { old: old.count(), new: new.count() }))
    }

    #[cold]
    fn count(self) -> SetCount {
        let byte = |number| u8::try_from(number).expect("a cluster has fewer than 256 servers");
        SetCount {
            counted: byte(self.counted.len()),
            voters: byte(self.voters().len()),
            needed: byte(self.needed()),
        }
    }
}

#[cfg(feature = "sim")]
impl Tally {
    /// `2 of 3 votes`, or `2 votes (old 2 of 3, new 2 of 5)`.
    pub(crate) fn with_noun(self, plural: &str) -> String {
        self.joint().with_noun(self.counted.len(), self.voters().len(), plural)
    }

    /// `2 of 3 votes (s1 s2)`, or `2 votes (s1 s2: old 2 of 3, new 2 of 5)`.
    pub(crate) fn with_names(self, plural: &str) -> String {
        self.joint().with_names(self.counted, self.voters().len(), plural)
    }

    pub(crate) fn is_joint(self) -> bool {
        self.second.is_some()
    }

    /// Under joint consensus, names the sets that lack their majority, as in `the new voters`.
    pub(crate) fn lacking(self) -> Option<&'static str> {
        self.joint().0?.lacking()
    }

    /// `2 more votes`, or under joint consensus `2 more votes among the new voters`.
    pub(crate) fn more(self, singular: &str, plural: &str) -> String {
        let number = self.missing();
        let more = format!("{number} more {}", if number == 1 { singular } else { plural });
        match self.halves().map(|[old, new]| (old.missing(), new.missing())) {
            None => more,
            Some((_, 0)) => format!("{more} among the old voters"),
            Some((0, _)) => format!("{more} among the new voters"),
            Some((old, new)) => {
                format!("more {plural}: {old} among the old voters and {new} among the new")
            }
        }
    }

    /// What a decision needs: `3`, or under joint consensus the set that lacks its majority, as in `3 of the new voters`.
    pub(crate) fn needs(self) -> String {
        self.joint().needs(self.needed())
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(counts) = self.joint().0 {
            return counts.fmt(f);
        }
        let separator = if f.alternate() { "/" } else { " of " };
        write!(f, "{}{separator}{}", self.counted.len(), self.voters().len())
    }
}

impl RaftNode {
    /// Tallies `servers` against this node's current voters.
    #[inline]
    pub fn tally(&self, servers: NodeSet) -> Tally {
        self.tally_under(self.rules, servers)
    }

    #[inline(always)]
    pub(super) fn tally_under(&self, rules: Rules, servers: NodeSet) -> Tally {
        Tally::empty(self.id, self.members(), rules, || self.recent_peers.nodes().len()).of(servers)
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
