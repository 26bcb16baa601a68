//! An ordered map that copies share but for what changed since: a B+ tree whose nodes are counted references.
//!
//! A copy is one count. The first write after a copy copies the nodes on its way, a few hundred bytes each, and no
//! other. Each branch knows how many bindings lie below it, so that one is found by its place, too.
//!
//! A key is compared by its first eight bytes as a number, which orders like the bytes do; only where these are the
//! same is the rest looked at.

use super::store::Binding;
use crate::hash::hash_of;
use crate::ids::Index;
use std::cmp::Ordering;
use std::sync::{Arc, OnceLock};

/// The most bindings of a leaf, and the most nodes below a branch.
const NODE_MAX: usize = 32;

mod difference;

/// Bindings in the order of their keys.
#[derive(Clone, Debug, Default)]
pub(super) struct Tree {
    root: Arc<Node>,
    len: usize,
    memory: Memory,
}

/// Memory in bytes, about; what the allocator adds is in it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Memory {
    /// What the present bindings take.
    pub held: u64,
    /// All that was ever taken, for copies of what others share too; it never falls.
    pub taken: u64,
}

/// What a binding takes beside its bytes: its place in a leaf, with some air, and two allocations.
pub(crate) const BINDING_BYTES: usize = 128;

/// A key and what it is bound to.
#[derive(Clone, Debug)]
struct Bound {
    key: Key,
    binding: Binding,
}

#[derive(Clone, Debug)]
struct Key {
    beginning: u64,
    bytes: Arc<[u8]>,
}

/// A key that is looked for.
#[derive(Clone, Copy)]
struct Wanted<'a> {
    beginning: u64,
    bytes: &'a [u8],
}

#[derive(Clone, Debug)]
struct Node {
    /// The beginnings of all keys in `below`, close together, and then the greatest number there is: most of a search
    /// is done in them.
    beginnings: [u64; NODE_MAX],
    below: Below,
    /// The hash of all that lies below, once somebody has asked for it.
    hash: OnceLock<u64>,
}

#[derive(Clone, Debug)]
enum Below {
    Leaf(Vec<Bound>),
    Branch(Vec<Child>),
}

#[derive(Clone, Debug)]
struct Child {
    /// No key below it is less; but for the first child, whose keys may be.
    least: Key,
    /// How many bindings lie below it.
    len: usize,
    node: Arc<Node>,
}

impl Default for Node {
    fn default() -> Self {
        Self::of(Below::Leaf(Vec::new()))
    }
}

impl Bound {
    /// The key's bytes, and what it is bound to.
    fn parts(&self) -> (&[u8], &Binding) {
        (&self.key.bytes, &self.binding)
    }
}

impl Memory {
    fn take(&mut self, bytes: usize) {
        self.held += bytes as u64;
        self.taken += bytes as u64;
    }

    /// The node for a change: where others share it, it is copied.
    #[inline(always)]
    fn own<'a>(&mut self, node: &'a mut Arc<Node>) -> &'a mut Node {
        let before = Arc::as_ptr(node);
        let node = Arc::make_mut(node);
        if !std::ptr::eq(before, node) {
            self.taken += node.own_bytes() as u64;
        }
        node
    }
}

impl Key {
    #[inline(always)]
    fn cmp(&self, wanted: Wanted<'_>) -> Ordering {
        self.beginning.cmp(&wanted.beginning).then_with(|| {
            // What is that short has nothing more to tell but how long it is.
            if self.bytes.len().max(wanted.bytes.len()) <= size_of::<u64>() {
                self.bytes.len().cmp(&wanted.bytes.len())
            } else {
                self.bytes.as_ref().cmp(wanted.bytes)
            }
        })
    }
}

impl<'a> Wanted<'a> {
    fn new(bytes: &'a [u8]) -> Self {
        // Two reads that may overlap take less than one for each byte.
        let beginning = match (bytes.first_chunk(), bytes.first_chunk(), bytes.last_chunk()) {
            (Some(first), ..) => u64::from_be_bytes(*first),
            (None, Some(first), Some(last)) => {
                let (first, last) = (u32::from_be_bytes(*first), u32::from_be_bytes(*last));
                u64::from(first) << 32 | u64::from(last) << (64 - 8 * bytes.len())
            }
            _ => {
                bytes.iter().zip([56, 48, 40]).map(|(byte, shift)| u64::from(*byte) << shift).sum()
            }
        };
        Self { beginning, bytes }
    }

