//! Saving on a file system that cannot sync, and the reports of a save that fails.

use crate::support::cli::{Folder, program, run_command};
use crate::support::preload::Preload;
use crate::support::pty::{PROGRAM, Pty};

/// Makes the standard library's syncs fail with this error.
fn failing_sync(error: &str) -> Option<Preload> {
    let body = format!("(int file) {{ errno = {error}; return -1; }}");
    Preload::build(&format!("#include <errno.h>\nint fsync{body}\nint fdatasync{body}\n"))
}

fn open_lesson(data_folder: &str, variables: &[(&str, &str)]) -> Pty {
    let variables = [variables, &[("XDG_DATA_HOME", data_folder)]].concat();
    let mut pty = Pty::open_with(160, 40, &[PROGRAM], &variables);
    pty.wait_for_window();
    pty.press("L");
    pty.wait_for_frame("Lessons");
    pty.press("\rn");
    pty.wait_for_frame(" 1 of ");
    pty
}

#[test]
fn commands_save_if_syncing_is_unsupported_but_not_if_it_fails() {
    for (error, code) in [("ENOTSUP", 0), ("EINVAL", 0), ("ENOTTY", 0), ("ENOSYS", 0), ("EIO", 2)] {
        let Some(library) = failing_sync(error) else { return };
        for (words, name) in [("--svg a.svg", "a.svg"), ("run figure-7 --wal s1 a.wal", "a.wal")] {
            let folder = Folder::with(&[]);
            let mut command = program(&words.split(' ').collect::<Vec<_>>());
            let ran =
                run_command(command.envs(library.variables()).current_dir(folder.path("")), b"");
            assert_eq!(ran.code, code, "{error}, {words}: {}", ran.err);
            assert_eq!(folder.path(name).exists(), code == 0, "{error}, {words}");
        }
    }
}

#[test]
fn the_window_saves_a_play_and_progress_if_syncing_is_unsupported() {
    let Some(library) = failing_sync("ENOTSUP") else { return };
    let folder = Folder::with(&[]);
    let mut pty = open_lesson(&folder.path_string(""), &library.variables());
    pty.press(&format!("W\x15{}\r\x03", folder.path_string("mine.play")));
    pty.end();
    assert!(folder.path("mine.play").exists());
    assert!(folder.path("granary/course").exists());
}

#[test]
fn progress_that_cannot_be_saved_is_reported_at_once_and_on_exit() {
    const WARNING: &str = "lesson progress is not saved";
    for obstacle in ["granary", "granary/course/file"] {
        let folder = Folder::with(&[(obstacle, b"")]);
        let mut pty = open_lesson(&folder.path_string(""), &[]);
        pty.wait_for(WARNING);
        pty.press("q");
        let shown = pty.end().shown;
        assert!(shown.contains(WARNING), "{shown}");
    }
}

#[test]
fn progress_that_could_not_be_saved_is_saved_with_the_next_lesson() {
    let folder = Folder::with(&[("granary", b"")]);
    let mut pty = open_lesson(&folder.path_string(""), &[]);
    pty.wait_for("is not saved");
    std::fs::remove_file(folder.path("granary")).expect("it is there");
    pty.press(":open lessons/first-election\rn");
    pty.wait_for_frame("Five servers have just started");
    pty.press("q");
    assert!(!pty.end().shown.contains("is not saved"));
    let progress = std::fs::read_to_string(folder.path("granary/course")).expect("it is saved");
    assert!(
        progress.contains("what-a-log-is-for") && progress.contains("first-election"),
        "{progress}"
    );
}

#[test]
fn a_task_that_cannot_be_restored_is_reported_on_exit() {
    let folder = Folder::with(&[
        ("granary", b""),
        ("task.play", b"cluster 3\ngoal leader \"Elect one.\"\n"),
    ]);
    let command = [PROGRAM, &folder.path_string("task.play"), "--at", "end"];
    let mut pty = Pty::open_with(160, 40, &command, &[("XDG_STATE_HOME", &folder.path_string(""))]);
    pty.wait_for_window();
    pty.press(":isolate s2; tick 1\r");
    pty.wait_for_tick(1);
    pty.press("\x03");
    let shown = pty.end().shown;
    assert!(shown.contains("but not your task"), "{shown}");
}
