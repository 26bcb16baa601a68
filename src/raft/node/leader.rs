//! Log replication on the leader: appending commands, sending them and handling the replies (§5.3).
//!
//! [`super::rules`] makes the decisions, and [`super::progress`] tracks each follower. This file sends with pipelining, and
//! `unpipelined` without. Read `committing` next.

use super::effects::Effects;
use super::event::{AckIgnoreReason, Event, IfJoint, Implausible, MembersCause};
use super::progress::{CanSend, Progress};
use super::raft_node::{RaftNode, WaitsFor};
use super::read::Reads;
use super::role::RoleState;
use super::rules::replication::{self, AppendRejection};
use super::rules::{RuleName, commit, elections};
use super::settings::APPEND_BYTES_MAX;
use super::tally::Tally;
use super::transfer::Transfer;
use crate::raft::ids::{Index, NodeId, NodeMap, NodeSet, Term};
use crate::raft::log::{Entries, LogPosition, entry::NOOP, wire::MEMBERS};
use crate::raft::rng::SeededRng;
use crate::raft::transport::{AppendEntries, AppendEntriesReply, AppendOutcome, Message};

/// A leader's volatile state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Leadership {
    /// One per member and outgoing voter, including the leader, whose own `matchIndex` is its last durable index.
    pub(super) progress: NodeMap<Progress>,
    /// The votes that elected this leader.
    pub(super) election: Box<Tally>,
    /// Ticks since the last heartbeats, unless each follower has a timer of its own.
    pub(super) silent_ticks: u64,
    pub(super) transfer: Option<Transfer>,
    /// Whether it has sent `TimeoutNow` in this term.
    pub(super) has_handed_over: bool,
    /// `None` until the first read, or the first round for a lease.
    pub(super) reads: Option<Box<Reads>>,
    pub(super) batch: BatchCache,
}

/// A cache of the last slice of the log that was sent, because followers often need the same one.
#[derive(Clone, Debug, Default)]
pub(super) struct BatchCache {
    first: Index,
    /// The log's last index when the slice was taken.
    log_end: Index,
    entries: Entries,
}

/// A cache does not take part in comparisons.
impl PartialEq for BatchCache {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for BatchCache {}

impl RaftNode {
    /// Begins to lead the current term. `rule_off` names a disabled rule that would have prevented the win.
    pub(super) fn become_leader(&mut self, rule_off: Option<RuleName>, effects: &mut Effects) {
        self.truncate_on_election(effects);
        let last = self.log.last();
        let (initial_match, match_rule_off) =
            self.rules.judge(|rules| replication::match_at_election(rules, last.index));
        self.init_leadership(initial_match);

        let (begins_with_noop, noop_rule_off) =
            self.rules.judge(|rules| commit::begins_with_noop(rules, self.settings.noop));
        let event = Event::Leader {
            term: self.hard_state.term,
            votes: self.votes,
            needed: self.vote_tally().needed(),
            last,
            members: self.members().voters.len(),
            joint: self.vote_tally().joint(),
        };
        effects.emit_with(rule_off.or(match_rule_off).or(noop_rule_off), event);
        if begins_with_noop {
            self.append_and_replicate(&[NOOP], effects);
        } else {
            self.send_heartbeats(effects);
        }
    }

    /// Makes the node leader with these votes, without appending or sending anything. For runs that start from a preset
    /// state.
    #[cfg(feature = "sim")]
    pub(crate) fn become_preset_leader(&mut self, votes: NodeSet) {
        self.votes = votes;
        self.grant_count = votes.len();
        self.init_leadership(Index::ZERO);
    }

    /// Sets up a leader's volatile state, with each `nextIndex` just after its log.
    fn init_leadership(&mut self, initial_match: Index) {
        let last_index = self.log.last_index();
        let progress = NodeMap::new(self.replication_group(), |node| {
            let match_index =
                if node == self.id { self.saves.durable_index } else { initial_match };
            Progress::new(match_index, last_index)
        });
        let election = self.vote_tally();
        self.state = RoleState::Leader(Leadership {
            progress,
            election: Box::new(election),
            silent_ticks: 0,
            transfer: None,
            has_handed_over: false,
            reads: None,
            batch: BatchCache::default(),
        });
        self.leader = Some(self.id);
        self.timer = None;
    }

    /// Does nothing, unless `leader-keeps-its-log` is off: then a new leader deletes the entries after its commit index.
    fn truncate_on_election(&mut self, effects: &mut Effects) {
        let last = self.log.last_index();
        let (first_deleted, rule_off) =
            self.rules.judge(|rules| replication::cut_on_election(rules, self.commit_index, last));
        if let Some(from) = first_deleted {
            let deleted_term = self.log.term_at(from).unwrap_or_default();
            let event =
                Event::Truncated { from, last, mine: deleted_term, theirs: self.hard_state.term };
            effects.emit_with(rule_off, event);
            self.truncate_log(from, effects);
        }
    }

