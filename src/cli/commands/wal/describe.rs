//! Descriptions of single write-ahead log records, as text and as JSON fields, and hex dumps of other bytes.

use crate::cli::json::{Pairs, pairs};
use granary::command::Command;
use granary::log::codec::DecodeError;
use granary::log::wire::{SnapshotPoint, WalRecord, decode_command, members_of};
use granary::log::{Entry, HardState, Members, Payload, RaftLog};
use granary::node::event::words::{count, nodes};
use granary::snapshot::Snapshot;
use granary::text::{short, visible_bytes};
use serde::{Serialize, Serializer};
use serde_json::json;
use std::fmt::Write as _;

const DUMP_LINE_BYTES: usize = 16;
const DUMP_BYTES_MAX: usize = 96;

pub struct Description {
    pub kind: &'static str,
    pub words: String,
    /// The same information for JSON.
    pub fields: Pairs,
}

/// Describes a record whose checksum is correct.
pub fn describe_record(record: &Result<WalRecord<'_>, DecodeError>) -> Description {
    match record {
        Ok(WalRecord::Entry(entry)) => describe_entry(entry),
        Ok(WalRecord::HardState(hard)) => Description {
            kind: "hard-state",
            words: hard_state_text(*hard),
            fields: vec![("term", hard.term.0.into()), ("vote", json!(hard.vote))],
        },
        Ok(WalRecord::SaveMark(mark)) => Description {
            kind: "mark",
            words: format!(
                "own offset {}, synced up to {}, salt {:#018x}",
                mark.own_offset, mark.synced, mark.salt
            ),
            fields: vec![
                ("own_offset", mark.own_offset.into()),
                ("synced", mark.synced.into()),
                ("salt", format!("{:#018x}", mark.salt).into()),
            ],
        },
        Ok(WalRecord::Snapshot(SnapshotPoint { last, length, crc })) => Description {
            kind: "snapshot",
            words: format!(
                "up to #{} of term {}; a file of {length} bytes, CRC-32 {crc:08x}",
                last.index, last.term
            ),
            fields: vec![
                ("index", last.index.0.into()),
                ("term", last.term.0.into()),
                ("bytes", (*length).into()),
                ("crc", format!("{crc:08x}").into()),
            ],
        },
        Err(error) => Description {
            kind: "unknown",
            words: format!("{error} of the payload"),
            fields: vec![],
        },
    }
}

/// Term and vote, in the format of `run --state`.
pub fn hard_state_text(hard: HardState) -> String {
    let vote = hard.vote.map_or_else(|| "none".to_owned(), |vote| vote.to_string());
    format!("term={} vote={vote}", hard.term)
}

/// The maximum number of a snapshot's keys to list.
const KEYS_MAX: usize = 8;

/// Summarizes a snapshot's store: `2 keys: x=5 y=7`.
pub fn snapshot_summary(snapshot: &Snapshot) -> String {
    let store = snapshot.store.iter();
    if store.len() == 0 {
        return "no key".to_owned();
    }
    let count = count(store.len() as u64, "key", "keys");
    let more = if store.len() > KEYS_MAX { " .." } else { "" };
    let shown = store.take(KEYS_MAX);
    let shown = shown.map(|(key, binding)| format!(" {}={}", short(key), short(&binding.value)));
    format!("{count}:{}{more}", shown.collect::<String>())
}

/// A log as a JSON array. It is serialized entry by entry, as it may have millions of them.
pub struct LogJson<'a>(pub &'a RaftLog);

impl Serialize for LogJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Object(#[serde(serialize_with = "pairs")] Pairs);
        serializer.collect_seq(self.0.iter().map(|entry| {
            let Description { kind, mut fields, .. } = describe_entry(&entry);
            // After index and term.
            fields.insert(2, ("kind", kind.into()));
            Object(fields)
        }))
    }
}

fn describe_entry(entry: &Entry<'_>) -> Description {
    let mut fields = vec![("index", entry.index.0.into()), ("term", entry.term.0.into())];
    let bytes = entry.payload.as_bytes();
    let (kind, what) = match (entry.payload, members_of(bytes)) {
        (Payload::Noop, _) => ("no-op", String::new()),
        (_, Some(members)) => describe_members(members, &mut fields),
        _ => match decode_command(bytes) {
            Ok(command) => describe_command(&command, &mut fields),
            Err(_) => ("no-op", String::new()),
        },
    };
    Description { kind, words: format!("#{} of term {}{what}", entry.index, entry.term), fields }
}

fn describe_members(
    Members { voters, learners }: Members,
    fields: &mut Pairs,
) -> (&'static str, String) {
    fields.extend([("voters", json!(voters)), ("learners", json!(learners))]);
    let copy =
        if learners.is_empty() { String::new() } else { format!(", learners {}", nodes(learners)) };
    ("members", format!(", voters {}{copy}", nodes(voters)))
}

/// Returns a command's kind and text, and adds its key and value to `fields`.
pub fn describe_command(command: &Command<'_>, fields: &mut Pairs) -> (&'static str, String) {
    fields.push(("key", visible_bytes(command.key()).into()));
    if let Command::Set { value, .. } = command {
        fields.push(("value", visible_bytes(value).into()));
    }
    (command.word(), format!(", {}", command.operands(short)))
}

/// A hex dump of the first few `bytes`, which begin at offset `at` of the file.
pub fn dump(at: usize, bytes: &[u8]) -> Vec<String> {
    let shown = &bytes[..bytes.len().min(DUMP_BYTES_MAX)];
    let mut lines: Vec<_> = (at..)
        .step_by(DUMP_LINE_BYTES)
        .zip(shown.chunks(DUMP_LINE_BYTES))
        .map(|(at, line)| {
            let letters: String = line.iter().map(|byte| printable(*byte)).collect();
            format!("{at:>9}  {:48} |{letters}|", hex(line, " "))
        })
        .collect();
    if shown.len() < bytes.len() {
        lines.push(format!("{:9}  .. {} bytes more", "", bytes.len() - shown.len()));
    }
    lines
}

/// The first few `bytes` in hexadecimal, for JSON.
pub fn dump_value(bytes: &[u8]) -> String {
    hex(&bytes[..bytes.len().min(DUMP_BYTES_MAX)], "")
}

fn hex(bytes: &[u8], separator: &str) -> String {
    let mut text = String::new();
    for byte in bytes {
        let _ = write!(text, "{byte:02x}{separator}");
    }
    text
}

fn printable(byte: u8) -> char {
    if byte.is_ascii_graphic() || byte == b' ' { char::from(byte) } else { '.' }
}
