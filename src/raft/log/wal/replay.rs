//! WAL replay: applies each record to the term, the vote and the log, and checks that it is valid there.
//!
//! A record that has a good checksum but fails a check is corruption. A few checks are Raft's own rules, such as that
//! terms never decrease. Under [`Strictness::RaftRuleBroken`], failing one of those only yields a [`Finding`], and the
//! record is applied. [`super::recovery`] handles frames and torn tails.

use super::super::codec::DecodeError;
use super::super::entry::{Entry, HardState};
use super::super::raft_log::LogPosition;
use super::super::wire::{SaveMark, SnapshotPoint, WalRecord, decode_record};
use super::recovery::{Strictness, WalContents};
use crate::raft::ids::{Index, NodeId, TERM_MAX, Term};
use thiserror::Error;

/// Corruption in a file, which must not be opened.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Error)]
#[error("damaged at byte {at}: {}", .flaw.reason())]
pub struct WalCorruption {
    /// In bytes from the file's start.
    pub at: u64,
    /// What is wrong there.
    pub flaw: CorruptionKind,
}

/// The kind of corruption.
// These messages must not change, because saved sessions store their hash. To reword one for users, add it to `reason`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Error)]
#[non_exhaustive]
pub enum CorruptionKind {
    #[error("wrong magic, this is not a log of Granary")]
    WrongMagic,
    #[error("unknown version")]
    UnknownVersion,
    #[error("the first record must be a valid save mark")]
    NoFirstMark,
    #[error("no record stands here, yet the mark at byte {mark} says it was synced")]
    SyncedBytesLost { mark: u64 },
    #[error("a whole record with a bad checksum")]
    BadChecksum,
    #[error("a whole record with a bad length")]
    BadLength,
    /// The error's offset counts from the start of the payload.
    #[error("a payload that does not decode: {0} of it")]
    Undecodable(DecodeError),
    #[error("an entry at index 0")]
    EntryAtZero,
    #[error("entry {index} stands beyond the log, whose last index is {last}")]
    EntryBeyondLog { index: Index, last: Index },
    #[error("entry {index} stands after a snapshot that covers all up to {last}")]
    EntryInSnapshot { index: Index, last: Index },
    #[error("an entry of term 0")]
    EntryOfTermZero,
    #[error("a snapshot of index 0 or term 0")]
    SnapshotOfNothing,
    #[error("the file of the snapshot up to {last} is missing, or is another one")]
    SnapshotLost { last: Index },
    #[error("a hard state of term 0")]
    HardStateOfTermZero,
    /// Such a term would leave no room for elections.
    #[error("a hard state of term {0}, above the largest, {TERM_MAX}")]
    TermOutOfBounds(Term),
    #[error("a save mark that belongs at byte {own_offset}")]
    MarkElsewhere { own_offset: u64 },
    #[error("a save mark with another file's salt")]
    MarkOfAnotherFile,
    #[error("a save mark that says {synced} bytes were synced, more than there were")]
    MarkSyncedAhead { synced: u64 },
    #[error("a save mark that says {synced} bytes were synced, when {before} already were")]
    MarkSyncedFell { synced: u64, before: u64 },
    /// A violation of Raft's rules, under [`Strictness::Strict`].
    #[error("{0}")]
    Raft(Breach),
}

impl CorruptionKind {
    /// Describes the corruption for an error message.
    #[doc(hidden)]
    pub fn reason(self) -> String {
        match self {
            Self::WrongMagic => "wrong magic number: this is not a Granary log".to_owned(),
            Self::SyncedBytesLost { mark } => {
                format!(
                    "no record can be read here, but the mark at byte {mark} says it was synced"
                )
            }
            Self::EntryBeyondLog { index, last } => {
                format!("found entry {index}, but the log ends at index {last}")
            }
            Self::EntryInSnapshot { index, last } => {
                format!(
                    "found entry {index}, but an earlier snapshot covers the log up to index {last}"
                )
            }
            _ => self.to_string(),
        }
    }
}

/// A rule of Raft that the writer of a record broke.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Error)]
#[non_exhaustive]
pub enum Breach {
    #[error("the term fell from {from} to {to}")]
    TermFell { from: Term, to: Term },
    /// The vote changed, or was withdrawn, within one term.
    #[error("the vote of term {term} {}", describe_vote_change(*.from, *.to))]
    VoteChanged { term: Term, from: NodeId, to: Option<NodeId> },
    #[error("entry {} has term {}, above the current term {current}", .entry.index, .entry.term)]
    EntryAboveTerm { entry: LogPosition, current: Term },
    /// `from` and `to` are the last entries of the two snapshots.
    #[error(
        "a snapshot up to {} of term {} follows one up to {} of term {}",
        .to.index, .to.term, .from.index, .from.term
    )]
    SnapshotFell { from: LogPosition, to: LogPosition },
    #[error("entry {} has term {}, below {before} of the entry before it", .entry.index, .entry.term)]
    EntryTermFell { entry: LogPosition, before: Term },
}

fn describe_vote_change(from: NodeId, to: Option<NodeId>) -> String {
    match to {
        Some(to) => format!("went from {from} to {to}"),
        None => format!("was taken back from {from}"),
    }
}

/// A violation of Raft's rules in a file that was written with a rule off.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Finding {
    /// The offset of the record, in bytes from the file's start.
    pub at: u64,
    pub breach: Breach,
}

