//! Keeps the entries that a member has truncated or lost, so that the window can still show them. Compacted entries are
//! not kept.
//!
//! Events are not enough, because they carry only ranges of indexes. The kept entries do not affect the simulation, and
//! are in neither the trace hash nor the state hash.

use super::event::EventId;
use super::member::{MemberEnv, Process, SimMember};
use crate::raft::ids::{Index, Term, Tick};
use crate::raft::log::{Entries, LogPosition, RaftLog};
use crate::raft::node::{Effects, Event};
use std::collections::VecDeque;
use std::sync::Arc;

/// The most removals that a member keeps. The oldest are dropped first.
const REMOVALS_MAX: usize = 256;

/// Entries that were removed from a log by one event.
#[derive(Debug)]
pub(crate) struct Removal {
    pub(crate) event: EventId,
    pub(crate) tick: Tick,
    /// The server's term right afterwards.
    pub(crate) term: Term,
    /// The end of its log right afterwards.
    pub(crate) log_end: LogPosition,
    pub(crate) cause: RemovalCause,
    /// Never empty.
    pub(crate) entries: RaftLog,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RemovalCause {
    /// The first removed entry conflicted with the leader's entry at that index.
    Conflict,
    /// The leader's snapshot up to this index replaced the log. The snapshot may cover a prefix of the removed entries.
    Snapshot(Index),
    /// The server crashed before its disk had synced the entries.
    Unsynced,
    /// The entries had been synced, but could not be read back.
    DiskFault,
    /// The entries were truncated only because a rule is switched off.
    RuleOff,
}

/// A member's latest removals, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Removals {
    latest: VecDeque<Arc<Removal>>,
    /// The latest snapshot that was lost in a crash or disk fault: its last index, and the tick and event of the loss.
    pub(crate) lost_snapshot: Option<(Index, Tick, EventId)>,
}

impl Removal {
    /// Whether the entries were lost in a fault. Otherwise the server decided to delete them.
    pub(crate) fn is_loss(&self) -> bool {
        matches!(self.cause, RemovalCause::Unsynced | RemovalCause::DiskFault)
    }
}

impl Removals {
    pub(crate) fn newest(&self) -> Option<&Removal> {
        self.latest.back().map(Arc::as_ref)
    }

    pub(crate) fn by_event(&self, event: EventId) -> Option<&Removal> {
        let position = self.latest.binary_search_by_key(&event, |removal| removal.event).ok()?;
        Some(&self.latest[position])
    }
}

impl SimMember {
    /// Records the entries that the node has just removed. Call it before the events of `effects` are recorded.
    #[cold]
    pub(super) fn record_removal(&mut self, effects: &mut Effects, env: &MemberEnv<'_>) {
        let entries = std::mem::take(&mut effects.removed);
        for (event, decision) in (env.recorder.next_id().0..).zip(&effects.events) {
            let cause = match decision.event {
                Event::Truncated { .. } if decision.off.is_some() => RemovalCause::RuleOff,
                Event::Truncated { .. } => RemovalCause::Conflict,
                Event::Installed { last, .. } => RemovalCause::Snapshot(last.index),
                _ => continue,
            };
            self.keep_removed(&entries, cause, EventId(event), env);
        }
    }

    /// Records the entries that `old_process` had and that the member now lacks, after a crash or a restart.
    pub(super) fn record_lost_entries(
        &mut self,
        old_process: &Process,
        event: EventId,
        env: &MemberEnv<'_>,
    ) {
        let old_log = old_process.log();
        let new_log = self.process.log();
        let base_index = old_log.base().index.max(new_log.base().index);
        let mut last_kept = old_log.last_index().min(new_log.last_index()).max(base_index);
        while last_kept > base_index && old_log.term_at(last_kept) != new_log.term_at(last_kept) {
            last_kept = last_kept.prev();
        }
        let cause = match old_process {
            Process::Up(running) if running.server.node.durable_index() <= last_kept => {
                RemovalCause::Unsynced
            }
            _ => RemovalCause::DiskFault,
        };
        if new_log.last_index() < old_log.base().index {
            let removals = Arc::make_mut(self.removals.get_or_insert_default());
            removals.lost_snapshot = Some((old_log.base().index, env.recorder.now(), event));
        }
        let entries = old_log.slice(last_kept.next(), u64::MAX, usize::MAX);
        self.keep_removed(&entries, cause, event, env);
    }

    fn keep_removed(
        &mut self,
        entries: &Entries,
        cause: RemovalCause,
        event: EventId,
        env: &MemberEnv<'_>,
    ) {
        // With a rule off, a node can put back entries that it has just removed.
        let log = self.process.log();
        let mut missing = entries.iter().filter(|entry| log.entry(entry.index) != Some(*entry));
        let Some(first) = missing.next() else { return };
        let last = missing.last().unwrap_or(first).index;
        let mut removed =
            RaftLog::starting_after(LogPosition { index: first.index.prev(), term: Term::ZERO });
        removed.extend(&entries.starting_at(first.index).below(last.next()));
        let removal = Removal {
            event,
            tick: env.recorder.now(),
            term: self.process.hard_state().term,
            log_end: log.last(),
            cause,
            entries: removed,
        };
        let removals = Arc::make_mut(self.removals.get_or_insert_default());
        removals.latest.push_back(Arc::new(removal));
        if removals.latest.len() > REMOVALS_MAX {
            removals.latest.pop_front();
        }
    }
}
