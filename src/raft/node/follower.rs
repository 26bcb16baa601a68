//! Log replication on a follower: accepting a leader's entries, or rejecting them with a reason (§5.3).
//!
//! Only `splice` changes the log. [`super::rules::replication`] makes the decisions.

use super::effects::Effects;
use super::event::{AppendDenial, CommitCause, Event, MembersCause, StepDown};
use super::raft_node::{RaftNode, WaitsFor};
use super::role::RoleState;
use super::rules::elections::{self, TimerCause};
use super::rules::{RuleName, commit, replication};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::{Entries, LogPosition};
use crate::raft::rng::SeededRng;
use crate::raft::transport::{AppendEntries, AppendEntriesReply, AppendOutcome, Message};

impl RaftNode {
    /// Handles an append or a heartbeat from the leader of the current term.
    pub(super) fn on_append_entries(
        &mut self,
        from: NodeId,
        append: &AppendEntries,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) {
        let is_following = self.try_follow_leader(from, rng, effects);
        if !is_following {
            return;
        }
        let prev = append.prev;
        // Compacted entries are committed, so they match every leader's log.
        let is_in_snapshot = prev.index < self.log.base().index;
        let term_at_prev =
            if is_in_snapshot { Some(prev.term) } else { self.log.term_at(prev.index) };
        let last_index = self.log.last_index();
        let (verdict, rule_off) = self
            .rules
            .judge(|rules| replication::append_matches(rules, prev, term_at_prev, last_index));
        effects.rule_off = effects.rule_off.or(rule_off);
        // A change of the members can start or stop the election timer. Look for changes before the append as well as
        // after, because the append may delete the only configuration entry.
        let had_member_changes = self.membership.has_changes();
        match verdict {
            Ok(()) => self.accept_append(from, append, effects),
            Err(why) => self.reject_append(from, prev, why, effects),
        }
        if had_member_changes || (!append.entries.is_empty() && self.membership.has_changes()) {
            self.start_or_stop_timer(rng);
        }
    }

    /// Follows the leader of the current term. Returns `false` if this node stays leader or candidate, which can happen
    /// only with a rule off.
    #[inline(always)]
    pub(super) fn try_follow_leader(
        &mut self,
        leader: NodeId,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) -> bool {
        let (yields, rule_off) =
            self.rules.judge(|rules| elections::yields_to_leader(rules, self.state.role()));
        if !yields {
            let term = self.hard_state.term;
            effects.emit_with(rule_off, Event::AppendIgnored { from: leader, term });
            return false;
        }
        self.become_follower(StepDown::LeaderOfOwnTerm { leader }, rng, effects);
        let (vote, rule_off) =
            self.rules.judge(|rules| elections::vote_under_leader(rules, self.hard_state.vote));
        self.hard_state.vote = vote;
        let RoleState::Follower { silent_ticks } = &mut self.state else {
            unreachable!("it has just become a follower");
        };
        *silent_ticks = 0;
        self.make_promise(Some(leader));
        self.restart_timer_if_required(TimerCause::CurrentLeader, rng);
        if self.leader != Some(leader) {
            self.leader = Some(leader);
            effects.emit_with(rule_off, Event::Follows { leader, term: self.hard_state.term });
        }
        true
    }

    /// Carries out an append that has passed the consistency check, and acknowledges it.
    fn accept_append(&mut self, from: NodeId, append: &AppendEntries, effects: &mut Effects) {
        // The log is known to match the leader's up to the end of the append, and as far as the snapshot reaches.
        let append_end = append.entries.last_index().unwrap_or(append.prev.index);
        let checked_index = append_end.max(self.log.base().index);
        let splice_rule_off = if append.entries.is_empty() {
            None
        } else {
            self.splice(from, &append.entries, effects)
        };
        let last_index = self.log.last_index();

        let (commit_index, commit_rule_off) = self.rules.judge(|rules| {
            commit::commit_as_told(rules, append.leader_commit, checked_index, last_index)
        });
        self.commit_to(commit_index, CommitCause::Told { leader: from }, commit_rule_off, effects);

        let (match_index, ack_rule_off) = self
            .rules
            .judge(|rules| replication::acknowledged_through(rules, checked_index, last_index));
        let waits_for =
            self.acknowledge(from, match_index, splice_rule_off.or(ack_rule_off), effects);
        let outcome = AppendOutcome::Accepted { match_index };
        self.send_append_reply(from, append.prev.index, outcome, waits_for, effects);
    }

