//! The messages of well-known libraries are read as they are. Each function writes a script in one library's shape.

use super::is_read;
use crate::judge::random::text;
use crate::judge::script::{Script, append, snapshot, yes};
use crate::judge::{doubt, report_of};
use granary::judge::TraceOutcome;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// What a line of a script says. A reply has the fields of its request, but its own term.
struct Message {
    kind: String,
    /// `None` for a request.
    is_yes: Option<bool>,
    candidate: Value,
    term: i64,
    index: i64,
    index_term: i64,
    commit: i64,
    /// The index, term and command of each.
    entries: Vec<(i64, i64, Value)>,
}

impl Message {
    fn of(request: &Value, reply: Option<&Value>) -> Self {
        let body = &request["body"];
        let number = |keys: &[&str]| keys.iter().find_map(|key| body[key].as_i64()).unwrap_or(0);
        let index = number(&["prev_log_index", "last_log_index", "last_included_index"]);
        let entries = body["entries"].as_array().into_iter().flatten().zip(index + 1..);
        let entry = |(entry, index): (&Value, i64)| {
            (index, entry["term"].as_i64().expect("it has a term"), entry["command"].clone())
        };
        Self {
            kind: body["type"].as_str().expect("it has a type").to_owned(),
            is_yes: reply.map(|reply| reply["success"] == true || reply["vote_granted"] == true),
            candidate: request["src"].clone(),
            term: reply.unwrap_or(body)["term"].as_i64().expect("it has a term"),
            index,
            index_term: number(&["prev_log_term", "last_log_term", "last_included_term"]),
            commit: number(&["leader_commit"]),
            entries: entries.map(entry).collect(),
        }
    }

    fn end(&self) -> i64 {
        self.entries.last().map_or(self.index, |entry| entry.0)
    }
}

/// The script with each message in another shape. Without ids, a `recv` line repeats its message.
fn reshaped(script: &Script, has_ids: bool, shape: impl Fn(&Message) -> Value) -> String {
    let mut requests = BTreeMap::new();
    let mut bodies = BTreeMap::new();
    let mut lines = script.lines.clone();
    for line in lines.iter_mut().filter(|line| line.get("body").is_some()) {
        let key = if line["body"].get("msg_id").is_some() { "msg_id" } else { "in_reply_to" };
        let id = line["body"][key].as_u64().expect("it has an id");
        if line["raft"] == "send" {
            let request = requests.entry(id).or_insert_with(|| line.clone());
            let reply = if key == "msg_id" { None } else { Some(&line["body"]) };
            bodies.insert((key, id), shape(&Message::of(request, reply)));
        }
        line["body"] = bodies[&(key, id)].clone();
        if has_ids {
            line["body"][key] = id.into();
        }
    }
    text(&lines)
}

pub fn raft_rs(script: &Script) -> String {
    reshaped(script, true, |it| {
        let entry = |(index, term, data): &(i64, i64, Value)| json!({"index": index, "term": term, "data": data});
        let mut body = json!({
            "msg_type": "", "term": it.term, "log_term": 0, "index": 0, "entries": [], "commit": 0, "commit_term": 0,
            "request_snapshot": 0, "reject": it.is_yes == Some(false), "reject_hint": 0,
        });
        body["msg_type"] = match (&*it.kind, it.is_yes) {
            ("request_vote", None) => "MsgRequestVote",
            ("request_vote", _) => "MsgRequestVoteResponse",
            ("install_snapshot", None) => "MsgSnapshot",
            (_, None) => "MsgAppend",
            _ => "MsgAppendResponse",
        }
        .into();
        match it.is_yes {
            None if it.kind == "install_snapshot" => {
                body["snapshot"] = json!({"metadata": {"index": it.index, "term": it.index_term}});
            }
            None => {
                body["index"] = it.index.into();
                body["log_term"] = it.index_term.into();
                body["commit"] = it.commit.into();
                body["entries"] = it.entries.iter().map(entry).collect();
            }
            Some(is_yes) => body["index"] = if is_yes { it.end() } else { it.index }.into(),
        }
        body
    })
}

/// What `encoding/json` makes of a `raftpb.Message`: other keys, and a number as its type.
fn etcd(script: &Script) -> String {
    let types = [
        ("RequestVote", 5),
        ("RequestVoteResponse", 6),
        ("Append", 3),
        ("AppendResponse", 4),
        ("Snapshot", 7),
    ];
    let text = raft_rs(script).replace("log_term", "logTerm").replace("reject_hint", "rejectHint");
    types.iter().fold(text, |text, (name, number)| {
        text.replace(&format!("\"msg_type\":\"Msg{name}\""), &format!("\"type\":{number}"))
    })
}

