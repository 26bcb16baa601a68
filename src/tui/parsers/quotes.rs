//! Quoted text in a typed line. A quote opens only at the start of a word or a value, so `O'Brien` needs no escape.

const QUOTES: [(char, char); 4] = [('"', '"'), ('\'', '\''), ('“', '”'), ('‘', '’')];

pub(super) fn starts_with_quote(text: &str) -> bool {
    QUOTES.iter().any(|(opening, _)| text.starts_with(*opening))
}

/// Splits off the quoted text at the start, and removes its quotes. `None` if there is none, or if it is not closed.
///
/// Straight double quotes have the escapes of the play language. Any other backslash is an ordinary character.
pub(super) fn split_quoted(text: &str) -> Option<(String, &str)> {
    let (opening, closing) = QUOTES.into_iter().find(|(opening, _)| text.starts_with(*opening))?;
    let mut characters = text[opening.len_utf8()..].chars();
    let mut content = String::new();
    loop {
        match characters.next()? {
            character if character == closing => return Some((content, characters.as_str())),
            '\\' if opening == '"' && characters.as_str().starts_with(['"', '\\', '$']) => {
                content.extend(characters.next());
            }
            character => content.push(character),
        }
    }
}

/// Splits a line at the separators that are outside quotes. The parts are trimmed, and empty ones are left out.
pub(crate) fn split_unquoted<'a>(line: &'a str, separator: &str) -> Vec<&'a str> {
    let mut parts = Vec::new();
    let mut part = line;
    let mut rest = line;
    let mut is_word_start = true;
    while let Some(character) = rest.chars().next() {
        if is_word_start && starts_with_quote(rest) {
            rest = split_quoted(rest).map_or("", |(_, after)| after);
            is_word_start = false;
            continue;
        }
        if let Some(after) = rest.strip_prefix(separator) {
            parts.push(part[..part.len() - rest.len()].trim());
            part = after;
            rest = after;
            is_word_start = true;
        } else {
            rest = &rest[character.len_utf8()..];
            is_word_start = character.is_whitespace() || character == '=';
        }
    }
    parts.push(part.trim());
    parts.retain(|part| !part.is_empty());
    parts
}
