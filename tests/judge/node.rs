//! A small Maelstrom node for the driver's tests: this test program itself, running the one test below.

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc;
use std::time::{Duration, Instant};

/// The words that run a node; it makes a mistake if `NODE_MISTAKE` is `truncates`.
pub fn command() -> Vec<String> {
    let program =
        std::env::current_exe().expect("the test program has a path").display().to_string();
    [&program, "--exact", "judge::node::serve", "--ignored", "--nocapture", "--quiet"]
        .map(str::to_owned)
        .into()
}

#[derive(Default, Serialize, Deserialize)]
struct Disk {
    term: u64,
    vote: Option<String>,
    /// The term of each entry.
    log: Vec<u64>,
}

#[derive(Default)]
struct Node {
    name: String,
    peers: Vec<String>,
    disk: Disk,
    votes: BTreeSet<String>,
    /// While it leads: how much of its log each peer is guessed to have, and known to have.
    progress: BTreeMap<String, (usize, usize)>,
    commit: usize,
    calls: Vec<Value>,
    out: Vec<Value>,
    was_heard: bool,
}

fn number(value: &Value) -> usize {
    value.as_u64().and_then(|number| number.try_into().ok()).expect("the field is a number")
}

impl Node {
    fn term_at(&self, index: usize) -> u64 {
        index.checked_sub(1).map_or(0, |at| self.disk.log[at])
    }

    fn call(&mut self, to: &str, mut body: Value) {
        (body["term"], body["msg_id"]) = (self.disk.term.into(), self.calls.len().into());
        self.calls.push(body.clone());
        self.out.push(json!({"src": self.name, "dest": to, "body": body}));
    }

    fn campaign(&mut self) {
        (self.disk.term, self.disk.vote) = (self.disk.term + 1, Some(self.name.clone()));
        self.votes = [self.name.clone()].into();
        let last = self.disk.log.len();
        for peer in self.peers.clone() {
            self.call(&peer, json!({"type": "request_vote", "last_index": last, "last_term": self.term_at(last)}));
        }
    }

    fn replicate(&mut self) {
        for (peer, (prev, _)) in self.progress.clone() {
            let entries: Vec<_> =
                self.disk.log[prev..].iter().map(|term| json!({"term": term})).collect();
            let (prev_term, commit) = (self.term_at(prev), self.commit);
            self.call(&peer, json!({"type": "append", "prev_index": prev, "prev_term": prev_term, "entries": entries, "commit": commit}));
        }
    }

    fn receive(&mut self, from: &str, body: &Value) {
        if let Some(term) = body["term"].as_u64().filter(|term| *term > self.disk.term) {
            (self.disk.term, self.disk.vote) = (term, None);
            (self.votes, self.progress) = Default::default();
        }
        let is_current = body["term"] == self.disk.term;
        let success = match body["type"].as_str() {
            Some("init") => {
                let names = body["node_ids"]
                    .as_array()
                    .expect("it names all nodes")
                    .iter()
                    .filter_map(Value::as_str);
                body["node_id"].as_str().expect("it names the node").clone_into(&mut self.name);
                self.peers = names.filter(|name| *name != self.name).map(str::to_owned).collect();
                true
            }
            Some("read" | "write" | "cas") if !self.progress.is_empty() => {
                self.disk.log.push(self.disk.term);
                return self.replicate();
            }
            Some("request_vote") => is_current && self.vote(from, body),
            Some("append") => is_current && self.append(body),
            Some("reply") if is_current => return self.take_reply(from, body),
            _ => return,
        };
        let reply = json!({"type": "reply", "in_reply_to": body["msg_id"], "term": self.disk.term, "success": success});
        self.out.push(json!({"src": self.name, "dest": from, "body": reply}));
    }

    fn vote(&mut self, from: &str, body: &Value) -> bool {
        let last = self.disk.log.len();
        let is_up_to_date = (body["last_term"].as_u64(), number(&body["last_index"]))
            >= (Some(self.term_at(last)), last);
        is_up_to_date && self.disk.vote.get_or_insert_with(|| from.to_owned()) == from
    }

