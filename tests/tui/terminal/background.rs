//! Background colour detection: the terminal is queried, and its reply is never read as keys.

use crate::support::pty::{PROGRAM, Pty};
use crate::support::wait::{Deadline, wait_for};
use std::time::Duration;

const LIGHT: &[u8] = b"\x1b]11;rgb:fdfd/f6f6/e3e3\x1b\\\x1b[?62;22c";
const DARK: &[u8] = b"\x1b]11;rgb:0000/1414/1b1b\x07\x1b[?62;22c";

/// The query for the background colour.
const QUESTION: &[u8] = b"\x1b]11;?";

fn open_with_reply(answer: &'static [u8], words: &[&str], env: &[(&str, &str)]) -> Pty {
    let command: Vec<&str> = [PROGRAM].iter().chain(words).copied().collect();
    let mut pty = Pty::open_with(80, 24, &command, env);
    pty.answer = answer;
    pty.wait_for_window();
    // On a busy machine, the first frame may come before the reply.
    pty.redraw();
    pty
}

/// The screen with its colours.
fn colours(pty: &Pty) -> String {
    pty.screen().contents_formatted()
}

fn was_queried(pty: &Pty) -> bool {
    pty.written.windows(QUESTION.len()).any(|asked| asked == QUESTION)
}

#[test]
fn the_theme_follows_the_background_that_the_terminal_reports() {
    let says_dark = [("COLORFGBG", "15;0")];
    let [light, dark, none] = [LIGHT, DARK, crate::support::pty::ATTRIBUTES]
        .map(|answer| colours(&open_with_reply(answer, &[], &says_dark)));
    let chosen = |theme, answer| colours(&open_with_reply(answer, &["--theme", theme], &[]));
    assert!(light == chosen("light", LIGHT), "it tells more than the environment");
    assert!(dark == chosen("dark", DARK) && dark != light);
    assert!(none == dark, "a terminal that does not tell: as the environment says");
}

#[test]
fn a_late_reply_in_pieces_is_not_read_as_keys() {
    // A theme that does not know the background marks the selected server with a sign instead of a colour.
    let shown = |pty: &Pty| {
        pty.shown().lines().map(|line| line.trim_end().replace('*', " ")).collect::<Vec<_>>()
    };
    // The pauses are the stimulus. The program waits 200 ms for each piece and 10 s in all, so an attempt counts only if
    // this test was that punctual.
    let (mut pty, before) = wait_for("an attempt with punctual pieces", || {
        let reply_deadline = Deadline::after(Duration::from_secs(10));
        let mut pty = open_with_reply(b"", &[], &[]);
        let before = shown(&pty);
        for piece in ["\x1b", "]11;rgb:fdfd/f6", "f6/e3e3", "\x1b", "\\\x1b[", "?62;22c"] {
            let piece_deadline = Deadline::after(Duration::from_millis(150));
            pty.press(piece);
            pty.read_for(Duration::from_millis(60));
            if piece_deadline.has_passed() || reply_deadline.has_passed() {
                pty.press("\x03");
                return None;
            }
        }
        Some((pty, before))
    });

    let light = colours(&open_with_reply(LIGHT, &["--theme", "light"], &[]));
    pty.wait_until("the light theme, without a key", |screen| screen.contents_formatted() == light);
    assert_eq!(shown(&pty), before);
    pty.press("q");
    assert_eq!(pty.end().code, 0);
}

#[test]
fn a_reply_that_arrives_after_q_does_not_reach_the_shell() {
    // The program waits a second for the reply, so an attempt counts only if this test has sent it by then.
    let mut pty = wait_for("an attempt with a punctual reply", || {
        let deadline = Deadline::after(Duration::from_millis(900));
        let mut pty =
            Pty::in_a_shell("\"$0\"; echo ended; read -r line; echo \"typed: [$line]\"", &[]);
        pty.answer = b"";
        pty.wait_until("a screen of its own", vt100::Screen::alternate_screen);
        pty.press("q");
        pty.wait_for_silence(Duration::from_millis(50));
        pty.send(LIGHT);
        let is_punctual = !deadline.has_passed();
        pty.wait_for("ended");
        pty.press("\r");
        is_punctual.then_some(pty)
    });
    pty.wait_for("typed: []");
    assert_eq!(pty.end().code, 0);
}

#[test]
fn the_terminal_is_queried_only_when_its_background_matters() {
    assert!(was_queried(&open_with_reply(DARK, &[], &[])));
    assert!(was_queried(&open_with_reply(DARK, &["--theme", "light"], &[])));
    for words in [["--theme", "16"], ["--theme", "any"], ["--color", "never"]] {
        assert!(!was_queried(&open_with_reply(DARK, &words, &[])), "{words:?}");
    }
    // GNU screen answers the second query itself, long before the outer terminal answers the first.
    let in_screen = [("STY", "123.pts-0"), ("TERM", "screen.xterm-256color")];
    for env in [("TERM", "linux"), ("NO_COLOR", "1")].into_iter().chain(in_screen) {
        assert!(!was_queried(&open_with_reply(DARK, &[], &[env])), "{env:?}");
    }
}

/// Whether every cell has an explicit background colour, so that the terminal's own cannot hide the text.
fn has_own_background(pty: &Pty) -> bool {
    let screen = pty.screen();
    let (height, width) = screen.size();
    let cells = (0..height.get()).flat_map(|row| (0..width.get()).map(move |at| (row, at)));
    let mut cells = cells.filter_map(|(row, column)| screen.cell(row, column));
    cells.all(|cell| cell.bgcolor() != vt100::Color::Default)
}

#[test]
fn a_theme_that_does_not_match_the_terminal_paints_its_own_background() {
    let mut pty = open_with_reply(DARK, &[], &[]);
    assert!(!has_own_background(&pty), "the terminal's own background is kept");
    pty.press("T");
    pty.wait_for_frame("colours: light");
    assert!(has_own_background(&pty));
    for _ in 0..4 {
        pty.press("T");
    }
    pty.wait_for_frame("colours: dark");
    assert!(!has_own_background(&pty), "these are for its background");
    assert!(has_own_background(&open_with_reply(DARK, &["--theme", "light"], &[])));
}

#[test]
fn no_fill_has_the_grey_of_the_reported_background() {
    let uses_fill = |reply, index| {
        colours(&open_with_reply(reply, &["--do", "elect s1"], &[]))
            .contains(&format!("48;5;{index}"))
    };
    assert!(uses_fill(b"\x1b]11;rgb:00/00/00\x07\x1b[?62;22c", 235));
    assert!(!uses_fill(b"\x1b]11;rgb:2323/2626/2727\x07\x1b[?62;22c", 235));
    assert!(!uses_fill(b"\x1b]11;rgb:e4/e4/e4\x07\x1b[?62;22c", 254));
}
