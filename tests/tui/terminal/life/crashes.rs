//! Panics and SIGKILL: the terminal is restored, the run is saved, and no file is left half written.

use super::{repetitions, shell_in};
use crate::support::environment::temp_folder;
use crate::support::look::ClockState;
use crate::support::look::server_row;
use crate::support::pty::{Pty, signal, stats};
use granary::play::parse_play;
use std::fs::File;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::time::Duration;

/// A panic message with escape sequences.
const HOSTILE: &str = "Y\u{1b}]0;owned\u{7}\u{202e}";

/// The stem of the saved play's file name.
const SAVED: &str = "granary-bug";

/// Starts the program in `folder`, set to panic in `place`, and runs a few actions.
fn opened_to_panic(folder: &Path, place: &str, is_running: bool) -> Pty {
    let env = [
        ("GRANARY_PANIC_ON_KEY", HOSTILE),
        ("GRANARY_PANIC_IN", place),
        ("FOLDER", folder.to_str().expect("a temporary name is text")),
    ];
    let mut pty = Pty::in_a_shell(r#"cd "$FOLDER"; exec "$0""#, &env);
    pty.wait_for_window();
    pty.press("3t");
    pty.press("s");
    pty.wait_for_tick(1);
    if is_running {
        pty.press(" ");
        pty.wait_for_clock(ClockState::Running);
    }
    pty
}

#[test]
fn a_panic_in_any_thread_restores_the_terminal_reports_the_bug_and_saves_the_run() {
    for _ in 0..repetitions() {
        for place in ["loop", "frame", "reader", "signals"] {
            for is_running in [false, true] {
                let folder = temp_folder();
                let mut pty = opened_to_panic(folder.path(), place, is_running);
                pty.press("Y");
                if place == "signals" {
                    pty.wait_for("there is nothing to return to");
                    pty.signal("WINCH");
                }
                assert_panic_is_handled(pty, folder.path());
            }
        }
    }
}

/// Here the write that blocks is not the main thread's, so a signal does not wake it.
#[test]
fn a_panic_restores_a_terminal_whose_buffer_is_full() {
    let folder = temp_folder();
    let mut pty = opened_to_panic(folder.path(), "loop", false);
    // This ends the glide of the last step, whose frames would wait for the full terminal.
    pty.redraw();
    fill_terminal_of(pty.pid);
    pty.press("Y");
    assert_eq!(pty.wait_for_exit_then_read().code, 101);
    assert!(pty.shown().contains("this is a bug"), "{}", pty.shown());
}

/// Writes NUL bytes, which show nothing, to a process's terminal until it takes no more.
fn fill_terminal_of(pid: u32) {
    let mut options = File::options();
    options.write(true).custom_flags(libc::O_NONBLOCK | libc::O_NOCTTY);
    let mut terminal = options.open(format!("/proc/{pid}/fd/1")).expect("the process lives");
    // Bounded: the test does not read the terminal, so its buffer fills.
    while terminal.write(&[0]).is_ok() {
        // Bounded: the test does not read the terminal, so its buffer fills.
        while terminal.write(&[0]).is_ok() {}
        // The driver may still read ahead, which makes room again.
        std::thread::sleep(Duration::from_millis(100));
    }
}

fn assert_panic_is_handled(pty: Pty, folder: &Path) {
    let end = pty.end();
    assert_eq!((end.code, end.exit.is_by_signal), (101, false));
    let written = String::from_utf8(end.written).expect("it writes UTF-8");
    let (_, behind) = written.rsplit_once("\x1b[?1049l").expect("it restores");
    let said: Vec<&str> = behind.split("\r\n").collect();
    assert!(!behind.contains(['\u{1b}', '\u{7}', '\u{202e}']), "{said:?}");
    let message = said[0];
    assert!(message.starts_with("granary-tui: this is a bug: "), "{said:?}");
    assert!(message.contains(r"Y\e]0;owned\x07\u{202e}"), "{message}");
    assert_eq!(written.matches("this is a bug").count(), 1);
    let file = format!("{SAVED}.play");
    assert!(said[1].ends_with(&format!("saved as {file}")), "{said:?}");
    let replay = said[3];
    assert!(replay.starts_with("granary-tui --do 'set pipeline off; elect s3; tick"), "{said:?}");
    assert_eq!(said[4..], [""], "nothing else is said");
    let saved = std::fs::read_to_string(folder.join(&file)).expect("it is saved");
    assert!(saved.contains("\nelect s3\ntick"), "{saved}");
    parse_play(&saved).unwrap_or_else(|mistake| panic!("{mistake}\n{saved}"));
    let (code, ran) = shell_in(folder, &format!("granary-tui run --state {file}"));
    assert_eq!(code, Some(0), "{ran}");
    // The line and the play end in the same state.
    let at = |line: &str| shell_in(folder, &format!("{line} --print")).1;
    let (line, play) = (at(replay), at(&format!("granary-tui {file} --at end")));
    assert_eq!(nodes_of(&line), nodes_of(&play));
}

/// The rows of the five servers in a frame.
fn nodes_of(frame: &str) -> Vec<&str> {
    (1..=5)
        .map(|server| {
            server_row(frame, server).unwrap_or_else(|| panic!("no s{server} on:\n{frame}"))
        })
        .collect()
}

#[test]
fn a_second_panic_does_not_overwrite_the_first_saved_run() {
    let folder = temp_folder();
    for count in 1..=3 {
        let mut pty = opened_to_panic(folder.path(), "loop", false);
        pty.press("Y");
        pty.end();
        let saved = std::fs::read_dir(folder.path()).expect("the folder is there");
        assert_eq!(saved.count(), count);
    }
}

/// Starts the program, and starts it again after Enter. In between it turns on bold, as a frame cut off by a kill might.
const TWICE: &str =
    r#""$0"; echo "killed $?"; read line; printf "\033[1m"; "$0"; echo "ended $?"; stty -a"#;

#[test]
fn the_next_start_after_a_kill_reports_the_raw_terminal_and_restores_it() {
    for _ in 0..repetitions() {
        let mut pty = Pty::in_a_shell(TWICE, &[]);
        pty.wait_for_window();
        pty.press("s");
        pty.wait_for_tick(1);
        signal(stats::child(pty.pid), "KILL");
        pty.wait_for("killed 137");
        assert!(pty.is_raw(), "nobody could restore it");
        pty.press("\n");
        pty.wait_for("a killed program left this terminal in raw mode");
        pty.press("q");
        let end = pty.end();
        assert!(end.shown.contains("ended 0"), "{}", end.shown);
        assert!(end.shown.contains(" icanon"), "{}", end.shown);
    }
}

#[test]
fn a_sane_terminal_is_not_reported_as_raw() {
    let mut pty = Pty::opened(&[]);
    let frame = pty.shown();
    assert!(!frame.contains("raw"), "{frame}");
    pty.press("q");
    assert_eq!(pty.end().code, 0);
}

/// Limits files to 512 bytes, so that the kernel kills the program in the middle of a save.
const CUT_SHORT: &str = r#"cd "$FOLDER"; ulimit -f 1; exec "$0" --do "$STATEMENTS""#;
const WHOLE: &str = r#"cd "$FOLDER"; exec "$0" --do "$STATEMENTS""#;

fn save(script: &str, folder: &Path, keys: &str) -> Pty {
    // All statements differ, because repeats would be saved as one line.
    let instructions = (1..=40).map(|ticks| format!("crash s1; restart s1; tick {ticks}"));
    let instructions = instructions.collect::<Vec<_>>().join("; ");
    let env = [
        ("FOLDER", folder.to_str().expect("a temporary name is text")),
        ("STATEMENTS", instructions.as_str()),
    ];
    let mut pty = Pty::in_a_shell(script, &env);
    pty.wait_for_window();
    pty.press("W");
    pty.wait_for("save as");
    pty.press(&format!("\x15mine\r{keys}"));
    pty
}

#[test]
fn a_kill_in_the_middle_of_a_save_leaves_what_was_there() {
    for _ in 0..repetitions() {
        let folder = temp_folder();
        let file = folder.path().join("mine.play");
        let mut cut_short = save(CUT_SHORT, folder.path(), "");
        assert_eq!(cut_short.wait_for_exit_unread().code, 128 + 25);
        assert!(!file.exists(), "half a play must not look like one");
        let mut whole = save(WHOLE, folder.path(), "");
        whole.wait_for("saved as");
        whole.press("\x03");
        assert_eq!(whole.end().code, 0);
        let saved = std::fs::read_to_string(&file).expect("it is saved");
        assert!(saved.len() > 1000 && saved.ends_with('\n'), "{saved}");
        // A killed save leaves its temporary file behind, which must not look like a play.
        let names = std::fs::read_dir(folder.path()).expect("the folder is there").flatten();
        let is_play = |name: &std::ffi::OsString| name.to_string_lossy().ends_with(".play");
        assert_eq!(names.map(|entry| entry.file_name()).filter(is_play).count(), 1);
        let mut over = save(CUT_SHORT, folder.path(), "mine\r");
        assert_eq!(over.wait_for_exit_unread().code, 128 + 25);
        assert_eq!(std::fs::read_to_string(&file).ok(), Some(saved));
        let (code, ran) = shell_in(folder.path(), "granary-tui run mine.play");
        assert_eq!(code, Some(0), "{ran}");
    }
}

#[test]
fn a_kill_during_repeated_saves_leaves_a_complete_play() {
    let folder = temp_folder();
    let file = folder.path().join("mine.play");
    let mut whole = save(WHOLE, folder.path(), "");
    whole.wait_for("saved as");
    for _ in 0..3 * repetitions() {
        // Each tick makes the run differ from the file, so that the window asks before it overwrites.
        whole.press(&"sW\x15mine\rmine\r".repeat(5));
        whole.signal("KILL");
        assert_eq!(whole.wait_for_exit_unread().code, 137);
        let saved = std::fs::read_to_string(&file).expect("it is there");
        assert!(saved.ends_with('\n'), "{saved}");
        parse_play(&saved).unwrap_or_else(|mistake| panic!("{mistake}\n{saved}"));
        std::fs::write(&file, "tick\n").expect("it can be written");
        whole = save(WHOLE, folder.path(), "mine\r");
        whole.wait_for("saved as");
    }
    whole.press("\x03");
    assert_eq!(whole.end().code, 0);
}

/// Restoring pauses briefly. If that takes too long, as on a busy machine, the restore sequence is written again.
#[test]
fn a_slow_restore_does_not_clear_the_main_screen() {
    const SLOW_SLEEP: &str = "#include <poll.h>\n\
        int nanosleep(void) { return poll(0, 0, 200); }\n\
        int clock_nanosleep(void) { return poll(0, 0, 200); }\n";
    let Some(library) = crate::support::preload::Preload::build(SLOW_SLEEP) else { return };
    let folder = temp_folder();
    let name = folder.path().to_str().expect("a temporary name is text");
    let env = [library.variables(), [("GRANARY_PANIC_ON_KEY", "Y"), ("FOLDER", name)]].concat();
    let mut pty = Pty::in_a_shell(r#"cd "$FOLDER"; exec "$0""#, &env);
    pty.wait_for_window();
    pty.press("Y");
    assert_eq!(pty.end().code, 101);
}
