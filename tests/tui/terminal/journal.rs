//! The session journal: `--last` restores a session, whenever and however it ended.

use crate::support::environment::temp_folder;
use crate::support::look::{ClockState, ShownClock, server_row, shows_clock};
use crate::support::pty::{PROGRAM, Pty};
use granary::rng::{Purpose, SeededRng};
use granary::tui::frontends::terminal::session_files::RunFiles;
use std::fs;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::time::{Duration, UNIX_EPOCH};

/// Keys that act on the cluster, move in time, or change the speed.
const KEYS: [&str; 26] = [
    " ",
    " ",
    " ",
    "s",
    "s",
    "e",
    "e",
    "t",
    "b",
    "b",
    "E",
    "u",
    "U",
    "x",
    "r",
    "i",
    "H",
    "a",
    "P",
    "+",
    "+",
    "R",
    ":submit leader set x 5\r",
    ":crash s2; tick 7\r",
    ":until leader\r",
    ":mark here\r",
];
/// A screen on which every pane has room.
const SIZE: (u16, u16) = (160, 50);
/// From a server's role to the end of its timer.
const COLUMNS_BEFORE_LOG: usize = 31;
/// The default number of sessions; `GRANARY_SESSIONS` overrides it.
const SESSIONS: u64 = 10;

fn open(state: &Path, words: &[&str]) -> Pty {
    let command: Vec<&str> = [PROGRAM].iter().chain(words).copied().collect();
    let state = state.to_str().expect("a temporary name is text");
    let mut pty = Pty::open_with(SIZE.0, SIZE.1, &command, &[("XDG_STATE_HOME", state)]);
    pty.wait_for_window();
    pty
}

/// The parts of a frame that depend only on the run: without the clock's state and the last two lines.
fn run_dependent_lines(frame: &str) -> Vec<String> {
    let mut lines: Vec<String> = frame.lines().map(|line| line.trim_end().to_owned()).collect();
    lines.truncate(usize::from(SIZE.1) - 2);
    if let Some(header) = lines.first_mut()
        && let Some(ShownClock { tick, is_mid_tick, other_words, .. }) = ShownClock::read(header)
    {
        *header = format!("{tick:?} {is_mid_tick} {}", other_words.join(" "));
    }
    lines
}

/// Whether a restored window shows the same run as a frame of the killed one.
///
/// It opens paused, and several panes look different while the clock runs. So of such a frame, the header and each server's
/// role, term and timer are compared.
fn shows_same_run(killed: &str, restored: &str) -> bool {
    if shows_clock(killed, ClockState::Running) || shows_clock(killed, ClockState::Slowed) {
        header_and_servers(killed) == header_and_servers(restored)
    } else {
        run_dependent_lines(killed) == run_dependent_lines(restored)
    }
}

fn header_and_servers(frame: &str) -> Vec<String> {
    let lines = run_dependent_lines(frame);
    let rows = (1..=5).filter_map(|server| server_row(frame, server));
    let servers = rows.map(|row| row.chars().take(COLUMNS_BEFORE_LOG).collect());
    lines.iter().take(1).cloned().chain(servers).collect()
}

/// Presses random keys, kills the program, and checks that `--last` restores the last frame.
fn a_killed_session_comes_back(seed: u64) {
    let state = temp_folder();
    let mut rng = SeededRng::new(seed, Purpose::Network, 0, 0);
    // A frame between two ticks depends on the wall clock too.
    let mut pty = open(state.path(), &["--no-motion"]);
    for _ in 0..rng.range(1..=40) {
        let key = rng.range(0..=KEYS.len() as u64 - 1);
        pty.press(KEYS[usize::try_from(key).expect("there are few")]);
        // This varies the moment of the kill. Every moment must work.
        pty.read_for(Duration::from_millis(rng.range(0..=30)));
    }
    // If it was killed while finishing a frame, the journal already covers that frame.
    let shown = pty.kill();
    let files = fs::read_dir(state.path().join("granary")).into_iter().flatten().flatten();
    if !files.into_iter().any(|file| file.path().extension().is_some_and(|end| end == "play")) {
        assert!(shown[0].contains("See Raft think."), "seed {seed}: {shown:#?}");
        return;
    }
    let mut again = open(state.path(), &["--last"]);
    again.wait_until("it is there", |screen| !screen.contents().contains("Esc stops here"));
    again.redraw();
    let found = again.shown();
    again.press("q");
    again.end();
    assert_eq!(header_and_servers(&found).len(), 1 + 5, "{found}");
    let is_restored = shown.iter().any(|frame| shows_same_run(frame, &found));
    assert!(is_restored, "seed {seed}:\n{}\n\n{found}", shown[0]);
}

