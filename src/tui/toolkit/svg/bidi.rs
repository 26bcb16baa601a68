//! Text in scripts that run from right to left, or whose letters join. The viewer lays these out, given a whole phrase.

use super::xml_text;

const LEFT_TO_RIGHT_MARK: &str = "&#x200e;";
const LEFT_TO_RIGHT_ISOLATE: &str = "&#x2066;";
const RIGHT_TO_LEFT_ISOLATE: &str = "&#x2067;";
const END_OF_ISOLATE: &str = "&#x2069;";

fn is_right_to_left(letter: char) -> bool {
    matches!(letter, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

/// Whether a letter's place or shape depends on its neighbours. The ranges are the scripts of South and Southeast Asia.
pub(super) fn needs_shaping(letter: char) -> bool {
    is_right_to_left(letter) || matches!(letter, '\u{900}'..='\u{109f}' | '\u{1780}'..='\u{17ff}')
}

/// Splits a word around a command such as `x=5`, or an index such as `#2-4`. These always run from the left. Punctuation
/// belongs to the sentence, and so does a prefix with a hyphen, as in Hebrew.
fn split_notation(word: &str) -> Option<[&str; 3]> {
    const HYPHENS: [char; 2] = ['-', '\u{5be}'];
    const PUNCTUATION: [char; 10] = ['.', ',', ';', ':', '!', '?', ')', '`', '\u{60c}', '\u{61f}'];
    let sign = word.find(['=', '#']).filter(|_| word.contains(char::is_alphanumeric))?;
    let rest = match word.split_once(HYPHENS) {
        Some((prefix, rest)) if prefix.len() < sign && prefix.contains(is_right_to_left) => rest,
        _ => word.trim_start_matches(['(', '`']),
    };
    let notation = rest.trim_end_matches(PUNCTUATION);
    Some([&word[..word.len() - rest.len()], notation, &rest[notation.len()..]])
}

/// Whether a phrase is a sentence in Hebrew or Arabic, which runs from the right. The names of servers and notation occur
/// in any language, so the other words decide.
pub(super) fn runs_from_right(text: &str) -> bool {
    let letters = |text: &str| text.matches(is_right_to_left).count();
    let is_prose = |word: &&str| {
        let is_name = letters(word) == 0 && word.contains(|it: char| it.is_ascii_digit());
        word.contains(char::is_alphabetic) && split_notation(word).is_none() && !is_name
    };
    let prose: Vec<_> = text.split(' ').filter(is_prose).map(|word| letters(word) > 0).collect();
    // The first word breaks a tie.
    let votes = prose.iter().chain(prose.first()).filter(|is_from_right| **is_from_right).count();
    // The words may also be parts of a key or a value that has spaces.
    let letters_in_notation = |word| split_notation(word).map_or(0, |[_, it, _]| letters(it));
    let in_notation: usize = text.split_whitespace().map(letters_in_notation).sum();
    2 * votes > prose.len() + 1 && letters(text) > 2 * in_notation && !is_entry(text)
}

/// Whether a phrase is a log entry or a command, however many words its key or value has.
fn is_entry(text: &str) -> bool {
    let is_term =
        |word: &&str| word.trim_start_matches(['[', '|']).chars().all(|it| it.is_ascii_digit());
    let first = text.split_whitespace().find(|word| !is_term(word)).unwrap_or_default();
    let is_write = split_notation(first).is_some_and(|[_, it, _]| it.contains(is_right_to_left));
    is_write || matches!(first, "set" | "del" | "get" | "read" | "peek")
}

/// Escapes a phrase, and isolates it from its neighbours if it runs from the right. So is any notation within it.
pub(in crate::tui::toolkit) fn xml_phrase(text: &str) -> String {
    if !text.contains(is_right_to_left) || !runs_from_right(text) {
        return xml_commands(text);
    }
    let isolated = |word| match split_notation(word) {
        Some([before, notation, after]) => {
            let [before, after] = [before, after].map(xml_text);
            let notation = xml_commands(notation);
            format!("{before}{LEFT_TO_RIGHT_ISOLATE}{notation}{END_OF_ISOLATE}{after}")
        }
        None => xml_text(word),
    };
    let words: Vec<_> = text.split(' ').map(isolated).collect();
    format!("{RIGHT_TO_LEFT_ISOLATE}{}{END_OF_ISOLATE}", words.join(" "))
}

/// Escapes text that runs from the left, and keeps its commands and indexes in order: without marks, a viewer would draw
/// the `=5` of `KEY=5` to the left of a key in Hebrew or Arabic, and swap two such keys with only a comma between them.
pub(in crate::tui::toolkit) fn xml_commands(text: &str) -> String {
    if !text.contains(is_right_to_left) {
        return xml_text(text);
    }
    let mut marked = String::new();
    let mut follows_right_to_left = false;
    for word in text.split_inclusive(' ') {
        if word.contains('=') && marked.contains('=') {
            marked.push_str(LEFT_TO_RIGHT_MARK);
        }
        for (offset, character) in word.char_indices() {
            let is_within_word = offset > 0 && word[offset..].contains(char::is_alphanumeric);
            let is_separator = character.is_ascii_punctuation() && !is_within_word;
            if matches!(character, '=' | '#') || (follows_right_to_left && is_separator) {
                marked.push_str(LEFT_TO_RIGHT_MARK);
                follows_right_to_left = false;
            } else if character.is_alphabetic() {
                follows_right_to_left = is_right_to_left(character);
            }
            marked.push_str(&xml_text(character.encode_utf8(&mut [0; 4])));
        }
    }
    marked
}