    fn to_key(self) -> Key {
        Key { beginning: self.beginning, bytes: self.bytes.into() }
    }
}

impl Binding {
    /// Takes another value, in the same memory where it fits and nobody else looks at it.
    fn set(&mut self, value: &[u8], index: Index) {
        self.set_by = index;
        match Arc::get_mut(&mut self.value) {
            Some(held) if held.len() == value.len() => held.copy_from_slice(value),
            _ => self.value = value.into(),
        }
    }
}

impl Tree {
    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn get(&self, key: &[u8]) -> Option<&Binding> {
        let wanted = Wanted::new(key);
        let mut node = &self.root;
        loop {
            let found = node.find(wanted);
            match &node.below {
                Below::Leaf(bound) => return found.ok().map(|at| &bound[at].binding),
                Below::Branch(children) => node = &children[child_of(found)].node,
            }
        }
    }

    /// How many keys are less than this one, if it is bound.
    pub(super) fn place(&self, key: &[u8]) -> Option<usize> {
        let (wanted, mut node, mut before) = (Wanted::new(key), &self.root, 0);
        loop {
            let found = node.find(wanted);
            match &node.below {
                Below::Leaf(_) => return found.ok().map(|at| before + at),
                Below::Branch(children) => {
                    let (less, own) = children.split_at(child_of(found));
                    before += less.iter().map(|child| child.len).sum::<usize>();
                    node = &own[0].node;
                }
            }
        }
    }

    pub(super) fn set(&mut self, key: &[u8], value: &[u8], set_by: Index) {
        let wanted = Wanted::new(key);
        if let Some(binding) = self.binding_mut(wanted) {
            let before = binding.value.len() as u64;
            binding.set(value, set_by);
            self.memory.held -= before;
            self.memory.take(value.len());
            return;
        }
        self.insert(wanted, value, set_by);
    }

    /// Binds a key that is not bound.
    #[inline(never)]
    fn insert(&mut self, wanted: Wanted<'_>, value: &[u8], set_by: Index) {
        let fresh =
            Bound { key: wanted.to_key(), binding: Binding { value: value.into(), set_by } };
        self.memory.take(BINDING_BYTES + wanted.bytes.len() + value.len());
        self.len += 1;
        let root = self.memory.own(&mut self.root);
        if let Some(beside) = root.insert(wanted, fresh, &mut self.memory) {
            let len = self.len - beside.len;
            let first = Child { least: beside.least.clone(), len, node: Arc::clone(&self.root) };
            self.root = Arc::new(Node::of(Below::Branch(vec![first, beside])));
        }
    }

    /// What a key is bound to, for a change.
    fn binding_mut(&mut self, wanted: Wanted<'_>) -> Option<&mut Binding> {
        let mut node = self.memory.own(&mut self.root);
        loop {
            node.hash.take();
            let found = node.find(wanted);
            match &mut node.below {
                Below::Leaf(bound) => return found.ok().map(|at| &mut bound[at].binding),
                Below::Branch(children) => {
                    node = self.memory.own(&mut children[child_of(found)].node);
                }
            }
        }
    }

    /// Unbinds a key that is bound.
    pub(super) fn remove(&mut self, key: &[u8]) {
        self.memory.own(&mut self.root).remove(Wanted::new(key), &mut self.memory);
        self.len -= 1;
        while let Below::Branch(children) = &self.root.below
            && let [only] = &children[..]
        {
            self.root = Arc::clone(&only.node);
        }
    }

    pub(super) fn memory(&self) -> Memory {
        self.memory
    }

