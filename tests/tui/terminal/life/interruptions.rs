//! Interruptions that the program must survive: suspend and resume, resize storms, and a terminal that is not read.

use super::{blocked_on_output, measure, repetitions, running, thorough_or_short};
use crate::support::look::{ClockState, shows_clock};
use crate::support::pty::{ProcessStats, Pty, signal, stats};
use crate::support::wait::{Deadline, TIMEOUT, wait_for};
use std::time::{Duration, Instant};

/// Ticks per 1000 seconds at `x1/4` and at `x256`. At the slow rate, even one extra tick after a stop is detected.
const SLOW: u128 = 1_000;
const FAST: u128 = 1_024_000;

/// The allowed growth of memory in KiB, with a margin for the system's own noise.
const MEMORY_MORE_MAX: u64 = 1024;

/// A shell with job control that runs the program, prints the terminal's modes while it is stopped, and resumes it.
const JOB: &str =
    r#"set -m; "$0" --speed x1/4; echo stopped; stty -a; read line; fg; echo ended $?"#;

/// The same, with a script that runs the program.
const SCRIPT_AS_JOB: &str = r#"set -m; sh -c '"$0" --speed x1/4; exit $?' "$0"; echo stopped; stty -a; read line; fg; echo ended $?"#;

/// Starts the program under a script such as [`JOB`], and waits for its first frame.
fn opened_as_a_job(script: &str) -> Pty {
    let mut pty = Pty::in_a_shell(script, &[]);
    pty.wait_for_window();
    pty
}

/// Asserts that no more ticks passed than fit into `ran`. A slow machine only makes `ran` longer.
fn assert_clock(ticks: u64, ran: Duration, ticks_in_1000_s: u128) {
    let most = ran.as_micros() * ticks_in_1000_s / 1_000_000_000;
    assert!(u128::from(ticks) <= most, "{ticks} ticks in {ran:?}, in which {most} fit");
}

/// Checks the terminal and the clock while the job is stopped, and after it resumes.
fn assert_stops_and_comes_back(mut pty: Pty, stop: impl Fn(&mut Pty)) {
    let begin = Instant::now();
    pty.press(" ");
    pty.wait_for_clock(ClockState::Running);
    stop(&mut pty);
    pty.wait_for("stopped");
    let ran_before = begin.elapsed();
    pty.wait_for("icanon");
    pty.assert_restored();
    assert!(!pty.shown().contains("-icanon"), "{}", pty.shown());
    // The stop is the stimulus: it must last longer than a tick.
    std::thread::sleep(thorough_or_short(Duration::from_secs(3), Duration::from_millis(1100)));
    let begin = Instant::now();
    pty.press("\r");
    pty.wait_for_clock(ClockState::Running);
    pty.press(" ");
    let frame = pty.wait_for_clock(ClockState::Paused);
    assert_clock(pty.tick(), ran_before + begin.elapsed(), SLOW);
    assert!(pty.screen().alternate_screen() && pty.screen().hide_cursor());
    assert!(pty.screen().bracketed_paste() && pty.is_raw());
    let anew = settled_frame(&mut pty);
    assert_eq!(trimmed(&frame), trimmed(&anew), "it was drawn whole");
    pty.press("q");
    let end = pty.end();
    assert!(end.shown.contains("ended 0"), "{}", end.shown);
}

#[test]
fn ctrl_z_restores_the_terminal_and_stops_the_clock() {
    for _ in 0..repetitions() {
        assert_stops_and_comes_back(opened_as_a_job(JOB), |pty| pty.press("\x1a"));
    }
}

#[test]
fn ctrl_z_also_stops_a_wrapper_script() {
    for _ in 0..repetitions() {
        assert_stops_and_comes_back(opened_as_a_job(SCRIPT_AS_JOB), |pty| pty.press("\x1a"));
    }
}

#[test]
fn sigtstp_acts_like_ctrl_z() {
    for _ in 0..repetitions() {
        assert_stops_and_comes_back(opened_as_a_job(JOB), |pty| {
            signal(stats::child(pty.pid), "TSTP");
        });
    }
}

