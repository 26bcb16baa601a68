//! The stack of layers, which decides who gets keys, pastes, clicks and Esc, and whose caret and text are shown.

use crate::tui::features::what_if::{answers, editor};
use crate::tui::features::{alarm, delivery, help, lesson, menu, prompt, role_play};
use crate::tui::screen::screen_reader;
use crate::tui::view_model::{Flow, LAYER_DEFAULTS, Layer};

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
    is_open: |ui| ui.overlay_pane().is_none(),
    escape: |app| {
        let is_computing =
            app.simulation.current_search().is_some() || app.ui.what_if.is_analysing();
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
