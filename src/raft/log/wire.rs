//! Encoding of commands, entries and WAL control records: `index u64 | term u64 | tag u8 | body`.
//!
//! Decoding never panics: it either consumes the whole input or returns a [`DecodeError`]. Read [`super::wal`] next.

use super::addresses::{self, Addresses};
use super::codec::{DecodeError, DecodeKind, Reader, Writer, error_at};
use super::config::Members;
use super::entry::{Entry, HardState, NOOP, Payload};
use super::raft_log::LogPosition;
use crate::raft::command::{Command, KEY_BYTES_MAX, Serial, VALUE_BYTES_MAX};
use crate::raft::ids::{INDEX_MAX, Index, NODES_MAX, NodeId, NodeSet, Term};

/// The tag of a [`Command::Set`].
pub const SET: u8 = 0;
/// The tag of a [`Command::Delete`].
pub const DELETE: u8 = 1;
/// The tag of a [`Command::Get`]. The next tag, 3, is [`NOOP`].
pub const GET: u8 = 2;
/// The tag of a command from a client session. The client and the serial number follow, then the command's own tag.
pub const OF_SESSION: u8 = 4;
/// The size of that prefix: tag, client and number.
pub const SERIAL_BYTES: usize = 17;
/// The tag of a configuration.
pub const MEMBERS: u8 = 5;
/// The tag of a [`Command::Increment`].
pub const INCREMENT: u8 = 6;
/// Tags below this one are entries, the others control records.
pub const CONTROL: u8 = 0x10;
/// The tag of a hard state.
pub const HARD_STATE: u8 = 0x10;
/// The tag of a snapshot point.
pub const SNAPSHOT_POINT: u8 = 0x11;
/// The tag of a save mark.
pub const SAVE_MARK: u8 = 0x12;

/// Set in a configuration's count of voters if it is joint. The new voters then follow the old ones.
const JOINT_FLAG: u32 = 1 << 31;
const TAG_BYTES: usize = 1;
/// The size of the length before a key or a value.
const LENGTH_BYTES: usize = size_of::<u32>();
const INDEX_OFFSET: usize = 0;
/// The offset of the term in a payload, after the index.
const TERM_OFFSET: usize = size_of::<u64>();
/// The size of the index and the term with which every record begins, and so the offset of its tag.
pub const PLACE_BYTES: usize = 16;
/// The shortest payload: index, term and tag.
pub const PAYLOAD_MIN: usize = PLACE_BYTES + TAG_BYTES;
/// The payload of a hard state, in bytes. Its body is `has_vote u8 | vote u64`.
pub const HARD_STATE_BYTES: usize = PAYLOAD_MIN + 9;
/// The payload of a snapshot point, in bytes. Its body is `length u64 | crc u32`.
pub const SNAPSHOT_POINT_BYTES: usize = PAYLOAD_MIN + 12;
/// The payload of a save mark, in bytes. Its body is `own_offset u64 | synced u64 | salt u64`.
pub const SAVE_MARK_BYTES: usize = PAYLOAD_MIN + 24;

/// The record that starts every save in a WAL. It proves how much of the file had been synced by then.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct SaveMark {
    /// The offset at which the mark itself begins, in bytes.
    pub own_offset: u64,
    /// Below this offset the file was synced when the mark was written.
    pub synced: u64,
    /// A random number per file, so that no client's value can imitate a mark.
    pub salt: u64,
}

/// The WAL record that replaces entries with a snapshot. The snapshot is in a separate file.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SnapshotPoint {
    /// The last entry that the snapshot covers.
    pub last: LogPosition,
    /// How long the snapshot's file is, in bytes.
    pub length: u64,
    /// The CRC-32 of the whole file.
    pub crc: u32,
}

/// A decoded payload.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WalRecord<'a> {
    Entry(Entry<'a>),
    HardState(HardState),
    SaveMark(SaveMark),
    Snapshot(SnapshotPoint),
}

/// Encodes a command as the payload of an entry. Its key and value must be within their limits.
pub fn encode_command(command: &Command<'_>) -> Vec<u8> {
    let mut bytes = Vec::new();
    put_command(&mut bytes, command);
    bytes
}

/// Appends a command's tag and body.
pub fn put_command(bytes: &mut Vec<u8>, command: &Command<'_>) {
    bytes.reserve(command_length(command));
    let mut out = Writer::new(bytes);
    match *command {
        Command::Set { key, value } => {
            out.u8(SET);
            out.sized(key);
            out.sized(value);
        }
        Command::Delete { key } => {
            out.u8(DELETE);
            out.sized(key);
        }
        Command::Get { key } => {
            out.u8(GET);
            out.sized(key);
        }
        Command::Increment { key, by } => {
            out.u8(INCREMENT);
            out.sized(key);
            out.u64(by.cast_unsigned());
        }
    }
}

