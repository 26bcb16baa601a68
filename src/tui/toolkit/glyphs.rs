//! Splits escaped text into glyphs. A glyph is a single character, or an emoji sequence that a terminal draws as one.

use unicode_segmentation::UnicodeSegmentation;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// The length of the longest emoji, a kiss with two skin tones.
const EMOJI_BYTES_MAX: usize = 35;
const EMOJI_WIDTH: usize = 2;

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
pub(super) fn emoji_sequence(text: &str) -> Option<&str> {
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
pub(super) fn char_width(character: char) -> usize {
    match character {
        ' '..='~' => 1,
        _ => character.width().unwrap_or(1),
    }
}

/// The width of a cell's symbol. Combining marks add nothing.
pub(super) fn symbol_width(symbol: &str) -> usize {
    if symbol.len() == 1 { 1 } else { glyphs(symbol).next().map_or(1, |(_, width)| width.max(1)) }
}
