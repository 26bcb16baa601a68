//! Replaces the characters that slides, PDFs and spreadsheets use with plain ones. Line numbers are preserved.

use super::tokens::is_number;
use crate::raft::text::{from_full_width, is_unseen, unify_line_ends};

pub(super) fn plain(text: &str) -> String {
    let mut text = without_line_prefix(&normalized(text));
    join_pairs(&mut text, ',');
    if text.trim().contains('\n') {
        join_pairs(&mut text, '/');
    }
    text
}

fn normalized(text: &str) -> String {
    let text = unify_line_ends(text).replace("```", "# ").replace("'s log", " log");
    let text = text.replace("n/a", "-").replace("N/A", "-");
    let mut plain = String::new();
    let mut is_in_angles = false;
    for (position, character) in text.char_indices() {
        let is_before_digit = text.as_bytes().get(position + 1).is_some_and(u8::is_ascii_digit);
        let is_after_digit = text[..position].ends_with(|last: char| last.is_ascii_digit());
        match character {
            '\n' | '\t' => plain.push(character),
            '–' | '—' | '−' | '─' | '∅' => plain.push('-'),
            '│' => plain.push('\t'),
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
            '*' if is_after_digit && is_before_digit => plain.push('*'),
            '、' => plain.push(','),
            '。' => plain.push('.'),
            '←' => plain.push_str("<-"),
            '→' => plain.push_str("->"),
            // `1₂` is not 12, so that subscript stays and is refused.
            '₀'..='₉' if !is_after_digit => {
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

/// Rewrites `1,1 1,2` as `1:1 1:2` if `separator` is a comma. Does so everywhere if any log consists only of such pairs.
fn join_pairs(text: &mut String, separator: char) {
    let is_pair = |word: &&str| {
        word.split_once(separator).is_some_and(|(left, right)| is_number(left) && is_number(right))
    };
    let has_only_pairs = |log: &str| {
        let numbers: Vec<_> =
            log.split_whitespace().filter(|word| word.starts_with(char::is_numeric)).collect();
        numbers.len() > 1 && numbers.iter().all(is_pair)
    };
    let ends_log = |character| character != separator && "\n/|;:[]{}()".contains(character);
    if text.split(ends_log).any(has_only_pairs) {
        *text = text.replace(separator, ":");
    }
}
