//! Exporting a run from a terminal: the replay command printed on exit, the clipboard, and saved plays.

use crate::support::cli::Folder;
use crate::support::environment::{clean_command, temp_folder};
use crate::support::look::{ShownClock, shows_tick};
use crate::support::preload::Preload;
use crate::support::process::OutputOrTimeout;
use crate::support::pty::{PROGRAM, Pty};
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;

/// All that was printed after the window closed.
fn printed_with_headings(written: &[u8]) -> String {
    let written = String::from_utf8_lossy(written);
    let (_, behind) = written.rsplit_once("\x1b[?1049l").expect("the window was left");
    behind.replace('\r', "").trim().to_owned()
}

/// The replay command printed after the window closed.
fn printed(written: &[u8]) -> String {
    let lines = printed_with_headings(written);
    // Without this heading, the command would look like an error.
    let line = lines.strip_prefix("To return to this moment:\n");
    assert!(line.is_some() || lines.is_empty(), "{lines}");
    line.unwrap_or_default().to_owned()
}

/// The output of a shell command, with the program on the path.
fn in_a_shell(line: &str) -> String {
    let ran = clean_command("sh").args(["-c", line]).output_or_timeout().expect("there is a shell");
    let complaint = String::from_utf8_lossy(&ran.stderr).into_owned();
    assert!(ran.status.success(), "{line}: {complaint}");
    String::from_utf8(ran.stdout).expect("it prints UTF-8")
}

fn trimmed(frame: &str) -> Vec<String> {
    let lines = frame.lines().map(|line| line.trim_end().to_owned());
    lines.collect()
}

#[test]
fn the_command_printed_on_exit_restores_the_same_frame() {
    // `e` moves the rows together, which is no part of the run. Seven are that close anyway.
    let mut pty = Pty::opened(&["--color", "never", "--nodes", "7"]);
    pty.press("t");
    pty.press("sss");
    pty.wait_for_tick(3);
    pty.press("c");
    pty.wait_for("client>");
    pty.press("x \"it's\"\r");
    pty.press("ee");
    let frame = pty.wait_for_frame_where("a part of tick 4", |shown| {
        ShownClock::read(shown).is_some_and(|clock| clock.tick == Some(4) && clock.is_mid_tick)
            && shown.contains("? help")
    });
    pty.press("q");
    let end = pty.end();
    assert_eq!(end.code, 0);
    let line = printed(&end.written);
    assert!(line.starts_with("granary-tui --do \""), "{line}");
    // It is wider than the terminal, so it is broken between two statements.
    assert_eq!(line.lines().count(), 2, "{line}");
    let again = in_a_shell(&format!("{line} --print --size 80x24"));
    assert_eq!(trimmed(&again), trimmed(&frame), "{line}");
}

#[test]
fn this_moment_is_the_one_on_the_screen_even_if_its_run_has_just_been_opened() {
    for (line, shown, command) in [
        (":open figure-7\r", "s7", "granary-tui figure-7"),
        (":logs 1 1 / 1 / 1\r", "Answers", "preset s1"),
    ] {
        let mut pty = Pty::opened(&[]);
        pty.press("1tss");
        pty.wait_for_tick(2);
        pty.press(line);
        pty.wait_for(shown);
        pty.press("q");
        let lines = printed_with_headings(&pty.end().written);
        let (earlier, current) = lines.split_once("To return to this moment:").expect("a heading");
        assert!(earlier.contains("elect s1") && current.contains(command), "{lines}");
    }
}

#[test]
fn quitting_prints_nothing_if_nothing_was_done() {
    let mut pty = Pty::opened(&[]);
    pty.press("q");
    assert_eq!(printed(&pty.end().written), "");
}

#[test]
fn the_commands_printed_on_exit_refer_to_a_saved_run_and_a_lesson_by_name() {
    let folder = temp_folder();
    let name = folder.path().join("mine.play").to_str().expect("its name is text").to_owned();
    let mut pty = Pty::open(160, 40);
    pty.wait_for_window();
    pty.press("sss");
    pty.wait_for_tick(3);
    pty.press(&format!(":save {name}\r"));
    pty.wait_for("saved as");
    pty.press(&format!(":open {name}\r"));
    pty.wait_for("A saved run.");
    pty.press(":open lesson 4\r");
    pty.wait_for("4 Three candidates");
    pty.press("\x1b[6~");
    pty.wait_for("1 of 13");
    pty.press("q");
    let lines = printed_with_headings(&pty.end().written);
    let (saved, lesson) = lines.split_once("\nTo return to this moment:\n").expect("two runs");
    let heading = "To return to the earlier run that you left at tick 3:";
    assert_eq!(saved, format!("{heading}\ngranary-tui {name} --at end"));
    assert!(lesson.starts_with("granary-tui lessons/nobody-wins --at 'line "), "{lesson}");
    let again = in_a_shell(&format!("{lesson} --print --size 160x40"));
    assert!(again.contains("1 of 13"), "{again}");
}

