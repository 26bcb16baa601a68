//! The `fuzz` command: findings are reported, saved and reproducible, and seed ranges can be split.

use crate::support::cli::{Folder, program, run, run_with};
use crate::support::shell::shell;
use crate::support::wait::Deadline;
use serde_json::Value;
use std::io::Read;

/// A search that finds something at once.
const BROKEN: [&str; 3] = ["fuzz", "--break", "majority"];

/// The `--json` objects of one record type.
fn records(out: &str, record: &str) -> Vec<Value> {
    let objects = out.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    objects.filter(|object| object["record"] == record).collect()
}

/// Runs a search with `folder` as its `--out`.
fn search(folder: &Folder, words: &[&str]) -> crate::support::cli::RunOutput {
    let out = folder.path_string("");
    run(&[words, &["--out", &out]].concat())
}

#[test]
fn a_search_that_finds_nothing_reports_its_coverage() {
    let ran = run(&["fuzz", "--seeds", "0..20"]);
    assert_eq!(ran.code, 0, "{}", ran.out);
    let first = ran.out.lines().next().unwrap_or_default();
    assert!(first.starts_with("20 seeds, "), "{first}");
    assert!(first.ends_with(" events: nothing found"), "{first}");
    assert!(ran.out.contains("\nseen: split-vote "), "{}", ran.out);
    // Without a terminal, progress is printed as plain lines.
    assert!(ran.err.contains(" of 20 seeds, "), "{}", ran.err);
    assert!(!ran.err.contains(['\r', '\x1b']), "{:?}", ran.err);
}

#[test]
fn json_also_gives_each_seed_as_text_to_survive_rounding() {
    let folder = Folder::with(&[]);
    // 2^53 + 1 is the first integer that a double cannot represent.
    let seeds = "9007199254740993..9007199254741013";
    let ran =
        search(&folder, &["fuzz", "--json", "--first", "--until", "leader", "--seeds", seeds]);
    let found = records(&ran.out, "finding");
    let seed = found[0]["seed"].as_u64().expect("a seed");
    assert_eq!(found[0]["seed_text"], seed.to_string());
}

#[test]
fn a_finding_is_reported_and_saved_as_a_short_play() {
    let folder = Folder::with(&[]);
    let ran = search(&folder, &[&BROKEN[..], &["--seeds", "0..3"]].concat());
    assert_eq!(ran.code, 1, "{}", ran.err);
    let line = |word: &str| {
        let line = ran.out.lines().find_map(|line| line.trim().strip_prefix(word));
        line.unwrap_or_else(|| panic!("no line {word} in {}", ran.out))
    };
    assert!(ran.out.starts_with("seed 0: "), "{}", ran.out);
    assert!(line("options:").contains("break majority"), "{}", ran.out);
    let saved = line("saved:").trim().split(',').next().unwrap_or_default();
    let play = run(&["run", saved]);
    assert_eq!(play.code, 0, "{}{}", play.out, play.err);
    let mended = run(&["run", "--mended", saved]);
    assert_eq!(mended.code, 0, "{}", mended.out);
    // Seeds that raise the same alarm are only counted.
    assert_eq!(ran.out.matches("again:").count(), 1, "{}", ran.out);
    assert!(ran.out.contains(" in 3\n"), "{}", ran.out);
    assert!(ran.out.contains("shortened from the run"), "{}", ran.out);
    let frame = shell(&folder, &format!("{} --print", line("look:").trim()));
    assert_eq!(frame.code, 0, "{}", frame.err);

    // The printed command reproduces the finding, and saves the same play.
    let second = shell(&folder, line("again:").trim());
    assert_eq!(second.code, 1);
    assert!(second.out.contains("saved: ") && !second.err.contains(".bak"), "{}", second.out);
    let found = |out: &str| out.lines().next().map(str::to_owned);
    assert_eq!(found(&second.out), found(&ran.out));
}

#[test]
fn a_finding_without_pipelining_names_the_setting_everywhere() {
    let folder = Folder::with(&[]);
    let options = ["--no-pipeline", "--json", "--seeds", "0..1"];
    let ran = search(&folder, &[&BROKEN[..], &options].concat());
    let found = records(&ran.out, "finding");
    let field = |name: &str| found[0][name].as_str().expect("a text");
    assert!(field("options").contains("set pipeline off"), "{}", ran.out);
    // This violation needs no replication, so shrinking could do without the setting.
    let play = std::fs::read_to_string(field("play")).expect("the play is saved");
    assert!(play.contains("set pipeline off"), "{play}");
    assert_eq!(run(&["run", field("play")]).code, 0);
    let again = shell(&folder, field("again"));
    assert!(again.out.contains(field("options")), "{}", again.out);
}

