//! Snapshots: the state machine as of a log index, which replaces the entries up to it (§7, diss. 5). Use it to store,
//! send or read a snapshot in a host of your own.
//!
//! A snapshot is built once and shared by the server that took it, its disk, and messages in flight. Raft itself looks
//! only at its last entry and its members. The same encoding serves as a file beside the write-ahead log and as the body
//! of a message:
//!
//! ```text
//! GRSN 1 | configuration with addresses, last index and term | set set .. | session session ..
//! ```

use crate::raft::command::{Command, Serial, Sum, SumError};
use crate::raft::hash::hash_of;
use crate::raft::ids::{INDEX_MAX, Index, Term};
use crate::raft::log::codec::{
    DecodeError, DecodeKind, FRAME_HEAD_BYTES, FRAME_PAYLOAD_MAX, Reader, Writer, error_at,
    frame_at, frame_head_at,
};
use crate::raft::log::wire::{
    PAYLOAD_MIN, SnapshotPoint, WalRecord, addresses_of, decode_command, decode_record,
    encode_members_with_addresses, members_of, put_command, serial_of,
};
use crate::raft::log::{Entry, LogPosition, Members, Payload, wal};
use crate::raft::state::Store;
use crate::raft::state::store::SessionEntry;
use std::convert::Infallible;
use std::hash::{Hash, Hasher};
use std::sync::OnceLock;

/// The file header: "GRSN", then the version.
pub const HEADER: [u8; 8] = *b"GRSN\x01\0\0\0";
/// How much of a file is written, read or sent at once.
pub(crate) const CHUNK_BYTES: usize = 256 << 10;
/// The tag of a client session.
const SESSION: u8 = 0x13;
/// The byte that says which reply a session has saved. Only [`SUM`] is followed by a number.
const NO_REPLY: u8 = 0;
const SUM: u8 = 1;
const NOT_AN_INTEGER: u8 = 2;
const OVERFLOW: u8 = 3;
/// The offset of the tag in a frame's payload, after index and term.
const TAG_OFFSET: usize = PAYLOAD_MIN - 1;

/// The store after applying all entries up to `last`.
#[derive(Clone, Debug)]
pub struct Snapshot {
    /// The last included entry. Its term is kept for the consistency check of the next append.
    pub last: LogPosition,
    /// The configuration as of `last`, which may have changed since.
    pub members: Members,
    pub store: Store,
    /// The cache of [`Self::point`].
    point: OnceLock<SnapshotPoint>,
    /// The cache of `content_hash`.
    hash: OnceLock<u64>,
}

impl Snapshot {
    pub fn new(last: LogPosition, members: Members, store: Store) -> Self {
        Self { last, members, store, point: OnceLock::new(), hash: OnceLock::new() }
    }

    /// The write-ahead log record that refers to this snapshot. The first call encodes the file, for its length and CRC.
    pub fn point(&self) -> SnapshotPoint {
        if let Some(point) = self.point.get() {
            return *point;
        }
        let Ok(point) = self.write(|_| Ok::<_, Infallible>(()));
        point
    }

