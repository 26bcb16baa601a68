//! Queries over several keys, patterns, and hash slots.

use super::cursors::Cursors;
use super::output::RedisReply;
use crate::raft::command::KEY_BYTES_MAX;
use crate::raft::state::Store;
use crate::sim::cluster::action::Request;
use std::sync::Arc;

/// One `SCAN` looks at this many keys at most, whatever its `COUNT`.
pub const SCAN_KEYS_MAX: usize = 100_000;
/// The work that one query may spend on backtracking to a `*` of its pattern, in bytes compared.
const BACKTRACKING_MAX: usize = 10_000_000;
/// This many bytes of each retry do not count towards [`BACKTRACKING_MAX`].
const SHORT_RETRY_BYTES: usize = 8;
/// A page of `SCAN` ends once its keys have this many bytes.
const PAGE_BYTES_MAX: usize = 4 << 20;
/// A query that may look at more keys than this is heavy.
const LIGHT_KEYS_MAX: usize = 100;

/// The number of hash slots in a Redis cluster.
const SLOT_COUNT: u16 = 16384;

/// A read. It is answered from the store once the leader has proved that the store is current.
#[derive(Debug)]
pub enum Query {
    Get(Arc<[u8]>),
    MGet(Vec<Arc<[u8]>>),
    Exists(Vec<Arc<[u8]>>),
    Size,
    Keys(Vec<u8>),
    /// `pattern` is `None` if no key can match.
    Scan {
        cursor: u64,
        pattern: Option<Vec<u8>>,
        count: usize,
    },
}

impl Query {
    pub fn first_key(&self) -> Option<&Arc<[u8]>> {
        match self {
            Self::Get(key) => Some(key),
            Self::MGet(keys) | Self::Exists(keys) => keys.first(),
            _ => None,
        }
    }

    /// Returns the key that represents this read in a replay: its first key, or the mark for the whole store.
    pub fn display_key(&self) -> Arc<[u8]> {
        match self.first_key() {
            Some(key) if (1..=KEY_BYTES_MAX).contains(&key.len()) => Arc::clone(key),
            _ => Request::WHOLE_STORE.into(),
        }
    }

    /// The query's cost in `GET`s: the number of keys that it may look at.
    pub fn weight(&self) -> usize {
        match self {
            Self::Get(_) | Self::Size => 1,
            Self::MGet(keys) | Self::Exists(keys) => keys.len(),
            Self::Scan { count, .. } => *count,
            Self::Keys(_) => SCAN_KEYS_MAX,
        }
    }

    pub fn is_heavy(&self) -> bool {
        self.weight() > LIGHT_KEYS_MAX
    }

    /// Returns the reply's first byte, if that is known without running the query.
    pub fn first_reply_byte(&self) -> Option<u8> {
        match self {
            Self::MGet(_) | Self::Scan { .. } => Some(b'*'),
            Self::Keys(pattern) if is_cheap(pattern) => Some(b'*'),
            Self::Exists(_) | Self::Size => Some(b':'),
            Self::Get(_) | Self::Keys(_) => None,
        }
    }

    pub fn answer(&self, store: &Store, cursors: &mut Cursors) -> RedisReply {
        let get = |key: &Arc<[u8]>| match store.get(key) {
            Some(entry) => RedisReply::Bulk(Arc::clone(&entry.value)),
            None => RedisReply::Nil,
        };
        match self {
            Self::Get(key) => get(key),
            Self::MGet(keys) => RedisReply::Array(keys.iter().map(get).collect()),
            Self::Exists(keys) => {
                RedisReply::count(keys.iter().filter(|key| store.get(key).is_some()).count())
            }
            Self::Size => RedisReply::count(store.iter().len()),
            Self::Keys(pattern) => all_matching(store, pattern),
            Self::Scan { cursor, pattern, count } => {
                let (next_cursor, page) = match pattern {
                    Some(pattern) => scan(store, cursors, *cursor, pattern, *count),
                    None => (0, Vec::new()),
                };
                let keys = RedisReply::keys(page.into_iter());
                RedisReply::Array(vec![RedisReply::bulk(next_cursor.to_string()), keys])
            }
        }
    }
}

fn all_matching(store: &Store, pattern: &[u8]) -> RedisReply {
    let mut matching_keys = Vec::new();
    let mut work = 0;
    for (key, _) in store.iter() {
        if work > BACKTRACKING_MAX {
            return RedisReply::error("ERR this pattern takes too long to match: use SCAN");
        }
        if matches_counting_work(pattern, key, &mut work) {
            matching_keys.push(key);
        }
    }
    RedisReply::keys(matching_keys.into_iter())
}

