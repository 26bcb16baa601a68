//! Names the keys that the user should press.

use crate::raft::ids::NodeId;
use crate::tui::view_model::View;
use crate::tui::view_model::keymap::KeyBinding;

/// Keys that are pressed one after another: `2 then c`.
pub(crate) fn key_sequence<T: ToString>(keys: impl IntoIterator<Item = T>) -> String {
    keys.into_iter().map(|key| key.to_string()).collect::<Vec<_>>().join(" then ")
}

/// The digit that selects a server, or `None` if it is already selected.
pub(crate) fn digit_to_select(view: &View<'_>, server: NodeId) -> Option<String> {
    (!view.is_selected(server)).then(|| server.0.to_string())
}

/// Returns what to press to apply `key` to a server: `2 then c`, or only `c` if that server is already selected.
pub(crate) fn keys_for_server(view: &View<'_>, server: NodeId, binding: &KeyBinding) -> String {
    key_sequence(digit_to_select(view, server).into_iter().chain([binding.shown()]))
}
