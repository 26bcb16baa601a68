//! Finds the step in which a client's request first gets anywhere. Idle traffic that was sent earlier arrives before it.

use super::steps_ahead::{STEPS_MAX, StepAhead, StepsAhead};
use crate::raft::node::Event;
use crate::raft::node::event::CommitCause;
use crate::raft::transport::{InFlight, Message, MessageNumber};
use crate::session::parts::chaos::Chaos;
use crate::sim::cluster::event::Fact;
use crate::sim::cluster::{ClusterEvent, ClusterView};
use crate::sim::explain::facts::reads::awaited_rounds;
use crate::sim::explain::weight::Class;
use crate::sim::play::run::Run;

/// The messages in flight that are worth a step of their own.
pub(in crate::session) struct RequestMessages(Vec<MessageNumber>);

impl RequestMessages {
    /// `None` if only idle traffic can arrive.
    pub fn of(view: ClusterView<'_>) -> Option<Self> {
        let flights = view.messages_in_flight().filter(|it| !it.held && !is_idle(view, it));
        let numbers: Vec<_> = flights.map(|it| it.number).collect();
        (!numbers.is_empty()).then_some(Self(numbers))
    }

    /// Whether a step concerns one of these messages, or does anything that idle traffic does not.
    pub fn is_worth_showing(&self, events: &[ClusterEvent]) -> bool {
        events.iter().any(|event| match event.fact {
            _ if event.off.is_some() => true,
            Fact::Delivered { number, kind, .. } | Fact::Lost { number, kind, .. } => {
                !kind.is_routine() || self.0.contains(&number)
            }
            Fact::Node(Event::Commit { by: CommitCause::Told { .. }, .. }) => false,
            _ => Class::of(&event.fact) != Class::Routine,
        })
    }

    /// The argument of the `step` statement that ends with the first step that is worth showing.
    pub fn count_steps(&self, run: Run, chaos: Option<Chaos>) -> Option<u64> {
        let mut ahead = StepsAhead::new(run, chaos, STEPS_MAX);
        while ahead.advance()? == StepAhead::Time && !self.is_worth_showing(ahead.events()) {}
        Some(ahead.step_count)
    }
}

/// Whether a message is a heartbeat or an append's reply, for which no read waits.
fn is_idle(view: ClusterView<'_>, flight: &InFlight) -> bool {
    let envelope = &flight.envelope;
    let (leader, round) = match envelope.message {
        Message::RoundHeartbeat { round, .. } => (envelope.from, round),
        Message::RoundReply { round, .. } => (envelope.to, round),
        _ => return envelope.message.kind().is_routine(),
    };
    let mut awaited = view.node(leader).into_iter().flat_map(|it| awaited_rounds(view, it));
    awaited.all(|(awaited, _)| round < awaited)
}
