//! Manual delivery: the user presses `<` and a sender's digit, and the selected server receives that sender's message.

use crate::raft::ids::NodeId;
use crate::sim::explain::election::deliver_oldest;
use crate::tui::app::bindings::KEYMAP;
use crate::tui::cluster_panes::network::inbox;
use crate::tui::state::App;
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::keymap::refusal::KeyResult;

/// The user's reply when asked whose message to deliver.
#[derive(Clone, Copy)]
pub(crate) enum SenderAnswer {
    Sender(NodeId),
    /// The only server with a message in flight to the receiver. Does nothing if there are several.
    OnlySender,
    Cancel,
}

impl SenderAnswer {
    pub(crate) fn of(key: Key) -> Option<Self> {
        if key == Key::plain(KeyCode::Enter) || key == KEYMAP.key(BindingId::Deliver) {
            Some(Self::OnlySender)
        } else if key == Key::plain(KeyCode::Esc) {
            Some(Self::Cancel)
        } else {
            inbox::sender_of(key).map(Self::Sender)
        }
    }
}

impl App {
    /// Asks for the sender of the message that the selected server gets next.
    pub(crate) fn ask_for_sender(&mut self) -> KeyResult {
        let receiver = self.view().selected().id();
        let senders = inbox::senders(self.simulation.view(), receiver);
        let Some(sender) = senders.iter().next() else { return Ok(()) };
        // A task that allows no delivery should say so before the user has chosen.
        self.admit_action(&deliver_oldest(sender, receiver))?;
        // Pause, or the messages would be gone before the next key.
        self.ui.pause_clock();
        self.ui.follows_leader = false;
        self.ui.receiver = Some(receiver);
        Ok(())
    }

    /// Delivers the chosen sender's message. The question stays open while there is still a choice to make.
    pub(crate) fn answer_with_sender(&mut self, receiver: NodeId, answer: SenderAnswer) {
        let senders = inbox::senders(self.simulation.view(), receiver);
        match answer {
            SenderAnswer::Sender(sender) if senders.contains(sender) => {
                self.deliver(sender, receiver);
            }
            SenderAnswer::Sender(_) if senders.is_empty() => {
                self.ui.receiver = None;
                self.ui.say(format!("no message is in flight to {receiver} any more"));
            }
            SenderAnswer::Sender(sender) => {
                let digits: Vec<_> = senders.iter().map(|sender| sender.0.to_string()).collect();
                self.ui.say(format!("nothing from {sender}: choose from {}", digits.join(" ")));
            }
            SenderAnswer::OnlySender => {
                if senders.len() == 1
                    && let Some(sender) = senders.iter().next()
                {
                    self.deliver(sender, receiver);
                }
            }
            SenderAnswer::Cancel => self.ui.receiver = None,
        }
    }

    fn deliver(&mut self, sender: NodeId, receiver: NodeId) {
        self.ui.receiver = None;
        let action = deliver_oldest(sender, receiver);
        let oldest = inbox::on_link(self.simulation.view(), sender, receiver).next();
        let number = oldest.map(|flight| flight.number);
        self.prepare_step_report();
        self.run_handler(|app| app.start_with_report(action, number));
        self.ui.follow_newest();
    }
}
