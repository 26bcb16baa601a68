//! Message handling: the plausibility check, the check of terms, and dispatch to the roles.

use super::behaviour::Correction;
use super::effects::Effects;
use super::event::{
    AckIgnoreReason, Event, Implausible, PrevoteIgnoreReason, ReadIndexDenial, StepDown,
    VoteIgnoreReason,
};
use super::raft_node::RaftNode;
use super::read::{self, Asker};
use super::rules::elections::{self, TermCheckKind, TermVerdict, TimerCause};
use super::rules::membership;
use crate::raft::ids::{INDEX_MAX, Index, NODES_MAX, TERM_LEAP_MAX, Term};
use crate::raft::log::{HardState, LogPosition};
use crate::raft::rng::SeededRng;
use crate::raft::transport::{AppendEntries, Envelope, Message};

impl RaftNode {
    /// Handles a message, which need not be valid or trustworthy. `effects` must be empty.
    #[inline(always)]
    pub fn receive(&mut self, envelope: &Envelope, rng: &mut SeededRng, effects: &mut Effects) {
        let from = envelope.from;
        if let Err(why) = self.check_plausible(envelope) {
            effects.emit(Event::Implausible { from, why });
            return;
        }
        let (is_sender_allowed, rule_off) =
            self.rules.judge(|rules| membership::may_ask(rules, self.members(), from));
        if !is_sender_allowed {
            effects.emit_with(rule_off, Event::StrangerIgnored { from });
            return;
        }
        self.recent_peers.record(from);
        // Does nothing unless the rule `timer-reset-earned` is off.
        self.restart_timer_if_required(TimerCause::OtherMessage, rng);
        if self.settings.checks_quorum() {
            if envelope.term == self.hard_state.term
                && self.proves_sender_hears_leader(&envelope.message)
            {
                self.record_contact(from);
            }
            let is_ignored = self.try_ignore_vote_request(envelope, effects);
            if is_ignored {
                self.finish(effects);
                return;
            }
        }
        let verdict = if envelope.term == self.hard_state.term {
            TermVerdict::Current
        } else {
            self.on_other_term(envelope, rng, effects)
        };
        if matches!(verdict, TermVerdict::Current | TermVerdict::Adopt) {
            self.dispatch(envelope, rng, effects);
        }
        self.finish(effects);
    }

    /// Only a reply to an append or a snapshot is such proof (diss. 6.2). A pre-vote request, for example, is not.
    fn proves_sender_hears_leader(&self, message: &Message) -> bool {
        let is_append_reply = term_check_kind(message) == TermCheckKind::AppendReply;
        is_append_reply || !self.has_correction(Correction::OnlyRepliesAreContact)
    }

    /// Handles the term of a message from a different term: adopts a higher one, or rejects a lower one. The verdict says
    /// whether the message itself is still to be handled.
    fn on_other_term(
        &mut self,
        envelope: &Envelope,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) -> TermVerdict {
        let kind = term_check_kind(&envelope.message);
        let (verdict, rule_off) = self
            .rules
            .judge(|rules| elections::check_term(rules, kind, envelope.term, self.hard_state.term));
        effects.rule_off = effects.rule_off.or(rule_off);
        match verdict {
            TermVerdict::Ignore => Self::ignore_higher_term(envelope, effects),
            TermVerdict::Stale => self.on_stale_term(envelope, effects),
            TermVerdict::Adopt => self.adopt_term(envelope, rng, effects),
            TermVerdict::Current => {}
        }
        verdict
    }

