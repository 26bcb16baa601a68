//! Finds where logs conflict. Logs that share an entry share all earlier ones (§5.3), so binary searches are enough.

use super::Facts;
use crate::raft::ids::Index;
use crate::raft::log::RaftLog;
use crate::sim::cluster::NodeView;
use std::ops::Range;

/// A conflict between the logs of the majority's leader and of a server that it cannot reach.
#[derive(Clone, Copy)]
pub(crate) struct Divergence<'a> {
    pub(crate) leader: NodeView<'a>,
    pub(crate) absent: NodeView<'a>,
    /// The first index at which their entries differ.
    pub(crate) first: Index,
    /// Whether the leader's entry there is committed. Until then, either entry may survive.
    pub(crate) is_decided: bool,
}

impl<'a> Facts<'a> {
    /// Returns `None` if the logs do not conflict, or if a snapshot hides where the conflict begins.
    pub(in crate::sim::explain) fn divergence(
        &self,
        leader: NodeView<'a>,
        absent: NodeView<'a>,
    ) -> Option<Divergence<'a>> {
        let first = first_conflict_between(leader.log(), absent.log())?;
        let is_decided = self.is_committed(leader.log().entry(first)?);
        let is_beginning = leader.log().term_at(first.prev()) == absent.log().term_at(first.prev());
        is_beginning.then_some(Divergence { leader, absent, first, is_decided })
    }

    /// [`RaftLog::first_difference`] for two servers. While Log Matching holds, it does not read their whole logs.
    pub(crate) fn first_difference(&self, one: NodeView<'_>, other: NodeView<'_>) -> Option<Index> {
        let (one, other) = (one.log(), other.log());
        if !self.has_guarantees {
            return one.first_difference(other);
        }
        let shorter_end = one.last_index().min(other.last_index());
        let agreed = first_conflict_between(one, other).map_or(shorter_end, Index::prev);
        one.first_difference_after(other, agreed)
    }

    /// The index from which a server's log conflicts with the committed entries.
    pub(crate) fn first_conflict(&self, node: NodeView<'_>) -> Option<Index> {
        let log = node.log();
        first_failure(log.first_index(), log.last_index(), |index| {
            !log.entry(index).is_some_and(|entry| self.conflicts_up_to(node, entry))
        })
    }
}

/// The first index at which both logs have an entry, but with different terms.
pub(crate) fn first_conflict_between(one: &RaftLog, other: &RaftLog) -> Option<Index> {
    let first = one.first_index().max(other.first_index());
    let last = one.last_index().min(other.last_index());
    first_failure(first, last, |index| one.term_at(index) == other.term_at(index))
}

fn first_failure(first: Index, last: Index, agrees: impl Fn(Index) -> bool) -> Option<Index> {
    let has_failure = first <= last && !agrees(last);
    has_failure.then(|| Index(partition_point(first.0..last.0, |index| agrees(Index(index)))))
}

/// [`partition_point`] for positions in a list.
pub(crate) fn partition_index(range: Range<usize>, is_before: impl Fn(usize) -> bool) -> usize {
    let as_index = |position| usize::try_from(position).unwrap_or(usize::MAX);
    as_index(partition_point(range.start as u64..range.end as u64, |it| is_before(as_index(it))))
}

/// Like [`slice::partition_point`], for a range of numbers.
pub(crate) fn partition_point(mut range: Range<u64>, is_before: impl Fn(u64) -> bool) -> u64 {
    while !range.is_empty() {
        let middle = range.start.midpoint(range.end);
        if is_before(middle) {
            range.start = middle + 1;
        } else {
            range.end = middle;
        }
    }
    range.start
}
