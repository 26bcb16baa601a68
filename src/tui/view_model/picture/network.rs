//! Builds the network of a picture: the sides of a partition, the wires, and the messages on them.

use crate::raft::ids::NodeId;
use crate::raft::transport::{
    AppendOutcome, InFlight, Message as RaftMessage, MessageKind, MessageNumber,
};
use crate::session::feed::LostMessage;
use crate::sim::cluster::event::MessageSummary;
use crate::sim::explain::facts::links::faults_of_one_kind;
use crate::sim::play::print::traffic_text;
use crate::tui::toolkit::picture::{Message, Network, Transit, Wire};
use crate::tui::view_model::subject::FrameSubject;
use crate::tui::view_model::{View, latency};
use std::collections::BTreeMap;

/// The most messages in flight that are listed, besides the selected one, and the most lost ones.
const MESSAGES_MAX: usize = 256;

#[derive(Default)]
struct Wires(BTreeMap<(NodeId, NodeId), Wire>);

impl Wires {
    fn between(&mut self, from: NodeId, to: NodeId) -> &mut Wire {
        let idle = || Wire { from, to, fault: None, messages: Vec::new() };
        self.0.entry((from, to)).or_insert_with(idle)
    }
}

impl<'a> View<'a> {
    pub(super) fn network(&self) -> Network {
        let mut wires = Wires::default();
        for flight in self.listed_flights() {
            let wire = wires.between(flight.envelope.from, flight.envelope.to);
            wire.messages.push(self.message_in_flight(flight));
        }
        // A single server knows nothing of the network but the message that it gets.
        if self.shows().viewpoint.is_some() {
            return Network { wires: wires.0.into_values().collect(), ..Network::default() };
        }
        if let Some(subject) = self.subject_message().filter(|it| it.has_arrived) {
            let message =
                Message { transit: Transit::Arrived, ..self.message_in_flight(subject.flight) };
            let envelope = &subject.flight.envelope;
            wires.between(envelope.from, envelope.to).messages.insert(0, message);
        }
        for lost in self.simulation.feed().lost().take(MESSAGES_MAX) {
            wires.between(lost.from, lost.to).messages.push(self.lost_message(lost));
        }
        // The feed forgets its losses when the user travels in time.
        if let Some(FrameSubject::Lost(lost, _)) = self.subject() {
            let messages = &mut wires.between(lost.from, lost.to).messages;
            if messages.iter().all(|message| message.number != lost.number) {
                let contents =
                    self.shows_contents(lost.summary).then_some((lost.term, lost.summary));
                messages.push(Message {
                    number: lost.number,
                    kind: lost.summary.kind(),
                    contents,
                    is_routine: false,
                    transit: Transit::Lost,
                });
            }
        }
        for link in self.shown_faults() {
            wires.between(link.from, link.to).fault = Some(link.fault);
        }
        Network {
            sides: self.facts.reach.apart(),
            is_preview: false,
            filters: faults_of_one_kind(self.cluster)
                .into_iter()
                .map(|(fault, filter)| (fault, traffic_text(filter)))
                .collect(),
            latency_names: latency::wordings(self),
            wires: wires.0.into_values().collect(),
        }
    }

    pub(super) fn subject_number(&self) -> Option<MessageNumber> {
        match self.subject() {
            Some(FrameSubject::Message(message)) => Some(message.flight.number),
            Some(FrameSubject::Lost(lost, _)) => Some(lost.number),
            Some(FrameSubject::Step(_)) => None,
            Some(FrameSubject::Other) | None => self.listed_number(),
        }
    }

    /// In the order of arrival.
    fn listed_flights(&self) -> Vec<&'a InFlight> {
        if self.shows().viewpoint.is_some() {
            return self.seen_flights().collect();
        }
        let skip_count = 0;
        let mut flights: Vec<_> =
            self.cluster.flights_by_arrival(skip_count).take(MESSAGES_MAX).collect();
        if let Some(selected) = self.listed_message()
            && flights.iter().all(|flight| flight.number != selected.number)
        {
            flights.push(selected);
        }
        flights
    }

    fn message_in_flight(&self, flight: &InFlight) -> Message {
        let summary = MessageSummary::of(&flight.envelope);
        let moving = Transit::Moving { sent: flight.sent, due: flight.due };
        let is_shown = self.shows_contents(summary);
        let is_named = self.shows().heartbeat_labels && summary.kind() == MessageKind::Heartbeat;
        Message {
            number: flight.number,
            kind: summary.kind(),
            contents: is_shown.then_some((flight.envelope.term, summary)),
            is_routine: is_shown && !is_named && self.is_routine(flight),
            transit: if self.is_held(flight) { Transit::Held } else { moving },
        }
    }

    fn lost_message(&self, lost: &LostMessage) -> Message {
        Message {
            number: lost.number,
            kind: lost.kind,
            contents: lost.said.filter(|(_, summary)| self.shows_contents(*summary)),
            is_routine: lost.kind == MessageKind::Heartbeat,
            transit: Transit::Lost,
        }
    }

    fn shows_contents(&self, summary: MessageSummary) -> bool {
        self.shows().verdicts || summary.is_yes().is_none()
    }

    /// Whether a message is a heartbeat, or the acceptance of one, that is not part of anything notable such as a log
    /// repair.
    pub(crate) fn is_routine(&self, flight: &InFlight) -> bool {
        let topic = self.topics().get(flight.number);
        match &flight.envelope.message {
            RaftMessage::AppendEntriesReply(reply) | RaftMessage::RoundReply { reply, .. } => {
                let is_plain =
                    reply.outcome == AppendOutcome::Accepted { match_index: reply.prev_index };
                is_plain && topic.is_none()
            }
            // A heartbeat that stands out reveals its coming rejection.
            message => {
                message.kind() == MessageKind::Heartbeat
                    && (topic.is_none() || !self.shows().next_check)
            }
        }
    }

    /// In a replay, every message is held until the records show that it arrived, so none counts as held there.
    pub(crate) fn is_held(&self, flight: &InFlight) -> bool {
        !flight.is_deliverable() && !self.is_replay()
    }
}
