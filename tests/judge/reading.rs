//! Traces as people have them: in other spellings, inside logs, cut off, in several files, or from etcd.

mod checks;
mod libraries;
mod names;
mod printed;
mod shapes;

pub use super::stalls::stalled;

use super::mistakes::truncating;
use super::script::Script;
use super::{causes, doubt, report_of, verdict_of};
use granary::judge::{FieldSpelling, LINE_BYTES_MAX, TraceOutcome, TraceReport, judge};
use serde_json::{Value, json};

fn report_with_spellings(text: &str, fields: &[&str]) -> TraceReport {
    let spellings: Vec<FieldSpelling> =
        fields.iter().map(|field| field.parse().expect(field)).collect();
    judge([text.as_bytes()], &spellings)
}

/// The mistake of [`truncating`] is found at this line, and a healthy run passes.
#[track_caller]
fn is_read(rewrite: impl Fn(&Script) -> String, fields: &[&str], line: u32) {
    let report = report_with_spellings(&rewrite(&truncating()), fields);
    let verdict = verdict_of(report.clone()).unwrap_or_else(|| panic!("{:?}", report.outcome));
    assert_eq!((causes(&verdict)[0], verdict.line.number), ("truncate-only-on-conflict", line));
    let healthy = report_with_spellings(&rewrite(&Script::healthy()), fields);
    assert_eq!((healthy.outcome, healthy.totals.committed), (TraceOutcome::NothingProved, 3));
}

fn each_line(rewrite: impl Fn(&str) -> String) -> impl Fn(&Script) -> String {
    move |script| script.text().lines().map(&rewrite).collect()
}

fn renamed(pairs: &[(&str, &str)]) -> impl Fn(&Script) -> String {
    move |script| pairs.iter().fold(script.text(), |text, (old, new)| text.replace(old, new))
}

#[test]
fn a_trace_is_found_inside_any_log() {
    is_read(each_line(|line| format!("12:00:01 INFO {{node=1}} {line} (sent)\r\n")), &[], 19);
    is_read(
        each_line(|line| format!("\x1b[32m{}\x1b[0m\n", line.replace(':', "\x1b[1m:\x1b[0m "))),
        &[],
        19,
    );
    is_read(each_line(|line| format!("{{\"raft\":\"ticking\"}} {{oops\n{line}\n")), &[], 38);
    is_read(each_line(|line| format!("{}\n", json!({"level": "info", "msg": line}))), &[], 19);
    is_read(each_line(|line| format!("{{\"level\":\"info\",\"fields\":{line}}},\n")), &[], 19);
    is_read(each_line(|line| format!("level=INFO msg={} node=1\n", json!(line))), &[], 19);
    is_read(|script| format!("\u{feff}{}", script.text()), &[], 19);
    is_read(each_line(|line| format!("log=[{}] {line}\n", "{1 0} ".repeat(40))), &[], 19);
    let settings = "config: {'raft': {'timeout': 150}}\n  \"raft\": \"v3\",\n";
    is_read(|script| format!("{settings}{}", script.text()), &[], 21);
}

#[test]
fn lines_are_counted_as_an_editor_counts_them() {
    is_read(each_line(|line| format!("{line}\r")), &[], 19);
    is_read(|script| script.text().replace('\n', "\r") + "\n", &[], 19);
    is_read(|script| format!("10%\r50%\r100%\n{}", script.text()), &[], 20);
}

#[test]
fn utf_16_is_read_in_pieces_of_any_size() {
    let text = truncating().text().replace("n2", "n\u{1f980}").replace('\n', "\r\n");
    for order in [u16::to_le_bytes, u16::to_be_bytes] {
        let bytes: Vec<u8> = format!("\u{feff}{text}").encode_utf16().flat_map(order).collect();
        for size in [1, 3, 4096] {
            let report = judge([std::io::BufReader::with_capacity(size, &bytes[..])], &[]);
            let verdict = verdict_of(report).expect("n2 has lost an entry");
            assert_eq!((verdict.line.number, &*verdict.server), (19, "n\u{1f980}"));
        }
    }
}

#[test]
fn the_pieces_of_go_test_json_are_joined() {
    let event =
        |piece: &str| format!("{}\n", json!({"Action": "output", "Test": "A", "Output": piece}));
    let in_three = |line: &str| {
        event(&line[..9]) + &event(&line[9..20]) + &event(&format!("{}\n", &line[20..]))
    };
    is_read(each_line(in_three), &[], 3 * 19);
    let cut = each_line(in_three)(&Script::healthy()) + &event("{\"raft\":\"se");
    assert!(report_of(&cut).notes[0].text.contains("is cut short"));
}

