//! Identifiers: newtypes for node ids, terms, log indexes and ticks, so that a term is never mistaken for an index.
//! Every other module needs them.
//!
//! Also sets and maps keyed by node. Read [`crate::raft::command`] next.

use serde::{Serialize, Serializer};
use std::collections::BTreeMap;
use std::{fmt, ops};

/// A server's number, counted from 1: `s1`, `s2`, ... (§5.1).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct NodeId(pub u64);

/// A term: Raft's logical clock (§5.1). Terms begin at 1; 0 is "before any term".
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Term(pub u64);

/// A position in the log. The first entry has index 1; 0 is "before the log".
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Index(pub u64);

/// A moment or a span of the simulated clock, in ticks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct Tick(pub u64);

/// The number of a client's request within a run, from 1. Written `r3`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
pub struct RequestId(pub u64);

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "r{}", self.0)
    }
}

/// The largest number of servers in a cluster, and the highest server id.
pub const NODES_MAX: u64 = 101;

impl NodeId {
    /// This node's position in a list kept in node order: 0 for `s1`.
    pub fn slot(self) -> usize {
        usize::try_from(self.0.saturating_sub(1)).unwrap_or(usize::MAX)
    }

    /// The inverse of [`Self::slot`]: `s1` for 0.
    pub fn at_slot(slot: usize) -> Self {
        Self(slot as u64 + 1)
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "s{}", self.0)
    }
}

/// Serialises as text: `"s1"`.
impl Serialize for NodeId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// How far a message's term may exceed the receiver's: a forged term near 2^64 must not make elections impossible.
pub const TERM_LEAP_MAX: u64 = 1 << 32;

/// The largest index accepted from a disk or a message. It leaves room for 2^32 more entries, which no run reaches.
pub const INDEX_MAX: u64 = u64::MAX - (1 << 32);

/// The largest term accepted from a disk or a message. It leaves room for 2^32 more elections, which no run reaches.
pub const TERM_MAX: u64 = u64::MAX - TERM_LEAP_MAX;

impl Term {
    /// Before any term.
    pub const ZERO: Self = Self(0);

    /// The term after this one. Terms from outside are at most [`TERM_MAX`], and an election raises a term by one.
    #[must_use]
    pub fn next(self) -> Self {
        Self(self.0.checked_add(1).expect("no run has 2^32 elections after TERM_MAX"))
    }

    /// Whether a node in term `current` may accept a message from this term.
    pub fn is_plausible_from(self, current: Self) -> bool {
        self.0 <= TERM_MAX && self.0.saturating_sub(current.0) <= TERM_LEAP_MAX
    }
}

impl fmt::Display for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Index {
    /// Before the log.
    pub const ZERO: Self = Self(0);
    /// The index of a log's first entry.
    pub const FIRST: Self = Self(1);

    /// The next index, saturating.
    #[must_use]
    pub fn next(self) -> Self {
        Self(self.0.saturating_add(1))
    }

    /// The previous index, saturating at 0.
    #[must_use]
    pub fn prev(self) -> Self {
        Self(self.0.saturating_sub(1))
    }

    /// Adds `count`, saturating.
    #[must_use]
    pub fn plus(self, count: u64) -> Self {
        Self(self.0.saturating_add(count))
    }

    /// The distance from `low` up to this index, saturating at 0.
    pub fn above(self, low: Self) -> u64 {
        self.0.saturating_sub(low.0)
    }
}

impl fmt::Display for Index {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Tick {
    /// Adds `ticks`, saturating.
    #[must_use]
    pub fn plus(self, ticks: u64) -> Self {
        Self(self.0.saturating_add(ticks))
    }
}

impl fmt::Display for Tick {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// A set of nodes, stored as a bit set.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct NodeSet {
    /// One bit per node, from `s1`. Two words, because a `u128` would force 16-byte alignment on every event that
    /// holds a set.
    low: u64,
    high: u64,
}

impl NodeSet {
    pub const EMPTY: Self = Self { low: 0, high: 0 };

    /// The nodes `s1` to `sN`; `count` is at most [`NODES_MAX`].
    pub fn first(count: u64) -> Self {
        (1..=count).map(NodeId).collect()
    }

    pub fn contains(self, node: NodeId) -> bool {
        // Called for every message, and a 128-bit shift is much slower.
        match node.0.wrapping_sub(1) {
            slot @ 0..64 => (self.low >> slot) & 1 == 1,
            slot @ 64..128 => (self.high >> (slot - 64)) & 1 == 1,
            _ => false,
        }
    }

    /// Adds the node and returns whether it is new. Ids above 128 are ignored.
    pub fn insert(&mut self, node: NodeId) -> bool {
        let is_new = !self.contains(node);
        match node.0.wrapping_sub(1) {
            slot @ 0..64 => self.low |= 1 << slot,
            slot @ 64..128 => self.high |= 1 << (slot - 64),
            _ => return false,
        }
        is_new
    }

    /// Removes the node and returns whether it was present.
    pub fn remove(&mut self, node: NodeId) -> bool {
        let was_present = self.contains(node);
        if was_present {
            *self = self.difference(Self::from_iter([node]));
        }
        was_present
    }

    pub fn len(self) -> usize {
        // Counting the bits of one byte is much faster than counting those of two words.
        match u8::try_from(self.low) {
            Ok(byte) if self.high == 0 => byte.count_ones() as usize,
            _ => (self.low.count_ones() + self.high.count_ones()) as usize,
        }
    }

    pub fn is_empty(self) -> bool {
        self == Self::EMPTY
    }

