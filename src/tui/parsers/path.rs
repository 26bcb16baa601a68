//! File names as people type them, or as a terminal inserts them when a file is dropped on it.

use std::path::is_separator;

/// Removes the quotes and escapes that a shell would remove. Unquoted spaces are kept.
///
/// A quote that follows an ordinary character is part of the name, as in `Ada's run`.
pub(crate) fn unquote(typed: &str) -> String {
    let mut path = String::new();
    let mut rest = typed.trim();
    let mut may_open_quote = true;
    loop {
        if may_open_quote && let Some((quoted, after)) = split_quoted(rest) {
            path.push_str(quoted);
            rest = after;
        }
        let mut characters = rest.chars();
        let Some(character) = characters.next() else { return path };
        let is_escape = character == '\\'
            && !is_separator(character)
            && characters.as_str().starts_with(|next: char| !next.is_alphanumeric());
        path.extend(if is_escape { characters.next() } else { Some(character) });
        may_open_quote = is_escape || is_separator(character);
        rest = characters.as_str();
    }
}

/// Splits off the quoted text at the start. A quote closes it only at the end of `text`, or before `/`, `\` or `.`.
fn split_quoted(text: &str) -> Option<(&str, &str)> {
    let quote = text.chars().next().filter(|first| matches!(first, '"' | '\''))?;
    let text = &text[1..];
    let mut splits = text.match_indices(quote).map(|(end, _)| (&text[..end], &text[end + 1..]));
    splits.find(|(_, after)| after.is_empty() || after.starts_with(['/', '\\', '.']))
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

/// Whether Windows treats this path as a device, like `con.play`. Neither the folder nor the extensions matter.
pub(crate) fn is_windows_device(path: &str) -> bool {
    let name = path.rsplit(is_separator).next().unwrap_or_default();
    let stem = name.split('.').next().unwrap_or_default().trim_end().to_ascii_lowercase();
    let is_port_number = |last: char| last.is_ascii_digit() || "¹²³".contains(last);
    matches!(stem.as_str(), "con" | "prn" | "aux" | "nul" | "conin$" | "conout$")
        || matches!(stem.strip_suffix(is_port_number), Some("com" | "lpt"))
}
