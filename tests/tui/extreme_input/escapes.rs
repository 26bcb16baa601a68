//! Escape sequences in user text, drawn through every pane, overlay and prompt: the terminal must receive no command from
//! the text, and every character must land in its own cell.

use crate::support::corpus::corpus;
use crate::support::effort::short_or_long;
use crate::support::terminal_emulator::{REPLACEMENT, emulate, has_control_characters};
use crate::support::window::TestWindow;
use crate::support::window::frame_text::blank;
use granary::cluster::Setup;
use granary::cluster::action::{Action, Request, RequestTarget};
use granary::play::{Instruction, Play, Statement};
use granary::session::OpenPlay;
use granary::tui::app::frame::frame_lines;
use granary::tui::screen::draw::draw;
use granary::tui::toolkit::input::{Input, Key, KeyCode};
use granary::tui::toolkit::pen::columns;
use granary::tui::toolkit::print::write_changes;

const SIZES: [(u16, u16); 3] = [(120, 40), (80, 24), (60, 20)];

/// A play with `bytes` as its title, note, file name, a key and a value.
fn play_of(bytes: &[u8]) -> OpenPlay {
    let text = String::from_utf8_lossy(bytes).into_owned();
    let set = |key: &[u8], value: &[u8]| {
        Statement::from(Instruction::act(Action::Submit(
            RequestTarget::Leader,
            Request::Set { key: key.into(), value: value.into() },
        )))
    };
    let play = Play {
        title: Some(text.clone()),
        about: Some(text.clone()),
        setup: Setup { nodes: 3, ..Setup::paper() },
        statements: vec![
            Statement::from(Instruction::act(Action::Tick(30))),
            set(bytes, bytes),
            set(b"x", bytes),
            set(bytes, b"x"),
            Statement::from(Instruction::act(Action::Tick(10))),
            set(bytes, bytes),
            Statement::from(Instruction::Note(text.clone().into())),
            Statement::from(Instruction::act(Action::Submit(
                RequestTarget::Leader,
                Request::Get { key: bytes.into() },
            ))),
        ],
    };
    OpenPlay::new(text, play)
}

/// Draws the frame as the window does, and checks that a terminal emulator shows exactly what was drawn.
fn check(window: &mut TestWindow, what: &str) {
    let size = window.size;
    let layout = window.layout();
    let (mut drawn, mut text) = (blank(layout.area), String::new());
    draw(&window.app.view(), &layout, &mut drawn);
    write_changes(&blank(layout.area), &drawn, &mut text);
    let seen = emulate(text.as_bytes(), size);
    assert!(seen.callbacks().0.is_empty(), "{what}: {:?}", seen.callbacks());
    let mut covered = 0;
    for row in 0..size.1 {
        for column in 0..size.0 {
            if covered > 0 {
                covered -= 1;
                continue;
            }
            let symbol = drawn[(column, row)].symbol();
            assert!(!has_control_characters(symbol), "{what}: {symbol:?}");
            covered = columns(symbol).saturating_sub(1);
            let cell = seen.screen().cell(row, column).expect("it is on the screen");
            let wanted = symbol.chars().next();
            let wanted =
                wanted.map(|letter| if letter == '\u{fffd}' { REPLACEMENT } else { letter });
            let found = cell.contents().chars().next();
            let is_same = wanted == found || (wanted == Some(' ') && found.is_none());
            assert!(is_same, "{what}: cell {column},{row} is {found:?}, not {wanted:?}");
        }
    }
    if size == SIZES[1] {
        check_printed(window, what);
    }
}

/// The same check for the frame that `--print` writes.
fn check_printed(window: &mut TestWindow, what: &str) {
    let lines = frame_lines(&mut window.app, window.size, true);
    let seen = emulate(lines.join("\r\n").as_bytes(), window.size);
    assert!(seen.callbacks().0.is_empty(), "{what}: {:?}", seen.callbacks());
    for line in frame_lines(&mut window.app, window.size, false) {
        assert!(!has_control_characters(&line), "{what}: {line:?}");
    }
}

fn paste(window: &mut TestWindow, bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes).into_owned();
    window.send(&Input::Paste(text));
}

#[test]
fn escapes_in_a_play_reach_the_terminal_only_as_text() {
    for case in corpus("escapes").into_iter().step_by(short_or_long(4, 1)) {
        let mut window = TestWindow::at_play(play_of(&case.bytes));
        for size in SIZES {
            window.size = size;
            check(&mut window, &format!("{}, introduced", case.name));
        }
        window.keys("Esc . . . . . .");
        for size in SIZES {
            window.size = size;
            for pane in 0..5 {
                for keys in ["", "Enter", "w"] {
                    window.keys(keys);
                    check(&mut window, &format!("{}, pane {pane} {keys}", case.name));
                    window.keys("Esc Esc");
                }
                window.keys("Tab");
            }
        }
        window.keys(".");
        check(&mut window, &format!("{}, noted", case.name));
        window.keys("Enter . B");
        check(&mut window, &format!("{}, branches", case.name));
    }
}

#[test]
fn typed_or_pasted_escapes_reach_the_terminal_only_as_text() {
    for case in corpus("escapes").into_iter().step_by(short_or_long(4, 1)) {
        for (opening, lead) in [
            (":", ""),
            (":", "crash "),
            (":", "submit set "),
            (":", "note \""),
            (":", "mark "),
            ("f", ""),
            ("/", ""),
            ("c", ""),
            ("p", ""),
            ("'", ""),
            ("m", ""),
            ("W", ""),
            ("? /", ""),
        ] {
            let mut window = TestWindow::of(3);
            window.line("tick 20").keys("BackTab").keys(opening);
            paste(&mut window, lead.as_bytes());
            paste(&mut window, &case.bytes);
            let what = format!("{}, behind {opening} {lead}", case.name);
            check(&mut window, &what);
            window.press(Key::plain(KeyCode::Enter));
            check(&mut window, &format!("{what}, entered"));
            window.press(Key::plain(KeyCode::Tab));
            check(&mut window, &format!("{what}, completed"));
        }
    }
}
