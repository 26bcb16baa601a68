//! Help on the output of `--json`, built from the tables of events, fields and records.

use crate::cli::commands::{find, fuzz, grade, judge, run, wal};
use crate::cli::json::RecordRow;
use crate::cli::wrap::{HELP_COLUMNS, definition, wrapped};
use granary::cluster::event::{EVENTS, EventRow};
use granary::explain::fields::{FIELD_NAMES, KEY_NAMES, NameRow};
use granary::explain::lines::SCHEMA_VERSION;

/// Each event's fields and details. A test generates this file from the events that the plays cause.
const EVENT_FIELDS: &str = include_str!("../../../assets/events.txt");

/// The changes since the previous version of the schema.
const CHANGES: &str = "New in version 2: events and violations have `file` and `line`; `log` is an array of entries and stands last; a \
                       file that cannot be read is a line too, `mistake`.";

const NAME_COLUMNS: usize = 18;

pub fn run_page() -> String {
    let mut lines = Vec::new();
    paragraph(
        &format!(
            "JSON lines: with --json every line is one object, in version {SCHEMA_VERSION} of this schema. Within a \
             version names and meanings stay; fields, events and records may be added. A server is written \"s1\"; what \
             clients and files say is made visible, so that no line holds a control character."
        ),
        &mut lines,
    );
    heading(CHANGES, &mut lines);
    heading("Every event has, in this order:", &mut lines);
    for row in &KEY_NAMES {
        name(row, &mut lines);
    }
    heading(
        "The events, with their `detail` besides null and the fields that follow; those in brackets only where they \
         mean something:",
        &mut lines,
    );
    for row in EVENTS.iter() {
        event(row, &mut lines);
    }
    heading("The fields:", &mut lines);
    for row in FIELD_NAMES {
        name(row, &mut lines);
    }
    heading(
        "Any other line has `v`, `record`, the play's name as `file`, and by its `record`:",
        &mut lines,
    );
    records(run::records::RECORDS, &mut lines);
    lines.join("\n")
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
    let mut lines = Vec::new();
    let intro = format!(
        "With --json {intro}, in version {SCHEMA_VERSION} of this schema. It has `v`, and by its `record`:"
    );
    paragraph(&intro, &mut lines);
    records(rows, &mut lines);
    lines.join("\n")
}

pub fn wal_page() -> String {
    let mut lines = Vec::new();
    paragraph(
        &format!(
            "JSON lines: with --json every line is one object, in version {SCHEMA_VERSION} of this schema. It has `v`, \
             `record`, the file's name as `file`, and by its `record`, with those in brackets only where they mean \
             something. New in version 2: `log` is an array of entries and stands last. The records:"
        ),
        &mut lines,
    );
    records(wal::RECORDS, &mut lines);
    lines.join("\n")
}

/// Appends each record's description and keys.
fn records(rows: &[RecordRow], lines: &mut Vec<String>) {
    for (record, sentence, keys) in rows {
        entry(record, sentence, lines);
        entry("", &keys.join(", "), lines);
    }
}

fn event(row: &EventRow, lines: &mut Vec<String>) {
    entry(row.word, row.sentence, lines);
    let mut shown =
        EVENT_FIELDS.lines().skip_while(|line| line.split(':').next() != Some(row.word));
    let fields = shown.next().and_then(|line| line.split_once(": ")).map_or("", |(_, list)| list);
    let reasons = shown.map_while(|line| line.strip_prefix("  ")?.split(':').next());
    let reasons: Vec<_> = reasons.filter(|reason| *reason != "-").collect();
    if !reasons.is_empty() {
        entry("", &format!("detail: {}", reasons.join(", ")), lines);
    }
    if !fields.is_empty() {
        entry("", &format!("fields: {fields}"), lines);
    }
}

fn name(row: &NameRow, lines: &mut Vec<String>) {
    let (takes, meaning) = (row.takes.words(), row.meaning);
    entry(row.name, &format!("{takes}: {meaning}"), lines);
}

fn entry(name: &str, text: &str, lines: &mut Vec<String>) {
    definition(name, NAME_COLUMNS, text, lines);
}

fn heading(text: &str, lines: &mut Vec<String>) {
    lines.push(String::new());
    paragraph(text, lines);
}

fn paragraph(text: &str, lines: &mut Vec<String>) {
    lines.extend(wrapped(text, HELP_COLUMNS));
}
