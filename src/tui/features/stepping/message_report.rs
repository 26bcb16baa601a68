//! Status reports for actions on a single message: one sentence on what was done and what followed.

use super::state::MessageReport;
use crate::raft::transport::MessageNumber;
use crate::session::Simulation;
use crate::sim::cluster::action::{Action, MessageAction, NetworkAction};
use crate::sim::cluster::event::{Cause, EventId};
use crate::sim::explain::is_ignored_reply;
use crate::tui::features::selection;
use crate::tui::state::App;

/// The report on an action that is about to be applied to this message. `None` if the action is of another kind.
pub(crate) fn prepare(app: &App, number: MessageNumber, action: &Action) -> Option<MessageReport> {
    let flight = app.simulation.view().message_in_flight(number)?;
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
        last_event: app.simulation.feed().newest().map(|event| event.id),
    })
}

/// Keeps a report until the action that has just been queued is done.
pub(crate) fn expect(app: &mut App, report: Option<MessageReport>) {
    app.ui.stepping.message_report = report;
}

/// Discards the prepared report once no requested work is left: its action failed, had no effect or was cancelled.
pub(crate) fn discard_if_unused(app: &mut App) {
    if !app.simulation.has_requested_work() {
        app.ui.stepping.discard_message_report();
    }
}

/// Shows the prepared report, if any, on the action that has just finished, together with its effect.
pub(crate) fn show(app: &mut App) {
    let Some(report) = app.ui.stepping.message_report.take() else { return };

    match report.delivered.filter(|number| !is_reported_in_summary(app, *number)) {
        Some(number) => {
            let effect = describe_effect(&app.simulation, number, report.last_event);
            app.ui.status.say(format!("{}: {effect}", report.text));
        }
        None => app.ui.status.say(report.text),
    }
}

/// Whether the next frame's summary says what the delivery of this message did.
fn is_reported_in_summary(app: &mut App, number: MessageNumber) -> bool {
    selection::follow_message(app);
    super::follow_run(app);
    let view = app.view();
    let layout = app.next_layout();
    let delivered = view.stepped_rpc().and_then(|report| report.delivered.as_ref());
    delivered.is_some_and(|flight| flight.number == number) && layout.has_summary()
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
