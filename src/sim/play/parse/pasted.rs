//! Word processors, chats, web pages and other keyboards change blanks, quotes, dashes and signs, and lines are copied
//! with what stands before them. This makes of such a text what was typed, wherever it can mean nothing else.
//!
//! A character for a character, so that columns stay true; only what is not seen goes. Strings and comments are kept.

use crate::text::is_unseen;

/// What stands before a copied line: the sign of a shell, of a quoted mail, of the window's prompt.
const SIGNS: [&str; 3] = ["$ ", "> ", ":"];

pub(super) fn as_typed(text: &str) -> String {
    let mut typed = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        let begun = line.trim_start_matches([' ', '\t']);
        // The edge of a block of code, with the name of its language, is a comment.
        let language = begun.strip_prefix("```").map(str::trim_end);
        if language.is_some_and(|name| name.chars().all(char::is_alphanumeric)) {
            typed.push('#');
        }
        let sign = SIGNS.iter().find(|sign| begun.starts_with(**sign)).map_or(0, |sign| sign.len());
        let (before, line) = line.split_at(line.len() - begun.len() + sign);
        typed.extend(before.chars().map(|_| ' '));
        append(&mut typed, line);
    }
    typed
}

fn append(typed: &mut String, line: &str) {
    let mut letters = line.chars();
    let mut quote = None;
    while let Some(letter) = letters.next() {
        let plain = ascii(letter);
        match quote {
            None if plain == '#' => {
                typed.push(plain);
                return typed.push_str(letters.as_str());
            }
            None if is_unseen(letter) => {}
            None => {
                typed.push(plain);
                quote = (plain == '"').then_some(letter);
            }
            Some(_) if letter == '\\' => {
                typed.push(letter);
                let escaped = letters.next();
                typed.extend(escaped.map(|letter| if ascii(letter) == '"' { '"' } else { letter }));
            }
            // A straight quote ends what any began; others come in pairs.
            Some(begun) if letter == '"' || plain == '"' && begun != '"' => {
                typed.push('"');
                quote = None;
            }
            Some(_) => typed.push(letter),
        }
    }
}

/// A character as the language has it. Commas and backticks separate nothing that a blank does not; keyboards for
/// Chinese and Japanese have a wide character for each plain one.
fn ascii(letter: char) -> char {
    match letter {
        ',' | '`' | '、' => ' ',
        '\0'..='~' => letter,
        '‐'..='―' | '−' => '-',
        '“'..='‟' => '"',
        '！'..='～' => char::from_u32(u32::from(letter) - 0xfee0).map_or(letter, ascii),
        _ if letter.is_whitespace() => ' ',
        _ => letter,
    }
}
