//! A server's status and the votes of an election, as all panes show them.

use crate::raft::ids::Term;
use crate::raft::node::{RaftNode, Role};
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::server_status::MemberStatus;
use crate::tui::toolkit::picture::{Condition, CutOff, Status};
use crate::tui::view_model::View;
use std::cmp::Reverse;

/// A server's status, as all panes show it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ServerStatus {
    /// It leads and reaches a majority.
    Leader,
    /// It leads, but others have moved on to a higher term.
    Stale,
    /// It leads, but reaches no majority.
    Alone,
    Candidate,
    /// It is collecting pre-votes.
    PreCandidate,
    Follower,
    /// It copies the log and has no vote.
    Learner,
    /// It has been removed from the cluster, and knows it.
    Removed,
    /// No leader has contacted it yet.
    New,
    Paused,
    /// It has crashed, and keeps its disk.
    Down,
    /// It is down, and its disk cannot be read.
    Damaged,
}

impl<'a> View<'a> {
    /// The status of a server, as all panes show it.
    pub(crate) fn server_status(&self, node: NodeView<'a>) -> ServerStatus {
        let is_stopped_process = self.is_replay() && (!node.is_up() || node.is_paused());
        match node.role() {
            // A server process that was removed never starts again.
            _ if is_stopped_process && self.facts.is_removed(node.id()) => ServerStatus::Removed,
            None if node.damage().is_some() => ServerStatus::Damaged,
            None => ServerStatus::Down,
            Some(_) if node.is_paused() => ServerStatus::Paused,
            Some(Role::Learner) => ServerStatus::Learner,
            Some(Role::Follower) => match self.facts.membership(node) {
                // Until it knows that its removal is committed, it can still be elected.
                _ if node.raft().is_some_and(|raft| raft.may_campaign().is_ok()) => {
                    ServerStatus::Follower
                }
                MemberStatus::Removed => ServerStatus::Removed,
                _ => ServerStatus::New,
            },
            Some(Role::Candidate) => ServerStatus::Candidate,
            Some(Role::PreCandidate) => ServerStatus::PreCandidate,
            // A leader cannot know whether the others still follow it.
            Some(Role::Leader) if self.shows().viewpoint.is_some() => ServerStatus::Leader,
            Some(Role::Leader) if self.facts.is_stale_leader(node) => ServerStatus::Stale,
            Some(Role::Leader) if !self.facts.reach.has_majority(node.id()) => ServerStatus::Alone,
            Some(Role::Leader) => ServerStatus::Leader,
        }
    }

    /// A server's role, and what may be shown beside it.
    pub(crate) fn status(&self, node: NodeView<'a>) -> Status {
        let status = self.server_status(node);
        let condition = match status {
            ServerStatus::Leader | ServerStatus::Alone => {
                let transfer = node.raft().and_then(RaftNode::transferring);
                transfer.map(|transfer| Condition::Transferring(transfer.to))
            }
            ServerStatus::Stale => Some(Condition::Stale),
            ServerStatus::Candidate
            | ServerStatus::PreCandidate
            | ServerStatus::Follower
            | ServerStatus::Learner => None,
            ServerStatus::Removed => Some(Condition::Removed),
            ServerStatus::New if node.has_lost_disk() => Some(Condition::Wiped),
            ServerStatus::New if self.is_not_added(node) => Some(Condition::NotAdded),
            ServerStatus::New => Some(Condition::New),
            ServerStatus::Paused if self.is_replay() => Some(Condition::Silent),
            ServerStatus::Paused => Some(Condition::Paused),
            ServerStatus::Down => Some(Condition::Down),
            ServerStatus::Damaged => Some(Condition::Damaged),
        };
        let is_cut_off = matches!(status, ServerStatus::Stale | ServerStatus::Alone)
            && !self.facts.reach.has_majority(node.id());
        // Only an observer knows these two, and a question may ask for them.
        let explains = self.shows().explanations;
        Status {
            role: node.role(),
            condition: condition.filter(|it| explains || *it != Condition::Stale),
            cut_off: (explains && is_cut_off).then(|| self.cut_off(node)),
        }
    }

    pub(super) fn cut_off(&self, leader: NodeView<'_>) -> CutOff {
        let direction = self.facts.reach.direction(leader.id());
        CutOff { reached: self.count(self.facts.reached(leader)), direction }
    }

    /// Whether the server is collecting votes or pre-votes.
    pub(crate) fn gathers_votes(&self, node: NodeView<'a>) -> bool {
        matches!(self.server_status(node), ServerStatus::Candidate | ServerStatus::PreCandidate)
    }

    /// The candidate that is closest to winning. [Outsiders](Self::is_outsider) count only if there are no others.
    pub(crate) fn first_candidate(&self) -> Option<NodeView<'a>> {
        let candidates = self.seen_nodes().filter(|node| node.role() == Some(Role::Candidate));
        candidates.min_by_key(|&node| {
            let votes = self.facts.votes(node).map_or(0, |tally| tally.counted().len());
            (self.is_outsider(node), Reverse(node.hard_state().term), Reverse(votes))
        })
    }

    /// Whether a server counts votes among voters that do not include it, and that may be shown.
    pub(crate) fn is_outsider(&self, node: NodeView<'_>) -> bool {
        self.shows().viewpoint.is_none() && self.facts.is_outsider(node)
    }

    /// Whether a server carries on as a member, although it was removed or its addition was discarded. It often never
    /// learns of that.
    pub(crate) fn is_out_unawares(&self, node: NodeView<'a>) -> bool {
        self.shows().viewpoint.is_none()
            && (self.facts.is_removed(node.id()) || self.facts.has_discarded_addition(node))
            && self.server_status(node) != ServerStatus::Removed
    }

    /// Whether a server's addition was refused or discarded, and that may be shown.
    pub(crate) fn is_not_added(&self, node: NodeView<'_>) -> bool {
        self.shows().viewpoint.is_none() && self.facts.is_not_added(node.id())
    }

    /// The term of a split vote, if there is one and it may be shown.
    pub(crate) fn split_vote(&self) -> Option<Term> {
        let election = self.simulation.explainer().undecided_election()?;
        if self.shows().split_vote && election.is_split() { Some(election.term) } else { None }
    }
}