/// Runs a script in which a shell has a stopped job, and checks that `kill` ends it and leaves the terminal alone.
fn assert_kill_ends_job(start: &str, stop: impl Fn(&mut Pty)) {
    for (name, code) in [("TERM", 143), ("HUP", 129), ("INT", 130)] {
        // An interactive shell sends the SIGCONT by itself, and restores the modes of a stopped job's terminal.
        let script = format!(
            r"set -m; modes=$(stty -g); {start}; stty $modes; echo stopped; read line; kill -{name} %1; kill -CONT %1
            read line; wait %1; echo ended $?"
        );
        let mut pty = Pty::in_a_shell(&script, &[]);
        stop(&mut pty);
        pty.wait_for("stopped");
        let children = std::fs::read_to_string(format!("/proc/{0}/task/{0}/children", pty.pid));
        let job = children.expect("the shell runs").trim().to_owned();
        pty.press("\r");
        wait_for("the job to end", || {
            let stat = std::fs::read_to_string(format!("/proc/{job}/stat"));
            stat.map_or(true, |stat| stat.contains(") Z ")).then_some(())
        });
        pty.press("\r");
        pty.wait_for(&format!("ended {code}"));
        pty.assert_restored();
        pty.end();
    }
}

#[test]
fn kill_ends_a_stopped_job() {
    let ctrl_z = |pty: &mut Pty| {
        pty.wait_for_window();
        pty.press("\x1a");
    };
    for _ in 0..repetitions() {
        assert_kill_ends_job(r#""$0""#, ctrl_z);
        assert_kill_ends_job(r#""$0"; bg; wait %1"#, ctrl_z);
        assert_kill_ends_job(r#""$0" & wait %1"#, |_| {});
        assert_kill_ends_job(r#""$0""#, |pty| {
            pty.wait_for_window();
            signal(stats::child(pty.pid), "STOP");
        });
    }
}

#[test]
fn a_job_that_was_continued_in_the_background_stops_again_and_comes_back() {
    let script = JOB.replace("echo stopped", "bg; wait %1; echo stopped");
    assert_stops_and_comes_back(opened_as_a_job(&script), |pty| pty.press("\x1a"));
}

#[test]
fn sigstop_stops_the_clock_and_sigcont_redraws_the_screen() {
    for _ in 0..repetitions() {
        let mut pty = Pty::opened(&["--speed", "x256"]);
        let begin = Instant::now();
        pty.press(" ");
        let mut stood = Duration::ZERO;
        pty.wait_for_clock(ClockState::Running);
        for _ in 0..5 {
            pty.signal("STOP");
            ProcessStats::wait_until_stopped(pty.pid);
            // The stop is the stimulus, and its real length is measured.
            let stopped = Instant::now();
            std::thread::sleep(thorough_or_short(
                Duration::from_millis(500),
                Duration::from_millis(100),
            ));
            stood += stopped.elapsed();
            pty.signal("CONT");
            pty.clear_screen();
            pty.wait_for_clock(ClockState::Running);
        }
        pty.press(" ");
        pty.wait_for_clock(ClockState::Paused);
        assert_clock(pty.tick(), begin.elapsed().saturating_sub(stood), FAST);
        pty.press("\x03");
        assert_eq!(pty.end().code, 0);
    }
}

/// The lines of a frame without trailing spaces, which look the same as empty cells.
fn trimmed(frame: &str) -> Vec<&str> {
    frame.lines().map(str::trim_end).collect()
}

/// Resizes the terminal 200 times, including to 0x0.
fn resize_storm(pty: &mut Pty) {
    for round in 0..200_u16 {
        match round % 20 {
            7 => pty.resize(0, 0),
            13 => pty.resize(65535, 65535),
            17 => pty.resize(0, 24),
            _ => pty.resize(1 + round * 37 % 150, 1 + round * 23 % 60),
        }
        if round % 40 == 0 {
            pty.signal("WINCH");
        }
    }
}

#[test]
fn the_frame_is_unchanged_after_a_resize_storm() {
    for _ in 0..repetitions() {
        for keys in ["", "?", ":tick"] {
            let mut pty = Pty::opened(&[]);
            pty.press(keys);
            pty.wait_until("the keys' effect", |screen| {
                let shown = screen.contents();
                match keys {
                    "?" => shown.contains("Help"),
                    _ => shown.contains(keys),
                }
            });
            pty.press("\x0c");
            let frame = settled_frame(&mut pty);
            resize_storm(&mut pty);
            pty.resize(80, 24);
            pty.clear_screen();
            pty.wait_until("the frame of before", |screen| {
                trimmed(&screen.contents()) == trimmed(&frame)
            });
            pty.press("\x03");
            assert_eq!(pty.end().code, 0);
        }
    }
}

/// Redraws until two frames in a row are equal, and returns that frame.
fn settled_frame(pty: &mut Pty) -> String {
    let mut last = String::new();
    let deadline = Deadline::start();
    loop {
        pty.clear_screen();
        pty.redraw();
        let frame = pty.shown();
        if frame == last {
            return frame;
        }
        assert!(!deadline.has_passed(), "no frame stays:\n{frame}");
        last = frame;
    }
}

#[test]
fn a_resize_storm_at_full_speed_ends_in_a_complete_frame() {
    for _ in 0..repetitions() {
        let mut pty = running("max");
        resize_storm(&mut pty);
        pty.resize(80, 24);
        pty.press(" ");
        pty.wait_until("paused at the last size", |screen| {
            let shown = screen.contents();
            shows_clock(&shown, ClockState::Paused) && shown.contains("space run")
        });
        let frame = settled_frame(&mut pty);
        assert!(shows_clock(&frame, ClockState::Paused) && frame.lines().count() <= 24);
        pty.press("?");
        pty.wait_for("Help");
        pty.press("\x1b");
        pty.wait_until("the same again", |screen| trimmed(&screen.contents()) == trimmed(&frame));
        pty.press("q");
        assert_eq!(pty.end().code, 0);
    }
}

#[test]
fn the_program_responds_in_a_terminal_of_size_zero() {
    for _ in 0..repetitions() {
        let mut pty = Pty::opened(&[]);
        pty.resize(0, 0);
        pty.press("s");
        pty.wait_for_tick(1);
        pty.press("q");
        assert_eq!(pty.end().code, 0);
    }
}

#[test]
fn an_unread_terminal_pauses_the_cluster_and_memory_stays_flat() {
    // All instances share one wait. Nothing may happen during it, however long it takes.
    let unread: Vec<_> = (0..repetitions()).map(|_| blocked_on_output("x1/4")).collect();
    let before: Vec<_> = unread.iter().map(|(pty, _)| ProcessStats::of(pty.pid)).collect();
    std::thread::sleep(thorough_or_short(Duration::from_secs(60), Duration::from_millis(400)));
    let mut grown = 0;
    for ((mut pty, ran_before), before) in unread.into_iter().zip(before) {
        let after = ProcessStats::of(pty.pid);
        assert_eq!(after.switches, before.switches, "it woke");
        grown = grown.max(after.memory.saturating_sub(before.memory));
        assert!(grown <= MEMORY_MORE_MAX, "{before:?} {after:?}");
        let again = Instant::now();
        // Drain the earlier output first. It need not fall silent: messages move between ticks.
        pty.read_for(Duration::from_millis(100));
        pty.press(" ");
        pty.wait_for_clock(ClockState::Paused);
        assert_clock(pty.tick(), ran_before + again.elapsed(), SLOW);
        pty.resize(80, 24);
        let frame = settled_frame(&mut pty);
        assert!(shows_clock(&frame, ClockState::Paused) && frame.contains("s tick"), "{frame}");
        pty.press("q");
        assert_eq!(pty.end().code, 0);
    }
    println!("nobody reads: memory grew by {grown} KiB at most, allowed {MEMORY_MORE_MAX} KiB");
}

#[test]
fn keys_pressed_while_the_terminal_is_unread_are_handled_afterwards() {
    measure(TIMEOUT, "keys where nobody reads", || {
        let (mut pty, _) = blocked_on_output("max");
        let before = ProcessStats::of(pty.pid);
        pty.press(&"12".repeat(1000));
        let after = ProcessStats::wait_until_asleep(pty.pid, Duration::from_millis(200));
        assert!(after.memory <= before.memory + MEMORY_MORE_MAX);
        let begin = Instant::now();
        pty.press(" ");
        pty.wait_for_clock(ClockState::Paused);
        pty.press("\x03");
        assert_eq!(pty.end().code, 0);
        begin.elapsed()
    });
}
