//! Visited set: a table of state hashes. It takes 10 to 21 bytes per state, and half as much again while it grows.
//!
//! It is never iterated, so its order cannot matter. With a million states, one search in 40 million has a hash
//! collision, and then skips a state.

use hashbrown::HashTable;

#[derive(Clone, Debug, Default)]
pub(super) struct VisitedSet(HashTable<u64>);

impl VisitedSet {
    /// Adds a hash, and returns whether it is new.
    pub(super) fn insert(&mut self, hash: u64) -> bool {
        let old_len = self.0.len();
        // The values are already hashes, so the table uses the identity as its hash function.
        self.0.entry(hash, |stored| *stored == hash, |stored| *stored).or_insert(hash);
        self.0.len() > old_len
    }
}