    pub fn bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        let Ok(_) = self.write(|chunk| {
            bytes.extend_from_slice(chunk);
            Ok::<_, Infallible>(())
        });
        bytes
    }

    /// Encodes the file in chunks of about [`CHUNK_BYTES`], so that it is never in memory as a whole.
    pub(crate) fn write<E>(
        &self,
        mut write_chunk: impl FnMut(&[u8]) -> Result<(), E>,
    ) -> Result<SnapshotPoint, E> {
        let mut length = 0;
        let mut crc = crc32fast::Hasher::new();
        let mut flush = |chunk: &mut Vec<u8>| {
            length += chunk.len() as u64;
            crc.update(chunk);
            write_chunk(chunk)?;
            chunk.clear();
            Ok(())
        };
        let mut chunk = HEADER.to_vec();
        let mut encoded = encode_members_with_addresses(self.members, &self.store.addresses());
        let LogPosition { index, term } = self.last;
        let entry = Entry { index, term, payload: Payload::Command(&encoded) };
        wal::put_frame(&mut chunk, &WalRecord::Entry(entry));
        for (key, stored) in self.store.iter() {
            encoded.clear();
            put_command(&mut encoded, &Command::Set { key, value: &stored.value });
            let payload = Payload::Command(&encoded);
            let entry = Entry { index: stored.set_by, term: Term::ZERO, payload };
            wal::put_frame(&mut chunk, &WalRecord::Entry(entry));
            if chunk.len() >= CHUNK_BYTES {
                flush(&mut chunk)?;
            }
        }
        for (client, session) in self.store.sessions() {
            let sum = self.store.saved_sum(client);
            Writer::new(&mut chunk).frame(|out| put_session(out, client, session, sum));
        }
        flush(&mut chunk)?;
        Ok(*self.point.get_or_init(|| SnapshotPoint {
            last: self.last,
            length,
            crc: crc.finalize(),
        }))
    }

    /// Decodes a whole snapshot file.
    pub fn read(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = SnapshotReader::default();
        bytes.chunks(CHUNK_BYTES).try_for_each(|chunk| reader.push(chunk))?;
        reader.finish()
    }

    /// A hash of the contents, computed once.
    fn content_hash(&self) -> u64 {
        *self.hash.get_or_init(|| {
            let sessions: Vec<_> = self.store.sessions().collect();
            let hash = hash_of((self.last, self.members, self.store.hash(), &sessions));
            let sums = sessions
                .iter()
                .filter_map(|(client, _)| Some((client, self.store.saved_sum(*client)?)));
            let hash = sums.fold(hash, |hash, sum| hash_of((hash, sum)));
            self.store.addresses().iter().fold(hash, |hash, address| hash_of((hash, address)))
        })
    }
}

impl PartialEq for Snapshot {
    fn eq(&self, other: &Self) -> bool {
        self.last == other.last && self.members == other.members && self.store == other.store
    }
}

impl Eq for Snapshot {}

impl Hash for Snapshot {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.content_hash().hash(hasher);
    }
}

/// Builds a snapshot from its file, chunk by chunk.
#[derive(Debug, Default)]
pub(crate) struct SnapshotReader {
    /// The bytes of an incomplete frame.
    pending: Vec<u8>,
    /// The offset of `pending` in the file.
    offset: usize,
    crc: crc32fast::Hasher,
    /// The last included entry and the configuration, once the first frame is decoded.
    head: Option<(LogPosition, Members)>,
    store: Store,
    /// Keys, and then clients, must come in ascending order.
    last_key: Vec<u8>,
    last_client: Option<u64>,
}

impl SnapshotReader {
    pub(crate) fn push(&mut self, chunk: &[u8]) -> Result<(), DecodeError> {
        self.crc.update(chunk);
        let mut pending = std::mem::take(&mut self.pending);
        pending.extend_from_slice(chunk);
        let mut consumed = 0;
        let awaits_header = self.offset == 0;
        if awaits_header && pending.len() >= HEADER.len() {
            if !pending.starts_with(&HEADER) {
                return Err(error_at(DecodeKind::NotASnapshot, 0));
            }
            consumed = HEADER.len();
        }
        while let Some((length, _checksum, rest)) = frame_head_at(&pending, consumed) {
            // The rest of a frame comes with a later chunk. A frame that is too long fails below.
            if length > rest.len() && length <= FRAME_PAYLOAD_MAX {
                break;
            }
            let frame_offset = self.offset + consumed;
            let payload = frame_at(&pending, consumed, PAYLOAD_MIN)
                .ok_or_else(|| error_at(DecodeKind::BadChecksum, frame_offset))?;
            self.decode_payload(payload)
                .map_err(|error| error.shifted_by(frame_offset + FRAME_HEAD_BYTES))?;
            consumed += FRAME_HEAD_BYTES + length;
        }
        pending.drain(..consumed);
        self.pending = pending;
        self.offset += consumed;
        Ok(())
    }

    /// Call this at the end of the file.
    pub(crate) fn finish(self) -> Result<Snapshot, DecodeError> {
        if self.offset == 0 {
            return Err(error_at(DecodeKind::NotASnapshot, 0));
        }
        if !self.pending.is_empty() {
            return Err(error_at(DecodeKind::BadChecksum, self.offset));
        }
        let (last, members) = self.head.ok_or(error_at(DecodeKind::TooShort, self.offset))?;
        let point = SnapshotPoint { last, length: self.offset as u64, crc: self.crc.finalize() };
        Ok(Snapshot { point: point.into(), ..Snapshot::new(last, members, self.store) })
    }

