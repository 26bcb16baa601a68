//! Logo: the program's name in block letters, three rows high, with two pixels per cell.

use super::pen::Pen;
use super::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// Height of the logo in rows.
pub(crate) const HEIGHT: u16 = 3;

/// `granary` in six rows of pixels. `|` separates the letters.
const PIXELS: [&str; 6] = [
    "   |  |   |   |   |  |   ",
    " ##|##| ##|## | ##|##|# #",
    "# #|# |# #|# #|# #|# |# #",
    " ##|# |# #|# #|# #|# | ##",
    "  #|# | ##|# #| ##|# |  #",
    "## |  |   |   |   |  |## ",
];

/// Draws the logo at the top of an area.
pub(crate) fn draw_name(style: Style, theme: &Theme, area: Rect, buffer: &mut Buffer) {
    for (row, pixel_rows) in (0..HEIGHT).zip(PIXELS.chunks(2)) {
        let mut pen = Pen::on(buffer, area, row, theme);
        for (upper, lower) in pixel_rows[0].chars().zip(pixel_rows[1].chars()) {
            let block = match (upper, lower) {
                ('#', '#') => '█',
                ('#', _) => '▀',
                (_, '#') => '▄',
                _ => ' ',
            };
            pen.symbol(block, style);
        }
    }
}
