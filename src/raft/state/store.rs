//! The store: committed commands in log order go in, bindings come out. Replaying the same commands rebuilds it.
//!
//! Copies share what they have in common ([`super::tree`]): one that is kept costs what is written after it.

pub use super::tree::Memory;
use super::tree::Tree;
use crate::command::{Command, Reply, Serial};
use crate::ids::{Index, NodeId};
use std::collections::BTreeMap;
use std::sync::Arc;

/// What a key is bound to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Binding {
    pub value: Arc<[u8]>,
    /// The index of the entry that set it.
    pub set_by: Index,
}

/// The last command of a client session that was applied.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Done {
    /// Its number among the client's.
    pub number: u64,
    /// The index of the entry that did it.
    pub by: Index,
}

/// Keys and their values, in the order of keys; and for each client session what it had done last. That is state like
/// the keys: every server that has applied the same entries has the same.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Store {
    tree: Tree,
    /// `None` before the first command of a session; shared between copies until one of them changes.
    sessions: Option<Arc<BTreeMap<u64, Done>>>,
    /// The addresses that applied configurations had, kept here so that snapshots have them.
    addresses: Option<Arc<BTreeMap<NodeId, Arc<str>>>>,
}

impl Store {
    /// Applies a command, the one just committed at `index`, and gives the client's reply.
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
            Command::Get { key } => {
                self.get(key).map_or(Reply::Absent, |bound| Reply::Value(Arc::clone(&bound.value)))
            }
        }
    }

    /// What was done last for a client session.
    pub fn done_for(&self, client: u64) -> Option<Done> {
        self.sessions.as_ref()?.get(&client).copied()
    }

    /// What was done last for each client session, in the order of clients.
    pub fn sessions(&self) -> impl Iterator<Item = (u64, Done)> {
        let sessions = self.sessions.iter().flat_map(|sessions| sessions.iter());
        sessions.map(|(client, done)| (*client, *done))
    }

    /// Notes that the entry at an index has done a command of a client session.
    pub fn note_done(&mut self, serial: Serial, by: Index) {
        let sessions = Arc::make_mut(self.sessions.get_or_insert_default());
        sessions.insert(serial.client, Done { number: serial.number, by });
    }

    /// Forgets what was done for client sessions, and keeps all keys.
    pub fn forget_sessions(&mut self) {
        self.sessions = None;
    }

    /// The addresses of the server processes that were added to the cluster, also of those that were removed since.
    pub(crate) fn addresses(&self) -> BTreeMap<NodeId, Arc<str>> {
        self.addresses.as_deref().cloned().unwrap_or_default()
    }

    #[inline(never)]
    pub(crate) fn note_addresses(&mut self, addresses: BTreeMap<NodeId, Arc<str>>) {
        if !addresses.is_empty() {
            Arc::make_mut(self.addresses.get_or_insert_default()).extend(addresses);
        }
    }

    /// What a key is bound to.
    pub fn get(&self, key: &[u8]) -> Option<&Binding> {
        self.tree.get(key)
    }

    /// The place of a key among all, if it is bound.
    pub fn place(&self, key: &[u8]) -> Option<usize> {
        self.tree.place(key)
    }

    /// All bindings, in the order of keys. To skip some costs the same however many they are.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (&[u8], &Binding)> {
        // No adapter around it: that would take each step that is skipped.
        self.tree.iter()
    }

    pub fn memory(&self) -> Memory {
        self.tree.memory()
    }

    /// A hash of all keys and values, whatever entries set them. Only what changed since it was last asked for is
    /// computed.
    pub fn hash(&self) -> u64 {
        self.tree.hash()
    }

    /// Computes what [`Self::hash`] will need, of this many leaves at most as are `left`, which it counts down. Tells
    /// whether that was all.
    pub fn hash_ahead(&self, left: &mut usize) -> bool {
        self.tree.hash_ahead(left)
    }

    /// Whether two stores hold the same keys with the same values, whatever entries set them; told by their hashes.
    pub fn agrees_with(&self, other: &Self) -> bool {
        self.tree.len() == other.tree.len() && self.hash() == other.hash()
    }

    /// The first `most` keys, in order, that the two stores bind to different values or only one of them binds. Once
    /// their hashes are known, the cost grows with the keys found and the logarithm of the stores' size.
    pub fn differing_keys<'a>(&'a self, other: &'a Self, most: usize) -> Vec<&'a [u8]> {
        let mut found = Vec::new();
        self.tree.differences(&other.tree, most, &mut found);
        found
    }
}