#[test]
fn y_sends_the_replay_command_to_the_terminal_and_promises_nothing() {
    let mut pty = Pty::opened(&[]);
    pty.press("s");
    pty.wait_for_tick(1);
    pty.press("y");
    pty.wait_for("copied if your terminal allows it");
    pty.press("\x03");
    let end = pty.end();
    assert_eq!(printed(&end.written), "granary-tui --do 'set pipeline off; tick'");
    let written = String::from_utf8_lossy(&end.written);
    // The same command in base64.
    assert!(
        written.contains("\x1b]52;c;Z3JhbmFyeS10dWkgLS1kbyAnc2V0IHBpcGVsaW5lIG9mZjsgdGljayc="),
        "{written:?}"
    );
}

#[test]
fn y_uses_the_desktops_program_only_in_a_local_session() {
    for (connection, is_local) in [("", true), ("192.0.2.1 50000 192.0.2.2 22", false)] {
        let folder = temp_folder();
        let clipboard = folder.path().join("clipboard");
        let takes_it = format!("read -r line; echo \"$line\" > '{}'", clipboard.display());
        for (name, script) in [("wl-copy", "exit 1"), ("xclip", &takes_it)] {
            let file = folder.path().join(name);
            std::fs::write(&file, format!("#!/bin/sh\n{script}\n")).expect("it can be written");
            std::fs::set_permissions(&file, Permissions::from_mode(0o755)).expect("it is ours");
        }
        let path = folder.path().to_str().expect("its name is text");
        let env = [("PATH", path), ("SSH_CONNECTION", connection)];
        let mut pty = Pty::open_with(80, 24, &[PROGRAM], &env);
        pty.wait_for_window();
        pty.press("sy");
        pty.wait_for(if is_local { "copied: granary-tui" } else { "if your terminal allows it" });
        let copied = std::fs::read_to_string(&clipboard).ok();
        assert_eq!(
            copied.as_deref(),
            is_local.then_some("granary-tui --do 'set pipeline off; tick'\n")
        );
    }
}

#[test]
fn a_copy_under_gnu_screen_is_passed_through_to_the_outer_terminal() {
    let mut pty = Pty::open_with(80, 24, &[PROGRAM], &[("STY", "123.pts-0")]);
    pty.wait_for_window();
    pty.press("s");
    pty.wait_for_tick(1);
    pty.press("y");
    pty.wait_for("--do 'set pipeline off; tick'");
    pty.press("\x03");
    let written = pty.end().written;
    let written = String::from_utf8_lossy(&written);
    let (_, behind) = written.split_once("\x1bP\x1b]52;c;").expect("it is wrapped");
    let (wrapped, _) = behind.split_once("\x1b\\").expect("the wrapping ends");
    assert_eq!(wrapped, "Z3JhbmFyeS10dWkgLS1kbyAnc2V0IHBpcGVsaW5lIG9mZjsgdGljayc=\x07");
}

#[test]
fn a_saved_run_is_a_passing_play_and_overwriting_needs_confirmation() {
    let folder = temp_folder();
    let file = folder.path().join("mine.play");
    let name = file.to_str().expect("its name is text").to_owned();
    let mut pty = Pty::open(160, 40);
    pty.wait_for_window();
    pty.press("t");
    pty.press("sss");
    pty.wait_for_tick(3);
    pty.press("W");
    pty.wait_for("save as: 5-servers-tick-3.play");
    pty.press(&format!("\x15{}\r", name.trim_end_matches(".play")));
    pty.wait_for(&format!("saved as {name}: granary-tui {name} --at end"));
    let saved = std::fs::read_to_string(&file).expect("it is written");
    in_a_shell(&format!("granary-tui run {name}"));
    let again = in_a_shell(&format!("granary-tui {name} --at end --print --size 80x24"));
    assert!(shows_tick(&again, 3), "{again}");
    let changed = saved.replacen("role=leader", "role=follower", 1);
    assert_ne!(saved, changed);
    std::fs::write(&file, &changed).expect("it can be changed");
    let line = changed
        .lines()
        .position(|line| line.contains("s1 role"))
        .expect("s1 is expected to be something");
    let told = in_a_shell(&format!("granary-tui run {name} || test $? = 1"));
    assert!(told.starts_with(&format!("FAILED {name}:{}:1: ", line + 1)), "{told}");
    // Overwriting requires typing the name a second time.
    pty.press("W");
    pty.wait_for("save as:");
    pty.press("\r");
    pty.wait_for("already exists: type its name again");
    assert_eq!(std::fs::read_to_string(&file).ok(), Some(changed));
    pty.press(&format!("{name}\r"));
    pty.wait_for("saved as");
    assert_eq!(std::fs::read_to_string(&file).ok(), Some(saved));
    pty.press("W");
    pty.wait_for("save as:");
    pty.press(&format!("\x15{name}/no\r"));
    pty.wait_for("cannot write");
    pty.press("\x03");
    assert_eq!(pty.end().code, 0);
}

