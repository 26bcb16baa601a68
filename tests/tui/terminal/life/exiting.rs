//! Exit paths: the quit key, terminating signals, and a closed terminal.

use super::{SITUATIONS, blocked_on_output, measure, running};
use crate::support::effort::short_or_long;
use crate::support::environment::temp_folder;
use crate::support::look::ClockState;
use crate::support::pty::{Exit, Pty, stats};
use std::time::{Duration, Instant};

const QUITS_WITHIN: Duration = Duration::from_millis(200);
const OBEYS_WITHIN: Duration = Duration::from_millis(500);
const NOTICES_WITHIN: Duration = Duration::from_secs(1);
const TIME_USED_MAX: Duration = Duration::from_millis(200);

/// The terminating signals, with the exit codes that a shell reports.
const SIGNALS: [(&str, u32); 4] = [("TERM", 143), ("INT", 130), ("HUP", 129), ("QUIT", 131)];

#[test]
fn the_quit_key_restores_the_terminal() {
    for (situation, open) in SITUATIONS {
        measure(QUITS_WITHIN, &format!("Ctrl-C, {situation}"), || {
            let mut pty = open();
            let begin = Instant::now();
            pty.press("\x03");
            let end = pty.end();
            assert_eq!((end.code, end.exit.is_by_signal), (0, false));
            end.exit.at - begin
        });
    }
    measure(QUITS_WITHIN, "q", || {
        let mut pty = Pty::opened(&[]);
        let begin = Instant::now();
        pty.press("q");
        let exit = pty.wait_for_exit();
        assert_eq!(exit.code, 0);
        pty.assert_nothing_printed();
        exit.at - begin
    });
}

#[test]
fn a_terminal_without_an_alternate_screen_is_cleared_on_exit() {
    let mut pty = Pty::opened(&[]);
    pty.press("s");
    pty.wait_for_tick(1);
    pty.press("q");
    let written = pty.end().written;
    let written = String::from_utf8_lossy(&written).replace("\x1b[?1049", "\x1b[?9999");
    let mut terminal = vt100::Parser::default();
    terminal.process(written.as_bytes());
    let left = "To return to this moment:\ngranary-tui --do 'set pipeline off; tick'";
    assert_eq!(terminal.screen().contents().trim(), left);
}

#[test]
fn the_program_restores_the_terminal_and_dies_by_the_signal_it_received() {
    for (name, code) in SIGNALS {
        for (situation, open) in SITUATIONS {
            measure(OBEYS_WITHIN, &format!("SIG{name}, {situation}"), || {
                let mut pty = open();
                let begin = Instant::now();
                pty.signal(name);
                let exit = pty.wait_for_exit();
                pty.assert_nothing_printed();
                assert_ended_by(exit, code);
                exit.at - begin
            });
        }
    }
}

#[test]
fn each_signal_ends_the_program_even_if_the_terminal_is_not_read() {
    for (name, code) in SIGNALS.into_iter().take(short_or_long(1, SIGNALS.len())) {
        measure(OBEYS_WITHIN, &format!("SIG{name}, nobody reads"), || {
            let (mut pty, _) = blocked_on_output("max");
            let begin = Instant::now();
            pty.signal(name);
            let exit = pty.wait_for_exit_then_read();
            assert_ended_by(exit, code);
            exit.at - begin
        });
    }
}

