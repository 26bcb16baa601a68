//! A bare name means the built-in play in every command, and a file of that name is mentioned.

use crate::support::cli::{Folder, RunOutput, program, run_command};

const OWN: &[u8] = b"title \"My own\"\ncluster 2\nnote \"mine\"\nexpect leader\n";

fn run_in(folder: &Folder, args: &[&str]) -> RunOutput {
    run_command(program(args).current_dir(folder.path("")), b"")
}

#[test]
fn the_verdict_and_the_frame_are_those_of_the_built_in_play() {
    let names = [
        "figure-4",
        "figure-8",
        "fig6",
        "late-append",
        "8",
        "practice",
        "practice-7",
        "challenge 2",
    ];
    for name in names {
        for (file, path) in
            [(format!("{name}.play"), format!("{name}.play")), (name.into(), format!("./{name}"))]
        {
            let folder = Folder::with(&[(&file, OWN)]);
            let notice = format!("this is the built-in play; for your file, write {path}");
            let verdict = run_in(&folder, &["run", "--quiet", name]).out;
            assert!(verdict.starts_with("ok ") && verdict.contains(&notice), "{verdict}");
            let frame = run_in(&folder, &[name, "--print"]);
            assert!(!frame.out.contains("My own") && frame.err.contains(&notice), "{}", frame.err);
            assert_eq!(run_in(&folder, &["run", &path]).code, 1, "{path}");
        }
    }
}

#[test]
fn figure_16_is_the_built_in_measurement_beside_a_file_of_that_name() {
    let ran = run_in(&Folder::with(&[("figure-16.play", OWN)]), &["figure-16", "--ascii"]);
    assert!(ran.code == 0 && ran.err.contains("write figure-16.play"), "{}", ran.err);
}

#[test]
fn every_command_mentions_the_file_once() {
    let lines: [&[&str]; 9] = [
        &["run", "--json", "2"],
        &["find", "s1 term>=0", "2"],
        &["grade", "2", "2.play"],
        &["plays", "--hand-out", "2"],
        &["lessons", "--guide", "2"],
        &["lessons", "--hand-out", "2"],
        &["2", "--guide"],
        &["2", "--hand-out"],
        &["2", "--svg", "-"],
    ];
    let folder = Folder::with(&[("2.play", OWN)]);
    for args in lines {
        let ran = run_in(&folder, args);
        assert_eq!(
            ran.err.matches("for your file, write 2.play").count(),
            1,
            "{args:?}: {}",
            ran.err
        );
        assert_eq!(run_in(&Folder::with(&[]), args).err.matches("built-in play;").count(), 0);
    }
}

#[test]
fn any_other_name_and_a_hand_in_mean_the_file() {
    for name in ["mine", "99", "figure-17"] {
        let folder = Folder::with(&[(&format!("{name}.play"), OWN)]);
        let ran = run_in(&folder, &[name, "--print"]);
        assert!(ran.out.contains("My own") && ran.err.is_empty(), "{name}: {}", ran.err);
    }
    let folder = Folder::with(&[("figure-8", b"")]);
    let graded = run_in(&folder, &["grade", "challenges/two-leaders", "figure-8"]);
    assert!(graded.out.contains("this file is empty"), "{}{}", graded.out, graded.err);
}

#[cfg(unix)]
#[test]
fn the_window_mentions_the_file_at_its_start_and_at_the_prompt() {
    let folder = Folder::with(&[("figure-4.play", OWN), ("figure-8.play", OWN)]);
    let script = format!("cd '{}'; \"$0\" figure-4", folder.path_string(""));
    let mut pty = crate::support::pty::Pty::in_a_shell(&script, &[]);
    pty.wait_for_window();
    pty.wait_for("for your file, write figure-4.play");
    pty.press(":open figure-8\r");
    pty.wait_for("for your file, write figure-8.play");
    pty.press(":open figure-8.play\r");
    pty.wait_for("My own");
    pty.press("\x03");
    pty.end();
}
