//! Lays out the pages of the manual as plain text.

use crate::cli::wrap::{HELP_COLUMNS, padded, width_of, wrapped};
pub(super) use crate::tui::features::help::search::manual::PAGES;
use crate::tui::features::help::search::manual::{Block, blocks};
use crate::tui::toolkit::wrap::wrap_beside;

const INDENT: &str = "    ";
/// The spaces between two columns of a table.
const COLUMN_GAP: usize = 2;
/// The minimum width of a table's last column. If the other columns leave less, the table is wider than the page.
const LAST_COLUMN_MIN: usize = 16;

/// Returns the names of all help pages: those of the manual, and the generated ones.
pub fn pages() -> Vec<&'static str> {
    PAGES.iter().map(|(name, _)| *name).chain(["keys", "language", "json", "faults"]).collect()
}

/// The page on `topic`. Everything but code blocks is wrapped at [`HELP_COLUMNS`].
pub fn page(topic: &str) -> Option<String> {
    let (_, markdown) = PAGES.iter().find(|(name, _)| *name == topic)?;
    let mut output = Vec::new();
    for block in blocks(markdown) {
        match block {
            Block::Heading(heading) => output.push(heading.to_uppercase()),
            Block::Paragraph { marker, text, .. } => output.extend(wrapped(marker, &text)),
            Block::Table(rows) => push_table(rows, &mut output),
            Block::Code(lines) => push_code(&lines, &mut output),
            Block::Contents => {
                output.push("On this page:".to_owned());
                let headings = markdown.lines().filter_map(|line| line.strip_prefix("## "));
                output.extend(headings.map(|heading| format!("  {heading}")));
            }
            Block::BlankLine => output.push(String::new()),
        }
    }
    output.dedup_by(|line, previous| line.is_empty() && previous.is_empty());
    Some(output.join("\n") + "\n")
}

/// The rows of the first table under `heading`, such as `## Exit codes`, as plain text and without the table's header.
pub fn table(topic: &str, heading: &str) -> Option<Vec<Vec<String>>> {
    let (_, markdown) = PAGES.iter().find(|(name, _)| *name == topic)?;
    let (_, section) = markdown.split_once(&format!("\n{heading}\n"))?;
    blocks(section).into_iter().find_map(|block| match block {
        Block::Table(mut rows) => Some(rows.split_off(1)),
        _ => None,
    })
}

/// Appends a code block, indented unless it fits the page only without the indent. Code is never wrapped, so that it
/// can be pasted.
fn push_code(lines: &[&str], output: &mut Vec<String>) {
    let width = lines.iter().map(width_of).max().unwrap_or(0);
    let columns = usize::from(HELP_COLUMNS);
    let indent = if width <= columns && width + INDENT.len() > columns { "" } else { INDENT };
    output.extend(lines.iter().map(|line| format!("{indent}{line}")));
}

/// Lays out a table. Only the last column is wrapped.
fn push_table(mut rows: Vec<Vec<String>>, output: &mut Vec<String>) {
    // A header with an empty cell is not printed.
    if rows[0].iter().any(String::is_empty) {
        rows.remove(0);
    }
    let last_column = rows[0].len() - 1;
    let mut widths = Vec::new();
    for column in 0..last_column {
        let longest_cell = rows.iter().map(|row| width_of(&row[column])).max();
        widths.push(longest_cell.unwrap_or(0) + COLUMN_GAP);
    }
    let indent: usize = widths.iter().sum();
    let width = HELP_COLUMNS.max(u16::try_from(indent + LAST_COLUMN_MIN).unwrap_or(u16::MAX));
    for row in &rows {
        let mut prefix = String::new();
        for (cell, width) in row.iter().zip(&widths) {
            prefix.push_str(&padded(cell, *width));
        }
        output.extend(wrap_beside(&prefix, &row[last_column], width));
    }
}
