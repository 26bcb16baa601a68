//! Descriptions of single write-ahead log records, as text and as JSON fields, and hex dumps of other bytes.

use crate::cli::json::{Pairs, serialize_pairs};
use crate::raft::command::Command;
use crate::raft::log::codec::DecodeError;
use crate::raft::log::wire::{SnapshotPoint, WalRecord, decode_command, members_of};
use crate::raft::log::{Entry, HardState, Members, Payload, RaftLog};
use crate::raft::node::event::words::{count, nodes};
use crate::raft::snapshot::Snapshot;
use crate::raft::text::{for_json, hex, hex_unless_text, short};
use serde::{Serialize, Serializer};
use serde_json::json;
use std::fmt::Write as _;

const DUMP_LINE_BYTES: usize = 16;
const DUMP_BYTES_MAX: usize = 96;
/// Each byte of a line takes two digits and a space.
const HEX_COLUMNS: usize = 3 * DUMP_LINE_BYTES;

pub struct Description {
    pub kind: &'static str,
    pub text: String,
    /// The same information for JSON.
    pub fields: Pairs,
}

/// Describes a record whose checksum is correct.
pub fn describe_record(record: &Result<WalRecord<'_>, DecodeError>) -> Description {
    match record {
        Ok(WalRecord::Entry(entry)) => describe_entry(entry),
        Ok(WalRecord::HardState(hard_state)) => Description {
            kind: "hard-state",
            text: hard_state_text(*hard_state),
            fields: vec![("term", hard_state.term.0.into()), ("vote", json!(hard_state.vote))],
        },
        Ok(WalRecord::SaveMark(mark)) => Description {
            kind: "mark",
            text: format!(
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
            text: format!(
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
            Description { kind: "unknown", text: format!("{error} of the payload"), fields: vec![] }
        }
    }
}

/// Term and vote, in the format of `run --state`.
pub fn hard_state_text(hard_state: HardState) -> String {
    let vote = hard_state.vote.map_or_else(|| "none".to_owned(), |vote| vote.to_string());
    format!("term={} vote={vote}", hard_state.term)
}

/// The maximum number of a snapshot's keys to list.
const KEYS_MAX: usize = 8;

/// Summarizes a snapshot's store: `2 keys: x=5 y=7`.
pub fn snapshot_summary(snapshot: &Snapshot) -> String {
    let key_count = snapshot.store.iter().len();
    if key_count == 0 {
        return "no key".to_owned();
    }
    let mut summary = format!("{}:", count(key_count as u64, "key", "keys"));
    for (key, entry) in snapshot.store.iter().take(KEYS_MAX) {
        let _ = write!(summary, " {}", Command::Set { key, value: &entry.value }.operands(short));
    }
    if key_count > KEYS_MAX {
        summary.push_str(" ..");
    }
    summary
}

/// A log as a JSON array. It is serialized entry by entry, as it may have millions of them.
pub struct LogJson<'a>(pub &'a RaftLog);

impl Serialize for LogJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Object(#[serde(serialize_with = "serialize_pairs")] Pairs);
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
    let (kind, details) = if matches!(entry.payload, Payload::Noop) {
        ("no-op", String::new())
    } else if let Some(members) = members_of(bytes) {
        describe_members(members, &mut fields)
    } else if let Ok(command) = decode_command(bytes) {
        describe_command(&command, &mut fields)
    } else {
        ("no-op", String::new())
    };
    Description { kind, text: format!("#{} of term {}{details}", entry.index, entry.term), fields }
}

/// Like [`describe_command`], for a configuration.
fn describe_members(members: Members, fields: &mut Pairs) -> (&'static str, String) {
    let Members { learners, joint, .. } = members;
    let voters = members.old_voters();
    fields.extend([("voters", json!(voters)), ("learners", json!(learners))]);
    fields.extend(joint.map(|joint| ("new_voters", json!(joint.new))));
    let new_text =
        joint.map_or_else(String::new, |joint| format!(", new voters {}", nodes(joint.new)));
    let learners_text =
        if learners.is_empty() { String::new() } else { format!(", learners {}", nodes(learners)) };
    ("members", format!(", voters {}{new_text}{learners_text}", nodes(voters)))
}

/// Returns a command's kind and text, and adds its key and value to `fields`.
pub fn describe_command(command: &Command<'_>, fields: &mut Pairs) -> (&'static str, String) {
    describe_key(command.key(), fields);
    if let Command::Set { value, .. } = command {
        fields.push(("value", for_json(value).into()));
        fields.extend(hex_unless_text(value).map(|hex| ("value_hex", hex.into())));
    } else if let Command::Increment { by, .. } = command {
        fields.push(("amount", (*by).into()));
    }
    (command.word(), format!(", {}", command.operands(short)))
}

pub fn describe_key(key: &[u8], fields: &mut Pairs) {
    fields.push(("key", for_json(key).into()));
    fields.extend(hex_unless_text(key).map(|hex| ("key_hex", hex.into())));
}

/// A hex dump of the first few `bytes`, which begin at offset `start` of the file.
pub fn hex_dump(start: usize, bytes: &[u8]) -> Vec<String> {
    let (prefix, rest) = bytes.split_at(bytes.len().min(DUMP_BYTES_MAX));
    let mut lines = Vec::new();
    for (row, chunk) in prefix.chunks(DUMP_LINE_BYTES).enumerate() {
        let offset = start + row * DUMP_LINE_BYTES;
        let ascii: String = chunk.iter().map(|byte| printable(*byte)).collect();
        let digits: String = chunk.iter().map(|byte| hex(&[*byte]) + " ").collect();
        lines.push(format!("{offset:>9}  {digits:HEX_COLUMNS$} |{ascii}|"));
    }
    if !rest.is_empty() {
        lines.push(format!("{:9}  ... {} more bytes", "", rest.len()));
    }
    lines
}

/// The first few `bytes` in hexadecimal, for JSON.
pub fn hex_prefix(bytes: &[u8]) -> String {
    hex(&bytes[..bytes.len().min(DUMP_BYTES_MAX)])
}

fn printable(byte: u8) -> char {
    if byte.is_ascii_graphic() || byte == b' ' { char::from(byte) } else { '.' }
}
