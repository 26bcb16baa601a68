//! The presenter view and the lecture.

mod clutter;
mod lecture;
mod repair;
mod view;

use crate::support::window::TestWindow;
use granary::tui::state::Pane;

const SIZES: [(u16, u16); 3] = [(80, 24), (120, 30), (200, 50)];

/// Only the ordinary window has this in its key bar.
const HELP_KEY: &str = "? help";

/// Each number of servers, with each size of the window.
fn cases() -> impl Iterator<Item = (u64, (u16, u16))> {
    (3..=9).flat_map(|servers| SIZES.map(|size| (servers, size)))
}

/// The words that follow a key in the Store pane.
#[track_caller]
fn stored_values(window: &mut TestWindow, key: &str) -> Vec<String> {
    let (area, frame) = (window.layout().inner(Pane::Store), window.frame());
    let line = area.rows().find_map(|row| {
        let line: String = row.positions().map(|cell| frame[cell].symbol()).collect();
        Some(line.trim_start().strip_prefix(&format!("{key} "))?.to_owned())
    });
    let line = line.unwrap_or_else(|| panic!("no key `{key}` on:\n{}", window.shown()));
    line.split_whitespace().map(str::to_owned).collect()
}
