//! Seeded random number generators, which a node needs to start and to tick.
//!
//! There is one generator per purpose, node and restart. So adding or removing a fault in one place never shifts the
//! numbers drawn in another.
//!
//! Only integer ranges are offered, each sampled with one draw and a widening multiplication. So the numbers are the
//! same on every machine and with every version of `rand`.

use rand::Rng as _;
use rand::SeedableRng as _;
use rand::rngs::Xoshiro256PlusPlus;
use std::hash::{Hash, Hasher};
use std::ops::RangeInclusive;

/// What a generator is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Purpose {
    /// Message delay, loss and duplication.
    Network = 1,
    /// Election timeouts.
    Timers = 2,
    /// The salt of a disk's file, and the location of injected damage.
    Disk = 3,
    /// The fault schedule of a random run. The kind of fault is passed as `node`.
    Faults = 4,
}

/// A seeded generator of uniform integers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SeededRng(Xoshiro256PlusPlus);

impl SeededRng {
    /// The generator for a purpose. `life` changes with each start of the node. `node` and `life` are both 0 for a
    /// generator that belongs to no node.
    pub fn new(seed: u64, purpose: Purpose, node: u64, life: u64) -> Self {
        let words = [seed, purpose as u64, node, life];
        // Every word must affect the whole state, because the first two outputs depend on only part of it.
        let folded = words.into_iter().fold(0, |folded, word| mix(folded ^ word));
        let mut state = [0; 4 * size_of::<u64>()];
        for (position, chunk) in (0..).zip(state.chunks_exact_mut(size_of::<u64>())) {
            chunk.copy_from_slice(&mix(folded.wrapping_add(position)).to_le_bytes());
        }
        Self(Xoshiro256PlusPlus::from_seed(state))
    }

    /// The next 64 bits.
    pub fn bits(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// A uniform number in the range, with a bias of at most `size / 2^64`. Always uses exactly one draw.
    pub fn range(&mut self, range: RangeInclusive<u64>) -> u64 {
        let (low, high) = range.into_inner();
        let bits = self.bits();
        if high <= low {
            // A single value, as in most network settings.
            return low;
        }
        let span = u128::from(high - low) + 1;
        let offset = (u128::from(bits) * span) >> 64;
        low + u64::try_from(offset).expect("an offset below a span of at most 2^64 fits")
    }

    /// True with a probability of `percent`. Always uses exactly one draw.
    pub fn percent(&mut self, percent: u64) -> bool {
        // For 0 the draw does not matter, and a range of one value saves the multiplication.
        let max = if percent == 0 { 0 } else { 99 };
        self.range(0..=max) < percent
    }
}

/// Hashes the next two outputs, without consuming them.
impl Hash for SeededRng {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let mut next = self.clone();
        (next.bits(), next.bits()).hash(hasher);
    }
}

/// Spreads a word's bits with the `SplitMix64` finaliser, because seeds and node ids have mostly zero bits.
fn mix(word: u64) -> u64 {
    let mut bits = word.wrapping_add(0x9E37_79B9_7F4A_7C15);
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    bits ^ (bits >> 31)
}
