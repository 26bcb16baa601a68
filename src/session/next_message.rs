//! Looks ahead for the next message that a server receives, or for the reason why none arrives.

use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::cluster::event::{Fact, Loss};
use crate::sim::cluster::{
    Action, ClusterEvent, ClusterView, EventBuffer, PlanStatus, StepOutcome,
};
use crate::sim::history::TravelError;
use crate::sim::play::run::Run;
use crate::sim::play::statement::Instruction;
use thiserror::Error;

/// The look-ahead ends after this many ticks, which is more than any election timeout of the paper.
const LOOK_AHEAD_TICKS_MAX: u64 = 500;
/// The look-ahead also ends after this many steps, so that the key press stays responsive with a busy cluster.
pub(super) const STEPS_MAX: u64 = 10_000;

/// Why the run did not go on to a server's next message.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Error)]
pub(crate) enum NoMessage {
    #[error("{0} is down, so it receives nothing")]
    Down(NodeId),
    #[error("{0} is paused, so it receives nothing")]
    Paused(NodeId),
    #[error("{server} receives nothing in the next {ticks} ticks, because {}", .reason.clause(*.server))]
    Silence { server: NodeId, ticks: u64, reason: SilenceReason },
    #[error("{0} receives nothing in the next {STEPS_MAX} steps of the recorded run")]
    NoneWithinLimit(NodeId),
    #[error("{0} receives nothing in the rest of the recorded run")]
    NoneLeft(NodeId),
    #[error(transparent)]
    Travel(#[from] TravelError),
}

/// Why a running server receives nothing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum SilenceReason {
    /// Messages to it, or its own messages, are lost.
    Lost {
        from: NodeId,
        to: NodeSet,
        why: Loss,
    },
    Held,
    Delayed,
    /// No server leads, and none will start an election.
    NoTimers,
    NothingSent,
}

impl SilenceReason {
    fn clause(self, server: NodeId) -> String {
        match self {
            Self::Lost { from, to, why } => why.clause(from, to),
            Self::Held => format!("messages to {server} are held"),
            Self::Delayed => format!("messages to {server} are delayed"),
            Self::NoTimers => "there is no leader, and election timers are off".to_owned(),
            Self::NothingSent => "no server sends it anything".to_owned(),
        }
    }
}

pub(super) fn is_delivery_to(server: NodeId, event: &ClusterEvent) -> bool {
    event.node == Some(server) && matches!(event.fact, Fact::Delivered { .. })
}

/// Counts the events of `run` up to the next delivery to `server`, or up to a violation that comes first.
pub(super) fn count_events(mut run: Run, server: NodeId) -> Result<u64, NoMessage> {
    match run.view().node(server) {
        Some(node) if node.is_paused() => return Err(NoMessage::Paused(server)),
        Some(node) if node.is_up() => {}
        _ => return Err(NoMessage::Down(server)),
    }
    let start = run.view().now();
    let violation_count = run.checker().violations().len();
    let mut losses = Losses::default();
    let mut buffer = EventBuffer::default();
    let mut event_count = 0;
    run.begin(&Instruction::act(Action::Step(STEPS_MAX))).expect("time can always pass");
    while run.advance(&mut buffer) == Ok(PlanStatus::More) {
        if let Some((_, StepOutcome::Event)) = run.last_step() {
            event_count += 1;
        }
        let is_delivered = buffer.events.iter().any(|event| is_delivery_to(server, event));
        if is_delivered || run.checker().violations().len() > violation_count {
            return Ok(event_count);
        }
        if run.view().now() > start.plus(LOOK_AHEAD_TICKS_MAX) {
            break;
        }
        losses.observe(server, &buffer.events);
        buffer.clear();
    }
    // The last tick is unfinished.
    let ticks = (run.view().now().0 - start.0).saturating_sub(1);
    Err(NoMessage::Silence { server, ticks, reason: losses.reason(server, run.view()) })
}

/// The first lost messages to and from one server.
#[derive(Default)]
struct Losses {
    incoming: Option<(NodeId, Loss)>,
    /// The receivers of all messages lost for the same cause as the first one, and that cause.
    outgoing: Option<(NodeSet, Loss)>,
}

impl Losses {
    fn observe(&mut self, server: NodeId, events: &[ClusterEvent]) {
        for event in events {
            let Fact::Lost { from, to, why, .. } = event.fact else { continue };
            if to == server {
                self.incoming.get_or_insert((from, why));
            } else if from == server {
                let (receivers, first_cause) = self.outgoing.get_or_insert((NodeSet::EMPTY, why));
                if *first_cause == why {
                    receivers.insert(to);
                }
            }
        }
    }

    /// The most direct reason for the silence, given the cluster at the end of the look-ahead.
    fn reason(&self, server: NodeId, end: ClusterView<'_>) -> SilenceReason {
        if let Some(flight) = end.messages_in_flight().find(|flight| flight.envelope.to == server) {
            if flight.held { SilenceReason::Held } else { SilenceReason::Delayed }
        } else if let Some((from, why)) = self.incoming {
            SilenceReason::Lost { from, to: NodeSet::from_iter([server]), why }
        } else if let Some((to, why)) = self.outgoing {
            SilenceReason::Lost { from: server, to, why }
        } else if end.leader().is_none() && end.setup().node.election_ticks.is_none() {
            SilenceReason::NoTimers
        } else {
            SilenceReason::NothingSent
        }
    }
}
