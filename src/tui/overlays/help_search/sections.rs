//! The manual as sections that a search can offer, each made of passages: paragraphs, list items, table rows and examples.

use super::manual::{Block, PAGES, blocks};
use std::sync::LazyLock;

/// A longer example is split, so that each part fits a small window.
const EXAMPLE_LINES_MAX: usize = 8;

pub(crate) struct Section {
    pub(super) page: &'static str,
    pub(super) heading: &'static str,
    /// Never empty.
    pub(super) passages: Vec<Passage>,
}

pub(super) struct Passage {
    pub(super) text: String,
    pub(super) is_example: bool,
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
    let prose = |text| Passage { text, is_example: false };
    let example =
        |lines: &[&str]| Passage { text: format!("  {}", lines.join("\n  ")), is_example: true };
    match block {
        Block::Paragraph { marker, text } => vec![prose(format!("{marker}{text}"))],
        Block::Table(rows) => rows[1..].iter().map(|row| prose(row_text(&rows[0], row))).collect(),
        Block::Code(lines) => lines.chunks(EXAMPLE_LINES_MAX).map(example).collect(),
        Block::Heading(_) | Block::Contents | Block::Keys | Block::BlankLine => Vec::new(),
    }
}

/// A table's row, with the name of its column before each cell, unless that only says "what".
fn row_text(header: &[String], row: &[String]) -> String {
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
