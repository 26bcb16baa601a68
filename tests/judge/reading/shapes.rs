//! Messages in unusual shapes are read if there is only one reading, and otherwise refused with advice that works.

use super::libraries::raft_rs;
use super::{each_line, is_read, renamed, report_with_spellings};
use crate::judge::mistakes::truncating;
use crate::judge::random::text;
use crate::judge::script::{Script, append, granted, no, vote, yes};
use crate::judge::{doubt, report_of, verdict_of};
use granary::judge::TraceOutcome;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Changes the body of each message that has this key.
fn with_bodies(key: &str, change: impl Fn(&mut Value)) -> impl Fn(&Script) -> String {
    move |script| {
        let mut lines = script.lines.clone();
        for line in lines.iter_mut().filter(|line| line["body"].get(key).is_some()) {
            change(&mut line["body"]);
        }
        text(&lines)
    }
}

#[track_caller]
fn passes(text: &str) {
    assert_eq!(report_of(text).outcome, TraceOutcome::NothingProved);
}

#[test]
fn entries_may_be_in_a_struct() {
    let nested = |body: &mut Value| body["entries"] = json!({"Items": body["entries"], "Base": 0});
    is_read(with_bodies("entries", nested), &[], 19);
    let counted = |body: &mut Value| {
        body["entries"] = json!({"Entries": body["entries"].as_array().map(Vec::len)});
    };
    is_read(with_bodies("entries", counted), &[], 19);
    let in_two_lists = |body: &mut Value| {
        let ones = vec![1; body["entries"].as_array().map_or(0, Vec::len)];
        body["entries"] = json!({"Commands": ones, "Terms": ones});
    };
    is_read(with_bodies("entries", in_two_lists), &[], 19);
    let by_index = |body: &mut Value| body["entries"] = json!({"1": {"term": 1}, "2": {"term": 1}});
    assert!(
        doubt(&with_bodies("entries", by_index)(&truncating())).contains("no field for entries")
    );
    let twofold = |body: &mut Value| body["entries"] = json!({"Items": body["entries"], "Term": 1});
    assert!(doubt(&with_bodies("entries", twofold)(&truncating())).contains("entries.Items"));
    is_read(with_bodies("entries", twofold), &["entries.Items=entries"], 19);
}

#[test]
fn an_append_may_have_a_single_entry_or_its_zero_value() {
    let single = |body: &mut Value| {
        body["entries"] =
            body["entries"].get(0).cloned().unwrap_or(json!({"term": 0, "command": null}));
    };
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    script.call(1, 2, append(1, (0, 0), &[1], 0), yes(1));
    script.call(1, 2, append(1, (1, 1), &[], 1), yes(1));
    passes(&with_bodies("entries", single)(&script));
    script.apply(1, 2, "2.1");
    assert!(verdict_of(report_of(&with_bodies("entries", single)(&script))).is_some());
}

#[test]
fn a_name_for_entries_hides_nothing_that_is_nested_below_it() {
    let pairs = [("\"last_log_index\":0,\"last_log_term\":0", "\"Log\":{\"Index\":0,\"Term\":0}")];
    is_read(renamed(&pairs), &[], 19);
    let pairs =
        [("\"entries\"", "\"data\""), ("\"vote_granted\":true", "\"data\":{\"granted\":true}")];
    is_read(renamed(&pairs), &["data=entries"], 19);
}

#[test]
fn a_program_may_have_a_type_of_its_own_unless_that_may_mark_pre_votes() {
    is_read(with_bodies("type", |body| body["Type"] = 1.into()), &[], 19);
    let mut script = Script::of(3);
    for (candidate, own_type) in [(1, 0), (3, 1)] {
        let mut request = vote(1, (0, 0));
        request["Type"] = own_type.into();
        script.call(candidate, 2, request, granted(1));
    }
    assert!(doubt(&script.text()).contains("--field type:0=prevote"));
    assert_eq!(
        report_with_spellings(&script.text(), &["type:0=prevote"]).outcome,
        TraceOutcome::NothingProved
    );
    assert!(verdict_of(report_with_spellings(&script.text(), &["type:1=vote"])).is_some());
}

#[test]
fn a_dummy_entry_is_skipped_if_its_index_shows_it_and_else_accuses_no_server() {
    let with_dummy = |dummy: Value| {
        with_bodies("entries", move |body| {
            let first = body["prev_log_index"].as_i64().expect("it is an append") + 1;
            let entries = body["entries"].as_array_mut().expect("it is a list");
            for (entry, index) in entries.iter_mut().zip(first..) {
                entry["CurrentIndex"] = index.into();
            }
            entries.insert(0, dummy.clone());
        })
    };
    is_read(with_dummy(json!({"term": -1, "CurrentIndex": -1, "command": "none"})), &[], 19);
    let unmarked = with_dummy(json!({"term": -1, "command": "none"}));
    assert_eq!(verdict_of(report_of(&unmarked(&Script::healthy()))), None);
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (2, 1), &[], 2), yes(1));
    script.call(1, 3, append(1, (1, 1), &[1, 1], 2), Value::Null);
    script.elect(2, 2, (2, 1), &[3]);
    for dummy in [json!({"term": 1, "CurrentIndex": 0, "command": "none"}), Value::Null] {
        assert!(doubt(&with_dummy(dummy)(&script)).contains("if it is a dummy"));
    }
}

