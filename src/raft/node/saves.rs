//! Saves that were asked for and are not durable yet: what they hold, and which of them a message waits for.
//!
//! Book-keeping only; what must be saved is decided in [`super::rules`].

use super::digest::Digest;
use super::effects::SaveNumber;
use crate::ids::Index;
use crate::log::{Entries, HardState};
use crate::snapshot::Snapshot;
use crate::storage::Save;
use std::collections::VecDeque;
use std::sync::Arc;

/// What has been written and is not durable yet.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Saves {
    last: SaveNumber,
    pending: VecDeque<Pending>,
    /// Entries that the save of the present input holds.
    pub(super) entries: Entries,
    /// What that save puts in the place of entries before them.
    pub(super) snapshot: Option<Arc<Snapshot>>,
    /// An entry to write again before that snapshot, so that the log on disk ends with it.
    pub(super) cut: Entries,
    /// Term and vote as last written, and as durable.
    pub(super) written: HardState,
    pub(super) durable: HardState,
    /// The last entry that is durable and still in the log.
    pub(super) durable_index: Index,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Pending {
    number: SaveNumber,
    hard: Option<HardState>,
    /// The last entry it holds that is still in the log.
    last: Option<Index>,
}

impl Saves {
    /// What a node begins with: all that its disk gave back is durable.
    pub(super) fn recovered(hard: HardState, last: Index) -> Self {
        Self { written: hard, durable: hard, durable_index: last, ..Self::default() }
    }

    /// The save that term and vote, as they are in memory, wait for; `unsaved`: the present input will save them.
    #[inline(always)]
    pub(super) fn of_hard_state(&self, unsaved: bool) -> Option<SaveNumber> {
        if unsaved {
            return Some(self.next());
        }
        if self.is_done() {
            return None;
        }
        self.pending.iter().rev().find(|save| save.hard.is_some()).map(|save| save.number)
    }

    /// The save that the entry at an index, and so all before it, wait for.
    #[inline(always)]
    pub(super) fn of_entry(&self, index: Index) -> Option<SaveNumber> {
        if index <= self.durable_index {
            return None;
        }
        let holds = |save: &&Pending| save.last >= Some(index);
        if !self.is_done()
            && let Some(save) = self.pending.iter().find(holds)
        {
            return Some(save.number);
        }
        (self.last_index() >= Some(index)).then(|| self.next())
    }

    /// The last index that the save of the present input makes durable.
    fn last_index(&self) -> Option<Index> {
        let covered = self.snapshot.as_ref().map(|snapshot| snapshot.last.index);
        self.entries.last_index().max(covered)
    }

    /// Whether the present input has something to be saved beside term and vote.
    pub(super) fn has_news(&self) -> bool {
        !self.entries.is_empty() || self.snapshot.is_some()
    }

    /// Numbers the save of the present input; `None` if it has nothing to say.
    pub(super) fn begin(&mut self, hard_state: Option<HardState>) -> Option<(SaveNumber, Save)> {
        if hard_state.is_none() && !self.has_news() {
            return None;
        }
        let last = self.last_index();
        let (entries, snapshot) = (std::mem::take(&mut self.entries), self.snapshot.take());
        if let Some(hard_state) = hard_state {
            self.written = hard_state;
        }
        self.last = self.next();
        self.pending.push_back(Pending { number: self.last, hard: hard_state, last });
        Some((self.last, Save { hard_state, entries, snapshot }))
    }

    /// The last durable entry of the log once this save is durable.
    pub(super) fn durable_after(&self, number: SaveNumber) -> Index {
        let (mut last, mut done) = (self.durable_index, 0);
        while let Some(save) = self.pending.get(done).filter(|save| save.number <= number) {
            (last, done) = (last.max(save.last.unwrap_or_default()), done + 1);
        }
        last
    }

    /// Whether every save that was asked for is durable.
    pub(super) fn is_done(&self) -> bool {
        self.pending.is_empty()
    }

    /// Notes that this save and all before it are durable.
    pub(super) fn persisted(&mut self, number: SaveNumber) {
        while let Some(save) = self.pending.front().copied().filter(|save| save.number <= number) {
            self.pending.pop_front();
            if let Some(hard) = save.hard {
                self.durable = hard;
            }
            self.durable_index = self.durable_index.max(save.last.unwrap_or_default());
        }
    }

    /// Notes that the log was cut: what was written beyond is no longer what the log holds.
    pub(super) fn cut(&mut self, from: Index) {
        let keep = from.prev();
        self.durable_index = self.durable_index.min(keep);
        for save in &mut self.pending {
            save.last = save.last.map(|last| last.min(keep));
        }
    }

    /// How many saves were asked for since this one.
    pub(super) fn age(&self, number: SaveNumber) -> u64 {
        self.last.0.saturating_sub(number.0)
    }

    /// Gives all of them that still matters.
    pub(super) fn digest(&self, digest: &mut Digest) {
        // Between two inputs there are no entries of a present one.
        let Self {
            last: _,
            pending,
            entries: _,
            snapshot: _,
            cut: _,
            written,
            durable,
            durable_index,
        } = self;
        digest.take((durable_index, pending.len()));
        digest.hard_state(*written);
        digest.hard_state(*durable);
        for Pending { number, hard, last } in pending {
            digest.take((self.age(*number), hard.is_some(), last));
            digest.hard_state(hard.unwrap_or_default());
        }
    }

    fn next(&self) -> SaveNumber {
        SaveNumber(self.last.0 + 1)
    }
}
