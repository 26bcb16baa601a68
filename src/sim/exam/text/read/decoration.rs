//! Strips decoration from pasted logs: typographic characters, comment and quotation marks, horizontal rules, bullets
//! and full stops. Line numbers are preserved.

use super::labels::{is_server_id, means_down};
use super::tokens::{Token, is_blank, starts_with_digit, tokens};
use super::variables::{Variables, has_only_markers};
use crate::raft::text::{from_full_width, is_unseen, unify_line_ends};

/// A comment that may hold a server's log is added to `ignored`.
pub(super) fn strip(text: &str, ignored: &mut Vec<String>) -> String {
    let text = without_line_prefix(&normalized(text));
    let may_be_log = |line: &&str| line.contains(|it: char| it.is_numeric() || ":[".contains(it));
    let comments = text.lines().filter(|line| is_decoration(line)).filter(may_be_log);
    ignored.extend(comments.map(|line| line.trim().to_owned()));
    let mut lines: Vec<_> =
        text.split('\n').map(|line| if is_decoration(line) { "" } else { line }).collect();
    clear_outer_brackets(&mut lines);
    let is_list = is_bulleted_list(&lines);
    let mut follows_label = false;
    for line in &mut lines {
        // Below a label or another item, `- term=4` is an item about that server.
        let is_detail = follows_label || (is_list && line.starts_with(' '));
        if is_detail || !is_empty_log_with_state(line) {
            *line = without_bullet(line, is_list);
        }
        follows_label |= begins_with_label(line.trim_start());
        *line = without_full_stop(line);
    }
    lines.join("\n")
}

/// Replaces the characters that slides, PDFs and spreadsheets use with plain ones.
fn normalized(text: &str) -> String {
    let text = unify_line_ends(text).replace("```", "# ").replace("n/a", "-").replace("N/A", "-");
    let mut plain = String::new();
    let text = text.replace("'s log", " log");
    let mut is_in_angles = false;
    for (position, character) in text.char_indices() {
        let is_before_digit = text.as_bytes().get(position + 1).is_some_and(u8::is_ascii_digit);
        match character {
            '\n' | '\t' => plain.push(character),
            '–' | '—' | '−' | '─' | '∅' => plain.push('-'),
            '│' => plain.push('|'),
            '⟨' | '〈' | '【' => plain.push('['),
            '⟩' | '〉' | '】' => plain.push(']'),
            '<' if is_before_digit => {
                is_in_angles = true;
                plain.push('(');
            }
            '>' if is_in_angles => {
                is_in_angles = false;
                plain.push(')');
            }
            // Removing the star would turn `1*3` into 13.
            '*' if is_before_digit && plain.ends_with(|last: char| last.is_ascii_digit()) => {
                plain.push('*');
            }
            '、' => plain.push(','),
            '←' => plain.push_str("<-"),
            '→' => plain.push(':'),
            // `1₂` is not 12, so that subscript stays and is refused.
            '₀'..='₉' if !text[..position].ends_with(|last: char| last.is_ascii_digit()) => {
                plain.extend(char::from_digit(u32::from(character) - u32::from('₀'), 10));
            }
            '"' | '\'' | '“' | '”' | '`' | '*' | '•' => {}
            _ if character.is_whitespace() => plain.push(' '),
            _ if is_unseen(character) => {}
            _ => plain.push(from_full_width(character).unwrap_or(character)),
        }
    }
    plain
}

/// Removes a comment or quotation prefix such as `//` or `>`, if every line has it.
fn without_line_prefix(text: &str) -> String {
    for mark in ["///", "//!", "//", "# ", ">", "%"] {
        let lines = text.split('\n').map(|line| {
            let is_empty = ["", mark.trim()].contains(&line.trim());
            if is_empty { Some("") } else { line.trim_start().strip_prefix(mark) }
        });
        if let Some(lines) = lines.collect::<Option<Vec<_>>>() {
            return lines.join("\n");
        }
    }
    text.to_owned()
}