/// Makes `fchmod` fail, as it does on Windows drives under Linux.
const FAILING_FCHMOD: &str =
    "#include <errno.h>\nint fchmod(int file, unsigned mode) { errno = EPERM; return -1; }\n";

#[test]
fn a_play_can_be_overwritten_on_a_file_system_without_permissions() {
    let folder = temp_folder();
    let file = folder.path().join("mine.play");
    std::fs::write(&file, "an old one").expect("there is room for a file");
    let name = file.display().to_string();
    let Some(library) = Preload::build(FAILING_FCHMOD) else { return };
    let mut pty = Pty::open_with(160, 40, &[PROGRAM], &library.variables());
    pty.wait_for_window();
    pty.press("sW");
    pty.wait_for("save as:");
    pty.press(&format!("\x15{name}\r"));
    pty.wait_for("already exists: type its name again");
    pty.press(&format!("{name}\r"));
    pty.wait_for("saved as");
    assert!(std::fs::read_to_string(&file).expect("it is there").contains("\ntick"));
    pty.press("\x03");
    assert_eq!(pty.end().code, 0);
}

#[test]
fn quitting_after_starting_over_or_opening_a_rules_play_prints_the_earlier_run() {
    let mut pty = Pty::opened(&[]);
    pty.press("sss");
    pty.wait_for_tick(3);
    pty.press("R");
    pty.wait_for_tick(0);
    pty.press("q");
    assert_eq!(
        printed_with_headings(&pty.end().written),
        "To return to the moment before the reset:\ngranary-tui --do 'set pipeline off; tick 3'"
    );
    let mut pty = Pty::opened(&[]);
    pty.press("sss");
    pty.wait_for_tick(3);
    pty.press(":rules\r");
    pty.wait_for("one-vote-per-term");
    pty.press("\r");
    pty.wait_for_tick(0);
    pty.press("q");
    let lines = printed_with_headings(&pty.end().written);
    assert!(
        lines.contains("left at tick 3:\ngranary-tui --do 'set pipeline off; tick 3'\n"),
        "{lines}"
    );
}

#[test]
fn a_path_may_be_in_double_quotes() {
    let folder = temp_folder();
    let path = folder.path().join("a b.play");
    let mut pty = Pty::open(160, 40);
    pty.wait_for_window();
    pty.press("sss");
    pty.wait_for_tick(3);
    pty.press(&format!(":save \"{}\"\r", path.display()));
    pty.wait_for("saved as");
    assert!(path.is_file());
    pty.press(&format!(":open \"{}\"\r", path.display()));
    pty.wait_for("A saved run.");
}

/// Opens a window by a shell script that runs in `folder`.
fn opened_in(folder: &Folder, script: &str) -> Pty {
    let script = format!("cd \"$FOLDER\"; {script}");
    let mut pty = Pty::in_a_shell(&script, &[("FOLDER", &folder.path_string(""))]);
    pty.wait_for_window();
    pty
}

#[test]
fn the_window_asks_unless_a_file_is_empty_or_an_earlier_picture() {
    let folder = Folder::with(&[("a.svg", b""), ("b.svg", b"<svg>mine</svg>")]);
    let contents = |name| std::fs::read_to_string(folder.path(name)).expect("the file exists");
    let mut pty = opened_in(&folder, "exec \"$0\"");
    pty.press(":save a.svg\r");
    pty.wait_for("saved as a.svg");
    let first = contents("a.svg");
    pty.press("s:save ./a.svg\r");
    pty.wait_for("saved as ./a.svg");
    assert_ne!(contents("a.svg"), first);
    pty.press(":save b.svg\r");
    pty.wait_for("b.svg already exists");
    assert_eq!(contents("b.svg"), "<svg>mine</svg>");
    pty.press("\x15week3/b.svg\r");
    pty.wait_for("folder week3");
}

