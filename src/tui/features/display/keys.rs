//! The keys for the window's own settings.

use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const STORES: KeyBinding =
    row(KeyGroup::Window, &[char_key('K', super::toggle_stores)], Always("stores"))
        .id(BindingId::Stores)
        .help("show all stored values and client requests; press again to return")
        .refusal(hidden_in_role_play)
        .footer(24);

pub(crate) const DIAGRAM: KeyBinding = row(
    KeyGroup::Window,
    &[char_key('v', super::next_diagram)],
    Unless("next view", |view| view.ui.display.diagram().chosen().is_none(), "ring"),
)
.help("show the next diagram: the ring, time, Figure 4")
.keeps_walk()
.footer(14);

pub(crate) const ZOOM: KeyBinding =
    row(KeyGroup::Window, &[char_key('z', super::toggle_zoom)], Always("zoom"))
        .id(BindingId::Zoom)
        .help("zoom in on the pane with the focus; press again to return");

pub(crate) const THEME: KeyBinding =
    row(KeyGroup::Window, &[char_key('T', super::next_theme)], Always("theme"))
        .help("change the colours: dark, light, 16 colours, none");

pub(crate) const MOTION: KeyBinding = row(
    KeyGroup::Window,
    &[char_key('Z', super::toggle_motion)],
    Unless("motion", |view| view.preferences.has_motion(), "no motion"),
)
.help("turn motion between ticks off, or on again");

pub(crate) const MOUSE: KeyBinding = row(
    KeyGroup::Window,
    &[char_key('M', super::toggle_mouse_capture)],
    Unless("free mouse", |view| view.preferences.gives_mouse, "take mouse"),
)
.help("give the mouse to the terminal, to select text, or take it back")
.not_in_browser();