#[test]
fn a_line_with_too_much_broken_json_is_refused_and_not_skipped() {
    let text = each_line(|line| format!("{} {line}\n", "{\"a\" ".repeat(40)))(&truncating());
    let outcome = report_with_spellings(&text, &[]).outcome;
    assert!(format!("{outcome:?}").contains("too much broken JSON"), "{outcome:?}");
}

#[test]
fn usual_spellings_are_known() {
    let go = [
        ("prev_log_index", "PrevLogIdx"),
        ("append_entries", "Raft.AppendEntries"),
        ("\"term", "\"Term"),
    ];
    is_read(renamed(&go), &[], 19);
    is_read(renamed(&[("append_entries", "AppendEntires")]), &[], 19);
    is_read(
        renamed(&[
            ("src", "from"),
            ("dest", "to"),
            ("body", "msg"),
            ("recv", "RECEIVED"),
            ("true", "1"),
        ]),
        &[],
        19,
    );
    is_read(
        renamed(&[
            ("\"term\":1", "\"term\":\"1\""),
            ("\"n1\"", "1"),
            ("\"dest\":1", "\"dest\":\"1\""),
        ]),
        &[],
        19,
    );
}

#[test]
fn an_unknown_spelling_is_named_with_the_option_that_helps() {
    for (old, new, field) in [
        ("prev_log_index", "pli", "pli=prev_index"),
        ("last_log_term", "my_term", "my_term=last_term"),
        ("\"entries\"", "\"batch\"", "batch=entries"),
        ("success", "fine", "fine=success"),
        ("append_entries", "Sync", "type:Sync=append"),
        ("\"send\"", "\"out\"", "raft:out=send"),
        ("\"src\"", "\"origin\"", "origin=src"),
    ] {
        let pairs = [(old, new)];
        let why = doubt(&renamed(&pairs)(&truncating()));
        // The advice lists the field, and leaves it to the user to say that it is the one.
        let (name, meaning) = field.split_once('=').expect("it is an option");
        let option = if name.contains(':') { field.to_owned() } else { format!("NAME={meaning}") };
        assert!(why.contains(&format!("--field {option}")) && why.contains(name), "{why}");
        is_read(renamed(&pairs), &[field], 19);
    }
    let code =
        [("\"success\":true", "\"Err\":\"OK\""), ("\"success\":false", "\"Err\":\"NoMatch\"")];
    assert!(
        doubt(&renamed(&code)(&truncating())).contains("are Err (OK). Name the right one with")
    );
    is_read(renamed(&code), &["Err:OK=success"], 19);
    let nested = [("\"prev_log_index\":0,\"prev_log_term\":0", "\"At\":{\"I\":0,\"T\":0}")];
    is_read(renamed(&nested), &["At.I=prev_index", "At.T=prev_term"], 19);
}

#[test]
fn a_line_may_break_off_only_where_its_process_ends() {
    let text = Script::healthy().text();
    let report = report_of(&format!("{}\nFAIL\n", &text[..text.len() - 9]));
    assert!(
        report.outcome == TraceOutcome::NothingProved
            && report.notes[0].text.contains("is cut short")
    );
    let restarted =
        format!("{text}{{\"raft\":\"send\",\"sr{{\"raft\":\"start\",\"node\":\"n1\"}}\n");
    assert_eq!(report_of(&restarted).outcome, TraceOutcome::NothingProved);
    assert!(doubt(&text.replacen("\"msg_id\":3}}", "\"msg", 1)).contains("not complete JSON"));
}

#[test]
fn what_is_no_trace_never_passes() {
    let healthy = Script::healthy().text();
    let sends: String = healthy.lines().filter(|line| line.contains("request_vote")).collect();
    for (text, why) in [
        (String::new(), "no line is a JSON object"),
        ("PASS\nok 6.5840/raft1\n".to_owned(), "no line is a JSON object"),
        (Script::of(3).text(), "no server sends"),
        (sends, "no request ever arrives"),
        (healthy.replace('"', "'"), "json.dumps"),
        (format!("{:#}", Value::from(Script::healthy().lines)), "jq -c"),
        (healthy.replace("\"term\":2", "\"term\":1e99"), "expected a whole number"),
        (format!("{healthy}{}", "x".repeat(LINE_BYTES_MAX + 1)), "longer than 4 MiB"),
    ] {
        assert!(doubt(&text).contains(why), "{why}");
    }
}

