//! Help on the output of `--json`, built from the tables of events, fields and records.

use crate::cli::commands::{explain, find, fuzz, grade, judge, run, wal};
use crate::cli::json::RecordRow;
use crate::cli::wrap::{definition, wrapped};
use crate::sim::cluster::event::{EVENTS, EventRow};
use crate::sim::explain::trace::fields::{FIELD_NAMES, KEY_NAMES, NameRow};
use crate::sim::explain::trace::lines::SCHEMA_VERSION;

/// Each event's fields and details. A test generates this file from the events that the plays cause.
const EVENT_FIELDS: &str = include_str!("../../../assets/events.txt");

const NAME_COLUMNS: usize = 18;

pub fn run_page() -> String {
    let intro = format!(
        "JSON lines: with `run --json` every line is one object, in version {SCHEMA_VERSION} of this schema. Within \
         a version, names and meanings do not change; fields, events and kinds of lines may be added. A server is written \"s1\"; \
         keys and values are their real text, in JSON's own escapes, so that no line contains a control character. One that is \
         not UTF-8 is written like \\xff, and its bytes follow in `key_hex`, `value_hex`, `found_hex` or `kv_hex`. Releases up to \
         0.1.8 escaped keys and values twice."
    );
    let mut lines = wrapped("", &intro);
    push_heading("Every event has, in this order:", &mut lines);
    for row in &KEY_NAMES {
        push_field(row, &mut lines);
    }
    push_heading(
        "The events, with their `detail` besides null and the fields that follow; those in brackets only where they \
         mean something:",
        &mut lines,
    );
    for row in EVENTS.iter() {
        push_event(row, &mut lines);
    }
    push_heading("The fields:", &mut lines);
    for row in FIELD_NAMES {
        push_field(row, &mut lines);
    }
    push_heading(
        "Any other line has `v`, `record`, the play's name as `file`, and by its `record`:",
        &mut lines,
    );
    push_records(run::records::RECORDS, &mut lines);
    lines.join("\n")
}

pub fn explain_page() -> String {
    records_page("one line is printed, an object", explain::RECORDS)
}

pub fn find_page() -> String {
    records_page("one line is printed, an object", find::RECORDS)
}

pub fn grade_page() -> String {
    records_page("every line is one object", grade::RECORDS)
}

pub fn judge_page() -> String {
    records_page("every trace gets one line, an object with its name as `file`", judge::RECORDS)
}

pub fn fuzz_page() -> String {
    records_page("every line is one object", fuzz::records::RECORDS)
}

fn records_page(intro: &str, rows: &[RecordRow]) -> String {
    let intro = format!(
        "With --json {intro}, in version {SCHEMA_VERSION} of this schema. It has `v`, and by its `record`:"
    );
    let mut lines = wrapped("", &intro);
    push_records(rows, &mut lines);
    lines.join("\n")
}

pub fn wal_page() -> String {
    let intro = format!(
        "JSON lines: with --json every line is one object, in version {SCHEMA_VERSION} of this schema. It has `v`, \
         `record`, the file's name as `file`, and by its `record`, with those in brackets only where they mean \
         something. `log` is an array of entries. The kinds of lines:"
    );
    let mut lines = wrapped("", &intro);
    push_records(wal::RECORDS, &mut lines);
    lines.join("\n")
}

/// Appends each record's description and keys.
fn push_records(rows: &[RecordRow], lines: &mut Vec<String>) {
    for row in rows {
        push_definition(row.name, row.description, lines);
        push_definition("", &row.keys.join(", "), lines);
    }
}

fn push_event(row: &EventRow, lines: &mut Vec<String>) {
    push_definition(row.word, row.sentence, lines);
    // An event's section is a line `EVENT: FIELDS`, and then an indented line `DETAIL: ...` for each detail. `-` stands
    // for no detail.
    let mut section =
        EVENT_FIELDS.lines().skip_while(|line| line.split(':').next() != Some(row.word));
    let (_, fields) = section.next().and_then(|line| line.split_once(": ")).unwrap_or_default();
    let details: Vec<_> = section
        .map_while(|line| line.strip_prefix("  ")?.split(':').next())
        .filter(|detail| *detail != "-")
        .collect();
    if !details.is_empty() {
        push_definition("", &format!("detail: {}", details.join(", ")), lines);
    }
    if !fields.is_empty() {
        push_definition("", &format!("fields: {fields}"), lines);
    }
}

fn push_field(row: &NameRow, lines: &mut Vec<String>) {
    push_definition(row.name, &format!("{}: {}", row.takes.words(), row.meaning), lines);
}

fn push_definition(name: &str, text: &str, lines: &mut Vec<String>) {
    definition(name, NAME_COLUMNS, text, lines);
}

fn push_heading(text: &str, lines: &mut Vec<String>) {
    lines.push(String::new());
    lines.extend(wrapped("", text));
}
