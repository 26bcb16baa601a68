//! The key-value store, to which committed commands are applied in log order. Replaying them rebuilds it.
//!
//! Clones share structure ([`super::tree`]), so keeping one costs only as much as is written afterwards.

use super::tree::BPlusTree;
pub use super::tree::Memory;
use crate::raft::command::{Command, Reply, Serial, Sum, SumError};
use crate::raft::ids::{Index, NodeId};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A stored value.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StoreEntry {
    pub value: Arc<[u8]>,
    /// The index of the entry that set it.
    pub set_by: Index,
}

/// The last command of a client session that was applied.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SessionEntry {
    /// Its serial number.
    pub number: u64,
    /// The index of its entry.
    pub by: Index,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Session {
    last: SessionEntry,
    /// The reply to that command, if it was an increment.
    sum: Option<Sum>,
}

/// An ordered map from keys to values, and the last applied command of each client session. The sessions are replicated
/// state too: servers that have applied the same entries have the same ones.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Store {
    tree: BPlusTree,
    /// `None` before the first command of a session; shared between copies until one of them changes.
    sessions: Option<Arc<BTreeMap<u64, Session>>>,
    /// The network addresses from the applied configuration entries, kept here so that snapshots have them.
    addresses: Option<Arc<BTreeMap<NodeId, Arc<str>>>>,
}

impl Store {
    /// Applies the command committed at `index`, and returns the client's reply.
    pub fn apply(&mut self, index: Index, command: &Command<'_>) -> Reply {
        match *command {
            Command::Set { key, value } => {
                self.tree.set(key, value, index);
                Reply::Ok
            }
            Command::Delete { key } => {
                if self.get(key).is_some() {
                    self.tree.remove(key);
                }
                Reply::Ok
            }
            Command::Get { key } => match self.get(key) {
                Some(entry) => Reply::Value(Arc::clone(&entry.value)),
                None => Reply::Absent,
            },
            Command::Increment { key, by } => Reply::Sum(self.increment(index, key, by)),
        }
    }

    fn increment(&mut self, index: Index, key: &[u8], by: i64) -> Sum {
        let parse = |entry: &StoreEntry| str::from_utf8(&entry.value).ok()?.parse::<i64>().ok();
        let old = self.get(key).map_or(Some(0), parse).ok_or(SumError::NotAnInteger)?;
        let sum = old.checked_add(by).ok_or(SumError::Overflow)?;
        self.tree.set(key, sum.to_string().as_bytes(), index);
        Ok(sum)
    }

    /// Like [`Self::apply`], and records the command as the last one of its session.
    pub fn apply_in_session(
        &mut self,
        serial: Serial,
        index: Index,
        command: &Command<'_>,
    ) -> Reply {
        let reply = self.apply(index, command);
        let sum = if let Reply::Sum(sum) = reply { Some(sum) } else { None };
        self.record_session(serial, index, sum);
        reply
    }

    /// The reply to a client's last command, if that was an increment. No other reply needs saving: that to a set or a
    /// delete is always the same, and a read can be repeated.
    pub fn saved_sum(&self, client: u64) -> Option<Sum> {
        self.sessions.as_ref()?.get(&client)?.sum
    }

    /// The last command applied for a client.
    pub fn last_applied_for(&self, client: u64) -> Option<SessionEntry> {
        Some(self.sessions.as_ref()?.get(&client)?.last)
    }

    /// The last command applied for each client, in client order.
    pub fn sessions(&self) -> impl Iterator<Item = (u64, SessionEntry)> {
        let sessions = self.sessions.iter().flat_map(|sessions| sessions.iter());
        sessions.map(|(client, session)| (*client, session.last))
    }

    /// Records that the entry at `index` applied a session's command, and has no reply to save.
    pub fn record_applied(&mut self, serial: Serial, index: Index) {
        self.record_session(serial, index, None);
    }

    pub(crate) fn record_session(&mut self, serial: Serial, index: Index, sum: Option<Sum>) {
        let last = SessionEntry { number: serial.number, by: index };
        Arc::make_mut(self.sessions.get_or_insert_default())
            .insert(serial.client, Session { last, sum });
    }

    /// Drops all client sessions, and keeps the keys.
    pub fn forget_sessions(&mut self) {
        self.sessions = None;
    }

    /// The addresses of all server processes that were ever added, including those removed since.
    pub(crate) fn addresses(&self) -> BTreeMap<NodeId, Arc<str>> {
        self.addresses.as_deref().cloned().unwrap_or_default()
    }

    pub(crate) fn add_addresses(&mut self, addresses: BTreeMap<NodeId, Arc<str>>) {
        if !addresses.is_empty() {
            Arc::make_mut(self.addresses.get_or_insert_default()).extend(addresses);
        }
    }

    pub(crate) fn forget_addresses(&mut self) {
        self.addresses = None;
    }

    pub fn get(&self, key: &[u8]) -> Option<&StoreEntry> {
        self.tree.get(key)
    }

    /// The position of a key in key order, counted from 0, if it is present.
    pub fn place(&self, key: &[u8]) -> Option<usize> {
        self.tree.search_rank(key).ok()
    }

    /// All keys and values, in key order. Skipping any number of them takes logarithmic time.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (&[u8], &StoreEntry)> {
        // Return the tree's iterator directly: an adapter such as `map` would lose its fast `nth`.
        self.tree.iter()
    }

    /// The approximate memory use of the keys and values.
    pub fn memory(&self) -> Memory {
        self.tree.memory()
    }

    /// A hash of all keys and values, ignoring which entries set them. Only changed parts are hashed again.
    pub fn hash(&self) -> u64 {
        self.tree.hash()
    }

    /// Precomputes the hashes of up to `budget` leaves, and counts `budget` down. Returns whether all are done.
    pub fn hash_ahead(&self, budget: &mut usize) -> bool {
        self.tree.hash_ahead(budget)
    }

    /// Whether two stores have the same keys and values, judging by their hashes.
    pub fn agrees_with(&self, other: &Self) -> bool {
        self.tree.len() == other.tree.len() && self.hash() == other.hash()
    }

    /// The first `count_max` keys, in order, that have different values or are in only one store. Once the hashes are known,
    /// the cost grows with the keys found and the logarithm of the stores' size.
    #[doc(hidden)]
    pub fn differing_keys<'a>(&'a self, other: &'a Self, count_max: usize) -> Vec<&'a [u8]> {
        self.tree.differing_keys(&other.tree, count_max)
    }
}
