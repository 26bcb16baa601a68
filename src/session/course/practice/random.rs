//! Random choices that are the same on every machine.

use crate::raft::rng::SeededRng;

/// Returns one of the items at random, or `None` if there are none.
pub(super) fn pick<T>(rng: &mut SeededRng, items: impl IntoIterator<Item = T>) -> Option<T> {
    shuffled(rng, items).pop()
}

/// Returns one of the items, with a probability in proportion to the weight before it.
pub(super) fn weighted<T: Copy>(rng: &mut SeededRng, items: &[(u64, T)]) -> T {
    let mut remaining = rng.range(1..=items.iter().map(|(weight, _)| weight).sum());
    for &(weight, item) in items {
        if remaining <= weight {
            return item;
        }
        remaining -= weight;
    }
    unreachable!("the number is at most the sum of the weights")
}

pub(super) fn shuffled<T>(rng: &mut SeededRng, items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut items: Vec<_> = items.into_iter().collect();
    // The shuffle in `rand` may give another order in another version of that crate.
    for last in (1..items.len()).rev() {
        let other = rng.range(0..=last as u64);
        items.swap(last, usize::try_from(other).expect("it is an index of the vector"));
    }
    items
}
