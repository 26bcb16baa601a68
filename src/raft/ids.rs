//! The numbers of Raft, each with a type of its own, so that a term is never taken for an index.
//!
//! Knows nothing but arithmetic. Read [`crate::command`] next.

use serde::{Serialize, Serializer};
use std::collections::BTreeMap;
use std::{fmt, ops};

/// A server of the cluster, by its number from 1: `s1`, `s2`, .. (§5.1).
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

/// The most nodes that a cluster can hold, headless.
pub const NODES_MAX: u64 = 101;

impl NodeId {
    /// The place of this node in a list kept in node order: 0 for `s1`.
    pub fn slot(self) -> usize {
        usize::try_from(self.0.saturating_sub(1)).unwrap_or(usize::MAX)
    }

    /// The node at a place of a list kept in node order: `s1` for 0.
    pub fn at_slot(slot: usize) -> Self {
        Self(slot as u64 + 1)
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "s{}", self.0)
    }
}

/// As text: `"s1"`.
impl Serialize for NodeId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// How far above a node's own term another one may be: a forged term near 2^64 must not end elections for ever.
pub const TERM_LEAP_MAX: u64 = 1 << 32;

/// The largest index that is taken from outside: no run has the 2^32 entries that are left behind it.
pub const INDEX_MAX: u64 = u64::MAX - (1 << 32);

/// The largest term that a disk or a message may bring: from there 2^32 elections are left, which nobody lives to see.
pub const TERM_MAX: u64 = u64::MAX - TERM_LEAP_MAX;

impl Term {
    /// Before any term.
    pub const ZERO: Self = Self(0);

    /// The term after this one. Terms from outside are at most [`TERM_MAX`], and an election raises a term by one.
    #[must_use]
    pub fn next(self) -> Self {
        Self(
            self.0
                .checked_add(1)
                .expect("no run has the 2^32 elections that are left behind TERM_MAX"),
        )
    }

    /// Whether a message of this term can be believed by a node in term `mine`.
    pub fn is_plausible_from(self, mine: Self) -> bool {
        self.0 <= TERM_MAX && self.0.saturating_sub(mine.0) <= TERM_LEAP_MAX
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
    /// The place of a log's first entry.
    pub const FIRST: Self = Self(1);

    /// The index after this one; the last one there is stays where it is.
    #[must_use]
    pub fn next(self) -> Self {
        Self(self.0.saturating_add(1))
    }

    /// The index before this one; 0 stays 0.
    #[must_use]
    pub fn prev(self) -> Self {
        Self(self.0.saturating_sub(1))
    }

    /// The index `count` places further, at most the last one there is.
    #[must_use]
    pub fn plus(self, count: u64) -> Self {
        Self(self.0.saturating_add(count))
    }

    /// How many indexes lie above `low` up to and with this one; 0 where this is not above it.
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
    /// The moment `ticks` later, at most the last one there is.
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

/// A set of nodes, small enough to copy: who voted, who holds an entry, who is cut off.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct NodeSet {
    /// A bit for each node from `s1` on, in two words: one word of 128 bits would have every event that holds a set
    /// begin at a multiple of 16 bytes.
    low: u64,
    high: u64,
}

impl NodeSet {
    pub const EMPTY: Self = Self { low: 0, high: 0 };

    /// The nodes `s1` to `sN`; `count` is at most [`NODES_MAX`].
    pub fn first(count: u64) -> Self {
        (1..=count).map(NodeId).collect()
    }

    /// Whether the node is in the set.
    pub fn contains(self, node: NodeId) -> bool {
        // Asked for every message: a shift of 128 bits takes far longer.
        match node.0.wrapping_sub(1) {
            slot @ 0..64 => self.low >> slot & 1 == 1,
            slot @ 64..128 => self.high >> (slot - 64) & 1 == 1,
            _ => false,
        }
    }

    /// Puts the node in; tells whether it is new. A number beyond 128 is never in a set.
    pub fn insert(&mut self, node: NodeId) -> bool {
        let is_new = !self.contains(node);
        match node.0.wrapping_sub(1) {
            slot @ 0..64 => self.low |= 1 << slot,
            slot @ 64..128 => self.high |= 1 << (slot - 64),
            _ => return false,
        }
        is_new
    }

    /// Takes the node out; tells whether it was there.
    pub fn remove(&mut self, node: NodeId) -> bool {
        let was_in = self.contains(node);
        if was_in {
            *self = self.without(Self::from_iter([node]));
        }
        was_in
    }

    /// How many nodes are in the set.
    pub fn len(self) -> usize {
        // The bits of a byte are counted far sooner than those of two words.
        match u8::try_from(self.low) {
            Ok(few) if self.high == 0 => few.count_ones() as usize,
            _ => (self.low.count_ones() + self.high.count_ones()) as usize,
        }
    }

