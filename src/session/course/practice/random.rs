//! Random choices that are the same on every machine.

use crate::raft::rng::SeededRng;

/// Returns one of the items at random, or `None` if there are none.
pub(super) fn pick<T>(rng: &mut SeededRng, items: impl IntoIterator<Item = T>) -> Option<T> {
    let mut items: Vec<_> = items.into_iter().collect();
    shuffle(rng, &mut items);
    items.pop()
}

pub(super) fn shuffle<T>(rng: &mut SeededRng, items: &mut [T]) {
    // The shuffle in `rand` may give another order in another version of that crate.
    for last in (1..items.len()).rev() {
        let other = rng.range(0..=last as u64);
        items.swap(last, usize::try_from(other).expect("it is an index of the slice"));
    }
}
