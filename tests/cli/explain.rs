//! `explain`, `--logs`, and the warning for impossible presets.

use crate::support::cli::{Folder, run, run_with};
use serde_json::{Value, json};

const LOGS: &str = "1 1 2 2 / 1 1 2 / 1 1 3 / 1 / 1 1 3 3";

fn json_of(logs: &str) -> Value {
    let ran = run(&["explain", logs, "--json"]);
    assert_eq!((ran.code, ran.out.lines().count()), (0, 1), "{}", ran.err);
    serde_json::from_str(&ran.out).expect("it is JSON")
}

#[test]
fn the_answers_follow_the_table_and_the_labels() {
    let expected = "    #1 #2
A    1  2
B    1
C    -

These logs can occur, by term 2.

Who can win the next election? A winner needs 2 of 3 votes.
  A  yes  votes from all 3 servers
  B  yes  votes from B C
  C  no   its own vote only

Which entries are safe?
  #1 (term 1)  safe: every future leader will have it
  #2 (term 2)  can be lost: B can win without it

The answers about elections and entries assume ";
    let ran = run(&["explain", "A: 1 2 / B: 1 / C: -"]);
    assert!(ran.code == 0 && ran.out.starts_with(expected), "{}{}", ran.out, ran.err);
}

#[test]
fn json_has_the_answers_or_only_the_reason() {
    let expected = json!({
        "v": 2, "record": "logs", "logs": [[1, 1], [1], []], "labels": [null, null, null], "occurs": "yes",
        "why": "These logs can occur, by term 1.", "earliest_term": 1, "searched_to_term": null, "can_win": ["s1", "s2"],
        "entries": [{"index": 1, "term": 1, "safe": "yes"}, {"index": 2, "term": 1, "safe": "no"}],
        "can_win_now": ["s1", "s2"], "will_be_lost": [],
        "state_occurs": "yes", "state_why": "These logs can occur, by term 1.",
    });
    assert_eq!(json_of("1 1 / 1 / -"), expected);
    let faulty = json_of("1 / 2 / 2 / 3 down / -");
    assert_eq!(
        (&faulty["can_win"], &faulty["can_win_now"]),
        (&json!(["s2", "s3", "s4"]), &json!(["s2", "s3"]))
    );
    assert_eq!(faulty["will_be_lost"], json!([{"index": 1, "term": 1}]));
    let impossible = json_of("1 / 2 / 3");
    assert_eq!(impossible["occurs"], "no");
    assert!(["earliest_term", "can_win", "entries"].iter().all(|key| impossible[key].is_null()));
}

#[test]
fn logs_come_from_arguments_a_file_or_standard_input() {
    let expected = run(&["explain", "[] / 1 1 / 1"]).out;
    let utf16: Vec<_> =
        "\u{feff}-\r\n1\t1\r\n1\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
    let folder = Folder::with(&[("logs.txt", &utf16)]);
    let strict = [
        run(&["explain", "- / 1 1 / 1"]),
        run(&["explain", "-", "/", "1", "1", "/", "1"]),
        run_with(&["explain", "-"], b"-\n1 1\n1\n"),
    ];
    let guessed = [
        run(&["explain", "-/11/1"]),
        run(&["explain", "-", "1 1", "1"]),
        run(&["explain", &folder.path_string("logs.txt")]),
    ];
    let (guess, answers) = expected.split_once("\n\n").expect("it has paragraphs");
    assert!(guess.starts_with("Read as 3 logs: - / 1 1 / 1."), "{guess}");
    for (results, expected) in [(strict, answers), (guessed, expected.as_str())] {
        for ran in results {
            assert_eq!((ran.code, ran.out.as_str()), (0, expected), "{}", ran.err);
        }
    }
}

#[test]
fn the_plays_of_how_and_lose_pass() {
    for options in [&["--how"][..], &["--lose", "s1:3"]] {
        let play = run(&[&["explain", LOGS], options].concat()).out;
        assert!(play.lines().last().is_some_and(|line| line.starts_with("expect ")), "{play}");
        let ran = run_with(&["run", "--strict", "-"], play.as_bytes());
        assert_eq!((ran.code, ran.err.as_str()), (0, ""), "{play}");
    }
}

