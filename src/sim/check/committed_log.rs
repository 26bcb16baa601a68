//! The committed log: every entry that was ever committed, and the term in which that first happened.

use super::chains::{Chains, EMPTY_HASH, TermRuns, term_in_runs};
use crate::raft::ids::{Index, Term};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Gives the running hash at each committed index. The committed entry is nearly always the first entry ever seen at
/// its index, and [`Chains`] already has that hash. So only the exceptions are stored here.
#[derive(Clone, Debug, Default)]
pub(super) struct CommittedLog {
    last: Index,
    /// The hashes that differ from [`Chains::first_hash_at`].
    exceptions: Arc<BTreeMap<Index, u64>>,
    /// The terms in which entries were first committed.
    commit_terms: TermRuns,
    /// The last index and hash of each rival: a log that conflicts with this one, but that a server treated as
    /// committed. Empty unless an invariant was violated.
    rivals: Arc<Vec<(Index, u64)>>,
}

impl CommittedLog {
    /// A committed log whose entries up to `last` are unknown.
    pub(super) fn starting_after(last: Index) -> Self {
        Self { last, ..Self::default() }
    }

    pub(super) fn last(&self) -> Index {
        self.last
    }

    /// The hash of the committed log up to an index; `None` beyond its end.
    pub(super) fn hash_at(&self, index: Index, chains: &Chains) -> Option<u64> {
        if index == Index::ZERO {
            return Some(EMPTY_HASH);
        }
        if index > self.last {
            return None;
        }
        if self.exceptions.is_empty() {
            return chains.first_hash_at(index);
        }
        let exception = self.exceptions.get(&index).copied();
        exception.or_else(|| chains.first_hash_at(index))
    }

    /// Appends an entry that was first committed in `commit_term`.
    pub(super) fn push(&mut self, hash: u64, commit_term: Term, chains: &Chains) {
        self.last = self.last.next();
        if chains.first_hash_at(self.last) != Some(hash) {
            Arc::make_mut(&mut self.exceptions).insert(self.last, hash);
        }
        if self.commit_terms.last().is_none_or(|(_, term)| *term != commit_term) {
            self.commit_terms.push((self.last, commit_term));
        }
    }

    /// Returns the last index and the hash of each rival log.
    pub(super) fn rivals(&self) -> impl Iterator<Item = (Index, u64)> {
        self.rivals.iter().copied()
    }

    /// Records a rival log that ends at `last`, and drops the earlier rivals that are prefixes of it. `has_hash_at`
    /// tests whether the new rival has a given hash at an index.
    pub(super) fn add_rival(
        &mut self,
        last: Index,
        hash: u64,
        has_hash_at: impl Fn(Index, u64) -> bool,
    ) {
        let rivals = Arc::make_mut(&mut self.rivals);
        rivals.retain(|&(rival_last, rival_hash)| {
            rival_last > last || !has_hash_at(rival_last, rival_hash)
        });
        rivals.push((last, hash));
    }

    /// The term in which an index was first committed.
    pub(super) fn commit_term(&self, index: Index) -> Term {
        term_in_runs(&self.commit_terms, index)
    }

    /// The last index that was committed in a term before this one; 0 if none was.
    pub(super) fn last_committed_before(&self, term: Term) -> Index {
        let mut run_end = self.last();
        let newest_first = self.commit_terms.iter_from(0).rev();
        for (run_start, commit_term) in newest_first {
            if *commit_term < term {
                return run_end;
            }
            run_end = run_start.prev();
        }
        Index::ZERO
    }
}
