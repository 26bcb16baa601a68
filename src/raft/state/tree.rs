//! A persistent ordered map: a copy-on-write B+ tree with reference-counted nodes.
//!
//! Cloning increments one count. The first write after that copies only the nodes on its path, a few hundred bytes each.
//! Each branch knows the size of its subtrees, so a key can also be found by its rank.
//!
//! Keys are compared by their first eight bytes as a big-endian number; the rest is read only if those are equal.

mod difference;

use super::store::StoreEntry;
use crate::raft::hash::hash_of;
use crate::raft::ids::Index;
use std::cmp::Ordering;
use std::sync::{Arc, OnceLock};

/// The most keys in a leaf, and the most children of a branch.
const NODE_ITEMS_MAX: usize = 32;
/// A node's list grows by this many items at a time: with doubling, the spare capacity of every copy would be most of
/// the memory.
const GROWTH_STEP: usize = 4;

/// Keys and their values, in key order.
#[derive(Clone, Debug, Default)]
pub(super) struct BPlusTree {
    root: Arc<TreeNode>,
    len: usize,
    memory: Memory,
}

/// Approximate memory use in bytes, including the allocator's overhead.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Memory {
    /// The size of the current keys and values.
    pub held: u64,
    /// The total ever allocated, including copies of shared nodes. It never decreases.
    pub taken: u64,
}

/// The overhead per key: its slot in a leaf, some spare capacity, and two allocations.
pub(crate) const KEY_OVERHEAD_BYTES: usize = 128;

/// A key with its value.
#[derive(Clone, Debug)]
struct LeafItem {
    key: TreeKey,
    entry: StoreEntry,
}

#[derive(Clone, Debug)]
struct TreeKey {
    /// The first eight bytes as a big-endian number, padded with zeros.
    prefix: u64,
    bytes: Arc<[u8]>,
}

/// A borrowed key to search for.
#[derive(Clone, Copy)]
struct SearchKey<'a> {
    prefix: u64,
    bytes: &'a [u8],
}

#[derive(Clone, Debug)]
struct TreeNode {
    /// The prefixes of the node's keys, padded with `u64::MAX`. Most of a search happens in this contiguous array.
    prefixes: [u64; NODE_ITEMS_MAX],
    items: NodeItems,
    /// The cached hash of the subtree.
    hash: OnceLock<u64>,
}

#[derive(Clone, Debug)]
enum NodeItems {
    Leaf(Vec<LeafItem>),
    Branch(Vec<Subtree>),
}

#[derive(Clone, Debug)]
struct Subtree {
    /// A lower bound on its keys, except in the first child.
    lower_bound: TreeKey,
    /// The number of keys in the subtree.
    len: usize,
    node: Arc<TreeNode>,
}

impl Default for TreeNode {
    fn default() -> Self {
        Self::new(NodeItems::Leaf(Vec::new()))
    }
}

impl LeafItem {
    fn key_and_entry(&self) -> (&[u8], &StoreEntry) {
        (&self.key.bytes, &self.entry)
    }
}

impl Memory {
    fn record_allocation(&mut self, bytes: usize) {
        self.held += bytes as u64;
        self.taken += bytes as u64;
    }

    /// Copy-on-write access to a node, which accounts for the copy.
    #[inline(always)]
    fn make_mut<'a>(&mut self, node: &'a mut Arc<TreeNode>) -> &'a mut TreeNode {
        let old_address = Arc::as_ptr(node);
        let node = Arc::make_mut(node);
        let was_copied = !std::ptr::eq(old_address, node);
        if was_copied {
            self.taken += node.own_bytes() as u64;
        }
        node
    }
}

impl TreeKey {
    fn cmp(&self, search_key: SearchKey<'_>) -> Ordering {
        self.prefix.cmp(&search_key.prefix).then_with(|| {
            // With equal prefixes, keys this short can differ only in length.
            if self.bytes.len().max(search_key.bytes.len()) <= size_of::<u64>() {
                self.bytes.len().cmp(&search_key.bytes.len())
            } else {
                self.bytes.as_ref().cmp(search_key.bytes)
            }
        })
    }
}

impl<'a> SearchKey<'a> {
    fn new(bytes: &'a [u8]) -> Self {
        let prefix = if let Some(first_eight) = bytes.first_chunk() {
            u64::from_be_bytes(*first_eight)
        } else if let Some(first_four) = bytes.first_chunk()
            && let Some(last_four) = bytes.last_chunk()
        {
            // Four to seven bytes. Two reads are faster than one per byte; where they overlap, they set the same bits.
            let high = u64::from(u32::from_be_bytes(*first_four));
            let low = u64::from(u32::from_be_bytes(*last_four));
            high << 32 | low << (64 - 8 * bytes.len())
        } else {
            // At most three bytes, which go to the top.
            bytes.iter().zip([56, 48, 40]).map(|(byte, shift)| u64::from(*byte) << shift).sum()
        };
        Self { prefix, bytes }
    }

