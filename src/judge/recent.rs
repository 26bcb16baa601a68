//! A map that forgets its oldest keys, so that a long trace takes no more memory than a short one.

use std::collections::BTreeMap;

/// Keeps at least the `KEPT` keys that were used last, and at most twice as many.
#[derive(Debug)]
pub struct Recent<V, const KEPT: usize> {
    new: BTreeMap<u64, V>,
    old: BTreeMap<u64, V>,
    has_forgotten: bool,
}

impl<V, const KEPT: usize> Default for Recent<V, KEPT> {
    fn default() -> Self {
        Self { new: BTreeMap::new(), old: BTreeMap::new(), has_forgotten: false }
    }
}

impl<V, const KEPT: usize> Recent<V, KEPT> {
    pub fn get(&self, key: u64) -> Option<&V> {
        self.new.get(&key).or_else(|| self.old.get(&key))
    }

    pub fn remove(&mut self, key: u64) -> Option<V> {
        let (new, old) = (self.new.remove(&key), self.old.remove(&key));
        new.or(old)
    }

    pub fn insert(&mut self, key: u64, value: V) {
        if self.new.len() >= KEPT {
            self.has_forgotten |= !self.old.is_empty();
            self.old = std::mem::take(&mut self.new);
        }
        self.new.insert(key, value);
    }

    pub fn has_forgotten(&self) -> bool {
        self.has_forgotten
    }
}