#[test]
fn a_killed_session_is_restored_as_it_was_last_shown() {
    let sessions = std::env::var("GRANARY_SESSIONS").ok().and_then(|count| count.parse().ok());
    (0..sessions.unwrap_or(SESSIONS)).for_each(a_killed_session_comes_back);
}

#[test]
fn each_session_is_kept_in_a_file_that_only_its_owner_can_read() {
    let state = temp_folder();
    let folder = state.path().join("granary");
    for _ in 0..3 {
        let mut pty = open(state.path(), &[]);
        pty.press("s");
        pty.wait_for_tick(1);
        pty.press("q");
        pty.end();
    }
    let rights =
        |path: &Path| fs::metadata(path).expect("it is there").permissions().mode() & 0o777;
    assert_eq!(rights(&folder), 0o700);
    let files: Vec<_> = fs::read_dir(&folder).expect("it is there").flatten().collect();
    assert_eq!(files.len(), 3);
    for file in files {
        assert_eq!(rights(&file.path()), 0o600);
        let text = fs::read_to_string(file.path()).expect("it is text");
        assert!(text.contains("\ntick\n"), "{text}");
    }
}

#[test]
fn a_window_that_cannot_write_its_journal_works_and_says_so_on_exit() {
    let state = temp_folder();
    let file = state.path().join("no-folder");
    fs::write(&file, "").expect("there is room for a file");
    let mut pty = open(&file, &[]);
    pty.press("sss");
    pty.wait_for_tick(3);
    pty.press("q");
    let end = pty.end();
    assert_eq!(end.code, 0);
    assert_eq!(end.shown.matches("this session could not be saved").count(), 1, "{}", end.shown);
}

/// A window whose files cannot grow beyond half a KiB, as on a full disk.
#[cfg(target_os = "linux")]
fn open_on_a_full_disk(state: &Path) -> Pty {
    let script = r#"trap "" XFSZ; ulimit -S -f 1; exec "$0" --no-motion"#;
    let state = state.to_str().expect("a temporary name is text");
    let shell = ["sh", "-c", script, PROGRAM];
    let mut pty = Pty::open_with(SIZE.0, SIZE.1, &shell, &[("XDG_STATE_HOME", state)]);
    pty.wait_for_window();
    // Sent all at once, because a later line would clear the warning.
    pty.press(&":crash s2; restart s2\r".repeat(20));
    pty
}

#[cfg(target_os = "linux")]
#[test]
fn the_journal_resumes_once_the_disk_has_space_again() {
    use rustix::process::{Pid, Resource, getrlimit, prlimit};
    let state = temp_folder();
    let mut pty = open_on_a_full_disk(state.path());
    pty.wait_for("this run is not saved for --last");
    pty.press(":tick 10\r");
    pty.wait_for_tick(10);
    let pid = Pid::from_raw(pty.pid.cast_signed());
    prlimit(pid, Resource::Fsize, getrlimit(Resource::Fsize)).expect("the limit can be lifted");
    // The program retries a second after a failed write. Any longer pause works too.
    pty.read_for(Duration::from_millis(1500));
    pty.press(":tick 30\r");
    pty.wait_for_tick(40);
    let shown = pty.kill().map(|frame| run_dependent_lines(&frame));
    let mut again = open(state.path(), &["--last"]);
    again.wait_for_tick(40);
    assert!(shown.contains(&run_dependent_lines(&again.shown())));
    again.press("q");
    again.end();
}

#[test]
fn a_run_too_long_for_a_command_line_is_restored_from_a_file() {
    let state = temp_folder();
    let mut pty = open(state.path(), &[]);
    for number in 0..40 {
        let text = "long ".repeat(20);
        pty.press(&format!(":submit s1 set k{number} \"{text}{}\"\r", number % 7));
    }
    pty.press("sssb");
    pty.wait_for_tick(2);
    pty.redraw();
    let shown = pty.shown();
    pty.press("q");
    let written = pty.end().written;
    let written = String::from_utf8_lossy(&written).replace('\r', "");
    let (_, line) = written.trim_end().rsplit_once("granary-tui ").expect("a line is printed");
    let mut again = open(state.path(), &[line]);
    again.wait_for_tick(2);
    again.redraw();
    assert_eq!(run_dependent_lines(&again.shown()), run_dependent_lines(&shown));
    again.press("q");
    again.end();
}