#[test]
fn an_unknown_message_with_a_term_stops_verdicts_until_it_is_explained() {
    let mut script = truncating();
    script.lines.insert(
        3,
        json!({"raft": "send", "src": "n1", "dest": "n2", "body": {"type": "Gossip", "term": 0}}),
    );
    assert!(doubt(&script.text()).contains("--field type:Gossip=ignore"));
    assert!(verdict_of(report_with_spellings(&script.text(), &["type:Gossip=ignore"])).is_some());
}

#[test]
fn the_messages_of_clients_are_skipped() {
    let mut script = Script::healthy();
    let put = json!({"type": "KVServer.PutAppend", "key": "x", "client": 7, "seq": 1});
    script.call(9, 2, put, json!({"err": "OK"}));
    let report = report_of(&script.text());
    assert_eq!((report.outcome, report.totals.servers), (TraceOutcome::NothingProved, 3));
}

#[test]
fn without_ids_a_reply_answers_the_last_request() {
    let without_ids = |script: &Script| {
        let mut bodies = std::collections::BTreeMap::new();
        let lines = script.lines.iter().cloned().map(|mut line| {
            let Some(body) = line.get_mut("body").and_then(Value::as_object_mut) else {
                return line;
            };
            let (id, reply_to) = (body.remove("msg_id"), body.remove("in_reply_to"));
            if reply_to.is_some() {
                let kind =
                    if body.contains_key("success") { "append_ok" } else { "RequestVoteReply" };
                body.insert("type".to_owned(), kind.into());
            }
            *body = bodies
                .entry(format!("{id:?} {reply_to:?}"))
                .or_insert_with(|| body.clone())
                .clone();
            line
        });
        super::random::text(&lines.collect::<Vec<_>>())
    };
    is_read(without_ids, &[], 19);
}

#[test]
fn files_are_merged_by_cause_whatever_their_clocks_say() {
    let script = truncating();
    let files = ["n3", "n2", "n1"].map(|name| {
        let own = script.lines.iter().filter(|line| super::random::author(line) == name);
        let clock = if name == "n2" { -5000 } else { 5000 };
        own.map(|line| line.to_string().replacen('{', &format!("{{\"ms\":{clock},"), 1) + "\n")
            .collect::<String>()
    });
    let verdict =
        verdict_of(judge(files.iter().map(String::as_bytes), &[])).expect("n2 has lost an entry");
    assert_eq!((verdict.line.file, verdict.line.number, verdict.suspect_line().number), (1, 9, 7));
    assert!(doubt(&files[1]).contains("--merge"));
}

/// A line as etcd writes it. `message`: its type, sender, receiver, term, index, term of that entry, entries and commit.
fn etcd(
    name: &str,
    node: u8,
    (kind, from, to): (&str, u8, u8),
    [term, index, log_term, entries, commit]: [i64; 5],
) -> String {
    let message = json!({
        "type": kind.trim_start_matches('!'), "term": term, "from": from.to_string(), "to": to.to_string(),
        "entries": entries, "logTerm": log_term, "index": index, "commit": commit, "reject": kind.starts_with('!'),
    });
    let event = json!({"name": name, "nid": node.to_string(), "conf": [["1", "2", "3"], []], "msg": message});
    format!("{}\n", json!({"level": "debug", "ts": 17.5, "msg": "trace", "event": event}))
}

#[test]
fn the_trace_of_etcd_is_read_as_it_is() {
    let both = |ends: (&str, u8, u8), fields| {
        etcd("Send", ends.1, ends, fields) + &etcd("Receive", ends.2, ends, fields)
    };
    let text = [
        both(("MsgVote", 1, 2), [2, 3, 1, 0, 0]),
        both(("MsgVoteResp", 2, 1), [2, 0, 0, 0, 0]),
        both(("MsgApp", 1, 2), [2, 3, 1, 1, 3]),
        both(("MsgAppResp", 2, 1), [2, 4, 0, 0, 0]),
        both(("MsgSnap", 1, 3), [2, 0, 0, 4, 0]),
        both(("MsgAppResp", 3, 1), [2, 4, 0, 0, 0]),
        both(("MsgHeartbeat", 1, 2), [2, 0, 0, 0, 4]),
    ]
    .concat();
    let report = report_of(&text);
    assert_eq!((report.outcome, report.totals.committed), (TraceOutcome::NothingProved, 4));
    let verdict = verdict_of(report_of(&(text + &both(("MsgHeartbeat", 1, 2), [2, 0, 0, 0, 5]))));
    assert_eq!(verdict.as_ref().map(|verdict| causes(verdict)[0]), Some("commit-quorum"));
}
