//! Queries over several keys, patterns, the cursors of `SCAN`, and hash slots.

use super::output::RedisReply;
use crate::command::KEY_BYTES_MAX;
use crate::serve::disk::files::random;
use crate::state::Store;
use std::collections::VecDeque;
use std::sync::Arc;

/// One `SCAN` looks at this many keys at most, whatever its `COUNT`.
pub const SCAN_KEYS_MAX: usize = 100_000;
/// The work that one query may spend on trying a star again, in bytes compared.
const BACKTRACKING_MAX: usize = 10_000_000;
/// Retries that fail within this many bytes are ordinary, and are not counted.
const SHORT_RETRY: usize = 8;
const CURSORS_MAX: usize = 4096;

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

/// The positions of the latest scans. A cursor must be a number, and a key's place changes as others come and go, so
/// the server remembers the key. An unknown cursor begins again, since a scan may repeat keys but must not miss any.
#[derive(Debug)]
pub struct Cursors {
    /// Random, so that the cursors of another server are unknown; small enough for JavaScript's numbers.
    first: u64,
    last_keys: VecDeque<Box<[u8]>>,
}

impl Default for Cursors {
    fn default() -> Self {
        Self { first: (random() >> 13) + 1, last_keys: VecDeque::new() }
    }
}

impl Query {
    pub fn first_key(&self) -> Option<&Arc<[u8]>> {
        match self {
            Self::Get(key) => Some(key),
            Self::MGet(keys) | Self::Exists(keys) => keys.first(),
            _ => None,
        }
    }

    /// The key under which a run shows this read.
    pub fn shown_key(&self) -> Arc<[u8]> {
        let key = self.first_key().filter(|key| (1..=KEY_BYTES_MAX).contains(&key.len()));
        key.map_or_else(|| b"*"[..].into(), Arc::clone)
    }

    /// Its cost in `GET`s: the number of keys that it may look at.
    pub fn weight(&self) -> usize {
        match self {
            Self::Get(_) | Self::Size => 1,
            Self::MGet(keys) | Self::Exists(keys) => keys.len(),
            Self::Scan { count, .. } => *count,
            Self::Keys(_) => SCAN_KEYS_MAX,
        }
    }

    pub fn answer(&self, store: &Store, cursors: &mut Cursors) -> RedisReply {
        let value = |key: &Arc<[u8]>| {
            store.get(key).map_or(RedisReply::Nil, |it| RedisReply::Bulk(Arc::clone(&it.value)))
        };
        let all = || store.iter().map(|(key, _)| key);
        match self {
            Self::Get(key) => value(key),
            Self::MGet(keys) => RedisReply::Array(keys.iter().map(value).collect()),
            Self::Exists(keys) => {
                RedisReply::count(keys.iter().filter(|key| store.get(key).is_some()).count())
            }
            Self::Size => RedisReply::count(store.iter().len()),
            Self::Keys(pattern) => match matching(all(), pattern) {
                (found, seen) if seen == store.iter().len() => RedisReply::keys(found.into_iter()),
                _ => RedisReply::error("ERR this pattern takes too long to match: use SCAN"),
            },
            Self::Scan { cursor, pattern, count } => {
                let from = cursors.last_key(*cursor).map_or(0, |last| place_after(store, last));
                let page = store.iter().skip(from).take(*count).map(|(key, _)| key);
                let (found, count) =
                    pattern.as_ref().map_or((Vec::new(), *count), |it| matching(page, it));
                let keys = RedisReply::keys(found.into_iter());
                let last = store
                    .iter()
                    .nth((from + count).saturating_sub(1))
                    .filter(|_| from + count < store.iter().len());
                let next = last.map_or(0, |(key, _)| cursors.remember(key));
                RedisReply::Array(vec![RedisReply::bulk(next.to_string()), keys])
            }
        }
    }
}

impl Cursors {
    fn last_key(&self, cursor: u64) -> Option<&[u8]> {
        self.last_keys
            .get(usize::try_from(cursor.checked_sub(self.first)?).ok()?)
            .map(AsRef::as_ref)
    }

