//! Pre-vote (diss. 9.6) and leader stickiness (diss. 4.2.3).
//!
//! A server that is cut off would start one term after another, and its high term would depose a healthy leader when it
//! comes back. So it first asks who would vote for it. Granting a pre-vote changes no term or vote and needs no save. A
//! server that hears from a leader refuses. [`super::rules::prevote`] makes the decisions.

use super::effects::Effects;
use super::event::{CampaignCause, Event, PrevoteIgnoreReason};
use super::raft_node::{RaftNode, WaitsFor};
use super::role::RoleState;
use super::rules::elections::{self, TimerCause};
use super::rules::prevote::{self, LeaderContact, PrevoteFacts};
use crate::raft::ids::{NodeId, Term};
use crate::raft::rng::{Purpose, SeededRng};
use crate::raft::transport::{Envelope, Message, PreVote, PreVoteReply, RequestVote};

impl RaftNode {
    /// Starts a pre-vote if that is enabled, and otherwise an election.
    pub(super) fn seek_votes(
        &mut self,
        why: CampaignCause,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) {
        let (asks_first, rule_off) =
            self.rules.judge(|rules| prevote::asks_first(rules, self.settings.prevote));
        if asks_first {
            self.precampaign(why, rng, effects);
        } else {
            effects.rule_off = rule_off;
            self.campaign(why, rng, effects);
        }
    }

    /// How this node would decide if `candidate` asked for its vote now. The request is tried on a copy.
    pub(crate) fn would_reply_to(&self, candidate: &Self) -> Option<Event> {
        let request = candidate.next_request_to(self.id);
        let mut effects = Effects::default();
        // Any generator will do: it only draws the copy's next timeout.
        let mut rng = SeededRng::new(0, Purpose::Timers, 0, 0);
        self.clone().receive(&request, &mut rng, &mut effects);
        let mut events = effects.events.iter().map(|decision| decision.event);
        events.rfind(|event| {
            let (sender, _entry) = event.mentions();
            sender == Some(candidate.id)
        })
    }

    /// The request for a vote, or a pre-vote, that this node would send if its timer ran out now.
    fn next_request_to(&self, to: NodeId) -> Envelope {
        let last = self.log.last();
        let (term, message) = if prevote::asks_first(self.rules, self.settings.prevote) {
            (self.hard_state.term, Message::PreVote(PreVote { last }))
        } else {
            let term = elections::campaign_term(self.rules, self.hard_state.term);
            (term, Message::RequestVote(RequestVote { last }))
        };
        Envelope { from: self.id, to, term, message }
    }

    /// Asks the other voters about the next term, without changing the term or the vote.
    fn precampaign(&mut self, why: CampaignCause, rng: &mut SeededRng, effects: &mut Effects) {
        self.state = RoleState::PreCandidate;
        self.leader = None;
        self.clear_votes();
        self.restart_timer_if_required(TimerCause::Campaign, rng);
        let last = self.log.last();
        let term = self.proposed_term();
        effects.emit_with(self.timeout_rule_off(why), Event::Precampaign { term, why, last });
        for peer in self.other_voters() {
            let request = Message::PreVote(PreVote { last });
            self.send(peer, request, WaitsFor::TermAndVote, effects);
        }
        if self.counts_as_voter(self.id) {
            self.count_prevote(self.id, rng, effects);
        }
    }

    /// The term that a pre-candidate would begin.
    fn proposed_term(&self) -> Term {
        self.hard_state.term.next()
    }

    /// Handles a pre-vote request for the term after `sender_term`. It changes no state, whatever the answer.
    pub(super) fn on_prevote(
        &mut self,
        from: NodeId,
        sender_term: Term,
        request: PreVote,
        effects: &mut Effects,
    ) {
        let term = sender_term.next();
        let (mine, theirs) = (self.log.last(), request.last);
        let (verdict, rule_off) = self.rules.judge(|rules| {
            let (heard, promise) = (self.hears_leader(), self.promise_under(rules));
            let current = self.hard_state.term;
            prevote::agree(rules, PrevoteFacts { term, current, heard, promise, mine, theirs })
        });
        let event = match verdict {
            Ok(()) => Event::PrevoteGranted { to: from, term, mine, theirs },
            Err(why) => Event::PrevoteDenied { to: from, term, why },
        };
        effects.emit_with(rule_off, event);
        let reply = PreVoteReply { asked_term: term, granted: verdict.is_ok() };
        self.send(from, Message::PreVoteReply(reply), WaitsFor::TermAndVote, effects);
    }

