//! A persistent list that is cheap to clone however long it is: two levels of shared blocks and a short open tail.
//!
//! A clone costs one reference count per block of `BLOCK * RUN` items, fewer than `BLOCK` more for the runs, and a copy
//! of fewer than `RUN` items.

use std::sync::Arc;

/// Items in a full run.
const RUN: usize = 64;
/// Full runs in a full block.
const BLOCK: usize = 64;

/// A list with cheap clones. Items are added and removed only at the end.
#[derive(Clone, Debug)]
pub struct SharedList<T> {
    /// Full blocks: each `BLOCK` runs of `RUN` items.
    blocks: Vec<Arc<Vec<Arc<[T]>>>>,
    /// Fewer than `BLOCK` full runs.
    runs: Vec<Arc<[T]>>,
    /// Fewer than `RUN` items.
    tail: Vec<T>,
}

impl<T> Default for SharedList<T> {
    fn default() -> Self {
        Self { blocks: Vec::new(), runs: Vec::new(), tail: Vec::new() }
    }
}

impl<T: Clone> SharedList<T> {
    pub fn len(&self) -> usize {
        (self.blocks.len() * BLOCK + self.runs.len()) * RUN + self.tail.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The memory that a clone does not share, in bytes.
    pub fn own_bytes(&self) -> usize {
        let shared =
            self.blocks.len() * size_of::<Arc<()>>() + self.runs.len() * size_of::<Arc<[T]>>();
        shared + self.tail.len() * size_of::<T>()
    }

    #[inline]
    pub fn get(&self, at: usize) -> Option<&T> {
        if self.is_short() {
            return self.tail.get(at);
        }
        let (run, within) = (at / RUN, at % RUN);
        match run.checked_sub(self.full_runs()) {
            None => Some(&self.run(run)[within]),
            Some(0) => self.tail.get(within),
            Some(_) => None,
        }
    }

    pub fn last(&self) -> Option<&T> {
        self.tail.last().or_else(|| self.get(self.len().checked_sub(1)?))
    }

    pub fn push(&mut self, item: T) {
        self.tail.push(item);
        if self.tail.len() == RUN {
            self.runs.push(self.tail.drain(..).collect());
        }
        if self.runs.len() == BLOCK {
            self.blocks.push(Arc::new(std::mem::take(&mut self.runs)));
        }
    }

    pub fn extend(&mut self, items: impl IntoIterator<Item = T>) {
        for item in items {
            self.push(item);
        }
    }

    /// Keeps only the first `keep` items.
    pub fn truncate(&mut self, keep: usize) {
        if keep >= self.len() {
            return;
        }
        let full = self.full_runs();
        if keep / RUN < full {
            let cut = self.run(keep / RUN).clone();
            let runs = keep / RUN;
            if runs / BLOCK < self.blocks.len() {
                self.runs = self.blocks[runs / BLOCK].as_ref().clone();
                self.blocks.truncate(runs / BLOCK);
            }
            self.runs.truncate(runs % BLOCK);
            self.tail = cut.to_vec();
        }
        self.tail.truncate(keep % RUN);
    }

    /// The items from position `from` on.
    pub fn iter_from(&self, from: usize) -> impl DoubleEndedIterator<Item = &T> {
        (from..self.len())
            .map(|at| self.get(at).expect("every place below the length holds an item"))
    }

    /// The length of the prefix that satisfies the predicate, like [`slice::partition_point`].
    pub fn partition_point(&self, mut holds: impl FnMut(&T) -> bool) -> usize {
        if self.is_short() {
            return self.tail.partition_point(holds);
        }
        let (mut low, mut high) = (0, self.len());
        while low < high {
            let middle = usize::midpoint(low, high);
            if self.get(middle).is_some_and(&mut holds) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        low
    }

    /// Whether all items are in the tail, as in most lists.
    fn is_short(&self) -> bool {
        self.runs.is_empty() && self.blocks.is_empty()
    }

    fn full_runs(&self) -> usize {
        self.blocks.len() * BLOCK + self.runs.len()
    }

    fn run(&self, run: usize) -> &Arc<[T]> {
        match self.blocks.get(run / BLOCK) {
            Some(block) => &block[run % BLOCK],
            None => &self.runs[run - self.blocks.len() * BLOCK],
        }
    }
}