    fn append(&mut self, body: &Value) -> bool {
        self.was_heard = true;
        self.votes.clear();
        let prev = number(&body["prev_index"]);
        if prev > self.disk.log.len() || body["prev_term"] != self.term_at(prev) {
            return false;
        }
        if std::env::var("NODE_MISTAKE").is_ok_and(|mistake| mistake == "truncates") {
            self.disk.log.truncate(prev);
        }
        for (entry, at) in body["entries"].as_array().expect("it has entries").iter().zip(prev..) {
            let term = entry["term"].as_u64().expect("an entry has a term");
            if self.disk.log.get(at) != Some(&term) {
                self.disk.log.truncate(at);
                self.disk.log.push(term);
            }
        }
        true
    }

    fn take_reply(&mut self, from: &str, body: &Value) {
        let request = self.calls.get(number(&body["in_reply_to"])).cloned().unwrap_or_default();
        let (is_yes, majority) = (body["success"] == true, self.peers.len().div_ceil(2) + 1);
        if request["term"] != self.disk.term {
        } else if request["type"] == "request_vote" && is_yes && !self.votes.is_empty() {
            if self.votes.insert(from.to_owned()) && self.votes.len() == majority {
                self.progress = self
                    .peers
                    .iter()
                    .map(|peer| (peer.clone(), (self.disk.log.len(), 0)))
                    .collect();
            }
        } else if let Some((guessed, known)) =
            self.progress.get_mut(from).filter(|_| request["type"] == "append")
        {
            let end =
                number(&request["prev_index"]) + request["entries"].as_array().map_or(0, Vec::len);
            *known = if is_yes { end.max(*known) } else { *known };
            *guessed = *known;
            let copies = self.progress.values().filter(|(_, known)| *known >= end).count() + 1;
            if copies >= majority && self.term_at(end) == self.disk.term && end > self.commit {
                for index in self.commit + 1..=end {
                    eprintln!("{}", json!({"raft": "apply", "index": index}));
                }
                self.commit = end;
            }
        }
    }
}

#[test]
#[ignore = "it is a node for the tests of `drive`"]
fn serve() {
    let Ok(folder) = std::env::var("RAFT_DIR") else { return };
    let (file, new) = (format!("{folder}/disk"), format!("{folder}/new"));
    let mut saved = std::fs::read_to_string(&file).unwrap_or_default();
    let mut node =
        Node { disk: serde_json::from_str(&saved).unwrap_or_default(), ..Node::default() };
    let (sender, lines) = mpsc::channel();
    std::thread::spawn(move || {
        std::io::stdin().lines().map_while(Result::ok).try_for_each(|line| sender.send(line))
    });
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(std::process::id().into());
    let mut due = Instant::now();
    println!();
    // Bounded: this process ends when its driver closes the pipe.
    loop {
        match lines.recv_timeout(Duration::from_millis(5)) {
            Ok(line) => {
                let message: Value = serde_json::from_str(&line).expect("the driver sends JSON");
                node.receive(message["src"].as_str().expect("it has a source"), &message["body"]);
            }
            Err(mpsc::RecvTimeoutError::Disconnected) => return,
            Err(mpsc::RecvTimeoutError::Timeout) => {}
        }
        let leads = !node.progress.is_empty();
        if node.was_heard || Instant::now() >= due {
            match std::mem::take(&mut node.was_heard) {
                false if leads => node.replicate(),
                false if !node.peers.is_empty() => node.campaign(),
                _ => {}
            }
            due = Instant::now()
                + Duration::from_millis(if leads { 30 } else { rng.random_range(150..400) });
        }
        let disk = serde_json::to_string(&node.disk).expect("a disk is JSON");
        if disk != saved {
            std::fs::write(&new, &disk)
                .and_then(|()| std::fs::rename(&new, &file))
                .expect("the folder is there");
            saved = disk;
        }
        node.out.drain(..).for_each(|message| println!("{message}"));
    }
}
