//! The handshake between servers: each side proves that it has the cluster's secret, without sending it.
//!
//! ```text
//!  caller:   magic, nonce
//!  listener: nonce
//!  caller:   call, signed with the secret and the listener's nonce
//!  listener: acceptance or refusal, signed with the secret and the caller's nonce
//! ```
//!
//! All of this blocks, and runs in threads.

use super::admin_call::{AdminReply, AdminRequest, StoreHash};
use crate::raft::log::codec::Writer;
use crate::serve::disk::files::random;
use crate::serve::identity::{Amnesia, Credentials};
use crate::sim::follow::cluster_file::ClusterSpec;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use siphasher::sip::SipHasher24;
use std::io::{self, ErrorKind, Read, Write};

/// The first byte of a handshake. No Redis client begins with it.
pub const FIRST_BYTE: u8 = 0;
const VERSION: u8 = 3;
const MAGIC: [u8; 8] = [FIRST_BYTE, b'G', b'R', b'A', b'N', VERSION, 0, 0];
/// The length of a caller's first message, which is padded with zeros.
const OPENING_BYTES: usize = 53;
const SIGNED_BYTES_MAX: u32 = 64 << 10;

/// The values from the file `cluster` that a handshake needs.
#[derive(Clone, Copy, Debug)]
pub struct ClusterKey {
    secret: u64,
    /// The CRC-32 of the file as the program prints it, with zeros for the secret.
    pub checksum: u32,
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
    /// False for the releases that hang up on [`AdminRequest::StoreHash`].
    #[serde(default)]
    pub compares_stores: bool,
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
    StoreHash(StoreHash),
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
    /// Whether the caller has proved that it knows the secret.
    pub is_signed: bool,
    nonce: u64,
    key: ClusterKey,
}

/// The caller's side of a handshake, once the listener has accepted the connection and sent its nonce.
#[derive(Clone, Copy, Debug)]
pub struct Greeting {
    caller_nonce: u64,
    listener_nonce: u64,
}

impl ClusterKey {
    pub fn of(cluster: &ClusterSpec) -> Self {
        let without_secret = ClusterSpec { secret: 0, ..cluster.clone() };
        Self {
            secret: cluster.secret,
            checksum: crc32fast::hash(without_secret.to_string().as_bytes()),
            is_restored: cluster.restored.is_some(),
        }
    }
}

impl Greeting {
    /// Exchanges the nonces, which reveals nothing. Fails with [`ErrorKind::Unsupported`] if the listener hangs up, as
    /// it does if it lacks this version.
    pub fn exchange(stream: &mut (impl Read + Write)) -> io::Result<Self> {
        let caller_nonce = random();
        let mut opening = [MAGIC, caller_nonce.to_le_bytes()].concat();
        opening.resize(OPENING_BYTES, 0);
        stream.write_all(&opening)?;
        match read_array(stream) {
            Ok(bytes) => Ok(Self { caller_nonce, listener_nonce: u64::from_le_bytes(bytes) }),
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => {
                Err(ErrorKind::Unsupported.into())
            }
            Err(error) => Err(error),
        }
    }

    /// Sends the signed call, and reads the reply.
    pub fn call(
        self,
        stream: &mut (impl Read + Write),
        key: ClusterKey,
        call: &Call,
    ) -> io::Result<CallReply> {
        stream.write_all(&encode_signed(call, key.secret, self.listener_nonce)?)?;
        let (reply, is_signed) = read_signed(stream, key.secret, self.caller_nonce)?;
        Ok(if is_signed { reply } else { CallReply::Refused(CallRefusal::OtherCluster) })
    }
}

/// Performs the listener's side of a handshake, up to the reply, which [`Caller::answer`] sends.
pub fn accept(stream: &mut (impl Read + Write), key: ClusterKey) -> io::Result<Caller> {
    let opening: [u8; OPENING_BYTES] = read_array(stream)?;
    let mut fields = &opening[..];
    if read_array(&mut fields)? != MAGIC {
        return Err(ErrorKind::Unsupported.into());
    }
    let nonce = u64::from_le_bytes(read_array(&mut fields)?);
    let listener_nonce = random();
    stream.write_all(&listener_nonce.to_le_bytes())?;
    let (call, is_signed) = read_signed(stream, key.secret, listener_nonce)?;
    Ok(Caller { call, is_signed, nonce, key })
}

impl Caller {
    /// Sends the answer. It is short enough never to block.
    pub fn answer(&self, stream: &mut impl Write, reply: &CallReply) -> io::Result<()> {
        stream.write_all(&encode_signed(reply, self.key.secret, self.nonce)?)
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

fn read_array<const N: usize>(stream: &mut impl Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    stream.read_exact(&mut bytes)?;
    Ok(bytes)
}