    pub(super) fn append_and_replicate(&mut self, payload: &[u8], effects: &mut Effects) -> Index {
        let index = self.append(payload, effects);
        self.replicate(index, effects);
        index
    }

    /// Appends an entry. The caller must then call [`Self::replicate`].
    pub(super) fn append(&mut self, payload: &[u8], effects: &mut Effects) -> Index {
        let term = self.hard_state.term;
        let index = self.log.append(term, payload);
        let is_config_entry = payload.first() == Some(&MEMBERS);
        let joint = IfJoint(if is_config_entry { self.joint_step(payload) } else { None });
        effects.emit(Event::Appended {
            first: index,
            last: index,
            term,
            noop: payload == [NOOP],
            joint,
        });
        if is_config_entry {
            let entry = Entries::single(index, term, payload);
            self.scan_for_config_entries(&entry, MembersCause::Appended, effects);
        }
        index
    }

    /// Saves the entries from `first` on, and sends them to every follower.
    pub(super) fn replicate(&mut self, first: Index, effects: &mut Effects) {
        let log_end = self.log.last_index();
        let entries = self.entries_from(first);
        // Usually there is a single entry; caching it saves slicing the log again.
        if first == log_end
            && let RoleState::Leader(leadership) = &mut self.state
        {
            leadership.batch = BatchCache { first, log_end, entries: entries.clone() };
        }
        self.save_entries(entries);
        for peer in self.peers().iter() {
            self.send_entries(peer, effects);
        }
        self.count_own_disk(effects);
    }

    /// Whether [`Self::tick_leader`] would have nothing to do in the next tick.
    pub(super) fn is_quiet_leader_tick(&self, leadership: &Leadership) -> bool {
        let silent_ticks = leadership.silent_ticks + 1;
        let is_heartbeat_due =
            elections::heartbeat_due(self.rules, silent_ticks, self.settings.heartbeat_ticks);
        !is_heartbeat_due
            && self.rules.is_pipelining()
            && !self.settings.checks_quorum()
            && leadership.transfer.is_none()
            && self.snapshot.is_none()
    }

    /// One tick of a leader's clock.
    pub(super) fn tick_leader(&mut self, rng: &mut SeededRng, effects: &mut Effects) {
        if self.settings.checks_quorum() {
            self.check_quorum(rng, effects);
            self.tick_lease();
        }
        // It may just have stepped down.
        let RoleState::Leader(leadership) = &self.state else {
            return;
        };
        if !self.rules.is_pipelining() {
            self.tick_follower_timers(effects);
        } else if elections::heartbeat_due(
            self.rules,
            leadership.silent_ticks,
            self.settings.heartbeat_ticks,
        ) {
            self.send_heartbeats(effects);
        }
        self.tick_transfer(effects);
        // Only a leader that has a snapshot can have one in flight.
        if self.snapshot.is_some()
            && let RoleState::Leader(leadership) = &mut self.state
        {
            leadership.progress.values_mut().for_each(Progress::tick_installing);
        }
    }

    /// Sends every follower a heartbeat.
    pub(super) fn send_heartbeats(&mut self, effects: &mut Effects) {
        let RoleState::Leader(leadership) = &mut self.state else {
            unreachable!("only a leader sends heartbeats");
        };
        leadership.silent_ticks = 0;
        if self.rules.is_pipelining() {
            self.send_bare_heartbeats_to_all(effects);
        } else {
            self.retry_or_send_heartbeats(self.peers(), effects);
        }
    }

    /// Sends every follower a heartbeat, and retries nothing.
    #[inline(always)]
    pub(super) fn send_bare_heartbeats_to_all(&mut self, effects: &mut Effects) {
        // Heartbeats measure how long a learner has been idle. Do not count heartbeats sent for reads, which can be
        // arbitrarily frequent.
        if !self.members().learners.is_empty() && !self.has_started_read() {
            self.count_heartbeat_to_learners();
        }
        self.send_bare_heartbeats(self.peers(), effects);
    }

    /// Sends each of `peers` a heartbeat.
    ///
    /// With pipelining, a heartbeat never carries entries, but its `prev` is the entry before `nextIndex`. This is how a lost
    /// append is detected: the follower lacks that entry, rejects the heartbeat, and is sent the entries again. There is no
    /// other retransmission timer.
    #[inline(always)]
    pub(super) fn send_heartbeats_to(&mut self, peers: NodeSet, effects: &mut Effects) {
        if self.rules.is_pipelining() {
            self.send_bare_heartbeats(peers, effects);
        } else {
            self.retry_or_send_heartbeats(peers, effects);
        }
    }

