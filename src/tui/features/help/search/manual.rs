//! The pages of the manual in `assets/manual`, split into blocks of plain text. Only the Markdown that they use is supported.

macro_rules! topics {
    ($($name:literal),*) => {
        [$(($name, include_str!(concat!("../../../../../assets/manual/", $name, ".md")))),*]
    };
}

/// The name and the Markdown of each page.
pub static PAGES: &[(&str, &str)] = &topics![
    "learn",
    "window",
    "teach",
    "install",
    "testing",
    "search",
    "your-raft",
    "servers",
    "commands",
    "reference",
    "formats",
    "inside",
    "upgrading"
];

/// Ten of the [`PAGES`]. The array's length is part of the public API, so it cannot grow.
pub static TOPICS: [(&str, &str); 10] = [
    PAGES[0], PAGES[1], PAGES[4], PAGES[5], PAGES[6], PAGES[7], PAGES[8], PAGES[10], PAGES[11],
    PAGES[12],
];

#[derive(Debug)]
#[non_exhaustive]
pub enum Block<'a> {
    Heading(&'a str),
    /// A paragraph or a list item. `marker` is empty, or the item's dash or number with a space.
    #[non_exhaustive]
    Paragraph {
        marker: &'a str,
        text: String,
    },
    /// Rows of cells, beginning with the header.
    Table(Vec<Vec<String>>),
    Code(Vec<&'a str>),
    /// The place of the generated table of keys.
    Keys,
    /// The place of the generated table of contents, which lists the page's `##` headings.
    Contents,
    BlankLine,
}

pub fn blocks(markdown: &str) -> Vec<Block<'_>> {
    let mut blocks = Vec::new();
    let mut lines = markdown.lines().peekable();
    while let Some(line) = lines.next() {
        if line == "<!-- keys -->" {
            lines.find(|line| *line == "<!-- /keys -->");
            blocks.push(Block::Keys);
        } else if line == "<!-- contents -->" {
            lines.find(|line| *line == "<!-- /contents -->");
            blocks.push(Block::Contents);
        } else if line == "<picture>" {
            lines.find(|line| *line == "</picture>");
        } else if line == "```text" {
            blocks.push(Block::Code(lines.by_ref().take_while(|line| *line != "```").collect()));
        } else if line.starts_with('|') {
            let mut rows = vec![cells(line)];
            lines.next_if(|line| line.starts_with("|---"));
            while let Some(line) = lines.next_if(|line| line.starts_with('|')) {
                rows.push(cells(line));
            }
            blocks.push(Block::Table(rows));
        } else if line.starts_with('#') {
            blocks.push(Block::Heading(line.trim_start_matches('#').trim_start()));
        } else if line.is_empty() {
            blocks.push(Block::BlankLine);
        } else if !line.starts_with("<!--") {
            let marker = list_marker(line);
            let mut text = line[marker.len()..].to_owned();
            while let Some(line) = lines.next_if(|line| continues_paragraph(line)) {
                text.extend([" ", line.trim_start()]);
            }
            blocks.push(Block::Paragraph { marker, text: strip_markup(&text) });
        }
    }
    blocks
}

fn continues_paragraph(line: &str) -> bool {
    !line.is_empty()
        && !line.starts_with(['<', '|', '#'])
        && !line.starts_with("```")
        && list_marker(line).is_empty()
}

/// The `- ` or `1. ` at the start of a line, or an empty string.
fn list_marker(line: &str) -> &str {
    let word = line.split_inclusive(' ').next().unwrap_or_default();
    let is_numbered = word.strip_suffix(". ").is_some_and(|number| number.parse::<u32>().is_ok());
    if word == "- " || is_numbered { word } else { "" }
}

fn cells(row: &str) -> Vec<String> {
    row.trim_matches('|')
        .split(" |")
        .map(|cell| strip_markup(cell).trim().replace(r"\|", "|"))
        .collect()
}

/// Removes bold markers and link targets.
fn strip_markup(markdown: &str) -> String {
    let mut plain = String::new();
    let mut rest = markdown;
    while let Some((before, link)) = rest.split_once('[') {
        plain.push_str(before);
        let Some((label, after)) = link.split_once("](") else {
            plain.push('[');
            rest = link;
            continue;
        };
        plain.push_str(label);
        rest = after.split_once(')').map_or("", |(_, rest)| rest);
    }
    plain.push_str(rest);
    plain.replace("**", "")
}
