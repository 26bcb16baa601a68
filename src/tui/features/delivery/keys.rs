//! The key that asks whose message to deliver.

use crate::sim::cluster::event::MessageSummary;
use crate::tui::view_model::keymap::conditions::{
    FLIGHTS_SEARCHED_MAX, NO_MESSAGE, ONLY_OWN, PAUSED, down, is_paused,
};
use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const ASK_FOR_SENDER: KeyBinding =
    row(KeyGroup::Nodes, &[char_key('<', fallible!(super::ask_for_sender))], Always("deliver"))
        .id(BindingId::Deliver)
        .help("deliver a message to the selected server now: the sender's digit chooses")
        .verb("deliver s3->s2")
        .refusal(nothing_to_deliver)
        .footer(13)
        .urgent_if(is_urgent);

fn nothing_to_deliver(view: &View<'_>) -> Option<&'static str> {
    let receiver = view.selected();
    if view.playing_as.is_some() {
        Some(ONLY_OWN)
    } else if !receiver.is_up() {
        down(view)
    } else if receiver.is_paused() {
        Some(PAUSED)
    } else if view.cluster.flight_count() == 0 {
        Some(NO_MESSAGE)
    } else if !view.cluster.messages_in_flight().any(|flight| flight.envelope.to == receiver.id()) {
        Some("no message is in flight to NODE: select the receiver first, by its digit")
    } else {
        None
    }
}

pub(crate) fn is_urgent(view: &View<'_>) -> bool {
    is_paused(view) && selected_awaits_notable_message(view)
}

/// Whether a rejection, or a message that is not routine, is in flight to the selected server.
fn selected_awaits_notable_message(view: &View<'_>) -> bool {
    let receiver = view.selected().id();
    let flights = view.cluster.messages_in_flight().take(FLIGHTS_SEARCHED_MAX);
    let envelopes = flights.map(|flight| &flight.envelope);
    envelopes.filter(|envelope| envelope.to == receiver).any(|envelope| {
        let is_rejection = || MessageSummary::of(envelope).is_yes() == Some(false);
        !envelope.message.kind().is_routine() || is_rejection()
    })
}
