//! Pending saves: writes that are not durable yet, and which of them a message must wait for.
//!
//! Bookkeeping only; [`super::rules`] decides what must be saved.

use super::digest::Digest;
use super::effects::SaveNumber;
use crate::raft::ids::Index;
use crate::raft::log::{Entries, HardState};
use crate::raft::snapshot::Snapshot;
use crate::raft::storage::Save;
use std::collections::VecDeque;
use std::sync::Arc;

/// A node's view of its disk.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Saves {
    /// The number of the latest save that was handed out.
    last_number: SaveNumber,
    /// The saves that are not durable yet, oldest first.
    pending: VecDeque<PendingSave>,
    /// The entries for the current input's save.
    pub(super) entries: Entries,
    /// The snapshot for the current input's save. It replaces the entries that it covers.
    pub(super) snapshot: Option<Arc<Snapshot>>,
    /// An entry to write again before the snapshot, so that all later entries are deleted from the disk. Empty unless a
    /// rule is off.
    pub(super) entry_before_snapshot: Entries,
    /// Term and vote as last written, durable or not.
    pub(super) written: HardState,
    /// Term and vote that would survive a crash.
    pub(super) durable: HardState,
    /// The last entry that is durable and still in the log.
    pub(super) durable_index: Index,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct PendingSave {
    number: SaveNumber,
    hard_state: Option<HardState>,
    /// The last index of this save that has not been truncated since.
    last_index: Option<Index>,
}

impl Saves {
    /// The initial state: everything recovered from disk is durable.
    pub(super) fn recovered(hard_state: HardState, last_index: Index) -> Self {
        Self {
            written: hard_state,
            durable: hard_state,
            durable_index: last_index,
            ..Self::default()
        }
    }

    /// The latest pending save that writes term and vote, if any.
    pub(super) fn pending_for_hard_state(&self) -> Option<SaveNumber> {
        // Usually none is pending, and this is faster than a search.
        if self.are_all_durable() {
            return None;
        }
        let save = self.pending.iter().rfind(|save| save.hard_state.is_some())?;
        Some(save.number)
    }

    /// The save that will make the log durable up to `index`, if any. It may be the current input's.
    #[inline(always)]
    pub(super) fn pending_for_entry(&self, index: Index) -> Option<SaveNumber> {
        if index <= self.durable_index {
            return None;
        }
        // A save without entries has `None`, which is less than any `Some`.
        if !self.are_all_durable()
            && let Some(save) = self.pending.iter().find(|save| save.last_index >= Some(index))
        {
            return Some(save.number);
        }
        if self.last_index_to_save() >= Some(index) { Some(self.next_number()) } else { None }
    }

    /// The last index that the current input's save makes durable.
    fn last_index_to_save(&self) -> Option<Index> {
        let snapshot_index = self.snapshot.as_ref().map(|snapshot| snapshot.last.index);
        self.entries.last_index().max(snapshot_index)
    }

    /// Whether the current input has entries or a snapshot to save.
    pub(super) fn has_log_changes(&self) -> bool {
        !self.entries.is_empty() || self.snapshot.is_some()
    }

    /// Numbers and returns the current input's save; `None` if there is nothing to write.
    pub(super) fn begin(&mut self, hard_state: Option<HardState>) -> Option<(SaveNumber, Save)> {
        if hard_state.is_none() && !self.has_log_changes() {
            return None;
        }
        let number = self.next_number();
        self.last_number = number;
        self.pending.push_back(PendingSave {
            number,
            hard_state,
            last_index: self.last_index_to_save(),
        });
        if let Some(hard_state) = hard_state {
            self.written = hard_state;
        }
        let entries = std::mem::take(&mut self.entries);
        let snapshot = self.snapshot.take();
        Some((number, Save { hard_state, entries, snapshot }))
    }

    /// The last durable entry of the log once this save is durable.
    pub(super) fn durable_after(&self, number: SaveNumber) -> Index {
        let mut durable_index = self.durable_index;
        for save in &self.pending {
            if save.number > number {
                break;
            }
            durable_index = durable_index.max(save.last_index.unwrap_or_default());
        }
        durable_index
    }

    pub(super) fn are_all_durable(&self) -> bool {
        self.pending.is_empty()
    }

    /// Records that this save and all before it are durable.
    pub(super) fn mark_durable(&mut self, number: SaveNumber) {
        while let Some(&save) = self.pending.front()
            && save.number <= number
        {
            self.pending.pop_front();
            if let Some(hard_state) = save.hard_state {
                self.durable = hard_state;
            }
            self.durable_index = self.durable_index.max(save.last_index.unwrap_or_default());
        }
    }

    /// Records that the log was truncated at `from`, so that saved entries from there on no longer count as durable.
    pub(super) fn truncate(&mut self, from: Index) {
        let log_end = from.prev();
        self.durable_index = self.durable_index.min(log_end);
        for save in &mut self.pending {
            save.last_index = save.last_index.map(|index| index.min(log_end));
        }
    }

    /// The number of saves since this one.
    pub(super) fn age(&self, number: SaveNumber) -> u64 {
        self.last_number.0.saturating_sub(number.0)
    }

    /// Hashes what can affect the future.
    pub(super) fn digest(&self, digest: &mut Digest) {
        // The fields for the current input are empty between inputs.
        let Self {
            last_number: _,
            pending,
            entries: _,
            snapshot: _,
            entry_before_snapshot: _,
            written,
            durable,
            durable_index,
        } = self;
        digest.write((durable_index, pending.len()));
        digest.hard_state(*written);
        digest.hard_state(*durable);
        for PendingSave { number, hard_state, last_index } in pending {
            digest.write((self.age(*number), hard_state.is_some(), last_index));
            digest.hard_state(hard_state.unwrap_or_default());
        }
    }

    /// The number that the current input's save will get.
    pub(super) fn next_number(&self) -> SaveNumber {
        SaveNumber(self.last_number.0 + 1)
    }
}
