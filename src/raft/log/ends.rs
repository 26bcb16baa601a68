//! End offsets of the entries in a chunk's byte arena.
//!
//! While all entries have the same length, as in many logs, only that length is stored: a million entries then take no
//! more memory than one. Read [`super::chunk`] next.

use crate::raft::capacity::trim;
use std::ops::Range;

/// The extra capacity reserved when `offsets` is first filled, because it usually keeps growing.
const SPARE_CAPACITY: usize = 16;

/// The end offset of each entry, in order.
#[derive(Clone, Debug, Default)]
pub(super) struct Ends {
    count: u32,
    /// The length of each entry, while `offsets` is empty.
    entry_length: u32,
    /// The end of each entry. Empty as long as all entries have the same length.
    offsets: Vec<u32>,
}

impl Ends {
    /// Creates an empty list, preallocated to this list's size.
    pub(super) fn empty_like(&self) -> Self {
        Self { offsets: Vec::with_capacity(self.offsets.len()), ..Self::default() }
    }

    pub(super) fn len(&self) -> usize {
        self.count as usize
    }

    /// The heap memory used, in bytes.
    pub(super) fn own_bytes(&self) -> usize {
        size_of_val(&self.offsets[..])
    }

    /// Where the first `count` entries end.
    pub(super) fn end(&self, count: usize) -> usize {
        match self.uniform_length() {
            Some(length) => count * length as usize,
            None if count == 0 => 0,
            None => self.offsets[count - 1] as usize,
        }
    }

    /// Adds an entry of this length.
    pub(super) fn push(&mut self, length: usize) {
        if self.stays_uniform_with(to_u32(length)) {
            self.push_uniform(1, to_u32(length));
        } else {
            self.push_offsets(std::iter::once(length));
        }
    }

    /// Adds the entries `from..to` of `other`.
    #[inline(always)]
    pub(super) fn push_all(&mut self, other: &Self, from: usize, to: usize) {
        let common_length = match other.uniform_length() {
            Some(length) => Some(length),
            None if to == from + 1 => Some(to_u32(other.length(from))),
            None => None,
        };
        if let Some(length) = common_length
            && self.stays_uniform_with(length)
        {
            self.push_uniform(to_u32(to - from), length);
        } else {
            self.push_offsets((from..to).map(|position| other.length(position)));
        }
    }

    /// Whether entries of this length can be added while `offsets` stays empty.
    fn stays_uniform_with(&self, length: u32) -> bool {
        self.count == 0 || self.uniform_length() == Some(length)
    }

    /// Adds `count` entries of a length for which [`Self::stays_uniform_with`] holds.
    fn push_uniform(&mut self, count: u32, length: u32) {
        self.count += count;
        self.entry_length = length;
    }

    /// Adds entries of these lengths to `offsets`, first expanding the uniform representation if necessary.
    fn push_offsets(&mut self, lengths: impl Iterator<Item = usize>) {
        let mut end = self.end(self.len());
        if let Some(length) = self.uniform_length() {
            self.offsets.reserve(self.len() + SPARE_CAPACITY);
            self.offsets.extend((1..=self.count).map(|entries| entries * length));
        }
        self.offsets.extend(lengths.map(|length| {
            end += length;
            to_u32(end)
        }));
        self.count = to_u32(self.offsets.len());
    }

    /// Whether the entries at `positions` have the same lengths as those of `other` from `other_from` on.
    pub(super) fn has_same_lengths(
        &self,
        positions: Range<usize>,
        other: &Self,
        other_from: usize,
    ) -> bool {
        if let (Some(mine), Some(theirs)) = (self.uniform_length(), other.uniform_length()) {
            return mine == theirs;
        }
        positions.zip(other_from..).all(|(mine, theirs)| self.length(mine) == other.length(theirs))
    }

    pub(super) fn truncate(&mut self, len: usize) {
        self.count = self.count.min(u32::try_from(len).unwrap_or(u32::MAX));
        self.offsets.truncate(len);
    }

    pub(super) fn shrink(&mut self) {
        trim(&mut self.offsets);
    }

    fn uniform_length(&self) -> Option<u32> {
        if self.offsets.is_empty() { Some(self.entry_length) } else { None }
    }

    fn length(&self, position: usize) -> usize {
        self.end(position + 1) - self.end(position)
    }
}

/// Narrows a byte offset or an entry number within a chunk; both are far below 2^32.
pub(super) fn to_u32(number: usize) -> u32 {
    u32::try_from(number).expect("a chunk holds less than 4 GiB")
}