    #[inline(always)]
    fn dispatch(&mut self, envelope: &Envelope, rng: &mut SeededRng, effects: &mut Effects) {
        let Envelope { from, term, .. } = *envelope;
        match &envelope.message {
            Message::RequestVote(request) | Message::RequestVoteInTransfer(request) => {
                self.on_request_vote(from, *request, rng, effects);
            }
            Message::RequestVoteReply(reply) => self.on_vote_reply(from, term, *reply, effects),
            Message::AppendEntries(append) => self.on_append_entries(from, append, rng, effects),
            Message::AppendEntriesReply(reply) => self.on_append_reply(from, *reply, effects),
            Message::TimeoutNow => self.on_timeout_now(from, rng, effects),
            Message::PreVote(request) => self.on_prevote(from, term, *request, effects),
            Message::RoundHeartbeat { append, round } => {
                let first_reply = effects.messages.len();
                self.on_append_entries(from, append, rng, effects);
                read::tag_replies_with_round(*round, first_reply, effects);
            }
            Message::RoundReply { reply, round } => {
                self.on_append_reply(from, *reply, effects);
                self.on_round_reply(from, *round, effects);
            }
            Message::PreVoteReply(reply) => self.on_prevote_reply(from, *reply, rng, effects),
            Message::InstallSnapshot(snapshot) => {
                self.on_install_snapshot(from, snapshot, rng, effects);
            }
            Message::InstallSnapshotReply { match_index } => {
                self.on_install_reply(from, *match_index, effects);
            }
            Message::ReadIndex { request } => {
                self.on_read_index(Asker { server: from, request: *request }, effects);
            }
            Message::ReadIndexReply { request, grant } => {
                self.on_read_index_reply(from, *request, *grant, effects);
            }
        }
    }

    /// Rejects a request from a lower term, and ignores a reply from one.
    fn on_stale_term(&mut self, envelope: &Envelope, effects: &mut Effects) {
        let Envelope { from, term, .. } = *envelope;
        match &envelope.message {
            Message::RequestVote(_) | Message::RequestVoteInTransfer(_) => {
                self.deny_stale_vote(from, term, effects);
            }
            Message::AppendEntries(append) | Message::RoundHeartbeat { append, .. } => {
                self.reject_stale_append(from, term, append.prev, effects);
            }
            Message::RequestVoteReply(_) => {
                effects.emit(Event::VoteIgnored { from, term, why: VoteIgnoreReason::OldTerm });
            }
            Message::InstallSnapshot(snapshot) => {
                self.reject_stale_snapshot(from, term, snapshot.last, effects);
            }
            Message::AppendEntriesReply(_)
            | Message::RoundReply { .. }
            | Message::InstallSnapshotReply { .. } => {
                Self::ignore_append_reply(from, term, AckIgnoreReason::OldTerm, effects);
            }
            Message::TimeoutNow => self.refuse_stale_transfer(from, term, effects),
            Message::ReadIndex { request } => {
                let why = ReadIndexDenial::StaleTerm { mine: self.hard_state.term, theirs: term };
                self.refuse_read_index(Asker { server: from, request: *request }, why, effects);
            }
            Message::ReadIndexReply { request, .. } => {
                effects.emit(Event::ReadIndexIgnored { from, request: *request });
            }
            Message::PreVote(_) | Message::PreVoteReply(_) => {
                unreachable!("`check_term` finds no term too old for a pre-vote");
            }
        }
    }

    /// Ignores a reply from a higher term. This happens only with `newer-term-steps-down` off.
    fn ignore_higher_term(envelope: &Envelope, effects: &mut Effects) {
        let Envelope { from, term, .. } = *envelope;
        match envelope.message {
            Message::RequestVoteReply(_) => {
                effects.emit(Event::VoteIgnored { from, term, why: VoteIgnoreReason::NewerTerm });
            }
            Message::PreVoteReply(_) => {
                let why = PrevoteIgnoreReason::NewerTerm;
                effects.emit(Event::PrevoteIgnored { from, term, why });
            }
            _ => Self::ignore_append_reply(from, term, AckIgnoreReason::NewerTerm, effects),
        }
    }

    /// Checks that a correct server could have sent this message.
    fn check_plausible(&self, envelope: &Envelope) -> Result<(), Implausible> {
        let Envelope { from, term, .. } = *envelope;
        if from == self.id || !(1..=NODES_MAX).contains(&from.0) {
            return Err(Implausible::NotAMember);
        }
        // Terms from 1 to `TERM_LEAP_MAX` are always plausible.
        if !(1..=TERM_LEAP_MAX).contains(&term.0) {
            // A server that is still in term 0 may take part in a pre-vote for term 1.
            let is_prevote =
                matches!(envelope.message, Message::PreVote(_) | Message::PreVoteReply(_));
            if term == Term::ZERO && !is_prevote {
                return Err(Implausible::TermZero);
            }
            // Adopting a huge term would leave hardly any terms for future elections.
            if !term.is_plausible_from(self.hard_state.term) {
                return Err(Implausible::TermLeap { theirs: term });
            }
        }
        // With a rule off, a leader's log can have any terms. Accept them, so that the user sees the consequences.
        if !self.rules.all_hold() {
            return Ok(());
        }
        let has_plausible_terms = match &envelope.message {
            Message::AppendEntries(append) | Message::RoundHeartbeat { append, .. } => {
                self.is_plausible_append(append, term)
            }
            Message::InstallSnapshot(snapshot) => self.is_plausible_snapshot(snapshot.last, term),
            _ => true,
        };
        if has_plausible_terms { Ok(()) } else { Err(Implausible::EntryTerms) }
    }

