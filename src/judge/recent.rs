//! A bounded map: it forgets its oldest keys, so that a long trace takes no more memory than a short one.

use crate::raft::hash::StateHasher;
use std::hash::BuildHasherDefault;

/// A hash map for the look-ups that every line makes.
#[expect(
    clippy::disallowed_types,
    reason = "its hasher has no random seed, and nothing goes through it in order"
)]
pub type LookupMap<K, V> = std::collections::HashMap<K, V, BuildHasherDefault<StateHasher>>;

/// Keeps at least the `CAPACITY` most recently inserted keys, and at most twice as many.
#[derive(Debug)]
pub struct Recent<V, const CAPACITY: usize> {
    /// The current generation. When it is full it replaces `old`, whose keys are then forgotten.
    new: LookupMap<u64, V>,
    old: LookupMap<u64, V>,
    has_forgotten: bool,
}

impl<V, const CAPACITY: usize> Default for Recent<V, CAPACITY> {
    fn default() -> Self {
        Self { new: LookupMap::default(), old: LookupMap::default(), has_forgotten: false }
    }
}

impl<V, const CAPACITY: usize> Recent<V, CAPACITY> {
    pub fn get(&self, key: u64) -> Option<&V> {
        self.new.get(&key).or_else(|| self.old.get(&key))
    }

    /// Removes the key's newest value. If `old` also has the key, a lookup then finds that older value.
    pub fn remove(&mut self, key: u64) -> Option<V> {
        self.new.remove(&key).or_else(|| self.old.remove(&key))
    }

    pub fn insert(&mut self, key: u64, value: V) {
        if self.new.len() >= CAPACITY {
            self.has_forgotten |= !self.old.is_empty();
            std::mem::swap(&mut self.old, &mut self.new);
            self.new.clear();
        }
        self.new.insert(key, value);
    }

    pub fn has_forgotten(&self) -> bool {
        self.has_forgotten
    }
}