/// Its first entry is #0, of term 0. `log_id` writes an index and a term.
fn openraft(script: &Script, log_id: fn(i64, i64) -> Value, node_key: &str) -> String {
    reshaped(script, true, |it| {
        let is_vote = it.kind == "request_vote";
        let vote =
            json!({"leader_id": {"term": it.term, node_key: it.candidate}, "committed": !is_vote});
        let named = log_id(it.index, it.index_term);
        match (&*it.kind, it.is_yes) {
            ("request_vote", None) => {
                json!({"type": "Vote", "request": {"vote": vote, "last_log_id": named}})
            }
            ("request_vote", Some(is_yes)) => {
                json!({"response": {"vote": vote, "vote_granted": is_yes, "last_log_id": null}})
            }
            ("install_snapshot", None) => {
                let meta =
                    json!({"last_log_id": named, "last_membership": {"log_id": log_id(0, 0)}});
                json!({"type": "InstallSnapshot", "request": {"vote": vote, "meta": meta}})
            }
            (_, None) => {
                let first = if it.index == 0 { Some(log_id(0, 0)) } else { None };
                let ids = first
                    .into_iter()
                    .chain(it.entries.iter().map(|entry| log_id(entry.0, entry.1)));
                let entries: Vec<_> =
                    ids.map(|id| json!({"log_id": id, "payload": "Blank"})).collect();
                let prev = if it.index == 0 { Value::Null } else { named };
                let commit = if it.commit == 0 { Value::Null } else { log_id(it.commit, it.term) };
                let request = json!({"vote": vote, "prev_log_id": prev, "entries": entries, "leader_commit": commit});
                json!({"type": "AppendEntries", "request": request})
            }
            (_, Some(is_yes)) => json!({"response": if is_yes { "Success" } else { "Conflict" }}),
        }
    })
}

fn default_openraft(script: &Script) -> String {
    openraft(
        script,
        |index, term| json!({"leader_id": {"term": term, "node_id": 1}, "index": index}),
        "node_id",
    )
}

fn standard_openraft(script: &Script) -> String {
    openraft(script, |index, term| json!({"leader_id": term, "index": index}), "voted_for")
}

fn pysyncobj(script: &Script) -> String {
    reshaped(script, false, |it| match (&*it.kind, it.is_yes) {
        ("request_vote", None) => json!({
            "type": "request_vote", "term": it.term, "last_log_index": it.index, "last_log_term": it.index_term,
        }),
        ("request_vote", _) => json!({"type": "response_vote", "term": it.term}),
        ("install_snapshot", None) => {
            json!({"type": "append_entries", "term": it.term, "commit_index": 0, "serialized": ["", true, true]})
        }
        (_, None) => {
            let entries: Vec<_> =
                it.entries.iter().map(|entry| json!([entry.2, entry.0, entry.1])).collect();
            json!({
                "type": "append_entries", "term": it.term, "commit_index": it.commit, "entries": entries,
                "prevLogIdx": it.index, "prevLogTerm": it.index_term,
            })
        }
        (_, Some(is_yes)) => {
            let next = if is_yes { it.end() + 1 } else { it.index };
            json!({"type": "next_node_idx", "next_node_idx": next, "reset": !is_yes, "success": is_yes})
        }
    })
}

const LIBRARIES: [fn(&Script) -> String; 5] =
    [raft_rs, etcd, default_openraft, standard_openraft, pysyncobj];

#[test]
fn a_right_run_passes_in_the_shape_of_each_library() {
    let mut with_snapshot = Script::replicated();
    with_snapshot.call(1, 3, snapshot(1, (2, 1)), yes(1));
    with_snapshot.call(1, 3, append(1, (2, 1), &[1], 2), yes(1));
    for (at, library) in LIBRARIES.iter().enumerate() {
        for script in [&Script::healthy(), &with_snapshot] {
            let report = report_of(&library(script));
            assert_eq!(
                (report.outcome, report.totals.committed),
                (TraceOutcome::NothingProved, 3),
                "{at}"
            );
            assert!(report.notes.is_empty(), "{at}: {:?}", report.notes);
        }
    }
}

#[test]
fn a_mistake_is_found_in_the_shape_of_each_library() {
    let mut script = Script::replicated();
    script.call(1, 2, append(1, (2, 1), &[1], 2), Value::Null);
    script.call(1, 3, append(1, (2, 1), &[1], 3), Value::Null);
    for (at, library) in LIBRARIES.iter().enumerate() {
        let outcome = report_of(&library(&script)).outcome;
        let TraceOutcome::Broken(verdict) = outcome else { panic!("{at}: {outcome:?}") };
        assert_eq!((verdict.causes[0].word(), verdict.line.number), ("commit-quorum", 14), "{at}");
    }
    is_read(raft_rs, &[], 19);
}

#[test]
fn two_votes_in_a_term_are_no_mistake_of_an_openraft_that_allows_them() {
    let mut script = Script::of(3);
    script.elect(1, 1, (0, 0), &[2]);
    script.elect(3, 1, (0, 0), &[2]);
    assert!(doubt(&default_openraft(&script)).contains("one leader per term"));
    assert!(matches!(report_of(&standard_openraft(&script)).outcome, TraceOutcome::Broken(_)));
}