    fn is_plausible_append(&self, append: &AppendEntries, leader_term: Term) -> bool {
        if !has_ordered_terms(append, leader_term) {
            return false;
        }
        // Compacted entries are committed, so only a stale leader can conflict with them.
        if self.conflicts_with_snapshot(append) {
            let is_stale_leader = leader_term < self.hard_state.term;
            return is_stale_leader && self.has_correction(Correction::StaleAppendsAreRejected);
        }
        true
    }

    /// Whether an append has an entry with a different term where this node's snapshot ends.
    fn conflicts_with_snapshot(&self, append: &AppendEntries) -> bool {
        let base = self.log.base();
        if append.prev.index >= base.index {
            return false;
        }
        let entries = append.entries.starting_at(base.index);
        entries.first().is_some_and(|entry| entry.index == base.index && entry.term != base.term)
    }

    /// Whether a leader of `leader_term` can have a snapshot that ends at `last`.
    fn is_plausible_snapshot(&self, last: LogPosition, leader_term: Term) -> bool {
        let base = self.log.base();
        let is_index_valid = last.index > Index::ZERO && last.index.0 <= INDEX_MAX;
        let is_term_valid = last.term > Term::ZERO && last.term <= leader_term;
        // Terms never decrease along the committed log.
        let fits_own_snapshot = last.index <= base.index || last.term >= base.term;
        is_index_valid && is_term_valid && fits_own_snapshot
    }

    /// Moves to a higher term as a follower (§5.1).
    fn adopt_term(&mut self, envelope: &Envelope, rng: &mut SeededRng, effects: &mut Effects) {
        let old_term = self.hard_state.term;
        let (vote, rule_off) =
            self.rules.judge(|rules| elections::vote_in_new_term(rules, self.hard_state.vote));
        self.hard_state = HardState { term: envelope.term, vote };
        let event = Event::TermAdopted {
            from: old_term,
            to: envelope.term,
            by: envelope.from,
            kind: envelope.message.kind(),
        };
        effects.emit_with(rule_off.or_else(|| self.persistence_rule_off()), event);
        self.leader = None;
        self.become_follower(
            StepDown::NewerTerm { from: envelope.from, mine: old_term },
            rng,
            effects,
        );
    }
}

/// Whether terms never decrease from `prevLogTerm` through the entries to the leader's term, and no entry has term 0.
fn has_ordered_terms(append: &AppendEntries, leader_term: Term) -> bool {
    // Most messages are heartbeats, and most others have entries from a single term.
    if append.entries.is_empty() {
        return append.prev.term <= leader_term;
    }
    if let Some(term) = append.entries.only_term() {
        return term > Term::ZERO && append.prev.term <= term && term <= leader_term;
    }
    let mut previous_term = append.prev.term;
    for term in append.entries.term_runs() {
        if term == Term::ZERO || term < previous_term {
            return false;
        }
        previous_term = term;
    }
    previous_term <= leader_term
}

fn term_check_kind(message: &Message) -> TermCheckKind {
    match message {
        Message::RequestVote(_)
        | Message::RequestVoteInTransfer(_)
        | Message::TimeoutNow
        | Message::ReadIndex { .. }
        | Message::ReadIndexReply { .. } => TermCheckKind::VoteRequest,
        Message::RequestVoteReply(_) => TermCheckKind::VoteReply,
        Message::AppendEntries(_)
        | Message::RoundHeartbeat { .. }
        | Message::InstallSnapshot(_) => TermCheckKind::Append,
        Message::AppendEntriesReply(_)
        | Message::RoundReply { .. }
        | Message::InstallSnapshotReply { .. } => TermCheckKind::AppendReply,
        Message::PreVote(_) => TermCheckKind::PreVote,
        Message::PreVoteReply(_) => TermCheckKind::PreVoteReply,
    }
}
