//! Word wrapping for help pages and other prose.

use super::output::Output;
use granary::tui::sheets::wrap_beside;
use unicode_width::UnicodeWidthStr;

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

/// Pads `text` with spaces to `width` terminal columns.
pub fn padded(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(text.width())))
}

/// Appends an entry of a definition list: `name`, padded to `name_columns`, with `text` wrapped beside it.
pub fn definition(name: &str, name_columns: usize, text: &str, lines: &mut Vec<String>) {
    lines.extend(wrapped(&format!("  {name:name_columns$}"), text));
}