    #[inline(always)]
    fn send_bare_heartbeats(&mut self, peers: NodeSet, effects: &mut Effects) {
        effects.emit(Event::Heartbeat { term: self.hard_state.term });
        let round = self.round_for_heartbeats();
        for peer in peers.iter() {
            if self.needs_snapshot(peer) {
                self.send_snapshot(peer, effects);
                // A snapshot serves as a heartbeat, but it carries no read round.
                if round.is_none() {
                    continue;
                }
            }
            self.send_heartbeat(peer, round, effects);
        }
    }

    /// Sends one follower an append without entries, which carries the read round if there is one.
    #[inline(always)]
    pub(super) fn send_heartbeat(&self, peer: NodeId, round: Option<u64>, effects: &mut Effects) {
        let progress = self.progress(peer).expect("a leader tracks every member");
        let append = self.heartbeat_for(progress);
        let heartbeat = || match round {
            None => Message::AppendEntries(append),
            Some(round) => Message::RoundHeartbeat { append, round },
        };
        self.send_with(peer, heartbeat, WaitsFor::Nothing, effects);
    }

    #[inline(always)]
    pub(super) fn on_append_reply(
        &mut self,
        from: NodeId,
        reply: AppendEntriesReply,
        effects: &mut Effects,
    ) {
        if !self.is_leading() {
            let why = AckIgnoreReason::NotLeading;
            Self::ignore_append_reply(from, self.hard_state.term, why, effects);
            return;
        }
        match reply.outcome {
            AppendOutcome::Accepted { match_index } => {
                self.on_accepted(from, match_index, effects);
            }
            AppendOutcome::Refused { conflict_term, conflict_first } => {
                let rejection =
                    AppendRejection { prev: reply.prev_index, conflict_term, conflict_first };
                self.on_rejected(from, rejection, effects);
            }
        }
    }

    pub(super) fn ignore_append_reply(
        from: NodeId,
        term: Term,
        why: AckIgnoreReason,
        effects: &mut Effects,
    ) {
        effects.emit(Event::AckIgnored { from, term, why });
    }

    /// Handles a follower's acknowledgement that its log matches up to `ack_index`.
    pub(super) fn on_accepted(&mut self, from: NodeId, ack_index: Index, effects: &mut Effects) {
        let last_index = self.log.last_index();
        if ack_index > last_index {
            let why = Implausible::MatchBeyondLog { claimed: ack_index };
            effects.emit(Event::Implausible { from, why });
            return;
        }
        let rules = self.rules;
        let Some(progress) = self.progress_mut(from) else {
            let why = AckIgnoreReason::NoMember;
            Self::ignore_append_reply(from, self.hard_state.term, why, effects);
            return;
        };
        let old_match = progress.match_index;
        let (new_match, rule_off) =
            rules.judge(|rules| replication::match_after_ack(rules, old_match, ack_index));
        let may_send = if rules.is_pipelining() {
            progress.acknowledged(ack_index, new_match);
            true
        } else {
            let has_advanced = progress.acknowledged_unpipelined(ack_index, new_match);
            has_advanced && !progress.is_sending_through(last_index)
        };
        if new_match == old_match {
            let why = AckIgnoreReason::Known;
            Self::ignore_append_reply(from, self.hard_state.term, why, effects);
        } else {
            progress.idle_heartbeats = 0;
            let event = Event::MatchAdvanced { peer: from, from: old_match, to: new_match };
            effects.emit_with(rule_off, event);
            self.advance_commit(new_match, effects);
        }
        if may_send {
            self.send_entries(from, effects);
        }
        self.hand_over_if_ready(from, effects);
    }

    /// Handles a rejected append: sets the follower's `nextIndex` back, and tries again from there.
    fn on_rejected(&mut self, from: NodeId, rejection: AppendRejection, effects: &mut Effects) {
        let Some(progress) = self.progress(from) else {
            let why = AckIgnoreReason::NoMember;
            Self::ignore_append_reply(from, self.hard_state.term, why, effects);
            return;
        };
        if progress.installing().is_some() {
            self.on_rejected_while_installing(from, rejection.prev, effects);
            return;
        }
        let match_index = progress.match_index;
        let is_current = if self.rules.is_pipelining() {
            progress.is_news(rejection.prev)
        } else {
            let settings = self.settings;
            self.member_progress_mut(from).rejected_unpipelined(rejection, &settings)
        };
        let (should_back_off, rule_off) = self.rules.judge(|rules| {
            let contradicts_match = rejection.prev <= match_index;
            let may_distrust_match_index = replication::may_doubt(rules);
            let is_credible = !contradicts_match || may_distrust_match_index;
            is_credible && is_current
        });
        if !should_back_off {
            let why = AckIgnoreReason::Overtaken;
            let event = Event::AckIgnored { from, term: self.hard_state.term, why };
            effects.emit_with(rule_off, event);
            return;
        }
        let old_next = rejection.prev.next();
        let (new_next, rule_off) = self.rules.judge(|rules| {
            replication::back_off(rules, self.settings.backtrack, rejection, match_index, &self.log)
        });
        let conflict_term = rejection.conflict_term;
        let event = Event::BackedOff { peer: from, from: old_next, to: new_next, conflict_term };
        effects.emit_with(rule_off, event);
        self.member_progress_mut(from).back_off(new_next);
        // With `next-backs-off` off, the same append would only be rejected again.
        if new_next < old_next {
            self.send_entries(from, effects);
        }
    }

