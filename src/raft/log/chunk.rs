//! Chunks: the memory in which logs, messages and simulated disks keep their entries.
//!
//! Within a chunk an entry is addressed by its position, counted from 0. Read [`super::entry`] next.

use super::ends::{Ends, to_u32};
use super::entry::{Entry, Payload};
use crate::raft::capacity::trim;
use crate::raft::hash::hash_of;
use crate::raft::ids::{Index, Term};
use std::ops::Range;
use std::sync::OnceLock;

/// Consecutive entries, stored compactly: one arena of payload bytes, their end offsets, and run-length encoded terms.
///
/// A *run* is a stretch of entries with the same term.
#[derive(Clone, Debug, Default)]
pub(crate) struct Chunk {
    /// The index of the entry at position 0.
    pub(crate) first: Index,
    /// The term of the first run.
    first_term: Term,
    /// The start position and term of each run after the first.
    later_runs: Vec<(u32, Term)>,
    /// The offset in `bytes` at which each entry's payload ends.
    ends: Ends,
    /// The arena: all payloads, one after the other.
    bytes: Vec<u8>,
    /// The cached sum of the entries' hashes. It is computed only for chunks that no longer change.
    hash: OnceLock<u64>,
}

impl Chunk {
    pub(crate) fn starting_at(first: Index) -> Self {
        Self { first, ..Self::default() }
    }

    /// Creates an empty chunk, preallocated to this chunk's size.
    pub(crate) fn empty_like(&self, first: Index) -> Self {
        Self {
            ends: self.ends.empty_like(),
            bytes: Vec::with_capacity(self.bytes.len()),
            ..Self::starting_at(first)
        }
    }

    /// A chunk of one entry, without spare capacity.
    pub(super) fn single(index: Index, term: Term, payload: &[u8]) -> Self {
        let mut chunk = Self::starting_at(index);
        chunk.bytes.reserve_exact(payload.len());
        chunk.push(term, payload);
        chunk
    }

    /// A copy of the entries `from..to`, without spare capacity.
    pub(super) fn copy_range(&self, from: usize, to: usize) -> Self {
        let bytes = Vec::with_capacity(self.byte_offset(to) - self.byte_offset(from));
        let mut chunk = Self {
            first_term: self.first_term,
            bytes,
            ..Self::starting_at(self.first.plus(from as u64))
        };
        chunk.push_all(self, from, to);
        chunk
    }

    pub(crate) fn len(&self) -> usize {
        self.ends.len()
    }

    pub(crate) fn byte_len(&self) -> usize {
        self.bytes.len()
    }

    pub(crate) fn own_bytes(&self) -> usize {
        size_of::<Self>()
            + self.bytes.len()
            + self.ends.own_bytes()
            + size_of_val(&self.later_runs[..])
    }

    /// The sum of the entries' hashes.
    pub(super) fn hash(&self) -> u64 {
        let hashes = (0..self.len()).map(|position| hash_of(self.entry_at(position)));
        hashes.fold(0, u64::wrapping_add)
    }

    pub(super) fn is_hashed(&self) -> bool {
        self.hash.get().is_some()
    }

    /// Like [`Self::hash`], but cached. The chunk must not change afterwards.
    pub(super) fn cached_hash(&self) -> u64 {
        *self.hash.get_or_init(|| self.hash())
    }

    /// The index of the last entry, or `first - 1` if the chunk is empty.
    pub(crate) fn last_index(&self) -> Index {
        Index(self.first.0 + self.len() as u64 - 1)
    }

    pub(super) fn last_term(&self) -> Option<Term> {
        if self.len() == 0 {
            return None;
        }
        Some(self.later_runs.last().map_or(self.first_term, |(_, term)| *term))
    }

    /// The term of all entries, if they have the same one.
    pub(super) fn only_term(&self) -> Option<Term> {
        if self.later_runs.is_empty() { Some(self.first_term) } else { None }
    }

    /// Whether all entries of both chunks have one and the same term.
    #[inline(always)]
    fn has_same_single_term(&self, other: &Self) -> bool {
        self.later_runs.is_empty()
            && other.later_runs.is_empty()
            && self.first_term == other.first_term
    }

