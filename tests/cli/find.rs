//! The `find` command: it prints a play that reaches the condition, or else reports how far it searched.

use crate::support::cli::{Folder, run, run_with};
use serde_json::Value;

#[test]
fn a_found_path_is_printed_as_a_passing_play() {
    let found = run(&["find", "leaders >= 2"]);
    assert_eq!((found.code, found.err.as_str()), (0, ""));
    let expected = "\
# Found by granary-tui: the last expectation holds, and the last 5 actions are a shortest path there.
cluster 5
seed 1
behaviour 2
elect s1
flush
elect s2
isolate s1
flush
expect leaders >= 2
";
    assert_eq!(found.out, expected);
    let ran = run_with(&["run", "-"], found.out.as_bytes());
    assert_eq!((ran.code, ran.out.as_str()), (0, "ok -\n"));
}

#[test]
fn a_search_starts_from_the_end_of_a_given_play() {
    let folder = Folder::with(&[("led.play", b"cluster 3\nseed 9\nelect s2\nflush\n")]);
    for words in [
        ["find", "leader s3", &folder.path_string("led.play")],
        ["find", "leader s3", "--do=cluster 3; seed 9; elect s2; flush"],
    ] {
        let found = run(&words);
        assert_eq!((found.code, found.err.as_str()), (0, ""));
        let steps =
            "cluster 3\nseed 9\nbehaviour 2\nelect s2\nflush\nelect s3\nflush\nexpect leader s3\n";
        assert!(found.out.ends_with(steps), "{}", found.out);
    }
}

#[test]
fn a_found_play_includes_the_rules_that_were_switched_off() {
    let words =
        ["find", "violation election-safety", "--nodes", "3", "--break", "one-vote-per-term"];
    let found = run(&words);
    assert_eq!(found.code, 0, "{}", found.err);
    assert!(found.out.contains("\nbreak one-vote-per-term\n"), "{}", found.out);
    assert!(found.out.contains("\nexpect violation vote-once\n"), "{}", found.out);
    let ran = run_with(&["run", "-"], found.out.as_bytes());
    assert_eq!((ran.code, ran.out.as_str()), (0, "ok -\n"), "{}", found.out);
}

#[test]
fn a_search_follows_the_pipeline_setting_of_its_play() {
    // Without pipelining, nextIndex rises only with the reply.
    for (setting, path) in [("on", "submit s1 set x 1\n"), ("off", "submit s1 set x 1\nflush\n")] {
        let start = format!("cluster 4; set pipeline {setting}; elect s1; flush");
        let found = run(&["find", "s1 next.s4=3", "--do", &start]);
        assert!(found.out.ends_with(&format!("{path}expect s1 next.s4=3\n")), "{}", found.out);
        assert_eq!(found.out.contains("\nset pipeline off\n"), setting == "off");
        assert_eq!(run_with(&["run", "-"], found.out.as_bytes()).code, 0, "{}", found.out);
    }
}

#[test]
fn a_failed_search_exits_with_1_and_says_how_far_it_looked() {
    let ran = run(&["find", "violation election-safety", "--budget", "2000"]);
    assert_eq!((ran.code, ran.out.as_str()), (1, ""));
    assert_eq!(
        ran.err,
        "granary-tui: not found: violation election-safety holds in none of 2000 states, on paths of up to 4 actions; \
         that is not a proof; see §5.2 of the paper\n"
    );
    let whole = run(&["find", "leader", "--nodes", "1", "--budget", "5"]);
    assert_eq!((whole.code, whole.out.is_empty()), (0, false));
}

#[test]
fn a_starting_play_that_fails_is_reported_with_its_position() {
    let ran = run(&["find", "leader", "--do", "cluster 3; expect leader"]);
    assert_eq!((ran.code, ran.out.as_str()), (1, ""));
    assert!(ran.err.starts_with("--do:1:12: "), "{}", ran.err);
}

#[test]
fn a_search_for_a_linearizability_violation_reads_the_written_key() {
    for key in ["x", "y"] {
        let play = format!(
            "cluster 3; elect s1; settle; isolate s1; elect s2; flush; submit s2 {key}=2; settle"
        );
        let words = ["violation linearizable", "--do", &play, "--break", "reads-are-current"];
        let found = run(&[&["find"], &words[..]].concat());
        assert_eq!(found.code, 0, "{}", found.err);
        assert!(found.out.contains(&format!("\nsubmit s1 get {key}\n")), "{}", found.out);
    }
}

#[test]
fn json_output_is_one_line_for_every_outcome() {
    let line = |words: &[&str]| -> Value {
        let ran = run(&[&["find", "--json"], words].concat());
        assert_eq!(ran.out.lines().count(), 1, "{}{}", ran.out, ran.err);
        serde_json::from_str(&ran.out).expect("a line of JSON")
    };
    let found = line(&["leaders >= 2"]);
    assert_eq!((&found["record"], &found["outcome"]), (&"search".into(), &"found".into()));
    assert_eq!(found["actions"][0], "elect s1");
    let play = found["play"].as_str().expect("a play");
    assert_eq!(run_with(&["run", "-"], play.as_bytes()).code, 0);
    let not_found = line(&["violation election-safety", "--nodes", "3", "--budget", "500"]);
    assert_eq!((&not_found["outcome"], &not_found["play"]), (&"not-found".into(), &Value::Null));
    let failed = line(&["leader", "--do", "expect leader"]);
    assert_eq!(failed["outcome"], "failed");
    let help = run(&["find", "--help"]).out;
    for key in found.as_object().expect("an object").keys() {
        assert!(help.contains(key.as_str()), "{key}");
    }
}

#[test]
fn a_search_can_begin_at_a_moment_of_a_play() {
    let play = ["--do", "cluster 3; elect s1; flush; mark led; elect s2; flush"];
    let found = run(&[&["find", "leader s1", "--at", "led"], &play[..]].concat());
    assert_eq!(found.code, 0, "{}", found.err);
    assert!(!found.out.contains("elect s2"), "{}", found.out);
}

#[test]
fn the_reported_depth_is_the_length_of_the_path_and_run_do_replays_it() {
    let found = run(&["find", "leader s1", "--json"]);
    assert!(found.out.contains(r#""depth":2,"actions":["elect s1","flush"]"#), "{}", found.out);
    let ran = run(&["run", "--do", "elect s1; flush; expect leader s1"]);
    assert_eq!((ran.code, ran.out.as_str()), (0, "ok --do\n"));
}

#[test]
fn a_search_copes_with_the_largest_number() {
    // The only server cannot start again, so the search ends at once.
    let start = "cluster 1; elect s1; settle; submit x=1; submit x=2; crash s1; rot s1 1";
    let ran = run(&["find", "--do", start, "s1 commit>=9223372036854775808"]);
    assert_eq!(ran.code, 1, "{}", ran.err);
}