#[test]
fn only_a_search_with_joint_consensus_counts_its_marks() {
    let output = |words: &[&str]| run(&[&["fuzz", "--seeds", "0..20"], words].concat()).out;
    assert!(!output(&[]).contains("joint-"));
    let with_joint = output(&["--joint"]);
    let seen = with_joint.lines().find(|line| line.starts_with("seen: ")).unwrap_or_default();
    assert!(
        seen.contains("joint-elected") && !with_joint.contains("damage-refused"),
        "{with_joint}"
    );
}

#[test]
fn a_finding_with_joint_consensus_is_found_again_by_its_command() {
    for options in [&["--joint", "--break", "majority"][..], &["--break", "joint-commits-first"]] {
        let folder = Folder::with(&[]);
        let ran = search(&folder, &[&["fuzz", "--json", "--first"], options].concat());
        let found = records(&ran.out, "finding");
        let field = |name: &str| found[0][name].as_str().expect("a text");
        assert!(field("options").contains("joint every"), "{}", ran.out);
        assert_eq!(run(&["run", field("play")]).code, 0);
        let again = shell(&folder, field("again"));
        assert!(again.out.contains(field("options")), "{}", again.out);
    }
}

#[test]
fn leases_and_follower_reads_are_counted_and_found_again_only_on_request() {
    let output = |words: &[&str]| run(&[&["fuzz", "--seeds", "0..10"], words].concat()).out;
    for (option, mark) in [("--leases", "lease-read"), ("--follower-reads", "follower-read")] {
        assert!(!output(&[]).contains(mark));
        let summary = output(&[option]);
        assert!(
            summary.lines().any(|it| it.starts_with("seen: ") && it.contains(mark)),
            "{summary}"
        );
        let folder = Folder::with(&[]);
        let ran = search(&folder, &["fuzz", "--json", "--first", option, "--break", "majority"]);
        let found = records(&ran.out, "finding");
        let field = |name: &str| found[0][name].as_str().expect("a text");
        assert!(field("options").contains("switches every"), "{}", ran.out);
        assert!(shell(&folder, field("again")).out.contains(field("options")));
    }
}

#[test]
fn findings_do_not_depend_on_how_seeds_are_split_among_jobs() {
    let findings = |words: &[&str]| -> Vec<String> {
        let folder = Folder::with(&[]);
        let out = search(&folder, &[&BROKEN[..], &["--json"], words].concat()).out;
        let found = records(&out, "finding").into_iter();
        found.map(|found| format!("{} {}", found["seed"], found["text"])).collect()
    };
    let whole = findings(&["--seeds", "0..8", "--jobs", "2"]);
    let mut parts = findings(&["--seeds", "0..5", "--jobs", "1"]);
    parts.extend(findings(&["--seeds", "5..8", "--jobs", "3"]));
    assert!(!whole.is_empty());
    assert_eq!(whole, parts);
}

#[test]
fn the_long_profile_fails_if_a_coverage_mark_was_never_seen() {
    let ran = run(&["fuzz", "--profile", "long", "--seeds", "0..1", "--ticks", "5"]);
    assert_eq!(ran.code, 1);
    assert!(ran.out.contains(": nothing found\n"), "{}", ran.out);
    assert!(ran.out.contains("never seen: "), "{}", ran.out);
}

#[test]
fn a_disk_flaw_is_found_but_not_saved_as_a_play() {
    let folder = Folder::with(&[]);
    let ran = search(&folder, &["fuzz", "--flaw", "sync-lies", "--seeds", "0..3"]);
    assert_eq!(ran.code, 1, "{}", ran.out);
    assert!(ran.out.contains("recovery-exact"), "{}", ran.out);
    assert!(ran.out.contains("not saved: a play cannot describe a flawed disk"), "{}", ran.out);
    assert!(ran.out.contains(" --flaw sync-lies --out="), "{}", ran.out);
    // On Windows, the folder ends in a backslash, and has quotes only if it needs them.
    if cfg!(unix) {
        assert!(ran.out.contains(&format!("--out={}\n", folder.path_string(""))), "{}", ran.out);
    }
}

#[cfg(unix)]
#[test]
fn an_interrupted_search_prints_its_results_so_far() {
    let mut child = program(&["fuzz", "--seeds", "0..100000", "--jobs", "1"])
        .spawn()
        .expect("the program is built");
    let deadline = Deadline::start();
    let code = loop {
        deadline.check("the search to exit");
        assert!(crate::support::pty::signal(child.id(), "INT"));
        if let Some(status) = child.try_wait().expect("it can be asked") {
            break status.code();
        }
    };
    let mut out = String::new();
    let mut stdout = child.stdout.take().expect("its output is a pipe");
    stdout.read_to_string(&mut out).expect("it prints UTF-8");
    // Until its handler is installed, the signal simply kills it.
    if code.is_some() {
        assert_eq!(code, Some(130), "{out}");
        assert!(out.contains(" events: nothing found\n"), "{out}");
    }
}