    fn remember(&mut self, key: &[u8]) -> u64 {
        if self.last_keys.len() == CURSORS_MAX {
            self.last_keys.pop_front();
            self.first += 1;
        }
        self.last_keys.push_back(key.into());
        self.first + self.last_keys.len() as u64 - 1
    }
}

/// The number of keys up to and including this one, which may have been deleted.
fn place_after(store: &Store, last: &[u8]) -> usize {
    let (mut low, mut high) = (0, store.iter().len());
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

/// The keys that match, and how many were looked at before the budget ran out: at least one, if there are any.
fn matching<'a>(keys: impl Iterator<Item = &'a [u8]>, pattern: &[u8]) -> (Vec<&'a [u8]>, usize) {
    let (mut found, mut seen, mut work) = (Vec::new(), 0, 0);
    for key in keys {
        if work > BACKTRACKING_MAX {
            break;
        }
        seen += 1;
        if match_counting(pattern, key, &mut work) {
            found.push(key);
        }
    }
    (found, seen)
}

pub fn matches(pattern: &[u8], key: &[u8]) -> bool {
    match_counting(pattern, key, &mut 0)
}

/// Redis' patterns: `*`, `?`, `[a-z]`, `[^a]` and `\`. Only the last star is ever tried again, so no pattern explodes.
fn match_counting(mut pattern: &[u8], mut key: &[u8], work: &mut usize) -> bool {
    let mut retry = None;
    loop {
        if let Some(rest) = pattern.strip_prefix(b"*") {
            if rest.is_empty() {
                return true;
            }
            (pattern, retry) = (rest, Some((rest, key)));
            continue;
        }
        let Some((byte, behind)) = key.split_first() else { return pattern.is_empty() };
        if let Some(rest) = match_one(pattern, *byte) {
            (pattern, key) = (rest, behind);
        } else if let Some((rest, [_, later @ ..])) = retry {
            let class = if pattern.starts_with(b"[") { pattern.len() } else { 0 };
            *work += (rest.len() - pattern.len() + class).saturating_sub(SHORT_RETRY);
            (pattern, key, retry) = (rest, later, Some((rest, later)));
        } else {
            return false;
        }
    }
}

/// The rest of a pattern, if its first element matches a byte.
fn match_one(pattern: &[u8], byte: u8) -> Option<&[u8]> {
    let (is_negated, mut class) = match pattern {
        [b'[', b'^', class @ ..] => (true, class),
        [b'[', class @ ..] => (false, class),
        [b'?', rest @ ..] => return Some(rest),
        [b'\\', own, rest @ ..] | [own, rest @ ..] => return (*own == byte).then_some(rest),
        [] => return None,
    };
    let mut is_in = false;
    loop {
        let (low, high, rest) = match class {
            [] => return (is_in != is_negated).then_some(class),
            [b']', rest @ ..] => return (is_in != is_negated).then_some(rest),
            [b'\\', own, rest @ ..] => (own, own, rest),
            [from, b'-', to, rest @ ..] => (from.min(to), from.max(to), rest),
            [own, rest @ ..] => (own, own, rest),
        };
        (is_in, class) = (is_in || (*low..=*high).contains(&byte), rest);
    }
}

/// The hash slot of a key: the CRC-16 (XMODEM) of its `{tag}`, or of all of it.
pub fn slot(key: &[u8]) -> u16 {
    let tag = key.iter().position(|byte| *byte == b'{').and_then(|open| {
        let rest = &key[open + 1..];
        Some(&rest[..rest.iter().position(|byte| *byte == b'}')?])
    });
    let step = |crc: u16, _| if crc & 0x8000 == 0 { crc << 1 } else { (crc << 1) ^ 0x1021 };
    let hashed = tag.filter(|tag| !tag.is_empty()).unwrap_or(key).iter();
    hashed.fold(0, |crc, byte| (0..8).fold(crc ^ (u16::from(*byte) << 8), step)) % 16384
}