    /// Returns the part decoded before an error or an early end of file; `None` if even the first frame is missing.
    pub(crate) fn into_intact_part(self) -> Option<Snapshot> {
        let (last, members) = self.head?;
        Some(Snapshot::new(last, members, self.store))
    }

    /// Decodes one frame's payload. Error offsets count from its start.
    fn decode_payload(&mut self, payload: &[u8]) -> Result<(), DecodeError> {
        let Some((last, _)) = self.head else { return self.decode_head(payload) };
        if payload[TAG_OFFSET] == SESSION {
            self.decode_session(payload, last.index)
        } else {
            self.decode_key(payload, last.index)
        }
    }

    /// Decodes the first frame: the last included entry and the configuration.
    fn decode_head(&mut self, payload: &[u8]) -> Result<(), DecodeError> {
        if let WalRecord::Entry(entry) = decode_record(payload)?
            && let Some(members) = members_of(entry.payload.as_bytes())
            && entry.index.0 <= INDEX_MAX
        {
            self.head = Some((entry.position(), members));
            self.store.add_addresses(addresses_of(entry.payload.as_bytes()));
            return Ok(());
        }
        Err(error_at(DecodeKind::NotAnEntry, TAG_OFFSET))
    }

    /// Decodes a key and its value. They are stored as a `set` command in term 0, at the index of the entry that set them.
    fn decode_key(&mut self, payload: &[u8], last_index: Index) -> Result<(), DecodeError> {
        if let WalRecord::Entry(entry) = decode_record(payload)?
            && entry.term == Term::ZERO
            && let Payload::Command(bytes) = entry.payload
            && let Ok(Command::Set { key, value }) = decode_command(bytes)
            && serial_of(bytes).is_none()
        {
            let follows_a_session = self.last_client.is_some();
            if *key <= *self.last_key || entry.index > last_index || follows_a_session {
                return Err(error_at(DecodeKind::OutOfOrder, 0));
            }
            key.clone_into(&mut self.last_key);
            self.store.apply(entry.index, &Command::Set { key, value });
            return Ok(());
        }
        Err(error_at(DecodeKind::NotAnEntry, TAG_OFFSET))
    }

    fn decode_session(&mut self, payload: &[u8], last_index: Index) -> Result<(), DecodeError> {
        let (serial, applied_by, sum) = read_session(payload)?;
        let previous_client = self.last_client.replace(serial.client);
        let is_ascending = previous_client.is_none_or(|previous| previous < serial.client);
        if !is_ascending || applied_by > last_index {
            return Err(error_at(DecodeKind::OutOfOrder, 0));
        }
        self.store.record_session(serial, applied_by, sum);
        Ok(())
    }
}

/// Writes a client session. Like every record, it begins with an index, a term (here 0) and a tag.
fn put_session(out: &mut Writer<'_>, client: u64, session: SessionEntry, sum: Option<Sum>) {
    out.u64(session.by.0);
    out.u64(Term::ZERO.0);
    out.u8(SESSION);
    out.u64(client);
    out.u64(session.number);
    match sum {
        None => out.u8(NO_REPLY),
        Some(Ok(sum)) => {
            out.u8(SUM);
            out.u64(sum.cast_unsigned());
        }
        Some(Err(SumError::NotAnInteger)) => out.u8(NOT_AN_INTEGER),
        Some(Err(SumError::Overflow)) => out.u8(OVERFLOW),
    }
}

/// Reads a client session: its last applied command, that command's index, and any saved reply.
fn read_session(payload: &[u8]) -> Result<(Serial, Index, Option<Sum>), DecodeError> {
    let mut reader = Reader::new(payload);
    let applied_by = Index(reader.u64()?);
    let _term = reader.u64()?;
    let _tag = reader.u8()?;
    let serial = Serial { client: reader.u64()?, number: reader.u64()? };
    let tag_offset = reader.at();
    let sum = match reader.u8()? {
        NO_REPLY => None,
        SUM => Some(Ok(reader.u64()?.cast_signed())),
        NOT_AN_INTEGER => Some(Err(SumError::NotAnInteger)),
        OVERFLOW => Some(Err(SumError::Overflow)),
        tag => return Err(error_at(DecodeKind::UnknownTag(tag), tag_offset)),
    };
    reader.finish()?;
    Ok((serial, applied_by, sum))
}
