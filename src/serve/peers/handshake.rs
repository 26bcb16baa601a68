//! The handshake between servers: each side proves that it has the cluster's word, without sending it.
//!
//! ```text
//!  caller:   magic, nonce
//!  listener: nonce
//!  caller:   call, signed with the word and the listener's nonce
//!  listener: acceptance or refusal, signed with the word and the caller's nonce
//! ```
//!
//! The first version was one unsigned hello each way. It is still spoken with peers that have not been upgraded, so
//! that a cluster can be upgraded one server at a time. All of this blocks, and runs in threads.

use crate::log::codec::{DecodeError, Reader, Writer};
use crate::serve::admin::{AdminReply, AdminRequest};
use crate::serve::disk::files::random;
use crate::serve::identity::{Amnesia, Credentials};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::hash::Hasher;
use std::io::{self, ErrorKind, Read, Write};

/// The first byte of a handshake. No Redis client begins with it.
pub const FIRST_BYTE: u8 = 0;
const MAGIC: [u8; 8] = *b"\0GRAN\x02\0\0";
const LEGACY_MAGIC: [u8; 8] = *b"\0GRAN\x01\0\0";
/// The length of a legacy hello. The opening is padded to it, so that an old server hangs up at once.
const OPENING_BYTES: usize = 53;
const SIGNED_BYTES_MAX: u32 = 64 << 10;

/// How a server introduces itself, as caller or as listener.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Hello {
    pub from: u64,
    pub to: u64,
    /// The CRC-32 of the file `cluster`, as the program prints it.
    pub cluster: u32,
    pub credentials: Credentials,
    /// Where the sender listens: a server that is behind may not have that entry yet.
    pub address: String,
    /// The number of the run that the sender records.
    pub run: u64,
}

/// What a connection is for.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Call {
    /// Messages follow.
    Link(Hello),
    /// A snapshot's file follows.
    Snapshot(Hello, SnapshotOffer),
    Admin(AdminRequest),
}

/// An `InstallSnapshot` message without its snapshot.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SnapshotOffer {
    /// The life of the receiver that it is meant for.
    pub life: u64,
    /// Its number among the messages to that receiver.
    pub number: u64,
    pub term: u64,
    pub last_index: u64,
    pub last_term: u64,
    pub length: u64,
    pub crc: u32,
}

/// The listener's reply to a [`Call`].
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CallReply {
    Peer(Hello),
    Admin(AdminReply),
    Refused(CallRefusal),
}

/// Why a server refuses a connection from another one.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CallRefusal {
    OtherCluster,
    /// The call was meant for another server, or another life.
    WrongReceiver,
    Amnesia(Amnesia),
    Removed,
    /// The listener records this later run.
    LaterRun(u64),
}

/// A caller that is waiting for its reply.
#[derive(Debug)]
pub struct Caller {
    pub call: Call,
    /// The caller has shown that it knows the word. A legacy hello only has the file's checksum to show.
    pub is_signed: bool,
    /// `None` in the first version.
    nonce: Option<u64>,
}

/// Calls a server. [`ErrorKind::Unsupported`]: it hung up on the opening, as one of the first version does.
pub fn call(stream: &mut (impl Read + Write), word: u64, call: &Call) -> io::Result<CallReply> {
    let nonce = random();
    let mut opening = [MAGIC, nonce.to_le_bytes()].concat();
    opening.resize(OPENING_BYTES, 0);
    stream.write_all(&opening)?;
    let theirs = read_array(stream).map(u64::from_le_bytes).map_err(|error| {
        if error.kind() == ErrorKind::UnexpectedEof { ErrorKind::Unsupported.into() } else { error }
    })?;
    stream.write_all(&signed(call, word, theirs)?)?;
    let (reply, is_signed) = read_signed(stream, word, nonce)?;
    Ok(if is_signed { reply } else { CallReply::Refused(CallRefusal::OtherCluster) })
}

/// Calls a server of the first version. Its refusals are not signed, so they are not taken for a verdict.
pub fn call_legacy(stream: &mut (impl Read + Write), hello: &Hello) -> io::Result<CallReply> {
    stream.write_all(&legacy_bytes(hello, 0))?;
    let (theirs, verdict) = read_legacy(&read_array(stream)?)?;
    Ok(if verdict == 0 {
        CallReply::Peer(theirs)
    } else {
        CallReply::Refused(CallRefusal::OtherCluster)
    })
}

