//! The key-value stores in a picture: a bounded list of keys, and each server's values for them.

use crate::raft::ids::{Index, NodeSet, Term};

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Stores<'a> {
    /// Those that differ come first, and among equals the newest.
    pub keys: Vec<&'a [u8]>,
    /// Whether the bound has left out some keys.
    pub has_more_keys: bool,
    /// The members whose whole stores are equal, in server order. Servers that are down or no members are in no group.
    pub groups: Vec<NodeSet>,
}

/// One server's store.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Store<'a> {
    /// Figure 2's `lastApplied`.
    pub applied: Index,
    /// How many keys it has in all.
    pub key_count: usize,
    /// One for each of [`Stores::keys`].
    pub values: Vec<Option<Value<'a>>>,
    /// Those of the first clients, as many at most as there may be keys.
    pub sessions: Vec<Session>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Value<'a> {
    pub bytes: &'a [u8],
    /// The index of the entry that wrote it.
    pub index: Index,
    /// That entry's term. `None` once a snapshot has replaced it.
    pub term: Option<Term>,
}

/// The last command of a client that a server has applied.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Session {
    pub client: u64,
    pub number: u64,
    pub index: Index,
}
