//! Binary encoding primitives: a bounds-checked reader, a writer, and the frame used by both the WAL and messages.
//!
//! Every length is checked against the available bytes before it is used. Read [`super::wire`] next.

use thiserror::Error;

/// Bytes of a frame before its payload: length u32, CRC-32 (IEEE) of the payload u32.
pub const FRAME_HEAD_BYTES: usize = 8;
/// The longest payload of a frame, in bytes.
pub const FRAME_PAYLOAD_MAX: usize = 16 << 20;

/// A decoding error and its offset.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Error)]
#[error("{kind} at byte {at}")]
pub struct DecodeError {
    pub kind: DecodeKind,
    /// In bytes from the start of the input.
    pub at: u64,
}

impl DecodeError {
    /// The same error within a larger input, in which the decoded bytes begin at `offset`.
    pub(crate) fn shifted_by(self, offset: usize) -> Self {
        Self { kind: self.kind, at: offset as u64 + self.at }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Error)]
#[non_exhaustive]
pub enum DecodeKind {
    #[error("unexpected end of data")]
    TooShort,
    #[error("unexpected trailing bytes")]
    TrailingBytes,
    #[error("a length of {0} is out of bounds")]
    LengthOutOfBounds(u32),
    #[error("the checksum does not match")]
    BadChecksum,
    #[error("unknown tag {0:#04x}")]
    UnknownTag(u8),
    #[error("unknown kind {0}")]
    UnknownKind(u8),
    #[error("{0} is neither 0 nor 1")]
    NotYesOrNo(u8),
    #[error("a key of {0} bytes is out of bounds")]
    KeyOutOfBounds(u32),
    #[error("a value of {0} bytes is out of bounds")]
    ValueOutOfBounds(u32),
    #[error("a vote for {0} where there is none")]
    VoteWithoutVoting(u64),
    #[error("a control record with index {0}")]
    ControlWithIndex(u64),
    #[error("a save mark with term {0}")]
    MarkWithTerm(u64),
    #[error("a control record in place of an entry")]
    NotAnEntry,
    #[error("index {0} is out of sequence")]
    IndexOutOfTurn(u64),
    #[error("a heartbeat for a read round contains entries")]
    HeartbeatWithEntries,
    #[error("a heartbeat has round 0, but rounds begin at 1")]
    RoundZero,
    /// A server id is out of order or out of bounds, or there is no voter.
    #[error("no cluster has these members")]
    NotMembers,
    #[error("a number does not fit into 64 bits")]
    NumberTooLong,
    #[error("this is not a readable snapshot")]
    NotASnapshot,
    /// A key or a session is out of order, or occurs twice.
    #[error("a part of the snapshot is out of order")]
    OutOfOrder,
}

/// Reads little-endian numbers and byte strings, never beyond the end.
#[derive(Clone, Copy, Debug)]
pub struct Reader<'a> {
    bytes: &'a [u8],
    offset: usize,
}

impl<'a> Reader<'a> {
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, offset: 0 }
    }

    /// Starts reading at `offset`. Error offsets still count from the start of `bytes`.
    pub fn from(bytes: &'a [u8], offset: usize) -> Self {
        Self { bytes, offset }
    }

    /// The offset of the next byte.
    pub fn at(&self) -> usize {
        self.offset
    }

    /// The number of unread bytes.
    pub fn left(&self) -> usize {
        self.bytes.len().saturating_sub(self.offset)
    }

    /// An error at the next byte.
    pub fn error(&self, kind: DecodeKind) -> DecodeError {
        error_at(kind, self.offset)
    }

    pub fn bytes(&mut self, count: usize) -> Result<&'a [u8], DecodeError> {
        let rest = self.bytes.get(self.offset..).unwrap_or_default();
        let bytes = rest.get(..count).ok_or_else(|| self.error(DecodeKind::TooShort))?;
        self.offset += count;
        Ok(bytes)
    }

    pub fn u8(&mut self) -> Result<u8, DecodeError> {
        Ok(self.array::<1>()?[0])
    }

    pub fn u32(&mut self) -> Result<u32, DecodeError> {
        self.array().map(u32::from_le_bytes)
    }

    pub fn u64(&mut self) -> Result<u64, DecodeError> {
        self.array().map(u64::from_le_bytes)
    }

    /// The next byte, which must be 1 or 0.
    pub fn yes_or_no(&mut self) -> Result<bool, DecodeError> {
        let offset = self.offset;
        match self.u8()? {
            0 => Ok(false),
            1 => Ok(true),
            byte => Err(error_at(DecodeKind::NotYesOrNo(byte), offset)),
        }
    }

    /// Checks that no bytes are left.
    pub fn finish(&self) -> Result<(), DecodeError> {
        if self.left() == 0 { Ok(()) } else { Err(self.error(DecodeKind::TrailingBytes)) }
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N], DecodeError> {
        let rest = self.bytes.get(self.offset..).unwrap_or_default();
        let array = rest.first_chunk().ok_or_else(|| self.error(DecodeKind::TooShort))?;
        self.offset += N;
        Ok(*array)
    }
}

