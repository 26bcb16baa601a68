//! The handshake between servers: each side proves that it has the cluster's secret, without sending it.
//!
//! ```text
//!  caller:   magic, nonce
//!  listener: nonce
//!  caller:   call, signed with the secret and the listener's nonce
//!  listener: acceptance or refusal, signed with the secret and the caller's nonce
//! ```
//!
//! Earlier [`Version`]s are still spoken, so that a cluster can be upgraded one server at a time; [`super::dialer`]
//! decides when. All of this blocks, and runs in threads.

use super::admin_call::{AdminReply, AdminRequest};
use crate::raft::log::codec::{DecodeError, Reader, Writer};
use crate::serve::disk::files::random;
use crate::serve::identity::{Amnesia, Credentials};
use crate::sim::follow::cluster_file::ClusterSpec;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use siphasher::sip::SipHasher24;
use std::io::{self, ErrorKind, Read, Write};

/// The first byte of a handshake. No Redis client begins with it.
pub const FIRST_BYTE: u8 = 0;
/// The length of a legacy hello. A caller pads its first message to match, so that an old server hangs up at once.
const OPENING_BYTES: usize = 53;
const SIGNED_BYTES_MAX: u32 = 64 << 10;
/// The values of the verdict byte in a legacy hello.
const LEGACY_ACCEPTED: u8 = 0;
const LEGACY_REFUSED: u8 = 1;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Version {
    /// One unsigned hello each way.
    Legacy = 1,
    /// Signed, but the checksum in a hello covers the secret, and so leaks 32 of its 64 bits.
    Second = 2,
    Current = 3,
}

/// The values from the file `cluster` that a handshake needs.
#[derive(Clone, Copy, Debug)]
pub struct ClusterKey {
    secret: u64,
    /// The CRC-32 of the file as the program prints it, with zeros for the secret.
    pub checksum: u32,
    /// The CRC-32 of the file with the real secret. Earlier versions send this instead of `checksum`.
    secret_checksum: u32,
    /// Whether the cluster was restored from a backup. That changes the advice for a peer with a different secret.
    pub is_restored: bool,
}

/// How a server introduces itself, as caller or as listener.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Hello {
    pub from: u64,
    pub to: u64,
    /// The sender's [`ClusterKey::checksum`].
    pub cluster: u32,
    pub credentials: Credentials,
    /// Where the sender listens: a server that is behind may not have the entry with this address yet.
    pub address: String,
    /// The number of the sender's current recording, which `granary-tui new-run` increments.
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
    /// The receiver's expected [`Credentials::life`]. The offer is refused if the receiver has restarted.
    pub life: u64,
    /// The message's sequence number on this link.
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
    /// The call was meant for a different server, or for this one before it restarted.
    WrongReceiver,
    Amnesia(Amnesia),
    Removed,
    /// The listener has this higher [`Hello::run`], which the caller must adopt.
    LaterRun(u64),
}

/// A caller that is waiting for its reply.
#[derive(Debug)]
pub struct Caller {
    pub call: Call,
    /// Whether the caller has proved that it knows the secret. Always false for a legacy hello.
    pub is_signed: bool,
    version: Version,
    nonce: u64,
    key: ClusterKey,
}

impl Version {
    fn magic(self) -> [u8; 8] {
        [FIRST_BYTE, b'G', b'R', b'A', b'N', self as u8, 0, 0]
    }
}

impl ClusterKey {
    pub fn of(cluster: &ClusterSpec) -> Self {
        let checksum = |cluster: &ClusterSpec| crc32fast::hash(cluster.to_string().as_bytes());
        Self {
            secret: cluster.secret,
            checksum: checksum(&ClusterSpec { secret: 0, ..cluster.clone() }),
            secret_checksum: checksum(cluster),
            is_restored: cluster.restored.is_some(),
        }
    }

    /// Converts a hello between the current version and `version`, in either direction, by swapping the two checksums.
    /// A checksum that is neither of them is left alone, so it is still refused.
    fn convert_checksum(self, hello: Option<&mut Hello>, version: Version) {
        let Some(hello) = hello else { return };
        if version == Version::Current {
            return;
        }
        if hello.cluster == self.checksum {
            hello.cluster = self.secret_checksum;
        } else if hello.cluster == self.secret_checksum {
            hello.cluster = self.checksum;
        }
    }
}

