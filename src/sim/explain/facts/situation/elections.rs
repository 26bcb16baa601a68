//! The situations of a majority that has no leader: an election, its defeat, or the wait for a timeout.

use super::{Majority, Phase, Situation};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::HardState;
use crate::raft::node::{Role, Tally};
use crate::raft::transport::{Envelope, Message, MessageKind};
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::election::{grants_vote, is_about_to_ask, voters_to_ask_again};
use crate::sim::explain::facts::topics::Topic;
use std::cmp::Reverse;

impl<'a> Majority<'a, '_> {
    pub(super) fn without_leader(&self) -> Option<Situation<'a>> {
        // Candidates that never hear from the winner of their term stay candidates, although the election is over.
        let term = self.term();
        let is_open =
            |node: &NodeView<'_>| node.hard_state().term == term && term > self.facts.last_won_term;
        let candidates: Vec<_> = self.with_role(Role::Candidate).filter(is_open).collect();
        self.election(&candidates)
            .or_else(|| self.outdated_leader())
            .or_else(|| self.with_role(Role::PreCandidate).find_map(|node| self.prevote(node)))
            .or_else(|| self.defeat(&candidates))
            .or_else(|| self.minority_leader(None))
            .or_else(|| self.overtaken_election())
            .or_else(|| self.awaiting_timeout())
    }

    /// Describes an election whose requests or replies are still in flight, although some server is in a higher term.
    fn overtaken_election(&self) -> Option<Situation<'a>> {
        let term = self.with_role(Role::Candidate).map(|node| node.hard_state().term).max()?;
        let is_in_flight = self.envelopes().any(|it| {
            it.term == term
                && matches!(it.message.kind(), MessageKind::Vote | MessageKind::VoteReply)
        });
        if term <= self.facts.last_won_term || !is_in_flight {
            return None;
        }
        let is_in_term = |node: &NodeView<'_>| node.hard_state().term == term;
        let candidates: Vec<_> = self.with_role(Role::Candidate).filter(is_in_term).collect();
        match self.election(&candidates) {
            // The higher term may reach the candidate before it asks.
            Some(Situation::Candidate { phase: Phase::Starting | Phase::Retrying, .. }) => None,
            None => self.defeat(&candidates),
            election => election,
        }
    }

    /// Describes the candidates that can still win. Returns `None` if there are none.
    fn election(&self, candidates: &[NodeView<'a>]) -> Option<Situation<'a>> {
        let possible_winners = || candidates.iter().copied().filter(|node| self.may_win(*node));
        let contenders: Vec<_> =
            possible_winners().filter(|node| !self.will_be_refused(*node)).collect();
        let node = contenders.first().copied().or_else(|| possible_winners().next())?;
        let votes = self.facts.votes(node)?;
        if contenders.len() > 1 {
            let candidates = contenders.iter().map(|node| node.id()).collect();
            return Some(Situation::Rivals { candidates, voters: votes });
        }
        Some(Situation::Candidate { node, votes, phase: self.phase(node) })
    }

    fn phase(&self, candidate: NodeView<'a>) -> Phase {
        if is_about_to_ask(candidate) {
            return Phase::Starting;
        }
        if !self.asked_by(candidate).is_empty() {
            return Phase::Asking;
        }
        let has_granted =
            |voter: NodeView<'a>| self.replies(voter.id(), candidate).any(grants_vote);
        let voters = self.facts.servers_where(has_granted).difference(candidate.votes());
        if !voters.is_empty() {
            return Phase::Granted(voters);
        }
        let is_replying = |voter: NodeView<'a>| {
            self.replies(voter.id(), candidate)
                .chain(unsent_replies(voter, candidate))
                .next()
                .is_some()
        };
        let unanswered = voters_to_ask_again(candidate).intersection(self.servers);
        let replying =
            voters_to_ask_again(candidate).intersection(self.facts.servers_where(is_replying));
        if replying.is_empty() && !unanswered.is_empty() { Phase::Retrying } else { Phase::Waiting }
    }

    /// The servers to which a candidate's vote request is on its way.
    fn asked_by(&self, candidate: NodeView<'_>) -> NodeSet {
        let term = candidate.hard_state().term;
        // The requests are sent only once the new term is on disk.
        if candidate.durable_hard_state().term < term {
            return candidate.members().voters;
        }
        let requests = self.envelopes().filter(|it| it.message.kind() == MessageKind::Vote);
        requests.filter(|it| it.from == candidate.id() && it.term == term).map(|it| it.to).collect()
    }

    /// A voter's replies to a candidate that are in flight.
    fn replies(&self, voter: NodeId, candidate: NodeView<'a>) -> impl Iterator<Item = &'a Message> {
        let link = (voter, candidate.id(), candidate.hard_state().term);
        let on_link = self.envelopes().filter(move |it| (it.from, it.to, it.term) == link);
        on_link.map(|it| &it.message).filter(|message| message.kind() == MessageKind::VoteReply)
    }

    /// The votes that a candidate has, and those that may still reach it.
    fn possible_votes(&self, candidate: NodeView<'a>) -> Tally {
        let term = candidate.hard_state().term;
        let vote_for_it = HardState { term, vote: Some(candidate.id()) };
        let asked = self.asked_by(candidate);
        let asked_again = voters_to_ask_again(candidate);
        let supporters = self.facts.servers_where(|voter| {
            let id = voter.id();
            let on_disk = voter.durable_hard_state();
            // A vote that was already sent counts even if the voter has since entered a higher term.
            if candidate.votes().contains(id) || self.replies(id, candidate).any(grants_vote) {
                true
            } else if on_disk.term >= term && on_disk.vote.is_some() {
                let is_asked = asked.contains(id) || asked_again.contains(id);
                (is_asked && on_disk == vote_for_it)
                    || unsent_replies(voter, candidate).any(grants_vote)
            } else {
                asked.contains(id)
                    || voter.hard_state() == vote_for_it
                    || (asked_again.contains(id) && self.replies(id, candidate).next().is_none())
            }
        });
        self.facts.reach.tally(candidate.id()).of(supporters)
    }

    /// The servers whose votes a candidate can get only if they restart, or are reconnected, in time to be asked again.
    fn absent_voters(&self, candidate: NodeView<'a>) -> NodeSet {
        let outside = voters_to_ask_again(candidate).difference(self.servers);
        let possible = outside.intersection(self.possible_votes(candidate).counted());
        possible.iter().filter(|voter| !self.replies(*voter, candidate).any(grants_vote)).collect()
    }

    /// Whether a candidate may get a majority as things stand.
    fn may_win(&self, candidate: NodeView<'a>) -> bool {
        let votes = self.possible_votes(candidate);
        votes.of(votes.counted().difference(self.absent_voters(candidate))).is_enough()
    }

    /// Whether a candidate will lose once the refusals that are waiting for a disk sync are sent. It has not lost yet,
    /// because a crash could still discard those refusals.
    fn will_be_refused(&self, candidate: NodeView<'a>) -> bool {
        let asked = self.asked_by(candidate);
        let refusing = self.facts.servers_where(|voter| {
            let mut replies =
                self.replies(voter.id(), candidate).chain(unsent_replies(voter, candidate));
            let may_grant = candidate.votes().contains(voter.id())
                || asked.contains(voter.id())
                || replies.any(grants_vote);
            !may_grant && unsent_replies(voter, candidate).next().is_some()
        });
        let votes = self.possible_votes(candidate);
        let available = votes.counted().difference(self.absent_voters(candidate));
        !votes.of(available.difference(refusing)).is_enough()
    }

    /// Describes a pre-vote. Returns `None` if none of its requests or replies are in flight.
    fn prevote(&self, node: NodeView<'a>) -> Option<Situation<'a>> {
        let term = node.hard_state().term;
        let is_asking = self.envelopes().any(|it| {
            it.message.kind() == MessageKind::PreVote && it.from == node.id() && it.term == term
        });
        let is_reply = |it: &Envelope| matches!(it.message, Message::PreVoteReply(reply) if it.to == node.id() && reply.asked_term == term.next());
        if !is_asking && !self.envelopes().any(is_reply) {
            return None;
        }
        let phase = if is_asking { Phase::Asking } else { Phase::Waiting };
        Some(Situation::Candidate { node, votes: self.facts.votes(node)?, phase })
    }

    fn defeat(&self, candidates: &[NodeView<'a>]) -> Option<Situation<'a>> {
        let possible_winners =
            candidates.iter().filter(|node| self.possible_votes(**node).is_enough());
        Some(Situation::Defeat {
            absent: possible_winners.flat_map(|node| self.absent_voters(*node).iter()).collect(),
            term: candidates.first()?.hard_state().term,
            candidates: candidates.iter().map(|node| node.id()).collect(),
            needs_timeout: self.facts.needs_timeout(),
        })
    }

    pub(super) fn awaiting_timeout(&self) -> Option<Situation<'a>> {
        let rank = |node: &NodeView<'_>| {
            let latency = self.facts.round_trip(node.id()).map(|it| it.latency);
            (node.log().last().recency(), node.hard_state().term, Reverse((latency, node.id())))
        };
        // A vote restarts the voter's timer, even if it is granted for the second time.
        let may_get_vote = |node: NodeView<'_>| {
            !voters_to_ask_again(node).intersection(self.facts.reach.around(node.id())).is_empty()
        };
        let are_timers_undisturbed = self.facts.view.flight_count() == 0
            && self
                .facts
                .view
                .nodes()
                .all(|node| node.messages_waiting() == 0 && !may_get_vote(node));
        let is_voting = self.topics.iter().any(|(_, topic)| topic == Topic::Election);
        let best =
            self.nodes().filter(|node| node.role() != Some(Role::Learner)).max_by_key(rank)?;
        let favourite = (!is_voting && self.facts.would_win(best.id())).then(|| best.id());
        Some(Situation::NoLeader { favourite, are_timers_undisturbed })
    }
}

/// A voter's replies to a candidate that wait for the voter's disk.
fn unsent_replies<'a>(
    voter: NodeView<'a>,
    candidate: NodeView<'_>,
) -> impl Iterator<Item = &'a Message> + use<'a> {
    let receiver = (candidate.id(), candidate.hard_state().term);
    let to_candidate = voter.outbox().filter(move |it| (it.to, it.term) == receiver);
    to_candidate.map(|it| &it.message).filter(|message| message.kind() == MessageKind::VoteReply)
}
