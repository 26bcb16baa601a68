//! Converts the selection and the focus to and from the words that a session file stores.

use crate::sim::play::names::node_word;
use crate::tui::screen::panes::PANES;
use crate::tui::state::{DiagramChoice, Pane, Scene, Ui};
use std::fmt::Write;

const FOLLOWS_LEADER: &str = "leader";
const FOLLOWS_NEWEST: &str = "newest";
const PRESENTER_VIEW: &str = "large";
const DIAGRAM_SHOWN: &str = "more";
const DIAGRAM_HIDDEN: &str = "less";
const STATES_DIAGRAM: &str = "states";
const SCENES: [(Scene, &str); 3] = [
    (Scene::Overview, "scene=overview"),
    (Scene::Election, "scene=election"),
    (Scene::Repair, "scene=repair"),
];
const ANSWERS_HIDDEN: &str = "guess";
/// The prefix of a lecture's minute.
const MINUTE: &str = "minute=";
/// The prefix of the server that was selected at the latest mark.
const MARKED: &str = "marked=";

impl Ui {
    /// Serializes the focus for [`Self::restore_focus`]: `s3 leader newest Network`.
    pub fn focus_words(&self) -> String {
        let mut words = self.selected.to_string();
        if let Some(minute) = self.minute {
            let _ = write!(words, " {MINUTE}{minute}");
        }
        if let Some(server) = self.log_panes.selected_at_mark {
            let _ = write!(words, " {MARKED}{server}");
        }
        let flags = [
            (self.follows_leader, FOLLOWS_LEADER),
            (self.follows_newest, FOLLOWS_NEWEST),
            (self.presents, PRESENTER_VIEW),
            (self.log_panes.has_hidden_answers(), ANSWERS_HIDDEN),
            (self.diagram == DiagramChoice::Shown(Pane::States), STATES_DIAGRAM),
            (self.diagram.chosen().is_some(), DIAGRAM_SHOWN),
            (self.diagram == DiagramChoice::Hidden, DIAGRAM_HIDDEN),
        ];
        let scenes = SCENES.map(|(scene, word)| (self.scene.chosen == Some(scene), word));
        for (is_set, word) in flags.into_iter().chain(scenes) {
            if is_set {
                words.push(' ');
                words.push_str(word);
            }
        }
        words + " " + self.focused_pane().name()
    }

    /// Restores the focus from the output of [`Self::focus_words`]. Ignores an empty string and unknown words. `now` is the
    /// time on the window's clock.
    pub fn restore_focus(&mut self, words: &str, now: u64) {
        if words.is_empty() {
            return;
        }
        let words: Vec<_> = words.split(' ').collect();
        self.follows_leader = words.contains(&FOLLOWS_LEADER);
        self.follows_newest = words.contains(&FOLLOWS_NEWEST);
        self.presents = words.contains(&PRESENTER_VIEW);
        self.scene.chosen =
            SCENES.into_iter().find(|(_, word)| words.contains(word)).map(|(scene, _)| scene);
        self.preferences.hides_log_answers |= words.contains(&ANSWERS_HIDDEN);
        let minute = words.iter().find_map(|word| word.strip_prefix(MINUTE)?.parse().ok());
        if let Some(minute) = minute {
            self.lecture = Some((now, minute));
        }
        self.log_panes.selected_at_mark =
            words.iter().find_map(|word| node_word(word.strip_prefix(MARKED)?));
        if let Some(node) = words.first().and_then(|word| node_word(word)) {
            self.selected = node;
        }
        // Overlays cannot have the focus.
        if let Some(last_word) = words.last()
            && let Some(row) =
                PANES.iter().find(|row| row.pane.can_have_focus() && row.name.ends_with(last_word))
        {
            self.focus_pane(row.pane);
        }
        self.stores |= self.focused_pane() == Pane::Store;
        let diagram = if words.contains(&STATES_DIAGRAM) { Pane::States } else { Pane::Time };
        // Session files of earlier releases say `Time` for the focus on either diagram.
        if self.focused_pane() == Pane::Time {
            self.focus_pane(diagram);
        }
        let focus_needs_diagram = [diagram, Pane::Server].contains(&self.focused_pane());
        self.diagram = if focus_needs_diagram || words.contains(&DIAGRAM_SHOWN) {
            DiagramChoice::Shown(diagram)
        } else if words.contains(&DIAGRAM_HIDDEN) {
            DiagramChoice::Hidden
        } else {
            DiagramChoice::Automatic
        };
    }
}