/// The number of bytes that [`put_command`] appends.
pub(crate) fn command_length(command: &Command<'_>) -> usize {
    let key_bytes = LENGTH_BYTES + command.key().len();
    let value_bytes = match command {
        Command::Set { value, .. } => LENGTH_BYTES + value.len(),
        Command::Increment { .. } => size_of::<i64>(),
        Command::Delete { .. } | Command::Get { .. } => 0,
    };
    TAG_BYTES + key_bytes + value_bytes
}

/// Appends the session prefix of a command. The command itself must follow.
pub fn put_serial(bytes: &mut Vec<u8>, serial: Serial) {
    let mut out = Writer::new(bytes);
    out.u8(OF_SESSION);
    out.u64(serial.client);
    out.u64(serial.number);
}

/// The serial number of an encoded command; `None` if it is not from a session.
pub fn serial_of(bytes: &[u8]) -> Option<Serial> {
    let mut reader = Reader::new(bytes);
    if reader.u8().ok()? != OF_SESSION {
        return None;
    }
    Some(Serial { client: reader.u64().ok()?, number: reader.u64().ok()? })
}

/// Encodes a configuration as the payload of an entry.
pub fn encode_members(members: Members) -> Vec<u8> {
    encode_members_with_addresses(members, &Addresses::new())
}

pub(crate) fn encode_members_with_addresses(members: Members, addresses: &Addresses) -> Vec<u8> {
    let mut bytes = vec![MEMBERS];
    let mut out = Writer::new(&mut bytes);
    let flag = if members.joint.is_some() { JOINT_FLAG as usize } else { 0 };
    out.count(members.old_voters().len() | flag);
    put_nodes(&mut out, members.old_voters());
    if let Some(joint) = members.joint {
        out.count(joint.new.len());
        put_nodes(&mut out, joint.new);
    }
    let flag = if addresses.is_empty() { 0 } else { addresses::PRESENT_FLAG as usize };
    out.count(members.learners.len() | flag);
    put_nodes(&mut out, members.learners);
    if !addresses.is_empty() {
        addresses::put(&mut out, addresses);
    }
    bytes
}

fn put_nodes(out: &mut Writer<'_>, nodes: NodeSet) {
    for node in nodes.iter() {
        out.u64(node.0);
    }
}

/// The addresses in a configuration; empty for any other payload.
pub(crate) fn addresses_of(bytes: &[u8]) -> Addresses {
    if bytes.first() == Some(&MEMBERS)
        && let Ok((_, addresses)) = read_configuration(&mut Reader::from(bytes, TAG_BYTES))
    {
        return addresses;
    }
    Addresses::new()
}

/// Decodes a configuration; `None` for any other payload.
pub fn members_of(bytes: &[u8]) -> Option<Members> {
    // Check the tag first, because this is called for every entry.
    if bytes.first() != Some(&MEMBERS) {
        return None;
    }
    members_at(bytes, 0).ok()
}

/// Decodes a command, skipping any session prefix. A no-op is an error.
pub fn decode_command(bytes: &[u8]) -> Result<Command<'_>, DecodeError> {
    command_at(bytes, 0)
}

pub fn encode_record(record: &WalRecord<'_>) -> Vec<u8> {
    let mut bytes = Vec::new();
    put_record(&mut Writer::new(&mut bytes), record);
    bytes
}

pub fn put_record(out: &mut Writer<'_>, record: &WalRecord<'_>) {
    match record {
        WalRecord::Entry(entry) => {
            out.u64(entry.index.0);
            out.u64(entry.term.0);
            out.bytes(entry.payload.as_bytes());
        }
        WalRecord::HardState(hard_state) => {
            // It has no index.
            out.u64(0);
            out.u64(hard_state.term.0);
            out.u8(HARD_STATE);
            out.u8(u8::from(hard_state.vote.is_some()));
            out.u64(hard_state.vote.map_or(0, |vote| vote.0));
        }
        WalRecord::SaveMark(mark) => {
            // It has neither an index nor a term.
            out.u64(0);
            out.u64(0);
            out.u8(SAVE_MARK);
            out.u64(mark.own_offset);
            out.u64(mark.synced);
            out.u64(mark.salt);
        }
        WalRecord::Snapshot(point) => {
            out.u64(point.last.index.0);
            out.u64(point.last.term.0);
            out.u8(SNAPSHOT_POINT);
            out.u64(point.length);
            out.u32(point.crc);
        }
    }
}

pub fn decode_record(bytes: &[u8]) -> Result<WalRecord<'_>, DecodeError> {
    // The fast path: nearly every record is a valid command.
    if let Some((index, rest)) = bytes.split_first_chunk()
        && let Some((term, payload)) = rest.split_first_chunk()
        && is_plain_command(payload)
    {
        return Ok(WalRecord::Entry(Entry {
            index: Index(u64::from_le_bytes(*index)),
            term: Term(u64::from_le_bytes(*term)),
            payload: Payload::Command(payload),
        }));
    }
    decode_any_record(bytes)
}

