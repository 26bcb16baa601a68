//! The keys that explain the selection.

use super::questions;
use crate::tui::state::Overlay;
use crate::tui::view_model::keymap::row::prelude::*;

// Names for the direction that the handlers take as a `bool`.
const BACKWARD: bool = true;
const FORWARD: bool = false;

pub(crate) const TO_CAUSE: KeyHandler = fallible!(super::walk_causes, BACKWARD);
pub(crate) const TO_EFFECT: KeyHandler = fallible!(super::walk_causes, FORWARD);
pub(crate) const OPEN_DETAILS: KeyHandler = |app| app.ui.open_overlay(Overlay::Details(None));

pub(crate) const DETAILS: KeyBinding =
    row(KeyGroup::Moving, &[named_key(Enter, OPEN_DETAILS)], Always("details"))
        .id(BindingId::Details)
        .help("show all details of the selected thing")
        .only_finishes_animation()
        .refusal(no_details_to_open)
        .footer(19);

pub(crate) const EXPLAIN: KeyBinding =
    row(KeyGroup::Moving, &[char_key('w', questions::explain_selection)], Always("why"))
        .id(BindingId::Explain)
        .help("explain the selected thing: why it is so, and what it waits for")
        .keeps_walk()
        .verb("why")
        .refusal(hidden_in_role_play)
        .footer(7);

pub(crate) const WALK: KeyBinding =
    row(KeyGroup::Moving, &[char_key('[', TO_CAUSE), char_key(']', TO_EFFECT)], Always("cause"))
        .spelled("[ ]")
        .help("go from the selected event to its cause, or to what it led to")
        .keeps_walk()
        .refusal(hidden_in_role_play);

fn no_details_to_open(view: &View<'_>) -> Option<&'static str> {
    if view.top_pane() == Some(Pane::Details) {
        return Some("these are the details: Esc closes");
    }
    hidden_in_role_play(view)
}
