//! The side column: the servers' key-value stores, and their variables.

mod lookalikes;
mod pane;
mod positions;
mod summary;
mod table;
mod variables;

use crate::support::look::{FOCUS_RULE, PLAIN_RULE};
use crate::support::window::TestWindow;
use granary::tui::state::Pane;

/// A pane's heading without its lines, and then its rows. Runs of spaces are collapsed, and blank rows are left out.
#[track_caller]
fn pane_lines(window: &mut TestWindow, pane: Pane) -> Vec<String> {
    let area = window.layout().place(pane).map(|place| place.area);
    let area = area.unwrap_or_else(|| panic!("no {pane:?} on:\n{}", window.shown()));
    let frame = window.frame();
    let lines = area.rows().map(|row| {
        let line: String = row.positions().map(|it| frame[it].symbol()).collect();
        line.replace([PLAIN_RULE, FOCUS_RULE], " ").split_whitespace().collect::<Vec<_>>().join(" ")
    });
    lines.filter(|line| !line.is_empty()).collect()
}

/// What is below a pane's heading, as one line.
#[track_caller]
pub(super) fn pane_text(window: &mut TestWindow, pane: Pane) -> String {
    pane_lines(window, pane)[1..].join(" ")
}

/// The Store pane's heading and table, without the clients below it.
#[track_caller]
fn store_lines(window: &mut TestWindow) -> Vec<String> {
    let lines = pane_lines(window, Pane::Store).into_iter();
    lines.take_while(|line| !line.starts_with("Clients")).collect()
}
