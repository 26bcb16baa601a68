//! Leader election, for candidates and voters: requesting, granting and counting votes (§5.2, §5.4.1).
//!
//! [`super::rules::elections`] makes the decisions; this module carries them out. Read [`super::leader`] next.

use super::behaviour::Correction;
use super::effects::Effects;
use super::event::{CampaignCause, Event, VoteDenial, VoteIgnoreReason};
use super::raft_node::{RaftNode, WaitsFor};
use super::role::RoleState;
use super::rules::elections::{self, TimerCause, VoteFacts};
use super::rules::{RuleName, Rules};
use crate::raft::ids::{NodeId, NodeSet, Term};
use crate::raft::log::HardState;
use crate::raft::rng::SeededRng;
use crate::raft::transport::{Message, RequestVote, RequestVoteReply};

/// The state that a candidate needs to retry unanswered vote requests. With pipelining there are no retries: if too few
/// voters reply, the next election asks again.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Candidacy {
    /// The servers that have refused their vote.
    pub(super) refusals: NodeSet,
    /// Ticks since the vote requests were last sent.
    pub(super) waiting_ticks: u64,
    /// Whether voters must answer even if they hear from a leader, as in a leadership transfer.
    pub(super) must_override_leader: bool,
    /// False only for a candidate in a preset state, until its first tick.
    pub(super) has_asked: bool,
}

impl Candidacy {
    /// Whether the candidate will send more requests in this term. With pipelining, it asks only once.
    pub(super) fn will_ask(self, rules: Rules) -> bool {
        !self.has_asked || !rules.is_pipelining()
    }
}

impl RaftNode {
    /// Starts a new term, votes for itself and requests the other votes. Like any vote, the candidate's own vote counts
    /// only once it is on disk: see [`Self::count_own_vote`].
    pub(super) fn campaign(
        &mut self,
        why: CampaignCause,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) {
        let (term, term_rule_off) =
            self.rules.judge(|rules| elections::campaign_term(rules, self.hard_state.term));
        // The term stays the same only with a rule off.
        let old_vote = if term == self.hard_state.term {
            self.hard_state.vote
        } else {
            elections::vote_in_new_term(self.rules, self.hard_state.vote)
        };
        let (vote, vote_rule_off) =
            self.rules.judge(|rules| elections::vote_of_candidate(rules, self.id, old_vote));
        self.hard_state = HardState { term, vote };
        // Under check-quorum, a server that hears the leader would ignore an ordinary vote request.
        let must_override_leader =
            self.settings.checks_quorum() && matches!(why, CampaignCause::Transfer { .. });
        let candidacy = Candidacy {
            refusals: NodeSet::EMPTY,
            waiting_ticks: 0,
            must_override_leader,
            has_asked: true,
        };
        self.state = RoleState::Candidate(candidacy);
        self.leader = None;
        self.clear_votes();
        self.restart_timer_if_required(TimerCause::Campaign, rng);

        let last = self.log.last();
        let rule_off = term_rule_off
            .or_else(|| self.timeout_rule_off(why))
            .or_else(|| self.persistence_rule_off());
        effects.emit_with(rule_off, Event::Campaign { term, why, last });
        let own_vote = Event::VoteGranted { to: self.id, term, mine: last, theirs: last };
        effects.emit_with(vote_rule_off, own_vote);

        self.request_votes(candidacy, effects);
    }

    /// Makes the node a candidate that has only its own vote, and asks for the others at its first tick. For runs that
    /// start from a preset state.
    #[cfg(feature = "sim")]
    pub(crate) fn become_preset_candidate(&mut self) {
        self.state = RoleState::Candidate(Candidacy {
            refusals: NodeSet::EMPTY,
            waiting_ticks: 0,
            must_override_leader: false,
            has_asked: false,
        });
        self.votes.insert(self.id);
        self.grant_count = 1;
    }