    /// Whether no node is in the set.
    pub fn is_empty(self) -> bool {
        self == Self::EMPTY
    }

    /// How many nodes of the set come before this one; `None` if it is not in the set.
    #[inline(never)]
    pub fn rank(self, node: NodeId) -> Option<usize> {
        let bit = Self::bit(node).filter(|_| self.contains(node))?;
        Some((self.bits() & (bit - 1)).count_ones() as usize)
    }

    #[must_use]
    pub fn or(self, other: Self) -> Self {
        Self { low: self.low | other.low, high: self.high | other.high }
    }

    #[must_use]
    pub fn and(self, other: Self) -> Self {
        Self::of_bits(self.bits() & other.bits())
    }

    /// The nodes of this set that are not in the other.
    #[must_use]
    pub fn without(self, other: Self) -> Self {
        Self::of_bits(self.bits() & !other.bits())
    }

    /// The nodes, in node order.
    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        Nodes(self)
    }

    /// `s1 s2 s3`; empty for nobody.
    pub fn listed(self) -> String {
        self.iter().map(|node| node.to_string()).collect::<Vec<_>>().join(" ")
    }

    fn bits(self) -> u128 {
        u128::from(self.high) << 64 | u128::from(self.low)
    }

    #[expect(clippy::cast_possible_truncation, reason = "each word takes its half")]
    fn of_bits(bits: u128) -> Self {
        Self { low: bits as u64, high: (bits >> 64) as u64 }
    }

    fn bit(node: NodeId) -> Option<u128> {
        let shift = u32::try_from(node.0.checked_sub(1)?).ok()?;
        1_u128.checked_shl(shift)
    }
}

/// The nodes of a set that are still to come. It says how many, so that a list of them is made in one piece.
struct Nodes(NodeSet);

impl Iterator for Nodes {
    type Item = NodeId;

    #[inline]
    fn next(&mut self) -> Option<NodeId> {
        let Self(NodeSet { low, high }) = self;
        let (rest, before) = if *low != 0 { (low, 0) } else { (high, 64) };
        (*rest != 0).then(|| {
            let slot = rest.trailing_zeros() as usize;
            *rest &= *rest - 1;
            NodeId::at_slot(before + slot)
        })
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

/// As a list of nodes: `["s1","s2"]`.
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

/// A value for each node of a set. Nodes are found by their numbers: some may be missing between others.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct NodeMap<T> {
    nodes: NodeSet,
    /// This many nodes from `s1` on are there without a gap, all of them in every cluster that no server has left: each
    /// has the place of its number.
    gapless: usize,
    /// In node order.
    values: Vec<T>,
}

impl<T> NodeMap<T> {
    /// A value for each of these nodes, made in node order.
    pub fn new(nodes: NodeSet, value: impl FnMut(NodeId) -> T) -> Self {
        let gapless = nodes.bits().trailing_ones() as usize;
        Self { nodes, gapless, values: nodes.iter().map(value).collect() }
    }

    /// Keeps the values of these nodes, and makes one for each that had none.
    pub fn regroup(&mut self, nodes: NodeSet, mut value: impl FnMut(NodeId) -> T) {
        let before = std::mem::take(&mut self.values);
        let mut before: BTreeMap<NodeId, T> = self.nodes.iter().zip(before).collect();
        *self = Self::new(nodes, |node| before.remove(&node).unwrap_or_else(|| value(node)));
    }

    /// Gives a node a value that has none.
    pub fn insert(&mut self, node: NodeId, value: T) {
        let mut new = Some(value);
        self.regroup(self.nodes.or(NodeSet::from_iter([node])), |_| {
            new.take().expect("all other nodes have a value")
        });
    }

    /// The nodes that have a value.
    pub fn nodes(&self) -> NodeSet {
        self.nodes
    }

    pub fn get(&self, node: NodeId) -> Option<&T> {
        self.values.get(self.place(node)?)
    }

    /// The value of a node, to be changed.
    pub fn get_mut(&mut self, node: NodeId) -> Option<&mut T> {
        let place = self.place(node)?;
        self.values.get_mut(place)
    }

    #[inline]
    fn place(&self, node: NodeId) -> Option<usize> {
        let slot = usize::try_from(node.0.wrapping_sub(1)).ok()?;
        if slot < self.gapless { Some(slot) } else { self.nodes.rank(node) }
    }

    /// The nodes with their values, in node order.
    pub fn iter(&self) -> impl Iterator<Item = (NodeId, &T)> {
        self.nodes.iter().zip(&self.values)
    }

    /// The values, in node order.
    pub fn values(&self) -> std::slice::Iter<'_, T> {
        self.values.iter()
    }

    /// The values, in node order, to be changed.
    pub fn values_mut(&mut self) -> std::slice::IterMut<'_, T> {
        self.values.iter_mut()
    }
}

/// For nodes that are known to be in the map.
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
