//! `granary-tui judge`: what it prints, and its exit codes.

use super::mistakes::truncating;
use super::script::Script;
use crate::support::cli::{Folder, program, run, run_command, run_with};
use serde_json::Value;

fn traces() -> Folder {
    let (bad, good, stalled) =
        (truncating().text(), Script::healthy().text(), super::stalls::stalled().text());
    Folder::with(&[
        ("run.log", bad.as_bytes()),
        (
            "longer.log",
            format!("started\n{{\"raft\":\"start\",\"node\":\"n1\"}}\n{bad}").as_bytes(),
        ),
        ("good.log", good.as_bytes()),
        ("stalled.log", stalled.as_bytes()),
        ("empty.log", b""),
    ])
}

pub fn judge_in(folder: &Folder, words: &[&str]) -> (i32, String) {
    let ran = run_command(program(&[&["judge"], words].concat()).current_dir(folder.path("")), b"");
    (ran.code, ran.out)
}

#[test]
fn the_verdict_is_the_one_in_the_manual() {
    let (code, out) = judge_in(&traces(), &["run.log"]);
    assert_eq!(code, 1);
    let block = format!("```text\n$ granary-tui judge run.log\n{out}```\n");
    crate::cli::readme::assert_block("your-raft", "run.log", &block);
}

#[test]
fn a_stalled_run_gets_hints_instead_of_a_verdict() {
    let (code, out) = judge_in(&traces(), &["stalled.log"]);
    assert_eq!(code, 0);
    let golden = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/judge/stalled.txt");
    assert_eq!(crate::support::golden::difference(&golden, &out), None);
}

#[test]
fn of_many_files_each_cause_is_shown_once_with_its_shortest_proof() {
    let (code, out) = judge_in(&traces(), &["longer.log", "good.log", "run.log"]);
    assert_eq!((code, out.matches("Proved").count()), (1, 1));
    assert!(
        out.contains("\nrun.log:19: ") && out.contains("Same likely cause: longer.log:21"),
        "{out}"
    );
    assert!(
        out.ends_with("3 traces: 2 with a broken rule, 1 with none proved, 0 not judged\n"),
        "{out}"
    );
}

#[test]
fn among_many_traces_a_stall_gets_one_hint_unless_the_facts_are_asked_for() {
    let (_, out) = judge_in(&traces(), &["good.log", "stalled.log"]);
    assert!(out.contains("but the run stalls") && out.contains("Hint"), "{out}");
    assert_eq!(out.lines().count(), 5, "{out}");
    assert!(judge_in(&traces(), &["--stalls", "good.log", "stalled.log"]).1.contains("Who led"));
}

#[test]
fn a_trace_that_cannot_be_judged_gives_exit_code_2() {
    for file in ["empty.log", "missing.log", "."] {
        let (code, out) = judge_in(&traces(), &["good.log", file]);
        assert!(code == 2 && out.contains(&format!("{file}: cannot be judged: ")), "{out}");
    }
    assert!(run(&["judge", "--field", "x=nonsense", "-"]).err.contains("prev_index"));
}

#[test]
fn a_wrong_command_for_a_trace_or_its_folder_names_the_right_one() {
    let folder = traces();
    let error = |words: &[&str]| run_command(program(words).current_dir(folder.path("")), b"").err;
    let trace = format!(".{}run.log", std::path::MAIN_SEPARATOR);
    assert!(judge_in(&folder, &["."]).1.contains(&format!("`granary-tui judge {trace}`")));
    assert!(error(&["--print", "."]).contains(&format!("`granary-tui {trace}`")));
    assert!(error(&["run", "run.log"]).contains("`granary-tui judge run.log`"));
}