#[test]
fn a_hand_in_replaces_a_solved_one_only_on_request_and_never_another_file() {
    let folder =
        Folder::with(&[("task.play", include_bytes!("../../cli/exercises/higher-term.play"))]);
    let hand_in = || std::fs::read_to_string(folder.path("ada.play")).expect("the file exists");
    let mut pty = opened_in(&folder, "exec \"$0\" task.play");
    pty.press("\x1b[6~\x1b[6~");
    pty.wait_for("Make s3 the leader");
    pty.press("WAda\r");
    pty.wait_for("saved ada.play: the goal is not reached");
    pty.press(":isolate s3; tick 40; heal; tick 30\r");
    pty.wait_for("Done, in 2 actions");
    pty.press("W\r");
    pty.wait_for("saved ada.play: goal reached");
    let solved = hand_in();
    let mut pty = opened_in(&folder, "exec \"$0\" task.play");
    pty.press("\x1b[6~\x1b[6~");
    pty.wait_for("Make s3 the leader");
    pty.press("WAda\r");
    pty.wait_for("ada.play has a better answer");
    assert_eq!(hand_in(), solved);
    pty.press("Ada\r");
    pty.wait_for("saved ada.play: the goal is not reached");
    assert_ne!(hand_in(), solved);

    let for_another_task = hand_in().replace("seed 8", "seed 9");
    std::fs::write(folder.path("ada.play"), &for_another_task).expect("it can be changed");
    pty.press("W\r");
    pty.wait_for("saved ada-a-new-leader");
    assert_eq!(hand_in(), for_another_task);
}

#[test]
fn a_hand_in_replaces_only_an_unedited_one_for_the_same_task_that_is_no_better() {
    let exercise = |task| format!("title \"Week 3\"\ncluster 3\n{task}\nallow elect flush crash\n");
    let first = exercise("goal leader s2 \"Elect one.\"");
    let second = exercise("goal leader s3 \"Elect one.\"");
    let folder = Folder::with(&[("a.play", first.as_bytes()), ("b.play", second.as_bytes())]);
    let file = folder.path("ada-king.play");
    let save = |play: &str, steps: &str, reply: &str| {
        let mut pty = opened_in(&folder, &format!("exec \"$0\" {play}"));
        pty.press("\x1b[6~");
        pty.wait_for("Elect one.");
        pty.press(&format!(":{steps}; flush\r"));
        pty.wait_for("Done, in");
        pty.press("W\x15Ada King\r");
        pty.wait_for(reply);
        std::fs::read_to_string(&file).expect("the file exists")
    };
    save("a.play", "crash s1; elect s2", "saved ada-king.play");
    let solved = save("a.play", "elect s2", "saved ada-king.play");
    assert_eq!(save("b.play", "elect s3", "saved ada-king-week-3.play"), solved);
    assert_eq!(save("a.play", "crash s1; elect s2", "has a better answer"), solved);
    let annotated = format!("{solved}# Two of three votes are enough.\n");
    std::fs::write(&file, &annotated).expect("it can be changed");
    assert_eq!(save("a.play", "elect s2", "saved ada-king-week-3-2.play"), annotated);
}

#[test]
fn a_run_is_saved_in_a_folder_whose_parent_is_closed() {
    let Some(as_user) = crate::support::shell::unprivileged() else { return };
    let folder = Folder::with(&[]);
    let script = format!("mkdir open; cd open; chmod 0 ..; {as_user} \"$0\"; chmod 700 ..");
    let mut pty = opened_in(&folder, &script);
    pty.press("s:save mine\r");
    pty.wait_for("saved as mine.play");
    pty.press("q");
    assert_eq!(pty.end().code, 0);
    assert!(folder.path("open/mine.play").is_file());
}

#[test]
fn a_tilde_stands_for_the_home_folder_when_saving_and_opening() {
    let home = temp_folder();
    let env = [("HOME", home.path().to_str().expect("a temporary name is text"))];
    let mut pty = Pty::in_a_shell(r#"exec "$0" --do 'set pipeline off; tick 3'"#, &env);
    pty.wait_for_window();
    pty.press("W~/my\\ run\r");
    pty.wait_for("saved as");
    assert!(home.path().join("my run.play").is_file());
    std::fs::write(home.path().join("other.play"), "cluster 2").expect("it can be written");
    pty.press(":open ~/other.play\r");
    pty.wait_until("a cluster of two", |screen| {
        let shown = screen.contents();
        shown.contains("s2 follower") && !shown.contains("s3 follower")
    });
}
