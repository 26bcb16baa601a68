//! Conversions for text that comes from other programs and from input methods.

/// The characters that end a line in text from editors, slides and spreadsheets.
pub(crate) const LINE_ENDS: [char; 5] = ['\n', '\r', '\u{b}', '\u{c}', '\u{2028}'];

/// The distance from an ASCII character to its full-width form.
const FULL_WIDTH_OFFSET: u32 = 0xfee0;

/// Replaces CRLF and each of the [`LINE_ENDS`] with LF.
pub(crate) fn unify_line_ends(text: &str) -> String {
    text.replace("\r\n", "\n").replace(LINE_ENDS, "\n")
}

/// The ASCII character of a full-width form, such as `?` for `？`. Chinese and Japanese input methods type these.
pub(crate) fn from_full_width(character: char) -> Option<char> {
    match character {
        '！'..='～' => char::from_u32(u32::from(character) - FULL_WIDTH_OFFSET),
        _ => None,
    }
}
