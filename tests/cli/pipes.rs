//! Every command that reads a file gives the same result if the file comes through a pipe.

use crate::support::cli::{Folder, run};
use crate::support::look::{ClockState, shows_clock, shows_tick};
use crate::support::shell::shell;
use crate::support::window::TestWindow;
use granary::session::saved::saving::whole_text;

fn files() -> Folder {
    let trace = run(&["run", "--messages", "rules/one-vote-per-term"]).out;
    let long_trace = "a line of other output\n".repeat(60_000) + &trace;
    let mut window = TestWindow::of(3);
    window.line("elect s1; settle; tick 7").keys("b b");
    let folder = Folder::with(&[
        ("trace", trace.as_bytes()),
        ("long-trace", long_trace.as_bytes()),
        ("session", whole_text(&window.app.simulation).as_bytes()),
        ("play", run(&["plays", "lessons/first-election"]).out.as_bytes()),
        ("logs", b"1 1 2\n1 1\n1\n"),
    ]);
    assert_eq!(shell(&folder, "granary-tui run play --wal s1 log").code, 0);
    folder
}

#[test]
fn a_pipe_is_read_like_the_file_that_fills_it() {
    let folder = files();
    let cases = [
        ("trace", "@ --print"),
        ("trace", "judge --json @"),
        ("long-trace", "@ --print"),
        ("session", "@ --print"),
        ("session", "run --state @"),
        ("play", "@ --print --at end"),
        ("play", "@ --hand-out"),
        ("play", "@ --slides -"),
        ("play", "plays --hand-out @"),
        ("play", "find leader @"),
        ("play", "grade @ play"),
        ("logs", "explain @"),
        ("logs", "--logs @ --print"),
        ("log", "wal @"),
    ];
    for (file, command) in cases {
        // Each is read as `input`, so that names in the output agree.
        let command = format!("granary-tui {}", command.replace('@', "input"));
        let direct = shell(&folder, &format!("rm -f input; cp {file} input; {command}"));
        assert!(direct.code < 2 && !direct.out.is_empty(), "{command}: {}", direct.err);
        let piped =
            shell(&folder, &format!("rm input; mkfifo input; cat {file} > input & {command}"));
        assert_eq!(
            (piped.code, piped.out),
            (direct.code, direct.out),
            "{file}: {command}: {}",
            piped.err
        );
    }
}

#[test]
fn a_trace_or_a_session_can_be_printed_from_standard_input() {
    let folder = files();
    let print = |file| shell(&folder, &format!("cat {file} | granary-tui - --print"));
    let ran = print("trace");
    assert!(ran.out.contains("one-vote-per-term"), "{}{}", ran.out, ran.err);
    let ran = print("session");
    let is_restored = shows_clock(&ran.out, ClockState::InPast) && shows_tick(&ran.out, 5);
    assert!(is_restored, "{}{}", ran.out, ran.err);
}
