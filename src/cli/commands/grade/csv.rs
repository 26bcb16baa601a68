//! Cells of CSV (RFC 4180), written so that a spreadsheet does not evaluate them.

use granary::text::visible;

/// Line breaks and tabs become escapes. Text that looks like a formula or a number gets an apostrophe.
pub fn text_cell(text: &str) -> String {
    let mut cell = visible(text).into_owned();
    let start = cell.trim_start();
    let is_formula = start.starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
    let is_numeric = start.starts_with(|first: char| first.is_ascii_digit())
        && !start.contains(|letter: char| letter.is_alphabetic() && !"eE".contains(letter));
    if is_formula || is_numeric {
        cell.insert(0, '\'');
    }
    // A spreadsheet may split at semicolons too.
    if cell.contains([',', ';', '"']) { format!("\"{}\"", cell.replace('"', "\"\"")) } else { cell }
}
