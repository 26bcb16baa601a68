//! Detects events whose wording in the Now pane depends on earlier events: a repeated answer to a retried request, and
//! the first use of a feature that Figure 2 of the Raft paper lacks.

use crate::raft::node::Event;
use crate::raft::node::event::VoteIgnoreReason;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;

/// How many earlier events [`is_repeat`] searches.
const SEARCHED_MAX: usize = 64;

/// Whether an event only repeats an earlier one, because a request was retried while its reply was slow or lost.
/// `earlier_events` has the newest first.
pub(crate) fn is_repeat<'a>(
    event: &ClusterEvent,
    earlier_events: impl Iterator<Item = &'a ClusterEvent>,
) -> bool {
    if matches!(event.fact, Fact::Node(Event::VoteIgnored { why: VoteIgnoreReason::Repeated, .. }))
    {
        return event.off.is_none();
    }
    let can_repeat = matches!(
        event.fact,
        Fact::Node(
            Event::AlreadyHeld { .. }
                | Event::VoteGranted { .. }
                | Event::VoteDenied { .. }
                | Event::RequestIgnored { .. }
                | Event::PromiseKept { .. }
                | Event::SnapshotSent { again: true, .. }
                | Event::SnapshotIgnored { .. }
        )
    );
    can_repeat
        && event.off.is_none()
        && earlier_events.take(SEARCHED_MAX).any(|earlier| {
            earlier.node == event.node && earlier.life == event.life && earlier.fact == event.fact
        })
}

/// A feature that the paper describes outside Figure 2. The Now pane cites its section the first time it is used.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extension {
    Noop,
    /// `nextIndex` goes back by more than one.
    Skip,
}

impl Extension {
    pub(crate) fn of(event: &ClusterEvent) -> Option<Self> {
        match event.fact {
            Fact::Node(Event::Appended { noop: true, .. }) => Some(Self::Noop),
            Fact::Node(Event::BackedOff { from, to, .. }) if to.next() < from => Some(Self::Skip),
            _ => None,
        }
    }

    /// Returns the text to append to the sentence that reports the first use.
    pub(crate) fn citation(self) -> &'static str {
        match self {
            Self::Noop => "(§8)",
            Self::Skip => "in one jump (end of §5.3)",
        }
    }
}
