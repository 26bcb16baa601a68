//! A server's in-memory log: sealed chunks that clones share, and an open tail for new entries.
//!
//! Cloning is cheap however long the log is, and messages and saves share the chunks of the entries that they carry.
//! The log asserts only that its indexes are contiguous, because terms may decrease if a Raft rule is switched off.
//! `crate::raft::node::rules` decides what to keep, truncate and append.

use super::chunk::Chunk;
use super::entry::{Entries, Entry, Piece};
use super::shared_list::SharedList;
use super::wire::PLACE_BYTES;
use crate::raft::ids::{Index, Term};
use serde::Serialize;
use std::hash::{Hash, Hasher};
use std::ops::Range;
use std::sync::Arc;

/// A chunk is full at this many entries.
const CHUNK_ENTRIES_MAX: usize = 256;
/// A chunk is also full at this many bytes of payload.
const CHUNK_BYTES_MAX: usize = 32 << 10;
/// A chunk that is appended whole is shared, not copied, if it is full or has this many bytes. Sharing smaller ones
/// would fragment the heap, which costs far more than copying them.
const SHARED_BYTES_MIN: usize = 8 << 10;
/// The overhead of an entry in a message, in bytes: its length, index and term.
const ENTRY_EXTRA_BYTES: usize = size_of::<u32>() + PLACE_BYTES;

/// The index and term of an entry, which together identify it (§5.3).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize)]
pub struct LogPosition {
    /// 0 before the log.
    pub index: Index,
    /// 0 before the log.
    pub term: Term,
}

impl LogPosition {
    /// A key that orders logs by how up-to-date they are, given their last entries (§5.4.1).
    pub(crate) fn recency(self) -> (Term, Index) {
        (self.term, self.index)
    }
}

/// A server's log entries since its last snapshot.
#[derive(Clone, Debug)]
pub struct RaftLog {
    /// The last entry covered by a snapshot, or zero. Its term is kept for the consistency check of the next append.
    base: LogPosition,
    sealed: SharedList<Arc<Chunk>>,
    tail: Chunk,
}

impl Default for RaftLog {
    fn default() -> Self {
        Self::starting_after(LogPosition::default())
    }
}

/// The result of comparing incoming entries with a log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct LogComparison {
    /// The last incoming index up to which the log already has the same entries. If the log has none of them, this is
    /// the index before the first incoming entry.
    pub held_through: Index,
    /// The log's own entry at the first index where the terms differ.
    pub conflict: Option<LogPosition>,
}

impl RaftLog {
    /// An empty log whose first entry will follow `base`.
    pub fn starting_after(base: LogPosition) -> Self {
        let tail = Chunk::starting_at(base.index.next());
        Self { base, sealed: SharedList::default(), tail }
    }

    /// The position before the first entry; zero unless the log was compacted.
    pub fn base(&self) -> LogPosition {
        self.base
    }

    /// The index of the first entry that is kept.
    pub fn first_index(&self) -> Index {
        self.base.index.next()
    }

    /// The index of the last entry; that of the base when empty.
    pub fn last_index(&self) -> Index {
        self.tail.last_index()
    }

    /// The last index in a sealed chunk. [`Self::slice`] shares the entries up to here, and copies later ones.
    pub fn shared_through(&self) -> Index {
        self.tail.first.prev()
    }

    /// The memory that a clone does not share, in bytes.
    pub fn own_bytes(&self) -> usize {
        self.sealed.own_bytes() + self.tail.own_bytes()
    }

    /// Precomputes the hashes of up to `budget` sealed chunks, and counts `budget` down. Returns whether all are done.
    pub fn hash_ahead(&self, budget: &mut usize) -> bool {
        for chunk in self.sealed.iter_from(0).filter(|chunk| !chunk.is_hashed()) {
            if *budget == 0 {
                return false;
            }
            chunk.cached_hash();
            *budget -= 1;
        }
        true
    }

    /// Index and term of the last entry; the base when empty.
    pub fn last(&self) -> LogPosition {
        let index = self.last_index();
        let term = self.tail.last_term().or_else(|| self.sealed.last()?.last_term());
        LogPosition { index, term: term.unwrap_or(self.base.term) }
    }

    /// The term at an index, including the base (term 0 at index 0); `None` before the base or beyond the end.
    #[inline(always)]
    pub fn term_at(&self, index: Index) -> Option<Term> {
        if index == self.base.index {
            return Some(self.base.term);
        }
        self.locate(index).map(|(chunk, position)| chunk.term_at(position))
    }

