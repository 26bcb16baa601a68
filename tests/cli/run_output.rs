//! Output of the `run` command: traces, states, JSON lines, notes and verdicts. It is deterministic, and a closed pipe is
//! harmless.

use crate::support::cli::{Folder, PASSING_PLAY, program, run, run_with};
use crate::support::process::{OutputOrTimeout, read_stdout};
use granary::cluster::ClusterEvent;
use granary::explain::trace::lines::{SCHEMA_VERSION, json_line, trace_line};
use granary::play::parse_play;
use granary::play::statement::SourcePosition;
use granary::session::{BUDGET, Observer, run_play};
use serde_json::Value;

/// Every source of randomness: loss, duplicates, delays, elections and a load.
const BUSY: &str = "cluster 5\nseed 9\nset loss 10\nset duplicate 10\nset delay 1..4\nset sync 2\nload 3\ntick 400\n";

/// Every event as a trace line and as a JSON line.
#[derive(Default)]
struct Lines {
    trace: String,
    json: Vec<String>,
    line: u64,
}

impl Observer for Lines {
    fn begins(&mut self, place: SourcePosition) {
        self.line = place.line;
    }
    fn happened(&mut self, events: &[ClusterEvent]) {
        for event in events {
            self.trace += &(trace_line(event) + "\n");
            self.json.push(json_line(event, "-", self.line));
        }
    }
}

fn lines_of(text: &str) -> Lines {
    let mut lines = Lines::default();
    run_play(&parse_play(text).expect("a play"), BUDGET, &mut lines);
    lines
}

#[test]
fn the_trace_has_every_event_and_is_the_same_in_every_process() {
    let words = ["run", "--trace", "-"];
    let (first, second) = (run_with(&words, BUSY.as_bytes()), run_with(&words, BUSY.as_bytes()));
    assert_eq!(first.code, 0);
    assert!(first.out.lines().count() > 1000);
    assert!(first.out == second.out, "two processes, two traces");
    let trace = lines_of(BUSY).trace;
    assert!(
        first.out == trace + "ok -: it expects nothing\n",
        "the library's trace is another one"
    );
    let reseeded = run_with(&words, BUSY.replace("seed 9", "seed 10").as_bytes());
    assert!(first.out != reseeded.out, "the seed changes nothing");
}

