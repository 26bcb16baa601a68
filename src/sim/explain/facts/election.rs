//! Analyses an election: who can still win it, and whether its vote is split.

use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::raft::log::{Entry, HardState, LogPosition};
use crate::raft::node::rules::elections::is_up_to_date;
use crate::raft::node::{RaftNode, Role, RuleName, Tally};
use crate::raft::transport::{Envelope, Message, MessageKind};
use crate::sim::cluster::action::{Link, MessageAction, MessageChoice, MessageFilter, Pick};
use crate::sim::cluster::{Action, ClusterView, NodeView};

pub(crate) fn deliver_oldest(from: NodeId, to: NodeId) -> Action {
    let filter = MessageFilter { link: Link { from: Some(from), to: Some(to) }, kind: None };
    Action::Message(MessageChoice::On(filter), Pick::First, MessageAction::Deliver)
}

pub(crate) fn grants_vote(message: &Message) -> bool {
    matches!(message, Message::RequestVoteReply(reply) if reply.granted)
}

pub(in crate::sim::explain) fn is_about_to_ask(candidate: NodeView<'_>) -> bool {
    candidate.raft().is_some_and(RaftNode::is_about_to_ask)
}

/// The voters that a candidate will still ask, because they have not answered.
pub(crate) fn voters_to_ask_again(candidate: NodeView<'_>) -> NodeSet {
    candidate.raft().map_or(NodeSet::EMPTY, RaftNode::voters_to_ask_again)
}

/// An empty tally of a server's own voters.
fn empty_tally(view: ClusterView<'_>, node: NodeView<'_>) -> Tally {
    Tally::for_members(node.id(), node.members(), view.rules())
}

fn voters_for(view: ClusterView<'_>, candidate: NodeId, term: Term) -> NodeSet {
    let hard_state = HardState { term, vote: Some(candidate) };
    view.nodes().filter(|node| node.hard_state() == hard_state).map(NodeView::id).collect()
}

/// The election of the highest term, while it has a candidate and has had no leader.
#[derive(Clone, Copy)]
pub(crate) struct Election<'a> {
    view: ClusterView<'a>,
    pub(crate) term: Term,
}

impl<'a> Election<'a> {
    /// Returns the election in progress, if any. The caller takes `last_won_term` from the events, because crashes and
    /// lost disks can remove every sign of a leader from the servers.
    pub(crate) fn open(view: ClusterView<'a>, last_won_term: Term) -> Option<Self> {
        let term = view.nodes().map(|node| node.hard_state().term).max()?;
        let election = Self { view, term };
        // An entry from this term also proves that it had a leader. For preset logs, no event shows that.
        let has_entry = view.nodes().any(|node| node.log().last().term == term);
        let is_open = term > last_won_term && !has_entry && election.candidates().next().is_some();
        if is_open { Some(election) } else { None }
    }

    /// Whether a majority has voted, and yet no server can win, except with [`Self::absent_voters`].
    pub(crate) fn is_split(self) -> bool {
        let view = self.view;
        // With most other rules off, a server can win with votes that it should not have.
        let is_counting_sound = view.rules().off().all(|rule| rule == RuleName::RandomTimeouts);
        let voted = self.voted_on_disk();
        let has_majority_voted = |candidate| empty_tally(view, candidate).of(voted).is_enough();
        is_counting_sound
            && self.candidates().all(has_majority_voted)
            && !view.nodes().any(|node| self.can_win(node, self.out_of_reach(node)))
    }

    /// The voters that could still decide a split vote, if they restarted or were reconnected in time to be asked again.
    pub(in crate::sim::explain) fn absent_voters(self) -> NodeSet {
        let possible_winners = self.view.nodes().filter(|node| self.can_win(*node, NodeSet::EMPTY));
        possible_winners.flat_map(|node| self.out_of_reach(node).iter()).collect()
    }

    /// The undecided voters that a candidate keeps asking in vain, because they are down or cut off.
    fn out_of_reach(self, candidate: NodeView<'_>) -> NodeSet {
        let is_out_of_reach = |voter: &NodeId| {
            !self.view.node(*voter).is_some_and(NodeView::is_up)
                || self.view.network().is_cut(candidate.id(), *voter)
        };
        let undecided = voters_to_ask_again(candidate).difference(self.voted_on_disk());
        undecided.iter().filter(is_out_of_reach).collect()
    }

