//! Extreme terminal sizes, with every pane in front: no panic, no drawing outside the screen, and a notice if it is too
//! small.

use crate::support::loops::LoopGuard;
use crate::support::window::TestWindow;
use crate::support::window::scenarios::VIEWS;
use granary::tui::screen::draw::draw;
use granary::tui::screen::panes::PANES;
use granary::tui::state::Pane;
use granary::tui::state::layout::{SIZE_MAX, SIZE_MIN};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::collections::BTreeSet;

/// Fills the buffer outside the screen.
const OUTSIDE: &str = "\u{2592}";

fn sizes() -> Vec<(u16, u16)> {
    let small = (0..=12).flat_map(|width| (0..=12).map(move |height| (width, height)));
    let named = [
        (1, 500),
        (500, 1),
        (79, 23),
        (80, 24),
        (250, 70),
        (1000, 1000),
        (65_535, 1),
        (1, 65_535),
        (65_535, 65_535),
        (39, 12),
        (40, 11),
        (40, 12),
        (60, 20),
        (120, 40),
    ];
    small.chain(named).collect()
}

/// Draws into a buffer larger than the screen, checks that the margin is untouched, and returns the screen's text.
fn shown(window: &mut TestWindow, (width, height): (u16, u16)) -> String {
    window.size = (width, height);
    let layout = window.layout();
    let inside = layout.area;
    assert_eq!((inside.width, inside.height), (width.min(SIZE_MAX.0), height.min(SIZE_MAX.1)));
    let mut buffer = Buffer::empty(Rect::new(0, 0, inside.width + 3, inside.height + 2));
    for cell in &mut buffer.content {
        cell.set_symbol(OUTSIDE);
    }
    for row in 0..inside.height {
        for column in 0..inside.width {
            buffer[(column, row)].reset();
        }
    }
    draw(&window.app.view(), &layout, &mut buffer);
    let mut text = String::new();
    for row in 0..buffer.area.height {
        for column in 0..buffer.area.width {
            let symbol = buffer[(column, row)].symbol();
            let is_inside = column < inside.width && row < inside.height;
            assert_eq!(is_inside, symbol != OUTSIDE, "{width}x{height}: cell {column},{row}");
            text.push_str(if is_inside { symbol } else { "" });
        }
        text.push('\n');
    }
    text
}

/// A run with something in every pane.
fn busy() -> TestWindow {
    let mut window = TestWindow::of(5);
    window.line("set delay 1..6; load 1; tick 40; partition s1 s2 | s3 s4 s5; tick 9; crash s3");
    window
}

#[test]
fn every_pane_stays_inside_the_screen_at_every_size() {
    let mut window = busy();
    for size in sizes() {
        for row in PANES.iter().filter(|row| row.pane.can_have_focus()) {
            window.app.ui.selection.focus_pane(row.pane);
            shown(&mut window, size);
        }
    }
}

#[test]
fn every_view_stays_inside_the_screen_at_every_size_with_each_focus() {
    for keys in VIEWS {
        let mut window = busy().sized(200, 60);
        window.keys(keys);
        assert!(!window.app.ui.prompt.is_open(), "`{keys}` was refused:\n{}", window.shown());
        let mut focused = BTreeSet::new();
        let mut guard = LoopGuard::new("the focus to return");
        while focused.insert(window.app.focus_words()) {
            guard.count();
            // A small screen may move the focus, so each size starts from a copy.
            for size in sizes() {
                shown(&mut TestWindow { app: window.app.clone(), size }, size);
            }
            window.keys("Tab");
        }
    }
}

#[test]
fn every_overlay_and_the_prompt_are_drawn_at_every_size() {
    for keys in ["?", "Enter", "B", "S", "!", "w", ":", ": crash s9 Enter", "f", "p", "c"] {
        let mut window = busy();
        window.keys(keys);
        for size in sizes() {
            shown(&mut window, size);
        }
    }
    let mut window = TestWindow::shipped("figure-8");
    assert_eq!(window.app.ui.top_pane(), Some(Pane::Text));
    for size in sizes() {
        shown(&mut window, size);
    }
}

#[test]
fn a_screen_that_is_too_small_shows_the_minimum_size() {
    let mut window = busy();
    for size in sizes() {
        let text = shown(&mut window, size);
        let fits = size.0 >= SIZE_MIN.0 && size.1 >= SIZE_MIN.1;
        assert_eq!(text.contains(" s4 ") || text.contains("s4"), fits, "{size:?}:\n{text}");
        if !fits && size.0 >= 5 && size.1 > 0 {
            assert!(text.contains("40x12"), "{size:?}:\n{text}");
        }
    }
}
