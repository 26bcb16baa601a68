//! Builds a server's row, with its votes and what it counts as a leader.

use super::timers::lease;
use crate::raft::ids::NodeId;
use crate::raft::log::{Entry, HardState};
use crate::raft::node::Role;
use crate::raft::transport::Envelope;
use crate::sim::cluster::{NORMAL_CLOCK_RATE, NodeView};
use crate::sim::explain::facts::election::grants_vote;
use crate::sim::explain::facts::reads::awaited_rounds;
use crate::tui::feed::refusals::refusals_for_log;
use crate::tui::toolkit::picture::{
    Count, FollowerProgress, Log, Row, Stores, Tag, Vote, VoteFate,
};
use crate::tui::view_model::View;

impl<'a> View<'a> {
    pub(super) fn server_row(
        &self,
        node: NodeView<'a>,
        log: Log<'a>,
        stores: &Stores<'a>,
    ) -> Row<'a> {
        let server = node.id();
        let HardState { term, vote } = node.hard_state();
        let own_logs = self.simulation.own_logs.as_ref();
        let mut row = Row {
            label: own_logs.and_then(|logs| *logs.labels().get(server.slot())?),
            is_out_unawares: self.is_out_unawares(node),
            is_pointed_at: self.points_at_server(server),
            tag: self.tag(server),
            term: Some(term),
            voted_for: vote,
            open_vote: self.open_vote(node).map(|candidate| Vote { candidate, fate: None }),
            votes: self.gathers_votes(node).then(|| self.collected_votes(node)),
            followers: self.followers(node),
            timer: self.timers().timer(server),
            lease: lease(node),
            log,
            store: super::stores::store(node, stores),
            ..Row::new(server, server.to_string(), self.status(node))
        };
        if self.shows().explanations {
            self.explain(node, &mut row);
        }
        row
    }

    /// Adds the facts that interpret a server's state.
    fn explain(&self, node: NodeView<'a>, row: &mut Row<'a>) {
        row.follows = node.leader().filter(|leader| *leader != node.id());
        row.is_leaderless = node.is_up() && node.leader().is_none();
        let rate = node.clock_rate();
        let drifts =
            rate != NORMAL_CLOCK_RATE && self.cluster.nodes().any(|it| it.clock_rate() != rate);
        row.clock_rate = (drifts && node.is_up() && !self.is_replay()).then_some(rate);
        if let Some(vote) = &mut row.open_vote {
            vote.fate = self.fate_of_vote(node, vote.candidate);
        }
        if node.role() == Some(Role::Leader) {
            row.copies = counted_entry(node).map(|entry| {
                (entry.position(), self.count(self.facts.acknowledged(node, entry.index)))
            });
            let round = awaited_rounds(self.cluster, node).map(|(round, _)| round).min();
            let replies = round.and_then(|round| self.facts.replies(node, round));
            row.confirmations = replies.map(|tally| self.count(tally));
        }
    }

    fn tag(&self, server: NodeId) -> Option<Tag> {
        let mut tagged = self.pointers().iter().filter(|pointer| !pointer.tag.is_empty());
        let pointer = tagged.find(|pointer| pointer.servers.iter().next() == Some(server))?;

        Some(Tag {
            phrase: pointer.label.clone(),
            predicate: (pointer.servers.len() == 1).then(|| pointer.after_names.clone()),
            index: pointer.indexes.as_ref().map(|indexes| *indexes.start()),
        })
    }

    /// If the frame is about a message, only its sender and its receiver show their refusals.
    pub(super) fn add_refusals(&self, rows: &mut [Row<'_>]) {
        if !self.shows().explanations {
            return;
        }
        let link = self.subject_link();
        for (voter, candidate) in refusals_for_log(self.simulation) {
            let is_involved = link.is_none_or(|(from, to)| voter == from || voter == to);
            if let Some(row) = rows.iter_mut().find(|row| row.server == voter && is_involved) {
                row.refused.insert(candidate);
            }
        }
    }

    fn points_at_server(&self, server: NodeId) -> bool {
        self.pointers().iter().any(|it| it.indexes.is_none() && it.servers.contains(server))
    }

    /// The votes that a server has. Their total is left out if it would give an answer away.
    pub(crate) fn collected_votes(&self, node: NodeView<'_>) -> Count {
        let tally = if self.shows().explanations { self.facts.votes(node) } else { None };
        match tally {
            Some(tally) => self.count(tally),
            None => Count { counted: node.votes(), voters: None, new_voters: None },
        }
    }

    /// Whom a server has voted for, until it knows the term's leader and no candidate of that term is left. The vote of a
    /// candidate or a leader is omitted, because it is always for itself.
    pub(crate) fn open_vote(&self, node: NodeView<'_>) -> Option<NodeId> {
        if matches!(node.role(), Some(Role::Candidate | Role::Leader)) {
            return None;
        }
        let HardState { term, vote } = node.hard_state();
        let is_candidate = |other: NodeView<'_>| {
            other.role() == Some(Role::Candidate) && other.hard_state().term == term
        };
        let is_election_open =
            (node.is_up() && node.leader().is_none()) || self.seen_nodes().any(is_candidate);
        if is_election_open { vote } else { None }
    }

    fn fate_of_vote(&self, voter: NodeView<'_>, candidate: NodeId) -> Option<VoteFate> {
        let term = voter.hard_state().term;
        let candidate = self.cluster.node(candidate).filter(|node| {
            node.hard_state().term == term
                && matches!(node.role(), Some(Role::Candidate | Role::Leader))
        })?;
        let carries_vote = |envelope: &Envelope| {
            (envelope.from, envelope.to, envelope.term) == (voter.id(), candidate.id(), term)
                && grants_vote(&envelope.message)
        };
        let in_flight = self.cluster.messages_in_flight().map(|flight| &flight.envelope);
        Some(if candidate.votes().contains(voter.id()) {
            VoteFate::Counted
        } else if in_flight.chain(voter.outbox()).any(carries_vote) {
            VoteFate::OnItsWay
        } else {
            VoteFate::Missing
        })
    }

    fn followers(&self, leader: NodeView<'_>) -> Vec<FollowerProgress> {
        let others = self.cluster.nodes().map(NodeView::id).filter(|id| *id != leader.id());
        let progress = |follower| {
            let progress = leader.progress(follower)?;
            let (next_index, match_index) = (progress.next_index, progress.match_index);
            Some(FollowerProgress { follower, next_index, match_index })
        };
        others.filter_map(progress).collect()
    }
}

/// The oldest uncommitted entry of a leader's own term, whose copies decide the next commit (§5.4.2). Without one, its
/// last uncommitted entry.
fn counted_entry(leader: NodeView<'_>) -> Option<Entry<'_>> {
    let (log, term) = (leader.log(), leader.hard_state().term);
    let index = log.first_at_or_above(term).min(log.last_index()).max(leader.commit_index().next());
    log.entry(index)
}