/// An error at this offset of the input.
pub fn error_at(kind: DecodeKind, offset: usize) -> DecodeError {
    DecodeError { kind, at: offset as u64 }
}

/// Appends little-endian numbers and byte strings to a buffer.
#[derive(Debug)]
pub struct Writer<'a>(&'a mut Vec<u8>);

impl<'a> Writer<'a> {
    pub fn new(out: &'a mut Vec<u8>) -> Self {
        Self(out)
    }

    pub fn u8(&mut self, byte: u8) {
        self.0.push(byte);
    }

    pub fn u32(&mut self, number: u32) {
        self.bytes(&number.to_le_bytes());
    }

    pub fn u64(&mut self, number: u64) {
        self.bytes(&number.to_le_bytes());
    }

    pub fn bytes(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }

    /// Writes a count as a `u32`.
    pub fn count(&mut self, count: usize) {
        self.u32(u32::try_from(count).expect("every count that is written is below 2^32"));
    }

    /// Writes the length as a `u32`, then the bytes.
    pub fn sized(&mut self, bytes: &[u8]) {
        self.count(bytes.len());
        self.bytes(bytes);
    }

    /// Writes a frame: the payload's length, its CRC-32, and the payload itself, which `fill` writes.
    pub fn frame(&mut self, fill: impl FnOnce(&mut Writer<'_>)) {
        let start = self.0.len();
        self.bytes(&[0; FRAME_HEAD_BYTES]);
        fill(&mut Writer(self.0));
        let (head, payload) = self.0[start..].split_at_mut(FRAME_HEAD_BYTES);
        let length = u32::try_from(payload.len()).expect("a payload is far shorter than 4 GiB");
        let (length_field, crc_field) = head.split_at_mut(size_of::<u32>());
        length_field.copy_from_slice(&length.to_le_bytes());
        crc_field.copy_from_slice(&crc32fast::hash(payload).to_le_bytes());
    }
}

/// The payload of the frame at `offset`, if its checksum is right and its length is from `length_min` to
/// [`FRAME_PAYLOAD_MAX`].
pub fn frame_at(bytes: &[u8], offset: usize, length_min: usize) -> Option<&[u8]> {
    let (length, crc, rest) = frame_head_at(bytes, offset)?;
    if !(length_min..=FRAME_PAYLOAD_MAX).contains(&length) {
        return None;
    }
    let payload = rest.get(..length)?;
    if crc32fast::hash(payload) == crc { Some(payload) } else { None }
}

/// The unverified length and checksum of the frame at `offset`, and all bytes after them; `None` if the head is
/// incomplete.
pub fn frame_head_at(bytes: &[u8], offset: usize) -> Option<(usize, u32, &[u8])> {
    let (head, rest) = bytes.get(offset..)?.split_first_chunk::<FRAME_HEAD_BYTES>()?;
    let [l0, l1, l2, l3, c0, c1, c2, c3] = *head;
    let length = usize::try_from(u32::from_le_bytes([l0, l1, l2, l3])).ok()?;
    Some((length, u32::from_le_bytes([c0, c1, c2, c3]), rest))
}

/// Recomputes the checksum of the frame at `offset`, and returns the offset after it. Returns `None`, and changes nothing,
/// if there is no complete payload of at least `length_min` bytes.
pub fn make_checksum_right(bytes: &mut [u8], offset: usize, length_min: usize) -> Option<usize> {
    let (length, _, rest) = frame_head_at(bytes, offset)?;
    if !(length_min..=FRAME_PAYLOAD_MAX).contains(&length) {
        return None;
    }
    let crc = crc32fast::hash(rest.get(..length)?);
    let payload_start = offset + FRAME_HEAD_BYTES;
    bytes[payload_start - size_of::<u32>()..payload_start].copy_from_slice(&crc.to_le_bytes());
    Some(payload_start + length)
}
