//! Clicks and the mouse wheel, on the key hints and on the panes.

use crate::tui::features::lesson::clicks::{self, ClickEffect};
use crate::tui::features::{navigation, role_play, selection, time_travel};
use crate::tui::screen::panes;
use crate::tui::state::{App, Click, Pane};
use crate::tui::toolkit::pace::SEEN_MIN;
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::Target;
use crate::tui::view_model::sheet::Sheet;
use ratatui::layout::{Position, Rect};

/// How far the mouse wheel scrolls.
const ROWS_PER_NOTCH: u16 = 3;
/// How many columns a finger may move between the two taps of a double tap.
const FINGER_WIDTH: u16 = 4;

impl App {
    /// Presses the keys that are shown at this position, in the footer or in a pane. Returns whether the click is used up.
    pub(crate) fn click_key_hint(&mut self, position: Position) -> bool {
        let keys = panes::keys_at(&self.view(), self.frame.layout(), position);
        let click = Click { position, at: self.now, key: keys.first().copied() };
        // If the previous click found something else in this place, this one may still be meant for that.
        let displaced = self.recent_input.record_click(click).filter(|previous| {
            let is_near = previous.position.x.abs_diff(position.x) <= FINGER_WIDTH;
            is_near && previous.position.y == position.y && previous.key != click.key
        });

        let Some(key) = click.key else {
            // Ask first, because the status line may be the cover.
            let is_covered = position.y < self.frame.layout().footer.y
                && panes::is_covered(&self.view(), self.frame.layout(), position);
            self.ui.status.clear();
            return is_covered;
        };
        let effect = clicks::effect_of(self, key, position);
        if let Some(previous) = displaced.filter(|_| effect != ClickEffect::Press)
            && self.now < previous.at.saturating_add(SEEN_MIN)
        {
            self.recent_input.record_click(Click { at: self.now, ..previous });
            return true;
        }
        match effect {
            ClickEffect::Score if displaced.is_some() => {}
            ClickEffect::Press | ClickEffect::Score => {
                for key in keys {
                    self.press(key);
                }
            }
            ClickEffect::Select(answer) => clicks::select_answer(self, answer),
            ClickEffect::Refuse(reason) => self.ui.status.say(reason),
        }
        true
    }

    /// Scrolls a text by all the rows that are in view, if its `Down more` is at this position. Returns whether it is.
    pub(super) fn click_more_hint(&mut self, position: Position) -> bool {
        let view = self.view();
        let Some((sheet, area)) = panes::sheet_at(&view, self.frame.layout(), position) else {
            return false;
        };
        let is_hit = sheet.more_hint(&view, area).is_some_and(|hint| hint.contains(position));
        if is_hit {
            self.scroll_sheet(&(sheet, area), Motion::Down, area.height);
        }
        is_hit
    }

    /// Scrolls the text in the reading column by this many rows, but never past one that was not in view.
    fn scroll_sheet(&mut self, (sheet, area): &(Sheet, Rect), motion: Motion, rows: u16) {
        let extent = sheet.extent(self.view().theme, *area);
        let scroll = match self.ui.top_pane() {
            Some(pane) => self.ui.pane_scroll_mut(pane),
            None => self.ui.cursors.default_sheet_mut(),
        };
        // `Down more` takes a row.
        for _ in 0..rows.min(area.height - 1).max(1) {
            scroll.go(motion, extent);
        }
        clicks::deselect_hidden_answer(self);
    }

    /// Selects what a pane shows at this position.
    pub(super) fn click_pane(&mut self, position: Position) {
        let Some((pane, target)) = panes::hit(&self.view(), self.frame.layout(), position) else {
            return;
        };
        if pane.is_fixed() {
            self.ui.selection.focus_pane(pane);
            self.ui.selection.set_text_focused(false);
        }
        match target {
            Some(Target::Server(node)) => {
                selection::select_server(self, node);
                self.ui.selection.focus_pane(Pane::Logs);
                self.ui.selection.set_on_entry(false);
            }
            Some(Target::Entry(node, index)) => {
                selection::select_server(self, node);
                self.ui.selection.set_on_entry(true);
                selection::move_cursor_to_entry(self, pane, index);
            }
            Some(Target::Row(row)) => selection::move_cursor_to_row(self, pane, row),
            Some(Target::Moment(tick)) => {
                role_play::leave_question(self);
                time_travel::go_to_tick(self, tick);
                self.ui.causes.follow_newest();
            }
            None => {}
        }
    }

    /// Scrolls the open overlay, or else the text or the pane under the mouse.
    pub(super) fn scroll_with_wheel(&mut self, up: bool, position: Position) {
        let sheet = panes::sheet_at(&self.view(), self.frame.layout(), position);
        if let Some(text) = sheet.filter(|(sheet, _)| !sheet.is_list()) {
            self.scroll_sheet(&text, if up { Motion::Up } else { Motion::Down }, ROWS_PER_NOTCH);
            return;
        }
        if self.ui.pane_in_use().is_fixed() {
            let hovered = match self.view().list_beside_ring(self.frame.layout()) {
                Some(list) if list.contains(position) => Some(Pane::Network),
                _ => self.frame.layout().pane_at(position).map(|placed| placed.pane),
            };
            let Some(pane) = hovered.filter(|pane| pane.can_have_focus()) else { return };
            self.ui.selection.focus_pane(pane);
        }
        let pane = self.ui.pane_in_use();
        let is_on_entry = pane == Pane::Logs && self.ui.selection.is_on_entry();
        let (back, forward) =
            if is_on_entry { (Motion::Left, Motion::Right) } else { (Motion::Up, Motion::Down) };
        let motion = if up { back } else { forward };
        let extent = self.view().pane_extent(pane, self.frame.layout());

        // In the Logs pane a notch is one step: there are few servers, and the selection moves with the cursor.
        let steps = if pane == Pane::Logs { 1 } else { ROWS_PER_NOTCH };
        for _ in 0..steps {
            navigation::go(self, motion, extent);
        }
    }
}
