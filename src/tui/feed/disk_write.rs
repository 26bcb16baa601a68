//! Works out what a disk write contains. The write's event does not say, so the preceding events of its step are read.

use super::rows::are_in_same_step;
use crate::raft::ids::Tick;
use crate::raft::node::Event;
use crate::raft::node::event::words::{Wording, entries};
use crate::session::Feed;
use crate::sim::cluster::event::Fact;

/// How many events before a write are searched for its step.
const STEP_EVENTS_MAX: usize = 8;
/// How many events before a write are searched for the same write on other servers.
const SAME_WRITE_EVENTS_MAX: usize = 128;

#[derive(PartialEq, Eq)]
pub(crate) struct DiskWrite {
    /// `#4-5`, `its vote`, `term 3`.
    pub(crate) content: String,
    /// Whether the server must finish this write before it replies to a message.
    pub(crate) delays_reply: bool,
    pub(crate) due: Tick,
}

impl DiskWrite {
    /// The write at a position of the feed. `None` if the event is not a write, or its step is not known.
    pub(crate) fn at(feed: &Feed, position: usize, wording: Wording) -> Option<Self> {
        let write_event = feed.get(position)?;
        let Fact::Written { due, .. } = write_event.fact else { return None };
        let mut step_events = (0..position)
            .rev()
            .take(STEP_EVENTS_MAX)
            .filter_map(|earlier| feed.get(earlier))
            .take_while(|event| !matches!(event.fact, Fact::Written { .. }))
            .filter(|event| are_in_same_step(event, write_event));
        let (content, delays_reply) = step_events.find_map(|event| match event.fact {
            Fact::Node(Event::Taken { first, last, .. }) => Some((entries(first, last), true)),
            Fact::Node(Event::Appended { first, last, .. }) => Some((entries(first, last), false)),
            Fact::Node(Event::VoteGranted { to, .. }) => {
                let is_for_other_server = Some(to) != event.node;
                Some((wording.of("its vote", "their votes").to_owned(), is_for_other_server))
            }
            Fact::Node(Event::TermAdopted { to, .. }) => Some((format!("term {to}"), false)),
            _ => None,
        })?;
        Some(Self { content, delays_reply, due })
    }

    /// The feed positions at which other servers began the same write just before this one, in the same tick.
    pub(super) fn same_on_other_servers(feed: &Feed, position: usize) -> Vec<usize> {
        let Some(event) = feed.get(position) else { return Vec::new() };
        let Some(write) = Self::at(feed, position, Wording::ONE) else { return Vec::new() };
        let mut writers = vec![event.node];
        let mut positions = Vec::new();
        for earlier_position in (0..position).rev().take(SAME_WRITE_EVENTS_MAX) {
            let Some(earlier) = feed.get(earlier_position) else { break };
            // A crash or a manual sync may have ended an earlier write.
            let leaves_writes_pending =
                matches!(earlier.fact, Fact::Node(_) | Fact::Written { .. });
            if earlier.tick != event.tick || !leaves_writes_pending {
                break;
            }
            let is_same =
                Self::at(feed, earlier_position, Wording::ONE).is_some_and(|other| other == write);
            if is_same && !writers.contains(&earlier.node) {
                writers.push(earlier.node);
                positions.push(earlier_position);
            }
        }
        positions
    }
}