/// The state built from the records so far.
#[derive(Debug)]
pub(super) struct WalReplay {
    /// Replay leaves `length` and `torn_bytes` for the caller to update.
    pub(super) contents: WalContents,
    /// A cache of `contents.log.last()`.
    last: LogPosition,
    strictness: Strictness,
}

impl WalReplay {
    /// Continues from an earlier recovery.
    pub(super) fn after(before: WalContents, strictness: Strictness) -> Self {
        Self { last: before.log.last(), contents: before, strictness }
    }

    /// Applies the record whose frame is at `offset`.
    pub(super) fn apply(&mut self, offset: u64, payload: &[u8]) -> Result<(), WalCorruption> {
        let result = match decode_record(payload) {
            Ok(WalRecord::Entry(entry)) => self.apply_entry(offset, entry),
            Ok(WalRecord::HardState(hard_state)) => self.apply_hard_state(offset, hard_state),
            Ok(WalRecord::SaveMark(mark)) => self.apply_mark(offset, mark),
            Ok(WalRecord::Snapshot(point)) => self.apply_snapshot(offset, point),
            Err(error) => Err(CorruptionKind::Undecodable(error)),
        };
        result.map_err(|flaw| WalCorruption { at: offset, flaw })
    }

    fn apply_entry(&mut self, offset: u64, entry: Entry<'_>) -> Result<(), CorruptionKind> {
        let Entry { index, term, payload } = entry;
        let last = self.last.index;
        if index == Index::ZERO {
            return Err(CorruptionKind::EntryAtZero);
        }
        if index > last.next() {
            return Err(CorruptionKind::EntryBeyondLog { index, last });
        }
        if term == Term::ZERO {
            return Err(CorruptionKind::EntryOfTermZero);
        }
        let snapshot_index = self.contents.log.base().index;
        if index <= snapshot_index {
            return Err(CorruptionKind::EntryInSnapshot { index, last: snapshot_index });
        }
        // The file is append-only: an entry at an index that the log has replaces that entry and all after it.
        if index <= last {
            self.contents.log.truncate_from(index);
            self.last = self.contents.log.last();
        }
        let position = LogPosition { index, term };
        if term < self.last.term {
            let before = self.last.term;
            self.report_breach(offset, Breach::EntryTermFell { entry: position, before })?;
        }
        if term > self.contents.hard_state.term {
            let current = self.contents.hard_state.term;
            self.report_breach(offset, Breach::EntryAboveTerm { entry: position, current })?;
        }
        self.contents.log.append(term, payload.as_bytes());
        self.last = position;
        Ok(())
    }

    fn apply_hard_state(&mut self, offset: u64, new: HardState) -> Result<(), CorruptionKind> {
        let old = self.contents.hard_state;
        if new.term == Term::ZERO {
            return Err(CorruptionKind::HardStateOfTermZero);
        }
        if new.term.0 > TERM_MAX {
            return Err(CorruptionKind::TermOutOfBounds(new.term));
        }
        if new.term < old.term {
            self.report_breach(offset, Breach::TermFell { from: old.term, to: new.term })?;
        }
        if let Some(from) = old.vote
            && new.term == old.term
            && new.vote != old.vote
        {
            self.report_breach(offset, Breach::VoteChanged { term: new.term, from, to: new.vote })?;
        }
        self.contents.hard_state = new;
        Ok(())
    }

    fn apply_snapshot(&mut self, offset: u64, point: SnapshotPoint) -> Result<(), CorruptionKind> {
        let old_base = self.contents.log.base();
        let new_base = point.last;
        let current = self.contents.hard_state.term;
        if new_base.index == Index::ZERO || new_base.term == Term::ZERO {
            return Err(CorruptionKind::SnapshotOfNothing);
        }
        if new_base.index <= old_base.index || new_base.term < old_base.term {
            self.report_breach(offset, Breach::SnapshotFell { from: old_base, to: new_base })?;
        }
        if new_base.term > current {
            self.report_breach(offset, Breach::EntryAboveTerm { entry: new_base, current })?;
        }
        self.contents.log.compact_through(new_base);
        self.last = self.contents.log.last();
        self.contents.snapshot = Some((offset, point));
        Ok(())
    }

    fn apply_mark(&mut self, offset: u64, mark: SaveMark) -> Result<(), CorruptionKind> {
        let SaveMark { own_offset, synced, .. } = mark;
        if own_offset != offset {
            return Err(CorruptionKind::MarkElsewhere { own_offset });
        }
        if mark.salt != self.contents.salt {
            return Err(CorruptionKind::MarkOfAnotherFile);
        }
        if synced > own_offset {
            return Err(CorruptionKind::MarkSyncedAhead { synced });
        }
        if synced < self.contents.proven {
            let before = self.contents.proven;
            return Err(CorruptionKind::MarkSyncedFell { synced, before });
        }
        self.contents.proven = synced;
        Ok(())
    }

    /// Fails if recovery is strict, and otherwise records a finding.
    fn report_breach(&mut self, offset: u64, breach: Breach) -> Result<(), CorruptionKind> {
        match self.strictness {
            Strictness::Strict => Err(CorruptionKind::Raft(breach)),
            Strictness::RaftRuleBroken => {
                self.contents.findings.push(Finding { at: offset, breach });
                Ok(())
            }
        }
    }
}