    fn candidates(self) -> impl Iterator<Item = NodeView<'a>> {
        self.view.nodes().filter(move |node| {
            node.role() == Some(Role::Candidate) && node.hard_state().term == self.term
        })
    }

    /// The servers whose vote is final. One that is not on disk yet can be lost in a crash, and given again.
    fn voted_on_disk(self) -> NodeSet {
        let has_voted = |node: &NodeView<'_>| {
            let HardState { term, vote } = node.durable_hard_state();
            term == self.term && vote.is_some()
        };
        self.view.nodes().filter(has_voted).map(NodeView::id).collect()
    }

    /// Whether a server has a majority, or may still get one without the votes of `absent`. Returns `true` if in doubt.
    fn can_win(self, node: NodeView<'_>, absent: NodeSet) -> bool {
        let id = node.id();
        let tally = empty_tally(self.view, node);
        let undecided = tally.voters().difference(self.voted_on_disk()).difference(absent);
        let mut votes = voters_for(self.view, id, self.term);
        if node.role() == Some(Role::Candidate) && node.hard_state().term == self.term {
            votes = votes.union(node.votes());
            // It may not have sent its requests yet, and then any undecided voter can still be asked.
            let to_ask =
                if node.durable_hard_state().term < self.term || node.messages_waiting() > 0 {
                    undecided
                } else {
                    undecided.intersection(voters_to_ask_again(node))
                };
            let may_grant = |voter: &NodeId| !self.must_refuse(*voter, node.log().last());
            votes = votes.union(to_ask.iter().filter(may_grant).collect());
        } else if node.durable_hard_state().term < self.term || node.messages_waiting() > 0 {
            // It may yet become a candidate, with a log that has grown by then.
            votes = votes.union(undecided);
        }
        // Any other undecided voter counts only while a request to it is in flight.
        let envelopes = self.view.messages_in_flight().map(|flight| &flight.envelope);
        for envelope in envelopes.filter(|envelope| envelope.term == self.term) {
            let Envelope { from, to, ref message, .. } = *envelope;
            match message {
                Message::RequestVote(request) | Message::RequestVoteInTransfer(request)
                    if from == id
                        && undecided.contains(to)
                        && !self.must_refuse(to, request.last) =>
                {
                    votes.insert(to);
                }
                _ if grants_vote(message) && to == id => {
                    votes.insert(from);
                }
                _ => {}
            }
        }
        tally.of(votes).is_enough()
    }

    /// Whether a voter's log is ahead of one that ends at `candidate_last`, and will stay so.
    fn must_refuse(self, voter: NodeId, candidate_last: LogPosition) -> bool {
        let Some(voter) = self.view.node(voter) else { return false };
        !is_up_to_date(self.view.rules(), candidate_last, voter.log().last())
            && self.keeps_last_entry(voter)
    }

    /// Whether neither a crash nor the leader of an earlier term can remove a voter's last entry.
    fn keeps_last_entry(self, voter: NodeView<'_>) -> bool {
        let last = voter.log().last();
        if voter.saves_pending() > 0 || voter.durable_index() < last.index {
            return false;
        }
        let earlier_terms = voter.durable_hard_state().term..self.term;
        let may_send_conflict = |node: NodeView<'_>| {
            let may_lead = matches!(node.role(), Some(Role::Leader | Role::Candidate));
            may_lead
                && earlier_terms.contains(&node.hard_state().term)
                && node.log().term_at(last.index) != Some(last.term)
        };
        let is_different = |entry: Entry<'_>| {
            voter.log().term_at(entry.index).is_some_and(|term| term != entry.term)
        };
        let has_conflict = |envelope: &Envelope| {
            let may_conflict = match &envelope.message {
                Message::AppendEntries(append) => append.entries.iter().any(is_different),
                message => message.kind() == MessageKind::Snapshot,
            };
            may_conflict && envelope.to == voter.id() && earlier_terms.contains(&envelope.term)
        };
        !self.view.nodes().any(may_send_conflict)
            && !self.view.messages_in_flight().any(|flight| has_conflict(&flight.envelope))
    }
}