    /// How many nodes of the set come before this one; `None` if it is not in the set.
    pub fn rank(self, node: NodeId) -> Option<usize> {
        if !self.contains(node) {
            return None;
        }
        let lower_bits = self.bits() & ((1 << node.slot()) - 1);
        Some(lower_bits.count_ones() as usize)
    }

    /// The union of the two sets.
    #[must_use]
    pub fn union(self, other: Self) -> Self {
        Self { low: self.low | other.low, high: self.high | other.high }
    }

    /// The intersection of the two sets.
    #[must_use]
    pub fn intersection(self, other: Self) -> Self {
        Self::from_bits(self.bits() & other.bits())
    }

    /// The nodes of this set that are not in the other.
    #[must_use]
    pub fn difference(self, other: Self) -> Self {
        Self::from_bits(self.bits() & !other.bits())
    }

    /// The nodes, in node order.
    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        NodeSetIter(self)
    }

    /// The names of the nodes: `s1 s2 s3`, or an empty string.
    pub fn listed(self) -> String {
        self.iter().map(|node| node.to_string()).collect::<Vec<_>>().join(" ")
    }

    fn bits(self) -> u128 {
        u128::from(self.high) << 64 | u128::from(self.low)
    }

    #[expect(clippy::cast_possible_truncation, reason = "each word takes its half")]
    fn from_bits(bits: u128) -> Self {
        Self { low: bits as u64, high: (bits >> 64) as u64 }
    }
}

/// Iterator over a [`NodeSet`]. Its size hint is exact, so collecting it allocates once.
struct NodeSetIter(NodeSet);

impl Iterator for NodeSetIter {
    type Item = NodeId;

    #[inline]
    fn next(&mut self) -> Option<NodeId> {
        let Self(NodeSet { low, high }) = self;
        let (word, first_slot) = if *low != 0 { (low, 0) } else { (high, 64) };
        if *word == 0 {
            return None;
        }
        let lowest_bit = word.trailing_zeros() as usize;
        // Clears that bit.
        *word &= *word - 1;
        Some(NodeId::at_slot(first_slot + lowest_bit))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.0.len(), Some(self.0.len()))
    }
}

impl FromIterator<NodeId> for NodeSet {
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> Self {
        let mut set = Self::EMPTY;
        for node in nodes {
            set.insert(node);
        }
        set
    }
}

/// Serialises as a list of nodes: `["s1","s2"]`.
impl Serialize for NodeSet {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

impl fmt::Display for NodeSet {
    /// As the play language writes a set: `{s1 s2}`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{{}}}", self.listed())
    }
}

/// A map from node to value. The node ids may have gaps.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct NodeMap<T> {
    nodes: NodeSet,
    /// How many ids are consecutive from `s1`. These nodes, usually all of them, are indexed directly by their slot.
    gapless_len: usize,
    /// In node order.
    values: Vec<T>,
}

impl<T> NodeMap<T> {
    /// Calls `make_value` for each node, in node order.
    pub fn new(nodes: NodeSet, make_value: impl FnMut(NodeId) -> T) -> Self {
        let gapless_len = nodes.bits().trailing_ones() as usize;
        Self { nodes, gapless_len, values: nodes.iter().map(make_value).collect() }
    }

    /// Changes the keys to `nodes`. Keeps their existing values, and calls `make_value` for each new node.
    pub fn regroup(&mut self, nodes: NodeSet, mut make_value: impl FnMut(NodeId) -> T) {
        let values = std::mem::take(&mut self.values);
        let mut old_values: BTreeMap<NodeId, T> = self.nodes.iter().zip(values).collect();
        *self =
            Self::new(nodes, |node| old_values.remove(&node).unwrap_or_else(|| make_value(node)));
    }

    /// Adds a value for a node that has none.
    pub fn insert(&mut self, node: NodeId, value: T) {
        let mut new_value = Some(value);
        self.regroup(self.nodes.union(NodeSet::from_iter([node])), |_| {
            new_value.take().expect("all other nodes have a value")
        });
    }

    /// The nodes that have a value.
    pub fn nodes(&self) -> NodeSet {
        self.nodes
    }

    pub fn get(&self, node: NodeId) -> Option<&T> {
        self.values.get(self.position(node)?)
    }

    pub fn get_mut(&mut self, node: NodeId) -> Option<&mut T> {
        let position = self.position(node)?;
        self.values.get_mut(position)
    }

    fn position(&self, node: NodeId) -> Option<usize> {
        let slot = usize::try_from(node.0.wrapping_sub(1)).ok()?;
        if slot < self.gapless_len { Some(slot) } else { self.nodes.rank(node) }
    }

    /// The nodes with their values, in node order.
    pub fn iter(&self) -> impl Iterator<Item = (NodeId, &T)> {
        self.nodes.iter().zip(&self.values)
    }

    /// The values, in node order.
    pub fn values(&self) -> std::slice::Iter<'_, T> {
        self.values.iter()
    }

    /// The values, in node order.
    pub fn values_mut(&mut self) -> std::slice::IterMut<'_, T> {
        self.values.iter_mut()
    }
}

/// Panics if the node is not in the map.
impl<T> ops::Index<NodeId> for NodeMap<T> {
    type Output = T;

    fn index(&self, node: NodeId) -> &T {
        self.get(node).expect("the node is in the map")
    }
}

impl<T> ops::IndexMut<NodeId> for NodeMap<T> {
    fn index_mut(&mut self, node: NodeId) -> &mut T {
        self.get_mut(node).expect("the node is in the map")
    }
}
