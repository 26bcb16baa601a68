//! Encodes and decodes a server's record: the file that lists its inputs in the order in which it handled them.
//!
//! ```text
//! GRIN 1 | frame | frame | ..        a frame is a write:
//!                                    ms since the frame before | length of the log | item item ..
//! ```
//!
//! The framing is the same as in the write-ahead log, and numbers are LEB128. Reading never panics: it yields the
//! frames up to the first incomplete one, or an error if a complete frame has an item that this version does not know.

use crate::raft::command::Command;
use crate::raft::ids::{Index, NodeId, Term};
use crate::raft::log::HardState;
use crate::raft::log::codec::{
    DecodeError, DecodeKind, FRAME_HEAD_BYTES, Reader, Writer, error_at, frame_at,
};
use crate::raft::log::wire::read_command;

/// The start of every record: "GRIN", then the version.
pub const HEADER: [u8; 8] = *b"GRIN\x01\0\0\0";

/// The shortest payload of a frame: two numbers and an item.
const FRAME_BYTES_MIN: usize = 3;
/// The longest encoding of a 64-bit number.
const NUMBER_BYTES_MAX: usize = 10;
/// Encodes the absence of a vote. No server has this id, because ids start at 1.
const NO_VOTE: u64 = 0;

/// One input of a server.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Item {
    Start(Box<Start>),
    /// The server's clock advanced by this many ticks.
    Ticks(u64),
    Message(Arrival),
    /// A client's command, encoded as in the log, or the concatenation of several `SET`s that arrived together.
    Request(Vec<u8>),
    /// All that was written is durable now.
    Synced,
    /// A clean stop.
    Stop,
    /// The server connected to peer `to`, whose [`Start::life`] is `life`.
    Up {
        to: NodeId,
        life: u64,
    },
    /// The server's connection to a peer ended.
    Down {
        to: NodeId,
    },
    /// Any other input, as a line of text: `granary-tui help formats` lists them.
    Statement(String),
    /// A client reads this key without going through the log. The empty key stands for the whole store.
    Read(Vec<u8>),
}

/// The start of a server process, with what it found on its disk.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Start {
    /// The text of the cluster's file.
    pub cluster: String,
    pub server: NodeId,
    /// The incarnation: how often the server has started, including this time.
    pub life: u64,
    /// Milliseconds since 1970.
    pub at_ms: u64,
    pub version: String,
    /// The term and vote that it read from its log.
    pub hard_state: HardState,
    /// The last index of that log.
    pub last: Index,
    /// The length of the log's file as it was found, in bytes.
    pub found_bytes: u64,
    /// The length of that file after any torn tail was cut off.
    pub kept_bytes: u64,
}

/// The arrival of a message. The contents are not recorded, because replaying the sender reproduces them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Arrival {
    pub from: NodeId,
    /// The sender's [`Start::life`].
    pub life: u64,
    /// The sequence number, from 1, among the messages from that life of the sender to this server. Lost messages count
    /// too.
    pub number: u64,
    /// The CRC-32 of its payload.
    pub crc: u32,
}

/// The items of one write.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RecordFrame {
    /// Milliseconds since the frame before it.
    pub since_ms: u64,
    /// The length of the server's log in bytes, after the effects of these items.
    pub log_bytes: u64,
    pub items: Vec<Item>,
}

// The first byte of each kind of item.
const START: u8 = 0;
const TICKS: u8 = 1;
const MESSAGE: u8 = 2;
const REQUEST: u8 = 3;
const SYNCED: u8 = 4;
const STOP: u8 = 5;
const UP: u8 = 6;
const DOWN: u8 = 7;
const STATEMENT: u8 = 8;
const READ: u8 = 9;

/// Appends an encoded item.
pub fn put_item(bytes: &mut Vec<u8>, item: &Item) {
    let writer = &mut Writer::new(bytes);
    match item {
        Item::Start(start) => {
            writer.u8(START);
            put_start(writer, start);
        }
        Item::Ticks(count) => {
            writer.u8(TICKS);
            put_number(writer, *count);
        }
        Item::Message(arrival) => {
            writer.u8(MESSAGE);
            for number in [arrival.from.0, arrival.life, arrival.number] {
                put_number(writer, number);
            }
            writer.u32(arrival.crc);
        }
        Item::Request(commands) => put_request(bytes, commands),
        Item::Synced => writer.u8(SYNCED),
        Item::Stop => writer.u8(STOP),
        Item::Up { to, life } => {
            writer.u8(UP);
            put_number(writer, to.0);
            put_number(writer, *life);
        }
        Item::Down { to } => {
            writer.u8(DOWN);
            put_number(writer, to.0);
        }
        Item::Statement(text) => {
            writer.u8(STATEMENT);
            put_sized(writer, text.as_bytes());
        }
        Item::Read(key) => put_read(bytes, key),
    }
}

/// Appends an encoded [`Item::Request`], from borrowed bytes.
pub(crate) fn put_request(bytes: &mut Vec<u8>, commands: &[u8]) {
    bytes.push(REQUEST);
    put_sized(&mut Writer::new(bytes), commands);
}

pub(crate) fn put_read(bytes: &mut Vec<u8>, key: &[u8]) {
    bytes.push(READ);
    put_sized(&mut Writer::new(bytes), swap_star_and_empty(key));
}

/// Converts the key of a read to its form in a record, or back. A record has `*` for the whole store, so the key `*` is
/// written as the empty string.
fn swap_star_and_empty(key: &[u8]) -> &[u8] {
    match key {
        b"" => b"*",
        b"*" => b"",
        _ => key,
    }
}