/// Reads a caller's hello.
pub fn accept(stream: &mut (impl Read + Write), word: u64) -> io::Result<Caller> {
    let opening: [u8; OPENING_BYTES] = read_array(stream)?;
    let Some(theirs) = opening.strip_prefix(&MAGIC).and_then(<[u8]>::first_chunk) else {
        return Ok(Caller {
            call: Call::Link(read_legacy(&opening)?.0),
            is_signed: false,
            nonce: None,
        });
    };
    let nonce = random();
    stream.write_all(&nonce.to_le_bytes())?;
    let (call, is_signed) = read_signed(stream, word, nonce)?;
    Ok(Caller { call, is_signed, nonce: Some(u64::from_le_bytes(*theirs)) })
}

impl Caller {
    pub fn is_legacy(&self) -> bool {
        self.nonce.is_none()
    }

    /// Sends the answer, in the caller's version. It is short enough never to block.
    pub fn answer(&self, stream: &mut impl Write, word: u64, reply: &CallReply) -> io::Result<()> {
        let bytes = match (self.nonce, reply, &self.call) {
            (Some(nonce), ..) => signed(reply, word, nonce)?,
            (None, CallReply::Peer(hello), _) => legacy_bytes(hello, 0),
            // The caller's own checksum goes back: a stranger must not learn the right one.
            (None, _, Call::Link(theirs)) => {
                legacy_bytes(&Hello { from: theirs.to, to: theirs.from, ..theirs.clone() }, 1)
            }
            (None, ..) => Vec::new(),
        };
        stream.write_all(&bytes)
    }
}

/// `length u32 | signature u64 | JSON`
fn signed(value: &impl Serialize, word: u64, nonce: u64) -> io::Result<Vec<u8>> {
    let (json, mut bytes) = (serde_json::to_vec(value)?, Vec::new());
    let mut out = Writer::new(&mut bytes);
    out.count(json.len());
    out.u64(signature(&json, word, nonce));
    out.bytes(&json);
    Ok(bytes)
}

/// A value, and whether its signature is right.
fn read_signed<T: DeserializeOwned>(
    stream: &mut impl Read,
    word: u64,
    nonce: u64,
) -> io::Result<(T, bool)> {
    let length = u32::from_le_bytes(read_array(stream)?);
    if length > SIGNED_BYTES_MAX {
        return Err(ErrorKind::InvalidData.into());
    }
    let shown = u64::from_le_bytes(read_array(stream)?);
    let mut json = vec![0; length as usize];
    stream.read_exact(&mut json)?;
    Ok((serde_json::from_slice(&json)?, shown == signature(&json, word, nonce)))
}

#[expect(deprecated, reason = "the only keyed hash in std with a fixed algorithm: SipHash-2-4")]
fn signature(bytes: &[u8], word: u64, nonce: u64) -> u64 {
    let mut hasher = std::hash::SipHasher::new_with_keys(word, nonce);
    hasher.write(bytes);
    hasher.finish()
}

fn legacy_bytes(hello: &Hello, verdict: u8) -> Vec<u8> {
    let (mut bytes, me) = (LEGACY_MAGIC.to_vec(), hello.credentials.as_known());
    let mut out = Writer::new(&mut bytes);
    out.u8(verdict);
    out.u32(hello.cluster);
    for word in [hello.from, hello.to, me.folder, me.life, me.draw] {
        out.u64(word);
    }
    bytes
}

/// A hello of the first version, and its verdict: 0 means accepted.
fn read_legacy(bytes: &[u8; OPENING_BYTES]) -> io::Result<(Hello, u8)> {
    let rest = bytes.strip_prefix(&LEGACY_MAGIC).ok_or(ErrorKind::InvalidData)?;
    let read = |mut reader: Reader<'_>| -> Result<_, DecodeError> {
        let (verdict, cluster) = (reader.u8()?, reader.u32()?);
        let (from, to, folder, life) = (reader.u64()?, reader.u64()?, reader.u64()?, reader.u64()?);
        let credentials =
            Credentials { folder, life, lineage: vec![reader.u64()?], began_with: None };
        Ok((Hello { from, to, cluster, credentials, address: String::new(), run: 0 }, verdict))
    };
    read(Reader::new(rest)).map_err(io::Error::other)
}

fn read_array<const N: usize>(stream: &mut impl Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    stream.read_exact(&mut bytes)?;
    Ok(bytes)
}
