//! End-to-end tests of the binary in a pseudo-terminal. Exits, signals and crashes are in `life`.

mod background;
mod defaults;
mod export;
mod hand_ins;
mod journal;
#[cfg(target_os = "linux")]
mod life;
mod pager;
mod reload;
mod results;
mod saving;

use crate::support::look::{
    ClockState, MARK, ShownClock, server_row, server_status, shows_clock, shows_tick,
};
use crate::support::pty;
use crate::support::pty::Pty;
use crate::support::terminal_emulator::emulate;
use crate::support::wait::wait_until;
use std::num::NonZeroU16;
use std::time::Duration;

#[test]
fn the_window_opens_paused_at_tick_0_on_the_alternate_screen() {
    let mut pty = Pty::opened(&[]);
    assert!(shows_clock(&pty.shown(), ClockState::Paused) && shows_tick(&pty.shown(), 0));
    assert!(pty.screen().alternate_screen());
    assert!(pty.screen().hide_cursor());
    assert!(pty.screen().bracketed_paste());
    let mouse = pty.screen().mouse_protocol_mode();
    assert_ne!(mouse, vt100::MouseProtocolMode::None);
    assert!(pty.is_raw());
    pty.press("q");
    let end = pty.end();
    assert_eq!(end.code, 0);
    assert_eq!(ShownClock::read(&end.shown), None, "the last screen's content is untouched");
}

#[test]
fn a_frame_is_written_as_one_synchronized_update() {
    let mut pty = Pty::opened(&[]);
    pty.press("q");
    let end = pty.end();
    let written = String::from_utf8_lossy(&end.written);
    let (before, frame) = written.split_once("\x1b[?2026h").expect("a frame begins");
    let painted = |output: &str| emulate(output.as_bytes(), (80, 24)).screen().contents();
    // Clearing the screen would hide what was painted too early.
    assert!(before.split("\x1b[2J").all(|part| ShownClock::read(&painted(part)).is_none()));
    let (frame, _) = frame.split_once("\x1b[?2026l").expect("a frame ends");
    assert!(shows_clock(&painted(frame), ClockState::Paused), "{frame:?}");
}

#[test]
fn the_cursor_is_at_the_caret_of_a_text_field_and_hidden_otherwise() {
    let mut pty = Pty::opened(&[]);
    let wait_for_cursor = |pty: &mut Pty, row_and_column| {
        pty.wait_until("the cursor is at the caret", |screen| {
            !screen.hide_cursor() && screen.cursor_position() == row_and_column
        });
    };
    pty.press(":x=日本");
    wait_for_cursor(&mut pty, (23, 7));
    pty.press("\x1b[D");
    wait_for_cursor(&mut pty, (23, 5));
    pty.press("\x1b");
    pty.wait_until("the cursor is hidden", vt100::Screen::hide_cursor);
    pty.press("?term");
    wait_for_cursor(&mut pty, (1, 13));
    assert_eq!(pty.screen().contents_between(1, 9, 1, 13), "term");
}

#[test]
fn the_hidden_cursor_is_on_the_selected_row_of_a_list() {
    let start = ["--do", "elect s1; settle; elect s2"];
    for (options, marker) in [(&[][..], MARK), (&["--ascii"], '>')] {
        for (keys, heading) in [("L", "Lessons"), ("!", "Rules"), ("A", "s1"), ("\t", "Messages")] {
            let mut pty = Pty::opened(&[&start, options].concat());
            pty.press(keys);
            pty.wait_for(heading);
            let mut positions = Vec::new();
            for _ in 0..3 {
                pty.redraw();
                let (row, column) = pty.screen().cursor_position();
                let under_cursor = pty.screen().contents_between(row, column, row, column + 1);
                assert_eq!(under_cursor, marker.to_string(), "after {keys:?}:\n{}", pty.shown());
                let is_new = !positions.contains(&(row, column));
                assert!(pty.screen().hide_cursor() && is_new, "after {keys:?}:\n{}", pty.shown());
                positions.push((row, column));
                pty.press("\x1b[B");
            }
        }
    }
}