    pub fn entry(&self, index: Index) -> Option<Entry<'_>> {
        self.locate(index).map(|(chunk, position)| chunk.entry_at(position))
    }

    pub fn iter(&self) -> impl Iterator<Item = Entry<'_>> + use<'_> {
        self.iter_from(self.first_index())
    }

    /// All entries from an index on, in order.
    pub fn iter_from(&self, from: Index) -> impl Iterator<Item = Entry<'_>> {
        let mut next = self.locate(from.max(self.first_index()));
        std::iter::from_fn(move || {
            let (chunk, position) = next?;
            let entry = chunk.entry_at(position);
            next = if position + 1 < chunk.len() {
                Some((chunk, position + 1))
            } else {
                self.locate(entry.index.next())
            };
            Some(entry)
        })
    }

    /// Calls `visit` for each entry of the log from `next` to `last`, inclusive. Cheaper than iterating.
    #[inline(always)]
    pub(crate) fn visit(&self, mut next: Index, last: Index, mut visit: impl FnMut(Entry<'_>)) {
        next = next.max(self.first_index());
        while next <= last
            && let Some((chunk, from)) = self.locate(next)
        {
            let to = position_of(last.next(), chunk.first).min(chunk.len());
            for position in from..to {
                visit(chunk.entry_at(position));
            }
            next = chunk.first.plus(to as u64);
        }
    }

    /// Appends an entry with an encoded payload, and returns its index.
    pub fn append(&mut self, term: Term, payload: &[u8]) -> Index {
        self.tail.push(term, payload);
        let index = self.tail.last_index();
        self.seal_if_full();
        index
    }

    fn seal_if_full(&mut self) {
        if self.tail.len() >= CHUNK_ENTRIES_MAX || self.tail.byte_len() >= CHUNK_BYTES_MAX {
            self.seal();
        }
    }

    /// Makes the tail an immutable, shared chunk, and starts an empty tail.
    fn seal(&mut self) {
        self.tail.shrink();
        let new_tail = self.tail.empty_like(self.last_index().next());
        let old_tail = std::mem::replace(&mut self.tail, new_tail);
        self.sealed.push(Arc::new(old_tail));
    }

    fn append_shared(&mut self, chunk: &Arc<Chunk>) {
        if self.tail.len() > 0 {
            self.seal();
        }
        self.sealed.push(Arc::clone(chunk));
        self.tail.first = chunk.last_index().next();
    }

    /// Adds entries that begin right after the last one.
    pub fn extend(&mut self, entries: &Entries) {
        assert!(
            entries.first_index().is_none_or(|first| first == self.last_index().next()),
            "a log's indexes are contiguous"
        );
        match entries.pieces() {
            // Usually there are few entries, and they fit in the tail.
            [piece] if self.fits_in_tail(piece) => {
                let (from, to) = piece.bounds();
                self.tail.push_all(piece.chunk(), from, to);
            }
            pieces => pieces.iter().for_each(|piece| self.append_piece(piece)),
        }
    }

    /// Whether a piece is from a small chunk, and cannot fill the tail.
    fn fits_in_tail(&self, piece: &Piece) -> bool {
        let chunk = piece.chunk();
        chunk.len() + self.tail.len() < CHUNK_ENTRIES_MAX
            && chunk.byte_len() < SHARED_BYTES_MIN
            && self.tail.byte_len() < CHUNK_BYTES_MAX - SHARED_BYTES_MIN
    }

    /// Shares the piece's chunk if it is large. Otherwise copies the entries, and seals the tail whenever it is full.
    fn append_piece(&mut self, piece: &Piece) {
        if let Some(chunk) = piece.chunk_if_whole()
            && (chunk.len() >= CHUNK_ENTRIES_MAX || chunk.byte_len() >= SHARED_BYTES_MIN)
        {
            self.append_shared(chunk);
            return;
        }
        let chunk = piece.chunk();
        let (mut from, to) = piece.bounds();
        while from < to {
            let free_entries = CHUNK_ENTRIES_MAX - self.tail.len();
            let free_bytes = CHUNK_BYTES_MAX - self.tail.byte_len();
            let positions = from..to.min(from + free_entries);
            // A chunk's limit counts payloads only.
            let extra_bytes = 0;
            let (end, _) = fit_within(chunk, positions, free_bytes, extra_bytes);
            self.tail.push_all(chunk, from, end);
            self.seal_if_full();
            from = end;
        }
    }

    /// Removes the entry at `from` and all that follow it. Compacted entries are not affected.
    pub fn truncate_from(&mut self, from: Index) {
        if from > self.last_index() {
            return;
        }
        let first_removed = from.max(self.first_index());
        if first_removed < self.tail.first {
            // The chunk in which the log now ends becomes the tail.
            let kept_chunks = self.sealed_chunks_before(first_removed);
            let chunk = self
                .sealed
                .get(kept_chunks)
                .expect("an index below the tail lies in a sealed chunk");
            self.tail = Chunk::clone(chunk);
            self.sealed.truncate(kept_chunks);
        }
        self.tail.truncate(position_of(first_removed, self.tail.first));
        // The new tail may already be full, because a chunk shared from a message can exceed the size limits.
        self.seal_if_full();
    }

    /// Compacts the log up to a snapshot's last entry. Later entries stay if the log has that entry, with the same term;
    /// otherwise all are deleted.
    pub fn compact_through(&mut self, last: LogPosition) {
        if self.term_at(last.index) != Some(last.term) {
            *self = Self::starting_after(last);
            return;
        }
        let first_kept = last.index.next();
        let mut sealed = SharedList::default();
        for chunk in self.sealed.iter_from(self.sealed_chunks_before(first_kept)) {
            let start = position_of(first_kept, chunk.first);
            if start > 0 {
                sealed.push(Arc::new(chunk.copy_range(start, chunk.len())));
            } else {
                sealed.push(Arc::clone(chunk));
            }
        }
        let start = position_of(first_kept, self.tail.first).min(self.tail.len());
        if start > 0 {
            self.tail = self.tail.copy_range(start, self.tail.len());
        }
        self.base = last;
        self.sealed = sealed;
    }

    /// The first index at which two logs are known to differ. In a range that either log has compacted, only the last
    /// term can be compared.
    pub(crate) fn first_difference(&self, other: &Self) -> Option<Index> {
        self.first_difference_after(other, Index::ZERO)
    }

    /// Like [`Self::first_difference`], but skips the entries up to `agreed`, which the caller knows to be equal.
    pub(crate) fn first_difference_after(&self, other: &Self, agreed: Index) -> Option<Index> {
        let higher_base = self.base.index.max(other.base.index);
        let shorter_end = self.last_index().min(other.last_index());
        if shorter_end < higher_base {
            return Some(shorter_end.next());
        }
        if self.term_at(higher_base) != other.term_at(higher_base) {
            return Some(higher_base);
        }
        let from = higher_base.max(agreed).next();
        for (mine, theirs) in self.iter_from(from).zip(other.iter_from(from)) {
            if mine != theirs {
                return Some(mine.index);
            }
        }
        if self.last_index() == other.last_index() { None } else { Some(shorter_end.next()) }
    }

    /// Returns up to `count_max` entries, starting at `from`. Stops once their size in a message reaches `bytes_max`,
    /// so the last entry may exceed that limit.
    pub fn slice(&self, from: Index, count_max: u64, bytes_max: usize) -> Entries {
        let last = self.last_index().min(from.prev().plus(count_max));
        if from < self.first_index() || from > last {
            return Entries::NONE;
        }
        if from >= self.tail.first {
            return Entries::whole(self.copy_from_tail(from, last, bytes_max));
        }
        let mut pieces = Vec::new();
        let mut next = from;
        let mut free_bytes = bytes_max;
        let mut chunk_number = self.sealed_chunks_before(from);
        while next <= last
            && free_bytes > 0
            && let Some(chunk) = self.sealed.get(chunk_number)
        {
            let start = position_of(next, chunk.first);
            let positions = start..position_of(last.next(), chunk.first).min(chunk.len());
            let (end, bytes_left) = fit_within(chunk, positions, free_bytes, ENTRY_EXTRA_BYTES);
            free_bytes = bytes_left;
            next = chunk.first.plus(end as u64);
            pieces.push(Piece::new(Arc::clone(chunk), start, end));
            chunk_number += 1;
        }
        if next <= last && free_bytes > 0 {
            pieces.push(Piece::whole(self.copy_from_tail(next, last, free_bytes)));
        }
        Entries::from_pieces(pieces)
    }

    /// Compares incoming entries with the log's entries at the same indexes.
    pub fn compare(&self, entries: &Entries) -> LogComparison {
        let prev_index = entries.first_index().unwrap_or(Index::FIRST).prev();
        // Usually the incoming entries start after the end of the log.
        if prev_index >= self.last_index() {
            return LogComparison { held_through: prev_index, conflict: None };
        }
        // Compacted entries are committed, so a leader that resends them sends the same ones.
        let compacted_through = self.base.index.min(entries.last_index().unwrap_or_default());
        let mut held_through = prev_index.max(compacted_through);
        for entry in entries.iter().skip_while(|entry| entry.index <= compacted_through) {
            match self.term_at(entry.index) {
                Some(term) if term == entry.term => held_through = entry.index,
                Some(term) => {
                    let conflict = Some(LogPosition { index: entry.index, term });
                    return LogComparison { held_through, conflict };
                }
                None => break,
            }
        }
        LogComparison { held_through, conflict: None }
    }

    /// The first index with the same term as the entry at `index`; `index` itself if the log has no such entry.
    pub fn first_of_run(&self, index: Index) -> Index {
        let Some(term) = self.term_at(index) else {
            return index;
        };
        self.first_at_or_above(term).min(index)
    }

    /// The index of the last entry from this term. Assumes that terms do not decrease.
    pub fn last_of_term(&self, term: Term) -> Option<Index> {
        let last = self.first_at_or_above(Term(term.0.saturating_add(1))).prev();
        if last > Index::ZERO && self.term_at(last) == Some(term) { Some(last) } else { None }
    }

    /// The first index with this term or a higher one, or else the index after the end. Assumes that terms do not decrease.
    pub(crate) fn first_at_or_above(&self, term: Term) -> Index {
        let earlier_chunks =
            self.sealed.partition_point(|chunk| chunk.last_term().is_some_and(|last| last < term));
        let chunk = self.sealed.get(earlier_chunks).map_or(&self.tail, Arc::as_ref);
        let positions: Vec<usize> = (0..chunk.len()).collect();
        let earlier_entries = positions.partition_point(|position| chunk.term_at(*position) < term);
        chunk.first.plus(earlier_entries as u64)
    }

    /// The chunk that has the entry at `index`, and the entry's position in it.
    #[inline(always)]
    fn locate(&self, index: Index) -> Option<(&Chunk, usize)> {
        if index < self.tail.first {
            return self.locate_sealed(index);
        }
        let position = position_of(index, self.tail.first);
        if position < self.tail.len() { Some((&self.tail, position)) } else { None }
    }

    fn locate_sealed(&self, index: Index) -> Option<(&Chunk, usize)> {
        let chunk = self.sealed.get(self.sealed_chunks_before(index))?;
        if index < chunk.first {
            return None;
        }
        Some((chunk, position_of(index, chunk.first)))
    }

    /// The number of sealed chunks that end before `index`.
    fn sealed_chunks_before(&self, index: Index) -> usize {
        self.sealed.partition_point(|chunk| chunk.last_index() < index)
    }

    /// A copy of the tail's entries from `from` to `last`, inclusive, that start within the first `bytes_max` bytes.
    fn copy_from_tail(&self, from: Index, last: Index, bytes_max: usize) -> Chunk {
        let start = position_of(from, self.tail.first);
        let positions = start..position_of(last.next(), self.tail.first);
        let (end, _) = fit_within(&self.tail, positions, bytes_max, ENTRY_EXTRA_BYTES);
        self.tail.copy_range(start, end)
    }
}

