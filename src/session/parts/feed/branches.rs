//! Keeps a bounded list of items for each branch of the history, and presents those on the current path as one list.

use crate::sim::cluster::event::EventId;
use crate::sim::explain::facts::conflict::partition_index;
use crate::sim::history::tree::{BranchId, Tree};
use std::collections::{BTreeMap, VecDeque};

/// An item that belongs to an event, whose id gives its position in time.
pub trait Dated {
    fn event(&self) -> EventId;
}

/// An id after every event, for a path that goes to the end of its branch.
const AFTER_ALL_EVENTS: EventId = EventId(u64::MAX);

/// The limit on the items of all branches together, as a multiple of the limit for one branch.
const TOTAL_LIMIT_FACTOR: usize = 5;

/// One list for each branch, of which the newest `items_max` items are kept.
#[derive(Clone, Debug)]
pub struct Branches<T> {
    segments: BTreeMap<BranchId, Segment<T>>,
    /// The parts of segments that make up the current path, the oldest first.
    path: Vec<SegmentPrefix>,
    items_max: usize,
}

/// The items of one branch after its fork.
#[derive(Clone, Debug)]
struct Segment<T> {
    /// The last event before the fork.
    fork_event: EventId,
    items: VecDeque<T>,
    /// How many older items were dropped.
    dropped: usize,
}

/// The first `count` items of a branch's segment.
#[derive(Clone, Copy, Debug)]
struct SegmentPrefix {
    branch: BranchId,
    count: usize,
}

impl<T: Dated> Branches<T> {
    pub fn new(items_max: usize) -> Self {
        Self { segments: BTreeMap::new(), path: Vec::new(), items_max }
    }

    /// Appends an item to a branch. The history's current moment must be the end of that branch.
    pub fn push(&mut self, branch: BranchId, item: T) {
        let empty =
            || Segment { fork_event: EventId::default(), items: VecDeque::new(), dropped: 0 };
        let segment = self.segments.entry(branch).or_insert_with(empty);
        segment.items.push_back(item);
        if segment.items.len() > self.items_max {
            segment.items.pop_front();
            segment.dropped += 1;
        }
        let count = segment.items.len();
        match self.path.last_mut() {
            Some(prefix) if prefix.branch == branch => prefix.count = count,
            _ => self.path.push(SegmentPrefix { branch, count }),
        }
    }

    /// Starts the list of a branch that forks after `fork_event`. If the total number of items is over the limit, first
    /// drops the older half of the longest list, as often as needed.
    pub fn begin(&mut self, branch: BranchId, fork_event: EventId) {
        while self.total_items() > self.items_max * TOTAL_LIMIT_FACTOR {
            let longest = self.segments.values_mut().max_by_key(|segment| segment.items.len());
            let Some(longest) = longest else { break };
            let half = longest.items.len() / 2;
            longest.items.drain(..half);
            longest.items.shrink_to_fit();
            longest.dropped += half;
        }
        self.segments.insert(branch, Segment { fork_event, items: VecDeque::new(), dropped: 0 });
    }

    fn total_items(&self) -> usize {
        self.segments.values().map(|segment| segment.items.len()).sum()
    }

    /// Switches to the path that ends on this branch with this event.
    pub(crate) fn switch_path(&mut self, tree: &Tree, branch: BranchId, last: EventId) {
        self.path = self.path_to(tree, branch, last);
    }

    /// Walks from the branch up to the root, and takes from each ancestor only the items before the fork.
    fn path_to(&self, tree: &Tree, branch: BranchId, mut last: EventId) -> Vec<SegmentPrefix> {
        let mut path = Vec::new();
        let mut next_branch = Some(branch);
        while let Some(branch) = next_branch {
            if let Some(segment) = self.segments.get(&branch) {
                let count = segment.items.partition_point(|item| item.event() <= last);
                path.push(SegmentPrefix { branch, count });
                last = last.min(segment.fork_event);
            }
            next_branch = tree.fork(branch).map(|fork| fork.branch);
        }
        path.reverse();
        path
    }

    /// How many items of the path are kept.
    pub fn len(&self) -> usize {
        self.path.iter().map(|prefix| prefix.count).sum()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// How many items of the path were dropped.
    pub(crate) fn dropped_count(&self) -> usize {
        self.dropped_on(&self.path)
    }

    /// The position just after the path's last gap. Each branch drops its own oldest items, so gaps can be in the
    /// middle.
    pub(super) fn contiguous_from(&self) -> usize {
        let last_gap =
            (0..self.path.len()).rfind(|&part| self.dropped_on(&self.path[part..=part]) > 0);
        self.path[..last_gap.unwrap_or(0)].iter().map(|prefix| prefix.count).sum()
    }

    /// The first item after the last gap on the path to the end of a branch; `None` if there is no gap.
    pub(super) fn first_after_gap(&self, tree: &Tree, branch: BranchId) -> Option<&T> {
        let path = self.path_to(tree, branch, AFTER_ALL_EVENTS);
        let last_gap = path.iter().rposition(|prefix| self.dropped_on(&[*prefix]) > 0)?;
        path[last_gap..].iter().find_map(|prefix| self.items_of(*prefix).next())
    }

    fn dropped_on(&self, path: &[SegmentPrefix]) -> usize {
        let segments = path.iter().filter_map(|prefix| self.segments.get(&prefix.branch));
        segments.map(|segment| segment.dropped).sum()
    }

    /// The item at this position; 0 is the oldest that is kept.
    pub fn get(&self, mut index: usize) -> Option<&T> {
        for prefix in &self.path {
            if index < prefix.count {
                return self.segments.get(&prefix.branch)?.items.get(index);
            }
            index -= prefix.count;
        }
        None
    }

    /// How many items of the path are older than an event. A binary search, because filtering the feed needs this for
    /// every event.
    pub(super) fn count_before(&self, id: EventId) -> usize {
        partition_index(0..self.len(), |index| self.get(index).is_some_and(|it| it.event() < id))
    }

    /// The items of the path, newest first.
    pub fn newest_first(&self) -> impl Iterator<Item = &T> {
        self.path.iter().rev().flat_map(|prefix| self.items_of(*prefix).rev())
    }

    /// The items on the path to the end of a branch, in order.
    pub(crate) fn items_on_branch(
        &self,
        tree: &Tree,
        branch: BranchId,
    ) -> impl Iterator<Item = &T> {
        let path = self.path_to(tree, branch, AFTER_ALL_EVENTS);
        path.into_iter().flat_map(|prefix| self.items_of(prefix))
    }

    fn items_of(&self, prefix: SegmentPrefix) -> impl DoubleEndedIterator<Item = &T> {
        let segment = self.segments.get(&prefix.branch).into_iter();
        segment
            .flat_map(move |segment| segment.items.range(..prefix.count.min(segment.items.len())))
    }
}
