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

#[derive(Debug)]
pub enum Block<'a> {
    Heading(&'a str),
    /// A paragraph or a list item. `marker` is empty, or the item's dash or number with a space.
    Paragraph {
        marker: &'a str,
        text: String,
    },
    /// Rows of cells, beginning with the header.
    Table(Vec<Vec<String>>),
    Code(Vec<&'a str>),
    /// The place of the generated table of contents, which lists the page's `##` headings.
    Contents,
    BlankLine,
}

/// Splits a page into blocks. A link becomes its label, followed by its target in brackets.
pub fn blocks(markdown: &str) -> Vec<Block<'_>> {
    parse(markdown, &|link| link.directions(markdown))
}

/// Like [`blocks`], but a link becomes only its label.
pub(super) fn blocks_without_targets(markdown: &str) -> Vec<Block<'_>> {
    parse(markdown, &|_| None)
}

/// Returns the text to put in brackets after a link's label, if any.
type DescribeLink<'a> = &'a dyn Fn(&Link<'_>) -> Option<String>;

fn parse<'a>(markdown: &'a str, describe: DescribeLink<'_>) -> Vec<Block<'a>> {
    let mut blocks = Vec::new();
    let mut lines = markdown.lines().peekable();
    while let Some(line) = lines.next() {
        if line == "<!-- contents -->" {
            lines.find(|line| *line == "<!-- /contents -->");
            blocks.push(Block::Contents);
        } else if line == "<picture>" {
            lines.find(|line| *line == "</picture>");
        } else if line == "```text" {
            blocks.push(Block::Code(lines.by_ref().take_while(|line| *line != "```").collect()));
        } else if line.starts_with('|') {
            let mut rows = vec![cells(line, describe)];
            lines.next_if(|line| line.starts_with("|---"));
            while let Some(line) = lines.next_if(|line| line.starts_with('|')) {
                rows.push(cells(line, describe));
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
            blocks.push(Block::Paragraph { marker, text: strip_markup(&text, describe) });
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

/// Only a table's last column is wrapped, so the targets of all links in a row go there.
fn cells(row: &str, describe: DescribeLink<'_>) -> Vec<String> {
    let mut cells: Vec<_> = row.trim_matches('|').split(" |").collect();
    let mut last = strip_markup(cells.pop().unwrap_or_default().trim(), describe);
    for (_, link) in cells.iter().flat_map(|cell| split_links(cell).0) {
        push_target(describe(&link), &mut last);
    }
    let plain = cells.iter().map(|cell| strip_markup(cell, &|_| None)).chain([last]);
    plain.map(|cell| cell.trim().replace(r"\|", "|")).collect()
}

/// Removes bold markers and the syntax of links.
fn strip_markup(markdown: &str, describe: DescribeLink<'_>) -> String {
    let (links, rest) = split_links(markdown);
    let mut plain = String::new();
    for (before, link) in links {
        plain.extend([before, link.label]);
        push_target(describe(&link).filter(|target| !rest.contains(target)), &mut plain);
    }
    plain.push_str(rest);
    plain.replace("**", "")
}

/// Appends a link's target in brackets, unless the text has it already.
fn push_target(target: Option<String>, text: &mut String) {
    if let Some(target) = target.filter(|target| !text.contains(target)) {
        text.extend([" (", &target, ")"]);
    }
}

/// Returns each link with the text before it, and the text after the last link.
fn split_links(markdown: &str) -> (Vec<(&str, Link<'_>)>, &str) {
    let mut links = Vec::new();
    let mut rest = markdown;
    while let Some((start, end)) = rest.split_once("](")
        && let Some((before, label)) = start.rsplit_once('[')
        && let Some((target, after)) = end.split_once(')')
    {
        links.push((before, Link { label, target }));
        rest = after;
    }
    (links, rest)
}

struct Link<'a> {
    label: &'a str,
    target: &'a str,
}

impl Link<'_> {
    /// How to reach the target from a terminal. `None` for a source file, and if the label says enough.
    fn directions(&self, own_page: &str) -> Option<String> {
        if self.target.starts_with("https://") {
            return Some(self.target.to_owned());
        }
        let (file, anchor) = self.target.split_once('#').unwrap_or((self.target, ""));
        let heading_in = |page| {
            heading_with_anchor(page, anchor).filter(|it| !it.eq_ignore_ascii_case(self.label))
        };
        if file.is_empty() {
            return heading_in(own_page).map(|heading| format!("see \"{heading}\""));
        }
        let (name, page) = PAGES.iter().find(|(name, _)| file.strip_suffix(".md") == Some(name))?;
        Some(match heading_in(page) {
            Some(heading) => format!("\"{heading}\" in `granary-tui help {name}`"),
            None => format!("`granary-tui help {name}`"),
        })
    }
}

/// The heading to which GitHub gives this anchor.
fn heading_with_anchor<'a>(page: &'a str, anchor: &str) -> Option<&'a str> {
    let lines = page.lines().filter(|line| line.starts_with("##"));
    lines.map(|line| line.trim_start_matches('#').trim_start()).find(|heading| {
        let kept = heading.chars().filter(|it| it.is_alphanumeric() || matches!(it, ' ' | '-'));
        kept.map(|it| if it == ' ' { '-' } else { it.to_ascii_lowercase() }).eq(anchor.chars())
    })
}
