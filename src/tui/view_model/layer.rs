//! Defines [`Layer`], an entry in the stack of things that can be open on top of each other.
//!
//! An input is offered to each open layer, topmost first, until one of them handles it. The stack itself is
//! [`crate::tui::app::layers::LAYERS`].

use super::{KeyRefusal, KeyResult, View};
use crate::tui::state::layout::Layout;
use crate::tui::state::{App, KeyPress, Mode, Ui};
use crate::tui::toolkit::input::Key;
use ratatui::layout::Position;

/// What a layer has done with an input.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Flow {
    Handled,
    /// The next open layer gets the input.
    Passed,
}

impl Flow {
    pub(crate) fn handled_if(is_handled: bool) -> Self {
        if is_handled { Self::Handled } else { Self::Passed }
    }
}

/// A refusal ends the handling of the input, and is shown to the user.
pub(crate) type InputResult = Result<Flow, KeyRefusal>;

/// How something that is open responds to input. Start from [`LAYER_DEFAULTS`].
pub(crate) struct Layer {
    /// For a pane of the reading column, ask [`Ui::top_pane`], so that a covered pane gets no input.
    pub(crate) is_open: fn(&Ui) -> bool,
    /// Key modes that replace those of the panes, because the layer is a text field.
    pub(crate) modes: Option<&'static [Mode]>,
    /// Gets a key before the keymap does.
    pub(crate) capture_key: fn(&mut App, Key) -> InputResult,
    /// May refuse a key that no layer has captured.
    pub(crate) check_key: fn(&mut App, KeyPress) -> KeyResult,
    /// Gets a key that has no binding in the current modes.
    pub(crate) unbound_key: fn(&mut App, Key) -> InputResult,
    pub(crate) paste: fn(&mut App, &str) -> InputResult,
    pub(crate) click: fn(&mut App, Position) -> Flow,
    /// Gets a turn of the mouse wheel, which is `true` for upwards.
    pub(crate) wheel: fn(&mut App, bool, Position) -> Flow,
    pub(crate) escape: fn(&mut App) -> Flow,
    /// Finds the cell at which typed text appears. Only the topmost layer that has this function is asked.
    pub(crate) caret: Option<fn(&View<'_>, &Layout) -> Option<Position>>,
    /// The text for a screen reader. With `None`, the next open layer is asked.
    pub(crate) spoken_text: fn(&View<'_>) -> Option<String>,
}

/// A layer that is always open, and passes everything on.
pub(crate) const LAYER_DEFAULTS: Layer = Layer {
    is_open: |_| true,
    modes: None,
    capture_key: |_, _| Ok(Flow::Passed),
    check_key: |_, _| Ok(()),
    unbound_key: |_, _| Ok(Flow::Passed),
    paste: |_, _| Ok(Flow::Passed),
    click: |_, _| Flow::Passed,
    wheel: |_, _, _| Flow::Passed,
    escape: |_| Flow::Passed,
    caret: None,
    spoken_text: |_| None,
};

impl View<'_> {
    /// The open layers, topmost first.
    pub(crate) fn open_layers(&self) -> impl Iterator<Item = &'static Layer> {
        self.layers.iter().copied().filter(|layer| (layer.is_open)(self.ui))
    }
}
