//! The manual as sections that a search can offer, each made of passages: paragraphs, list items, table rows and lines of
//! examples.

use super::manual::{Block, PAGES, blocks};
use std::sync::LazyLock;

pub(crate) struct Section {
    pub(super) page: &'static str,
    pub(super) heading: &'static str,
    /// Never empty.
    pub(super) passages: Vec<Passage>,
}

impl Section {
    /// Whether it has little besides the rows of a table: at most an introduction and a closing remark.
    pub(super) fn is_table(&self) -> bool {
        let other_count = self.passages.iter().filter(|passage| !passage.is_table_row).count();
        other_count <= 2 && other_count < self.passages.len()
    }
}

pub(super) struct Passage {
    pub(super) text: String,
    pub(super) is_example: bool,
    pub(super) is_table_row: bool,
    /// The next passage is another line of the same example.
    pub(super) is_continued: bool,
}

pub(super) static SECTIONS: LazyLock<Vec<Section>> = LazyLock::new(|| {
    let mut sections = Vec::new();
    for &(page, markdown) in PAGES {
        for block in blocks(markdown) {
            if let Block::Heading(heading) = block {
                sections.push(Section { page, heading, passages: Vec::new() });
            } else if let Some(section) = sections.last_mut() {
                section.passages.extend(passages(block));
            }
        }
    }
    sections.retain(|section| !section.passages.is_empty());
    sections
});

fn passages(block: Block<'_>) -> Vec<Passage> {
    let prose =
        |text| Passage { text, is_example: false, is_table_row: false, is_continued: false };
    match block {
        Block::Paragraph { marker, text } => vec![prose(format!("{marker}{text}"))],
        Block::Table(rows) => {
            let passage =
                |row: &Vec<_>| Passage { is_table_row: true, ..prose(row_text(&rows[0], row)) };
            rows[1..].iter().map(passage).collect()
        }
        Block::Code(lines) => {
            let example = |(index, line)| Passage {
                text: format!("  {line}"),
                is_example: true,
                is_table_row: false,
                is_continued: index + 1 < lines.len(),
            };
            lines.iter().enumerate().map(example).collect()
        }
        Block::Heading(_) | Block::Contents | Block::Keys | Block::BlankLine => Vec::new(),
    }
}

/// Formats a table row as `column: cell; column: cell`. Omits column names that are empty or start with "what".
/// A table of definitions needs no column names: its rows become `word: meaning`.
fn row_text(header: &[String], row: &[String]) -> String {
    if matches!(header, [_, second] if ["meaning", "it means"].contains(&second.as_str())) {
        return row.join(": ");
    }
    let cells = header.iter().zip(row).filter(|(_, cell)| !cell.is_empty());
    let labelled = cells.map(|(name, cell)| {
        if name.is_empty() || name.starts_with("what") {
            cell.clone()
        } else {
            format!("{name}: {cell}")
        }
    });
    labelled.collect::<Vec<_>>().join("; ")
}