    /// One tick of a candidate's clock. Without pipelining, it repeats its requests after each heartbeat interval (§5.1).
    pub(super) fn tick_candidate(&mut self, effects: &mut Effects) {
        let RoleState::Candidate(mut candidacy) = self.state else {
            return;
        };
        let waits_for_disk = self.pending_hard_state_save().is_some();
        if waits_for_disk || !candidacy.will_ask(self.rules) {
            return;
        }
        candidacy.waiting_ticks += 1;
        if !candidacy.has_asked || candidacy.waiting_ticks >= self.settings.heartbeat_ticks {
            candidacy = Candidacy { waiting_ticks: 0, has_asked: true, ..candidacy };
            self.request_votes(candidacy, effects);
        }
        self.state = RoleState::Candidate(candidacy);
    }

    pub(super) fn voters_yet_to_reply(&self, candidacy: Candidacy) -> NodeSet {
        let answered = self.votes.union(candidacy.refusals);
        self.other_voters().filter(|voter| !answered.contains(*voter)).collect()
    }

    /// Asks every voter that has not answered.
    fn request_votes(&self, candidacy: Candidacy, effects: &mut Effects) {
        let last = self.log.last();
        for peer in self.voters_yet_to_reply(candidacy).iter() {
            let request = if candidacy.must_override_leader {
                Message::RequestVoteInTransfer(RequestVote { last })
            } else {
                Message::RequestVote(RequestVote { last })
            };
            self.send(peer, request, WaitsFor::TermAndVote, effects);
        }
    }

    #[inline(always)]
    pub(super) fn clear_votes(&mut self) {
        self.votes = NodeSet::EMPTY;
        self.grant_count = 0;
    }

    /// Handles a vote request from the current term.
    pub(super) fn on_request_vote(
        &mut self,
        from: NodeId,
        request: RequestVote,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) {
        let HardState { term, vote } = self.hard_state;
        let facts =
            VoteFacts { candidate: from, vote, mine: self.log.last(), theirs: request.last };
        let (verdict, rule_off) = self.rules.judge(|rules| elections::grant_vote(rules, facts));
        match verdict {
            Ok(()) => {
                self.hard_state.vote = Some(from);
                self.restart_timer_if_required(TimerCause::VoteGranted, rng);
                let event =
                    Event::VoteGranted { to: from, term, mine: facts.mine, theirs: facts.theirs };
                effects.emit_with(rule_off.or_else(|| self.persistence_rule_off()), event);
            }
            Err(why) => {
                effects.emit_with(rule_off, Event::VoteDenied { to: from, term, why });
            }
        }
        self.send_vote_reply(from, RequestVoteReply { granted: verdict.is_ok() }, effects);
    }

    /// Denies a request from a lower term. The reply carries the current term.
    pub(super) fn deny_stale_vote(
        &mut self,
        from: NodeId,
        stale_term: Term,
        effects: &mut Effects,
    ) {
        let why = VoteDenial::StaleTerm { theirs: stale_term };
        effects.emit(Event::VoteDenied { to: from, term: self.hard_state.term, why });
        self.send_vote_reply(from, RequestVoteReply { granted: false }, effects);
    }

    fn send_vote_reply(&self, to: NodeId, reply: RequestVoteReply, effects: &mut Effects) {
        self.send(to, Message::RequestVoteReply(reply), WaitsFor::TermAndVote, effects);
    }

    /// If the current term or vote is not saved because a rule is off, returns that rule.
    pub(super) fn persistence_rule_off(&self) -> Option<RuleName> {
        let (_, rule_off) = self.rules.judge(|rules| {
            elections::hard_state_to_save(rules, self.hard_state, self.saves.written)
        });
        rule_off
    }

    /// Returns `random-timeouts` if that rule is off and would have randomised the timeout that began this election.
    pub(super) fn timeout_rule_off(&self, why: CampaignCause) -> Option<RuleName> {
        let should_be_random =
            matches!(why, CampaignCause::Timeout { .. }) && self.forced_timeout.is_none();
        if should_be_random && !self.rules.is_on(RuleName::RandomTimeouts) {
            Some(RuleName::RandomTimeouts)
        } else {
            None
        }
    }

