//! The key for the presenter view.

use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const TOGGLE: KeyBinding = row(
    KeyGroup::Window,
    &[char_key('V', fallible!(super::toggle))],
    Unless("presenter", |view| view.ui.display.presents(), "back"),
)
.help("show only the essentials, for a projector; press again to return");
