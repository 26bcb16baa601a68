//! What each record of a write-ahead log says, for the eye and for programs; and bytes that are no record, as a dump.
//!
//! Knows one record at a time, and nothing of files or verdicts: that is [`super::wal`].

use super::json::{Pairs, pairs};
use granary::command::Command;
use granary::log::codec::DecodeError;
use granary::log::wire::{Record, SnapshotPoint, decode_command, members_of};
use granary::log::{Entry, HardState, Members, Payload, RaftLog};
use granary::node::event::words::{count, nodes};
use granary::snapshot::Snapshot;
use granary::text::{short, visible_bytes};
use serde::{Serialize, Serializer};
use serde_json::json;
use std::fmt::Write as _;

const DUMP_LINE_BYTES: usize = 16;
/// The most bytes that are dumped.
const DUMP_BYTES_MAX: usize = 96;

/// A record in words.
pub struct Told {
    pub kind: &'static str,
    pub words: String,
    /// The same, name by name.
    pub fields: Pairs,
}

/// Tells of a payload that has a good checksum.
pub fn told(record: &Result<Record<'_>, DecodeError>) -> Told {
    match record {
        Ok(Record::Entry(entry)) => entry_told(entry),
        Ok(Record::HardState(hard)) => Told {
            kind: "hard-state",
            words: hard_words(*hard),
            fields: vec![("term", hard.term.0.into()), ("vote", json!(hard.vote))],
        },
        Ok(Record::SaveMark(mark)) => Told {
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
        Ok(Record::Snapshot(SnapshotPoint { last, length, crc })) => Told {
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
        Err(error) => {
            Told { kind: "unknown", words: format!("{error} of the payload"), fields: vec![] }
        }
    }
}

/// Term and vote as every line of states has them.
pub fn hard_words(hard: HardState) -> String {
    let vote = hard.vote.map_or_else(|| "none".to_owned(), |vote| vote.to_string());
    format!("term={} vote={vote}", hard.term)
}

/// The most keys of a snapshot that are told.
const KEYS_MAX: usize = 8;

/// What a snapshot holds: `2 keys: x=5 y=7`.
pub fn keys(snapshot: &Snapshot) -> String {
    let store = snapshot.store.iter();
    if store.len() == 0 {
        return "no key".to_owned();
    }
    let count = count(store.len() as u64, "key", "keys");
    let more = if store.len() > KEYS_MAX { " .." } else { "" };
    let shown = store.take(KEYS_MAX);
    let shown = shown.map(|(key, bound)| format!(" {}={}", short(key), short(&bound.value)));
    format!("{count}:{}{more}", shown.collect::<String>())
}

/// A log for programs: an array of its entries, written one by one, as a log may have millions of them.
pub struct LogJson<'a>(pub &'a RaftLog);

impl Serialize for LogJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Object(#[serde(serialize_with = "pairs")] Pairs);
        serializer.collect_seq(self.0.iter().map(|entry| {
            let Told { kind, mut fields, .. } = entry_told(&entry);
            // After index and term.
            fields.insert(2, ("kind", kind.into()));
            Object(fields)
        }))
    }
}

fn entry_told(entry: &Entry<'_>) -> Told {
    let mut fields = vec![("index", entry.index.0.into()), ("term", entry.term.0.into())];
    let bytes = entry.payload.as_bytes();
    let (kind, what) = match (entry.payload, members_of(bytes)) {
        (Payload::Noop, _) => ("no-op", String::new()),
        (_, Some(members)) => members_told(members, &mut fields),
        _ => match decode_command(bytes) {
            Ok(command) => command_told(&command, &mut fields),
            Err(_) => ("no-op", String::new()),
        },
    };
    Told { kind, words: format!("#{} of term {}{what}", entry.index, entry.term), fields }
}

/// The same of a configuration.
fn members_told(
    Members { voters, learners }: Members,
    fields: &mut Pairs,
) -> (&'static str, String) {
    fields.extend([("voters", json!(voters)), ("learners", json!(learners))]);
    let copy =
        if learners.is_empty() { String::new() } else { format!(", learners {}", nodes(learners)) };
    ("members", format!(", voters {}{copy}", nodes(voters)))
}

/// The kind of a command and what it says; its names and values go to `fields`.
pub fn command_told(command: &Command<'_>, fields: &mut Pairs) -> (&'static str, String) {
    fields.push(("key", visible_bytes(command.key()).into()));
    if let Command::Set { value, .. } = command {
        fields.push(("value", visible_bytes(value).into()));
    }
    (command.word(), format!(", {}", command.operands(short)))
}

/// The first of these bytes, which begin at an offset of the file, with their letters beside them.
pub fn dump(at: usize, bytes: &[u8]) -> Vec<String> {
    let shown = &bytes[..bytes.len().min(DUMP_BYTES_MAX)];
    let mut lines: Vec<_> = (at..)
        .step_by(DUMP_LINE_BYTES)
        .zip(shown.chunks(DUMP_LINE_BYTES))
        .map(|(at, line)| {
            let letters: String = line.iter().map(|byte| letter(*byte)).collect();
            format!("{at:>9}  {:48} |{letters}|", hex(line, " "))
        })
        .collect();
    if shown.len() < bytes.len() {
        lines.push(format!("{:9}  .. {} bytes more", "", bytes.len() - shown.len()));
    }
    lines
}

/// The first of these bytes for programs.
pub fn dump_value(bytes: &[u8]) -> String {
    hex(&bytes[..bytes.len().min(DUMP_BYTES_MAX)], "")
}

fn hex(bytes: &[u8], between: &str) -> String {
    let mut text = String::new();
    for byte in bytes {
        let _ = write!(text, "{byte:02x}{between}");
    }
    text
}

fn letter(byte: u8) -> char {
    if byte.is_ascii_graphic() || byte == b' ' { char::from(byte) } else { '.' }
}