/// Returns the next cursor and the matching keys of one page. At least one key is examined, if any is left.
fn scan<'a>(
    store: &'a Store,
    cursors: &mut Cursors,
    cursor: u64,
    pattern: &[u8],
    count: usize,
) -> (u64, Vec<&'a [u8]>) {
    let start = cursors.last_key(cursor).map_or(0, |last| rank_after(store, last));
    let total = store.iter().len();
    let mut keys = store.iter().skip(start).map(|(key, _)| key).peekable();
    let Some(first_key) = keys.peek().copied() else { return (0, Vec::new()) };
    let mut matching_keys = Vec::new();
    let mut work = 0;
    let mut bytes = 0;
    for (examined, key) in (1..).zip(keys) {
        if matches_counting_work(pattern, key, &mut work) {
            matching_keys.push(key);
            bytes += key.len();
        }
        let is_long_enough = examined >= count.max(Cursors::min_page_length(key, total));
        let is_costly = work > BACKTRACKING_MAX || bytes >= PAGE_BYTES_MAX;
        let has_more_keys = start + examined < total;
        if (is_long_enough || is_costly) && has_more_keys {
            // The page may end at an earlier key, which has a cursor already.
            let (next_cursor, last_key) = cursors.cursor_for_page(first_key, key);
            let kept_count = matching_keys.partition_point(|key| **key <= *last_key);
            matching_keys.truncate(kept_count);
            return (next_cursor, matching_keys);
        }
    }
    (0, matching_keys)
}

/// Counts the keys up to and including `last`, which need not exist any more.
fn rank_after(store: &Store, last: &[u8]) -> usize {
    let mut low = 0;
    let mut high = store.iter().len();
    while low < high {
        let middle = low.midpoint(high);
        if store.iter().nth(middle).is_some_and(|(key, _)| key <= last) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    low
}

/// Whether a pattern is too simple ever to run out of [`BACKTRACKING_MAX`].
fn is_cheap(pattern: &[u8]) -> bool {
    let after_star = pattern.iter().skip_while(|byte| **byte != b'*').skip(1);
    after_star.count() <= SHORT_RETRY_BYTES
}

pub fn matches(pattern: &[u8], key: &[u8]) -> bool {
    matches_counting_work(pattern, key, &mut 0)
}

/// Matches a Redis pattern with `*`, `?`, `[a-z]`, `[^a]` and `\`. It backtracks only to the last star, so it never
/// takes exponential time. The cost of backtracking is added to `work`.
fn matches_counting_work(mut pattern: &[u8], mut key: &[u8], work: &mut usize) -> bool {
    // The pattern after the last star, and the part of the key that it is being tried on.
    let mut retry = None;
    loop {
        if let Some(after_star) = pattern.strip_prefix(b"*") {
            if after_star.is_empty() {
                return true;
            }
            pattern = after_star;
            retry = Some((pattern, key));
            continue;
        }
        let Some((byte, key_rest)) = key.split_first() else { return pattern.is_empty() };
        if let Some(pattern_rest) = match_one(pattern, *byte) {
            pattern = pattern_rest;
            key = key_rest;
            continue;
        }
        // Let the last star take one more byte of the key.
        let Some((after_star, [_, shorter_key @ ..])) = retry else { return false };
        let matched_bytes = after_star.len() - pattern.len();
        // A class such as `[a-z]` may have been read up to the end of the pattern.
        let class_bytes = if pattern.starts_with(b"[") { pattern.len() } else { 0 };
        *work += (matched_bytes + class_bytes).saturating_sub(SHORT_RETRY_BYTES);
        pattern = after_star;
        key = shorter_key;
        retry = Some((pattern, key));
    }
}

/// The rest of a pattern, if its first element matches a byte.
fn match_one(pattern: &[u8], byte: u8) -> Option<&[u8]> {
    let (is_match, rest) = match pattern {
        [b'[', b'^', class @ ..] => {
            let (is_in_class, rest) = match_class(class, byte);
            (!is_in_class, rest)
        }
        [b'[', class @ ..] => match_class(class, byte),
        [b'?', rest @ ..] => (true, rest),
        [b'\\', literal, rest @ ..] | [literal, rest @ ..] => (*literal == byte, rest),
        [] => return None,
    };
    if is_match { Some(rest) } else { None }
}

/// Matches `byte` against a character class, given the pattern after the `[`. Also returns the pattern after the `]`,
/// which is empty if the class is not closed.
fn match_class(mut pattern: &[u8], byte: u8) -> (bool, &[u8]) {
    let mut is_in_class = false;
    loop {
        let (range, rest) = match pattern {
            [] => return (is_in_class, pattern),
            [b']', rest @ ..] => return (is_in_class, rest),
            [b'\\', escaped, rest @ ..] => (*escaped..=*escaped, rest),
            [from, b'-', to, rest @ ..] => (*from.min(to)..=*from.max(to), rest),
            [literal, rest @ ..] => (*literal..=*literal, rest),
        };
        is_in_class |= range.contains(&byte);
        pattern = rest;
    }
}

/// The hash slot of a key: from its `{tag}`, or from all of it.
pub fn slot(key: &[u8]) -> u16 {
    crc16(hash_tag(key).unwrap_or(key)) % SLOT_COUNT
}

/// The bytes between the first `{` and the next `}`, if there are any.
fn hash_tag(key: &[u8]) -> Option<&[u8]> {
    let open = key.iter().position(|byte| *byte == b'{')?;
    let rest = &key[open + 1..];
    let close = rest.iter().position(|byte| *byte == b'}')?;
    if close == 0 { None } else { Some(&rest[..close]) }
}

/// CRC-16 in the variant XMODEM.
fn crc16(bytes: &[u8]) -> u16 {
    const POLYNOMIAL: u16 = 0x1021;
    let mut crc = 0;
    for byte in bytes {
        crc ^= u16::from(*byte) << 8;
        for _ in 0..8 {
            crc = if crc & 0x8000 == 0 { crc << 1 } else { (crc << 1) ^ POLYNOMIAL };
        }
    }
    crc
}
