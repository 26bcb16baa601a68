//! Word wrapping for help pages and other prose.

use super::output::Output;
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::wrap::wrap_beside;

/// The maximum width of help.
pub const HELP_COLUMNS: u16 = 80;

/// Wraps `text` at [`HELP_COLUMNS`]. The first line starts with `prefix`, and the others are indented to match. Line
/// breaks in the text count as spaces.
pub fn wrapped(prefix: &str, text: &str) -> Vec<String> {
    wrap_beside(prefix, &text.split_whitespace().collect::<Vec<_>>().join(" "), HELP_COLUMNS)
}

/// Prints the lines of [`wrapped`].
pub fn paragraph(prefix: &str, text: &str, out: &mut Output) {
    for line in wrapped(prefix, text) {
        out.line(&line);
    }
}

/// The terminal columns that `text` takes once it is escaped, measured as in the window.
pub fn width_of(text: impl AsRef<str>) -> usize {
    columns(text.as_ref()).into()
}

/// Pads `text` with spaces to `width` terminal columns.
pub fn padded(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(width_of(text))))
}

/// Appends an entry of a definition list: `name`, padded to `name_columns`, with `text` wrapped beside it.
pub fn definition(name: &str, name_columns: usize, text: &str, lines: &mut Vec<String>) {
    lines.extend(wrapped(&format!("  {}", padded(name, name_columns)), text));
}
