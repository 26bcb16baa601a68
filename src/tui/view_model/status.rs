//! A server's status and the votes of an election, as all panes show them.

use super::{View, words};
use crate::raft::ids::Term;
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::server_status::MemberStatus;
use std::cmp::Reverse;

/// A server's status, as all panes show it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ServerStatus {
    /// It leads and reaches a majority.
    Leader,
    /// It leads, but others have moved on to a higher term.
    Stale,
    /// It leads, but reaches only this many servers, including itself, which is not a majority.
    Alone(usize),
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
            Some(Role::Leader) if !self.facts.reach.has_majority(node.id()) => {
                ServerStatus::Alone(self.facts.reached(node).counted().len())
            }
            Some(Role::Leader) => ServerStatus::Leader,
        }
    }

    /// Describes a leader that is [alone](ServerStatus::Alone): `minority, 2 of 5`, or `hears 1 of 5`.
    pub(crate) fn minority_phrase(&self, leader: NodeView<'_>) -> String {
        if self.facts.is_in_minority(leader) {
            format!("minority, {}", self.facts.reached(leader))
        } else {
            self.facts.reach_phrase(leader)
        }
    }

    /// Whether the server is collecting votes or pre-votes.
    pub(crate) fn gathers_votes(&self, node: NodeView<'a>) -> bool {
        matches!(self.server_status(node), ServerStatus::Candidate | ServerStatus::PreCandidate)
    }

    /// `2 of 5 votes`, or just `2 votes` if the total would give an answer away.
    pub(crate) fn votes(&self, node: NodeView<'_>) -> String {
        let (singular, plural) = words::vote_nouns(node);
        let tally = if self.shows().explanations { self.facts.votes(node) } else { None };
        match tally {
            // `2/5 pre-votes`: a server's row has no room for more.
            Some(tally) if node.role() == Some(Role::PreCandidate) && !tally.is_joint() => {
                format!("{tally:#} {plural}")
            }
            Some(tally) => tally.with_noun(plural),
            None => words::count(node.votes().len() as u64, singular, plural),
        }
    }

    /// `s4 has 2 of 5 votes`. Its own vote counts only once it is on disk.
    pub(crate) fn candidacy(&self, node: NodeView<'_>) -> String {
        let id = node.id();
        let is_candidate = node.role() == Some(Role::Candidate);
        let has_voted = node.hard_state().vote == Some(id) && node.members().voters.contains(id);
        if is_candidate && has_voted && node.votes().is_empty() && self.shows().explanations {
            return format!("{id} saves its vote");
        }
        format!("{id} has {}", self.votes(node))
    }

    /// The candidate that is closest to winning.
    pub(crate) fn first_candidate(&self) -> Option<NodeView<'a>> {
        self.leading_candidates().first().copied()
    }

    /// The candidates of the highest term that has any, the one with the most votes first. [Outsiders](Self::is_outsider)
    /// count only if there are no others.
    pub(crate) fn leading_candidates(&self) -> Vec<NodeView<'a>> {
        let mut candidates: Vec<_> =
            self.seen_nodes().filter(|node| node.role() == Some(Role::Candidate)).collect();
        if !candidates.iter().all(|node| self.is_outsider(*node)) {
            candidates.retain(|node| !self.is_outsider(*node));
        }
        let term = candidates.iter().map(|node| node.hard_state().term).max();
        candidates.retain(|node| Some(node.hard_state().term) == term);
        candidates.sort_by_key(|node| Reverse(self.vote_count(*node)));
        candidates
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

    /// The number of votes that count for a server.
    pub(crate) fn vote_count(&self, node: NodeView<'_>) -> usize {
        self.facts.votes(node).map_or(0, |tally| tally.counted().len())
    }

    /// The term of a split vote, if there is one and it may be shown.
    pub(crate) fn split_vote(&self) -> Option<Term> {
        let election = self.simulation.explainer().undecided_election()?;
        if self.shows().split_vote && election.is_split() { Some(election.term) } else { None }
    }
}