#[test]
fn an_unchanged_frame_writes_nothing() {
    for keys in [" ", " c"] {
        let mut pty = Pty::opened(&[]);
        pty.press(keys);
        pty.wait_for_tick_after(2);
        let written = String::from_utf8_lossy(&pty.written).into_owned();
        let [rows, columns] = [24, 80].map(|it| NonZeroU16::new(it).expect("it is not zero"));
        let mut parser = vt100::Parser::new(rows, columns, 0);
        let mut previous = String::new();
        for frame in written.split_inclusive("\x1b[?2026l") {
            parser.process(frame.as_bytes());
            let state = parser.screen().state_formatted();
            assert!(state != previous, "this frame changes nothing: {frame:?}");
            previous = state;
        }
    }
}

#[test]
fn the_cell_under_the_cursor_is_not_inverted_because_the_terminal_inverts_it() {
    for (theme, inverted) in [("dark", 231), ("light", 16), ("16", 231), ("none", 231)] {
        for keys in [":tick", ":tick\x1b[D", "?", "?term", "I"] {
            let mut pty = Pty::opened(&["--theme", theme]);
            pty.press(keys);
            pty.wait_until("the cursor is shown", |screen| !screen.hide_cursor());
            pty.wait_for_silence(Duration::from_millis(50));
            pty.wait_until(&format!("a plain cell after {keys:?} in {theme}"), |screen| {
                let (row, column) = screen.cursor_position();
                let cell = screen.cell(row, column).expect("the cursor is on the screen");
                !screen.hide_cursor()
                    && !cell.inverse()
                    && cell.bgcolor() != vt100::Color::Idx(inverted)
            });
        }
    }
}

#[test]
fn running_moves_the_clock_and_pausing_stops_it() {
    let mut pty = Pty::opened(&[]);
    pty.press(" ");
    pty.wait_for_clock(ClockState::Running);
    pty.wait_for_tick_after(0);
    pty.press(" ");
    pty.wait_for_clock(ClockState::Paused);
    pty.press("q");
    assert_eq!(pty.end().code, 0);
}

#[test]
fn a_resize_redraws_the_whole_screen() {
    let mut pty = Pty::opened(&[]);
    for (width, height) in [(120, 40), (60, 20), (1, 1), (200, 60), (80, 24)] {
        pty.resize(width, height);
        pty.clear_screen();
        if width > 40 {
            pty.wait_for_clock(ClockState::Paused);
        }
    }
    pty.press("q");
    assert_eq!(pty.end().code, 0);
}

#[test]
fn ctrl_z_is_refused_when_no_shell_could_resume_the_program() {
    let mut pty = Pty::opened(&[]);
    pty.press("\x1a");
    pty.wait_for("there is no shell");
    pty.press("q");
    assert_eq!(pty.end().code, 0);
}

/// Asserts that the program neither writes nor wakes up, and that Ctrl-C still ends it.
#[cfg(target_os = "linux")]
fn assert_sleeps_then_quit(mut pty: Pty) {
    pty.wait_for_silence(Duration::from_millis(300));
    // On a busy machine, the thread that indexes the help may still be at work.
    let switches =
        pty::ProcessStats::wait_until_asleep(pty.pid, Duration::from_millis(300)).switches;
    // Read what it wrote before it fell asleep.
    pty.wait_for_silence(Duration::from_millis(300));
    let written = pty.written.len();
    // Nothing may happen during this time, so there is no condition to wait for.
    pty.wait_for_silence(Duration::from_millis(700));
    assert_eq!(pty.written.len(), written);
    assert_eq!(pty::ProcessStats::of(pty.pid).switches, switches);
    pty.press("\x03");
    assert_eq!(pty.end().code, 0);
}

#[cfg(target_os = "linux")]
#[test]
fn a_paused_window_neither_writes_nor_wakes_up() {
    assert_sleeps_then_quit(Pty::opened(&[]));
}