#[test]
fn the_final_state_has_one_line_per_server() {
    let play = "cluster 3\nelect s1\nsettle\nsubmit set x 5\nsubmit set \"a b\" \"\"\nsettle\ncrash s2\npause s3\n";
    let ran = run_with(&["run", "--state", "-"], play.as_bytes());
    let expected = "\
s1 up leader term=1 vote=s1 leader=s1 commit=3 applied=3 first=1 log=[1n 1 1] kv={\"a b\"=\"\" x=5}
s2 down down term=1 vote=s1 leader=none commit=0 applied=0 first=1 log=[1n 1 1] kv={}
s3 paused follower term=1 vote=s1 leader=s1 commit=3 applied=3 first=1 log=[1n 1 1] kv={\"a b\"=\"\" x=5}
ok -: it expects nothing
";
    assert_eq!(ran.out, expected);
}

#[test]
fn the_state_is_also_printed_when_a_play_fails() {
    let ran = run_with(&["run", "--state", "-"], b"cluster 1\nexpect s1 term=7\ntick 100\n");
    assert_eq!(ran.code, 1);
    let state =
        "s1 up follower term=0 vote=none leader=none commit=0 applied=0 first=1 log=[] kv={}\n";
    let rest = ran.out.strip_prefix(state).expect("the state comes first");
    assert!(rest.starts_with("FAILED -:2:1: "), "{rest}");
}

#[test]
fn notes_and_remarks_come_before_the_verdict_with_their_line_numbers() {
    let play = "cluster 3\nnote \"one\"\n\ncrash s2; crash s2\nnote \"two\"\nexpect s2 role=leader\nnote \"never\"\n";
    let ran = run_with(&["run", "-"], play.as_bytes());
    let lines: Vec<_> = ran.out.lines().collect();
    assert_eq!(
        lines[..3],
        ["-:2: note: one", "-:4: note: no effect: s2 is down", "-:5: note: two"]
    );
    assert!(lines[3].starts_with("FAILED -:6:1: "), "{}", ran.out);
    assert_eq!(lines.len(), 4);
}

#[test]
fn every_json_line_is_a_versioned_object_that_names_its_type() {
    let play = "cluster 3\nnote \"say \\\"hi\\\"\"\nelect s1\nsettle\nsubmit set x 5\nsettle\ncrash s3; crash s3\nexpect s1 term=9\n";
    let ran = run_with(&["run", "--json", "--state", "-"], play.as_bytes());
    assert_eq!((ran.code, ran.err.as_str()), (1, ""));
    let objects: Vec<Value> =
        ran.out.lines().map(|line| serde_json::from_str(line).expect("a line of JSON")).collect();
    assert!(objects.iter().all(|object| object["v"] == SCHEMA_VERSION));
    let events = ran.out.lines().zip(&objects);
    let events: Vec<_> = events
        .filter(|(_, object)| object.get("record").is_none())
        .map(|(line, _)| line.to_owned())
        .collect();
    assert_eq!(events, lines_of(play).json);
    let records: Vec<_> = objects.iter().filter(|object| object.get("record").is_some()).collect();
    let kinds: Vec<_> = records.iter().map(|object| &object["record"]).collect();
    assert_eq!(kinds, ["note", "remark", "state", "state", "state", "verdict"]);
    assert_eq!(records[0]["text"], "say \"hi\"");
    assert_eq!(records[1]["line"], 7);
    let state = r#"{"v":2,"record":"state","file":"-","node":"s1","process":"up","role":"leader","term":1,"vote":"s1","leader":"s1","commit":2,"applied":2,"first":1,"kv":{"x":"5"},"log":[{"index":1,"term":1,"kind":"no-op"},{"index":2,"term":1,"kind":"set","key":"x","value":"5"}]}"#;
    assert!(ran.out.lines().any(|line| line == state), "{}", ran.out);
    let verdict = records[5];
    assert_eq!(verdict["verdict"], "failed");
    assert_eq!((&verdict["line"], &verdict["column"]), (&8.into(), &1.into()));
    assert!(verdict["why"].as_str().is_some_and(|why| !why.is_empty()));
}

#[test]
fn json_has_verdicts_for_ok_and_over_budget() {
    let ok = run_with(&["run", "--json", "-"], b"cluster 1\n");
    let line = r#"{"v":2,"record":"verdict","file":"-","verdict":"ok","line":null,"column":null,"why":"it expects nothing","failed":null}"#;
    assert_eq!(ok.out, format!("{line}\n"));
    let over = run_with(&["run", "--json", "--budget", "1", "-"], b"cluster 1\ntick 9\n");
    assert_eq!(over.code, 1);
    assert!(over.out.contains(r#""verdict":"over-budget","line":2,"column":1,"#), "{}", over.out);
}

#[test]
fn the_verdict_decides_the_exit_code_even_if_the_output_is_closed() {
    // Both write more than a pipe holds, so they notice the closed pipe early.
    let busy = "load 1\ntick 2000\n";
    let fails = format!("{busy}expect s1 term=99\n");
    let holds = format!("{busy}expect safe\n");
    let folder =
        Folder::with(&[("fails.play", fails.as_bytes()), ("holds.play", holds.as_bytes())]);
    for (name, code) in [("fails.play", 1), ("holds.play", 0)] {
        let file = folder.path_string(name);
        for words in [&["run", &file][..], &["run", "--trace", &file], &["run", "--json", &file]] {
            for bytes_read in [0, 100] {
                let mut child = program(words).spawn().expect("the program is built");
                if words.len() > 2 {
                    read_stdout(&mut child, bytes_read);
                }
                drop(child.stdout.take());
                let output = child.output_or_timeout().expect("it ends");
                assert_eq!(output.status.code(), Some(code), "{words:?}, {bytes_read} bytes read");
                assert_eq!(output.stderr, b"");
            }
        }
    }
}

#[test]
fn requests_and_their_answers_are_printed_as_a_table() {
    let play = "cluster 3\nelect s1\nsettle\nsubmit set x \"a b\"\nsettle\nsubmit get x\ntick 2\nsubmit s2 del x\n\
                crash s1\nsubmit y=1\n";
    let ran = run_with(&["run", "--requests", "-"], play.as_bytes());
    let expected = "\
request  server  asked  answered  entry  answer   command
r1       s1      0      0         2      ok       set x \"a b\"
r2       s1      0      2         3      \"a b\"    get x
r3       s2      2      2         -      refused  del x
r4       -       2      2         -      refused  set y 1
ok -: it expects nothing
";
    assert_eq!(ran.out, expected);
    let json = run_with(&["run", "--requests", "--quiet", "--json", "-"], play.as_bytes()).out;
    let lines: Vec<Value> =
        json.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    assert_eq!(lines.len(), 5, "{json}");
    assert_eq!((&lines[0]["answer"], &lines[0]["value"]), (&"ok".into(), &"a b".into()));
    assert_eq!((&lines[1]["answer"], &lines[1]["found"]), (&"value".into(), &"a b".into()));
}

#[test]
fn every_request_is_in_the_table_however_many_there_are() {
    let play = "cluster 1\nelect s1\nsettle\nrepeat 100: submit x=$i\nsettle\n";
    let ran = run_with(&["run", "--requests", "-"], play.as_bytes());
    assert_eq!(ran.out.lines().count(), 102, "{}", ran.out);
}

#[test]
fn files_are_reported_in_argument_order() {
    let folder =
        Folder::with(&[("b.play", PASSING_PLAY.as_bytes()), ("a.play", PASSING_PLAY.as_bytes())]);
    let (a, b) = (folder.path_string("a.play"), folder.path_string("b.play"));
    let ran = run(&["run", &b, &a, &b]);
    assert_eq!(ran.out, format!("ok {b}\nok {a}\nok {b}\n"));
}

#[test]
fn mended_runs_a_play_with_all_rules_on() {
    let play = b"cluster 3\nset election off\nbreak majority\nelect s1\nbreak one-vote-per-term\nexpect leader s1\nexpect violation elected-by-quorum; expect violation commit-quorum\n";
    let broken = run_with(&["run", "-"], play);
    assert_eq!((broken.code, broken.out.as_str()), (0, "ok -\n"));
    let mended = run_with(&["run", "--mended", "--trace", "-"], play);
    assert_eq!(mended.code, 1, "s1 leads alone only while a third is a majority");
    assert!(run_with(&["run", "--trace", "-"], play).out.contains(" rule "));
    assert!(!mended.out.contains(" rule "), "{}", mended.out);
}

#[test]
fn a_violation_is_reported_where_it_happens_with_the_rules_that_were_off() {
    let play =
        b"cluster 4\nset election off\nbreak majority\npartition s1 s2 | s3 s4\nelect s1\nflush\n";
    let told = "elected-by-quorum was violated at tick 0: s1 leads term 1 with the votes of {s1 s2}, but needs 3, while \
                majority is off";
    let traced = run_with(&["run", "--trace", "-"], play);
    let lines: Vec<_> = traced.out.lines().collect();
    let alarm = lines.iter().position(|line| *line == format!("ALARM -:6:1: {told}"));
    let leader = lines.iter().position(|line| line.contains(" s1 1 leader "));
    assert!(leader.is_some() && leader < alarm, "{}", traced.out);
    let plain = run_with(&["run", "-"], play);
    assert_eq!((plain.code, plain.out.lines().count()), (1, 1), "{}", plain.out);
    assert!(plain.out.ends_with(&format!(": {told}\n")), "{}", plain.out);
    let json = run_with(&["run", "--json", "-"], play).out;
    let line = json.lines().find(|line| line.contains("\"violation\""));
    let object: serde_json::Value = serde_json::from_str(line.expect("it is told")).expect("JSON");
    assert_eq!(object["invariant"], "elected-by-quorum");
    assert_eq!(object["rules"], serde_json::json!(["majority"]));
    assert_eq!(object["node"], "s1");
    assert!(json.contains(&format!("\"id\":{},", object["id"])));
}

/// The write is acknowledged before it is committed (line 7) and then lost. The only expectation is at line 12.
const LOST: &str = "\
cluster 3
set election off
break answer-when-committed
elect s1
settle
isolate s1
submit s1 set x 1
elect s2; flush
tick 3
settle
heal
expect s3 role=leader
";

#[test]
fn a_violation_is_reported_at_the_line_that_caused_it() {
    let (play, _) = LOST.split_once("expect").expect("it expects something");
    let ran = run_with(&["run", "-"], play.as_bytes());
    assert_eq!((ran.code, ran.out.lines().count()), (1, 1), "{}", ran.out);
    assert!(ran.out.starts_with("FAILED -:7:1: acknowledged-kept was violated "), "{}", ran.out);
}

#[test]
fn a_failed_expectation_is_preceded_by_the_first_alarm() {
    let ran = run_with(&["run", "-"], LOST.as_bytes());
    let lines: Vec<_> = ran.out.lines().collect();
    assert_eq!((ran.code, lines.len()), (1, 2), "{}", ran.out);
    assert!(lines[0].starts_with("ALARM -:7:1: acknowledged-kept was violated "), "{}", ran.out);
    assert!(lines[1].starts_with("FAILED -:12:1: s3 is a follower"), "{}", ran.out);
}

#[test]
fn every_json_line_has_its_file_and_the_line_of_its_statement() {
    let folder =
        Folder::with(&[("lost.play", LOST.as_bytes()), ("holds.play", PASSING_PLAY.as_bytes())]);
    let (lost, holds) = (folder.path_string("lost.play"), folder.path_string("holds.play"));
    let out = run(&["run", "--json", &lost, &holds]).out;
    let objects = out.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    let (mut files, mut answered, mut broken) = (Vec::new(), None, None);
    for object in objects {
        files.push(object["file"].clone());
        let is_ok = object["verdict"] == "ok";
        assert!(object["line"].is_number() || is_ok, "{object}");
        if object["event"] == "answered" {
            answered = answered.or(object["line"].as_u64());
        }
        if object["record"] == "violation" {
            broken = broken.or(object["line"].as_u64());
        }
    }
    files.dedup();
    assert_eq!(files, [&*lost, &holds]);
    assert_eq!((answered, broken), (Some(7), Some(7)));
}

#[test]
fn a_parse_error_is_also_a_json_line() {
    let folder = Folder::with(&[("bad.play", b"cluster 3\n  elekt s1\n")]);
    let bad = folder.path_string("bad.play");
    let ran = run(&["run", "--json", &bad, "no-such-play"]);
    assert_eq!(ran.code, 2);
    assert_eq!(ran.err.lines().count(), 3, "{}", ran.err);
    let objects: Vec<Value> =
        ran.out.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    assert_eq!(objects.len(), 2, "{}", ran.out);
    assert_eq!((&objects[0]["record"], &objects[0]["file"]), (&"mistake".into(), &bad.into()));
    assert_eq!((&objects[0]["line"], &objects[0]["column"]), (&2.into(), &3.into()));
    let text = "expected a verb, found `elekt`; did you mean `elect`?";
    assert_eq!(objects[0]["text"], text);
    assert_eq!((&objects[1]["file"], &objects[1]["line"]), (&"no-such-play".into(), &Value::Null));
}

#[test]
fn quiet_prints_only_verdicts_and_violations() {
    let play = LOST.replace("isolate s1", "note \"why\"; restart s1; isolate s1");
    let text = run_with(&["run", "--quiet", "-"], play.as_bytes());
    let first: Vec<_> = text.out.lines().filter_map(|line| line.split(' ').next()).collect();
    assert_eq!((text.code, first), (1, vec!["ALARM", "FAILED"]), "{}", text.out);
    let json = run_with(&["run", "--quiet", "--json", "-"], play.as_bytes());
    let records = json.out.lines().map(|line| {
        let object: Value = serde_json::from_str(line).expect("JSON");
        object["record"].as_str().map(str::to_owned)
    });
    let mut records: Vec<_> = records.collect();
    records.dedup();
    assert_eq!(records, [Some("violation".to_owned()), Some("verdict".to_owned())]);
}

#[test]
fn the_break_option_shows_whether_a_play_depends_on_a_rule() {
    let play = LOST.replace("break answer-when-committed\n", "").replace("role=leader", "term=2");
    let line = |words: &[&str]| {
        let ran = run_with(&[&["run", "-"], words].concat(), play.as_bytes());
        (ran.code, ran.out)
    };
    assert_eq!(line(&[]), (0, "ok -\n".to_owned()));
    assert_eq!(line(&["--break", "last-term-first"]).0, 0);
    let (code, out) = line(&["--break", "answer-when-committed"]);
    assert_eq!(code, 1);
    assert!(out.starts_with("FAILED -:6:1: acknowledged-kept was violated "), "{out}");
    assert!(out.ends_with("; all of the play's expectations hold\n"), "{out}");
    assert_eq!(line(&["--break", "answer-when-committed", "--no-invariants"]).0, 0);
}

#[test]
fn the_json_verdict_names_the_kind_of_failure() {
    let failed = |play: &str, words: &[&str]| {
        let ran = run_with(&[&["run", "-", "--quiet", "--json"], words].concat(), play.as_bytes());
        let last = ran.out.lines().last().expect("a verdict");
        let verdict: Value = serde_json::from_str(last).expect("JSON");
        (ran.code, verdict["failed"].as_str().map(str::to_owned))
    };
    let broken = LOST.replace("role=leader", "role=follower");
    for (play, words, expected) in [
        (PASSING_PLAY, &[][..], None),
        (LOST, &[], Some("expectation")),
        ("until leader max 1", &[], Some("expectation")),
        (&broken, &[], Some("invariant")),
        (&broken, &["--no-invariants"], None),
        (LOST, &["--no-invariants"], Some("expectation")),
        ("deliver s1->s2", &[], Some("statement")),
        ("", &[], None),
        ("", &["--strict"], Some("nothing-expected")),
        (PASSING_PLAY, &["--strict"], None),
    ] {
        let expected = expected.map(str::to_owned);
        assert_eq!(failed(play, words), (i32::from(expected.is_some()), expected), "{play}");
    }
}

#[test]
fn strict_fails_a_play_that_expects_nothing() {
    let ran = run_with(&["run", "--strict", "-"], b"");
    assert_eq!((ran.code, ran.out.as_str()), (1, "FAILED -: it expects nothing\n"));
}

#[test]
fn a_play_that_fails_only_because_of_a_correction_is_told_of_the_earlier_behaviour() {
    let old = "cluster 3\nelect s1\nsettle\nisolate s3\nremove s3\nsettle\nwipe s3\nrestart s3\nexpect s3 role=follower\n";
    let ran = run_with(&["run", "-"], old.as_bytes());
    assert!(ran.code == 1 && ran.err.contains("with `behaviour 1` in its header"), "{}", ran.err);
    assert_eq!(run_with(&["run", "-"], format!("behaviour 1\n{old}").as_bytes()).code, 0);
    let folder = Folder::with(&[("old.play", old.as_bytes())]);
    let ran = run(&["--print", "--at", "end", &folder.path_string("old.play")]);
    assert!((ran.out + &ran.err).contains("`behaviour 1`"));
    let ran = run_with(&["run", "-"], crate::support::cli::FAILING_PLAY.as_bytes());
    assert_eq!((ran.code, ran.err.as_str()), (1, ""));
}