#[test]
fn a_run_that_exceeds_its_share_of_memory_ends_early_and_is_reported() {
    let words =
        ["fuzz", "--seeds", "0..2", "--ticks", "1000000", "--jobs", "31", "--memory", "16M"];
    let ran = run(&words);
    assert_eq!(ran.code, 1, "{}", ran.out);
    assert!(
        ran.out
            .contains("\n2 seeds ended early because they reached the memory limit of 512 KiB: "),
        "{}",
        ran.out
    );
}

#[test]
fn until_ends_a_run_at_its_condition_and_first_ends_the_search() {
    let folder = Folder::with(&[]);
    // A commit that only half of the cluster holds comes long before a lost write.
    let lost = ["--until", "violation acknowledged-kept", "--break", "majority", "--first"];
    let ran = search(&folder, &[&["fuzz", "--json"], &lost[..]].concat());
    assert_eq!(ran.code, 1, "{}{}", ran.out, ran.err);
    let found = records(&ran.out, "finding");
    assert_eq!(found.len(), 1, "{}", ran.out);
    assert_eq!(found[0]["alarm"], "acknowledged-kept");
    let summary = &records(&ran.out, "summary")[0];
    assert_eq!(summary["found"], 1);
    assert_eq!(summary["seeds"].as_u64(), found[0]["seed"].as_u64().map(|seed| seed + 1));
    let play = std::fs::read_to_string(found[0]["play"].as_str().expect("it is saved"));
    let play = play.expect("it is there");
    assert!(play.contains("\nexpect violation acknowledged-kept\n"), "{play}");
}

#[test]
fn until_searches_random_runs_for_any_condition() {
    let folder = Folder::with(&[]);
    let ran = search(&folder, &["fuzz", "--until", "leaders >= 2", "--first", "--seeds", "0..200"]);
    assert_eq!(ran.code, 1, "{}{}", ran.out, ran.err);
    assert!(ran.out.contains(": leaders >= 2 holds at tick "), "{}", ran.out);
    let saved = ran.out.lines().find_map(|line| line.trim().strip_prefix("saved:"));
    let saved = saved.and_then(|saved| saved.trim().split(',').next()).expect("it is saved");
    let play = run(&["run", saved]);
    assert_eq!(play.code, 0, "{}{}", play.out, play.err);
    let never = run(&["fuzz", "--until", "leaders >= 7", "--seeds", "0..5"]);
    assert_eq!(never.code, 0, "{}", never.out);
    assert!(never.out.contains("no run reached this condition: leaders >= 7\n"), "{}", never.out);
}

#[test]
fn no_statement_of_a_saved_play_can_be_left_out() {
    for rule in ["answer-when-committed", "one-vote-per-term", "ack-after-sync"] {
        let folder = Folder::with(&[]);
        let ran = search(&folder, &["fuzz", "--break", rule, "--first", "--json"]);
        let found = &records(&ran.out, "finding")[0];
        let text = std::fs::read_to_string(found["play"].as_str().expect("it is saved"));
        let text = text.expect("it is there");
        assert_eq!(run_with(&["run", "-"], text.as_bytes()).code, 0, "{text}");
        let lines: Vec<_> = text.lines().collect();
        let is_said = |line: &str| {
            let verb = line.split(' ').next().unwrap_or_default();
            !["", "title", "about", "cluster", "seed", "behaviour"].contains(&verb)
        };
        for (place, line) in lines.iter().enumerate().filter(|(_, line)| is_said(line)) {
            let mut shorter = lines.clone();
            shorter.remove(place);
            let ran = run_with(&["run", "-"], shorter.join("\n").as_bytes());
            assert_ne!(ran.code, 0, "`{line}` can be left out of:\n{text}");
        }
    }
}

#[test]
fn missing_coverage_is_reported_on_standard_error_in_json_mode() {
    let folder = Folder::with(&[]);
    let out = folder.path_string("new/folder");
    let ran = run(&["fuzz", "--seeds", "0..1", "--profile", "long", "--json", "--out", &out]);
    assert_eq!((ran.code, ran.out.lines().count()), (1, 1));
    assert!(ran.err.contains("--profile long fails unless every mark is seen"), "{}", ran.err);
    assert!(folder.path("new/folder").is_dir());
}

#[test]
fn a_compacted_entry_is_counted_as_committed() {
    let out = run(&["fuzz", "--json", "--seeds", "12..13"]).out;
    assert!(out.contains(r#""unknown-committed":18,"unknown-lost":3,"#), "{out}");
}
