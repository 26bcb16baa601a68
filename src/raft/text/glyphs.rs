//! Splits escaped text into glyphs. A glyph is a single character, or an emoji sequence that a terminal draws as one.
//!
//! The window and every printed table measure text here, so that both agree with the terminal.

use super::visible;
use unicode_segmentation::UnicodeSegmentation;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// The length of the longest emoji, a kiss with two skin tones.
const EMOJI_BYTES_MAX: usize = 35;
const EMOJI_WIDTH: usize = 2;

/// Vowel signs and other characters that take a column of their own, as the C library's `wcwidth` says, and with it tmux
/// and most terminals. `unicode-width` gives them none, because they belong to the grapheme of a letter.
const SPACING_SIGNS: &str = "\u{605}\u{70f}\u{890}\u{891}\u{8e2}\u{9be}\u{9d7}\u{b3e}\u{b57}\u{bbe}\u{bd7}\u{cc0}\
    \u{cc2}\u{cc7}\u{cc8}\u{cca}\u{ccb}\u{cd5}\u{cd6}\u{d3e}\u{d4e}\u{d57}\u{dcf}\u{ddf}\u{1715}\u{1734}\u{1b35}\
    \u{1b3b}\u{1b3d}\u{1b43}\u{1b44}\u{1baa}\u{1bf2}\u{1bf3}\u{a8fa}\u{a953}\u{a9c0}\u{111c0}\u{111c2}\u{111c3}\
    \u{11235}\u{1133e}\u{1134d}\u{11357}\u{114b0}\u{114bd}\u{115af}\u{116b6}\u{11930}\u{1193d}\u{1193f}\u{11941}\
    \u{11a84}\u{11a85}\u{11a86}\u{11a87}\u{11a88}\u{11a89}\u{11d46}\u{11f02}\u{11f41}";

/// The display width of a text after escaping.
pub(crate) fn width(text: &str) -> usize {
    glyphs(&visible(text)).map(|(_, width)| width).sum()
}

/// Each glyph of a text, with its width in columns.
pub(crate) fn glyphs(mut text: &str) -> impl Iterator<Item = (&str, usize)> {
    std::iter::from_fn(move || {
        let first = text.chars().next()?;
        let (glyph, width) = match emoji_sequence(text) {
            Some(emoji) => (emoji, EMOJI_WIDTH),
            None => (&text[..first.len_utf8()], char_width(first)),
        };
        text = &text[glyph.len()..];
        Some((glyph, width))
    })
}

/// Returns the multi-character emoji at the start of `text`, if there is one.
pub(crate) fn emoji_sequence(text: &str) -> Option<&str> {
    // Segmenting is slow, and the second character rules out nearly all text.
    let may_be_emoji = match text.chars().nth(1)? {
        // Some scripts use the zero-width joiner between letters too. Their letters lie below U+2000.
        '\u{200d}' => text.starts_with(|first| first > '\u{2000}'),
        // The emoji selector, the letters of flags, skin tones, and tags.
        second => matches!(
            second,
            '\u{fe0f}' | '\u{1f1e6}'..='\u{1f1ff}' | '\u{1f3fb}'..='\u{1f3ff}' | '\u{e0020}'..='\u{e007f}'
        ),
    };
    if !may_be_emoji {
        return None;
    }
    // Without a bound, a long chain of joined emoji would be read again for each of them.
    let end = text.char_indices().nth(EMOJI_BYTES_MAX).map_or(text.len(), |(end, _)| end);
    let grapheme = text[..end].graphemes(true).next()?;
    (grapheme.len() <= EMOJI_BYTES_MAX && grapheme.width() == EMOJI_WIDTH).then_some(grapheme)
}

/// The display width of a character by itself.
pub(crate) fn char_width(character: char) -> usize {
    match character {
        // `unicode-width` measures the two Khmer signs as the letters that they stand for.
        ' '..='~' | '\u{17a4}' | '\u{17d8}' => 1,
        _ => match character.width() {
            Some(0) if SPACING_SIGNS.contains(character) => 1,
            width => width.unwrap_or(1),
        },
    }
}
