//! Diff of two trees by bisection.
//!
//! The trees of two servers share no memory and need not have the same shape. But a tree's hash is the sum of its
//! bindings' hashes, so any range of keys has a hash too, and ranges that agree are skipped.

use super::{BPlusTree, LeafItem, NodeItems, SearchKey, child_of};
use std::ops::Range;

/// Ranges of up to this many bindings are compared key by key.
const WALKED_MAX: usize = 8;

impl BPlusTree {
    /// Adds the keys in which the trees differ to `found`, in order, and stops once it holds `most`.
    pub(in crate::raft::state) fn differences<'a>(
        &'a self,
        other: &'a Self,
        most: usize,
        found: &mut Vec<&'a [u8]>,
    ) {
        // A stack of rank ranges, in this tree and in the other, that cover the same keys; the lowest is on top.
        let mut open = vec![(0..self.len, 0..other.len)];
        while let Some((mine, theirs)) = open.pop().filter(|_| found.len() < most) {
            if mine.len() == theirs.len() && self.hash_of(&mine) == other.hash_of(&theirs) {
                continue;
            }
            if mine.len().max(theirs.len()) <= WALKED_MAX {
                let mut keys: Vec<_> = self.keys(mine).chain(other.keys(theirs)).collect();
                keys.sort_unstable();
                keys.dedup();
                let value = |tree: &'a Self, key| tree.get(key).map(|binding| &binding.value);
                found.extend(keys.into_iter().filter(|key| value(self, key) != value(other, key)));
                continue;
            }
            let (larger, range) =
                if mine.len() > theirs.len() { (self, &mine) } else { (other, &theirs) };
            let middle = larger.keys(range.start + range.len() / 2..range.end).next();
            let split = |tree: &Self| tree.count_below(middle.unwrap_or_default());
            let (my_split, their_split) = (split(self), split(other));
            open.push((my_split..mine.end, their_split..theirs.end));
            open.push((mine.start..my_split, theirs.start..their_split));
        }
        found.truncate(most);
    }

    fn keys(&self, places: Range<usize>) -> impl Iterator<Item = &[u8]> {
        self.iter().skip(places.start).take(places.len()).map(|(key, _)| key)
    }

    /// How many keys are less than this one.
    fn count_below(&self, key: &[u8]) -> usize {
        let (wanted, mut node, mut count) = (SearchKey::new(key), &self.root, 0);
        loop {
            let found = node.find(wanted);
            let NodeItems::Branch(children) = &node.below else {
                return count + found.unwrap_or_else(|place| place);
            };
            let (before, rest) = children.split_at(child_of(found));
            count += before.iter().map(|child| child.len).sum::<usize>();
            node = &rest[0].node;
        }
    }

    fn hash_of(&self, places: &Range<usize>) -> u64 {
        self.hash_of_first(places.end).wrapping_sub(self.hash_of_first(places.start))
    }

    fn hash_of_first(&self, mut count: usize) -> u64 {
        let (mut node, mut sum) = (&self.root, 0_u64);
        'down: loop {
            match &node.below {
                NodeItems::Leaf(bound) if count == bound.len() => {
                    return sum.wrapping_add(node.hash());
                }
                NodeItems::Leaf(bound) => {
                    return bound[..count].iter().map(LeafItem::hash).fold(sum, u64::wrapping_add);
                }
                NodeItems::Branch(children) => {
                    for child in children {
                        if count < child.len {
                            node = &child.node;
                            continue 'down;
                        }
                        (sum, count) = (sum.wrapping_add(child.node.hash()), count - child.len);
                    }
                    return sum;
                }
            }
        }
    }
}