    /// The term of each run among the entries `from..to`.
    pub(super) fn terms_in(&self, from: usize, to: usize) -> impl Iterator<Item = Term> {
        let runs_in_range = self
            .later_runs
            .iter()
            .filter(move |(start, _)| (from + 1..to).contains(&(*start as usize)));
        std::iter::once(self.term_at(from)).chain(runs_in_range.map(|(_, term)| *term))
    }

    pub(crate) fn push(&mut self, term: Term, payload: &[u8]) {
        self.begin_term(term);
        self.bytes.extend_from_slice(payload);
        self.ends.push(payload.len());
    }

    /// Appends the entries `from..to` of another chunk.
    #[inline(always)]
    pub(crate) fn push_all(&mut self, other: &Self, from: usize, to: usize) {
        // Usually both chunks have a single term, the same one.
        if self.has_same_single_term(other) && from < to {
            self.ends.push_all(&other.ends, from, to);
        } else {
            self.push_runs(other, from, to);
        }
        self.bytes.extend_from_slice(&other.bytes[other.byte_offset(from)..other.byte_offset(to)]);
    }

    /// Appends the terms and ends of the entries `from..to` of another chunk, one run of terms at a time.
    fn push_runs(&mut self, other: &Self, from: usize, to: usize) {
        let mut start = from;
        while start < to {
            let end = other.run_end(start).min(to);
            self.begin_term(other.term_at(start));
            self.ends.push_all(&other.ends, start, end);
            start = end;
        }
    }

    /// Starts a new run of terms, unless the last entry already has this term.
    fn begin_term(&mut self, term: Term) {
        match self.last_term() {
            None => self.first_term = term,
            Some(last) if last == term => {}
            Some(_) => self.later_runs.push((to_u32(self.len()), term)),
        }
    }

    pub(super) fn truncate(&mut self, len: usize) {
        self.hash.take();
        self.bytes.truncate(self.byte_offset(len.min(self.len())));
        self.ends.truncate(len);
        self.later_runs.retain(|(start, _)| (*start as usize) < len);
    }

    pub(crate) fn shrink(&mut self) {
        self.ends.shrink();
        trim(&mut self.bytes);
    }

    pub(super) fn term_at(&self, position: usize) -> Term {
        if self.later_runs.is_empty() {
            return self.first_term;
        }
        let run = self.later_runs.iter().rev().find(|(start, _)| *start as usize <= position);
        run.map_or(self.first_term, |(_, term)| *term)
    }

    /// Whether the entries at `positions` equal those of another chunk from position `other_from` on.
    pub(super) fn has_same_entries(
        &self,
        positions: Range<usize>,
        other: &Self,
        other_from: usize,
    ) -> bool {
        let other_positions = other_from..other_from + positions.len();
        if self.payloads(positions.clone()) != other.payloads(other_positions.clone())
            || !self.ends.has_same_lengths(positions.clone(), &other.ends, other_from)
        {
            return false;
        }
        if self.has_same_single_term(other) {
            return true;
        }
        positions
            .zip(other_positions)
            .all(|(mine, theirs)| self.term_at(mine) == other.term_at(theirs))
    }

    /// The payloads of these entries, one after the other.
    fn payloads(&self, positions: Range<usize>) -> &[u8] {
        &self.bytes[self.byte_offset(positions.start)..self.byte_offset(positions.end)]
    }

    /// The position just after the run that contains `position`.
    fn run_end(&self, position: usize) -> usize {
        let mut starts = self.later_runs.iter().map(|(start, _)| *start as usize);
        starts.find(|start| *start > position).unwrap_or(self.len())
    }

    #[inline(always)]
    pub(super) fn payload_at(&self, position: usize) -> &[u8] {
        &self.bytes[self.byte_offset(position)..self.byte_offset(position + 1)]
    }

    #[inline(always)]
    pub(super) fn entry_at(&self, position: usize) -> Entry<'_> {
        Entry {
            index: self.first.plus(position as u64),
            term: self.term_at(position),
            payload: Payload::from_bytes(self.payload_at(position)),
        }
    }

    /// Where the entry at `position` begins in the arena. The position after the last entry gives the arena's length.
    pub(super) fn byte_offset(&self, position: usize) -> usize {
        self.ends.end(position)
    }
}
