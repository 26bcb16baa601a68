//! The pages of the manual, printed as plain text.
//!
//! They lie in `assets/manual` as Markdown. Only what they use of it is understood here.

use super::keys;
use super::pages::{HELP_COLUMNS, wrapped};
use granary::play::names::is_number;
use std::fmt::Write as _;
use std::iter::Peekable;
use std::str::Lines;

macro_rules! topics {
    ($($name:literal),*) => {
        [$(($name, include_str!(concat!("../../assets/manual/", $name, ".md")))),*]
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

/// How far code and the text beside an item stand in.
const INDENT: &str = "    ";

/// The page on a topic, at most [`HELP_COLUMNS`] wide where its code is.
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

/// A paragraph or an item of a list, whose lines behind the first stand further in.
fn paragraph(first: &str, lines: &mut Peekable<Lines<'_>>, text: &mut Vec<String>) {
    let mark = first.split_once(' ').map_or("", |(word, _)| word);
    let is_item = |word: &str| word == "-" || word.strip_suffix('.').is_some_and(is_number);
    let indent = if is_item(mark) { mark.len() + 1 } else { 0 };
    let mut whole = first.to_owned();
    let goes_on = |line: &&str| {
        !line.is_empty()
            && !line.starts_with(['<', '|', '#'])
            && !line.starts_with("```")
            && !is_item(line.split(' ').next().unwrap_or_default())
    };
    while let Some(line) = lines.next_if(goes_on) {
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

/// A table: its last column takes what room the others leave.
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
    let room = HELP_COLUMNS - widths.iter().sum::<usize>();
    for row in &rows {
        let mut front = String::new();
        for (cell, width) in row.iter().zip(&widths) {
            let _ = write!(front, "{cell:width$}");
        }
        for line in wrapped(&row[columns], room) {
            text.push(format!("{front}{line}"));
            front = " ".repeat(HELP_COLUMNS - room);
        }
    }
}

fn cells(row: &str) -> Vec<String> {
    row.trim_matches('|').split(" |").map(|cell| plain(cell).trim().to_owned()).collect()
}

/// Text without marks for bold, and with the words of links alone.
fn plain(text: &str) -> String {
    let mut plain = String::new();
    let mut rest = text;
    while let Some((before, link)) = rest.split_once('[') {
        plain.push_str(before);
        let Some((words, behind)) = link.split_once("](") else {
            plain.push('[');
            rest = link;
            continue;
        };
        plain.push_str(words);
        rest = behind.split_once(')').map_or("", |(_, rest)| rest);
    }
    plain.push_str(rest);
    plain.replace("**", "")
}
