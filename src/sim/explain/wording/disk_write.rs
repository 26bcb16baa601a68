//! Works out what a disk write contains. The write's event does not say, so the preceding events of its step are read.

use super::circumstances::{Circumstances, earlier_in_step};
use crate::raft::ids::Tick;
use crate::raft::node::Event;
use crate::raft::node::event::words::{Wording, entries};
use crate::sim::cluster::event::{ClusterEvent, Fact};

#[derive(PartialEq, Eq)]
pub(crate) struct DiskWrite {
    /// `#4-5`, `its vote`, `term 3`.
    pub(crate) content: String,
    /// Whether the server must finish this write before it replies to a message.
    pub(crate) delays_reply: bool,
    pub(crate) due: Tick,
}

impl DiskWrite {
    /// Returns `None` if the event is not a write, or its step is not known.
    pub(crate) fn of(
        event: &ClusterEvent,
        run: &dyn Circumstances,
        wording: Wording,
    ) -> Option<Self> {
        let Fact::Written { due, .. } = event.fact else { return None };
        let (content, delays_reply) = earlier_in_step(event, run).find_map(|fact| match *fact {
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
}
