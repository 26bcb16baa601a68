//! The key-value store, to which committed commands are applied in log order. Replaying them rebuilds it.
//!
//! Clones share structure ([`super::tree`]), so keeping one costs only as much as is written afterwards.

use super::tree::BPlusTree;
pub use super::tree::Memory;
use crate::raft::command::{Command, Reply, Serial};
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

/// An ordered map from keys to values, and the last applied command of each client session. The sessions are replicated
/// state too: servers that have applied the same entries have the same ones.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Store {
    tree: BPlusTree,
    /// `None` before the first command of a session; shared between copies until one of them changes.
    sessions: Option<Arc<BTreeMap<u64, SessionEntry>>>,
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
        }
    }

    /// The last command applied for a client.
    pub fn last_applied_for(&self, client: u64) -> Option<SessionEntry> {
        self.sessions.as_ref()?.get(&client).copied()
    }

    /// The last command applied for each client, in client order.
    pub fn sessions(&self) -> impl Iterator<Item = (u64, SessionEntry)> {
        let sessions = self.sessions.iter().flat_map(|sessions| sessions.iter());
        sessions.map(|(client, session)| (*client, *session))
    }

    /// Records that the entry at `index` applied a session's command.
    pub fn record_applied(&mut self, serial: Serial, index: Index) {
        let sessions = Arc::make_mut(self.sessions.get_or_insert_default());
        sessions.insert(serial.client, SessionEntry { number: serial.number, by: index });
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
