//! The manual as sections that a search can offer, each made of passages: paragraphs, list items, table rows and lines of
//! examples.

use super::manual::{Block, PAGES, blocks, blocks_without_targets};
use std::iter::zip;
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
    /// The text that is searched and quoted in excerpts. It lacks the targets of links, which are about other topics.
    pub(super) text: String,
    pub(super) text_with_targets: String,
    pub(super) is_example: bool,
    pub(super) is_table_row: bool,
    /// The next passage is another line of the same example.
    pub(super) is_continued: bool,
}

pub(super) static SECTIONS: LazyLock<Vec<Section>> = LazyLock::new(|| {
    let mut sections = Vec::new();
    for &(page, markdown) in PAGES {
        for (block, with_targets) in zip(blocks_without_targets(markdown), blocks(markdown)) {
            if let Block::Heading(heading) = block {
                sections.push(Section { page, heading, passages: Vec::new() });
            } else if let Some(section) = sections.last_mut() {
                section.passages.extend(passages(&block, &with_targets));
            }
        }
    }
    sections.retain(|section| !section.passages.is_empty());
    sections
});

/// The passages of a block, which is given without and with the targets of its links.
fn passages(block: &Block<'_>, with_targets: &Block<'_>) -> Vec<Passage> {
    let is_example = matches!(block, Block::Code(_));
    let plain_texts = texts(block);
    let count = plain_texts.len();
    let passage = |(index, (text, text_with_targets))| Passage {
        text,
        text_with_targets,
        is_example,
        is_table_row: matches!(block, Block::Table(_)),
        is_continued: is_example && index + 1 < count,
    };
    zip(plain_texts, texts(with_targets)).enumerate().map(passage).collect()
}

/// The text of each passage of a block.
fn texts(block: &Block<'_>) -> Vec<String> {
    match block {
        Block::Paragraph { marker, text } => vec![format!("{marker}{text}")],
        Block::Table(rows) => rows[1..].iter().map(|row| row_text(&rows[0], row)).collect(),
        Block::Code(lines) => lines.iter().map(|line| format!("  {line}")).collect(),
        Block::Heading(_) | Block::Contents | Block::BlankLine => Vec::new(),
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