    pub(super) fn iter(&self) -> Iter<'_> {
        Iter { tree: self, next: 0, leaf: [].iter() }
    }

    /// A hash of all keys and values, the same however the tree has grown.
    pub(super) fn hash(&self) -> u64 {
        self.root.hash()
    }

    /// Computes hashes of as many leaves as are left; tells whether none is missing any more.
    pub(super) fn hash_ahead(&self, left: &mut usize) -> bool {
        self.root.hash_ahead(left)
    }

    /// The bindings of one leaf, from a place among all on.
    fn leaf_from(&self, mut place: usize) -> std::slice::Iter<'_, Bound> {
        let mut node = &self.root;
        loop {
            match &node.below {
                Below::Leaf(bound) => return bound[place..].iter(),
                Below::Branch(children) => {
                    let mut children = children.iter();
                    node = loop {
                        match children.next() {
                            None => return [].iter(),
                            Some(child) if place < child.len => break &child.node,
                            Some(child) => place -= child.len,
                        }
                    };
                }
            }
        }
    }
}

impl PartialEq for Tree {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.root, &other.root)
            || self.len == other.len && self.iter().eq(other.iter())
    }
}

impl Eq for Tree {}

/// The place of the child that has a key, or should.
fn child_of(found: Result<usize, usize>) -> usize {
    found.unwrap_or_else(|after| after.saturating_sub(1))
}

/// Puts one more in its place; where there are too many, the last ones go. Behind the last one it is alone there, so
/// that nodes are full where keys come in order.
fn put<T>(list: &mut Vec<T>, at: usize, one: T) -> Option<Vec<T>> {
    let from = if at == NODE_MAX { NODE_MAX } else { NODE_MAX / 2 };
    let mut after = if list.len() == NODE_MAX { Some(list.split_off(from)) } else { None };
    let (list, at) = match &mut after {
        Some(after) if at >= from => (after, at - from),
        _ => (list, at),
    };
    if list.len() == list.capacity() {
        // What is full of air in every copy would be most of the memory.
        list.reserve_exact(4);
    }
    list.insert(at, one);
    after
}

/// The place of a key in a list, or where it belongs; it belongs at `from` or later.
#[inline(never)]
fn search<T>(
    list: &[T],
    from: usize,
    wanted: Wanted<'_>,
    key: impl Fn(&T) -> &Key,
) -> Result<usize, usize> {
    let order = |one: &T| key(one).cmp(wanted);
    // Mostly no other key begins like it.
    match list.get(from).map(order) {
        Some(Ordering::Equal) => return Ok(from),
        Some(Ordering::Less) => {}
        Some(Ordering::Greater) | None => return Err(from),
    }
    let found = list[from..].binary_search_by(order);
    found.map(|at| from + at).map_err(|at| from + at)
}

impl Node {
    fn of(below: Below) -> Self {
        let mut node = Self { beginnings: [0; NODE_MAX], below, hash: OnceLock::new() };
        node.note_beginnings();
        node
    }

    /// Must follow whenever keys have come or gone.
    fn note_beginnings(&mut self) {
        self.beginnings = [u64::MAX; NODE_MAX];
        let places = self.beginnings.iter_mut();
        match &self.below {
            Below::Leaf(bound) => {
                places.zip(bound).for_each(|(place, bound)| *place = bound.key.beginning);
            }
            Below::Branch(children) => {
                places.zip(children).for_each(|(place, child)| *place = child.least.beginning);
                self.beginnings[0] = 0;
            }
        }
    }

    /// The place of a key in the list below, or where it belongs.
    #[inline(always)]
    fn find(&self, wanted: Wanted<'_>) -> Result<usize, usize> {
        let mut first = 0;
        for step in [16, 8, 4, 2, 1, 1] {
            first += if self.beginnings[first + step - 1] < wanted.beginning { step } else { 0 };
        }
        if self.beginnings.get(first) != Some(&wanted.beginning) {
            return Err(first);
        }
        match &self.below {
            Below::Leaf(bound) if bound.get(first).is_some_and(|it| it.key.cmp(wanted).is_eq()) => {
                Ok(first)
            }
            Below::Leaf(bound) => search(bound, first, wanted, |bound| &bound.key),
            // The first child has all that no other has, whatever its least key is.
            Below::Branch(children) => search(children, first.max(1), wanted, |child| &child.least),
        }
    }

    fn own_bytes(&self) -> usize {
        size_of::<Self>()
            + match &self.below {
                Below::Leaf(bound) => size_of_val(&bound[..]),
                Below::Branch(children) => size_of_val(&children[..]),
            }
    }