#[test]
fn a_check_blames_only_a_field_that_it_has_used() {
    // This leader's heartbeats follow the end of its log, whatever the replies say.
    let mut script = Script::of(3);
    script.call(1, 2, vote(1, (0, 0)), json!({"term": 1, "VotedMe": true}));
    for index in 1..5 {
        script.call(1, 3, append(1, (index, 1), &[1], 0), no(1));
        script.call(1, 3, append(1, (index + 1, 1), &[], 0), no(1));
    }
    passes(&script.text());
}

#[test]
fn raft_rs_may_ask_for_a_snapshot_and_forward_a_proposal() {
    let mut script = Script::replicated();
    for _ in 0..2 {
        script.call(1, 2, append(1, (2, 1), &[], 2), no(1));
    }
    let trace = raft_rs(&script);
    assert!(verdict_of(report_of(&trace)).is_some());
    let asking = trace.replace("\"request_snapshot\":0", "\"request_snapshot\":2");
    let reply = asking.lines().nth_back(1).expect("it has lines");
    let unasked = reply.replace("in_reply_to", "other");
    let proposal = json!({"raft": "recv", "src": "n3", "dest": "n1", "body": {"type": "MsgPropose", "msg_id": 1}});
    passes(&format!("{asking}{unasked}\n{proposal}\n"));
}

#[test]
fn without_appends_no_log_is_held_against_a_server() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    script.elect(2, 2, (2, 1), &[]);
    assert!(doubt(&script.text()).contains("no line shows an append"));
}

/// As a Maelstrom node may write it: a reply has a type and an id of its own, and a `recv` line repeats its message.
fn without_in_reply_to(script: &Script) -> String {
    let mut bodies = BTreeMap::new();
    let mut lines = script.lines.clone();
    for body in lines.iter_mut().filter_map(|line| line.get_mut("body")) {
        let key = format!("{} {}", body["msg_id"], body["in_reply_to"]);
        if body.as_object_mut().and_then(|body| body.remove("in_reply_to")).is_some() {
            let is_append = body.get("success").is_some();
            body["type"] = if is_append { "append_response" } else { "vote_response" }.into();
            body["msg_id"] = bodies.len().into();
        }
        *body = bodies.entry(key).or_insert_with(|| body.clone()).clone();
    }
    text(&lines).replace("vote_granted", "vote")
}

#[test]
fn a_reply_needs_no_in_reply_to() {
    is_read(without_in_reply_to, &[], 19);
}

/// Both requests reach n2 before it answers them.
fn overlapping(requests: [Value; 2], replies: [Value; 2]) -> Script {
    let mut script = Script::replicated();
    let calls = requests.map(|request| script.send(1, 2, request));
    for call in calls {
        script.arrive(call);
    }
    for (call, reply) in calls.into_iter().zip(replies) {
        script.reply(call, reply);
        script.reply_arrives(call);
    }
    script
}

#[test]
fn replies_to_equal_requests_are_checked_without_ids() {
    let equal = || [(); 2].map(|()| append(1, (2, 1), &[1], 0));
    let report = report_of(&without_in_reply_to(&overlapping(equal(), [yes(1), yes(1)])));
    assert_eq!((report.outcome, report.notes), (TraceOutcome::NothingProved, Vec::new()));
    assert!(
        verdict_of(report_of(&without_in_reply_to(&overlapping(equal(), [no(1), no(1)]))))
            .is_some()
    );
}

#[test]
fn replies_to_different_requests_get_the_benefit_of_the_doubt_and_the_advice_to_add_ids() {
    let fitting = append(1, (2, 1), &[1], 0);
    let ahead = append(1, (5, 1), &[1], 0);
    let orders =
        [([fitting.clone(), ahead.clone()], [yes(1), no(1)]), ([ahead, fitting], [no(1), yes(1)])];
    for (requests, replies) in orders {
        let mut script = overlapping(requests, replies);
        script.send(1, 3, append(1, (3, 1), &[], 3));
        let report = report_of(&without_in_reply_to(&script));
        assert_eq!(report.outcome, TraceOutcome::NothingProved);
        assert!(report.notes[0].text.contains("give each request a msg_id"));
    }
}

#[test]
fn an_earlier_reply_that_looks_the_same_is_not_cited() {
    let mut script = Script::replicated();
    script.elect(1, 2, (2, 1), &[2]);
    script.call(1, 2, append(2, (2, 1), &[2], 0), yes(2));
    script.apply(1, 4, "4.2");
    let trace = without_in_reply_to(&script)
        .replace("\"success\":true,\"term\":1", "\"success\":true")
        .replace("\"success\":true,\"term\":2", "\"success\":true");
    let evidence = verdict_of(report_of(&trace)).expect("#4 is on one server").evidence;
    assert!(evidence.iter().all(|it| !it.text.contains("term 1")), "{evidence:?}");
}

#[test]
fn a_trailing_comma_is_forgiven() {
    is_read(each_line(|line| format!("{},}}\n", &line[..line.len() - 1])), &[], 19);
}

#[test]
fn a_file_that_is_no_trace_gets_advice_that_can_help() {
    assert!(!doubt("12:00 n1 became leader\n{\"level\":\"info\"}\n").contains("--field"));
    let bare = doubt(r#"{"src":"n1","dest":"n2","body":{"type":"request_vote","term":1}}"#);
    assert!(bare.contains("granary-tui drive") && !bare.contains("--field"), "{bare}");
    let other_key = [("\"raft\"", "\"event\"")];
    assert!(doubt(&renamed(&other_key)(&truncating())).contains("--field event=raft"));
    is_read(renamed(&other_key), &["event=raft"], 19);
}