#[test]
fn the_window_still_responds_after_invalid_input_bytes() {
    let mut pty = Pty::opened(&[]);
    let long = [b"\x1b[".as_slice(), &b"1".repeat(100_000), b"~"].concat();
    let corpus: [&[u8]; 10] = [
        &long,
        b"\x1b[<0;0;0M\x1b[<0;65535;99999999999M\x1b[M\xff\xff\xff",
        b"\x1b[24;80R\x1b[?62;22c\x1b]10;rgb:0000/0000/0000\x1b\\",
        b"\x1bP1$r0m\x1b\\\x1b_x\x1b\\\x1b^y\x1b\\",
        b"\x80\x9b\xff\xfe\xc0\xaf\xed\xa0\x80\xf4\x90\x80\x80",
        b"\x1b[200~\x1b[200~q\x03\x1a\x1b[201~",
        b"\x1b[I\x1b[O\x1b[999u\x1b[1114112u",
        b"\x1b\x1b\x1b[",
        b"\x1b]0;unfinished",
        b"\x1b[200~unfinished q",
    ];
    for bytes in corpus {
        pty.send_large(bytes.to_vec());
        pty.wait_for_silence(Duration::from_millis(1));
    }
    // An unfinished sequence times out after a second of silence. A slow program starts that second late, and then
    // takes Ctrl-L for part of the sequence, so try again.
    let seen = pty.written.len();
    wait_until("the unfinished paste to time out", || {
        pty.wait_for_silence(Duration::from_millis(1500));
        pty.press("\x0c");
        pty.read_for(Duration::from_millis(100));
        pty.has_redrawn_since(seen)
    });
    pty.press(" ");
    pty.wait_for_clock(ClockState::Running);
    pty.press("q");
    assert_eq!(pty.end().code, 0);
}

#[test]
fn a_key_read_together_with_esc_counts_as_a_separate_key() {
    let mut pty = Pty::opened(&[]);
    pty.press("?");
    pty.wait_for("Help");
    pty.press("\x1bs");
    pty.wait_until("the help is closed, and a tick passes", |screen| {
        let shown = screen.contents();
        shows_tick(&shown, 1) && !shown.contains("Help")
    });
    pty.press(":tick");
    pty.wait_for(":tick  [N]");
    pty.press("\x1bs");
    pty.wait_for("Alt-s does nothing while you type");
    pty.press("\x03");
    assert_eq!(pty.end().code, 0);
}

#[test]
fn the_window_still_responds_after_a_paste_of_several_megabytes() {
    let mut pty = Pty::opened(&[]);
    let mut text = b"\x1b[200~".to_vec();
    text.resize(4 * 1024 * 1024, b'q');
    text.extend(b"\x1b[201~");
    pty.send_large(text);
    pty.press(" ");
    pty.wait_for_clock(ClockState::Running);
    pty.press("q");
    assert_eq!(pty.end().code, 0);
}

fn row_of(screen: &vt100::Screen, server: u64) -> String {
    server_row(&screen.contents(), server).unwrap_or_default().to_owned()
}

fn status_of(screen: &vt100::Screen, server: u64) -> String {
    server_status(&screen.contents(), server)
}

/// The leader, if it is s3, s4 or s5.
fn new_leader(screen: &vt100::Screen) -> Option<u64> {
    (3..=5).find(|server| status_of(screen, *server).starts_with("LEADER"))
}

#[test]
fn the_introductory_tour_works_as_documented() {
    // The documented steps, at eight times the speed.
    let mut pty = Pty::opened(&["--speed", "x8"]);
    pty.wait_until("a follower", |screen| status_of(screen, 5) == "follower 0");
    pty.press(" ");
    pty.wait_for("s2 LEADER");
    pty.press(" ");
    pty.wait_for_clock(ClockState::Paused);
    pty.press("cx 5\r");
    pty.wait_until("entry 2 of its log", |screen| row_of(screen, 2).contains("x=5"));
    for _ in 0..6 {
        pty.press("s");
    }
    pty.wait_until("committed and applied", |screen| row_of(screen, 2).contains("x=5 ✓"));
    pty.press("p12|345\r");
    pty.wait_until("s2 is in a minority", |screen| status_of(screen, 2) == "LEADER 1 cut off");
    pty.press("cx 6\r");
    pty.wait_until("entry 3 gets no check mark", |screen| {
        row_of(screen, 2).split_once('✓').is_some_and(|(_, rest)| rest.contains("x=6"))
    });
    pty.press(" ");
    pty.wait_until("one of the other three leads", |screen| new_leader(screen).is_some());
    pty.press(" H");
    pty.wait_until("the split is gone", |screen| !screen.contents().contains("network split"));
    pty.press(" ");
    pty.wait_until("s2 steps down and gives up its entry 3", |screen| {
        status_of(screen, 2) == "follower 2" && screen.contents().contains("deleted x=6")
    });
    let leader = new_leader(pty.screen()).expect("it leads");
    pty.press(&format!("{leader}x"));
    pty.wait_until("killed", |screen| status_of(screen, leader).starts_with("down"));
    pty.wait_until("again somebody else leads", |screen| {
        (1..=5).any(|server| status_of(screen, server).starts_with("LEADER"))
    });
    pty.press("r");
    pty.wait_until("it follows", |screen| status_of(screen, leader).starts_with("follower"));
    pty.press("?");
    pty.wait_for("Help");
    pty.press("\x03");
    assert_eq!(pty.end().code, 0);
}

