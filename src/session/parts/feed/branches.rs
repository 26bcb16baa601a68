//! Keeps a bounded list of items for each branch of the history, and presents those on the current path as one list.

use crate::sim::cluster::event::EventId;
use crate::sim::explain::facts::conflict::partition_index;
use crate::sim::history::tree::{BranchId, Tree};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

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
    total_items: usize,
    /// The length of each segment, except for that of `growing`.
    lengths: BTreeSet<(usize, BranchId)>,
    /// The branch that is being pushed to.
    growing: Option<BranchId>,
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
    /// No later event is on the path.
    last: EventId,
    /// The position of its first item in the path.
    start: usize,
}

impl<T: Dated> Branches<T> {
    pub fn new(items_max: usize) -> Self {
        Self {
            segments: BTreeMap::new(),
            path: Vec::new(),
            items_max,
            total_items: 0,
            lengths: BTreeSet::new(),
            growing: None,
        }
    }

    /// Appends an item to a branch. The history's current moment must be the end of that branch.
    pub fn push(&mut self, branch: BranchId, item: T) {
        if self.growing != Some(branch) {
            self.set_growing(Some(branch));
        }
        let empty =
            || Segment { fork_event: EventId::default(), items: VecDeque::new(), dropped: 0 };
        let segment = self.segments.entry(branch).or_insert_with(empty);
        segment.items.push_back(item);
        if segment.items.len() > self.items_max {
            segment.items.pop_front();
            segment.dropped += 1;
        } else {
            self.total_items += 1;
        }
        let count = segment.items.len();
        self.path.pop_if(|prefix| prefix.branch == branch);
        self.path.push(SegmentPrefix { branch, count, last: AFTER_ALL_EVENTS, start: self.len() });
    }

    fn set_growing(&mut self, branch: Option<BranchId>) {
        let with_length = |branch| Some((self.segments.get(&branch)?.items.len(), branch));
        self.lengths.extend(self.growing.and_then(with_length));
        if let Some(length) = branch.and_then(with_length) {
            self.lengths.remove(&length);
        }
        self.growing = branch;
    }

    /// Starts the list of a branch that forks after `fork_event`. If the total number of items is over the limit, first
    /// drops the older half of the longest list, as often as needed. Each list keeps its newest item. That may cut the path
    /// short, so call [`Self::switch_path`] next.
    pub fn begin(&mut self, branch: BranchId, fork_event: EventId) {
        self.set_growing(None);
        while self.total_items > self.items_max * TOTAL_LIMIT_FACTOR
            && let Some(&(length @ 2.., longest)) = self.lengths.last()
        {
            let half = length / 2;
            let segment = self.segments.get_mut(&longest).expect("it has a length");
            segment.items.drain(..half);
            segment.items.shrink_to_fit();
            segment.dropped += half;
            self.total_items -= half;
            self.lengths.pop_last();
            self.lengths.insert((length - half, longest));
            self.path.truncate(self.path.partition_point(|prefix| prefix.branch < longest));
        }
        self.set_growing(Some(branch));
        let segment = Segment { fork_event, items: VecDeque::new(), dropped: 0 };
        if let Some(old) = self.segments.insert(branch, segment) {
            self.total_items -= old.items.len();
        }
    }

    /// Switches to the path that ends on this branch with this event.
    pub(crate) fn switch_path(&mut self, tree: &Tree, branch: BranchId, last: EventId) {
        let mut new_prefixes = Vec::new();
        let mut kept_count = 0;
        for prefix in self.prefixes_upwards(tree, branch, last) {
            // From where the paths meet, they are the same up to the root.
            if let Ok(index) = self.path.binary_search_by_key(&prefix.branch, |old| old.branch)
                && (self.path[index].last, self.path[index].count) == (prefix.last, prefix.count)
            {
                kept_count = index + 1;
                break;
            }
            new_prefixes.push(prefix);
        }
        self.path.truncate(kept_count);
        for prefix in new_prefixes.into_iter().rev() {
            self.path.push(SegmentPrefix { start: self.len(), ..prefix });
        }
    }

    /// Walks from the branch up to the root, and takes from each ancestor only the items before the fork. It does not set
    /// their `start`.
    fn prefixes_upwards(
        &self,
        tree: &Tree,
        branch: BranchId,
        mut last: EventId,
    ) -> impl Iterator<Item = SegmentPrefix> {
        let branches = std::iter::successors(Some(branch), |it| Some(tree.fork(*it)?.branch));
        branches.filter_map(move |branch| {
            let segment = self.segments.get(&branch)?;
            let count = segment.items.partition_point(|item| item.event() <= last);
            let prefix = SegmentPrefix { branch, count, last, start: 0 };
            last = last.min(segment.fork_event);
            Some(prefix)
        })
    }

    fn path_to_end(&self, tree: &Tree, branch: BranchId) -> Vec<SegmentPrefix> {
        let mut path: Vec<_> = self.prefixes_upwards(tree, branch, AFTER_ALL_EVENTS).collect();
        path.reverse();
        path
    }

    /// How many items of the path are kept.
    pub fn len(&self) -> usize {
        self.path.last().map_or(0, |prefix| prefix.start + prefix.count)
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
        let last_gap = self.path.iter().rfind(|prefix| self.dropped_on(&[**prefix]) > 0);
        last_gap.map_or(0, |prefix| prefix.start)
    }

    /// The first item after the last gap on the path to the end of a branch; `None` if there is no gap.
    pub(super) fn first_after_gap(&self, tree: &Tree, branch: BranchId) -> Option<&T> {
        let path = self.path_to_end(tree, branch);
        let last_gap = path.iter().rposition(|prefix| self.dropped_on(&[*prefix]) > 0)?;
        path[last_gap..].iter().find_map(|prefix| self.items_of(*prefix).next())
    }

    fn dropped_on(&self, path: &[SegmentPrefix]) -> usize {
        let segments = path.iter().filter_map(|prefix| self.segments.get(&prefix.branch));
        segments.map(|segment| segment.dropped).sum()
    }

    /// The item at this position; 0 is the oldest that is kept.
    pub fn get(&self, index: usize) -> Option<&T> {
        let prefix = self.path.get(self.path.partition_point(|it| it.start + it.count <= index))?;
        self.segments.get(&prefix.branch)?.items.get(index - prefix.start)
    }

    /// How many items of the path are older than an event. A binary search, because filtering the feed needs this for
    /// every event.
    pub(super) fn count_before(&self, id: EventId) -> usize {
        partition_index(0..self.len(), |index| self.get(index).is_some_and(|it| it.event() < id))
    }

    /// The items of the path, newest first.
    pub fn newest_first(&self) -> impl Iterator<Item = &T> {
        let prefixes = self.path.iter().rev().filter(|prefix| prefix.count > 0);
        prefixes.flat_map(|prefix| self.items_of(*prefix).rev())
    }

    /// The items on the path to the end of a branch, in order.
    pub(crate) fn items_on_branch(
        &self,
        tree: &Tree,
        branch: BranchId,
    ) -> impl Iterator<Item = &T> {
        self.path_to_end(tree, branch).into_iter().flat_map(|prefix| self.items_of(prefix))
    }

    fn items_of(&self, prefix: SegmentPrefix) -> impl DoubleEndedIterator<Item = &T> {
        let segment = self.segments.get(&prefix.branch).into_iter();
        segment
            .flat_map(move |segment| segment.items.range(..prefix.count.min(segment.items.len())))
    }
}
