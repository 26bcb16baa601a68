//! Status reports for actions on a single message: one sentence on what was done and what followed.
//!
//! The actions themselves are in [`super::actions`].

use crate::raft::transport::MessageNumber;
use crate::session::Simulation;
use crate::sim::cluster::action::{Action, MessageAction, NetworkAction};
use crate::sim::cluster::event::{Cause, EventId};
use crate::sim::explain::is_ignored_reply;
use crate::tui::screen::bars::advice::advice;
use crate::tui::state::{App, MessageReport, Pane};

impl App {
    /// The report on an action that is about to be applied to this message. `None` if the action is of another kind.
    pub(crate) fn report_on_message(
        &self,
        number: MessageNumber,
        action: &Action,
    ) -> Option<MessageReport> {
        let flight = self.simulation.view().message_in_flight(number)?;
        let envelope = &flight.envelope;
        let kind = envelope.message.kind().name();
        let message = format!("the {kind} from {} to {}", envelope.from, envelope.to);
        let text = match action {
            Action::Message(.., MessageAction::Deliver) => format!("delivered {message}"),
            Action::Message(.., MessageAction::Drop) => {
                format!("dropped {message}: it will never arrive")
            }
            Action::Message(.., MessageAction::Duplicate) => {
                format!("sent a second copy of {message}")
            }
            Action::Message(.., MessageAction::Delay(_)) => {
                format!("delayed {message} by one tick")
            }
            Action::Network(NetworkAction::Hold(_)) => {
                format!(
                    "{kind} messages from {} to {} are held: o releases them",
                    envelope.from, envelope.to
                )
            }
            Action::Network(NetworkAction::Release(_)) => "released the held messages".to_owned(),
            _ => return None,
        };
        let is_delivery = matches!(action, Action::Message(.., MessageAction::Deliver));
        Some(MessageReport {
            text,
            delivered: if is_delivery { Some(number) } else { None },
            last_event: self.simulation.feed().newest().map(|event| event.id),
        })
    }

    /// Discards the prepared report once no requested work is left: its action failed, had no effect or was cancelled.
    pub(in crate::tui::app) fn discard_unused_message_report(&mut self) {
        if !self.simulation.has_requested_work() {
            self.message_report = None;
        }
    }

    /// Shows the prepared report, if any, on the action that has just finished, together with its effect.
    pub(crate) fn show_message_report(&mut self) {
        let Some(report) = self.message_report.take() else { return };
        // In an election, the advice on the next move matters more. The Why pane shows the effect anyway.
        if advice(&self.view()).is_some() {
            return;
        }
        match report.delivered.filter(|number| !self.is_reported_in_now_pane(*number)) {
            Some(number) => {
                let effect = describe_effect(&self.simulation, number, report.last_event);
                self.ui.say(format!("{}: {effect}", report.text));
            }
            None => self.ui.say(report.text),
        }
    }

    /// Whether the next frame's Now pane says what the delivery of this message did.
    fn is_reported_in_now_pane(&mut self, number: MessageNumber) -> bool {
        self.track_selected_message();
        self.refresh_stepping();
        let view = self.view();
        let layout = view.arrange((self.layout.area.width, self.layout.area.height));
        let delivered = view.stepped_rpc().and_then(|report| report.delivered.as_ref());
        delivered.is_some_and(|flight| flight.number == number) && layout.place(Pane::Now).is_some()
    }
}

/// Describes the last notable event that a message caused, among those newer than `after`.
fn describe_effect(
    simulation: &Simulation,
    number: MessageNumber,
    after: Option<EventId>,
) -> String {
    let new_events = simulation.feed().newest_first().take_while(|event| Some(event.id) > after);
    let effects = new_events.filter(|event| event.cause == Cause::Message(number));
    // Rank the event that ignores a reply last, because the reply may still have changed a term.
    match effects.min_by_key(|event| is_ignored_reply(event)) {
        Some(event) => simulation.explain(event).sentence(),
        None => "nothing notable followed".to_owned(),
    }
}
