//! Sums up how terms climb in repeated elections that fail, which are not milestones.

use crate::raft::ids::{NodeId, NodeSet, Term, Tick};
use crate::raft::node::Event;
use crate::raft::node::event::words::joined;
use crate::sim::cluster::{ClusterEvent, ClusterView, Fact};
use std::fmt;

/// Each new term of a server during a look-ahead, oldest first.
#[derive(Default)]
pub(super) struct TermChanges(Vec<(Tick, NodeId, Term)>);

/// The servers whose terms rise, their lowest term before, and their highest after. Displays as a clause.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct TermRise {
    servers: NodeSet,
    from: Term,
    to: Term,
}

impl TermChanges {
    pub(super) fn observe(&mut self, events: &[ClusterEvent]) {
        self.0.extend(events.iter().filter_map(|event| match event.fact {
            Fact::Node(Event::Campaign { term, .. } | Event::TermAdopted { to: term, .. }) => {
                Some((event.tick, event.node?, term))
            }
            _ => None,
        }));
    }

    /// The rise within `ticks` ticks of the look-ahead's `start`.
    pub(super) fn rise(&self, start: ClusterView<'_>, ticks: u64) -> Option<TermRise> {
        let end = start.now().plus(ticks);
        let changes = || self.0.iter().take_while(|(tick, ..)| *tick <= end);
        let servers: NodeSet = changes().map(|(_, server, _)| *server).collect();
        let nodes = servers.iter().filter_map(|server| start.node(server));
        let from = nodes.map(|node| node.hard_state().term).min()?;
        Some(TermRise { servers, from, to: changes().map(|(.., term)| *term).max()? })
    }
}

impl fmt::Display for TermRise {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { servers, from, to } = *self;
        match servers.len() {
            1 => write!(f, "{}'s term climbs from {from} to {to}", joined(servers)),
            _ => write!(f, "the terms of {} climb as high as {to}", joined(servers)),
        }
    }
}
