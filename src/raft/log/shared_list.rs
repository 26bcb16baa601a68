//! A persistent list that is cheap to clone however long it is: two levels of shared blocks and a short open tail.
//!
//! Items fill a run, and runs fill a block. A clone costs one reference count per full block, one per full run after the
//! last block, and a copy of the items in the tail.

use std::cmp::Ordering;
use std::sync::Arc;

const ITEMS_PER_RUN: usize = 64;
const RUNS_PER_BLOCK: usize = 64;

/// A list with cheap clones. Items are added and removed only at the end.
#[derive(Clone, Debug)]
pub struct SharedList<T> {
    /// Full blocks: each `RUNS_PER_BLOCK` runs of `ITEMS_PER_RUN` items.
    blocks: Vec<Arc<Vec<Arc<[T]>>>>,
    /// Fewer than `RUNS_PER_BLOCK` full runs.
    runs: Vec<Arc<[T]>>,
    /// Fewer than `ITEMS_PER_RUN` items.
    tail: Vec<T>,
}

impl<T> Default for SharedList<T> {
    fn default() -> Self {
        Self { blocks: Vec::new(), runs: Vec::new(), tail: Vec::new() }
    }
}

impl<T: Clone> SharedList<T> {
    pub fn len(&self) -> usize {
        (self.blocks.len() * RUNS_PER_BLOCK + self.runs.len()) * ITEMS_PER_RUN + self.tail.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The memory that a clone does not share, in bytes.
    pub fn own_bytes(&self) -> usize {
        let pointer_bytes =
            self.blocks.len() * size_of::<Arc<()>>() + self.runs.len() * size_of::<Arc<[T]>>();
        pointer_bytes + self.tail.len() * size_of::<T>()
    }

    #[inline]
    pub fn get(&self, position: usize) -> Option<&T> {
        if self.is_only_tail() {
            return self.tail.get(position);
        }
        let run = position / ITEMS_PER_RUN;
        let position_in_run = position % ITEMS_PER_RUN;
        match run.cmp(&self.full_run_count()) {
            Ordering::Less => Some(&self.run(run)[position_in_run]),
            Ordering::Equal => self.tail.get(position_in_run),
            Ordering::Greater => None,
        }
    }

    pub fn last(&self) -> Option<&T> {
        self.tail.last().or_else(|| self.get(self.len().checked_sub(1)?))
    }

    pub fn push(&mut self, item: T) {
        self.tail.push(item);
        if self.tail.len() == ITEMS_PER_RUN {
            self.runs.push(self.tail.drain(..).collect());
        }
        if self.runs.len() == RUNS_PER_BLOCK {
            self.blocks.push(Arc::new(std::mem::take(&mut self.runs)));
        }
    }

    pub fn extend(&mut self, items: impl IntoIterator<Item = T>) {
        for item in items {
            self.push(item);
        }
    }

    /// Keeps only the first `len` items.
    pub fn truncate(&mut self, len: usize) {
        if len >= self.len() {
            return;
        }
        let run = len / ITEMS_PER_RUN;
        if run < self.full_run_count() {
            // The run in which the list now ends becomes the tail, and its block is opened again.
            self.tail = self.run(run).to_vec();
            let block = run / RUNS_PER_BLOCK;
            if block < self.blocks.len() {
                self.runs = self.blocks[block].as_ref().clone();
                self.blocks.truncate(block);
            }
            self.runs.truncate(run % RUNS_PER_BLOCK);
        }
        self.tail.truncate(len % ITEMS_PER_RUN);
    }

    /// The items from position `from` on.
    pub fn iter_from(&self, from: usize) -> impl DoubleEndedIterator<Item = &T> {
        (from..self.len())
            .map(|position| self.get(position).expect("the position is below the length"))
    }

    /// The length of the prefix that satisfies the predicate, like [`slice::partition_point`].
    pub fn partition_point(&self, mut predicate: impl FnMut(&T) -> bool) -> usize {
        if self.is_only_tail() {
            return self.tail.partition_point(predicate);
        }
        let mut low = 0;
        let mut high = self.len();
        while low < high {
            let middle = usize::midpoint(low, high);
            if self.get(middle).is_some_and(&mut predicate) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        low
    }

    /// Whether all items are in the tail, as in most lists.
    fn is_only_tail(&self) -> bool {
        self.runs.is_empty() && self.blocks.is_empty()
    }

    fn full_run_count(&self) -> usize {
        self.blocks.len() * RUNS_PER_BLOCK + self.runs.len()
    }

    fn run(&self, run: usize) -> &Arc<[T]> {
        match self.blocks.get(run / RUNS_PER_BLOCK) {
            Some(block) => &block[run % RUNS_PER_BLOCK],
            None => &self.runs[run - self.blocks.len() * RUNS_PER_BLOCK],
        }
    }
}
