//! Clicks and the mouse wheel, on the key hints and on the panes.
//!
//! A click presses a key only if the user has had time to see that key. One that comes sooner than [`SEEN_MIN`] after
//! the previous click, or after a question, a task or an alarm has appeared, may be meant for what was there before.

use crate::tui::features::lesson::clicks::{self, ClickEffect};
use crate::tui::features::lesson::{self, questions};
use crate::tui::features::{navigation, role_play, selection, time_travel};
use crate::tui::screen::bars::footer;
use crate::tui::screen::panes;
use crate::tui::state::{App, Click, Pane};
use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::pace::SEEN_MIN;
use crate::tui::toolkit::print::line;
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::Target;
use crate::tui::view_model::keymap;
use crate::tui::view_model::sheet::Sheet;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

/// How far the mouse wheel scrolls.
const ROWS_PER_NOTCH: u16 = 3;
/// How many columns a finger may move between the two taps of a double tap.
const FINGER_WIDTH: u16 = 4;

impl App {
    /// Presses the keys that are shown at this position, in the footer or in a pane. Returns whether the click is used up.
    pub(crate) fn click_key_hint(&mut self, position: Position) -> bool {
        let keys = panes::keys_at(&self.view(), self.frame.layout(), position);
        let key = keys.first().copied();
        let effect = key.map(|key| clicks::effect_of(self, key, position));
        let previous = self.recent_input.take_click().filter(|it| self.is_recent(it.at));
        let mut click =
            Click { position, at: self.now, footer: self.footer_text(), key, has_pressed: false };

        let is_too_soon = match (&previous, key) {
            (Some(previous), Some(key)) => {
                effect != Some(ClickEffect::Press) || !self.may_follow(previous, &click, key)
            }
            // Quick clicks may select one thing after another.
            (Some(previous), None) => previous.key.is_some() || self.is_on_moment(position),
            (None, Some(_)) => self.has_just_interrupted(),
            (None, None) => false,
        };
        if previous.is_some() {
            lesson::note_held_key(self);
        }
        if is_too_soon {
            // The wait begins again, so no series of quick clicks gets through.
            self.recent_input.record_click(click);
            return true;
        }

        let Some(effect) = effect else {
            // Ask first, because the status line may be the cover.
            let is_covered = position.y < self.frame.layout().footer.y
                && panes::is_covered(&self.view(), self.frame.layout(), position);
            self.ui.status.clear();
            self.recent_input.record_click(click);
            return is_covered;
        };
        click.has_pressed = effect == ClickEffect::Press;
        self.recent_input.record_click(click);
        match effect {
            ClickEffect::Press | ClickEffect::Score => {
                clicks::deselect_covered_answer(self);
                for key in keys {
                    self.press(key);
                }
            }
            ClickEffect::Select(answer) => clicks::select_answer(self, answer),
            ClickEffect::Ask(key, request) => clicks::ask_to_confirm(self, key, request),
            ClickEffect::Refuse(reason) => self.ui.status.say(reason),
        }
        true
    }

    /// Whether a click may press its key right after another click. It may repeat a key that only steps, or go to
    /// another part of a footer that the other click has not changed.
    fn may_follow(&self, previous: &Click, click: &Click, key: Key) -> bool {
        if previous.key == click.key {
            let binding = keymap::topmost_binding(key, &self.view());
            return previous.has_pressed && binding.is_some_and(|(it, _)| it.only_steps());
        }
        click.position.y == self.frame.layout().footer.y
            && click.position.x.abs_diff(previous.position.x) > FINGER_WIDTH
            && click.footer == previous.footer
    }

    fn has_just_interrupted(&self) -> bool {
        questions::has_just_appeared(self)
            || self.ui.alarm.raised_at().is_some_and(|at| self.is_recent(at))
    }

    fn is_recent(&self, time: u64) -> bool {
        self.now < time.saturating_add(SEEN_MIN)
    }

    fn is_on_moment(&self, position: Position) -> bool {
        let hit = panes::hit(&self.view(), self.frame.layout(), position);
        matches!(hit, Some((_, Some(Target::Moment(_)))))
    }

    fn footer_text(&self) -> String {
        let layout = self.frame.layout();
        if layout.footer.is_empty() {
            return String::new();
        }
        let mut buffer = Buffer::empty(layout.area);
        footer::draw(&self.view(), layout, &mut buffer);
        let is_styled = false;
        line(&buffer, layout.footer.y, is_styled)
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
        if pane.can_have_focus() {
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
            Some(Target::Message(row)) => {
                self.ui.selection.focus_pane(Pane::Messages);
                selection::move_cursor_to_row(self, Pane::Messages, row);
            }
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
            let hovered = self.frame.layout().pane_at(position).map(|placed| placed.pane);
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
