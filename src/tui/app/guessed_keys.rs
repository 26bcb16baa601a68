//! Advice for users who guess that `k` kills a server, `h` heals or `l` lists the lessons. These keys move the cursor.

use crate::raft::ids::NodeId;
use crate::sim::cluster::NodeView;
use crate::tui::state::{App, Pane, SERVERS_MAX};
use crate::tui::toolkit::input::{Key, KeyCode};
use crate::tui::view_model::{KeyPress, keymap};

impl App {
    /// Gives advice after a key that moves. A user who was already moving with these letters needs none.
    pub(super) fn suggest_intended_key(&mut self, press: KeyPress, selected_before: NodeId) {
        let is_moving = press
            .previous_key
            .is_some_and(|key| matches!(key.code, KeyCode::Char('h' | 'j' | 'k' | 'l')));
        if is_moving || self.ui.top_pane().is_some() || self.ui.has_warning() {
            return;
        }
        if press.key == Key::char('k') && self.ui.pane_in_use() == Pane::Logs {
            self.ui.say(self.advice_to_crash(selected_before));
        } else if press.key == Key::char('h')
            && let Some(advice) = self.advice_for_capital_key()
        {
            self.ui.say(advice);
        }
    }

    /// The advice after `k`, which has usually moved the selection away from the server that the user meant.
    fn advice_to_crash(&self, server: NodeId) -> String {
        let selected = self.ui.selected;
        let (effect, keys) = if selected == server {
            ("k moves up.".to_owned(), "x".to_owned())
        } else {
            let select =
                if server.0 <= SERVERS_MAX { server.0.to_string() } else { "j".to_owned() };
            (format!("k selected {selected}."), format!("{select} and then x"))
        };
        let is_up = self.simulation.view().node(server).is_some_and(NodeView::is_up);
        if is_up { format!("{effect} To crash {server}, press {keys}.") } else { effect }
    }

    /// If the last key was `l` or `h`, and its capital would work now, says what that does.
    pub(super) fn advice_for_capital_key(&self) -> Option<&'static str> {
        let (capital, advice) = match self.last_key()?.code {
            KeyCode::Char('l') => ('L', "capital L lists the lessons"),
            KeyCode::Char('h') => ('H', "capital H heals the network"),
            _ => return None,
        };
        keymap::meaning(Key::char(capital), &self.view())?.is_ok().then_some(advice)
    }
}
