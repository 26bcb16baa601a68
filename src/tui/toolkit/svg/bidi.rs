//! Text in scripts that run from right to left, or whose letters join. The viewer lays these out, given a whole phrase.

use super::xml_text;

const LEFT_TO_RIGHT_MARK: &str = "&#x200e;";

fn is_right_to_left(letter: char) -> bool {
    matches!(letter, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

/// Whether a letter's place or shape depends on its neighbours. The ranges are the scripts of South and Southeast Asia.
pub(super) fn needs_shaping(letter: char) -> bool {
    is_right_to_left(letter) || matches!(letter, '\u{900}'..='\u{109f}' | '\u{1780}'..='\u{17ff}')
}

/// Escapes a phrase, and marks its direction. A sentence in Hebrew or Arabic runs from the right. Elsewhere, commands and
/// indexes keep their order: without marks, a viewer would draw the `=5` of `KEY=5` to the left of such a key.
pub(in crate::tui::toolkit) fn xml_phrase(text: &str) -> String {
    let xml = xml_text(text);
    let right_to_left_count = text.matches(is_right_to_left).count();
    if right_to_left_count == 0 {
        return xml;
    }
    let latin_count = text.matches(|letter: char| letter.is_ascii_alphabetic()).count();
    if right_to_left_count > latin_count && !text.contains('=') {
        return format!("&#x2067;{xml}&#x2069;");
    }
    let mut marked = String::new();
    for word in xml.split_inclusive(' ') {
        if word.contains('=') && marked.contains('=') {
            marked.push_str(LEFT_TO_RIGHT_MARK);
        }
        for character in word.chars() {
            if matches!(character, '=' | '#') {
                marked.push_str(LEFT_TO_RIGHT_MARK);
            }
            marked.push(character);
        }
    }
    marked
}