impl Call {
    fn hello_mut(&mut self) -> Option<&mut Hello> {
        match self {
            Self::Link(hello) | Self::Snapshot(hello, _) => Some(hello),
            Self::Admin(_) => None,
        }
    }
}

impl CallReply {
    fn hello_mut(&mut self) -> Option<&mut Hello> {
        match self {
            Self::Peer(hello) => Some(hello),
            Self::Admin(_) | Self::Refused(_) => None,
        }
    }
}

/// Performs the caller's side of a handshake. Fails with [`ErrorKind::Unsupported`] if the server hangs up after the
/// first message, as it does if it lacks this version.
pub fn call(
    stream: &mut (impl Read + Write),
    key: ClusterKey,
    version: Version,
    call: &Call,
) -> io::Result<CallReply> {
    let mut call = call.clone();
    key.convert_checksum(call.hello_mut(), version);
    let mut reply = match (version, &call) {
        (Version::Legacy, Call::Link(hello)) => call_legacy(stream, hello)?,
        (Version::Legacy, _) => return Err(ErrorKind::Unsupported.into()),
        _ => call_signed(stream, key.secret, version, &call)?,
    };
    key.convert_checksum(reply.hello_mut(), version);
    Ok(reply)
}

/// Sends an administrative request. It contains no checksum to leak, so it uses version 2, which more releases
/// understand.
pub fn call_admin(
    stream: &mut (impl Read + Write),
    key: ClusterKey,
    request: AdminRequest,
) -> io::Result<CallReply> {
    call(stream, key, Version::Second, &Call::Admin(request))
}

fn call_signed(
    stream: &mut (impl Read + Write),
    secret: u64,
    version: Version,
    call: &Call,
) -> io::Result<CallReply> {
    let nonce = random();
    let mut opening = [version.magic(), nonce.to_le_bytes()].concat();
    opening.resize(OPENING_BYTES, 0);
    stream.write_all(&opening)?;
    let listener_nonce = match read_array(stream) {
        Ok(bytes) => u64::from_le_bytes(bytes),
        Err(error) if error.kind() == ErrorKind::UnexpectedEof => {
            return Err(ErrorKind::Unsupported.into());
        }
        Err(error) => return Err(error),
    };
    stream.write_all(&encode_signed(call, secret, listener_nonce)?)?;
    let (reply, is_signed) = read_signed(stream, secret, nonce)?;
    Ok(if is_signed { reply } else { CallReply::Refused(CallRefusal::OtherCluster) })
}

/// A refusal in the legacy version is not signed, so its reason is not trusted: each one counts as `OtherCluster`.
fn call_legacy(stream: &mut (impl Read + Write), hello: &Hello) -> io::Result<CallReply> {
    stream.write_all(&encode_legacy(hello, LEGACY_ACCEPTED))?;
    let (listener_hello, verdict) = read_legacy(&read_array(stream)?)?;
    Ok(if verdict == LEGACY_ACCEPTED {
        CallReply::Peer(listener_hello)
    } else {
        CallReply::Refused(CallRefusal::OtherCluster)
    })
}

/// Performs the listener's side of a handshake, up to the reply, which [`Caller::answer`] sends.
pub fn accept(stream: &mut (impl Read + Write), key: ClusterKey) -> io::Result<Caller> {
    let opening: [u8; OPENING_BYTES] = read_array(stream)?;
    let signed_version = [Version::Current, Version::Second]
        .into_iter()
        .find(|version| opening.starts_with(&version.magic()));
    let mut caller = if let Some(version) = signed_version {
        let mut after_magic = &opening[version.magic().len()..];
        let nonce = u64::from_le_bytes(read_array(&mut after_magic)?);
        let listener_nonce = random();
        stream.write_all(&listener_nonce.to_le_bytes())?;
        let (call, is_signed) = read_signed(stream, key.secret, listener_nonce)?;
        Caller { call, is_signed, version, nonce, key }
    } else {
        let (hello, _) = read_legacy(&opening)?;
        Caller {
            call: Call::Link(hello),
            is_signed: false,
            version: Version::Legacy,
            nonce: 0,
            key,
        }
    };
    key.convert_checksum(caller.call.hello_mut(), caller.version);
    Ok(caller)
}

