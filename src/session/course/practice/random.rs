//! Random choices that are the same on every machine.

use crate::raft::rng::SeededRng;

/// Returns one of the items at random, or `None` if there are none.
pub(super) fn pick<T>(rng: &mut SeededRng, items: impl IntoIterator<Item = T>) -> Option<T> {
    let mut items: Vec<_> = items.into_iter().collect();
    shuffle(rng, &mut items);
    items.pop()
}

pub(super) fn shuffle<T>(rng: &mut SeededRng, items: &mut [T]) {
    items.sort_by_cached_key(|_| rng.bits());
}
