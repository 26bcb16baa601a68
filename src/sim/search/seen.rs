//! Visited set: an open-addressing table of state hashes. It takes 11 to 21 bytes per state, and half as much again
//! while it grows.
//!
//! It is never iterated, so its order cannot matter. With a million states, one search in 40 million has a hash
//! collision, and then skips a state.

#[derive(Clone, Debug)]
pub(super) struct VisitedSet {
    /// 0 marks an empty slot. The length is a power of two.
    places: Vec<u64>,
    count: usize,
}

impl Default for VisitedSet {
    fn default() -> Self {
        Self { places: vec![0; 1024], count: 0 }
    }
}

impl VisitedSet {
    /// Adds a hash, and returns whether it is new.
    pub(super) fn insert(&mut self, number: u64) -> bool {
        if self.count * 4 > self.places.len() * 3 {
            self.grow();
        }
        let is_new = put(&mut self.places, number.max(1));
        self.count += usize::from(is_new);
        is_new
    }

    fn grow(&mut self) {
        let mut places = vec![0; self.places.len() * 2];
        for number in self.places.iter().filter(|number| **number != 0) {
            put(&mut places, *number);
        }
        self.places = places;
    }
}

fn put(places: &mut [u64], number: u64) -> bool {
    let mask = places.len() - 1;
    let mut at = usize::try_from(number >> 16).unwrap_or_default() & mask;
    loop {
        match places[at] {
            0 => {
                places[at] = number;
                return true;
            }
            found if found == number => return false,
            _ => at = (at + 1) & mask,
        }
    }
}
