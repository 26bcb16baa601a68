//! Messages as bytes, for a network of your own: [`encode`] what a host is to send, and [`decode`] what arrives.
//!
//! A message is one frame, `length u32 | CRC-32 u32 | payload`, and its payload is `kind u8 | from u64 | to u64 | term u64 |
//! body`. Numbers are little-endian. From a stream, read the first eight bytes, and then `length` more.
//! `granary-tui help formats` has the bodies.
//!
//! ```
//! use granary::ids::{NodeId, Term};
//! use granary::transport::{Envelope, Message, wire};
//!
//! let sent = Envelope { from: NodeId(1), to: NodeId(2), term: Term(3), message: Message::TimeoutNow };
//! let bytes = wire::encode(&sent);
//! let length = u32::from_le_bytes([bytes[0], bytes[1], bytes[2], bytes[3]]);
//! assert_eq!(bytes.len(), 8 + length as usize);
//! assert_eq!(wire::decode(&bytes), Ok(sent));
//! ```
//!
//! Decoding never panics: any input gives an envelope or a [`DecodeError`]. It allocates nothing based on an unchecked
//! length, and must use up the whole input. The receiver decides whether a message is plausible.

use super::message::{
    AppendEntries, AppendEntriesReply, AppendOutcome, Envelope, Message, PreVote, PreVoteReply,
    ReadGrant, RequestVote, RequestVoteReply,
};
use crate::raft::ids::{Index, NodeId, RequestId, Term};
use crate::raft::log::codec::{
    DecodeError, DecodeKind, FRAME_HEAD_BYTES, FRAME_PAYLOAD_MAX, Reader, Writer, error_at,
};
use crate::raft::log::wire::{PLACE_BYTES, WalRecord, decode_record, put_record};
use crate::raft::log::{Entries, LogPosition};
use crate::raft::snapshot::Snapshot;
use std::num::NonZeroU64;
use std::sync::Arc;

const REQUEST_VOTE: u8 = 1;
const REQUEST_VOTE_REPLY: u8 = 2;
const APPEND_ENTRIES: u8 = 3;
const APPEND_ENTRIES_REPLY: u8 = 4;
const INSTALL_SNAPSHOT: u8 = 5;
const INSTALL_SNAPSHOT_REPLY: u8 = 6;
const TIMEOUT_NOW: u8 = 7;
const PRE_VOTE: u8 = 8;
const PRE_VOTE_REPLY: u8 = 9;
const ROUND_HEARTBEAT: u8 = 10;
const ROUND_REPLY: u8 = 11;
const REQUEST_VOTE_IN_TRANSFER: u8 = 12;
const READ_INDEX: u8 = 13;
const READ_INDEX_REPLY: u8 = 14;

// The byte in an append reply that says which outcome follows.
const ACCEPTED: u8 = 1;
const REFUSED: u8 = 0;

/// The shortest payload: kind, from, to and term.
pub const MESSAGE_PAYLOAD_MIN: usize = size_of::<u8>() + 3 * size_of::<u64>();
/// The overhead of a snapshot message within its frame, in bytes: last index and term, total length, chunk offset and
/// chunk length.
const SNAPSHOT_EXTRA_BYTES: usize = MESSAGE_PAYLOAD_MIN + 4 * size_of::<u64>() + size_of::<u32>();
/// The offset of the entry count in an append's body, after the previous index and term and the commit index.
const ENTRY_COUNT_OFFSET: usize = 3 * size_of::<u64>();

/// Whether a message can be encoded. A snapshot that is too large for a frame cannot.
pub fn fits_a_frame(message: &Message) -> bool {
    let Message::InstallSnapshot(snapshot) = message else {
        return true;
    };
    snapshot.point().length <= (FRAME_PAYLOAD_MAX - SNAPSHOT_EXTRA_BYTES) as u64
}

