//! Random input: seeded keys, clicks, pastes and resizes on clusters and plays. The window must not panic or draw a
//! control character, and a frame must depend only on the state.

use crate::support::effort::short_or_long;
use crate::support::window::{SLICE, TestWindow};
use granary::rng::{Purpose, SeededRng};
use granary::session::SHIPPED;
use granary::tui::app::bindings::BINDINGS;
use granary::tui::state::LoopRequest;
use granary::tui::toolkit::input::{Input, Key, KeyCode};

/// Inputs per walk.
const STEPS: usize = 2000;
/// Inputs per shipped play: fewer, because there are many plays.
const STEPS_OF_PLAY: usize = 100;

/// Lines to type or paste.
const LINES: [&str; 16] = [
    "submit set x 5",
    "submit set \"\\e[31m\" \"\\xff\\x00\\n\"",
    "submit set \u{202e}key \u{1b}]0;owned\u{7}",
    "submit set 日本語のキー 値値値値値値値値値値値値値値値値値値値値値値値値値値値値値値値値値値値",
    "submit set a\u{301}\u{301}\u{301}\u{301}\u{301}\u{301}\u{301}\u{301}\u{301}\u{301} e\u{301}",
    "submit set \"\" \"\"",
    "submit get x; submit del x",
    "load 2",
    "note \"a note \u{202e} of \u{1b}[2J two\nlines\"",
    "crash leader; tick 30",
    "partition s1 | s2",
    "set loss 20; set duplicate 20; set delay 1..9",
    "wipe s1",
    "expect leader s9",
    "tick 200",
    "crash all; restart all",
];

const SIZES: [(u16, u16); 8] =
    [(60, 20), (80, 24), (120, 40), (40, 12), (39, 11), (1, 1), (130, 45), (79, 23)];

struct Walk {
    window: TestWindow,
    rng: SeededRng,
}

impl Walk {
    fn below(&mut self, count: usize) -> usize {
        let count = u64::try_from(count).expect("a small number");
        usize::try_from(self.rng.range(0..=count - 1)).expect("a small number")
    }

    fn cell(&mut self, most: u16) -> u16 {
        u16::try_from(self.below(usize::from(most) + 2)).expect("a screen is small")
    }

    fn key(&mut self) -> Key {
        if self.below(5) == 0 {
            let letters = ['z', 'é', '本', '\u{301}', '\u{200b}', '"', '0', 's', ';'];
            return Key::char(letters[self.below(letters.len())]);
        }
        let row = &BINDINGS[self.below(BINDINGS.len())];
        row.keys[self.below(row.keys.len())].0
    }

    fn input(&mut self) -> Input {
        let (width, height) = self.window.size;
        match self.below(20) {
            0 => {
                let (column, row) = (self.cell(width), self.cell(height));
                Input::Wheel { up: self.below(2) == 0, column, row }
            }
            1..=3 => Input::Click { column: self.cell(width), row: self.cell(height) },
            4 => Input::Paste(LINES[self.below(LINES.len())].to_owned()),
            5 => Input::Resumed,
            _ => Input::Key(self.key()),
        }
    }

    fn step(&mut self) {
        if self.below(12) == 0 {
            self.window.size = if self.below(2) == 0 {
                SIZES[self.below(SIZES.len())]
            } else {
                (1 + self.cell(128), 1 + self.cell(43))
            };
        }
        if self.below(15) == 0 {
            let line = LINES[self.below(LINES.len())];
            for input in [
                Input::Key(Key::plain(KeyCode::Esc)),
                Input::Key(Key::char(':')),
                Input::Paste(line.to_owned()),
                Input::Key(Key::plain(KeyCode::Enter)),
            ] {
                self.window.send(&input);
            }
        }
        let input = self.input();
        let request = self.window.send(&input);
        let may_ask = matches!(input, Input::Key(_) | Input::Click { .. });
        assert!(request == LoopRequest::Nothing || may_ask);
        if self.window.app.ui.clock.is_running() {
            self.window.app.pass_ticks(1);
        }
        for _ in 0..self.below(4) {
            self.window.app.work(SLICE);
        }
        // A flood of messages makes every further step slow, and shows nothing new.
        if self.window.view().flight_count() > 3000 {
            self.window.app.simulation.start_over();
        }
    }

    fn check(&mut self) {
        let (width, height) = self.window.size;
        let frame = self.window.frame();
        assert_eq!((frame.area.width, frame.area.height), (width, height));
        for cell in &frame.content {
            let symbol = cell.symbol();
            assert!(!symbol.chars().any(is_harmful), "{symbol:?}");
        }
        assert!(self.window.frame() == frame, "a frame is a function of the state");
    }
}

fn is_harmful(letter: char) -> bool {
    letter.is_control()
        || matches!(letter, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}')
}

fn walk(window: TestWindow, seed: u64, steps: usize) {
    let mut walk = Walk { window, rng: SeededRng::new(seed, Purpose::Network, 0, 0) };
    for _ in 0..short_or_long(steps / 5, steps) {
        walk.step();
        walk.check();
    }
}

#[test]
fn random_input_is_survived_with_one_server() {
    walk(TestWindow::of(1), 1, STEPS);
}

#[test]
fn random_input_is_survived_with_three_servers() {
    walk(TestWindow::of(3), 3, STEPS);
}

#[test]
fn random_input_is_survived_with_five_servers() {
    walk(TestWindow::of(5), 5, STEPS);
}

#[test]
fn random_input_is_survived_with_seven_servers() {
    walk(TestWindow::of(7), 7, STEPS);
}

#[test]
fn random_input_is_survived_with_nine_servers() {
    walk(TestWindow::of(9), 9, STEPS);
}

#[test]
fn random_input_is_survived_in_every_shipped_play() {
    for (seed, play) in (100..).zip(SHIPPED) {
        walk(TestWindow::shipped(play.name), seed, STEPS_OF_PLAY);
    }
}
