//! Looks ahead for the next message that a server receives, or for the reason why none arrives. Replies that
//! change nothing are skipped.

use super::steps_ahead::{STEPS_MAX, StepAhead, StepsAhead};
use crate::raft::ids::{NodeId, NodeSet, Tick};
use crate::raft::node::Event;
use crate::raft::node::event::AckIgnoreReason::{Installing, Known, Overtaken};
use crate::session::parts::chaos::Chaos;
use crate::session::parts::facts::facts_of;
use crate::sim::cluster::event::{Fact, Loss, MessageSummary};
use crate::sim::cluster::{ClusterEvent, ClusterView};
use crate::sim::explain::Facts;
use crate::sim::explain::facts::reads::reads_held_by;
use crate::sim::history::TravelError;
use crate::sim::play::run::Run;
use thiserror::Error;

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

/// Where following a server stops. `P` is a position in the run.
#[derive(Clone, Copy)]
pub(in crate::session) struct Destination<P> {
    pub position: P,
    /// The replies that change nothing on the way there.
    pub skipped_replies: u64,
}

/// Chooses the destination from the steps ahead: the first message that has an effect on the server. An idle leader
/// receives no such message, so the search stops after its next round of replies.
pub(in crate::session) struct MessageSearch<P> {
    server: NodeId,
    /// How many ticks the search goes on after the first skipped reply.
    patience_ticks: u64,
    /// Whether the server counts even a reply that acknowledges no new entry: for a read, a lease or check-quorum.
    counts_replies: bool,
    first_reply_tick: Option<Tick>,
    reply_count: u64,
    /// The best destination so far.
    pub destination: Option<Destination<P>>,
}

impl<P> MessageSearch<P> {
    pub fn new(server: NodeId, facts: &Facts<'_>) -> Self {
        let patience_ticks = facts.round_ticks();
        let view = facts.view;
        let has_read = view.node(server).is_some_and(|it| reads_held_by(view, it).next().is_some());
        let counts_replies = has_read || view.setup().node.checks_quorum();
        Self {
            server,
            patience_ticks,
            counts_replies,
            first_reply_tick: None,
            reply_count: 0,
            destination: None,
        }
    }

    /// Looks at the events of the step that ends at `position`. Returns whether the search is over.
    pub fn observe(&mut self, position: P, events: &[ClusterEvent]) -> bool {
        let Some(tick) = events.first().map(|event| event.tick) else { return false };
        if self.first_reply_tick.is_some_and(|first| tick > first.plus(self.patience_ticks)) {
            return true;
        }
        self.counts_replies |= events.iter().any(|event| {
            event.node == Some(self.server)
                && matches!(
                    event.fact,
                    Fact::Sent { brief: MessageSummary::RoundHeartbeat { .. }, .. }
                )
        });
        let is_delivery = |event: &ClusterEvent| {
            event.node == Some(self.server) && matches!(event.fact, Fact::Delivered { .. })
        };
        if !events.iter().any(is_delivery) {
            return false;
        }
        let has_effect = !events.iter().all(|event| self.is_part_of_ignored_reply(event));
        let first_reply_tick = *self.first_reply_tick.get_or_insert(tick);
        if has_effect || first_reply_tick == tick {
            self.stop_at(position);
        }
        self.reply_count += 1;
        has_effect
    }

    fn stop_at(&mut self, position: P) {
        self.destination = Some(Destination { position, skipped_replies: self.reply_count });
    }

    fn is_part_of_ignored_reply(&self, event: &ClusterEvent) -> bool {
        let is_ignored = match event.fact {
            Fact::Delivered { kind, .. } => kind.is_reply(),
            Fact::Node(Event::AckIgnored { why: Known | Overtaken | Installing, .. }) => {
                !self.counts_replies
            }
            Fact::Node(
                Event::AckIgnored { .. } | Event::VoteIgnored { .. } | Event::PrevoteIgnored { .. },
            ) => true,
            _ => false,
        };
        // A reply that is ignored only because a rule is off is worth seeing.
        is_ignored && event.off.is_none()
    }
}

/// Counts the steps of `run` up to the next message for `server`, or up to a violation that comes first. Chaos acts at
/// most once on the way, so that the user sees each of its actions.
pub(super) fn count_steps(
    run: Run,
    chaos: Option<Chaos>,
    server: NodeId,
    steps_max: u64,
) -> Result<Destination<u64>, NoMessage> {
    match run.view().node(server) {
        Some(node) if node.is_paused() => return Err(NoMessage::Paused(server)),
        Some(node) if node.is_up() || chaos.is_some() => {}
        _ => return Err(NoMessage::Down(server)),
    }
    let violation_count = run.checker().violations().len();
    let mut search = MessageSearch::new(server, &facts_of(&run));
    let mut losses = Losses::default();
    let mut ahead = StepsAhead::new(run, chaos, steps_max);
    while let Some(step) = ahead.advance() {
        if step == StepAhead::Chaos {
            if search.destination.is_some() {
                break;
            }
            search.stop_at(ahead.step_count);
        } else if ahead.run.checker().violations().len() > violation_count {
            search.stop_at(ahead.step_count);
            break;
        } else if search.observe(ahead.step_count, ahead.events()) {
            break;
        }
        losses.observe(server, ahead.events());
    }
    let ticks = ahead.ticks_covered();
    let reason = losses.reason(server, ahead.run.view());
    search.destination.ok_or(NoMessage::Silence { server, ticks, reason })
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
