//! The state trace of etcd-io/raft, which its `TraceLogger` writes when it is built with the tag `with_tla`.
//!
//! Its messages have no ids. A `recv` line repeats the message, and a reply follows its request in the same step.

use super::TraceReader;
use super::json::{Json, JsonExt};
use crate::judge::record::{Body, ReplyBody, RequestBody, RequestKind, TraceEvent, TracedMessage};

/// The event of an etcd line; `None` if this is not one.
pub fn event_of<'j>(line: &'j Json<'j>) -> Option<&'j Json<'j>> {
    let event = line.member("event").unwrap_or(line);
    let is_etcd = ["name", "nid", "conf"].iter().all(|key| event.member(key).is_some());
    if is_etcd { Some(event) } else { None }
}

impl TraceReader {
    pub(super) fn read_etcd_event(&mut self, event: &Json<'_>) -> Result<(), String> {
        let server = self.intern_name(field(event, "nid")?)?;
        let name = field(event, "name")?.as_str().unwrap_or_default();
        if name == "InitState" {
            // etcd traces a message before it saves the state that the message reports, so a restart may lose that
            // state.
            self.events.push(TraceEvent::Start { server, wiped: true, next_apply: None });
        }
        let voters = field(event, "conf")?.items().first().map(Json::items).unwrap_or_default();
        let voters =
            voters.iter().map(|voter| self.intern_name(voter)).collect::<Result<Vec<_>, _>>()?;
        if !voters.is_empty() && self.etcd_voters.get(&server) != Some(&voters) {
            self.etcd_voters.insert(server, voters.clone());
            self.events.push(TraceEvent::Members { server, voters });
        }
        if let Some(message) = event.member("msg") {
            let from = self.intern_name(field(message, "from")?)?;
            let to = self.intern_name(field(message, "to")?)?;
            let body = read_body(message)?;
            let is_reply = matches!(body, Body::Reply(_));
            let traced = TracedMessage { from, to, id: None, is_reply, body };
            if name.starts_with("Send") {
                self.events.push(TraceEvent::Send(traced));
            } else {
                self.events.push(TraceEvent::Receive(traced));
            }
        }
        Ok(())
    }
}

fn read_body(message: &Json<'_>) -> Result<Body, String> {
    let number =
        |key| field(message, key)?.number().ok_or(format!("expected a whole number as {key}"));
    let term = number("term")?;
    let index = number("index")?;
    let entry_count = number("entries")?.max(0);
    let log_term = Some(number("logTerm")?);
    let commit = Some(number("commit")?);
    let request = |kind, index, index_term, commit, count| {
        Body::Request(RequestBody {
            kind,
            term,
            index,
            index_term,
            commit,
            count,
            entries: Vec::new(),
        })
    };
    let success = Ok(field(message, "reject")?.flag() == Some(false));
    let reply = |kind, match_index| {
        Body::Reply(ReplyBody {
            kind: Some(kind),
            term: Some(term),
            success,
            match_index,
            hints: None,
            is_synchronous: true,
            choices: 0,
        })
    };
    Ok(match field(message, "type")?.as_str().unwrap_or_default() {
        "MsgVote" => request(RequestKind::Vote, Some(index), log_term, None, None),
        "MsgApp" => request(RequestKind::Append, Some(index), log_term, commit, Some(entry_count)),
        "MsgHeartbeat" => request(RequestKind::Heartbeat, None, None, commit, None),
        // etcd traces a snapshot up to index N as N entries after an empty log.
        "MsgSnap" => request(RequestKind::Snapshot, Some(entry_count), None, None, None),
        "MsgVoteResp" => reply(RequestKind::Vote, None),
        "MsgAppResp" => reply(RequestKind::Append, Some(index)),
        "MsgHeartbeatResp" => reply(RequestKind::Heartbeat, None),
        _ => Body::Other,
    })
}

fn field<'j>(object: &'j Json<'j>, key: &str) -> Result<&'j Json<'j>, String> {
    object.member(key).ok_or_else(|| format!("this event of etcd has no field {key}"))
}
