//! The help's pages of keys and symbols, and the key that opens them.

use crate::support::window::TestWindow;
use granary::tui::features::help::key_list::{HelpLine, help};
use granary::tui::features::help::legend::SIGNS;
use granary::tui::toolkit::theme::{Palette, Theme};
use std::collections::BTreeSet;

#[test]
fn the_help_opens_with_one_page_of_the_most_important_keys() {
    for (width, height) in [(80, 24), (120, 30), (200, 60)] {
        let mut window = TestWindow::of(5).sized(width, height);
        let shown = window.keys("?").misses("…").misses("more: Down").shown();
        for key in "space s e b u 1-9 x r t < A c K p i H w L PgDn I W q".split(' ') {
            assert_eq!(shown.matches(&format!(" {key}  ")).count(), 1, "{key}:\n{shown}");
        }
        window.click_on("list the lessons").keys("Enter").sees("Lessons and plays");
    }
    TestWindow::of(5).sized(40, 12).keys("?").sees("more: Down").hold("Down", 30, 500).sees("quit");
}

#[test]
fn one_key_of_the_help_lists_all_keys_and_none_is_cut() {
    let mut window = TestWindow::of(5).sized(120, 30);
    window.keys("?").misses("redo").keys("*").sees("redo").sees(" more: Down");
    for _ in 0..8 {
        // The legend explains the ellipsis, but no line ends in one.
        let shown = window.shown();
        assert!(!shown.lines().any(|line| line.trim_end().ends_with('…')), "{shown}");
        window.misses("these keys wait").keys("PgDn");
    }
    window.misses("more: Down").keys("Esc").sees("Network and clients");
    window.keys("* quorum").sees("More than half").keys("Esc").misses("Help");
}

#[test]
fn the_help_explains_symbols_and_marks_active_keys() {
    let mut window = TestWindow::of(5);
    window.keys("? no-op").sees("an entry without a command");
    let view = window.app.view().without_overlays();
    let rows = help(&view);
    let is_active = |words: &str| {
        let active = rows.iter().find_map(|row| match &row.line {
            HelpLine::Key { about, active, .. } if about.contains(words) => Some(*active),
            _ => None,
        });
        active.unwrap_or_else(|| panic!("no key is described as `{words}`"))
    };
    assert!(!is_active("choose this answer") && !is_active("close the alarm"));
    assert!(is_active("advance the clock by one"));
}

#[test]
fn the_help_shows_symbols_in_ascii_when_the_screen_does() {
    let mut window = TestWindow::of(5);
    window.app.preferences.theme = Theme::new(Palette::Never, true);
    window.keys("? wire").sees("on a wire");
    assert!(window.shown().is_ascii(), "{}", window.shown());
    window.keys("Ctrl-U Tab").sees("> <  a message");
    assert!(window.shown().is_ascii(), "{}", window.shown());
    window.keys("Esc Esc ? learner").sees("n ");
    assert!(window.shown().is_ascii(), "{}", window.shown());
}

#[test]
fn the_legend_has_at_most_twenty_lines_that_are_aligned_and_whole() {
    assert!(SIGNS.len() <= 20, "the legend has {} lines", SIGNS.len());
    let mut window = TestWindow::of(5).sized(80, 40);
    window.keys("? Tab");
    let columns = SIGNS.iter().map(|(_, meaning, _)| window.position_of(meaning).0);
    assert_eq!(columns.collect::<BTreeSet<_>>().len(), 1, "{}", window.shown());
}

#[test]
fn the_key_list_says_that_the_arrows_turn_pages() {
    TestWindow::of(3).keys("? next").sees("next page (also Right)");
    TestWindow::of(3).keys("? before").sees("page before (also Left)");
}

#[test]
fn the_footer_names_the_help_key_at_every_size() {
    for size in [(60, 20), (80, 24), (120, 40), (200, 60)] {
        let mut window = TestWindow::of(5).sized(size.0, size.1);
        window.keys("t s");
        let last = window.shown().lines().last().map(str::to_owned);
        let last = last.expect("a screen has a last line");
        assert!(last.contains("? help"), "{size:?}: {last}");
    }
}

#[test]
fn the_help_explains_the_symbols_on_the_screen() {
    let mut window = TestWindow::of(5);
    window.keys("? m26").sees("the 26th message");
    window.keys("Ctrl-U conflict").sees("a conflict: a different entry");
}
