//! Maps a recorded arrival to the simulated message in flight. A server's record identifies a message only by its
//! sender, the sender's life (incarnation), its receiver and a sequence number.

use super::record::Arrival;
use crate::raft::ids::NodeId;
use crate::raft::transport::MessageNumber;
use std::collections::BTreeMap;

/// One connection, which delivers messages in order. Each directed link has two, because snapshots use their own.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Lane {
    from: NodeId,
    to: NodeId,
    is_for_snapshots: bool,
}

impl Lane {
    fn both(from: NodeId, to: NodeId) -> [Self; 2] {
        [Self { from, to, is_for_snapshots: false }, Self { from, to, is_for_snapshots: true }]
    }
}

/// A message's position among those from one sender to one receiver. Later messages compare as greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(super) struct Sequence {
    /// The sender's life.
    pub(super) life: u64,
    /// Counts from 1 in each life.
    pub(super) number: u64,
}

impl Sequence {
    pub(super) fn of(arrival: &Arrival) -> Self {
        Self { life: arrival.life, number: arrival.number }
    }
}

#[derive(Debug, Default)]
pub(super) struct Lanes {
    /// The latest message from each sender to each receiver.
    last_sent: BTreeMap<(NodeId, NodeId), Sequence>,
    /// The messages in flight, with their numbers in the simulated network.
    lanes: BTreeMap<Lane, BTreeMap<Sequence, MessageNumber>>,
}

impl Lanes {
    /// Adds a message that `from` has just sent in this `life`.
    pub(super) fn add(
        &mut self,
        from: NodeId,
        life: u64,
        to: NodeId,
        message: MessageNumber,
        is_snapshot: bool,
    ) {
        let last_sent = self.last_sent.entry((from, to)).or_default();
        let number = if last_sent.life == life { last_sent.number + 1 } else { 1 };
        *last_sent = Sequence { life, number };
        let lane = Lane { from, to, is_for_snapshots: is_snapshot };
        self.lanes.entry(lane).or_default().insert(*last_sent, message);
    }

    /// Removes a message that was lost.
    pub(super) fn remove(&mut self, from: NodeId, to: NodeId, message: MessageNumber) {
        for lane in Lane::both(from, to) {
            if let Some(messages) = self.lanes.get_mut(&lane) {
                remove_from_lane(messages, message);
            }
        }
    }

    pub(super) fn find(
        &self,
        from: NodeId,
        to: NodeId,
        sequence: Sequence,
    ) -> Option<MessageNumber> {
        Lane::both(from, to).iter().find_map(|lane| self.lanes.get(lane)?.get(&sequence).copied())
    }

    /// Removes the message that has arrived, and all earlier ones on its lane, which must have been lost. Returns the
    /// arrived message and the lost ones.
    pub(super) fn take_arrived(
        &mut self,
        to: NodeId,
        arrival: &Arrival,
    ) -> Option<(MessageNumber, Vec<MessageNumber>)> {
        let sequence = Sequence::of(arrival);
        for lane in Lane::both(arrival.from, to) {
            let Some(messages) = self.lanes.get_mut(&lane) else { continue };
            let Some(message) = messages.remove(&sequence) else { continue };
            let mut overtaken = Vec::new();
            while let Some(oldest) = messages.first_entry()
                && *oldest.key() < sequence
            {
                overtaken.push(oldest.remove());
            }
            return Some((message, overtaken));
        }
        None
    }
}

/// Removes a lost message. It is usually the newest or the oldest, so those are tried before scanning the lane.
fn remove_from_lane(messages: &mut BTreeMap<Sequence, MessageNumber>, lost: MessageNumber) {
    let Some((_, &oldest)) = messages.first_key_value() else { return };
    if messages.last_key_value().is_some_and(|(_, newest)| *newest == lost) {
        messages.pop_last();
    } else if oldest == lost {
        messages.pop_first();
    } else if oldest < lost {
        // Numbers rise along a lane, so a message older than the oldest cannot be on it.
        messages.retain(|_, message| *message != lost);
    }
}
