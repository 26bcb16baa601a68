//! Input floods: held keys, unbracketed pastes, resize storms, and every key in every mode. Afterwards the window must
//! still draw a frame and respond to the next key.

use crate::support::window::TestWindow;
use crate::support::window::scenarios::{LESSON, OVERLAYS, all_modes};
use granary::ids::Tick;
use granary::tui::app::bindings::BINDINGS;
use granary::tui::features::prompt::state::LINE_MAX;
use granary::tui::state::{LoopRequest, Mode, Pane};
use granary::tui::toolkit::input::decode::Decoder;
use granary::tui::toolkit::input::{Input, Key, KeyCode};
use std::collections::BTreeSet;

/// One minute at a thousand keys per second.
const HELD_DOWN: usize = 60_000;
/// Half a second at the same rate.
const HELD_SHORTLY: usize = 500;

#[test]
fn a_key_held_for_a_minute_acts_once_per_press() {
    let mut window = TestWindow::of(3);
    for _ in 0..HELD_DOWN {
        window.press(Key::char('s'));
    }
    assert_eq!(window.view().now(), Tick(HELD_DOWN as u64));
    window.sees("s1");
    for key in ['j', 'k', 'l', 'h', '+', '-', 'e', 'b', 'x', 'r', 'H', 'P', 'F', 'm'] {
        for _ in 0..HELD_SHORTLY {
            window.press(Key::char(key));
        }
        window.press(Key::plain(KeyCode::Esc));
        window.shown();
    }
    for code in [KeyCode::Tab, KeyCode::BackTab, KeyCode::Enter, KeyCode::Esc, KeyCode::PageDown] {
        for _ in 0..HELD_SHORTLY {
            window.press(Key::plain(code));
        }
        window.shown();
    }
}

/// Feeds bytes in chunks, as a terminal sends them, and draws a frame after each chunk.
fn feed_bytes(window: &mut TestWindow, bytes: &[u8]) {
    let (mut decoder, mut inputs) = (Decoder::default(), Vec::new());
    for piece in bytes.chunks(4096) {
        decoder.feed(piece, &mut inputs);
        for input in inputs.drain(..) {
            if window.send(&input) == LoopRequest::Quit {
                window.app.ui.close_overlay();
            }
        }
        window.shown();
    }
    decoder.settle(&mut inputs);
    for input in inputs {
        window.send(&input);
    }
    window.finish_work();
}

#[test]
fn an_unbracketed_paste_is_typed_up_to_the_line_limit() {
    let mut window = TestWindow::of(3);
    window.press(Key::char(':'));
    feed_bytes(&mut window, &[b'x'; 4 * LINE_MAX]);
    let text = window.app.ui.prompt.get().expect("the line is open").text().len();
    assert!(text <= LINE_MAX, "a line of {text} bytes");
    window.shown();
    window.press(Key::plain(KeyCode::Esc));
    assert!(!window.app.ui.prompt.is_open());
}

#[test]
fn a_bracketed_paste_of_ten_mebibytes_is_cut_at_the_line_limit() {
    let mut window = TestWindow::of(3);
    window.press(Key::char(':'));
    let paste = format!("\u{1b}[200~{}\u{1b}[201~", "tick 5; ".repeat((10 << 20) / 8));
    feed_bytes(&mut window, paste.as_bytes());
    let text = window.app.ui.prompt.get().expect("the line is open").text().len();
    assert!(text <= LINE_MAX, "a line of {text} bytes");
    assert_eq!(window.view().now(), Tick(0), "a paste is not run");
}

#[test]
fn the_window_still_responds_after_every_case_of_the_key_corpus() {
    for case in crate::support::corpus::corpus("keys") {
        for opening in ["", "?", ":", "Enter", "B", "w"] {
            let mut window = TestWindow::of(3);
            window.keys(opening);
            feed_bytes(&mut window, &case.bytes);
            window.shown();
            window.keys("Esc Esc Esc Esc");
            let before = window.view().now();
            window.app.ui.clock.pause();
            window.keys("F s");
            assert!(window.view().now() > before, "{} behind {opening:?}", case.name);
        }
    }
}

#[test]
fn the_frame_is_unchanged_after_a_thousand_resizes() {
    let mut window = TestWindow::of(5);
    window.line("tick 30; submit set x 5; tick 5");
    let first = window.sized(80, 24).shown_at((80, 24));
    let mut window = first.1;
    for place in 0..1000_u16 {
        let size = (place.wrapping_mul(37) % 300, place.wrapping_mul(91) % 90);
        window.send(&Input::Resize);
        window.size = size;
        window.shown();
    }
    assert_eq!(window.shown_at((80, 24)).0, first.0);
}

impl TestWindow {
    fn shown_at(mut self, size: (u16, u16)) -> (String, Self) {
        self.size = size;
        (self.shown(), self)
    }
}

/// A window in the given key mode.
fn in_mode(mode: Mode) -> TestWindow {
    let mut window = match mode {
        Mode::Question | Mode::Unanswered | Mode::Task => TestWindow::playing(LESSON),
        Mode::Text | Mode::Play => TestWindow::shipped("figure-8"),
        // With `majority` off two of four votes win, which raises an alarm.
        Mode::Of(Pane::Alarm) => {
            TestWindow::playing("cluster 4\nset election off\nbreak majority\n")
        }
        _ => TestWindow::of(3),
    };
    let keys = match mode {
        Mode::Everywhere => "Enter",
        Mode::Panes => "t",
        Mode::Play => ". .",
        Mode::Text => "",
        Mode::Question => "PgDn",
        Mode::Unanswered => "PgDn Esc",
        Mode::Task => "PgDn PgDn PgDn",
        Mode::Away => "b",
        Mode::Message => "t Tab Tab Enter",
        Mode::List => "t w",
        Mode::Of(Pane::Alarm) => ": partition s1 s2 | s3 s4; elect s1; flush Enter",
        Mode::Answered => ": be s3 Enter",
        Mode::Of(Pane::RolePlay) => ": be s3 Enter : elect s1 Enter s",
        Mode::Of(Pane::Answers) => "I11/1/1 Enter",
        Mode::Of(pane) => {
            OVERLAYS.iter().find(|(it, _)| *it == pane).expect("the pane is in `OVERLAYS`").1
        }
        Mode::Prompt => ":",
        Mode::Search => "t Tab Tab / vote Enter",
        Mode::Editor => "I",
    };
    window.keys(keys);
    window
}

#[test]
fn a_frame_can_be_drawn_after_every_key_in_every_mode() {
    let keys: BTreeSet<Key> = BINDINGS
        .iter()
        .flat_map(|row| row.keys.iter().map(|(key, _)| *key))
        .chain((1..=12).map(|number| Key::plain(KeyCode::Function(number))))
        .chain(('!'..='~').map(Key::char))
        .chain(('a'..='z').map(Key::ctrl))
        .chain(('a'..='z').map(|letter| Key::char(letter).with_alt()))
        .chain([KeyCode::Insert, KeyCode::Delete, KeyCode::Home, KeyCode::End].map(Key::plain))
        .collect();
    for mode in all_modes() {
        let begun = in_mode(mode);
        for key in &keys {
            let mut window = TestWindow { app: begun.app.clone(), size: begun.size };
            window.press(*key);
            window.shown();
            window.press(*key);
            window.shown();
        }
    }
}