    /// Sends a follower the entries that it lacks, up to the limit on unanswered appends.
    #[inline(always)]
    fn send_entries(&mut self, peer: NodeId, effects: &mut Effects) {
        if let Some(progress) = self.progress(peer)
            && progress.next_index <= self.log.last_index()
        {
            self.send_missing_entries(peer, effects);
        }
    }

    /// The slow path of [`Self::send_entries`], for a follower whose next entry is in the log or in the snapshot.
    fn send_missing_entries(&mut self, peer: NodeId, effects: &mut Effects) {
        if !self.rules.is_pipelining() {
            self.send_from_next_index(peer, effects);
            return;
        }
        if self.needs_snapshot(peer) {
            self.send_snapshot(peer, effects);
            return;
        }
        let last_index = self.log.last_index();
        let inflight_max = self.settings.inflight_max;
        while let Some(progress) = self.progress_mut(peer)
            && progress.next_index <= last_index
        {
            let next_index = progress.next_index;
            let is_retry = progress.was_sent(next_index);
            match progress.try_send(inflight_max) {
                CanSend::Yes => {}
                CanSend::AwaitAnswer | CanSend::StillFull => return,
                CanSend::WindowFull => {
                    let unanswered = progress.unanswered();
                    effects.emit(Event::WindowFull { peer, unanswered, from: next_index });
                    return;
                }
            }
            if is_retry {
                if !replication::may_retry(self.rules) {
                    return;
                }
                effects.emit(Event::Retried { peer, from: next_index });
            }
            let entries = self.batch_from(next_index);
            let last_sent = entries.last_index().expect("a batch has at least one entry");
            self.member_progress_mut(peer).sent(last_sent);
            let append = self.build_append(next_index, entries);
            self.send_with(peer, || Message::AppendEntries(append), WaitsFor::Nothing, effects);
        }
    }

    /// The entries from `first` on that fit in one message.
    #[inline(always)]
    pub(super) fn batch_from(&mut self, first: Index) -> Entries {
        let log_end = self.log.last_index();
        let RoleState::Leader(Leadership { batch, .. }) = &mut self.state else {
            unreachable!("only a leader sends entries");
        };
        if batch.first != first || batch.log_end != log_end {
            let entries = self.log.slice(first, self.settings.batch_entries_max, APPEND_BYTES_MAX);
            *batch = BatchCache { first, log_end, entries };
        }
        batch.entries.clone()
    }

    /// Invalidates the cache after the log was truncated.
    pub(super) fn forget_batch(&mut self) {
        if let RoleState::Leader(leadership) = &mut self.state {
            leadership.batch = BatchCache::default();
        }
    }

    /// An append without entries. It names the entry before `nextIndex` or, while a snapshot is in flight, the snapshot's
    /// last entry.
    fn heartbeat_for(&self, progress: &Progress) -> AppendEntries {
        let mut heartbeat = self.build_append(progress.next_index, Entries::NONE);
        if let Some(snapshot_end) = progress.installing() {
            heartbeat.prev = snapshot_end;
        }
        heartbeat
    }

    pub(super) fn build_append(&self, next_index: Index, entries: Entries) -> AppendEntries {
        let index = next_index.prev();
        let prev = LogPosition { index, term: self.log.term_at(index).unwrap_or_default() };
        AppendEntries { prev, leader_commit: self.commit_index, entries }
    }

    /// A member's replication progress, if this node leads. The leader's own progress tracks its durable entries.
    pub fn progress(&self, member: NodeId) -> Option<&Progress> {
        let RoleState::Leader(leadership) = &self.state else {
            return None;
        };
        leadership.progress.get(member)
    }

    pub(super) fn progress_mut(&mut self, peer: NodeId) -> Option<&mut Progress> {
        let RoleState::Leader(leadership) = &mut self.state else {
            return None;
        };
        leadership.progress.get_mut(peer)
    }

    /// Like [`Self::progress_mut`], for a caller that knows that this node leads and that `member` is a member.
    pub(super) fn member_progress_mut(&mut self, member: NodeId) -> &mut Progress {
        self.progress_mut(member).expect("a leader tracks every member")
    }
}