/// Encodes a message as one frame. For a snapshot, ask [`fits_a_frame`] first.
pub fn encode(envelope: &Envelope) -> Vec<u8> {
    let mut bytes = Vec::new();
    put(&mut bytes, envelope);
    bytes
}

/// Appends an encoded message.
pub(crate) fn put(bytes: &mut Vec<u8>, envelope: &Envelope) {
    Writer::new(bytes).frame(|out| {
        out.u8(kind_byte(&envelope.message));
        out.u64(envelope.from.0);
        out.u64(envelope.to.0);
        out.u64(envelope.term.0);
        put_body(out, &envelope.message);
    });
}

/// Decodes exactly one message. Error offsets count from the start of the frame.
pub fn decode(bytes: &[u8]) -> Result<Envelope, DecodeError> {
    let mut reader = Reader::new(bytes);
    let length = reader.u32()?;
    let crc_offset = reader.at();
    let crc = reader.u32()?;
    if !(MESSAGE_PAYLOAD_MIN..=FRAME_PAYLOAD_MAX).contains(&(length as usize)) {
        return Err(error_at(DecodeKind::LengthOutOfBounds(length), 0));
    }
    let payload = Reader::from(bytes, FRAME_HEAD_BYTES).bytes(length as usize)?;
    let end = FRAME_HEAD_BYTES + payload.len();
    if end < bytes.len() {
        return Err(error_at(DecodeKind::TrailingBytes, end));
    }
    if crc32fast::hash(payload) != crc {
        return Err(error_at(DecodeKind::BadChecksum, crc_offset));
    }
    let kind_offset = reader.at();
    let kind = reader.u8()?;
    let from = NodeId(reader.u64()?);
    let to = NodeId(reader.u64()?);
    let term = Term(reader.u64()?);
    let message = match kind {
        REQUEST_VOTE => Message::RequestVote(read_request_vote(&mut reader)?),
        REQUEST_VOTE_REPLY => read_request_vote_reply(&mut reader)?,
        APPEND_ENTRIES => Message::AppendEntries(read_append(&mut reader)?),
        APPEND_ENTRIES_REPLY => Message::AppendEntriesReply(read_append_reply(&mut reader)?),
        ROUND_HEARTBEAT => {
            let count_offset = reader.at() + ENTRY_COUNT_OFFSET;
            let append = read_append(&mut reader)?;
            if !append.entries.is_empty() {
                return Err(error_at(DecodeKind::HeartbeatWithEntries, count_offset));
            }
            Message::RoundHeartbeat { append, round: read_round(&mut reader)? }
        }
        ROUND_REPLY => {
            let reply = read_append_reply(&mut reader)?;
            Message::RoundReply { reply, round: read_round(&mut reader)? }
        }
        TIMEOUT_NOW => Message::TimeoutNow,
        PRE_VOTE => Message::PreVote(PreVote { last: read_position(&mut reader)? }),
        PRE_VOTE_REPLY => Message::PreVoteReply(PreVoteReply {
            asked_term: Term(reader.u64()?),
            granted: reader.yes_or_no()?,
        }),
        REQUEST_VOTE_IN_TRANSFER => Message::RequestVoteInTransfer(read_request_vote(&mut reader)?),
        INSTALL_SNAPSHOT => read_install_snapshot(&mut reader)?,
        INSTALL_SNAPSHOT_REPLY => {
            Message::InstallSnapshotReply { match_index: Index(reader.u64()?) }
        }
        READ_INDEX => Message::ReadIndex { request: RequestId(reader.u64()?) },
        READ_INDEX_REPLY => read_index_reply(&mut reader)?,
        _ => return Err(error_at(DecodeKind::UnknownKind(kind), kind_offset)),
    };
    reader.finish()?;
    Ok(Envelope { from, to, term, message })
}

