//! The key-value stores in a picture: a bounded list of keys, and each server's values for them.

use crate::raft::ids::{Index, NodeSet, Term};

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Stores<'a> {
    /// The keys that clients have written, newest first. Those that differ come before the others, unless there are hundreds.
    pub keys: Vec<&'a [u8]>,
    /// Whether the scope has cut that list short.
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
    /// The sessions of the first clients. The scope limits them as it does the keys.
    pub sessions: Vec<Session>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Value<'a> {
    pub bytes: &'a [u8],
    /// The index of the entry that wrote it.
    pub index: Index,
    /// That entry's term. `None` once the log no longer has it.
    pub term: Option<Term>,
}

/// The last command of a client that a server has applied.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Session {
    pub client: u64,
    pub number: u64,
    pub index: Index,
}
