//! Keeps repetitive retries out of the feed.
//!
//! Without pipelining, a request to a server that is down or cut off is retried at every heartbeat, which would flood
//! the feed. So the feed lists only the first lost message after each write or election.

use crate::raft::ids::NodeId;
use crate::raft::node::Event;
use crate::raft::transport::MessageKind;
use crate::sim::cluster::event::{ClusterEvent, Fact, Loss};

/// The most events that are searched for the first loss. If it is further back, the feed reports the fault again.
const LOOK_BACK_MAX: usize = 512;
/// How many identical, ineffective retries in a row the feed lists.
const REPEATS_LISTED: usize = 3;

/// Whether a request or reply was lost to a lasting fault, which will drop its retries too.
pub(crate) fn is_lasting_loss(event: &ClusterEvent) -> bool {
    use MessageKind::{Append, Snapshot, SnapshotReply, Vote, VoteReply};
    matches!(
        event.fact,
        Fact::Lost {
            kind: Append | Snapshot | SnapshotReply | Vote | VoteReply,
            why: Loss::Cut | Loss::Down | Loss::Rule,
            ..
        }
    )
}

/// The messages of one kind from one server to another.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Channel {
    from: NodeId,
    to: NodeId,
    kind: MessageKind,
}

impl Channel {
    /// `None` unless the event is a retry or a lasting loss.
    fn of(event: &ClusterEvent) -> Option<Self> {
        match event.fact {
            Fact::Lost { from, to, kind, .. } if is_lasting_loss(event) => {
                Some(Self { from, to, kind })
            }
            Fact::Node(Event::Retried { peer, .. }) => {
                Some(Self { from: event.node?, to: peer, kind: MessageKind::Append })
            }
            Fact::Node(Event::SnapshotSent { peer, again: true, .. }) => {
                Some(Self { from: event.node?, to: peer, kind: MessageKind::Snapshot })
            }
            _ => None,
        }
    }

    /// Whether `event` makes this channel's next message worth listing again, by possibly ending the fault or by
    /// starting a new request.
    fn is_reset_by(self, event: &ClusterEvent) -> bool {
        let is_reply = matches!(self.kind, MessageKind::VoteReply | MessageKind::SnapshotReply);
        let requester = if is_reply { self.to } else { self.from };
        match event.fact {
            Fact::Healed(_) | Fact::Partitioned { .. } | Fact::Keeping(_) => true,
            Fact::Restarted { .. } => event.node == Some(self.to),
            Fact::Node(Event::Campaign { .. }) => event.node == Some(requester),
            Fact::Node(Event::Appended { .. }) => {
                self.kind == MessageKind::Append && event.node == Some(requester)
            }
            _ => false,
        }
    }
}

/// Whether an event is a retry, or its loss, during a fault that the feed has already reported.
pub(super) fn is_futile<'a>(
    event: &ClusterEvent,
    newest_first: impl Iterator<Item = &'a ClusterEvent>,
) -> bool {
    let Some(channel) = Channel::of(event) else { return false };
    newest_first
        .take(LOOK_BACK_MAX)
        .take_while(|earlier| !channel.is_reset_by(earlier))
        .any(|earlier| is_lasting_loss(earlier) && Channel::of(earlier) == Some(channel))
}

/// Whether `event` is an ineffective retry that is already listed [`REPEATS_LISTED`] times in a row. This happens when
/// requests arrive but their replies are lost.
pub(super) fn is_repetitive<'a>(
    event: &ClusterEvent,
    newest_first: impl Iterator<Item = &'a ClusterEvent>,
) -> bool {
    let series = newest_first.take(LOOK_BACK_MAX).take_while(|earlier| changes_nothing(earlier));
    let repeats = series.filter(|earlier| earlier.node == event.node && earlier.fact == event.fact);
    changes_nothing(event) && repeats.count() >= REPEATS_LISTED
}

fn changes_nothing(event: &ClusterEvent) -> bool {
    matches!(
        event.fact,
        Fact::Node(
            Event::Retried { .. }
                | Event::AlreadyHeld { .. }
                | Event::SnapshotSent { again: true, .. }
                | Event::SnapshotIgnored { .. }
        )
    )
}
