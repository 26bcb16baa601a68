//! A student's way from the hand-out to the grade: several exercises in one folder, file names, and quitting on the way.

use crate::support::cli::{Folder, run};
use crate::support::pty::{PROGRAM, Pty};
use std::fs;

fn exercise(title: &str, leader: &str) -> String {
    format!(
        "title \"{title}\"\ncluster 4\ngoal leader {leader} \"Elect one.\"\nallow elect flush crash\n"
    )
}

fn exercise_folder() -> Folder {
    let (first, second) = (exercise("Part 1", "s2"), exercise("Part 2", "s3"));
    Folder::with(&[("1.play", first.as_bytes()), ("2.play", second.as_bytes())])
}

/// Opens a window in the folder, which also holds its sessions.
fn open(folder: &Folder, arguments: &str) -> Pty {
    let script = format!("cd \"$FOLDER\"; exec \"$0\" {arguments}");
    let env =
        [("FOLDER", &*folder.path_string("")), ("XDG_STATE_HOME", &*folder.path_string("state"))];
    let mut pty = Pty::open_with(120, 30, &["sh", "-c", &script, PROGRAM], &env);
    pty.wait_for_window();
    pty
}

fn at_task(folder: &Folder, file: &str) -> Pty {
    let mut pty = open(folder, file);
    pty.press("n");
    pty.wait_for("Elect one.");
    pty
}

fn solved(folder: &Folder, file: &str, steps: &str) -> Pty {
    let mut pty = at_task(folder, file);
    enter(&mut pty, &format!(":{steps}; flush"), "Done, in");
    pty
}

fn enter(pty: &mut Pty, keys: &str, reply: &str) {
    pty.press(&format!("{keys}\r"));
    pty.wait_for(reply);
}

/// Quits, and runs the last command that was printed.
fn reopened(folder: &Folder, mut pty: Pty) -> Pty {
    pty.press("q");
    let written = String::from_utf8_lossy(&pty.end().written).replace('\r', "");
    let (_, arguments) = written.rsplit_once("granary-tui ").expect("a command is printed");
    open(folder, arguments.trim())
}

fn grade(folder: &Folder, exercise: &str, hand_in: &str) -> String {
    let ran = run(&["grade", exercise, &folder.path_string(hand_in)]);
    let line = ran.out.lines().next().unwrap_or(&ran.err);
    line.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn contents(folder: &Folder, name: &str) -> String {
    fs::read_to_string(folder.path(name)).expect("the file exists")
}

#[test]
fn each_exercise_and_each_student_in_a_folder_gets_a_file() {
    let folder = exercise_folder();
    fs::write(folder.path("3.play"), exercise("Part 2", "s4")).expect("it can be written");
    enter(&mut solved(&folder, "1.play", "elect s2"), "WAda", "saved ada.play");
    let mut second = solved(&folder, "2.play", "crash s1; elect s3");
    enter(&mut second, "WAda", "saved ada-part-2.play: goal reached");
    enter(&mut solved(&folder, "3.play", "elect s4"), "WAda", "saved ada-part-2-2.play");
    enter(&mut solved(&folder, "1.play", "elect s2"), "WADA", "saved ada-part-1.play");
    // A new hint does not make it another exercise.
    fs::write(folder.path("2.play"), exercise("Part 2", "s3") + "hint \"Press t.\"\n")
        .expect("it can be written");
    enter(&mut solved(&folder, "2.play", "elect s3"), "WAda", "saved ada-part-2.play");
    for (exercise, student, file) in [
        ("1.play", "Ada", "ada.play"),
        ("2.play", "Ada", "ada-part-2.play"),
        ("3.play", "Ada", "ada-part-2-2.play"),
        ("1.play", "ADA", "ada-part-1.play"),
    ] {
        let expected = format!("reached {student} {file} 2 actions");
        assert_eq!(grade(&folder, &folder.path_string(exercise), file), expected);
    }
    let first = contents(&folder, "ada.play");
    let mut worse = solved(&folder, "2.play", "crash s1; elect s3");
    enter(&mut worse, "WAda", "ada-part-2.play has a better answer");
    enter(&mut worse, "Ada", "saved ada-part-2.play: goal reached, 3 actions");
    assert_eq!(contents(&folder, "ada.play"), first);
}

#[test]
fn a_file_name_in_a_task_names_the_hand_in_and_not_the_student() {
    let folder = exercise_folder();
    fs::create_dir(folder.path("out")).expect("there is room for a folder");
    let mut pty = solved(&folder, "1.play", "elect s2");
    enter(&mut pty, "WMy Answer.PLAY", "saved My Answer.play: goal reached");
    pty.wait_for("without your name");
    enter(&mut pty, "WKumar s/o Raj", "saved kumar-s-o-raj.play");
    enter(&mut pty, ":save out/week3", "saved out/week3.play");
    enter(&mut pty, "Wlogs.svg", "saved as logs.svg");
    enter(&mut pty, "Wanswer.txt", "ends in .play");
    enter(&mut pty, "\x15.play", "a file needs a name");
    enter(&mut pty, "\x152.play", "2.play already exists");
    enter(&mut pty, "", "saved 2_2.play");
    assert_eq!(contents(&folder, "2.play"), exercise("Part 2", "s3"));
    for (student, file) in [("?", "My Answer.play"), ("Kumar s/o Raj", "2_2.play")] {
        let expected = format!("reached {student} {file} 2 actions");
        assert_eq!(grade(&folder, &folder.path_string("1.play"), file), expected);
    }
}

#[test]
fn the_command_printed_on_quitting_restores_the_task() {
    let folder = exercise_folder();
    let mut pty = reopened(&folder, at_task(&folder, "1.play"));
    enter(&mut pty, ":elect s2", "CANDIDATE");
    let mut pty = reopened(&folder, pty);
    enter(&mut pty, ":flush", "Done, in");
    enter(&mut reopened(&folder, pty), "WAda", "saved ada.play: goal reached");
    assert!(grade(&folder, &folder.path_string("1.play"), "ada.play").starts_with("reached Ada"));
}

#[test]
fn a_solution_survives_quitting_after_the_challenge_was_begun_again() {
    let folder = exercise_folder();
    let mut pty = open(&folder, "challenges/majority-lost --at 'line 13'");
    enter(&mut pty, ":partition s1 s2 s3 | s4 s5; elect s1; flush", "Done, in");
    pty.press("R");
    pty.wait_for("back at the task");
    enter(&mut reopened(&folder, pty), "WAda", "your earlier attempt");
    let line = grade(&folder, "challenges/majority-lost", "ada.play");
    assert_eq!(line, "reached Ada ada.play 3 actions");
}

#[test]
fn the_claim_that_a_task_is_impossible_survives_quitting() {
    let folder = exercise_folder();
    let mut pty = at_task(&folder, "1.play");
    pty.press("0");
    pty.wait_for("You say that it cannot be done");
    enter(&mut reopened(&folder, pty), "WAda", "saved ada.play: you say that it cannot be done");

    let mut pty = open(&folder, "challenges/two-of-a-term --at 'line 11'");
    pty.press("0");
    pty.wait_for("Right: no path");
    pty.press("q");
    pty.end();
    let mut pty = open(&folder, "--last");
    pty.wait_for("Right: no path");
    enter(&mut pty, "WBo", "saved bo.play");
    assert!(grade(&folder, "challenges/two-of-a-term", "bo.play").starts_with("reached Bo"));
}