#[test]
fn no_play_is_exit_code_1_and_bad_input_is_2() {
    let cases = [
        (&["explain", "1 / 2 / 3", "--how"][..], 1, "cannot occur"),
        (&["explain", LOGS, "--lose", "s1:1"], 1, "Every future leader will have #1"),
        (&["explain", LOGS, "--lose", "s4:2"], 2, "s4's log has no #2"),
        (&["explain", LOGS, "--lose", "s6:1"], 2, "there is no s6"),
        (&["explain", LOGS, "--lose", "3"], 2, "such as s1:3"),
        (&["explain", LOGS, "--how", "--json"], 2, "cannot be used with"),
        (&["explain", "1 1\n1 ?"], 2, "line 2: cannot read `1 ?`"),
        (&["explain", "exam.txt"], 2, "there is no file of that name"),
        (&["--print", "--logs", "1 ?"], 2, "--logs: line 1: "),
    ];
    for (words, code, message) in cases {
        let ran = run(words);
        assert_eq!((ran.code, ran.out.as_str()), (code, ""), "{words:?}");
        assert!(ran.err.contains(message), "{words:?}: {}", ran.err);
    }
}

#[test]
fn the_window_opens_on_the_logs() {
    for logs in ["2 1", "2 2 4 / 2 4 / 2"] {
        let shown = run(&["--print", "--logs", logs]);
        assert!(shown.out.contains("These logs cannot occur: "), "{}{}", shown.out, shown.err);
        let hidden = run(&["--print", "--logs", logs, "--hide-answers"]);
        assert!(hidden.out.contains("Can these logs occur?"), "{}", hidden.out);
        assert!(!hidden.out.contains("cannot occur") && hidden.err.is_empty(), "{}", hidden.out);
    }
    let ran = run(&["--print", "--logs", "- / 1:x=3 / 1"]);
    assert!(ran.out.contains("These logs can occur, by term 1."), "{}", ran.out);
    assert_eq!((ran.code, ran.err.as_str()), (0, ""));
    // The answers show the logs as they were given, but both servers have the command.
    assert_eq!(ran.out.matches("x=3").count(), 1, "{}", ran.out);
    let later = run(&["--print", "--logs", "- / 1:x=3 / 1", "--at", "tick 1"]);
    assert_eq!(later.out.matches("x=3").count(), 2, "{}", later.out);
    assert_eq!(run_with(&["--print", "--logs", "-"], b"-\n1:x=3\n1").out, ran.out);
}

#[cfg(unix)]
#[test]
fn keys_come_from_the_terminal_after_logs_from_a_pipe() {
    let mut pty =
        crate::support::pty::Pty::in_a_shell("echo '1:x=3 / 1 / -' | \"$0\" --logs -", &[]);
    pty.wait_for_window();
    pty.press("sq");
    let end = pty.end();
    assert_eq!(end.code, 0);
    assert!(end.shown.contains("log=[1:x=3]"), "{}", end.shown);
}

#[test]
fn impossible_presets_run_with_a_warning_unless_a_rule_is_off() {
    let play =
        "cluster 3; preset s1 log=[1]; preset s2 log=[2]; preset s3 log=[3]; expect no leader";
    let ran = run(&["run", "--do", play]);
    assert_eq!((ran.code, ran.out.as_str()), (0, "ok --do\n"));
    assert!(ran.err.starts_with("--do: warning: the preset logs cannot occur: "), "{}", ran.err);
    assert_eq!(run(&["--print", "--do", play]).err, ran.err);
    assert_eq!(run(&["run", "--break", "majority", "--do", play]).err, "");
}

#[test]
fn a_chosen_leader_gets_its_repair() {
    let expected = "How does s1 repair the other logs?
If s1 were elected in term 4, nextIndex would start at 5, and go back by one.
  s2  rejects prevLogIndex 4; accepts 3        appends #4
  s3  rejects prevLogIndex 4, 3; accepts 2     deletes #3, appends #3-4
  s4  rejects prevLogIndex 4, 3, 2; accepts 1  appends #2-4
  s5  rejects prevLogIndex 4, 3; accepts 2     deletes #3-4, appends #3-4
Going back by a whole term takes fewer rejections: 1 for s4, 1 for s5.
s1 cannot commit #1-4 by counting copies: it first needs an entry from its own term.

The answers about elections and entries assume ";
    let ran = run(&["explain", "--leader", "s1", LOGS]);
    assert!(ran.code == 0 && ran.out.contains(expected), "{}{}", ran.out, ran.err);
}

