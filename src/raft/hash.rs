//! Hash functions that give the same result on every 64-bit machine, which the standard hashers do not promise.

// Without LTO, each hashed word would cost a function call. The `inline` marks save about a tenth of an idle tick.

use std::hash::{Hash, Hasher};
use std::sync::atomic::{AtomicU64, Ordering};

/// Folds a sequence of 64-bit words into a hash.
pub trait Mixer {
    /// Mixes in one more word.
    fn word(&mut self, word: u64);

    /// The hash of the words so far.
    fn number(&self) -> u64;
}

/// A [`Hasher`] that feeds its input to a [`Mixer`], word by word.
#[derive(Clone, Copy, Debug, Default)]
pub struct WordHasher<M>(pub M);

impl<M: Mixer> Hasher for WordHasher<M> {
    fn finish(&self) -> u64 {
        self.0.number()
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0.word(bytes.len() as u64);
        let (words, rest) = bytes.as_chunks();
        for word in words {
            self.0.word(u64::from_le_bytes(*word));
        }
        if !rest.is_empty() {
            // Little-endian like the others, and padded with zeros.
            let last_word = rest.iter().rev().fold(0, |word, byte| word << 8 | u64::from(*byte));
            self.0.word(last_word);
        }
    }

    #[inline]
    fn write_u8(&mut self, word: u8) {
        self.0.word(u64::from(word));
    }

    fn write_u32(&mut self, word: u32) {
        self.0.word(u64::from(word));
    }

    #[inline]
    fn write_u64(&mut self, word: u64) {
        self.0.word(word);
    }

    fn write_u128(&mut self, word: u128) {
        let [low, high] = halves(word);
        self.0.word(low);
        self.0.word(high);
    }

    #[inline]
    fn write_usize(&mut self, word: usize) {
        self.0.word(word as u64);
    }

    #[inline]
    fn write_isize(&mut self, word: isize) {
        self.0.word(u64::try_from(word).unwrap_or(u64::MAX));
    }
}

/// The low half and the high half.
#[expect(clippy::cast_possible_truncation, reason = "each cast keeps one half")]
fn halves(wide: u128) -> [u64; 2] {
    [wide as u64, (wide >> 64) as u64]
}

/// A hasher for values that are compared by hash alone. Any change of the input affects every bit of the result.
pub type StateHasher = WordHasher<StateMixer>;

/// The [`Mixer`] of [`StateHasher`].
#[derive(Clone, Copy, Debug)]
pub struct StateMixer(u64);

// Two odd constants with well-mixed bits.
const MIX_A: u64 = 0x9E37_79B9_7F4A_7C15;
const MIX_B: u64 = 0xD6E8_FEB8_6659_FD93;

impl Default for StateMixer {
    fn default() -> Self {
        Self(MIX_B)
    }
}

impl Mixer for StateMixer {
    #[inline]
    fn word(&mut self, word: u64) {
        // Folded multiply: every bit of the word affects every bit of the result.
        let mixed = self.0.rotate_left(29) ^ word;
        let [low, high] = halves(u128::from(mixed.wrapping_add(MIX_A)) * u128::from(MIX_B));
        self.0 = low ^ high ^ mixed.rotate_left(7);
    }

    fn number(&self) -> u64 {
        self.0
    }
}

/// Mixes two more numbers into a hash, such as server ids or other hashes.
pub fn hash_with(hash: u64, [first, second]: [u64; 2]) -> u64 {
    // Different odd factors distinguish the two positions, so one round of mixing is enough.
    let word =
        hash.wrapping_add(first.wrapping_mul(MIX_A)).wrapping_add(second.wrapping_mul(MIX_B));
    let mut mixer = StateMixer::default();
    mixer.word(word);
    mixer.number()
}

/// The lazily computed hash of an immutable value. Clones keep it.
#[derive(Debug, Default)]
pub struct CachedHash(
    /// 0 until it is computed.
    AtomicU64,
);

impl CachedHash {
    /// Returns the hash, calling `compute` the first time.
    pub fn get(&self, compute: impl FnOnce() -> u64) -> u64 {
        let cached = self.0.load(Ordering::Relaxed);
        if cached != 0 {
            return cached;
        }
        let hash = compute();
        self.0.store(hash, Ordering::Relaxed);
        hash
    }
}

impl Clone for CachedHash {
    fn clone(&self) -> Self {
        Self(AtomicU64::new(self.0.load(Ordering::Relaxed)))
    }
}

/// Hashes a value with [`StateHasher`].
#[inline]
pub fn hash_of(value: impl Hash) -> u64 {
    let mut hasher = StateHasher::default();
    value.hash(&mut hasher);
    hasher.finish()
}
