//! Random runs, rewritten as if their servers had the harmless habits of other people's. None is accused.

use super::{author, report_of, save_failing_trace, seeds, text, trace_of};
use granary::judge::TraceOutcome;
use granary::node::Rules;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// A reply and its request, as positions of lines.
#[derive(Clone, Copy)]
struct Exchange {
    request: usize,
    /// The last arrival of the request before the reply.
    arrival: usize,
    reply: usize,
    /// The replying server has sent nothing in a higher term than the request's.
    is_current: bool,
}

/// A trace that is being rewritten. The lines keep their positions until the end.
struct Run {
    lines: Vec<Value>,
    /// The new lines that follow each line.
    added: BTreeMap<usize, Vec<Value>>,
    /// How often the habit shows.
    shown: u64,
}

fn number(line: &Value, field: &str) -> u64 {
    line["body"][field].as_u64().unwrap_or(0)
}

fn is_sent(line: &Value, kind: &str) -> bool {
    line["raft"] == "send" && line["body"]["type"] == kind
}

fn entries(line: &Value) -> &[Value] {
    line["body"]["entries"].as_array().map_or(&[], Vec::as_slice)
}

impl Run {
    fn exchanges(&self, kind: &str) -> Vec<Exchange> {
        let mut requests = BTreeMap::new();
        let mut arrivals = BTreeMap::new();
        let mut terms: BTreeMap<&str, u64> = BTreeMap::new();
        let mut exchanges = Vec::new();
        for (at, line) in self.lines.iter().enumerate() {
            let term = terms.entry(author(line)).or_default();
            if !is_sent(line, "pre_vote") && !is_sent(line, "pre_vote_reply") {
                *term = number(line, "term").max(*term);
            }
            if is_sent(line, kind) {
                requests.insert(number(line, "msg_id"), at);
            } else if line["raft"] == "recv" && line["body"]["msg_id"].is_number() {
                arrivals.insert(number(line, "msg_id"), at);
            } else if line["raft"] == "send"
                && let Some(id) = line["body"]["in_reply_to"].as_u64()
                && let Some(&request) = requests.get(&id)
            {
                let is_current = *term == number(&self.lines[request], "term");
                exchanges.push(Exchange { request, arrival: arrivals[&id], reply: at, is_current });
            }
        }
        exchanges
    }

    /// The first message of a kind that a server sends in a term.
    fn first_sent(&self, kind: &str, server: &Value, term: u64) -> Option<usize> {
        let is_meant = |line: &Value| {
            is_sent(line, kind) && line["src"] == *server && number(line, "term") == term
        };
        self.lines.iter().position(is_meant)
    }

    /// Sends a copy of a request to a server, which answers it after a line. The reply is lost.
    fn add_call(&mut self, request: usize, to: &Value, after: usize, mut reply: Value) {
        self.shown += 1;
        let id = format!("habit {}", self.shown);
        let mut copy = self.lines[request].clone();
        copy["dest"] = to.clone();
        copy["body"]["msg_id"] = id.as_str().into();
        reply["in_reply_to"] = id.as_str().into();
        reply["term"] = copy["body"]["term"].clone();
        let from = copy["src"].clone();
        self.added.entry(request).or_default().push(copy);
        self.added.entry(after).or_default().extend([
            json!({"raft": "recv", "src": from, "dest": to, "body": {"msg_id": id}}),
            json!({"raft": "send", "src": to, "dest": from, "body": reply}),
        ]);
    }

    fn text(&self) -> String {
        let lines = self.lines.iter().enumerate();
        text(lines.flat_map(|(at, line)| {
            [line].into_iter().chain(self.added.get(&at).into_iter().flatten())
        }))
    }
}

fn assert_never_accused(name: &str, habit: fn(&mut Run)) {
    let mut accused = Vec::new();
    let mut shown = 0;
    for seed in seeds(1..16) {
        let mut run = Run { lines: trace_of(seed, Rules::ALL), added: BTreeMap::new(), shown: 0 };
        habit(&mut run);
        if run.shown == 0 {
            continue;
        }
        shown += run.shown;
        let text = run.text();
        match report_of(&text).outcome {
            TraceOutcome::NothingProved => {}
            // Some networks lose nearly everything.
            TraceOutcome::CannotJudge(doubt) if doubt.line.is_none() => {}
            outcome => {
                accused.push(format!(
                    "{}: {outcome:?}",
                    save_failing_trace(&format!("{name}-{seed}"), &text)
                ));
            }
        }
    }
    println!("{name}: {shown} times");
    assert!(accused.is_empty(), "{}", accused.join("\n"));
    assert!(shown > 0, "no run has the habit");
}

#[test]
fn a_server_may_answer_a_stale_append_with_yes_and_its_own_term() {
    assert_never_accused("stale-yes", |run| {
        for Exchange { request, reply, .. } in run.exchanges("append_entries") {
            let term = number(&run.lines[reply], "term");
            if term > number(&run.lines[request], "term") {
                let id = number(&run.lines[reply], "in_reply_to");
                run.lines[reply]["body"] =
                    json!({"in_reply_to": id, "term": term, "success": true});
                run.shown += 1;
            }
        }
    });
}