#[test]
fn at_full_speed_keys_work_and_ctrl_c_or_sigterm_ends_the_program() {
    let running = || {
        let mut pty = Pty::opened(&["--speed", "max"]);
        pty.press(" ");
        let frame = pty.wait_for_clock(ClockState::Running);
        assert_eq!(ShownClock::of(&frame).speed.as_deref(), Some("max"));
        pty
    };
    let mut pty = running();
    pty.press("1x");
    pty.wait_until("a key counts while ticks pass", |screen| {
        status_of(screen, 1).starts_with("down")
    });
    pty.press("?");
    pty.wait_for("Help");
    pty.press("\x03");
    assert_eq!(pty.end().code, 0);
    let mut pty = running();
    pty.press("?");
    pty.wait_for("Help");
    pty.signal("TERM");
    assert_eq!(pty.end().code, 143);
}

#[test]
fn esc_stops_a_long_statement_and_q_quits_during_one() {
    let mut pty = Pty::opened(&[]);
    let line = format!(":{}\r", ["tick 1000000"; 100].join(";"));
    pty.press(&line);
    pty.wait_for("s2 LEADER");
    pty.press("\x1b");
    pty.wait_for("stopped");
    pty.press(&line);
    pty.press("x");
    pty.wait_for("still running");
    pty.press("q");
    assert_eq!(pty.end().code, 0);
}

/// A busy machine skips frames, so `tests/tui/browser.rs` checks the animation, with a clock of its own.
#[test]
fn a_play_opens_paused_and_goes_from_text_to_text() {
    let mut pty = Pty::opened(&["first-election"]);
    pty.wait_for_clock(ClockState::Paused);
    pty.wait_for("Five servers start with");
    pty.press("\x1b[6~");
    pty.wait_for("There is no leader");
    pty.press("\x1b[6~");
    pty.wait_for("Timeouts are random");
    pty.press("\x1b[6~");
    pty.wait_for_tick(5);
    pty.wait_for("s3's election timer");
    pty.press("\x1b[5~");
    pty.wait_for("Timeouts are random");
    pty.wait_for_tick(0);
    pty.press(".");
    pty.press("q");
    assert_eq!(pty.end().code, 0);
}

#[test]
fn statements_given_with_do_can_be_stepped_through_like_a_play() {
    let mut pty = Pty::opened(&["--do", "elect s3; settle", "--at", "start"]);
    pty.wait_for("s3 follower");
    pty.press("..");
    pty.wait_for("s3 LEADER");
    pty.press("q");
    assert_eq!(pty.end().code, 0);
}

#[cfg(target_os = "linux")]
#[test]
fn a_window_paused_after_running_neither_writes_nor_wakes_up() {
    let mut pty = Pty::opened(&["--speed", "max"]);
    pty.press(" ");
    pty.wait_for("LEADER");
    pty.press(" ");
    pty.wait_for_clock(ClockState::Paused);
    pty.press("?");
    pty.wait_for("Help");
    assert_sleeps_then_quit(pty);
}

/// A slower machine only writes less.
#[test]
fn over_ssh_or_without_motion_the_window_writes_under_25_kb_a_second() {
    for (option, variable) in [("--no-motion", "UNUSED"), ("--no-mouse", "SSH_CONNECTION")] {
        let command = [pty::PROGRAM, "--do", "tick 20; load 3", "--speed", "x16", option];
        let mut pty = Pty::open_with(120, 40, &command, &[(variable, "1")]);
        pty.wait_for_window();
        let size_before = pty.written.len();
        let start = std::time::Instant::now();
        pty.press(" ");
        // The rate is an average over at least this long.
        pty.read_for(Duration::from_secs(3));
        pty.wait_for_tick_after(20);
        let size = (pty.written.len() - size_before) as u128;
        assert!(size < 25 * start.elapsed().as_millis(), "{option}: {size}");
    }
}
