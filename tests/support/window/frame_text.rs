//! Frame buffers, and their conversion to text.

use crate::support::look::{FOCUS_RULE, PLAIN_RULE};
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

/// The lines of the Now pane below its heading. The last one has the keys. Empty if the frame has no such pane.
pub fn now_lines(buffer: &Buffer) -> Vec<String> {
    let shown = text(buffer);
    let mut rows = shown.lines();
    let Some((before, after)) = rows.find_map(|row| row.split_once("─ Now ─")) else {
        return Vec::new();
    };
    let width =
        "─ Now ─".chars().chain(after.chars()).take_while(|it| !"┬┤┼".contains(*it)).count();
    let lines =
        rows.map(|row| row.chars().skip(before.chars().count()).take(width).collect::<String>());
    lines
        .take_while(|line| !line.starts_with([PLAIN_RULE, FOCUS_RULE]))
        .map(|it| it.trim().to_owned())
        .collect()
}
