//! The texts of drawn panes and of placed rows, and the numbers that can be read from them.

use granary::ids::NodeId;
use granary::tui::toolkit::picture::placed::{Part, Placed};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

pub fn numbers(text: &str) -> Vec<u64> {
    text.split(|sign: char| !sign.is_ascii_digit()).filter_map(|word| word.parse().ok()).collect()
}

/// The numbers after the first occurrence of `words`.
pub fn numbers_after(text: &str, words: &str) -> Option<Vec<u64>> {
    text.split_once(words).map(|(_, rest)| numbers(rest))
}

/// The lines in an area of a frame, without their margins.
pub fn lines_in(frame: &Buffer, area: Rect) -> Vec<String> {
    let line = |row: Rect| row.positions().map(|cell| frame[cell].symbol()).collect::<String>();
    area.rows().map(|row| line(row).trim().to_owned()).collect()
}

/// The text of one part. Labels that stand apart are on separate lines.
pub fn text_of(placed: &Placed, part: Part) -> String {
    let mut text = String::new();
    let mut end = None;
    for label in placed.labels.iter().filter(|label| label.part == part) {
        if end.is_some_and(|end| end != (label.area.x, label.area.y)) {
            text.push('\n');
        }
        text.push_str(&label.text);
        end = Some((label.area.right(), label.area.y));
    }
    text
}

pub fn remarks_on(rows: &Placed, server: u64) -> String {
    text_of(rows, Part::Remark(NodeId(server)))
}