    fn to_key(self) -> TreeKey {
        TreeKey { prefix: self.prefix, bytes: self.bytes.into() }
    }
}

impl StoreEntry {
    /// Replaces the value, in place if it has the same length and is not shared.
    fn set(&mut self, value: &[u8], index: Index) {
        self.set_by = index;
        match Arc::get_mut(&mut self.value) {
            Some(old_value) if old_value.len() == value.len() => old_value.copy_from_slice(value),
            _ => self.value = value.into(),
        }
    }
}

impl BPlusTree {
    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn get(&self, key: &[u8]) -> Option<&StoreEntry> {
        let search_key = SearchKey::new(key);
        let mut node = &self.root;
        loop {
            let search_result = node.find(search_key);
            match &node.items {
                NodeItems::Leaf(items) => {
                    return search_result.ok().map(|position| &items[position].entry);
                }
                NodeItems::Branch(children) => node = &children[child_position(search_result)].node,
            }
        }
    }

    /// The number of smaller keys: `Ok` if this one is present and `Err` if not, like [`slice::binary_search`].
    pub(super) fn search_rank(&self, key: &[u8]) -> Result<usize, usize> {
        let search_key = SearchKey::new(key);
        let mut node = &self.root;
        let mut keys_before = 0;
        loop {
            let search_result = node.find(search_key);
            let NodeItems::Branch(children) = &node.items else {
                return match search_result {
                    Ok(position) => Ok(keys_before + position),
                    Err(position) => Err(keys_before + position),
                };
            };
            let position = child_position(search_result);
            keys_before += children[..position].iter().map(|child| child.len).sum::<usize>();
            node = &children[position].node;
        }
    }

    pub(super) fn set(&mut self, key: &[u8], value: &[u8], set_by: Index) {
        let search_key = SearchKey::new(key);
        if let Some(entry) = self.entry_mut(search_key) {
            let old_length = entry.value.len() as u64;
            entry.set(value, set_by);
            self.memory.held -= old_length;
            self.memory.record_allocation(value.len());
            return;
        }
        self.insert(search_key, value, set_by);
    }

    /// Adds a key, which must be absent.
    #[inline(never)]
    fn insert(&mut self, search_key: SearchKey<'_>, value: &[u8], set_by: Index) {
        let item = LeafItem {
            key: search_key.to_key(),
            entry: StoreEntry { value: value.into(), set_by },
        };
        self.memory.record_allocation(KEY_OVERHEAD_BYTES + search_key.bytes.len() + value.len());
        self.len += 1;
        let root = self.memory.make_mut(&mut self.root);
        if let Some(sibling) = root.insert(search_key, item, &mut self.memory) {
            // The root has split, so the tree gets a new one.
            let len = self.len - sibling.len;
            let old_root = Subtree {
                lower_bound: sibling.lower_bound.clone(),
                len,
                node: Arc::clone(&self.root),
            };
            self.root = Arc::new(TreeNode::new(NodeItems::Branch(vec![old_root, sibling])));
        }
    }

    /// A key's entry, for changing it. Copies the shared nodes on the key's path, and clears their hashes.
    fn entry_mut(&mut self, search_key: SearchKey<'_>) -> Option<&mut StoreEntry> {
        let mut node = self.memory.make_mut(&mut self.root);
        loop {
            node.hash.take();
            let search_result = node.find(search_key);
            match &mut node.items {
                NodeItems::Leaf(items) => {
                    return search_result.ok().map(|position| &mut items[position].entry);
                }
                NodeItems::Branch(children) => {
                    node = self.memory.make_mut(&mut children[child_position(search_result)].node);
                }
            }
        }
    }

    /// Removes a key, which must be present.
    pub(super) fn remove(&mut self, key: &[u8]) {
        self.memory.make_mut(&mut self.root).remove(SearchKey::new(key), &mut self.memory);
        self.len -= 1;
        while let NodeItems::Branch(children) = &self.root.items
            && let [only_child] = &children[..]
        {
            self.root = Arc::clone(&only_child.node);
        }
    }

    pub(super) fn memory(&self) -> Memory {
        self.memory
    }

