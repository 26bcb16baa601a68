//! The keys for milestones.

use crate::tui::view_model::keymap::row::prelude::*;
use crate::tui::view_model::keymap::topmost_binding;

pub(crate) const NEXT: KeyBinding =
    row(KeyGroup::Time, &[char_key('n', fallible!(super::go_to_next))], Always("next"))
        .id(BindingId::NextMilestone)
        .help("go on to the next milestone, such as a vote, a win or a commit")
        .refusal(hidden_in_role_play)
        .footer(21);

pub(crate) const PREVIOUS: KeyBinding =
    row(KeyGroup::Time, &[char_key('N', fallible!(super::go_to_previous))], Always("previous"))
        .id(BindingId::PreviousMilestone)
        .help("go back to the previous milestone, for example to see a repair again")
        .refusal(hidden_in_role_play)
        .footer(22);

/// In the presenter view, translates the keys of a clicker to those for milestones, unless they have another use now.
pub(crate) fn clicker_key(app: &App, key: Key) -> Option<Key> {
    let id = if key == Key::plain(KeyCode::PageDown) {
        BindingId::NextMilestone
    } else if key == Key::plain(KeyCode::PageUp) {
        BindingId::PreviousMilestone
    } else {
        return None;
    };
    let view = app.view();
    let translated = view.keymap.key(id);
    let (binding, _) = topmost_binding(translated, &view)?;
    let scrolls = app.ui.display.is_zoomed() || app.ui.overlay_pane().is_some();
    (app.ui.display.presents() && !scrolls && binding.is(id)).then_some(translated)
}
