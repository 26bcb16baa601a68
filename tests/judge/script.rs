//! Traces that are written step by step. Servers are numbers here, and `n1`, `n2`, ... in the trace.

use serde_json::{Value, json};

/// A request: its sender, its receiver and its id.
#[derive(Clone, Copy)]
pub struct Call(u8, u8, usize);

#[derive(Clone, Default)]
pub struct Script {
    pub lines: Vec<Value>,
    servers: u8,
}

impl Script {
    pub fn of(servers: u8) -> Self {
        let mut script = Self { lines: Vec::new(), servers };
        (1..=servers).for_each(|server| script.event("start", server, &json!({})));
        script
    }

    /// Three servers. n1 leads term 1, and n2 has confirmed its two entries.
    pub fn replicated() -> Self {
        let mut script = Self::of(3);
        script.elect(1, 1, (0, 0), &[2]);
        script.call(1, 2, append(1, (0, 0), &[1, 1], 0), yes(1));
        script
    }

    /// A run in which all goes well: two leaders, a conflict, commits and applied commands.
    pub fn healthy() -> Self {
        let mut script = Self::replicated();
        script.apply(1, 1, "1.1");
        script.call(1, 3, append(1, (0, 0), &[1, 1, 1], 2), Value::Null);
        script.elect(2, 2, (2, 1), &[3]);
        script.call(2, 3, append(2, (2, 1), &[2], 0), no(2));
        script.call(2, 3, append(2, (0, 0), &[1, 1, 2], 0), yes(2));
        script.call(2, 1, append(2, (2, 1), &[2], 3), yes(2));
        script.apply(1, 3, "3.2");
        script.apply(2, 3, "3.2");
        script
    }

    pub fn event(&mut self, word: &str, server: u8, rest: &Value) {
        let mut line = json!({"raft": word, "node": format!("n{server}")});
        for (key, value) in rest.as_object().expect("it is an object") {
            line[key] = value.clone();
        }
        self.lines.push(line);
    }

    pub fn restart(&mut self, server: u8) {
        self.event("crash", server, &json!({}));
        self.event("start", server, &json!({}));
    }

    pub fn apply(&mut self, server: u8, index: i64, command: &str) {
        self.event("apply", server, &json!({"index": index, "command": command}));
    }

    fn message(&mut self, word: &str, from: u8, to: u8, body: &Value) {
        self.lines.push(json!({"raft": word, "src": format!("n{from}"), "dest": format!("n{to}"), "body": body}));
    }

    pub fn send(&mut self, from: u8, to: u8, mut body: Value) -> Call {
        let id = self.lines.len();
        body["msg_id"] = id.into();
        self.message("send", from, to, &body);
        Call(from, to, id)
    }

    pub fn arrive(&mut self, Call(from, to, id): Call) {
        self.message("recv", from, to, &json!({"msg_id": id}));
    }

    pub fn reply(&mut self, Call(from, to, id): Call, mut body: Value) {
        body["in_reply_to"] = id.into();
        self.message("send", to, from, &body);
    }

    pub fn reply_arrives(&mut self, Call(from, to, id): Call) {
        self.message("recv", to, from, &json!({"in_reply_to": id}));
    }

    /// The rest of a call that was sent.
    pub fn finish(&mut self, call: Call, reply: Value) {
        self.arrive(call);
        self.reply(call, reply);
        self.reply_arrives(call);
    }

    /// A whole call; without a reply, the request is lost.
    pub fn call(&mut self, from: u8, to: u8, request: Value, reply: Value) -> Call {
        let call = self.send(from, to, request);
        if !reply.is_null() {
            self.finish(call, reply);
        }
        call
    }

    /// A candidate asks all others, and only these voters get its request.
    pub fn elect(&mut self, candidate: u8, term: i64, last: (i64, i64), voters: &[u8]) {
        for other in (1..=self.servers).filter(|other| *other != candidate) {
            let reply = if voters.contains(&other) { granted(term) } else { Value::Null };
            self.call(candidate, other, vote(term, last), reply);
        }
    }

    pub fn text(&self) -> String {
        super::random::text(&self.lines)
    }
}

pub fn vote(term: i64, (index, last_term): (i64, i64)) -> Value {
    json!({"type": "request_vote", "term": term, "last_log_index": index, "last_log_term": last_term})
}

/// The entries are given by their terms; each command is the entry's index and term, such as `3.2`.
pub fn append(term: i64, (index, prev_term): (i64, i64), entries: &[i64], commit: i64) -> Value {
    let entry =
        |(term, index): (&i64, i64)| json!({"term": term, "command": format!("{index}.{term}")});
    let entries: Vec<_> = entries.iter().zip(index + 1..).map(entry).collect();
    json!({
        "type": "append_entries", "term": term, "prev_log_index": index, "prev_log_term": prev_term, "entries": entries,
        "leader_commit": commit,
    })
}

pub fn snapshot(term: i64, (index, last_term): (i64, i64)) -> Value {
    json!({"type": "install_snapshot", "term": term, "last_included_index": index, "last_included_term": last_term})
}

pub fn granted(term: i64) -> Value {
    json!({"term": term, "vote_granted": true})
}

pub fn yes(term: i64) -> Value {
    json!({"term": term, "success": true})
}

pub fn no(term: i64) -> Value {
    json!({"term": term, "success": false})
}