    /// Records that the log matches the leader's up to `match_index`, and returns what the reply must wait for.
    #[inline(always)]
    pub(super) fn acknowledge(
        &self,
        to: NodeId,
        match_index: Index,
        rule_off: Option<RuleName>,
        effects: &mut Effects,
    ) -> WaitsFor {
        let is_pending = self.saves.pending_for_entry(match_index).is_some();
        // The event names `ack-after-sync` only if there is a save that the reply would have waited for.
        let (_, sync_rule_off) =
            self.rules.judge(|rules| is_pending && replication::ack_waits_for_disk(rules));
        effects.emit_with(rule_off.or(sync_rule_off), Event::Acknowledged { to, match_index });
        if replication::ack_waits_for_disk(self.rules) {
            WaitsFor::EntriesThrough(match_index)
        } else {
            WaitsFor::Nothing
        }
    }

    /// Merges a leader's entries into the log. Returns the disabled rule, if any, that would have changed the result.
    fn splice(
        &mut self,
        from: NodeId,
        entries: &Entries,
        effects: &mut Effects,
    ) -> Option<RuleName> {
        let first_arriving = entries.first_index()?;
        let last_arriving = entries.last_index()?;
        let last_index = self.log.last_index();
        let comparison = self.log.compare(entries);
        let (splice, rule_off) = self
            .rules
            .judge(|rules| replication::splice(rules, comparison, last_index, last_arriving));
        if comparison.held_through >= first_arriving && splice.write_from.is_none() {
            let event =
                Event::AlreadyHeld { first: first_arriving, last: comparison.held_through, from };
            effects.emit_with(rule_off, event);
        }
        // With `conflict-removes-suffix` off, the old entries beyond the new ones are put back afterwards.
        let tail =
            if splice.keep_tail { self.entries_from(last_arriving.next()) } else { Entries::NONE };
        if let Some(first_deleted) = splice.cut_from {
            let my_term = self.log.term_at(first_deleted).unwrap_or_default();
            let their_term =
                entries.starting_at(first_deleted).first().map_or(my_term, |entry| entry.term);
            let event = Event::Truncated {
                from: first_deleted,
                last: last_index,
                mine: my_term,
                theirs: their_term,
            };
            effects.emit_with(rule_off, event);
            self.truncate_log(first_deleted, effects);
        }
        if let Some(first_new) = splice.write_from {
            let new_entries = entries.starting_at(first_new);
            self.log.extend(&new_entries);
            if !tail.is_empty() {
                self.log.extend(&tail);
            }
            let event = Event::Taken { first: first_new, last: last_arriving, from };
            effects.emit_with(rule_off, event);
            self.scan_for_config_entries(&new_entries, MembersCause::Received, effects);
            if tail.is_empty() {
                self.save_entries(new_entries);
            } else {
                self.scan_for_config_entries(&tail, MembersCause::Received, effects);
                self.save_entries(self.entries_from(first_new));
            }
        }
        rule_off
    }

    /// Rejects an append that has failed the consistency check. The reply says where the leader should try next.
    fn reject_append(
        &mut self,
        from: NodeId,
        prev: LogPosition,
        why: AppendDenial,
        effects: &mut Effects,
    ) {
        effects.emit(Event::AppendRefused { from, prev, why });
        let hint = replication::refusal_hint(&self.log, prev.index);
        self.send_append_reply(from, prev.index, hint, WaitsFor::TermAndVote, effects);
    }

    /// Rejects an append from a lower term. The reply carries the current term.
    pub(super) fn reject_stale_append(
        &mut self,
        from: NodeId,
        stale_term: Term,
        prev: LogPosition,
        effects: &mut Effects,
    ) {
        let why = AppendDenial::StaleTerm { theirs: stale_term, mine: self.hard_state.term };
        effects.emit(Event::AppendRefused { from, prev, why });
        // Every rejection carries a hint. This one says only where the log ends.
        let conflict_first = self.log.last_index().next();
        let outcome = AppendOutcome::Refused { conflict_term: Term::ZERO, conflict_first };
        self.send_append_reply(from, prev.index, outcome, WaitsFor::TermAndVote, effects);
    }

    #[inline(always)]
    fn send_append_reply(
        &self,
        to: NodeId,
        prev_index: Index,
        outcome: AppendOutcome,
        waits_for: WaitsFor,
        effects: &mut Effects,
    ) {
        let reply = || Message::AppendEntriesReply(AppendEntriesReply { prev_index, outcome });
        self.send_with(to, reply, waits_for, effects);
    }
}