#[test]
fn a_server_may_cut_its_log_at_a_conflict_and_say_no() {
    assert_never_accused("cut-and-no", |run| {
        // For each server, the terms of the entries that it has sent or confirmed.
        let mut logs: BTreeMap<String, BTreeMap<u64, u64>> = BTreeMap::new();
        let exchanges = run.exchanges("append_entries");
        let by_reply: BTreeMap<_, _> = exchanges.iter().map(|it| (it.reply, *it)).collect();
        for at in 0..run.lines.len() {
            let line = &run.lines[at];
            let accepted = by_reply.get(&at).filter(|_| line["body"]["success"] == true);
            let append = accepted.map_or(line, |exchange| &run.lines[exchange.request]);
            let log = logs.entry(author(line).to_owned()).or_default();
            // Entries that the trace does not list may have replaced any others.
            if number(append, "entries") > 0 || is_sent(line, "install_snapshot_reply") {
                log.clear();
            }
            let mut has_conflict = false;
            for (entry, index) in entries(append).iter().zip(number(append, "prev_log_index") + 1..)
            {
                let term = entry["term"].as_u64().expect("an entry has a term");
                if log.get(&index) != Some(&term) {
                    has_conflict |= log.contains_key(&index);
                    log.retain(|known, _| *known < index);
                }
                log.insert(index, term);
            }
            if has_conflict && let Some(exchange) = accepted {
                let server = line["src"].clone();
                let no = json!({"success": false, "conflict_index": 1});
                run.add_call(exchange.request, &server, exchange.arrival - 1, no);
            }
        }
    });
}

#[test]
fn a_snapshot_may_bring_the_entries_that_follow_it() {
    assert_never_accused("snapshot-with-entries", |run| {
        let exchanges = run.exchanges("append_entries");
        for &Exchange { request, reply, .. } in &exchanges {
            let append = &run.lines[request];
            let prev = number(append, "prev_log_index");
            let end = prev + entries(append).len() as u64;
            let is_committed = (1..=number(append, "leader_commit")).contains(&prev);
            let is_confirmed = end > prev && number(&run.lines[reply], "match_index") == end;
            let has_one_reply = || exchanges.iter().filter(|it| it.request == request).count() == 1;
            if is_committed && is_confirmed && has_one_reply() {
                let body = append["body"].clone();
                run.lines[request]["body"] = json!({
                    "type": "install_snapshot", "msg_id": body["msg_id"], "term": body["term"],
                    "last_included_index": prev, "last_included_term": body["prev_log_term"], "entries": body["entries"],
                    "leader_commit": body["leader_commit"],
                });
                run.lines[reply]["body"] =
                    json!({"in_reply_to": body["msg_id"], "term": body["term"]});
                run.shown += 1;
            }
        }
    });
}

#[test]
fn a_server_may_vote_for_the_leader_that_it_follows() {
    assert_never_accused("vote-for-leader", |run| {
        let mut done = BTreeSet::new();
        for Exchange { request, reply, is_current, .. } in run.exchanges("append_entries") {
            let term = number(&run.lines[request], "term");
            let follower = run.lines[reply]["src"].clone();
            if !is_current || run.lines[reply]["body"]["success"] != true {
                continue;
            }
            // After its vote for the leader, a server with this habit would not repeat one for a rival.
            let votes = |line: &Value| {
                is_sent(line, "request_vote_reply")
                    && line["src"] == follower
                    && number(line, "term") == term
                    && line["body"]["vote_granted"] == true
            };
            // A server that joins later is never asked, and a request to it would make it a voter of this election.
            let asks = |line: &Value| {
                is_sent(line, "request_vote")
                    && line["src"] == run.lines[request]["src"]
                    && line["dest"] == follower
                    && number(line, "term") == term
            };
            if done.insert((follower.to_string(), term))
                && !run.lines[reply..].iter().any(votes)
                && let Some(asking) = run.lines.iter().position(asks)
            {
                run.add_call(asking, &follower, reply, json!({"vote_granted": true}));
            }
        }
    });
}

#[test]
fn a_candidate_that_restarts_may_vote_for_a_rival() {
    assert_never_accused("vote-after-restart", |run| {
        let last_entry =
            |line: &Value| (number(line, "last_log_term"), number(line, "last_log_index"));
        let mut done = BTreeSet::new();
        for Exchange { request, reply, is_current, .. } in run.exchanges("request_vote") {
            let term = number(&run.lines[request], "term");
            let voter = run.lines[reply]["src"].clone();
            let Some(own) = run.first_sent("request_vote", &voter, term) else { continue };
            let may_vote = is_current
                && own < reply
                && last_entry(&run.lines[own]) <= last_entry(&run.lines[request])
                && run.first_sent("append_entries", &voter, term).is_none()
                && run.first_sent("install_snapshot", &voter, term).is_none();
            if may_vote && done.insert((voter.to_string(), term)) {
                let restart = ["crash", "start"].map(|word| json!({"raft": word, "node": voter}));
                run.added.entry(reply).or_default().extend(restart);
                run.add_call(request, &voter, reply, json!({"vote_granted": true}));
            }
        }
    });
}
