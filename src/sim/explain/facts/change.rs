//! A change of members as one server has it, and the copies or votes among its old and its new voters.

use super::Facts;
use crate::raft::ids::{Index, NodeSet};
use crate::raft::log::wire::members_of;
use crate::raft::log::{Entry, Members};
use crate::raft::node::Tally;
use crate::raft::node::event::JointStep;
use crate::sim::cluster::NodeView;
use crate::sim::explain::claim::{Claim, VoterSet};

/// A running server's latest configuration, and the voters before it.
#[derive(Clone, Copy)]
pub(crate) struct Change<'a> {
    pub(crate) server: NodeView<'a>,
    /// The entry's index, or the last index of the snapshot that has replaced it.
    pub(crate) index: Index,
    /// `None` if the configuration is only in the snapshot.
    pub(crate) entry: Option<Entry<'a>>,
    /// `None` for the only entry of a change that concerns one server.
    pub(crate) step: Option<JointStep>,
    old: NodeSet,
    new: NodeSet,
    pub(crate) learners: NodeSet,
}

impl Change<'_> {
    pub(crate) fn keeps_voters(self) -> bool {
        self.old == self.new
    }

    pub(crate) fn is_joint(self) -> bool {
        self.step == Some(JointStep::Begin)
    }
}

/// What is counted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Counted {
    /// The disks that have the server's entry at this index.
    Copies(Index),
    Votes,
}

#[derive(Clone, Copy)]
pub(crate) struct SetTally {
    pub(crate) set: VoterSet,
    pub(crate) tally: Tally,
    /// Whether the server needs a quorum of this set.
    pub(crate) decides: bool,
}

impl<'a> Facts<'a> {
    /// The change at an index of a server's log, or in its snapshot. `None` if the index has no configuration.
    pub(crate) fn change_at(&self, server: NodeView<'a>, index: Index) -> Option<Change<'a>> {
        let entry = server.log().entry(index);
        let members = match entry {
            Some(entry) => members_of(entry.payload.as_bytes())?,
            None => server.members_at(index),
        };
        let (step, old, new) = if let Some(joint) = members.joint {
            (Some(JointStep::Begin), joint.old, joint.new)
        } else {
            let before = self.view.members_before(entry?)?;
            (self.view.joint_step(entry?), before.old_voters(), members.voters)
        };
        Some(Change { server, index, entry, step, old, new, learners: members.learners })
    }

    /// Whether the last entry of a change is committed, whether or not its server knows that.
    pub(crate) fn is_complete(&self, change: Change<'_>) -> bool {
        !change.is_joint() && change.entry.is_some_and(|it| self.is_committed(it))
    }

    /// The count among the old voters and among the new. There is only one count if they are the same, and a third if the
    /// server counts both sets as one.
    pub(crate) fn count_by_set(&self, change: Change<'a>, counted: Counted) -> Vec<SetTally> {
        let Change { server, old, new, learners, .. } = change;
        let (servers, copies_of) = match counted {
            Counted::Votes => (self.votes(server).map_or(NodeSet::EMPTY, Tally::counted), None),
            Counted::Copies(index) => match server.log().entry(index) {
                Some(entry) => (self.held(entry), Some(entry.position())),
                None => (self.hold_snapshot_of(server), Some(server.log().base())),
            },
        };
        let own = self.reach.tally(server.id()).of(servers);
        let deciding = match own.halves() {
            Some([old, new]) => vec![(VoterSet::Old, old), (VoterSet::New, new)],
            None if server.members().joint.is_some() => vec![(VoterSet::Both, own)],
            None if server.members().voters == new => vec![(VoterSet::New, own)],
            None if server.members().voters == old => vec![(VoterSet::Old, own)],
            // With two rules off, it may use a still older configuration.
            None => Vec::new(),
        };
        let mut tallies = Vec::new();
        for (set, voters) in
            [(VoterSet::Old, old), (VoterSet::New, new), (VoterSet::Both, old.union(new))]
        {
            let tally = match deciding.iter().find(|(it, _)| *it == set) {
                Some(&(_, tally)) => SetTally { set, tally, decides: true },
                None if set == VoterSet::Both || (set == VoterSet::Old && old == new) => continue,
                None => {
                    let members = Members::new(voters, learners);
                    let tally = Tally::for_members(server.id(), members, self.view.rules());
                    SetTally { set, tally: tally.of(servers), decides: false }
                }
            };
            self.claim(|| Claim::InVoterSet {
                change: change.index,
                set,
                copies_of,
                tally: tally.tally,
            });
            tallies.push(tally);
        }
        tallies
    }

    /// The new voters that lack the entries before the change, if its leader reaches no quorum without them.
    pub(crate) fn awaited_newcomers(&self, change: Change<'_>) -> Option<NodeSet> {
        let Change { server: leader, index, old, new, .. } = change;
        let reached = self.reached(leader);
        let term = leader.log().term_at(index.prev());
        let is_behind = |node: NodeView<'_>| {
            node.log().base().index < index.prev() && node.log().term_at(index.prev()) != term
        };
        let newcomers = new.difference(old).intersection(reached.counted());
        let behind = self.servers_where(is_behind).intersection(newcomers);
        let others = reached.of(reached.counted().difference(behind));
        (reached.is_enough() && !others.is_enough()).then_some(behind)
    }

    /// The votes of two leaders of one term, if they won majorities that share no server, as in Figure 10.
    pub(crate) fn disjoint_majorities(&self) -> Option<[Tally; 2]> {
        let mut leaders = self.leaders();
        let (first, second) = (leaders.next()?, leaders.next()?);
        let votes = [self.votes(first)?, self.votes(second)?];
        let are_disjoint = votes[0].counted().intersection(votes[1].counted()).is_empty();
        (are_disjoint && votes.iter().all(|it| it.is_majority() && !it.is_joint())).then_some(votes)
    }

    /// The disks that hold the last entry of a server's snapshot.
    fn hold_snapshot_of(&self, server: NodeView<'_>) -> NodeSet {
        let last = server.log().base();
        self.servers_where(|node| {
            last.index <= node.durable_index()
                && (last.index <= node.log().base().index
                    || node.log().term_at(last.index) == Some(last.term))
        })
    }
}
