//! Frame buffers, and their conversion to text.

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;

/// The same as [`Buffer::empty`], which is slower because it clones each cell.
pub fn blank(area: Rect) -> Buffer {
    Buffer { area, content: (0..area.area()).map(|_| Cell::EMPTY).collect() }
}

/// The text of a frame, one line per row, without trailing spaces.
pub fn text(buffer: &Buffer) -> String {
    let mut out = String::new();
    let width = usize::from(buffer.area.width);
    for row in 0..usize::from(buffer.area.height) {
        let line: String =
            buffer.content[row * width..][..width].iter().map(Cell::symbol).collect();
        out.push_str(line.trim_end());
        out.push('\n');
    }
    out
}
