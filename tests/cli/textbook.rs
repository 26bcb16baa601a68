//! `--textbook` with plays, `run` and `find`, and the options that `--do` starts from.

use crate::support::cli::{Folder, run};

/// It holds only without the no-op.
const NO_NOOP: &str = "cluster 4\nelect s3\nsettle\nsubmit town=Oslo\nsettle\nexpect all len=1\n";

fn frame(words: &[&str]) -> String {
    let ran = run(&[&["--print"], words].concat());
    assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{words:?}");
    ran.out
}

#[test]
fn it_applies_to_a_file_unless_the_header_says_otherwise() {
    let with_noop = format!("set noop on\n{NO_NOOP}");
    let folder =
        Folder::with(&[("plain.play", NO_NOOP.as_bytes()), ("noop.play", with_noop.as_bytes())]);
    let (plain, noop) = (folder.path_string("plain.play"), folder.path_string("noop.play"));
    assert_eq!(run(&["run", &plain]).code, 1);
    assert_eq!(run(&["run", "--textbook", &plain]).code, 0);
    assert_eq!(run(&["run", "--textbook", "--do", NO_NOOP]).code, 0);
    assert_eq!(run(&["run", "--textbook", &noop]).code, 1);
    assert!(frame(&[&plain]).contains("pipelined"));
    assert!(frame(&["--textbook", &plain, "--at", "end"]).contains("Figure 2"));
    assert!(!frame(&["--textbook", &noop]).contains("Figure 2"));
}

#[test]
fn find_searches_with_it_and_prints_its_settings() {
    let folder = Folder::with(&[("start.play", b"cluster 3\n")]);
    for start in [&["--nodes", "3"][..], &[&folder.path_string("start.play")]] {
        let ran = run(&[&["find", "--textbook", "leader"], start].concat());
        assert_eq!(ran.code, 0, "{}", ran.err);
        for setting in ["set noop off", "set backtrack one", "set pipeline off"] {
            assert!(ran.out.contains(setting), "{}", ran.out);
        }
    }
}

#[test]
fn a_built_in_play_or_a_task_gets_a_warning() {
    let ran = run(&["run", "--textbook", "first-election"]);
    assert!(ran.err.contains("written without --textbook"), "{}", ran.err);
    let ran = run(&["run", "--textbook", "lessons/first-election"]);
    assert!(ran.code == 0 && ran.err.contains("--textbook is ignored"), "{}", ran.err);
    assert_eq!(run(&["run", "--textbook", "figure-2"]).err, "");
}

#[test]
fn do_starts_from_the_size_and_the_seed_unless_it_has_its_own() {
    let shown = frame(&["--nodes", "7", "--seed", "12", "--do", "elect s6; settle"]);
    assert_eq!(shown, frame(&["--do", "cluster 7; seed 12; elect s6; settle"]));
    let own_size = frame(&["--nodes", "7", "--do", "cluster 4; elect s2; settle"]);
    assert!(own_size.contains("s4") && !own_size.contains("s5"), "{own_size}");
    assert_eq!(run(&["run", "--nodes", "7", "--do", "elect s7; settle; expect leader s7"]).code, 0);
}

#[test]
fn logs_open_with_their_given_state() {
    let logs = "S1: [1,1,2] commitIndex=3\nS2 (leader, term 5): [1,1,2]\nS3: [1,1]";
    let shown = frame(&["--logs", logs]).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(shown.contains("S2 LEADER 5"), "{shown}");
}
