//! Hash chains: a log up to an index is represented by the running hash of its entries.
//!
//! By Log Matching (§5.3), all logs with the same index and term have the same hash there. So only the first hash seen
//! at each position is stored, and a log that differs is caught at its first differing entry.

use crate::raft::ids::{Index, Term};
use crate::raft::log::{LogPosition, Payload, SharedList};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The hash of the empty log.
pub(super) const EMPTY_HASH: u64 = 0x243F_6A88_85A3_08D3;
/// An odd multiplier with no pattern in its bits.
const MIX: u64 = 0x9E37_79B9_7F4A_7C15;

/// Extends a log's hash by one entry.
#[inline]
pub(super) fn extend_hash(log_hash: u64, term: Term, payload: Payload<'_>) -> u64 {
    let bytes = match payload {
        Payload::Noop => &[][..],
        Payload::Command(bytes) => bytes,
    };
    let mut hash = mix(log_hash ^ term.0.wrapping_mul(MIX));
    let (words, remainder) = bytes.as_chunks();
    for word in words {
        hash = mix(hash ^ u64::from_le_bytes(*word));
    }
    // The last word holds the length and the remaining bytes.
    let mut last_word = bytes.len() as u64;
    for byte in remainder {
        last_word = last_word << 8 | u64::from(*byte);
    }
    mix(hash ^ last_word)
}

/// Spreads every bit of a word over the whole result.
#[expect(clippy::cast_possible_truncation, reason = "both halves are used")]
fn mix(word: u64) -> u64 {
    let product = u128::from(word ^ MIX) * u128::from(MIX);
    (product >> 64) as u64 ^ product as u64
}

/// A violation of Log Matching: another log had the same index and term, with a different hash.
#[derive(Clone, Copy, Debug)]
pub(super) struct LogMismatch;

/// The first hash seen at each log position, over all nodes and the whole run.
#[derive(Clone, Debug, Default)]
pub(super) struct Chains {
    /// `first_hashes` begins after this index. It is 0 unless the cluster started from snapshots.
    base: Index,
    /// The hash of the first entry seen at each later index.
    first_hashes: SharedList<u64>,
    /// The terms of those entries.
    first_terms: TermRuns,
    /// The hashes of entries whose term differs from that of the first entry seen at their index.
    other_hashes: Arc<BTreeMap<(Index, Term), u64>>,
}

impl Chains {
    /// Empty chains that begin after the index `base`.
    pub(super) fn starting_after(base: Index) -> Self {
        Self { base, ..Self::default() }
    }

    /// The hash of any log up to this entry; `None` if no log has ever had it.
    pub(super) fn hash_at(&self, position: LogPosition) -> Option<u64> {
        let LogPosition { index, term } = position;
        if index == Index::ZERO {
            return Some(EMPTY_HASH);
        }
        let first_hash = self.first_hash_at(index);
        if first_hash.is_some() && self.first_term_at(index) == term {
            return first_hash;
        }
        self.other_hashes.get(&(index, term)).copied()
    }

    /// Returns the running hash for the first entry that any log had at `index`.
    #[inline]
    pub(super) fn first_hash_at(&self, index: Index) -> Option<u64> {
        let distance = usize::try_from(index.above(self.base)).ok()?;
        let slot = distance.checked_sub(1)?;
        self.first_hashes.get(slot).copied()
    }

    /// Returns the term of the first entry that any log had at `index`. Tries the newest term first, as the usual case.
    fn first_term_at(&self, index: Index) -> Term {
        match self.first_terms.last() {
            Some((run_start, term)) if *run_start <= index => *term,
            _ => term_in_runs(&self.first_terms, index),
        }
    }

    /// Records an entry, with the hash of its log up to there.
    #[inline]
    pub(super) fn record(&mut self, position: LogPosition, hash: u64) -> Result<(), LogMismatch> {
        let LogPosition { index, term } = position;
        let is_new_index = index.above(self.base) == self.first_hashes.len() as u64 + 1;
        if is_new_index {
            self.first_hashes.push(hash);
            if self.first_terms.last().is_none_or(|(_, last_term)| *last_term != term) {
                self.first_terms.push((index, term));
            }
            return Ok(());
        }
        match self.hash_at(position) {
            Some(known_hash) if known_hash == hash => Ok(()),
            Some(_) => Err(LogMismatch),
            None => {
                Arc::make_mut(&mut self.other_hashes).insert((index, term), hash);
                Ok(())
            }
        }
    }
}

/// A term for each index, run-length encoded: the first index of each run, and its term.
pub(super) type TermRuns = SharedList<(Index, Term)>;

/// The term of the run that contains an index; 0 before the first run.
pub(super) fn term_in_runs(runs: &TermRuns, index: Index) -> Term {
    let runs_started = runs.partition_point(|(run_start, _)| *run_start <= index);
    let run = runs_started.checked_sub(1).and_then(|slot| runs.get(slot));
    run.map_or(Term::ZERO, |(_, term)| *term)
}