    /// Binds a key that is not bound; gives what must stand after this node if it was full.
    fn insert(&mut self, wanted: Wanted<'_>, fresh: Bound, memory: &mut Memory) -> Option<Child> {
        self.hash.take();
        let found = self.find(wanted);
        let beside = match &mut self.below {
            Below::Leaf(bound) => {
                let at = found.unwrap_or_else(|after| after);
                put(bound, at, fresh).map(|after| Child {
                    least: after[0].key.clone(),
                    len: after.len(),
                    node: Arc::new(Self::of(Below::Leaf(after))),
                })
            }
            Below::Branch(children) => {
                let at = child_of(found);
                let child = &mut children[at];
                let beside = memory.own(&mut child.node).insert(wanted, fresh, memory);
                child.len += 1;
                let beside = beside?;
                child.len -= beside.len;
                put(children, at + 1, beside).map(|after| Child {
                    least: after[0].least.clone(),
                    len: after.iter().map(|child| child.len).sum(),
                    node: Arc::new(Self::of(Below::Branch(after))),
                })
            }
        };
        self.note_beginnings();
        beside
    }

    /// Unbinds a key that is bound. A node below is gone with its last key; what is left of others is not put together.
    fn remove(&mut self, wanted: Wanted<'_>, memory: &mut Memory) {
        self.hash.take();
        let found = self.find(wanted);
        match &mut self.below {
            Below::Leaf(bound) => {
                if let Ok(at) = found {
                    let gone = bound.remove(at);
                    let bytes = gone.key.bytes.len() + gone.binding.value.len();
                    memory.held -= (BINDING_BYTES + bytes) as u64;
                }
            }
            Below::Branch(children) => {
                let at = child_of(found);
                let child = &mut children[at];
                memory.own(&mut child.node).remove(wanted, memory);
                child.len -= 1;
                if child.len > 0 {
                    return;
                }
                children.remove(at);
            }
        }
        self.note_beginnings();
    }

    fn hash_ahead(&self, left: &mut usize) -> bool {
        if self.hash.get().is_some() {
            return true;
        }
        let is_ready = match &self.below {
            Below::Leaf(_) if *left == 0 => false,
            Below::Leaf(_) => {
                *left -= 1;
                true
            }
            Below::Branch(children) => children.iter().all(|child| child.node.hash_ahead(left)),
        };
        if is_ready {
            self.hash();
        }
        is_ready
    }

    /// The hashes of all bindings below, added up.
    fn hash(&self) -> u64 {
        let sum = |sum: u64, more: u64| sum.wrapping_add(more);
        *self.hash.get_or_init(|| match &self.below {
            Below::Leaf(bound) => bound.iter().map(Bound::hash).fold(0, sum),
            Below::Branch(children) => children.iter().map(|child| child.node.hash()).fold(0, sum),
        })
    }
}

impl Bound {
    /// The hash of key and value, whatever entry set it.
    fn hash(&self) -> u64 {
        hash_of((&self.key.bytes, &self.binding.value))
    }
}

/// A walk over bindings, leaf by leaf.
pub(super) struct Iter<'a> {
    tree: &'a Tree,
    /// The place of the next one among all.
    next: usize,
    leaf: std::slice::Iter<'a, Bound>,
}

impl<'a> Iterator for Iter<'a> {
    type Item = (&'a [u8], &'a Binding);

    fn next(&mut self) -> Option<Self::Item> {
        if self.leaf.len() == 0 && self.next < self.tree.len {
            self.leaf = self.tree.leaf_from(self.next);
        }
        let bound = self.leaf.next()?;
        self.next += 1;
        Some(bound.parts())
    }

    fn nth(&mut self, skipped: usize) -> Option<Self::Item> {
        if skipped >= self.leaf.len() {
            self.next = self.next.saturating_add(skipped).min(self.tree.len);
            self.leaf = [].iter();
            return self.next();
        }
        self.next += skipped + 1;
        self.leaf.nth(skipped).map(Bound::parts)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        let rest = self.tree.len - self.next;
        (rest, Some(rest))
    }
}

impl ExactSizeIterator for Iter<'_> {}