#[test]
fn json_has_one_line_for_each_trace() {
    let (_, out) = judge_in(&traces(), &["--json", "run.log", "stalled.log", "empty.log"]);
    let lines: Vec<Value> =
        out.lines().map(|line| serde_json::from_str(line).expect("it is JSON")).collect();
    let verdicts: Vec<_> = lines.iter().map(|line| &line["verdict"]).collect();
    assert_eq!(verdicts, ["broken", "nothing-proved", "cannot-judge"]);
    assert!(
        lines[0]["rule"] == "truncate-only-on-conflict"
            && lines[0]["evidence"][1]["suspect"] == true
    );
    assert_eq!(lines[0]["proof"], "unless-a-line-is-missing");
    assert!(lines[0]["missing_line"].is_string() && lines[1]["proof"].is_null());
    assert!(lines[1]["progress"]["stalled"] == true && lines[1]["progress"]["line"] == 13);
}

#[test]
fn a_play_can_be_piped_into_the_judge() {
    for (play, code) in [("first-election", 0), ("rules/one-vote-per-term", 1)] {
        let trace = run(&["run", "--messages", play]).out;
        assert_eq!(run_with(&["judge", "-"], trace.as_bytes()).code, code, "{play}");
    }
}

#[test]
fn names_from_a_trace_cannot_send_escape_sequences_to_the_terminal() {
    let trace = truncating().text().replace("n2", "\\u001b]0;n2\\u0007");
    let ran = run_with(&["judge", "-"], trace.as_bytes());
    assert!(ran.code == 1 && !ran.out.contains(['\x1b', '\x07']), "{:?}", ran.out);
}

#[test]
fn the_steps_for_the_course_are_those_in_the_go_file() {
    let file = run(&["judge", "--go-file"]).out;
    assert!(file.contains("\npackage labrpc\n"));
    let steps: Vec<_> = file.lines().filter_map(|line| line.strip_prefix("//\t")).collect();
    assert_eq!(steps.len(), 4);
    for (name, lines) in [("go steps", &steps[..3]), ("go step for lab 4", &steps[3..])] {
        let block = format!("```text\n{}\n```\n", lines.join("\n"));
        crate::cli::readme::assert_block("your-raft", name, &block);
    }
}

#[test]
fn the_manuals_sample_passes_and_without_its_append_is_told_what_is_missing() {
    let manual = include_str!("../../assets/manual/your-raft.md");
    let sample = manual.split("trace lines -->").nth(1).expect("the manual has it");
    let ran = run_with(&["judge", "-"], sample.as_bytes());
    assert!(ran.code == 0 && ran.out.ends_with("1 entry committed\n"), "{}", ran.out);
    let without_append: Vec<_> = sample.lines().filter(|line| !line.contains(":8")).collect();
    assert!(super::doubt(&without_append.join("\n")).contains("no line shows an append"));
    let election: Vec<_> = sample.lines().take_while(|line| !line.contains(":8")).collect();
    let ran = run_with(&["judge", "-"], election.join("\n").as_bytes());
    assert!(ran.code == 0 && ran.out.contains("1 leader"), "{}", ran.out);
}

#[test]
fn a_verdict_says_that_a_change_of_voters_was_not_checked() {
    let verdicts = |args: &[&str]| {
        let trace = run(&[&["run", "--messages"], args].concat()).out;
        let folder = Folder::with(&[("run.log", trace.as_bytes())]);
        let window = run(&[&folder.path_string("run.log"), "--print", "--size", "120x40"]).out;
        (judge_in(&folder, &["run.log"]).1, judge_in(&folder, &["--json", "run.log"]).1, window)
    };
    for rule in
        ["no-direct-switch", "both-majorities", "joint-commits-first", "one-change-at-a-time"]
    {
        let (text, json, window) = verdicts(&[&format!("rules/{rule}")]);
        assert!(
            [&text, &json, &window].iter().all(|it| it.contains("The voters change")),
            "{text}{window}"
        );
        assert!(text.contains("may be the real cause"), "{text}");
    }
    assert!(verdicts(&["--mended", "rules/both-majorities"]).0.contains("were not checked"));
    assert!(!verdicts(&["rules/candidate-up-to-date"]).0.contains("not checked"));
}
