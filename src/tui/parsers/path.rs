//! File names as people type them, or as a terminal inserts them when a file is dropped on it.

use std::path::is_separator;

/// Removes the quotes and escapes that a shell would remove. Spaces need neither.
pub(crate) fn unquote(typed: &str) -> String {
    let typed = typed.trim();
    for quote in ['"', '\''] {
        if let Some(path) = typed.strip_prefix(quote).and_then(|rest| rest.strip_suffix(quote)) {
            return path.replace(r"'\''", "'");
        }
    }
    let mut path = String::new();
    let mut characters = typed.chars().peekable();
    while let Some(character) = characters.next() {
        let is_escape = character == '\\' && !is_separator(character);
        let escaped = characters.next_if(|next| is_escape && !next.is_alphanumeric());
        path.push(escaped.unwrap_or(character));
    }
    path
}

/// Replaces a leading `~` or `$HOME` with the home folder, if that is known.
pub(crate) fn expand_home(path: &str, home: Option<&str>) -> String {
    let rest = ["~", "$HOME", "${HOME}"].into_iter().find_map(|prefix| path.strip_prefix(prefix));
    match (home, rest) {
        (Some(home), Some("")) => format!("{home}/"),
        (Some(home), Some(rest)) if rest.starts_with(is_separator) => format!("{home}{rest}"),
        _ => path.to_owned(),
    }
}
