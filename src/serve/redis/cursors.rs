//! Maps `SCAN` cursors to keys. A cursor must be a number, but a key's position changes with inserts and deletes, so
//! the server remembers the last key of each page.
//!
//! All scans share one table, and a page ends at a key that already has a cursor if possible. So the table grows with
//! the store, not with the number of scans, and fills up only if keys keep being replaced by new ones. An unknown
//! cursor restarts the scan, which may repeat keys but must not miss any.

use crate::serve::disk::files::random;
use std::collections::{BTreeMap, VecDeque};
use std::ops::Bound::Included;
use std::sync::Arc;

/// Beyond this, the oldest cursors are forgotten.
const BYTES_MAX: usize = 32 << 20;
/// The memory overhead of a cursor, excluding its key.
const CURSOR_BYTES: usize = 96;
/// The first cursor is below 2^51, so that all later ones are exact in JavaScript's numbers too.
const FIRST_CURSOR_BITS: u32 = 51;

#[derive(Debug)]
pub struct Cursors {
    /// The oldest cursor. Numbering starts at random, so that another server's cursors are not valid here.
    first_cursor: u64,
    /// The key at which each page has ended, in the order of their cursors.
    last_keys: VecDeque<Arc<[u8]>>,
    cursor_by_key: BTreeMap<Arc<[u8]>, u64>,
    bytes: usize,
}

impl Default for Cursors {
    fn default() -> Self {
        Self {
            first_cursor: (random() >> (u64::BITS - FIRST_CURSOR_BITS)) + 1,
            last_keys: VecDeque::new(),
            cursor_by_key: BTreeMap::new(),
            bytes: 0,
        }
    }
}

impl Cursors {
    /// Returns the minimum number of keys in a page that ends at `key`. With such pages, a scan of all `total` keys
    /// fills at most a quarter of the table.
    pub fn min_page_length(key: &[u8], total: usize) -> usize {
        total.saturating_mul(key.len() + CURSOR_BYTES).div_ceil(BYTES_MAX / 4)
    }

    pub fn last_key(&self, cursor: u64) -> Option<&[u8]> {
        let position = usize::try_from(cursor.checked_sub(self.first_cursor)?).ok()?;
        self.last_keys.get(position).map(AsRef::as_ref)
    }

    /// Chooses where a page ends, between `first` and `last`, preferring a key that already has a cursor. Returns the
    /// cursor and the key.
    pub fn cursor_for_page(&mut self, first: &[u8], last: &[u8]) -> (u64, Arc<[u8]>) {
        let mut known_keys = self.cursor_by_key.range::<[u8], _>((Included(first), Included(last)));
        if let Some((key, cursor)) = known_keys.next_back() {
            return (*cursor, Arc::clone(key));
        }
        self.bytes += last.len() + CURSOR_BYTES;
        while self.bytes > BYTES_MAX
            && let Some(oldest) = self.last_keys.pop_front()
        {
            self.cursor_by_key.remove(&oldest);
            self.bytes -= oldest.len() + CURSOR_BYTES;
            self.first_cursor += 1;
        }
        let key = Arc::<[u8]>::from(last);
        let cursor = self.first_cursor + self.last_keys.len() as u64;
        self.last_keys.push_back(Arc::clone(&key));
        self.cursor_by_key.insert(Arc::clone(&key), cursor);
        (cursor, key)
    }
}