fn kind_byte(message: &Message) -> u8 {
    match message {
        Message::RequestVote(_) => REQUEST_VOTE,
        Message::RequestVoteReply(_) => REQUEST_VOTE_REPLY,
        Message::AppendEntries(_) => APPEND_ENTRIES,
        Message::AppendEntriesReply(_) => APPEND_ENTRIES_REPLY,
        Message::TimeoutNow => TIMEOUT_NOW,
        Message::RequestVoteInTransfer(_) => REQUEST_VOTE_IN_TRANSFER,
        Message::PreVote(_) => PRE_VOTE,
        Message::PreVoteReply(_) => PRE_VOTE_REPLY,
        Message::RoundHeartbeat { .. } => ROUND_HEARTBEAT,
        Message::RoundReply { .. } => ROUND_REPLY,
        Message::InstallSnapshot(_) => INSTALL_SNAPSHOT,
        Message::InstallSnapshotReply { .. } => INSTALL_SNAPSHOT_REPLY,
        Message::ReadIndex { .. } => READ_INDEX,
        Message::ReadIndexReply { .. } => READ_INDEX_REPLY,
    }
}

fn put_body(out: &mut Writer<'_>, message: &Message) {
    match message {
        Message::RequestVote(RequestVote { last })
        | Message::RequestVoteInTransfer(RequestVote { last })
        | Message::PreVote(PreVote { last }) => {
            out.u64(last.index.0);
            out.u64(last.term.0);
        }
        Message::RequestVoteReply(reply) => out.u8(u8::from(reply.granted)),
        Message::AppendEntries(append) => put_append(out, append),
        Message::AppendEntriesReply(reply) => put_append_reply(out, *reply),
        Message::TimeoutNow => {}
        Message::RoundHeartbeat { append, round } => {
            put_append(out, append);
            out.u64(*round);
        }
        Message::RoundReply { reply, round } => {
            put_append_reply(out, *reply);
            out.u64(*round);
        }
        Message::PreVoteReply(reply) => {
            out.u64(reply.asked_term.0);
            out.u8(u8::from(reply.granted));
        }
        Message::InstallSnapshot(snapshot) => {
            let bytes = snapshot.bytes();
            out.u64(snapshot.last.index.0);
            out.u64(snapshot.last.term.0);
            // The format allows chunks (total length, offset), but so far there is always just one.
            let total_length = bytes.len() as u64;
            let chunk_offset = 0;
            out.u64(total_length);
            out.u64(chunk_offset);
            out.sized(&bytes);
        }
        Message::InstallSnapshotReply { match_index } => out.u64(match_index.0),
        Message::ReadIndex { request } => out.u64(request.0),
        Message::ReadIndexReply { request, grant } => {
            out.u64(request.0);
            out.u64(grant.map_or(0, |grant| grant.round.get()));
            if let Some(grant) = grant {
                out.u64(grant.index.0);
            }
        }
    }
}

/// Round 0 stands for a refusal, which has no index.
fn read_index_reply(reader: &mut Reader<'_>) -> Result<Message, DecodeError> {
    let request = RequestId(reader.u64()?);
    let grant = match NonZeroU64::new(reader.u64()?) {
        Some(round) => Some(ReadGrant { index: Index(reader.u64()?), round }),
        None => None,
    };
    Ok(Message::ReadIndexReply { request, grant })
}

fn put_append(out: &mut Writer<'_>, append: &AppendEntries) {
    out.u64(append.prev.index.0);
    out.u64(append.prev.term.0);
    out.u64(append.leader_commit.0);
    out.count(append.entries.len());
    for entry in append.entries.iter() {
        out.count(PLACE_BYTES + entry.payload.as_bytes().len());
        put_record(out, &WalRecord::Entry(entry));
    }
}

fn put_append_reply(out: &mut Writer<'_>, reply: AppendEntriesReply) {
    out.u64(reply.prev_index.0);
    match reply.outcome {
        AppendOutcome::Accepted { match_index } => {
            out.u8(ACCEPTED);
            out.u64(match_index.0);
        }
        AppendOutcome::Refused { conflict_term, conflict_first } => {
            out.u8(REFUSED);
            out.u64(conflict_term.0);
            out.u64(conflict_first.0);
        }
    }
}

