//! Normalisation of pasted text. Word processors, chats, web pages and input methods alter spaces, quotes, dashes and
//! symbols, and lines get copied with their prompts. This restores the intended text wherever that is unambiguous.
//!
//! Characters are replaced one for one, so columns stay correct; only invisible ones are removed. The contents of strings
//! and comments are kept.

use crate::raft::text::{from_full_width, is_unseen};
use std::borrow::Cow;
use std::str::Chars;

/// Prefixes of copied lines: a shell prompt, an email quote, the window's prompt.
const LINE_PREFIXES: [&str; 3] = ["$ ", "> ", ":"];

pub(super) fn normalize(text: &str) -> String {
    let mut output = String::with_capacity(text.len());
    for line in with_lf_line_ends(text).split_inclusive('\n') {
        let unindented = line.trim_start_matches([' ', '\t']);
        if is_code_fence(unindented) {
            // Turn it into a comment.
            output.push('#');
        }
        let content = strip_line_prefix(unindented);
        // The indentation and the prefix become spaces; both are ASCII.
        output.extend(std::iter::repeat_n(' ', line.len() - content.len()));
        push_normalized(&mut output, content);
    }
    output
}

/// Replaces each CR that ends a line by itself with LF. A CR in a string is part of the string.
pub fn with_lf_line_ends(text: &str) -> Cow<'_, str> {
    #[derive(Clone, Copy)]
    enum ScanState {
        Code,
        String { is_curly: bool },
        Escape { is_curly: bool },
        Comment,
    }
    if !text.contains('\r') {
        return Cow::Borrowed(text);
    }
    let mut output = String::with_capacity(text.len());
    let mut state = ScanState::Code;
    for (offset, mut c) in text.char_indices() {
        let rest = &text[offset..];
        if c == '\r'
            && !rest.starts_with("\r\n")
            && matches!(state, ScanState::Code | ScanState::Comment)
        {
            c = '\n';
        }
        state = match (state, c) {
            (_, '\n') | (ScanState::String { .. }, '"') => ScanState::Code,
            (ScanState::String { is_curly: true }, _) if is_quote(c) => ScanState::Code,
            (ScanState::Code, _) if is_quote(c) => ScanState::String { is_curly: c != '"' },
            (ScanState::String { is_curly }, '\\') => ScanState::Escape { is_curly },
            (ScanState::Escape { is_curly }, _) => ScanState::String { is_curly },
            // In a session file, `#< ` precedes a line of the embedded play. That line can contain strings, so treat it
            // as code.
            (ScanState::Code, '#') if !rest.starts_with("#< ") => ScanState::Comment,
            _ => state,
        };
        output.push(c);
    }
    Cow::Owned(output)
}

/// Whether the line is a Markdown code fence, with or without a language name.
fn is_code_fence(line: &str) -> bool {
    line.strip_prefix("```")
        .is_some_and(|language| language.trim_end().chars().all(char::is_alphanumeric))
}

fn strip_line_prefix(line: &str) -> &str {
    LINE_PREFIXES.iter().find_map(|prefix| line.strip_prefix(prefix)).unwrap_or(line)
}

fn push_normalized(output: &mut String, line: &str) {
    let mut chars = line.chars();
    while let Some(c) = chars.next() {
        match to_ascii(c) {
            '#' => {
                output.push('#');
                output.push_str(chars.as_str());
                return;
            }
            _ if is_unseen(c) => {}
            '"' => push_string(output, c, &mut chars),
            ascii => output.push(ascii),
        }
    }
}

/// Copies a string whose opening quote was just read, and makes its quotes straight.
fn push_string(output: &mut String, opening_quote: char, chars: &mut Chars<'_>) {
    output.push('"');
    while let Some(c) = chars.next() {
        // A straight quote closes any string; a curly one closes only a string that a curly one opened.
        if c == '"' || (is_quote(c) && opening_quote != '"') {
            output.push('"');
            return;
        }
        output.push(c);
        if c == '\\'
            && let Some(escaped) = chars.next()
        {
            output.push(if is_quote(escaped) { '"' } else { escaped });
        }
    }
}

fn is_quote(c: char) -> bool {
    to_ascii(c) == '"'
}

/// Maps a character to its ASCII equivalent. Commas and backticks count as spaces.
fn to_ascii(c: char) -> char {
    match c {
        ',' | '`' | '、' => ' ',
        '\0'..='~' => c,
        '‐'..='―' | '−' => '-',
        '“'..='‟' => '"',
        _ if c.is_whitespace() => ' ',
        _ => from_full_width(c).map_or(c, to_ascii),
    }
}
