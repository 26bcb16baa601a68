//! Word wrapping, for the window and for printed text.

use super::glyphs::glyphs;
use super::pen::columns;

/// Wraps `text` after the prefix `margin`, and indents later lines to match. `width` includes the prefix.
pub(crate) fn wrap_beside(margin: &str, text: &str, width: u16) -> Vec<String> {
    let indent = " ".repeat(columns(margin).into());
    let margins = std::iter::once(margin).chain(std::iter::repeat(&*indent));
    let lines = wrap(text, width.saturating_sub(columns(margin)));
    margins.zip(lines).map(|(margin, line)| format!("{margin}{line}")).collect()
}

/// Wraps `text`, and puts `indent` before every line but the first. `width` includes the indent.
pub(crate) fn wrap_hanging(text: &str, width: u16, indent: &str) -> Vec<String> {
    let Some(first) = wrap(text, width).into_iter().next() else { return vec![String::new()] };
    let rest = text.trim_start().strip_prefix(first.trim_start()).unwrap_or_default();
    std::iter::once(first).chain(wrap_beside(indent, rest.trim_start(), width)).collect()
}

/// Wraps text to `width` columns at spaces, or inside a word that is longer than a line. Keeps existing line breaks.
pub fn wrap(text: &str, width: u16) -> Vec<String> {
    let mut lines = Vec::new();
    for line in text.lines() {
        wrap_line(line, width.max(1), &mut lines);
    }
    lines
}

/// Splits a line at its spaces, except within a citation such as `(Fig. 2)`.
fn words(line: &str) -> impl Iterator<Item = &str> {
    let is_in_citation =
        |space: usize| ["(Fig.", "(diss."].iter().any(|it| line[..space].ends_with(it));
    let spaces =
        line.match_indices(' ').map(|(space, _)| space).filter(move |it| !is_in_citation(*it));
    let mut start = 0;
    spaces.chain([line.len()]).map(move |end| &line[std::mem::replace(&mut start, end + 1)..end])
}

fn wrap_line(line: &str, width: u16, lines: &mut Vec<String>) {
    let mut current = String::new();
    let mut current_width = 0_u16;
    for word in words(line) {
        let needs_space = !current.is_empty();
        if needs_space {
            current_width = current_width.saturating_add(1);
        }
        current_width = current_width.saturating_add(columns(word));
        if current_width <= width {
            if needs_space {
                current.push(' ');
            }
            current.push_str(word);
            continue;
        }
        // The word begins a new line, and is split if it does not fit there either.
        if !current.is_empty() {
            lines.push(std::mem::take(&mut current));
        }
        for (glyph, _) in glyphs(word) {
            let is_first_on_line = current.is_empty();
            current.push_str(glyph);
            if columns(&current) > width && !is_first_on_line {
                current.truncate(current.len() - glyph.len());
                lines.push(std::mem::take(&mut current));
                current.push_str(glyph);
            }
        }
        current_width = columns(&current);
    }
    lines.push(current);
}
