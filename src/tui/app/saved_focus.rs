//! Converts the selection and the focus to and from the words that a session file stores.

use crate::sim::play::names::node_word;
use crate::tui::state::{App, DiagramChoice, Pane};
use std::fmt::Write;

/// What a session file calls each pane that can have the focus. These names must stay when a pane's title changes.
const STORED_PANES: [(Pane, &str); 7] = [
    (Pane::Logs, "Servers and logs"),
    (Pane::Messages, "Network"),
    (Pane::Time, "Time"),
    (Pane::States, "States"),
    (Pane::Now, "Why"),
    (Pane::Server, "Server"),
    (Pane::Store, "Clients and store"),
];
const FOLLOWS_LEADER: &str = "leader";
const FOLLOWS_NEWEST: &str = "newest";
const PRESENTER_VIEW: &str = "large";
const DIAGRAM_SHOWN: &str = "more";
const DIAGRAM_HIDDEN: &str = "less";
const STATES_DIAGRAM: &str = "states";
const RING_DIAGRAM: &str = "ring";
const ANSWERS_HIDDEN: &str = "guess";
/// The prefix of a lecture's minute.
const MINUTE: &str = "minute=";
/// The prefix of the server that was selected at the latest mark.
const MARKED: &str = "marked=";

impl App {
    /// Serializes the focus for [`Self::restore_focus`]: `s3 leader newest Network`.
    pub fn focus_words(&self) -> String {
        let ui = &self.ui;
        let mut words = ui.selection.server().to_string();
        if let Some(minute) = self.frame.minute() {
            let _ = write!(words, " {MINUTE}{minute}");
        }
        if let Some(server) = ui.what_if.selected_at_mark() {
            let _ = write!(words, " {MARKED}{server}");
        }
        let flags = [
            (ui.selection.follows_leader(), FOLLOWS_LEADER),
            (ui.causes.follows_newest(), FOLLOWS_NEWEST),
            (ui.display.presents(), PRESENTER_VIEW),
            (ui.what_if.has_hidden_answers(), ANSWERS_HIDDEN),
            (ui.display.diagram() == DiagramChoice::Shown(Pane::States), STATES_DIAGRAM),
            (ui.display.diagram() == DiagramChoice::Shown(Pane::Ring), RING_DIAGRAM),
            (ui.display.diagram().chosen().is_some_and(|pane| pane != Pane::Ring), DIAGRAM_SHOWN),
            (ui.display.diagram() == DiagramChoice::Hidden, DIAGRAM_HIDDEN),
        ];
        let panes = STORED_PANES.map(|(pane, name)| (ui.selection.focused_pane() == pane, name));
        for (is_set, word) in flags.into_iter().chain(panes) {
            if is_set {
                words.push(' ');
                words.push_str(word);
            }
        }
        words
    }

    /// Restores the focus from the output of [`Self::focus_words`]. Ignores an empty string and unknown words.
    pub fn restore_focus(&mut self, words: &str) {
        if words.is_empty() {
            return;
        }
        let ui = &mut self.ui;
        let words: Vec<_> = words.split(' ').collect();
        ui.selection.set_follows_leader(words.contains(&FOLLOWS_LEADER));
        ui.causes.set_follows_newest(words.contains(&FOLLOWS_NEWEST));
        ui.display.set_presenting(words.contains(&PRESENTER_VIEW));
        self.preferences.hides_log_answers |= words.contains(&ANSWERS_HIDDEN);
        let minute = words.iter().find_map(|word| word.strip_prefix(MINUTE)?.parse().ok());
        if let Some(minute) = minute {
            // The words have only whole minutes, so a lecture that is being timed keeps its exact start.
            ui.presenter.start_timer(self.now, minute);
        }
        ui.what_if.restore_selected_at_mark(
            words.iter().find_map(|word| node_word(word.strip_prefix(MARKED)?)),
        );
        if let Some(node) = words.first().and_then(|word| node_word(word)) {
            ui.selection.move_to(node);
        }
        if let Some(pane) = words.last().and_then(|word| stored_pane(word)) {
            ui.selection.focus_pane(pane);
        }
        if ui.selection.focused_pane() == Pane::Store {
            ui.show_stores(true);
        }
        let diagram = if words.contains(&STATES_DIAGRAM) { Pane::States } else { Pane::Time };
        // Session files of earlier releases say `Time` for the focus on either diagram.
        if ui.selection.focused_pane() == Pane::Time {
            ui.selection.focus_pane(diagram);
        }
        let focus_needs_diagram = [diagram, Pane::Server].contains(&ui.selection.focused_pane());
        ui.display.set_diagram(if focus_needs_diagram || words.contains(&DIAGRAM_SHOWN) {
            DiagramChoice::Shown(diagram)
        } else if words.contains(&RING_DIAGRAM) {
            DiagramChoice::Shown(Pane::Ring)
        } else if words.contains(&DIAGRAM_HIDDEN) {
            DiagramChoice::Hidden
        } else {
            DiagramChoice::Automatic
        });
    }
}

/// The pane whose stored name ends in this word. Only that word counts, because early releases wrote `Nodes and logs`.
fn stored_pane(last_word: &str) -> Option<Pane> {
    let found = STORED_PANES.iter().find(|(_, name)| name.rsplit(' ').next() == Some(last_word));
    found.map(|(pane, _)| *pane)
}
