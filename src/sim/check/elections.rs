//! Checks of terms, votes and elections, and that no message is sent before its state is durable.

use super::checker::{Checker, EventContext};
use super::invariants::Invariant;
use super::majorities::unmet_majority;
use super::node_model::last_common_index;
use super::violation::{ViolationKind, describe_prefix};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::HardState;
use crate::raft::transport::AppendOutcome;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::MessageSummary;

impl Checker {
    /// Checks a node's move to a term.
    pub(super) fn on_term_entered(&mut self, cx: EventContext<'_>, term: Term) {
        let node = &mut self.nodes[cx.node];
        let old_term = node.term;
        node.term = term;
        if term != old_term {
            node.led_term = None;
        }
        if term < old_term {
            self.report_term_decrease(cx, old_term, term);
        }
    }

    pub(super) fn report_term_decrease(&mut self, cx: EventContext<'_>, from: Term, to: Term) {
        let problem = format!("is in term {to}, but was in term {from} before");
        self.report(cx, Invariant::TermMonotonic, problem);
    }

    /// Checks a message as it is sent. This is the most frequent event.
    pub(super) fn on_sent(
        &mut self,
        cx: EventContext<'_>,
        to: NodeId,
        term: Term,
        message: &MessageSummary,
    ) {
        let node = &mut self.nodes[cx.node];
        let sender = node.id;
        let highest_sent = node.highest_sent_term;
        let synced_term = node.disk.synced.hard_state.term;
        node.highest_sent_term = highest_sent.max(term);
        if term < highest_sent {
            let problem =
                format!("sends in term {term}, but has sent in term {highest_sent} before");
            self.report(cx, Invariant::TermMonotonic, problem);
        }
        if term > synced_term {
            let problem = format!("sends in term {term}, but its disk has only term {synced_term}");
            self.report(cx, Invariant::DurableFirst, problem);
        }
        match *message {
            MessageSummary::Vote(_) | MessageSummary::VoteInTransfer(_) => {
                self.check_own_vote_is_durable(cx, term);
                self.check_vote_once(cx, term, sender, sender);
            }
            MessageSummary::VoteReply(true) => {
                self.check_vote_is_durable(cx, term, to);
                self.check_vote_once(cx, term, sender, to);
            }
            MessageSummary::AppendReply {
                outcome: AppendOutcome::Accepted { match_index },
                ..
            }
            | MessageSummary::RoundReply {
                outcome: AppendOutcome::Accepted { match_index }, ..
            }
            | MessageSummary::SnapshotReply(match_index) => {
                self.check_acknowledgement(cx, term, match_index);
            }
            MessageSummary::RoundHeartbeat { round, .. } => self.on_round_sent(cx, round),
            _ => {}
        }
    }

    /// Checks that a candidate's vote for itself, if it has cast one, is on its disk.
    fn check_own_vote_is_durable(&mut self, cx: EventContext<'_>, term: Term) {
        let in_memory = cx.view.node(cx.node).map(NodeView::hard_state);
        if in_memory == Some(HardState { term, vote: Some(cx.node) }) {
            self.check_vote_is_durable(cx, term, cx.node);
        }
    }

    fn check_vote_is_durable(&mut self, cx: EventContext<'_>, term: Term, candidate: NodeId) {
        let synced = self.nodes[cx.node].disk.synced.hard_state;
        // Once a higher term is on disk, the node can never vote in this one again.
        let is_durable = synced.term > term || synced == HardState { term, vote: Some(candidate) };
        if !is_durable {
            let problem =
                format!("sends its vote for {candidate} in term {term} before it is on disk");
            self.report(cx, Invariant::DurableFirst, problem);
        }
    }

    /// Checks that the entries that a reply acknowledges are on the sender's disk.
    fn check_acknowledgement(&mut self, cx: EventContext<'_>, term: Term, match_index: Index) {
        let node = &self.nodes[cx.node];
        let mut last_on_disk = node.last_on_disk();
        if term != node.term {
            // The reply is from an earlier term, and the log in memory may have been truncated since. So also accept
            // entries that are still on disk.
            last_on_disk = last_on_disk.max(node.disk.synced.last);
        }
        if match_index > last_on_disk && !node.has_unobserved_entries {
            let on_disk = describe_prefix(last_on_disk);
            let problem = format!("acknowledges up to #{match_index}, but its disk has {on_disk}");
            self.report(cx, Invariant::DurableFirst, problem);
        }
    }