#[test]
fn a_shell_sees_the_signals_number() {
    for (name, code) in SIGNALS {
        // Some shells die by the signal that killed their last command, so a further command follows.
        let mut pty = Pty::in_a_shell(r#""$0"; echo "code $?""#, &[]);
        pty.wait_for_window();
        crate::support::pty::signal(stats::child(pty.pid), name);
        let end = pty.end();
        assert!(end.shown.contains(&format!("code {code}")), "{}", end.shown);
    }
}

fn assert_ended_by(exit: Exit, code: u32) {
    assert_eq!((exit.code, exit.is_by_signal), (code, true));
}

#[test]
fn closing_the_terminal_ends_the_program() {
    for (situation, open) in SITUATIONS {
        measure(NOTICES_WITHIN, &format!("closed, {situation}"), || {
            let (exit, at) = open().close(|| ());
            assert_ended_by(exit, 129);
            exit.at - at
        });
    }
}

#[test]
fn closing_the_terminal_ends_the_program_if_its_parent_ignores_sighup() {
    for (situation, words, keys) in [
        ("paused", "", ""),
        ("running", "--speed x1", " "),
        ("at full speed", "--speed max", " "),
        ("a dialog open", "", "?"),
    ] {
        let row = format!("closed, SIGHUP ignored, {situation}");
        let mut used_most = Duration::ZERO;
        measure(NOTICES_WITHIN, &row, || {
            let (took, used) = closed_where_sighup_is_ignored(words, keys);
            used_most = used_most.max(used);
            took
        });
        super::report_durations(TIME_USED_MAX, &format!("{row}: time used"), &[used_most]);
    }
}

/// The wall time and the CPU time that the program took to exit.
fn closed_where_sighup_is_ignored(words: &str, keys: &str) -> (Duration, Duration) {
    let place = temp_folder();
    let file = place.path().join("code");
    // SIGHUP goes to the shell, which ignores it. With no EOF character, closing the terminal sends no input, so nothing
    // else wakes the program.
    let script = format!(
        r#"trap "" HUP; stty eof undef; "$0" {words}; echo "code $?" > "$FILE"; times >> "$FILE""#
    );
    let path = file.to_str().expect("a temporary name is text");
    let mut pty = Pty::in_a_shell(&script, &[("FILE", path)]);
    pty.wait_for_window();
    pty.press(keys);
    match keys {
        " " => {
            pty.wait_for_clock(ClockState::Running);
        }
        "?" => pty.wait_for("Help"),
        _ => {}
    }
    let child = stats::child(pty.pid);
    let mut used_before = Duration::ZERO;
    let (exit, at) = pty.close(|| used_before = stats::cpu_time(child));
    let told = std::fs::read_to_string(&file).expect("the shell wrote the code");
    assert_eq!(told.lines().next(), Some("code 129"));
    let children = told.lines().last().expect("the shell tells the times");
    let used = children.split_whitespace().map(seconds).sum::<f64>();
    let used = Duration::from_secs_f64(used).saturating_sub(used_before);
    (exit.at - at, used)
}

/// `1m2.03s` in seconds.
fn seconds(time: &str) -> f64 {
    let (minutes, seconds) = time.split_once('m').expect("minutes and seconds");
    let number = |text: &str| text.parse::<f64>().expect("a number");
    number(minutes) * 60.0 + number(seconds.trim_end_matches('s'))
}

#[test]
fn closing_the_terminal_ends_the_program_if_it_inherits_an_ignored_sighup() {
    measure(NOTICES_WITHIN, "closed, born to ignore SIGHUP", || {
        let mut pty = Pty::in_a_shell(r#"trap "" HUP; stty eof undef; exec "$0""#, &[]);
        pty.wait_for_window();
        let (exit, at) = pty.close(|| ());
        assert_ended_by(exit, 129);
        exit.at - at
    });
}

#[test]
fn simultaneous_ctrl_c_and_signals_end_the_program_cleanly() {
    let mut pty = running("max");
    pty.press("\x03");
    for (name, _) in SIGNALS {
        pty.signal(name);
    }
    let codes: Vec<u32> = SIGNALS.iter().map(|(_, code)| *code).chain([0]).collect();
    let end = pty.end();
    assert!(codes.contains(&end.code), "{}", end.code);
}

#[test]
fn ctrl_c_after_a_signal_does_not_discard_the_output_that_restores_the_screen() {
    for delay in 0..40 {
        let mut pty = running("max");
        pty.signal("TERM");
        // This varies the race. Every delay must work.
        std::thread::sleep(Duration::from_micros(200 * delay));
        pty.press("\x03");
        // Either may win. `end` checks that the screen was restored.
        let code = pty.end().code;
        assert!([143, 0].contains(&code), "{code}");
    }
}
