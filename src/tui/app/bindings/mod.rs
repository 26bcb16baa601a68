//! The key bindings: each key with its handler, its help and its conditions. Begin with [`table`].

pub(crate) mod conditions;
pub(crate) mod table;

use crate::tui::view_model::keymap::Keymap;
use std::sync::LazyLock;
use table::BINDINGS;

pub(crate) static KEYMAP: LazyLock<Keymap> = LazyLock::new(|| Keymap::new(BINDINGS));

/// The verb that a key stands for, in case the user types the key as a command: `crash` for `x`.
pub fn verb_of_key(word: &str) -> Option<&'static str> {
    KEYMAP.verb_of_key(word)
}
