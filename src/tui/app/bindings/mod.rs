//! The key bindings: each key with its handler, its help and its conditions. Begin with [`table`].

pub(crate) mod conditions;
pub(crate) mod table;

use crate::sim::play::verbs::verb_named;
use crate::tui::state::Mode;
use crate::tui::toolkit::input::Key;
use crate::tui::view_model::keymap::Keymap;
use std::sync::LazyLock;
use table::BINDINGS;

pub(crate) static KEYMAP: LazyLock<Keymap> = LazyLock::new(|| Keymap::new(BINDINGS));

/// The verb that a key stands for, in case the user types the key as a command: `crash` for `x`.
pub fn verb_of_key(word: &str) -> Option<&'static str> {
    let key = Key::char(word.parse().ok()?);
    let row = BINDINGS
        .iter()
        .find(|row| row.key_modes.contains(&Mode::Panes) && row.does(key).is_some())?;
    row.verb.split(' ').next().filter(|verb| verb_named(verb).is_some())
}
