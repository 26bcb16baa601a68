//! One-line event formats: trace text for people and diffs, and JSON for programs. Both formats are stable.
//!
//! Keywords and fields come from the event's declaration. A log position such as `last: { index, term }` is flattened to
//! `last_index` and `last_term`. A line never contains a line break or any other terminal control character. Fields are
//! never removed within a version; [`SCHEMA_VERSION`] increases when a name or its meaning changes.

use crate::raft::text::{exact, in_quotes, visible_json};
use crate::sim::cluster::event::{Cause, ClusterEvent};
use serde_json::{Map, Value, json, to_value};
use std::fmt::Write as _;

/// The schema version, written as `v` in every JSON line.
pub const SCHEMA_VERSION: u64 = 2;

/// Fields with client data, which a trace always quotes.
const TEXT_FIELDS: [&str; 2] = ["key", "value"];

/// An event's fields, apart from its keyword and detail. Keys and values are in their [`exact`] form.
pub fn fields(event: &ClusterEvent) -> Map<String, Value> {
    let mut fields = json_fields(event);
    for name in TEXT_FIELDS {
        let Some(Value::String(text)) = fields.get(name) else { continue };
        let escaped = exact(text.as_bytes());
        // A field with a `_hex` companion is not UTF-8, and is already escaped.
        if fields.shift_remove(&format!("{name}_hex")).is_none() {
            fields[name] = escaped.into();
        }
    }
    fields
}

/// Like [`fields`], but does not escape keys and values that are valid UTF-8.
fn json_fields(event: &ClusterEvent) -> Map<String, Value> {
    let serialized =
        to_value(&event.fact).expect("an event has only numbers and strings, so it serializes");
    let mut fields = Map::new();
    // An event without fields serializes as null, not as an object, so the loop does not run.
    for (name, value) in serialized.as_object().into_iter().flatten() {
        if let Value::Object(position) = value {
            for (part, part_value) in position {
                fields.insert(format!("{name}_{part}"), part_value.clone());
            }
        } else {
            fields.insert(name.clone(), value.clone());
        }
    }
    fields
}

/// Formats an event as text: tick, node, life (process number), keyword, detail, then its fields as `name=value`.
///
/// A missing value is `-` in the first five columns and `none` in a field. Node sets are in braces, as in plays, and
/// external text is quoted.
pub fn trace_line(event: &ClusterEvent) -> String {
    let node = event.node.map_or("-".to_owned(), |node| node.to_string());
    let keyword = event.fact.word();
    let detail = event.fact.detail_word().unwrap_or("-");
    let mut line = format!("{} {node} {} {keyword} {detail}", event.tick, event.life);
    for (name, value) in fields(event) {
        let value = match value {
            Value::String(text) if TEXT_FIELDS.contains(&name.as_str()) || text.contains(' ') => {
                in_quotes(&text)
            }
            value => trace_value(&value),
        };
        let _ = write!(line, " {name}={value}");
    }
    line
}

/// An event as one JSON object: the common keys, then its fields. `file` and `line` locate the statement of the play
/// during which it happened.
pub fn json_line(event: &ClusterEvent, file: &str, line: u64) -> String {
    let (cause_kind, cause_number) = match event.cause {
        Cause::Hand => ("hand", None),
        Cause::Tick => ("tick", None),
        Cause::Message(message) => ("message", Some(message.0)),
        Cause::Request(request) => ("request", Some(request.0)),
        Cause::Sync(save) => ("sync", Some(save.0)),
    };
    let mut object = json!({
        "v": SCHEMA_VERSION,
        "file": file,
        "line": line,
        "id": event.id.0,
        "tick": event.tick,
        "node": event.node,
        "life": event.life,
        "cause": { "kind": cause_kind, "number": cause_number },
        "event": event.fact.word(),
        "detail": event.fact.detail_word(),
    });
    if let Value::Object(object) = &mut object {
        object.extend(json_fields(event));
    }
    visible_json(&object.to_string()).into_owned()
}

/// Formats a value for a trace line, without quotes.
fn trace_value(value: &Value) -> String {
    match value {
        Value::Null => "none".to_owned(),
        Value::Bool(true) => "yes".to_owned(),
        Value::Bool(false) => "no".to_owned(),
        Value::String(word) => word.clone(),
        Value::Array(items) => {
            let are_groups = matches!(items.first(), Some(Value::Array(_)));
            let items: Vec<_> = items.iter().map(trace_value).collect();
            if are_groups { items.join("|") } else { format!("{{{}}}", items.join(" ")) }
        }
        number => number.to_string(),
    }
}