/// The slow path of [`decode_record`], which handles every record and every error.
fn decode_any_record(bytes: &[u8]) -> Result<WalRecord<'_>, DecodeError> {
    let mut reader = Reader::new(bytes);
    let index = Index(reader.u64()?);
    let term = Term(reader.u64()?);
    match reader.u8()? {
        HARD_STATE => return read_hard_state(reader, index, term).map(WalRecord::HardState),
        SAVE_MARK => return read_save_mark(reader, index, term).map(WalRecord::SaveMark),
        SNAPSHOT_POINT => return read_snapshot_point(reader, index, term).map(WalRecord::Snapshot),
        // An entry keeps its payload encoded, so the payload is only checked.
        SET | DELETE | GET | INCREMENT | OF_SESSION => {
            command_at(bytes, PLACE_BYTES)?;
        }
        MEMBERS => {
            members_at(bytes, PLACE_BYTES)?;
        }
        NOOP => reader.finish()?,
        tag => return Err(error_at(DecodeKind::UnknownTag(tag), PLACE_BYTES)),
    }
    let payload = Payload::from_bytes(&bytes[PLACE_BYTES..]);
    Ok(WalRecord::Entry(Entry { index, term, payload }))
}

/// Whether the bytes are exactly one valid set, delete or get, without a session prefix. Must accept no more than
/// [`command_at`].
fn is_plain_command(bytes: &[u8]) -> bool {
    let Some((&[tag, k0, k1, k2, k3], rest)) = bytes.split_first_chunk() else {
        return false;
    };
    let key_length = u32::from_le_bytes([k0, k1, k2, k3]) as usize;
    if !matches!(tag, SET | DELETE | GET) || key_length == 0 || key_length > KEY_BYTES_MAX {
        return false;
    }
    if tag != SET {
        return rest.len() == key_length;
    }
    let Some((value_length, value)) = rest.get(key_length..).and_then(<[u8]>::split_first_chunk)
    else {
        return false;
    };
    value.len() == u32::from_le_bytes(*value_length) as usize && value.len() <= VALUE_BYTES_MAX
}

/// The length of the payload at the start of `bytes` according to its own body, ignoring its frame. `None` if the bytes
/// end too early to tell, or the tag is unknown.
pub fn length_by_body(bytes: &[u8]) -> Option<usize> {
    let mut reader = Reader::from(bytes, PLACE_BYTES);
    let mut tag = reader.u8().ok()?;
    if tag == OF_SESSION {
        reader.bytes(SERIAL_BYTES - TAG_BYTES).ok()?;
        tag = reader.u8().ok()?;
        if !matches!(tag, SET | DELETE | GET | INCREMENT) {
            return None;
        }
    }
    match tag {
        SET | DELETE | GET | INCREMENT => {
            let key_length = reader.u32().ok()? as usize;
            reader.bytes(key_length).ok()?;
            if tag == SET {
                let value_length = reader.u32().ok()? as usize;
                reader.bytes(value_length).ok()?;
            } else if tag == INCREMENT {
                reader.u64().ok()?;
            }
            Some(reader.at())
        }
        MEMBERS => {
            read_configuration(&mut reader).ok()?;
            Some(reader.at())
        }
        NOOP => Some(PAYLOAD_MIN),
        HARD_STATE => Some(HARD_STATE_BYTES),
        SAVE_MARK => Some(SAVE_MARK_BYTES),
        SNAPSHOT_POINT => Some(SNAPSHOT_POINT_BYTES),
        _ => None,
    }
}

/// Decodes the command that fills `bytes[offset..]`.
fn command_at(bytes: &[u8], offset: usize) -> Result<Command<'_>, DecodeError> {
    let mut reader = Reader::from(bytes, offset);
    if bytes.get(offset) == Some(&OF_SESSION) {
        let _tag = reader.u8()?;
        let _client = reader.u64()?;
        let _number = reader.u64()?;
    }
    let command = read_command(&mut reader)?;
    reader.finish()?;
    Ok(command)
}

/// Reads the tag and the body of a command; more may follow.
#[inline(always)]
pub(crate) fn read_command<'a>(reader: &mut Reader<'a>) -> Result<Command<'a>, DecodeError> {
    let offset = reader.at();
    Ok(match reader.u8()? {
        SET => Command::Set { key: read_key(reader)?, value: read_value(reader)? },
        DELETE => Command::Delete { key: read_key(reader)? },
        GET => Command::Get { key: read_key(reader)? },
        INCREMENT => Command::Increment { key: read_key(reader)?, by: reader.u64()?.cast_signed() },
        tag => return Err(error_at(DecodeKind::UnknownTag(tag), offset)),
    })
}