    pub(super) fn on_vote_reply(
        &mut self,
        from: NodeId,
        term: Term,
        reply: RequestVoteReply,
        effects: &mut Effects,
    ) {
        if matches!(self.state, RoleState::Follower { .. } | RoleState::PreCandidate) {
            effects.emit(Event::VoteIgnored { from, term, why: VoteIgnoreReason::NotCampaigning });
        } else if reply.granted {
            self.count_vote(from, effects);
        } else {
            if let RoleState::Candidate(candidacy) = &mut self.state {
                candidacy.refusals.insert(from);
            }
            effects.emit(Event::VoteWithheld { from, term });
        }
    }

    pub(super) fn waits_for_own_vote(&self) -> bool {
        matches!(self.state, RoleState::Candidate(_)) && !self.votes.contains(self.id)
    }

    /// Counts a candidate's own vote, once its term and vote are durable.
    pub(super) fn count_own_vote(&mut self, effects: &mut Effects) {
        if self.waits_for_own_vote()
            && self.counts_as_voter(self.id)
            && self.pending_hard_state_save().is_none()
        {
            self.count_vote(self.id, effects);
        }
    }

    /// Counts a vote in the current election, or a late vote in an election that is already won.
    fn count_vote(&mut self, from: NodeId, effects: &mut Effects) {
        let term = self.hard_state.term;
        // A late vote is counted against the voters of its election, even if they have changed since.
        let is_late_vote =
            self.is_leading() && self.has_correction(Correction::ElectionKeepsItsVoters);
        let election = if is_late_vote { self.vote_tally() } else { self.tally(self.votes) };
        let voters = if is_late_vote { election.voters() } else { self.members().voters };
        let is_voter =
            if is_late_vote { voters.contains(from) } else { self.counts_as_voter(from) };
        if !is_voter {
            effects.emit(Event::VoteIgnored { from, term, why: VoteIgnoreReason::NoVote });
            return;
        }
        let (verdict, rule_off) =
            self.rules.judge(|rules| elections::count_vote(rules, self.votes, from));
        match verdict {
            Err(why) => effects.emit(Event::VoteIgnored { from, term, why }),
            Ok(votes) => {
                self.votes = votes;
                self.grant_count += 1;
                let tally = election.of(votes);
                // Under joint consensus, the number of votes that a win took depends on who gave them.
                let needed = if is_late_vote { election.needed() } else { tally.needed() };
                let (members, joint) = (voters.len(), tally.joint());
                let event = Event::VoteCounted { from, term, votes, needed, members, joint };
                effects.emit_with(rule_off, event);
                if matches!(self.state, RoleState::Candidate(_)) {
                    self.lead_if_elected(effects);
                }
            }
        }
    }

    fn lead_if_elected(&mut self, effects: &mut Effects) {
        let (has_won, mut rule_off) = self.rules.judge(|rules| self.has_enough_votes(rules));
        if !has_won {
            return;
        }
        // If the distinct voters alone are too few, the win is due to `votes-counted-once` being off.
        if rule_off.is_none() && !self.is_enough_with_grants(self.rules, self.votes.len()) {
            rule_off = Some(RuleName::VotesCountedOnce);
        }
        self.become_leader(rule_off, effects);
    }

    /// Whether the votes, or the pre-votes, are enough under `rules`.
    pub(super) fn has_enough_votes(&self, rules: Rules) -> bool {
        self.is_enough_with_grants(rules, self.grant_count)
    }

    fn is_enough_with_grants(&self, rules: Rules, grant_count: usize) -> bool {
        let tally = self.tally_under(rules, self.votes);
        // Repeated votes and votes of non-voters. There are none unless a rule is or was off.
        let invalid_grants = grant_count - tally.counted().len();
        tally.is_enough_with(invalid_grants)
    }
}
