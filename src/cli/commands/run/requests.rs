//! The output of `run --requests`: client requests and their answers, as a table or as JSON.

use super::records::RequestLine;
use crate::cli::commands::wal::describe::{describe_command, describe_key};
use crate::cli::json::Pairs;
use crate::cli::wrap::{padded, width_of};
use crate::raft::node::MemberChange;
use crate::raft::text::{for_json, hex_unless_text};
use crate::session::{RequestLog, RequestRecord};
use crate::sim::cluster::action::Request;
use crate::sim::cluster::event::Outcome;
use crate::sim::play::evaluate::outcome_text;
use crate::sim::play::verbs::request_text;
use serde_json::Value;

const HEADING: [&str; 7] = ["request", "server", "asked", "answered", "entry", "answer", "command"];

/// A heading and one aligned line per request. Only the last column can contain spaces, so `awk` can split the lines.
pub fn table(log: &RequestLog) -> Vec<String> {
    let mut rows = vec![HEADING.map(str::to_owned)];
    rows.extend(log.iter().map(row));
    let last_column = HEADING.len() - 1;
    let column_width = |column: usize| rows.iter().map(|row| width_of(&row[column])).max();
    let widths: Vec<_> = (0..last_column).filter_map(column_width).collect();
    let mut lines = Vec::new();
    for row in &rows {
        let mut line = String::new();
        for (cell, width) in row.iter().zip(&widths) {
            line.push_str(&padded(cell, width + 2));
        }
        line.push_str(&row[last_column]);
        lines.push(line);
    }
    lines
}

fn row(record: &RequestRecord) -> [String; 7] {
    let or_dash = |text: Option<String>| text.unwrap_or_else(|| "-".to_owned());
    let outcome = record.outcome.as_ref();
    [
        record.id.to_string(),
        or_dash(record.node.map(|node| node.to_string())),
        record.asked.to_string(),
        or_dash(outcome.map(|(_, tick)| tick.to_string())),
        or_dash(record.entry.map(|entry| entry.index.to_string())),
        answer_text(record),
        request_text(&record.what),
    ]
}

fn answer_text(record: &RequestRecord) -> String {
    match &record.outcome {
        _ if record.is_answer_lost => "lost".to_owned(),
        // `none` would say that a key is missing.
        Some((Outcome::Seen { .. }, _)) if record.what.reads_whole_store() => "ok".to_owned(),
        outcome => outcome_text(outcome.as_ref().map(|(outcome, _)| outcome)),
    }
}

pub fn request_object(record: &RequestRecord) -> RequestLine {
    let value = record.received().and_then(Outcome::value);
    let value = value.as_deref();
    let (verb, mut command) = describe_request(&record.what);
    command.extend(value.and_then(hex_unless_text).map(|hex| ("found_hex", hex.into())));
    RequestLine {
        request: record.id.0,
        node: record.node,
        asked: record.asked,
        answered: record.outcome.as_ref().map(|(_, tick)| *tick),
        index: record.entry.map(|entry| entry.index),
        term: record.entry.map(|entry| entry.term),
        answer: if value.is_some() { "value".to_owned() } else { answer_text(record) },
        found: value.map(for_json),
        verb,
        command,
    }
}

/// A request's verb and its JSON fields, which always include `value`.
fn describe_request(request: &Request) -> (&'static str, Pairs) {
    let mut fields = Vec::new();
    let verb = match request {
        Request::Transfer { to } => {
            fields.push(("to", to.to_string().into()));
            "transfer"
        }
        Request::Members(MemberChange { what: kind, node }) => {
            fields.push(("member", node.to_string().into()));
            kind.into()
        }
        Request::Voters(voters) => {
            fields.push(("voters", serde_json::json!(voters)));
            "members"
        }
        Request::Read { key } | Request::Peek { key } => {
            describe_key(key, &mut fields);
            if matches!(request, Request::Read { .. }) { "read" } else { "peek" }
        }
        _ => match request.as_command() {
            Some(command) => {
                let (verb, _) = describe_command(&command, &mut fields);
                verb
            }
            None => "",
        },
    };
    if let Some(serial) = request.serial() {
        fields.extend([("client", serial.client.into()), ("serial", serial.number.into())]);
    }
    if !fields.iter().any(|(name, _)| *name == "value") {
        fields.push(("value", Value::Null));
    }
    (verb, fields)
}
