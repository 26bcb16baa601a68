//! The Network pane of a test window, as lines and as cards.

use crate::support::card_reader::{Card, cards_in};
use crate::support::window::TestWindow;
use granary::tui::state::Pane;
use granary::tui::toolkit::theme::{Palette, Theme};

/// The lines of the Network pane.
pub fn network_lines(window: &mut TestWindow) -> Vec<String> {
    let area = window.layout().inner(Pane::Network);
    let frame = window.frame();
    area.rows().map(|row| row.positions().map(|cell| frame[cell].symbol()).collect()).collect()
}

/// The cards of a window, in server order. This switches its colours off.
pub fn cards(window: &mut TestWindow) -> Vec<Card> {
    let theme = &mut window.app.preferences.theme;
    *theme = Theme::new(Palette::Never, theme.is_ascii());
    let lines = network_lines(window);
    let rows: Vec<Vec<char>> = lines.iter().map(|line| line.chars().collect()).collect();
    let count = window.view().node_count();
    cards_in(&rows, count).unwrap_or_else(|| panic!("a card is missing:\n{}", lines.join("\n")))
}
