//! Answers about a message: why it is still in flight and what it will cause, or what became of it.

use super::ahead::{Suggestion, is_delivery};
use super::{Answer, AnswerContext, latency};
use crate::raft::ids::{NodeId, Term};
use crate::raft::node::event::words::ticks;
use crate::raft::transport::{Envelope, InFlight, Message, MessageNumber};
use crate::sim::cluster::event::{Cause, ClusterEvent, Fact, Loss};
use crate::sim::cluster::{ClusterView, NodeView};
use crate::sim::explain::claim::Claim;
use crate::sim::explain::wording::explain_in;
use crate::sim::explain::wording::names::message_name;

pub(super) fn answer(cx: &AnswerContext<'_>, number: MessageNumber) -> Answer {
    let mut answer = Answer::new(format!("why is {number} still in flight?"));
    let Some(flight) = cx.facts.view.message_in_flight(number) else {
        return answer_past_message(cx, number);
    };
    answer.add_reason(format!(
        "{}; it was sent at tick {}",
        describe_flight(cx, flight),
        flight.sent
    ));
    latency::add_link(cx, flight.envelope.from, flight.envelope.to, &mut answer);
    let is_consequence = |event: &ClusterEvent, _: ClusterView<'_>| {
        event.cause == Cause::Message(number) && matches!(event.fact, Fact::Node(_))
    };
    let delivery = Suggestion::deliver(number);
    if let Some(prediction) = cx.lookahead.predict(&[&delivery], &is_consequence) {
        let explanation = prediction.explain(cx.run);
        let text =
            format!("if it arrived now: {}, {}", explanation.sentence(), explanation.reason());
        answer.add_event_reason(cx, &explanation, text);
    }
    answer.advise(cx, &[delivery], &is_delivery(number));
    answer
}

/// Explains what became of a message that is no longer in flight.
fn answer_past_message(cx: &AnswerContext<'_>, message: MessageNumber) -> Answer {
    let mut answer = Answer::description(format!("what became of {message}?"));
    let is_arrival_or_loss = |event: &ClusterEvent| match event.fact {
        Fact::Lost { number, .. } | Fact::Delivered { number, .. } => number == message,
        _ => false,
    };
    let Some(event) = cx.history.last_of(&is_arrival_or_loss) else {
        answer.add_reason(format!("{message} is not in flight, and there is no record of it"));
        return answer;
    };
    let Fact::Lost { from, to, kind, why: loss, .. } = event.fact else {
        answer.add_reason(format!(
            "it arrived at tick {}: {}",
            event.tick,
            explain_in(cx.run, event).sentence()
        ));
        return answer;
    };
    let network = cx.facts.view.network();
    let cause = match loss {
        Loss::Cut if network.is_cut(from, to) => "the link was cut then, and is cut now".to_owned(),
        Loss::Cut => "the link was cut then, and is healed now".to_owned(),
        Loss::Down if cx.facts.view.node(to).is_some_and(NodeView::is_up) => {
            "its receiver was down then, and is up now".to_owned()
        }
        Loss::Down => "its receiver was down then, and is down now".to_owned(),
        Loss::QueueFull => "too many messages were in flight on the link".to_owned(),
        _ => explain_in(cx.run, event).because,
    };
    let message = message_name((from, to), kind);
    answer.add_reason(format!("{message} was lost at tick {}: {cause}", event.tick));
    answer
}

/// Describes the first message in flight from `from` to `to` that satisfies `is_wanted`.
pub(super) fn describe_first_flight(
    cx: &AnswerContext<'_>,
    from: NodeId,
    to: NodeId,
    is_wanted: impl Fn(Term, &Message) -> bool,
) -> Option<String> {
    let flight = cx.facts.view.messages_in_flight().find(|InFlight { envelope, .. }| {
        envelope.from == from && envelope.to == to && is_wanted(envelope.term, &envelope.message)
    })?;
    Some(describe_flight(cx, flight))
}

/// `m17 (append) from s1 to s3 arrives in 2 ticks`, or what holds it up.
pub(super) fn describe_flight(cx: &AnswerContext<'_>, flight: &InFlight) -> String {
    let view = cx.facts.view;
    let number = flight.number;
    let envelope = &flight.envelope;
    let kind = envelope.message.kind().name();
    let Envelope { from, to, .. } = *envelope;
    let subject = format!("{number} ({kind}) from {from} to {to}");
    let mut ticks_left = flight.due.0.saturating_sub(view.now().0);
    if !view.is_mid_tick() {
        // Between ticks, even an overdue message has to wait for the next one.
        ticks_left = ticks_left.max(1);
    }
    let when = if ticks_left == 0 {
        "in this tick".to_owned()
    } else {
        format!("in {}", ticks(ticks_left))
    };
    if flight.held {
        format!("{subject} is held")
    } else if flight.waiting {
        format!("{subject} waits until {to} is resumed")
    } else if view.node(to).is_some_and(|node| !node.is_up()) {
        format!("{subject} is due {when}, and will be lost if {to} is still down")
    } else if view.node(to).is_some_and(|node| node.scheduled_crash().is_some()) {
        format!("{subject} is due {when}, and will be lost if {to} crashes first")
    } else {
        cx.facts.claim(|| Claim::Arrives(number, ticks_left));
        format!("{subject} arrives {when}")
    }
}
