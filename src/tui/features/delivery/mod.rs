//! Manual delivery: the user presses `<` and a sender's digit, and the selected server receives that sender's message.

pub(crate) mod draw;
pub(crate) mod keys;
pub(crate) mod state;

use crate::raft::ids::NodeId;
use crate::sim::explain::facts::election::deliver_oldest;
use crate::tui::cluster_panes::messages::inbox::{self, senders};
use crate::tui::features::actions;
use crate::tui::features::lesson::tasks;
use crate::tui::state::App;
use crate::tui::toolkit::input::{Key, KeyCode, script};

use crate::tui::view_model::{Flow, KeyResult, LAYER_DEFAULTS, Layer};

/// The question whose message to deliver. A click that presses no key cancels it.
pub(crate) const LAYER: Layer = Layer {
    is_open: |ui| ui.delivery.receiver().is_some(),
    capture_key: |app, key| Ok(press(app, key)),
    click: |app, _| {
        app.ui.delivery.receiver = None;
        Flow::Handled
    },
    ..LAYER_DEFAULTS
};

/// Asks for the sender of the message that the selected server gets next.
fn ask_for_sender(app: &mut App) -> KeyResult {
    let receiver = app.view().selected().id();
    let senders = senders(app.simulation.view(), receiver);
    let Some(sender) = senders.iter().next() else { return Ok(()) };
    // A task that allows no delivery should say so before the user has chosen.
    tasks::admit_action(app, &deliver_oldest(sender, receiver))?;
    // Pause, or the messages would be gone before the next key.
    app.ui.clock.pause();
    app.ui.selection.set_follows_leader(false);
    app.ui.delivery.receiver = Some(receiver);
    Ok(())
}

/// The question stays open while there is still a choice to make. A key that is not an answer closes it, and keeps its
/// usual meaning.
fn press(app: &mut App, key: Key) -> Flow {
    let Some(receiver) = app.ui.delivery.receiver() else { return Flow::Passed };
    app.ui.status.clear();
    let key = script::to_ascii_key(key);
    let senders = senders(app.simulation.view(), receiver);
    match inbox::sender_of(key) {
        Some(sender) if senders.contains(sender) => deliver(app, sender, receiver),
        Some(_) if senders.is_empty() => {
            app.ui.delivery.receiver = None;
            app.ui.status.say(format!("no message is in flight to {receiver} any more"));
        }
        Some(sender) => {
            let digits: Vec<_> = senders.iter().map(|sender| sender.0.to_string()).collect();
            app.ui.status.say(format!("nothing from {sender}: choose from {}", digits.join(" ")));
        }
        // These keys choose the only sender, and do nothing if there are several.
        None if key == Key::plain(KeyCode::Enter) || key == keys::ASK_FOR_SENDER.first_key() => {
            if let Some(sender) = senders.iter().next().filter(|_| senders.len() == 1) {
                deliver(app, sender, receiver);
            }
        }
        None => {
            app.ui.delivery.receiver = None;
            return Flow::handled_if(key == Key::plain(KeyCode::Esc));
        }
    }
    Flow::Handled
}

fn deliver(app: &mut App, sender: NodeId, receiver: NodeId) {
    app.ui.delivery.receiver = None;
    let action = deliver_oldest(sender, receiver);
    let oldest = inbox::on_link(app.simulation.view(), sender, receiver).next();
    let number = oldest.map(|flight| flight.number);
    actions::deliver_with_report(app, action, number);
    app.ui.causes.follow_newest();
}