    fn check_vote_once(
        &mut self,
        cx: EventContext<'_>,
        term: Term,
        voter: NodeId,
        candidate: NodeId,
    ) {
        if let Err(earlier_candidate) = self.ballots.record_vote(term, voter, candidate) {
            let problem =
                format!("voted for both {earlier_candidate} and {candidate} in term {term}");
            self.report(cx, Invariant::VoteOnce, problem);
        }
    }

    /// Checks a candidate's vote for itself when it is counted. Other servers' votes are checked when they are sent.
    pub(super) fn on_vote_counted(&mut self, cx: EventContext<'_>, voter: NodeId, term: Term) {
        if voter == cx.node {
            self.check_own_vote_is_durable(cx, term);
            self.check_vote_once(cx, term, voter, voter);
        }
    }

    pub(super) fn on_elected(&mut self, cx: EventContext<'_>, term: Term, votes: NodeSet) {
        self.nodes[cx.node].led_term = Some(term);
        self.check_elected_by_quorum(cx, term, votes);
        if let Err(earlier_leader) = self.ballots.record_leader(term, cx.node) {
            let problem = format!("leads term {term}, but {earlier_leader} has led it before");
            self.report(cx, Invariant::ElectionSafety, problem);
        }
        self.check_leader_completeness(cx, term);
        let Some(leader) = cx.view.node(cx.node) else {
            return;
        };
        for peer in self.nodes.nodes().iter() {
            let match_index = leader.match_index(peer);
            if peer != cx.node && match_index > Index::ZERO {
                self.check_match_index(cx, peer, match_index);
            }
        }
    }

    /// Checks that the leader that a node follows was elected in that term.
    pub(super) fn on_follows(&mut self, cx: EventContext<'_>, leader: NodeId, term: Term) {
        if !self.ballots.may_have_led(term, leader) {
            let problem = format!("follows {leader} in term {term}, but {leader} never led it");
            self.report(cx, Invariant::FollowsElected, problem);
        }
    }

    fn check_elected_by_quorum(&mut self, cx: EventContext<'_>, term: Term, votes: NodeSet) {
        let members = self.nodes[cx.node].members();
        if let Some(needed) = unmet_majority(members, votes) {
            let problem =
                format!("leads term {term} with the votes of {votes}, but needs {needed}");
            self.report_kind(cx, Invariant::ElectedByQuorum, ViolationKind::TooFewVotes, problem);
        }
        let false_votes = self.ballots.did_not_vote_for(term, cx.node, votes);
        if let Some(voter) = false_votes.iter().next() {
            let problem =
                format!("leads term {term} with a vote from {voter}, which did not vote for it");
            self.report(cx, Invariant::ElectedByQuorum, problem);
        }
    }

    /// Checks Leader Completeness: a new leader has every entry committed in an earlier term. It may lack those of later
    /// terms, because a candidate can receive its last, delayed vote after a newer leader was elected.
    fn check_leader_completeness(&mut self, cx: EventContext<'_>, term: Term) {
        let index = self.committed_log.last_committed_before(term);
        let node = &self.nodes[cx.node];
        let log = node.log(cx.view);
        let hash = node.hash_at(index, log, self.known_hashes());
        let can_check = log.is_some() || hash.is_some();
        if can_check && hash != self.committed_hash(index) {
            let missing_index = self.first_difference(cx, index);
            let commit_term = self.committed_log.commit_term(missing_index);
            let lack = if missing_index <= node.last.index {
                format!("its #{missing_index} is not the one that")
            } else {
                format!("lacks #{missing_index}, which")
            };
            let problem =
                format!("leads term {term}, but {lack} was committed in term {commit_term}");
            self.report(cx, Invariant::LeaderCompleteness, problem);
        }
    }

    /// The first index, at most `through`, at which a node's log differs from the committed log.
    pub(super) fn first_difference(&self, cx: EventContext<'_>, through: Index) -> Index {
        let node = &self.nodes[cx.node];
        let last_equal = last_common_index(through, |index| {
            self.log_hash(node, index, cx.view) == self.committed_hash(index)
        });
        last_equal.next().min(through)
    }
}
