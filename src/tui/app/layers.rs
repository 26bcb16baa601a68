//! The stack of layers, which decides who gets keys, pastes, clicks and Esc, and whose caret and text are shown.

use crate::tui::features::what_if::{answers, editor};
use crate::tui::features::{alarm, delivery, help, lesson, menu, prompt, role_play};
use crate::tui::screen::screen_reader;
use crate::tui::state::{App, Pane};
use crate::tui::view_model::{Flow, InputResult, LAYER_DEFAULTS, Layer};

/// Every layer, topmost first. Most overlays need no entry: [`READING_COLUMN`] and [`BOTTOM`] serve them.
pub(crate) static LAYERS: &[&Layer] = &[
    &editor::LAYER,
    &prompt::LAYER,
    &KEY_HINTS,
    &delivery::LAYER,
    &COMPUTATION,
    &help::LAYER,
    &menu::LAYER,
    &alarm::LAYER,
    &role_play::LAYER,
    &answers::LAYER,
    &lesson::LAYER,
    &READING_COLUMN,
    &BOTTOM,
];

/// The keys that are shown in the footer and in the panes. A click on one presses it.
const KEY_HINTS: Layer = Layer {
    click: |app, position| Flow::handled_if(app.click_key_hint(position)),
    ..LAYER_DEFAULTS
};

/// A search for a state, or an analysis of logs. Esc stops it once no opened overlay is left.
const COMPUTATION: Layer = Layer {
    is_open: |ui| ui.opened.pane.is_none(),
    escape: |app| {
        let is_computing = app.simulation.current_search().is_some() || app.pending_logs.is_some();
        if is_computing {
            app.cancel_work();
        }
        Flow::handled_if(is_computing)
    },
    ..LAYER_DEFAULTS
};

/// Whichever pane has the reading column. A screen reader reads it.
const READING_COLUMN: Layer = Layer {
    is_open: |ui| ui.top_pane().is_some(),
    spoken_text: |view| view.row(view.top_pane()?).spoken_text(view),
    ..LAYER_DEFAULTS
};

/// Gets whatever no other layer wants. Clicks go to the panes, and Esc closes the overlay on top.
const BOTTOM: Layer = Layer {
    unbound_key: |app, key| app.press_unbound(key).map(|()| Flow::Handled),
    paste: |_, _| Err("to paste, first press : for a command, c for a write, or I for logs".into()),
    click: |app, position| {
        let has_scrolled = app.click_more_hint(position);
        if !has_scrolled {
            app.click_pane(position);
        }
        Flow::Handled
    },
    wheel: |app, up, position| {
        app.scroll_with_wheel(up, position);
        Flow::Handled
    },
    escape: |app| {
        app.cancel_topmost();
        Flow::Handled
    },
    spoken_text: screen_reader::text_of_panes,
    ..LAYER_DEFAULTS
};

impl App {
    /// Offers an input to each open layer, topmost first, until one of them handles or refuses it.
    pub(super) fn offer(
        &mut self,
        handle: impl Fn(&Layer, &mut Self) -> InputResult,
    ) -> InputResult {
        for layer in LAYERS {
            let flow = if (layer.is_open)(&self.ui) { handle(layer, self)? } else { Flow::Passed };
            if flow == Flow::Handled {
                return Ok(flow);
            }
        }
        Ok(Flow::Passed)
    }

    /// Like [`Self::offer`], but shows a refusal instead of returning it.
    pub(crate) fn dispatch(&mut self, handle: impl Fn(&Layer, &mut Self) -> InputResult) {
        self.run_handler(|app| app.offer(handle).map(drop));
    }

    /// Handles Esc: closes the topmost thing, or stops the work in progress.
    pub(crate) fn close_or_cancel(&mut self) {
        self.dispatch(|layer, app| Ok((layer.escape)(app)));
    }

    /// Does the first of these that has an effect: close an overlay or the zoom, stop the work, return to the newest event, leave the
    /// list of messages, close the RPC or end the role play.
    fn cancel_topmost(&mut self) {
        let has_closed = self.ui.close();
        if has_closed {
            return;
        }
        let has_stopped = self.cancel_work();
        if has_stopped {
            return;
        }
        let has_moved = self.ui.follow_newest();
        if has_moved {
            return;
        }
        if self.view().is_in_message_list() {
            self.ui.focus_pane(Pane::Logs);
            return;
        }
        self.ui.rpcs.close_last_step();
        role_play::end(self);
    }
}
