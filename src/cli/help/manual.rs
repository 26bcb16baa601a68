//! The pages of the manual in `assets/manual`, converted to plain text. Only the Markdown that they use is supported.

use super::keys;
use crate::cli::wrap::{HELP_COLUMNS, wrapped};
use granary::play::names::is_number;
use std::fmt::Write as _;
use std::iter::Peekable;
use std::str::Lines;

macro_rules! topics {
    ($($name:literal),*) => {
        [$(($name, include_str!(concat!("../../../assets/manual/", $name, ".md")))),*]
    };
}

pub const TOPICS: [(&str, &str); 10] = topics![
    "learn",
    "window",
    "testing",
    "search",
    "your-raft",
    "servers",
    "commands",
    "formats",
    "inside",
    "upgrading"
];

/// The indent of code blocks.
const INDENT: &str = "    ";

/// The page on `topic`. Everything but code blocks is wrapped at [`HELP_COLUMNS`].
pub fn page(topic: &str) -> Option<String> {
    let (_, markdown) = TOPICS.iter().find(|(name, _)| *name == topic)?;
    let mut text = Vec::new();
    let mut lines = markdown.lines().peekable();
    while let Some(line) = lines.next() {
        if line == "<!-- keys -->" {
            lines.by_ref().find(|line| *line == "<!-- /keys -->");
            text.extend(keys::list().lines().skip(1).map(str::to_owned));
        } else if line == "<picture>" {
            lines.by_ref().find(|line| *line == "</picture>");
        } else if line == "```text" {
            let code = lines.by_ref().take_while(|line| *line != "```");
            text.extend(code.map(|line| format!("{INDENT}{line}")));
        } else if line.starts_with('|') {
            table(line, &mut lines, &mut text);
        } else if let Some(heading) = line.strip_prefix('#') {
            text.push(heading.trim_start_matches('#').trim_start().to_uppercase());
        } else if line.is_empty() {
            text.push(String::new());
        } else if !line.starts_with("<!--") {
            paragraph(line, &mut lines, &mut text);
        }
    }
    text.dedup_by(|line, before| line.is_empty() && before.is_empty());
    Some(text.join("\n") + "\n")
}

/// Wraps a paragraph, or a list item with a hanging indent.
fn paragraph(first: &str, lines: &mut Peekable<Lines<'_>>, text: &mut Vec<String>) {
    let mark = first.split_once(' ').map_or("", |(word, _)| word);
    let is_item = |word: &str| word == "-" || word.strip_suffix('.').is_some_and(is_number);
    let indent = if is_item(mark) { mark.len() + 1 } else { 0 };
    let mut whole = first.to_owned();
    let continues = |line: &&str| {
        !line.is_empty()
            && !line.starts_with(['<', '|', '#'])
            && !line.starts_with("```")
            && !is_item(line.split(' ').next().unwrap_or_default())
    };
    while let Some(line) = lines.next_if(continues) {
        whole.push(' ');
        whole.push_str(line);
    }
    let whole = plain(&whole);
    let rows = wrapped(&whole[indent..], HELP_COLUMNS - indent);
    let mut start = &whole[..indent];
    for row in rows {
        text.push(format!("{start:indent$}{row}"));
        start = "";
    }
}

/// Lays out a table. Only the last column is wrapped.
fn table(head: &str, lines: &mut Peekable<Lines<'_>>, text: &mut Vec<String>) {
    let mut rows = vec![cells(head)];
    lines.next_if(|line| line.starts_with("|---"));
    while let Some(line) = lines.next_if(|line| line.starts_with('|')) {
        rows.push(cells(line));
    }
    if rows[0].iter().any(String::is_empty) {
        rows.remove(0);
    }
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max();
    let columns = rows[0].len() - 1;
    let widths: Vec<_> = (0..columns).map(|column| width(column).unwrap_or(0) + 2).collect();
    let last_width = HELP_COLUMNS - widths.iter().sum::<usize>();
    for row in &rows {
        let mut front = String::new();
        for (cell, width) in row.iter().zip(&widths) {
            let _ = write!(front, "{cell:width$}");
        }
        for line in wrapped(&row[columns], last_width) {
            text.push(format!("{front}{line}"));
            front = " ".repeat(HELP_COLUMNS - last_width);
        }
    }
}

fn cells(row: &str) -> Vec<String> {
    row.trim_matches('|').split(" |").map(|cell| plain(cell).trim().to_owned()).collect()
}

/// Removes bold markers and link targets.
fn plain(text: &str) -> String {
    let mut plain = String::new();
    let mut rest = text;
    while let Some((before, link)) = rest.split_once('[') {
        plain.push_str(before);
        let Some((words, after)) = link.split_once("](") else {
            plain.push('[');
            rest = link;
            continue;
        };
        plain.push_str(words);
        rest = after.split_once(')').map_or("", |(_, rest)| rest);
    }
    plain.push_str(rest);
    plain.replace("**", "")
}