/// Whether a line is blank, a comment, a rule such as `====`, or Excel's `sep=;`.
fn is_decoration(line: &str) -> bool {
    let is_comment = line.trim_start().strip_prefix('#').is_some_and(|rest| {
        rest.trim_matches(' ').is_empty()
            || rest.trim_start_matches(['#', ' ']).starts_with(char::is_alphabetic)
    });
    let is_rule = ["===", "___", "~~~", "═══", "━━━"].iter().any(|run| line.contains(run))
        && !line.contains(char::is_alphanumeric);
    is_comment || is_rule || line.starts_with("sep=") || line.trim_matches(' ').is_empty()
}

/// Removes a `[` line and a `]` line that enclose all the logs, unless they are part of a list that a program has
/// printed.
fn clear_outer_brackets(lines: &mut [&str]) {
    let content: Vec<_> =
        lines.iter().map(|line| line.trim()).filter(|line| !line.is_empty()).collect();
    let ["[", inner @ .., "]"] = &content[..] else { return };
    let Some((_, before_last)) = inner.split_last() else { return };
    let closes_its_brackets = |line: &&str| {
        line.matches(['[', '{', '(']).count() <= line.matches([']', '}', ')']).count()
    };
    let has_label = match &tokens(inner[0])[..] {
        [Token::Word(first), ..] if first.ends_with([':', ')']) => true,
        [Token::Word(first), Token::Word(_) | Token::Remark(_) | Token::Cell(_), ..] => {
            !starts_with_digit(first.trim_start_matches(['t', 'T']))
        }
        [Token::Word(first), Token::Open, ..] => is_server_id(first),
        _ => false,
    };
    if inner.iter().all(closes_its_brackets)
        && (has_label || before_last.iter().any(|line| !line.ends_with(',')))
    {
        lines
            .iter_mut()
            .filter(|line| matches!(line.trim(), "[" | "]"))
            .for_each(|line| *line = "");
    }
}

/// The text after a bullet. In `- / 1`, the dash is an empty log instead.
fn list_item(line: &str) -> Option<&str> {
    let item =
        line.trim_start().strip_prefix(['-', '+'])?.strip_prefix(' ')?.trim_start_matches(' ');
    let has_content =
        item.starts_with(|first: char| first.is_alphanumeric() || "[(".contains(first));
    (has_content || is_blank(item.trim_end())).then_some(item)
}

/// Whether there are several bullets, and no numbers elsewhere, except in a title.
fn is_bulleted_list(lines: &[&str]) -> bool {
    let (items, others): (Vec<&str>, Vec<&str>) =
        lines.iter().partition(|line| list_item(line).is_some());
    items.len() > 1
        && others
            .iter()
            .all(|line| !line.contains(char::is_numeric) || line.trim_end().ends_with(':'))
}

/// Whether a line begins like `- term=4` or `- (crashed)`.
fn is_empty_log_with_state(line: &str) -> bool {
    let row = line.split(['/', ';', '|']).next().unwrap_or(line);
    let Some(item) = list_item(row) else { return false };
    let marked = Variables::new(line, true).extract(row, false);
    means_down(item) || has_only_markers(marked.trim_start_matches([' ', '-']))
}

fn begins_with_label(text: &str) -> bool {
    text.starts_with(|first: char| first.is_alphabetic() || first == '(')
}

/// Removes a line's bullet. Outside a bulleted list, a dash before a term means an empty cell, and is kept.
fn without_bullet(line: &str, is_list: bool) -> &str {
    list_item(line).filter(|item| is_list || begins_with_label(item)).unwrap_or(line)
}

/// Removes a full stop after a log, but not after a label such as `a.` or `S1.`.
fn without_full_stop(line: &str) -> &str {
    let ends_log = |text: &&str| {
        let word = text.rsplit([' ', '\t', ',', ':', '/', ';']).next().unwrap_or_default();
        let is_entry = starts_with_digit(word.trim_start_matches(['t', 'T'])) || word.contains('=');
        (is_entry || is_blank(word) || word.ends_with([']', ')'])) && !word.ends_with('.')
    };
    line.trim_end().strip_suffix(['.', '。']).filter(ends_log).unwrap_or(line)
}