/// The commands of an [`Item::Request`]: one or more.
pub(crate) fn read_commands(bytes: &[u8]) -> Result<Vec<Command<'_>>, DecodeError> {
    let mut reader = Reader::new(bytes);
    let mut commands = Vec::new();
    // Read at least one, so that an empty request is an error.
    while commands.is_empty() || reader.left() > 0 {
        commands.push(read_command(&mut reader)?);
    }
    Ok(commands)
}

fn put_start(writer: &mut Writer<'_>, start: &Start) {
    let Start { cluster, server, life, at_ms, version, hard_state, last, found_bytes, kept_bytes } =
        start;
    put_sized(writer, cluster.as_bytes());
    for number in [server.0, *life, *at_ms] {
        put_number(writer, number);
    }
    put_sized(writer, version.as_bytes());
    let vote = hard_state.vote.map_or(NO_VOTE, |vote| vote.0);
    for number in [hard_state.term.0, vote, last.0, *found_bytes, *kept_bytes] {
        put_number(writer, number);
    }
}

/// Appends a frame with some encoded items.
pub fn put_frame(bytes: &mut Vec<u8>, since_ms: u64, log_bytes: u64, items: &[u8]) {
    Writer::new(bytes).frame(|writer| {
        put_number(writer, since_ms);
        put_number(writer, log_bytes);
        writer.bytes(items);
    });
}

/// The frame at an offset, and the offset after it. `None` if there is no complete frame yet.
pub fn read_frame(
    bytes: &[u8],
    offset: usize,
) -> Option<Result<(RecordFrame, usize), DecodeError>> {
    let payload = frame_at(bytes, offset, FRAME_BYTES_MIN)?;
    let payload_offset = offset + FRAME_HEAD_BYTES;
    Some(match read_payload(payload) {
        Ok(frame) => Ok((frame, payload_offset + payload.len())),
        Err(error) => Err(DecodeError { at: payload_offset as u64 + error.at, ..error }),
    })
}

fn read_payload(payload: &[u8]) -> Result<RecordFrame, DecodeError> {
    let reader = &mut Reader::new(payload);
    let since_ms = read_number(reader)?;
    let log_bytes = read_number(reader)?;
    let mut items = Vec::new();
    while reader.left() > 0 {
        items.push(read_item(reader)?);
    }
    Ok(RecordFrame { since_ms, log_bytes, items })
}

fn read_item(reader: &mut Reader<'_>) -> Result<Item, DecodeError> {
    let offset = reader.at();
    Ok(match reader.u8()? {
        START => Item::Start(Box::new(read_start(reader)?)),
        TICKS => Item::Ticks(read_number(reader)?),
        MESSAGE => Item::Message(Arrival {
            from: NodeId(read_number(reader)?),
            life: read_number(reader)?,
            number: read_number(reader)?,
            crc: reader.u32()?,
        }),
        REQUEST => Item::Request(read_sized(reader)?.to_vec()),
        SYNCED => Item::Synced,
        STOP => Item::Stop,
        UP => Item::Up { to: NodeId(read_number(reader)?), life: read_number(reader)? },
        DOWN => Item::Down { to: NodeId(read_number(reader)?) },
        STATEMENT => Item::Statement(read_text(reader)?),
        READ => Item::Read(swap_star_and_empty(read_sized(reader)?).to_vec()),
        tag => return Err(error_at(DecodeKind::UnknownTag(tag), offset)),
    })
}

fn read_start(reader: &mut Reader<'_>) -> Result<Start, DecodeError> {
    Ok(Start {
        cluster: read_text(reader)?,
        server: NodeId(read_number(reader)?),
        life: read_number(reader)?,
        at_ms: read_number(reader)?,
        version: read_text(reader)?,
        hard_state: read_hard_state(reader)?,
        last: Index(read_number(reader)?),
        found_bytes: read_number(reader)?,
        kept_bytes: read_number(reader)?,
    })
}

fn read_hard_state(reader: &mut Reader<'_>) -> Result<HardState, DecodeError> {
    let term = Term(read_number(reader)?);
    let vote = match read_number(reader)? {
        NO_VOTE => None,
        candidate => Some(NodeId(candidate)),
    };
    Ok(HardState { term, vote })
}

/// Reads a string; invalid UTF-8 is replaced.
fn read_text(reader: &mut Reader<'_>) -> Result<String, DecodeError> {
    Ok(String::from_utf8_lossy(read_sized(reader)?).into_owned())
}

/// Writes the length, then the bytes.
fn put_sized(writer: &mut Writer<'_>, bytes: &[u8]) {
    put_number(writer, bytes.len() as u64);
    writer.bytes(bytes);
}

fn read_sized<'a>(reader: &mut Reader<'a>) -> Result<&'a [u8], DecodeError> {
    let length = read_number(reader)?;
    // A length beyond `usize` is also beyond the input.
    reader.bytes(usize::try_from(length).unwrap_or(usize::MAX))
}

/// Writes LEB128: seven bits per byte, the lowest first. All bytes but the last have their top bit set.
fn put_number(writer: &mut Writer<'_>, mut number: u64) {
    while number >= 0x80 {
        writer.u8(number.to_le_bytes()[0] | 0x80);
        number >>= 7;
    }
    writer.u8(number.to_le_bytes()[0]);
}

fn read_number(reader: &mut Reader<'_>) -> Result<u64, DecodeError> {
    let offset = reader.at();
    let mut number = 0;
    for position in 0..NUMBER_BYTES_MAX {
        let byte = reader.u8()?;
        let bits = u64::from(byte & 0x7f);
        let shift = 7 * position;
        let shifted = bits << shift;
        let overflows = shifted >> shift != bits;
        if overflows {
            break;
        }
        number |= shifted;
        if byte < 0x80 {
            return Ok(number);
        }
    }
    Err(error_at(DecodeKind::NumberTooLong, offset))
}