impl PartialEq for RaftLog {
    fn eq(&self, other: &Self) -> bool {
        self.base == other.base && self.last() == other.last() && self.iter().eq(other.iter())
    }
}

impl Eq for RaftLog {}

/// The hashes of sealed chunks are cached.
impl Hash for RaftLog {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let sealed_hashes = self.sealed.iter_from(0).map(|chunk| chunk.cached_hash());
        let entries_hash = sealed_hashes.fold(self.tail.hash(), u64::wrapping_add);
        (self.base, self.last_index(), entries_hash).hash(hasher);
    }
}

/// The position of an index in a chunk that begins at `first`.
fn position_of(index: Index, first: Index) -> usize {
    usize::try_from(index.above(first)).unwrap_or(usize::MAX)
}

/// Takes the entries at `positions` that start within `free_bytes`, counting `extra_bytes` of overhead for each. Returns
/// the position after them, and the bytes that are still free.
fn fit_within(
    chunk: &Chunk,
    positions: Range<usize>,
    free_bytes: usize,
    extra_bytes: usize,
) -> (usize, usize) {
    let start = positions.start;
    let bytes_up_to = |end: usize| {
        chunk.byte_offset(end) - chunk.byte_offset(start) + (end - start) * extra_bytes
    };
    let mut end = positions.end;
    // Nearly always all of them fit.
    if bytes_up_to(end) > free_bytes {
        end = start + positions.take_while(|position| bytes_up_to(*position) < free_bytes).count();
    }
    (end, free_bytes.saturating_sub(bytes_up_to(end)))
}