#[test]
fn only_old_sessions_are_deleted_from_their_folder() {
    let state = temp_folder();
    let folder = state.path().join("granary");
    fs::create_dir(&folder).expect("there is room for a folder");
    let session = granary::session::journal::MAGIC;
    let foreign =
        [("run-keep-this.txt", "Notes"), ("run-best.play", session), ("run-2026-1.play", "tick")];
    for (name, text) in foreign.into_iter().chain([("run-1-1.part", "")]) {
        fs::write(folder.join(name), text).expect("it can be written");
        let file = fs::File::open(folder.join(name)).expect("it is there");
        file.set_modified(std::time::UNIX_EPOCH).expect("it is ours");
    }
    for number in 1..=25 {
        fs::write(folder.join(format!("run-1-{number}.play")), session).expect("it can be written");
    }
    let mut pty = open(state.path(), &[]);
    pty.press("s");
    pty.wait_for_tick(1);
    pty.press("q");
    pty.end();
    assert!(foreign.iter().all(|(name, _)| folder.join(name).exists()));
    assert_eq!(fs::read_dir(&folder).expect("it is there").count(), 20 + foreign.len());
}

/// Makes this many sessions in one window.
fn make_sessions(state: &Path, count: u64) {
    let mut pty = open(state, &[]);
    for number in 1..=count {
        pty.press(&format!(":new\r:tick {number}\r"));
        pty.wait_for_tick(number);
    }
    pty.press("q");
    pty.end();
}

#[test]
fn a_resumed_session_is_kept_for_as_long_as_its_reader_holds_it() {
    let state = temp_folder();
    let folder = state.path().join("granary");
    fs::create_dir(&folder).expect("there is room for a folder");
    let session = granary::session::journal::MAGIC;
    let path_of = |number: u64| folder.join(format!("run-1-{number}.play"));
    for number in 1..=25 {
        let mut file = fs::File::create(path_of(number)).expect("it can be created");
        file.write_all(session.as_bytes()).expect("it can be written");
        file.set_modified(UNIX_EPOCH + Duration::from_secs(number)).expect("it is ours");
    }
    let are_oldest_kept = || [1, 2, 3].map(|number| path_of(number).exists());

    let mut run_files = RunFiles::default();
    assert!(run_files.resume(&path_of(1)).is_some());
    let mut other_window = RunFiles::default();
    assert!(other_window.resume(&path_of(2)).is_some());
    make_sessions(state.path(), 1);
    assert_eq!(are_oldest_kept(), [true, true, false]);

    drop(run_files);
    make_sessions(state.path(), 1);
    assert_eq!(are_oldest_kept(), [false, true, false]);
}

#[test]
fn the_sessions_of_open_windows_are_kept_and_those_of_killed_ones_grow_old() {
    let state = temp_folder();
    let is_kept = |ticks: u64| {
        let files = fs::read_dir(state.path().join("granary")).expect("it is there").flatten();
        let mut texts = files.filter_map(|file| fs::read_to_string(file.path()).ok());
        texts.any(|text| text.contains(&format!("\ntick {ticks}\n")))
    };
    let at_tick = |ticks: u64| {
        let mut pty = open(state.path(), &[]);
        pty.press(&format!(":tick {ticks}\r"));
        pty.wait_for_tick(ticks);
        pty
    };
    at_tick(101).kill();
    let resumed = open(state.path(), &["--last"]);
    at_tick(102).kill();
    let mut first = at_tick(103);
    let mut set_aside = at_tick(104);
    set_aside.press(":new\r");
    set_aside.wait_for_tick(0);
    make_sessions(state.path(), 35);
    assert_eq!([101, 102, 103, 104].map(is_kept), [true, false, true, true]);
    assert_eq!(fs::read_dir(state.path().join("granary")).expect("it is there").count(), 20 + 3);

    first.press("q");
    first.end();
    open(state.path(), &["--last"]).wait_for_tick(103);
    resumed.kill();
    make_sessions(state.path(), 1);
    assert_eq!([101, 103, 104].map(is_kept), [false, true, true]);
}