#[test]
fn json_has_the_repair_for_a_part_of_a_cluster() {
    let answers = json_of("leader: 2 7 7 / follower: 2 3");
    assert_eq!((&answers["occurs"], &answers["larger_cluster"]), (&json!("no"), &json!(3)));
    assert_eq!(answers["leader"]["term"], 7);
    let expected = json!([{
        "server": "s2", "agrees_to": 1, "rejections": 2, "rejections_by_term": 2, "deletes": [2], "appends": [2, 3],
        "deletes_later": [],
    }]);
    assert_eq!(answers["repairs"], expected);
}

#[test]
fn a_part_of_a_cluster_starts_with_its_repair() {
    let out = run(&["explain", "leader: 1 1 3 3 / follower: 1 1 2 2 2"]).out;
    let (before, after) = out.split_once("deletes #3-5").expect("it has the repair");
    assert!(!before.contains("cannot") && before.contains("a larger cluster"), "{out}");
    assert!(after.contains("at least 3") && after.contains("cannot occur"), "{out}");
}

#[test]
fn a_label_that_is_another_servers_number_gets_a_note() {
    let ran = run(&["explain", "s0: 2 4 / s1: 2 5 / s2: 2", "--lose", "s1:2"]);
    assert!(ran.out.contains("lose #2 from term 5"), "{}", ran.out);
    assert!(ran.err.contains("plays call it s2"), "{}", ran.err);
}

#[test]
fn options_take_the_users_labels() {
    let logs = "S0: 2 4 / S1: 2 5 / S2: 2";
    let by_label = run(&["explain", logs, "--lose", "S1:2"]);
    assert!(by_label.out.contains("lose #2 from term 5") && by_label.err.is_empty());
    let by_position = run(&["explain", logs, "--lose", "s1:2"]);
    assert!(by_position.out.contains("lose #2 from term 4"));
    assert!(by_position.err.contains("s1 is the log labelled S0"), "{}", by_position.err);
    assert!(
        run(&["explain", "(a) 1 / (b) 1 1", "--leader", "B"]).out.contains("How does (b) repair")
    );
    let unknown = run(&["explain", logs, "--leader", "Bob"]);
    assert!(unknown.code == 2 && unknown.err.contains("the servers are S0, S1, S2"));
}

#[test]
fn an_unreadable_file_gets_its_cause() {
    let large = vec![b'1'; 2 << 20];
    let folder = Folder::with(&[("windows.txt", b"s1: 1\ns2: \x96\n"), ("large.txt", &large)]);
    for (file, cause) in
        [("windows.txt", "line 2: this is not valid UTF-8"), ("large.txt", "too large for logs")]
    {
        let ran = run(&["explain", &folder.path_string(file)]);
        assert!(ran.code == 2 && ran.err.contains(cause), "{}", ran.err);
    }
}

#[test]
fn json_judges_the_state_apart_from_the_logs_and_allows_for_a_stale_leader() {
    let json = json_of("1 term=1 vote=none / - term=1 vote=none / - term=0 vote=none");
    assert_eq!((json["occurs"].as_str(), json["state_occurs"].as_str()), (Some("yes"), Some("no")));
    let json = json_of("1 1 leader term=3 vote=s1 / 1 2 term=4 vote=s2 / 1 2 term=4 vote=s2");
    assert_eq!(json["state_occurs"], "yes");
    assert_eq!(json["will_be_lost"], serde_json::json!([]));
    assert_eq!(json["entries"][2], serde_json::json!({"index": 2, "term": 2, "safe": "no"}));
}

#[test]
fn an_alarm_of_run_names_an_impossible_start() {
    let play = b"cluster 3; set noop off; preset s1 log=[1]; preset s3 term=0; elect s3; tick 3; submit s3 a=b";
    let text = run_with(&["run", "-"], play).out;
    assert!(
        text.contains("the starting state may be the cause") && !text.contains("all rules on"),
        "{text}"
    );
    assert!(run_with(&["run", "--json", "-"], play).out.contains(r#""start":"impossible""#));
}
