//! Log compaction (§7, diss. 5): taking, sending and installing snapshots.
//!
//! A server may replace its applied entries with a snapshot of the state that they produced. A follower that still
//! needs those entries is sent the snapshot. [`super::rules::snapshots`] makes the decisions, and only
//! [`crate::raft::server`] looks at the store inside.
//!
//! With pipelining, heartbeats continue, and the follower rejects them until the snapshot arrives. If it still rejects
//! them after an election timeout, the leader resends the snapshot. Without pipelining, the snapshot is retried like
//! any RPC.

use super::behaviour::Correction;
use super::effects::Effects;
use super::event::{AckIgnoreReason, CommitCause, Event, SnapshotCause, SnapshotIgnoreReason};
use super::raft_node::{RaftNode, WaitsFor};
use super::rules::snapshots::{self, SnapshotFacts, SnapshotVerdict};
use super::rules::{RuleName, replication};
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::{Entries, LogPosition, RaftLog};
use crate::raft::rng::SeededRng;
use crate::raft::snapshot::Snapshot;
use crate::raft::transport::Message;
use std::sync::Arc;

impl RaftNode {
    /// The latest snapshot that the node took or installed. The log starts after that snapshot.
    pub fn snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.snapshot.as_ref()
    }

    /// The position of the entry at `index`, if a new snapshot may end there. The entry must be applied and lie after
    /// the last snapshot. The configuration at `index` must also be known, which it may not be on a newly added server.
    pub fn snapshot_position(&self, index: Index) -> Option<LogPosition> {
        if index <= self.log.base().index || index > self.applied_index {
            return None;
        }
        if self.members_at(index).voters.is_empty() {
            return None;
        }
        Some(LogPosition { index, term: self.log.term_at(index)? })
    }

    /// The last entry of the snapshot that is due, if any: see [`super::NodeSettings::snapshot_entries`].
    pub fn snapshot_due(&self) -> Option<LogPosition> {
        let entries_to_keep = self.settings.snapshot_entries?;
        let applied_entries = self.applied_index.above(self.log.base().index);
        let has_twice_as_many = applied_entries / 2 >= entries_to_keep;
        if !has_twice_as_many {
            return None;
        }
        self.snapshot_position(Index(self.applied_index.0.saturating_sub(entries_to_keep)))
    }

    /// Replaces applied entries with their snapshot: see [`Self::snapshot_position`]. `rule_off` names a disabled rule
    /// that would have made the snapshot complete.
    pub fn compact(
        &mut self,
        snapshot: Snapshot,
        rule_off: Option<RuleName>,
        effects: &mut Effects,
    ) {
        let last = snapshot.last;
        effects.emit_with(rule_off, Event::Compacted { first: self.log.first_index(), last });
        self.log.compact_through(last);
        self.membership.compact(last.index, snapshot.members);
        let snapshot = Arc::new(snapshot);
        self.saves.snapshot = Some(Arc::clone(&snapshot));
        self.snapshot = Some(snapshot);
        self.finish(effects);
    }

    /// Whether a follower's next entry has been compacted, and no snapshot is in flight to it.
    pub(super) fn needs_snapshot(&self, peer: NodeId) -> bool {
        let snapshot_index = self.log.base().index;
        snapshot_index > Index::ZERO
            && self.progress(peer).is_some_and(|progress| {
                progress.next_index <= snapshot_index && progress.installing().is_none()
            })
    }

    /// Sends a follower the latest snapshot. Later entries follow once it has arrived.
    pub(super) fn send_snapshot(&mut self, peer: NodeId, effects: &mut Effects) {
        let Some(snapshot) = self.snapshot.clone() else {
            return;
        };
        let last = snapshot.last;
        let is_pipelining = self.rules.is_pipelining();
        let progress = self.member_progress_mut(peer);
        let is_retry = progress.installing().is_some();
        effects.emit(Event::SnapshotSent {
            peer,
            next: progress.next_index,
            last,
            again: is_retry,
        });
        progress.begin_installing(last, is_pipelining);
        self.send(peer, Message::InstallSnapshot(snapshot), WaitsFor::Nothing, effects);
    }

    /// Handles a rejection from a follower whose snapshot is still in flight, or was lost.
    pub(super) fn on_rejected_while_installing(
        &mut self,
        from: NodeId,
        prev: Index,
        effects: &mut Effects,
    ) {
        let timeout = self.settings.election_ticks_min();
        let is_lost = self.rules.is_pipelining()
            && self.progress(from).is_some_and(|progress| {
                let is_about_snapshot =
                    progress.installing().is_some_and(|last| last.index == prev);
                is_about_snapshot && progress.installing_ticks() >= timeout
            });
        let (should_resend, rule_off) =
            self.rules.judge(|rules| is_lost && replication::may_retry(rules));
        if should_resend {
            self.send_snapshot(from, effects);
        } else {
            let why = AckIgnoreReason::Installing;
            let event = Event::AckIgnored { from, term: self.hard_state.term, why };
            effects.emit_with(rule_off, event);
        }
    }

    /// Handles a snapshot from the leader of the current term.
    pub(super) fn on_install_snapshot(
        &mut self,
        from: NodeId,
        snapshot: &Arc<Snapshot>,
        rng: &mut SeededRng,
        effects: &mut Effects,
    ) {
        let is_following = self.try_follow_leader(from, rng, effects);
        if !is_following {
            return;
        }
        let last = snapshot.last;
        let facts = SnapshotFacts {
            last,
            commit: self.commit_index,
            term_there: self.log.term_at(last.index),
        };
        let (verdict, rule_off) = self.rules.judge(|rules| snapshots::receive(rules, facts));
        match verdict {
            SnapshotVerdict::Older => {
                let why = SnapshotIgnoreReason::Older { commit: self.commit_index };
                effects.emit_with(rule_off, Event::SnapshotIgnored { from, last, why });
            }
            SnapshotVerdict::Held => {
                let why = SnapshotIgnoreReason::Held;
                effects.emit_with(rule_off, Event::SnapshotIgnored { from, last, why });
                self.commit_to(last.index, CommitCause::Told { leader: from }, None, effects);
            }
            SnapshotVerdict::Install { keeps_rest } => {
                let why = snapshot_cause(facts, self.log.last_index());
                effects.emit_with(rule_off, Event::Installed { from, last, why });
                self.install(snapshot, keeps_rest, effects);
                self.start_or_stop_timer(rng);
                effects.installed = Some(Arc::clone(snapshot));
            }
        }
        let match_index = last.index;
        let waits_for = self.acknowledge(from, match_index, None, effects);
        self.send(from, Message::InstallSnapshotReply { match_index }, waits_for, effects);
    }

    /// Replaces the log with a snapshot. `keeps_rest`, which is set only with a rule off, keeps the later entries.
    fn install(&mut self, snapshot: &Arc<Snapshot>, keeps_rest: bool, effects: &mut Effects) {
        let last = snapshot.last;
        // With a rule off, a snapshot can replace a log that matches it. Recovery would then bring back the later
        // entries, so first truncate the log on disk at the snapshot's last entry.
        let must_truncate_disk = self.has_correction(Correction::DiskFollowsSnapshot)
            && self.log.term_at(last.index) == Some(last.term)
            && self.log.last_index() > last.index;
        if must_truncate_disk {
            self.saves.entry_before_snapshot = self.log.slice(last.index, 1, usize::MAX);
        }
        let rest = if keeps_rest { self.entries_from(last.index.next()) } else { Entries::NONE };
        effects.removed = self.entries_from(self.commit_index.next());
        self.log = RaftLog::starting_after(last);
        self.log.extend(&rest);
        // The old log is gone, so none of its entries count as durable.
        self.saves.truncate(Index::FIRST);
        self.saves.snapshot = Some(Arc::clone(snapshot));
        self.save_entries(rest);
        self.snapshot = Some(Arc::clone(snapshot));
        self.commit_index = last.index;
        self.applied_index = last.index;
        self.install_members(snapshot.members, effects);
    }

    /// Takes the entry that must be written again before the snapshot of the current save. Empty, unless a rule is off.
    pub(crate) fn take_entry_before_snapshot(&mut self) -> Entries {
        std::mem::take(&mut self.saves.entry_before_snapshot)
    }

    /// Rejects a snapshot from a lower term. The reply carries the current term.
    pub(super) fn reject_stale_snapshot(
        &self,
        from: NodeId,
        stale_term: Term,
        last: LogPosition,
        effects: &mut Effects,
    ) {
        let why =
            SnapshotIgnoreReason::StaleTerm { mine: self.hard_state.term, theirs: stale_term };
        effects.emit(Event::SnapshotIgnored { from, last, why });
        let reply = Message::InstallSnapshotReply { match_index: Index::ZERO };
        self.send(from, reply, WaitsFor::TermAndVote, effects);
    }

    pub(super) fn on_install_reply(
        &mut self,
        from: NodeId,
        match_index: Index,
        effects: &mut Effects,
    ) {
        if self.is_leading() {
            self.on_accepted(from, match_index, effects);
        } else {
            let why = AckIgnoreReason::NotLeading;
            Self::ignore_append_reply(from, self.hard_state.term, why, effects);
        }
    }
}

/// Why a snapshot replaces a log that ends at `end`.
fn snapshot_cause(facts: SnapshotFacts, end: Index) -> SnapshotCause {
    match facts.term_there {
        Some(mine) if mine != facts.last.term => SnapshotCause::Conflict { mine },
        None if end < facts.last.index => SnapshotCause::TooShort { end },
        _ => SnapshotCause::Held,
    }
}