    pub(super) fn iter(&self) -> Iter<'_> {
        Iter { tree: self, next_rank: 0, rest_of_leaf: [].iter() }
    }

    /// A hash of all keys and values, independent of the tree's shape.
    pub(super) fn hash(&self) -> u64 {
        self.root.hash()
    }

    /// Hashes up to `budget` leaves, and returns whether all are done.
    pub(super) fn hash_ahead(&self, budget: &mut usize) -> bool {
        self.root.hash_ahead(budget)
    }

    /// The rest of the leaf that contains the key of this rank.
    fn leaf_from(&self, mut rank: usize) -> std::slice::Iter<'_, LeafItem> {
        let mut node = &self.root;
        'descend: loop {
            match &node.items {
                NodeItems::Leaf(items) => return items[rank..].iter(),
                NodeItems::Branch(children) => {
                    for child in children {
                        if rank < child.len {
                            node = &child.node;
                            continue 'descend;
                        }
                        rank -= child.len;
                    }
                    return [].iter();
                }
            }
        }
    }
}

impl PartialEq for BPlusTree {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.root, &other.root)
            || (self.len == other.len && self.iter().eq(other.iter()))
    }
}

impl Eq for BPlusTree {}

/// The position of the child that has, or would have, a key, given the result of [`TreeNode::find`].
fn child_position(search_result: Result<usize, usize>) -> usize {
    search_result.unwrap_or_else(|next_child| next_child.saturating_sub(1))
}

/// Inserts an item. If the list is full, splits it and returns the upper part. An item added at the very end starts a
/// new list, so that sequential inserts leave full nodes.
fn insert_or_split<T>(list: &mut Vec<T>, position: usize, item: T) -> Option<Vec<T>> {
    if list.len() < NODE_ITEMS_MAX {
        insert_growing_slowly(list, position, item);
        return None;
    }
    let split = if position == NODE_ITEMS_MAX { NODE_ITEMS_MAX } else { NODE_ITEMS_MAX / 2 };
    let mut upper = list.split_off(split);
    if position < split {
        insert_growing_slowly(list, position, item);
    } else {
        insert_growing_slowly(&mut upper, position - split, item);
    }
    Some(upper)
}

fn insert_growing_slowly<T>(list: &mut Vec<T>, position: usize, item: T) {
    if list.len() == list.capacity() {
        list.reserve_exact(GROWTH_STEP);
    }
    list.insert(position, item);
}

/// Binary search for a key that belongs at `from` or later.
fn search_from<T>(
    list: &[T],
    from: usize,
    search_key: SearchKey<'_>,
    key_of: impl Fn(&T) -> &TreeKey,
) -> Result<usize, usize> {
    let compare = |item: &T| key_of(item).cmp(search_key);
    // Usually no other key has the same prefix.
    match list.get(from).map(compare) {
        Some(Ordering::Equal) => return Ok(from),
        Some(Ordering::Less) => {}
        Some(Ordering::Greater) | None => return Err(from),
    }
    match list[from..].binary_search_by(compare) {
        Ok(position) => Ok(from + position),
        Err(position) => Err(from + position),
    }
}

impl TreeNode {
    fn new(items: NodeItems) -> Self {
        let mut node = Self { prefixes: [0; NODE_ITEMS_MAX], items, hash: OnceLock::new() };
        node.update_prefixes();
        node
    }

    /// Call this whenever keys were added or removed.
    fn update_prefixes(&mut self) {
        self.prefixes = [u64::MAX; NODE_ITEMS_MAX];
        match &self.items {
            NodeItems::Leaf(items) => {
                for (prefix, item) in self.prefixes.iter_mut().zip(items) {
                    *prefix = item.key.prefix;
                }
            }
            NodeItems::Branch(children) => {
                for (prefix, child) in self.prefixes.iter_mut().zip(children) {
                    *prefix = child.lower_bound.prefix;
                }
                // The first child has no lower bound.
                self.prefixes[0] = 0;
            }
        }
    }

    /// The position of a key in this node, or where it belongs.
    #[inline(always)]
    fn find(&self, search_key: SearchKey<'_>) -> Result<usize, usize> {
        // A branchless binary search for the first prefix that is not smaller than the key's. The first five steps
        // narrow the `NODE_ITEMS_MAX` prefixes to one candidate, and the last step skips it if it is smaller too.
        let mut first = 0;
        for step in [16, 8, 4, 2, 1, 1] {
            first += if self.prefixes[first + step - 1] < search_key.prefix { step } else { 0 };
        }
        if self.prefixes.get(first) != Some(&search_key.prefix) {
            return Err(first);
        }
        match &self.items {
            NodeItems::Leaf(items)
                if items.get(first).is_some_and(|item| item.key.cmp(search_key).is_eq()) =>
            {
                Ok(first)
            }
            NodeItems::Leaf(items) => search_from(items, first, search_key, |item| &item.key),
            // The first child takes every key below the second's, whatever its own bound says.
            NodeItems::Branch(children) => {
                search_from(children, first.max(1), search_key, |child| &child.lower_bound)
            }
        }
    }

    /// The size of the node and its list, without the keys, values and children that a copy shares.
    fn own_bytes(&self) -> usize {
        let list_bytes = match &self.items {
            NodeItems::Leaf(items) => size_of_val(&items[..]),
            NodeItems::Branch(children) => size_of_val(&children[..]),
        };
        size_of::<Self>() + list_bytes
    }