    /// Handles the reply to a pre-vote request. Its sender may be in a lower term.
    pub(super) fn on_prevote_reply(
        &mut self,
        from: NodeId,
        reply: PreVoteReply,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) {
        let term = reply.asked_term;
        let proposed_term = self.proposed_term();
        if !matches!(self.state, RoleState::PreCandidate) {
            effects.emit(Event::PrevoteIgnored { from, term, why: PrevoteIgnoreReason::NotAsking });
        } else if term != proposed_term {
            let why = PrevoteIgnoreReason::OtherTerm { asks: proposed_term };
            effects.emit(Event::PrevoteIgnored { from, term, why });
        } else if reply.granted {
            self.count_prevote(from, rng, effects);
        } else {
            effects.emit(Event::PrevoteWithheld { from, term });
        }
    }

    /// Counts a pre-vote, and starts the election once there is a majority.
    fn count_prevote(&mut self, from: NodeId, rng: &mut SeededRng, effects: &mut Effects) {
        let term = self.proposed_term();
        if !self.counts_as_voter(from) {
            effects.emit(Event::PrevoteIgnored { from, term, why: PrevoteIgnoreReason::NoVote });
            return;
        }
        let (verdict, rule_off) =
            self.rules.judge(|rules| elections::count_vote(rules, self.votes, from));
        let Ok(votes) = verdict else {
            effects.emit(Event::PrevoteIgnored { from, term, why: PrevoteIgnoreReason::Repeated });
            return;
        };
        self.votes = votes;
        self.grant_count += 1;
        let tally = self.vote_tally();
        let (needed, joint) = (tally.needed(), tally.joint());
        let members = self.members().voters.len();
        effects.emit_with(
            rule_off,
            Event::PrevoteCounted { from, term, votes, needed, members, joint },
        );
        if self.has_enough_votes(self.rules) {
            self.campaign(CampaignCause::Prevote { votes, needed, joint }, rng, effects);
        }
    }

    /// The leader that this node considers active: itself, or the current term's leader if heard from within the
    /// minimum election timeout. `None` after a change of term or a restart, and while the node is seeking votes.
    pub fn hears_leader(&self) -> Option<LeaderContact> {
        match self.state {
            RoleState::Leader(_) => Some(LeaderContact { leader: self.id, ago: 0 }),
            RoleState::Follower { silent_ticks }
                if silent_ticks < self.settings.election_ticks_min() =>
            {
                self.leader.map(|leader| LeaderContact { leader, ago: silent_ticks })
            }
            _ => None,
        }
    }

    /// Ignores a vote request, including its term, if the node hears a leader or has made a promise
    /// (`leader-stickiness`), and returns whether it did. A leadership transfer uses a different message, which is never ignored.
    pub(super) fn try_ignore_vote_request(
        &self,
        envelope: &Envelope,
        effects: &mut Effects,
    ) -> bool {
        if !matches!(envelope.message, Message::RequestVote(_)) {
            return false;
        }
        let Envelope { from, term, .. } = *envelope;
        let (refusal, rule_off) = self.rules.judge(|rules| {
            let event = match self.hears_leader() {
                Some(heard) => Event::RequestIgnored { from, term, heard },
                None => Event::PromiseKept { from, term, promise: self.promise_under(rules)? },
            };
            prevote::ignores_requests(rules).then_some(event)
        });
        if let Some(event) = refusal {
            effects.emit(event);
        }
        effects.rule_off = rule_off;
        refusal.is_some()
    }
}
