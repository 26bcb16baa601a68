//! Clicks and the mouse wheel, on the key hints and on the panes.

use crate::tui::cluster_panes::now;
use crate::tui::features::role_play;
use crate::tui::screen::bars::footer;
use crate::tui::screen::panes;
use crate::tui::state::{App, Pane};
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::Target;
use ratatui::layout::Position;

/// How far the mouse wheel scrolls.
const ROWS_PER_NOTCH: usize = 3;

impl App {
    /// Presses the key that the footer shows at this position. Returns whether there is one.
    pub(crate) fn click_footer(&mut self, position: Position) -> bool {
        let Some(key) = footer::hit(&self.view(), &self.layout, position) else { return false };
        self.press(key);
        true
    }

    /// Presses the keys that are shown at this position, in the footer or in a pane. Returns whether there are any.
    pub(in crate::tui::app) fn click_key_hint(&mut self, position: Position) -> bool {
        let keys = match panes::key_at(&self.view(), &self.layout, position) {
            Some(key) => Some(vec![key]),
            None => now::keys_at(&self.view(), &self.layout, position),
        };
        self.ui.clear_status();
        self.stepping_arrow = None;
        let Some(keys) = keys else { return false };
        for key in keys {
            self.press(key);
        }
        true
    }

    /// Selects what a pane shows at this position.
    pub(in crate::tui::app) fn click_pane(&mut self, position: Position) {
        let Some((pane, target)) = panes::hit(&self.view(), &self.layout, position) else { return };
        if pane.is_fixed() {
            self.ui.focus_pane(pane);
            self.ui.is_text_focused = false;
        }
        match target {
            Some(Target::Server(node)) => {
                self.select_server(node);
                self.ui.focus_pane(Pane::Logs);
                self.ui.on_entry = false;
            }
            Some(Target::Entry(node, index)) => {
                self.select_server(node);
                self.ui.on_entry = true;
                self.move_cursor_to_entry(pane, index);
            }
            Some(Target::Row(row)) => self.move_cursor_to_row(pane, row),
            Some(Target::Moment(tick)) => {
                role_play::leave_question(self);
                self.go_to_tick(tick);
                self.ui.follow_newest();
            }
            None => {}
        }
    }

    /// Scrolls the open overlay, or else the pane under the mouse.
    pub(crate) fn scroll_with_wheel(&mut self, up: bool, position: Position) {
        if self.ui.pane_in_use().is_fixed() {
            let hovered = match self.view().list_beside_ring(&self.layout) {
                Some(list) if list.contains(position) => Some(Pane::Network),
                _ => self.layout.pane_at(position).map(|placed| placed.pane),
            };
            let Some(pane) = hovered.filter(|pane| pane.can_have_focus()) else { return };
            self.ui.focus_pane(pane);
        }
        let pane = self.ui.pane_in_use();
        let is_on_entry = pane == Pane::Logs && self.ui.on_entry;
        let (back, forward) =
            if is_on_entry { (Motion::Left, Motion::Right) } else { (Motion::Up, Motion::Down) };
        let motion = if up { back } else { forward };
        let extent = self.view().pane_extent(pane, &self.layout);
        let node_count = self.simulation.view().node_count();
        // In the Logs pane a notch is one step: there are few servers, and the selection moves with the cursor.
        let steps = if pane == Pane::Logs { 1 } else { ROWS_PER_NOTCH };
        for _ in 0..steps {
            self.ui.go(motion, node_count, extent);
        }
    }
}
