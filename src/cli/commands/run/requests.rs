//! The output of `run --requests`: client requests and their answers, as a table or as JSON.

use super::records::RequestLine;
use crate::cli::commands::wal::describe::describe_command;
use granary::cluster::action::Request;
use granary::cluster::event::Outcome;
use granary::node::MemberChange;
use granary::play::evaluate::outcome_text;
use granary::play::verbs::request_text;
use granary::session::{RequestLog, RequestRecord};
use granary::text::visible_bytes;
use serde_json::Value;

const HEADING: [&str; 7] = ["request", "server", "asked", "answered", "entry", "answer", "command"];

/// A heading and one aligned line per request. Only the last column can contain spaces, so `awk` can split the lines.
pub fn table(log: &RequestLog) -> Vec<String> {
    let rows = std::iter::once(HEADING.map(str::to_owned)).chain(log.iter().map(row));
    let rows: Vec<_> = rows.collect();
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max();
    let widths: Vec<_> = (0..HEADING.len() - 1).filter_map(width).collect();
    let line = |row: &[String; 7]| {
        let front = row.iter().zip(&widths).map(|(cell, width)| format!("{cell:width$}  "));
        front.collect::<String>() + &row[widths.len()]
    };
    rows.iter().map(line).collect()
}

fn row(record: &RequestRecord) -> [String; 7] {
    let or_none = |text: Option<String>| text.unwrap_or_else(|| "-".to_owned());
    let outcome = record.outcome.as_ref();
    [
        record.id.to_string(),
        or_none(record.node.map(|node| node.to_string())),
        record.asked.to_string(),
        or_none(outcome.map(|(_, tick)| tick.to_string())),
        or_none(record.entry.map(|entry| entry.index.to_string())),
        outcome_text(outcome.map(|(outcome, _)| outcome)),
        request_text(&record.what),
    ]
}

pub fn object(record: &RequestRecord) -> RequestLine {
    let outcome = record.outcome.as_ref().map(|(outcome, _)| outcome);
    let (answer, found) = match outcome {
        Some(Outcome::Value(value) | Outcome::Seen { value: Some(value), .. }) => {
            ("value".to_owned(), Some(visible_bytes(value).into_owned()))
        }
        outcome => (outcome_text(outcome), None),
    };
    let mut command = Vec::new();
    let verb = match &record.what {
        Request::Transfer { to } => {
            command.push(("to", to.to_string().into()));
            "transfer"
        }
        Request::Members(MemberChange { what, node }) => {
            command.push(("member", node.to_string().into()));
            what.into()
        }
        Request::Read { key } | Request::Peek { key } => {
            command.push(("key", visible_bytes(key).into_owned().into()));
            if matches!(record.what, Request::Read { .. }) { "read" } else { "peek" }
        }
        what => what.as_command().map_or("", |asked| describe_command(&asked, &mut command).0),
    };
    if let Some(serial) = record.what.serial() {
        command.extend([("client", serial.client.into()), ("serial", serial.number.into())]);
    }
    if !command.iter().any(|(name, _)| *name == "value") {
        command.push(("value", Value::Null));
    }
    let (request, node, asked) = (record.id.0, record.node, record.asked);
    let answered = record.outcome.as_ref().map(|(_, tick)| *tick);
    let (index, term) = record.entry.map(|entry| (entry.index, entry.term)).unzip();
    RequestLine { request, node, asked, answered, index, term, answer, found, verb, command }
}
