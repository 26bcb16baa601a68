//! Groups a follower's rejections of appends into series. The Now pane shows each series as one row, with a count.

use crate::raft::ids::NodeId;
use crate::raft::node::Event;
use crate::raft::node::event::AppendDenial;
use crate::session::Feed;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;
use std::collections::BTreeSet;

/// A follower's rejections of one leader's appends, until it accepts entries, enters another term or restarts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct RejectionSeries {
    follower: Option<NodeId>,
    leader: NodeId,
    /// Whether the appends are rejected for a stale term, and not by the consistency check.
    is_stale: bool,
}

impl RejectionSeries {
    /// `None` if the event is not a rejection.
    pub(super) fn of(event: &ClusterEvent) -> Option<Self> {
        let Fact::Node(Event::AppendRefused { from, why, .. }) = event.fact else { return None };
        let is_stale = matches!(why, AppendDenial::StaleTerm { .. });
        Some(Self { follower: event.node, leader: from, is_stale })
    }

    pub(super) fn is_ended_by(self, event: &ClusterEvent) -> bool {
        event.node == self.follower
            && matches!(
                event.fact,
                Fact::Restarted { .. }
                    | Fact::Node(
                        Event::Taken { .. }
                            | Event::Installed { .. }
                            | Event::TermAdopted { .. }
                            | Event::Campaign { .. }
                    )
            )
    }
}

/// The rejections of a [series](RejectionSeries) so far.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct RejectionCount {
    pub(crate) total: usize,
    /// The number of rejections at an index that had already failed the consistency check.
    pub(crate) repeats: usize,
}

/// Counts a series up to the event at a position. `None` if the feed has forgotten how the series began.
pub(crate) fn count_rejections(feed: &Feed, position: usize) -> Option<RejectionCount> {
    let series = RejectionSeries::of(feed.get(position)?)?;
    let mut count = RejectionCount { total: 0, repeats: 0 };
    let mut checked = BTreeSet::new();
    for event in (feed.contiguous_from()..=position).rev().filter_map(|earlier| feed.get(earlier)) {
        if series.is_ended_by(event) {
            return Some(count);
        }
        if let Fact::Node(Event::AppendRefused { prev, .. }) = event.fact
            && RejectionSeries::of(event) == Some(series)
        {
            let is_new = checked.insert(prev.index);
            count.total += 1;
            count.repeats += usize::from(!is_new && !series.is_stale);
        }
    }
    if feed.dropped_count() == 0 { Some(count) } else { None }
}