impl Caller {
    pub fn is_legacy(&self) -> bool {
        self.version == Version::Legacy
    }

    /// Sends the answer, in the caller's version. It is short enough never to block.
    pub fn answer(&self, stream: &mut impl Write, mut reply: CallReply) -> io::Result<()> {
        self.key.convert_checksum(reply.hello_mut(), self.version);
        let bytes = match (self.version, &reply, &self.call) {
            (Version::Legacy, CallReply::Peer(hello), _) => encode_legacy(hello, LEGACY_ACCEPTED),
            (Version::Legacy, _, Call::Link(caller_hello)) => {
                // Echo the caller's checksum, so that an attacker does not learn the right one.
                let mut echo =
                    Hello { from: caller_hello.to, to: caller_hello.from, ..caller_hello.clone() };
                self.key.convert_checksum(Some(&mut echo), self.version);
                encode_legacy(&echo, LEGACY_REFUSED)
            }
            _ => encode_signed(&reply, self.key.secret, self.nonce)?,
        };
        stream.write_all(&bytes)
    }
}

/// `length u32 | signature u64 | JSON`
fn encode_signed(value: &impl Serialize, secret: u64, nonce: u64) -> io::Result<Vec<u8>> {
    let json = serde_json::to_vec(value)?;
    let mut bytes = Vec::new();
    let mut out = Writer::new(&mut bytes);
    out.count(json.len());
    out.u64(signature(&json, secret, nonce));
    out.bytes(&json);
    Ok(bytes)
}

/// A value, and whether its signature is right.
fn read_signed<T: DeserializeOwned>(
    stream: &mut impl Read,
    secret: u64,
    nonce: u64,
) -> io::Result<(T, bool)> {
    let length = u32::from_le_bytes(read_array(stream)?);
    if length > SIGNED_BYTES_MAX {
        return Err(ErrorKind::InvalidData.into());
    }
    let received_signature = u64::from_le_bytes(read_array(stream)?);
    let mut json = vec![0; length as usize];
    stream.read_exact(&mut json)?;
    let value = serde_json::from_slice(&json)?;
    let is_signed = received_signature == signature(&json, secret, nonce);
    Ok((value, is_signed))
}

fn signature(bytes: &[u8], secret: u64, nonce: u64) -> u64 {
    SipHasher24::new_with_keys(secret, nonce).hash(bytes)
}

fn encode_legacy(hello: &Hello, verdict: u8) -> Vec<u8> {
    let sender = hello.credentials.known_life();
    let mut bytes = Version::Legacy.magic().to_vec();
    let mut out = Writer::new(&mut bytes);
    out.u8(verdict);
    out.u32(hello.cluster);
    for field in [hello.from, hello.to, sender.folder, sender.life, sender.draw] {
        out.u64(field);
    }
    bytes
}

/// A hello of the legacy version, and its verdict.
fn read_legacy(bytes: &[u8; OPENING_BYTES]) -> io::Result<(Hello, u8)> {
    let rest = bytes.strip_prefix(&Version::Legacy.magic()).ok_or(ErrorKind::InvalidData)?;
    read_legacy_fields(Reader::new(rest)).map_err(io::Error::other)
}

fn read_legacy_fields(mut reader: Reader<'_>) -> Result<(Hello, u8), DecodeError> {
    let verdict = reader.u8()?;
    let cluster = reader.u32()?;
    let from = reader.u64()?;
    let to = reader.u64()?;
    let folder = reader.u64()?;
    let life = reader.u64()?;
    let draw = reader.u64()?;
    let credentials = Credentials { folder, life, lineage: vec![draw], began_with: None };
    Ok((Hello { from, to, cluster, credentials, address: String::new(), run: 0 }, verdict))
}

fn read_array<const N: usize>(stream: &mut impl Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    stream.read_exact(&mut bytes)?;
    Ok(bytes)
}
