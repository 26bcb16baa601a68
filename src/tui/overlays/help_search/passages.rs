//! The manual as passages that a search can find: paragraphs, list items and table rows.

use super::manual::{Block, PAGES, blocks};
use std::sync::LazyLock;

pub(super) struct Passage {
    pub(super) page: &'static str,
    pub(super) heading: &'static str,
    pub(super) text: String,
}

pub(super) static PASSAGES: LazyLock<Vec<Passage>> = LazyLock::new(|| {
    let mut passages = Vec::new();
    for &(page, markdown) in PAGES {
        let mut heading = "";
        for block in blocks(markdown) {
            match block {
                Block::Heading(text) => heading = text,
                Block::Paragraph { text, .. } => passages.push(Passage { page, heading, text }),
                Block::Table(rows) => {
                    let texts = rows[1..].iter().map(|row| row_text(&rows[0], row));
                    passages.extend(texts.map(|text| Passage { page, heading, text }));
                }
                Block::Code(_) | Block::Keys | Block::Contents | Block::BlankLine => {}
            }
        }
    }
    passages
});

impl Passage {
    /// The heading and each sentence, so that words count more if they stand close together.
    pub(super) fn phrasings(&self) -> Vec<&str> {
        std::iter::once(self.heading).chain(self.text.split(". ")).collect()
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
