//! What `--json` writes, as a page of help: from the tables of events, fields and records, wrapped to the width of
//! help.
//!
//! Knows no event by itself. Read [`super::json`] for the lines that are no events.

use super::find::RECORDS as FIND_RECORDS;
use super::fuzz::RECORDS as FUZZ_RECORDS;
use super::grade::RECORDS as GRADE_RECORDS;
use super::json::RecordRow;
use super::pages::{HELP_COLUMNS, wrapped};
use super::report::RECORDS;
use super::wal::RECORDS as WAL_RECORDS;
use granary::cluster::event::{EVENTS, EventRow};
use granary::explain::fields::{FIELD_NAMES, KEY_NAMES, NameRow};
use granary::explain::lines::SCHEMA_VERSION;

/// Each event with its fields, and its reasons with a sentence each: made by a test from what the plays show.
const SHOWN: &str = include_str!("../../assets/events.txt");

/// What is different from the version before.
const CHANGES: &str = "New in version 2: events and violations have `file` and `line`; `log` is an array of entries and stands last; a \
                       file that cannot be read is a line too, `mistake`.";

/// Where what is said of a name begins.
const COLUMN: usize = 18;

pub fn page() -> String {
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
    records(RECORDS, &mut lines);
    lines.join("\n")
}

/// What `find --json` writes.
pub fn find_page() -> String {
    records_page("one line is printed, an object", FIND_RECORDS)
}

/// What `grade --json` writes.
pub fn grade_page() -> String {
    records_page("every line is one object", GRADE_RECORDS)
}

/// What `judge --json` writes.
pub fn judge_page() -> String {
    records_page(
        "every trace gets one line, an object with its name as `file`",
        super::commands::judge::RECORDS,
    )
}

/// What `fuzz --json` writes.
pub fn fuzz_page() -> String {
    records_page("every line is one object", FUZZ_RECORDS)
}

fn records_page(begin: &str, rows: &[RecordRow]) -> String {
    let mut lines = Vec::new();
    let begin = format!(
        "With --json {begin}, in version {SCHEMA_VERSION} of this schema. It has `v`, and by its `record`:"
    );
    paragraph(&begin, &mut lines);
    records(rows, &mut lines);
    lines.join("\n")
}

/// The page of `wal --json`.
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
    records(WAL_RECORDS, &mut lines);
    lines.join("\n")
}

/// Each `record` with what it says and its keys.
fn records(rows: &[RecordRow], lines: &mut Vec<String>) {
    for (record, sentence, keys) in rows {
        entry(record, sentence, lines);
        entry("", &keys.join(", "), lines);
    }
}

fn event(row: &EventRow, lines: &mut Vec<String>) {
    entry(row.word, row.sentence, lines);
    let mut shown = SHOWN.lines().skip_while(|line| line.split(':').next() != Some(row.word));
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

/// A name, and what is said of it beside it.
fn entry(name: &str, said: &str, lines: &mut Vec<String>) {
    let mut name = name;
    for line in wrapped(said, HELP_COLUMNS - COLUMN - 2) {
        lines.push(format!("  {name:COLUMN$}{line}"));
        name = "";
    }
}

fn heading(text: &str, lines: &mut Vec<String>) {
    lines.push(String::new());
    paragraph(text, lines);
}

fn paragraph(text: &str, lines: &mut Vec<String>) {
    lines.extend(wrapped(text, HELP_COLUMNS));
}