fn read_request_vote(reader: &mut Reader<'_>) -> Result<RequestVote, DecodeError> {
    Ok(RequestVote { last: read_position(reader)? })
}

fn read_request_vote_reply(reader: &mut Reader<'_>) -> Result<Message, DecodeError> {
    Ok(Message::RequestVoteReply(RequestVoteReply { granted: reader.yes_or_no()? }))
}

fn read_install_snapshot(reader: &mut Reader<'_>) -> Result<Message, DecodeError> {
    let last = read_position(reader)?;
    let total_length_offset = reader.at();
    let total_length = reader.u64()?;
    let chunk_offset = reader.u64()?;
    let chunk_length = reader.u32()?;
    if chunk_offset != 0 || u64::from(chunk_length) != total_length {
        return Err(error_at(DecodeKind::LengthOutOfBounds(chunk_length), total_length_offset));
    }
    let chunk_start = reader.at();
    let snapshot = Snapshot::read(reader.bytes(chunk_length as usize)?)
        .map_err(|error| error.shifted_by(chunk_start))?;
    if snapshot.last != last {
        return Err(error_at(DecodeKind::IndexOutOfTurn(snapshot.last.index.0), chunk_start));
    }
    Ok(Message::InstallSnapshot(Arc::new(snapshot)))
}

fn read_round(reader: &mut Reader<'_>) -> Result<u64, DecodeError> {
    let offset = reader.at();
    let round = reader.u64()?;
    if round == 0 { Err(error_at(DecodeKind::RoundZero, offset)) } else { Ok(round) }
}

fn read_append(reader: &mut Reader<'_>) -> Result<AppendEntries, DecodeError> {
    let prev = read_position(reader)?;
    let leader_commit = Index(reader.u64()?);
    let count = reader.u32()?;
    let mut last_index = prev.index;
    let mut terms_and_payloads = Vec::new();
    for _ in 0..count {
        terms_and_payloads.push(read_entry_after(reader, last_index)?);
        last_index = last_index.next();
    }
    let entries = Entries::gather(prev.index.next(), terms_and_payloads);
    Ok(AppendEntries { prev, leader_commit, entries })
}

/// Reads the entry that must follow `prev_index`. Rejects index `u64::MAX`, so that every entry has a next index.
fn read_entry_after<'a>(
    reader: &mut Reader<'a>,
    prev_index: Index,
) -> Result<(Term, &'a [u8]), DecodeError> {
    let length = reader.u32()? as usize;
    let offset = reader.at();
    let payload = reader.bytes(length)?;
    let record = decode_record(payload).map_err(|error| error.shifted_by(offset))?;
    let WalRecord::Entry(entry) = record else {
        return Err(error_at(DecodeKind::NotAnEntry, offset + PLACE_BYTES));
    };
    if prev_index.0 >= u64::MAX - 1 || entry.index != prev_index.next() {
        return Err(error_at(DecodeKind::IndexOutOfTurn(entry.index.0), offset));
    }
    Ok((entry.term, &payload[PLACE_BYTES..]))
}

fn read_append_reply(reader: &mut Reader<'_>) -> Result<AppendEntriesReply, DecodeError> {
    let prev_index = Index(reader.u64()?);
    let is_accepted = reader.yes_or_no()?;
    let outcome = if is_accepted {
        AppendOutcome::Accepted { match_index: Index(reader.u64()?) }
    } else {
        AppendOutcome::Refused {
            conflict_term: Term(reader.u64()?),
            conflict_first: Index(reader.u64()?),
        }
    };
    Ok(AppendEntriesReply { prev_index, outcome })
}

fn read_position(reader: &mut Reader<'_>) -> Result<LogPosition, DecodeError> {
    Ok(LogPosition { index: Index(reader.u64()?), term: Term(reader.u64()?) })
}
