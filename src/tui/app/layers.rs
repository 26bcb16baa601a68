//! The stack of layers.

use crate::tui::state::{Mode, modes};
use crate::tui::view_model::layer::{LAYER_DEFAULTS, Layer};

pub(crate) static LAYERS: &[&Layer] = &[
    &Layer {
        is_open: |ui| ui.log_panes.is_editing(),
        modes: Some(modes![Mode::Editor, Mode::Everywhere]),
        ..LAYER_DEFAULTS
    },
    &Layer {
        is_open: |ui| ui.prompt.is_some(),
        modes: Some(modes![Mode::Prompt, Mode::Everywhere]),
        ..LAYER_DEFAULTS
    },
];