    /// Inserts an absent key. If the node splits, returns its new right sibling.
    fn insert(
        &mut self,
        search_key: SearchKey<'_>,
        item: LeafItem,
        memory: &mut Memory,
    ) -> Option<Subtree> {
        self.hash.take();
        let search_result = self.find(search_key);
        let sibling = match &mut self.items {
            NodeItems::Leaf(items) => {
                let (Ok(position) | Err(position)) = search_result;
                insert_or_split(items, position, item).map(|upper| Subtree {
                    lower_bound: upper[0].key.clone(),
                    len: upper.len(),
                    node: Arc::new(Self::new(NodeItems::Leaf(upper))),
                })
            }
            NodeItems::Branch(children) => {
                let position = child_position(search_result);
                let child = &mut children[position];
                child.len += 1;
                // Unless the child splits, nothing more changes here.
                let new_child =
                    memory.make_mut(&mut child.node).insert(search_key, item, memory)?;
                child.len -= new_child.len;
                insert_or_split(children, position + 1, new_child).map(|upper| Subtree {
                    lower_bound: upper[0].lower_bound.clone(),
                    len: upper.iter().map(|child| child.len).sum(),
                    node: Arc::new(Self::new(NodeItems::Branch(upper))),
                })
            }
        };
        self.update_prefixes();
        sibling
    }

    /// Removes a key that is present. Empty children are dropped; underfull ones are not merged.
    fn remove(&mut self, search_key: SearchKey<'_>, memory: &mut Memory) {
        self.hash.take();
        let search_result = self.find(search_key);
        match &mut self.items {
            NodeItems::Leaf(items) => {
                if let Ok(position) = search_result {
                    let removed = items.remove(position);
                    let bytes = removed.key.bytes.len() + removed.entry.value.len();
                    memory.held -= (KEY_OVERHEAD_BYTES + bytes) as u64;
                }
            }
            NodeItems::Branch(children) => {
                let position = child_position(search_result);
                let child = &mut children[position];
                memory.make_mut(&mut child.node).remove(search_key, memory);
                child.len -= 1;
                if child.len > 0 {
                    return;
                }
                children.remove(position);
            }
        }
        self.update_prefixes();
    }

    fn hash_ahead(&self, budget: &mut usize) -> bool {
        if self.hash.get().is_some() {
            return true;
        }
        let is_ready = match &self.items {
            NodeItems::Leaf(_) if *budget == 0 => false,
            NodeItems::Leaf(_) => {
                *budget -= 1;
                true
            }
            NodeItems::Branch(children) => {
                children.iter().all(|child| child.node.hash_ahead(budget))
            }
        };
        if is_ready {
            self.hash();
        }
        is_ready
    }

    /// The sum of the hashes of the subtree's items.
    fn hash(&self) -> u64 {
        *self.hash.get_or_init(|| match &self.items {
            NodeItems::Leaf(items) => items.iter().map(LeafItem::hash).fold(0, u64::wrapping_add),
            NodeItems::Branch(children) => {
                children.iter().map(|child| child.node.hash()).fold(0, u64::wrapping_add)
            }
        })
    }
}

impl LeafItem {
    /// The hash of the key and the value, ignoring which entry set it.
    fn hash(&self) -> u64 {
        hash_of((&self.key.bytes, &self.entry.value))
    }
}

/// Iterates in key order, leaf by leaf.
pub(super) struct Iter<'a> {
    tree: &'a BPlusTree,
    /// The rank of the next key.
    next_rank: usize,
    rest_of_leaf: std::slice::Iter<'a, LeafItem>,
}

impl<'a> Iterator for Iter<'a> {
    type Item = (&'a [u8], &'a StoreEntry);

    fn next(&mut self) -> Option<Self::Item> {
        if self.rest_of_leaf.len() == 0 && self.next_rank < self.tree.len {
            self.rest_of_leaf = self.tree.leaf_from(self.next_rank);
        }
        let item = self.rest_of_leaf.next()?;
        self.next_rank += 1;
        Some(item.key_and_entry())
    }

    fn nth(&mut self, skipped: usize) -> Option<Self::Item> {
        if skipped >= self.rest_of_leaf.len() {
            self.next_rank = self.next_rank.saturating_add(skipped).min(self.tree.len);
            self.rest_of_leaf = [].iter();
            return self.next();
        }
        self.next_rank += skipped + 1;
        self.rest_of_leaf.nth(skipped).map(LeafItem::key_and_entry)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        let remaining = self.tree.len - self.next_rank;
        (remaining, Some(remaining))
    }
}

impl ExactSizeIterator for Iter<'_> {}
