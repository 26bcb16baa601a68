//! Measures the glyphs in the cells of a frame.

pub(crate) use crate::raft::text::glyphs::{char_width, emoji_sequence, glyphs, width};

/// Whether a narrow cell's symbol is from a script whose letters and signs terminals measure in different ways, as they do
/// for those of South Asia. The ranges leave out the European scripts, and the symbols that the window is drawn with.
pub(super) fn has_disputed_width(symbol: &str) -> bool {
    let is_disputed = |character| matches!(character, '\u{600}'..'\u{1e00}' | '\u{2c00}'..);
    symbol.len() > 1 && symbol.contains(is_disputed) && symbol_width(symbol) == 1
}

/// The width of a cell's symbol. Combining marks add nothing.
pub(super) fn symbol_width(symbol: &str) -> usize {
    if symbol.len() == 1 { 1 } else { glyphs(symbol).next().map_or(1, |(_, width)| width.max(1)) }
}
