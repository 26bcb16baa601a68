//! The window's key bindings as plain text, from `crate::tui::app::bindings`.

use crate::cli::wrap::wrapped;
use crate::tui::app::bindings::BINDINGS;
use crate::tui::view_model::keymap::{KeyBinding, KeyGroup};
use std::fmt::Write as _;

const NAME_COLUMNS: usize = 16;

/// The bindings under each heading, in the order of the help.
pub fn by_group() -> impl Iterator<Item = (&'static str, Vec<&'static KeyBinding>)> {
    KeyGroup::ALL.into_iter().map(|(group, title)| {
        let rows = BINDINGS.iter().filter(|row| row.group == group && row.is_listed());
        (title, rows.collect())
    })
}

/// Every key with its description, grouped under headings.
pub fn list() -> String {
    let mut text = String::from("Keys:\n");
    for (title, rows) in by_group() {
        let _ = writeln!(text, "  {title}");
        for row in rows {
            for line in wrapped(&format!("    {:NAME_COLUMNS$}", row.shown()), row.sentence) {
                let _ = writeln!(text, "{line}");
            }
        }
    }
    text
}