/// Decodes the configuration that fills `bytes[offset..]`.
fn members_at(bytes: &[u8], offset: usize) -> Result<Members, DecodeError> {
    let mut reader = Reader::from(bytes, offset);
    let _tag = reader.u8()?;
    let (members, _) = read_configuration(&mut reader)?;
    reader.finish()?;
    let has_empty_set =
        members.old_voters().is_empty() || members.joint.is_some_and(|joint| joint.new.is_empty());
    if has_empty_set || !members.voters.intersection(members.learners).is_empty() {
        return Err(error_at(DecodeKind::NotMembers, offset));
    }
    Ok(members)
}

fn read_configuration(reader: &mut Reader<'_>) -> Result<(Members, Addresses), DecodeError> {
    let count_and_flag = reader.u32()?;
    let mut members =
        Members::new(read_nodes(reader, count_and_flag & !JOINT_FLAG)?, NodeSet::EMPTY);
    if count_and_flag & JOINT_FLAG != 0 {
        let count = reader.u32()?;
        members = members.joined_with(read_nodes(reader, count)?);
    }
    let count_and_flag = reader.u32()?;
    members.learners = read_nodes(reader, count_and_flag & !addresses::PRESENT_FLAG)?;
    let has_addresses = count_and_flag & addresses::PRESENT_FLAG != 0;
    let addresses = if has_addresses { addresses::read(reader)? } else { Addresses::new() };
    Ok((members, addresses))
}

/// Reads `count` server ids, which must be in ascending order.
fn read_nodes(reader: &mut Reader<'_>, count: u32) -> Result<NodeSet, DecodeError> {
    let mut nodes = NodeSet::EMPTY;
    let mut previous = 0;
    for _ in 0..count {
        let offset = reader.at();
        let node = reader.u64()?;
        if node <= previous || node > NODES_MAX {
            return Err(error_at(DecodeKind::NotMembers, offset));
        }
        nodes.insert(NodeId(node));
        previous = node;
    }
    Ok(nodes)
}

fn read_key<'a>(reader: &mut Reader<'a>) -> Result<&'a [u8], DecodeError> {
    let offset = reader.at();
    let length = reader.u32()?;
    match usize::try_from(length) {
        Ok(count @ 1..=KEY_BYTES_MAX) => reader.bytes(count),
        _ => Err(error_at(DecodeKind::KeyOutOfBounds(length), offset)),
    }
}

fn read_value<'a>(reader: &mut Reader<'a>) -> Result<&'a [u8], DecodeError> {
    let offset = reader.at();
    let length = reader.u32()?;
    match usize::try_from(length) {
        Ok(count @ 0..=VALUE_BYTES_MAX) => reader.bytes(count),
        _ => Err(error_at(DecodeKind::ValueOutOfBounds(length), offset)),
    }
}

fn read_hard_state(
    mut reader: Reader<'_>,
    index: Index,
    term: Term,
) -> Result<HardState, DecodeError> {
    let has_vote = reader.yes_or_no()?;
    let vote_offset = reader.at();
    let candidate = reader.u64()?;
    reader.finish()?;
    if !has_vote && candidate != 0 {
        return Err(error_at(DecodeKind::VoteWithoutVoting(candidate), vote_offset));
    }
    check_control_index(index)?;
    let vote = if has_vote { Some(NodeId(candidate)) } else { None };
    Ok(HardState { term, vote })
}

fn read_save_mark(
    mut reader: Reader<'_>,
    index: Index,
    term: Term,
) -> Result<SaveMark, DecodeError> {
    let mark = SaveMark { own_offset: reader.u64()?, synced: reader.u64()?, salt: reader.u64()? };
    reader.finish()?;
    check_control_index(index)?;
    if term != Term::ZERO {
        return Err(error_at(DecodeKind::MarkWithTerm(term.0), TERM_OFFSET));
    }
    Ok(mark)
}

fn read_snapshot_point(
    mut reader: Reader<'_>,
    index: Index,
    term: Term,
) -> Result<SnapshotPoint, DecodeError> {
    if index.0 > INDEX_MAX {
        return Err(error_at(DecodeKind::IndexOutOfTurn(index.0), INDEX_OFFSET));
    }
    let length = reader.u64()?;
    let crc = reader.u32()?;
    reader.finish()?;
    Ok(SnapshotPoint { last: LogPosition { index, term }, length, crc })
}

/// A hard state and a save mark must have index 0.
fn check_control_index(index: Index) -> Result<(), DecodeError> {
    if index != Index::ZERO {
        return Err(error_at(DecodeKind::ControlWithIndex(index.0), INDEX_OFFSET));
    }
    Ok(())
}
