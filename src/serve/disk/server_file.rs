//! Encodes the file `server`: a server's identity, the last known identities of its peers, and how it last stopped. A
//! *life* lasts from one start of a server to the next.
//!
//! The file is replaced atomically, and synced before its contents are sent to a peer. It has a checksum, because
//! damage could make the server refuse healthy peers.

use super::files::{self, cannot};
use super::log_reader::LogEnd;
use crate::raft::ids::NodeId;
use crate::serve::identity::{
    Amnesia, Credentials, Difference, KnownLife, UnheardLives, Watermark,
};
use crate::sim::follow::cluster_file::ClusterSpec;
use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::UNIX_EPOCH;

const CHECKSUM_KEY: &str = "checksum";

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ServerFile {
    pub server: u64,
    /// The cluster's secret and founders when the folder was created; `None` in a file of the first version.
    pub cluster: Option<(u64, Vec<String>)>,
    /// The server's address. `None` for a founder, whose address is in the file `cluster`.
    #[serde(default)]
    pub address: Option<String>,
    pub credentials: Credentials,
    /// The number of the current recording, which `granary-tui new-run` increments.
    #[serde(default)]
    pub run: u64,
    #[serde(default)]
    pub is_removed: bool,
    /// Whether this founder's folder is new, and some other founder has yet to accept it.
    #[serde(default)]
    pub awaits_founders: bool,
    /// Not used, but old files without a checksum have it, and [`Self::is_plausible`] rejects unknown fields.
    #[serde(default)]
    pub is_upgraded: bool,
    /// Set at startup and cleared at a clean stop, so it is still set after a crash.
    pub running: Option<FolderFingerprint>,
    /// Where the log ended at a clean stop. Absent in old files that have no checksum.
    #[serde(default)]
    pub stopped_at: Option<LogEnd>,
    /// Why a peer has refused this folder.
    pub refused: Option<Amnesia>,
    /// The peer that refused this folder. Absent in old files that have no checksum.
    #[serde(default)]
    pub refused_by: Option<RefusedBy>,
    /// Set if no majority shared this server's store. The folder never starts again.
    #[serde(default)]
    pub difference: Option<Difference>,
    pub peers: BTreeMap<u64, KnownLife>,
    /// The peers that have connected in their latest life, but have not yet sent a message that this server relies on.
    #[serde(default)]
    pub unheard: BTreeMap<u64, UnheardLives>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RefusedBy {
    pub server: u64,
    pub address: Option<String>,
    /// The term and the last index at the time of the refusal. If they differ at startup, the log has been replaced.
    pub log: Watermark,
}

/// File system metadata that distinguishes a folder from a copy of it.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct FolderFingerprint {
    /// The log's inode and creation time. The inode alone is not enough, because inodes are reused.
    log: (u64, u64),
    /// The same for the file that compaction is about to rename to `log`, or already has.
    next_log: Option<(u64, u64)>,
    /// The lock file's ctime. Servers never write to that file, so a change suggests that a copy has overwritten the
    /// folder.
    lock: (i64, i64),
}

impl ServerFile {
    /// The identity of a new folder.
    pub fn new(id: NodeId) -> Self {
        let credentials = Credentials { folder: files::random(), ..Credentials::default() };
        Self { server: id.0, credentials, ..Self::default() }
    }

    /// Stores the cluster's secret and founders, so that later edits to the file `cluster` are detected.
    pub fn pin(&mut self, cluster: &ClusterSpec) {
        let addresses = cluster.addresses.iter().map(ToString::to_string).collect();
        self.cluster = Some((cluster.secret, addresses));
    }

    /// Reads the file in `folder`. Returns `None` if it is missing or damaged.
    pub fn peek(folder: &Path) -> Option<Self> {
        Self::decode(&fs::read(folder.join("server")).ok()?)
    }

    /// Returns `None` if the bytes are damaged.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let is_json = bytes.starts_with(b"{");
        if !is_json {
            return decode_first_version(str::from_utf8(bytes).ok()?);
        }
        let mut fields: Map<String, Value> = serde_json::from_slice(bytes).ok()?;
        let saved_checksum = fields.shift_remove(CHECKSUM_KEY);
        let file: Self = serde_json::from_value(fields.clone().into()).ok()?;
        let is_intact = match saved_checksum {
            Some(saved_checksum) => saved_checksum == checksum(&fields),
            None => file.is_plausible(&fields, bytes),
        };
        if is_intact { Some(file) } else { None }
    }

    pub fn encode(&self) -> Vec<u8> {
        let mut fields = self.fields();
        fields.insert(CHECKSUM_KEY.to_owned(), checksum(&fields).into());
        format!("{}\n", Value::from(fields)).into_bytes()
    }

    /// Whether the server has never started from this folder, as after a restore.
    pub fn is_unused(&self) -> bool {
        self.credentials.life == 0
    }

    /// False for a file of the first version, which has no `began_with` and did not note how a life ended.
    pub fn has_stopped_cleanly(&self) -> bool {
        self.running.is_none() && self.credentials.began_with.is_some()
    }

    fn fields(&self) -> Map<String, Value> {
        match serde_json::to_value(self) {
            Ok(Value::Object(fields)) => fields,
            _ => unreachable!("a struct becomes an object"),
        }
    }

    /// Sanity-checks an old file that has no checksum. Unknown fields are rejected, so that a newer file with a damaged
    /// key `checksum` is not mistaken for an old one.
    fn is_plausible(&self, fields: &Map<String, Value>, bytes: &[u8]) -> bool {
        let known_fields = self.fields();
        // Comparing lengths detects duplicate keys, such as two peers with the same number, which the parser silently
        // drops.
        let compact_length = bytes.iter().filter(|byte| !byte.is_ascii_whitespace()).count();
        fields.keys().all(|name| known_fields.contains_key(name))
            && Value::from(fields.clone()).to_string().len() == compact_length
            && self.credentials.lineage.len() as u64 <= self.credentials.life
    }
}

/// The CRC-32 of the fields as compact JSON.
fn checksum(fields: &Map<String, Value>) -> u32 {
    crc32fast::hash(Value::from(fields.clone()).to_string().as_bytes())
}

/// Parses the original text format: a line for the server itself, then one per peer. Each has a name and the fields of
/// a [`KnownLife`].
fn decode_first_version(text: &str) -> Option<ServerFile> {
    let mut lines = text.strip_suffix('\n')?.lines();
    let (server, KnownLife { folder, life, draw, .. }) = decode_first_version_line(lines.next()?)?;
    let credentials = Credentials { folder, life, lineage: vec![draw], began_with: None };
    let mut peers = BTreeMap::new();
    for line in lines {
        let (peer, known_life) = decode_first_version_line(line)?;
        if peers.contains_key(&peer) {
            return None;
        }
        peers.insert(peer, known_life);
    }
    Some(ServerFile { server, credentials, peers, ..ServerFile::default() })
}

fn decode_first_version_line(line: &str) -> Option<(u64, KnownLife)> {
    let [server, folder, life, draw] = line.split(' ').collect::<Vec<_>>()[..] else {
        return None;
    };
    let known_life = KnownLife {
        folder: u64::from_str_radix(folder, 16).ok()?,
        life: life.parse().ok()?,
        draw: u64::from_str_radix(draw, 16).ok()?,
        is_legacy: true,
    };
    Some((server.strip_prefix('s')?.parse().ok()?, known_life))
}

impl FolderFingerprint {
    pub fn of(folder: &Path) -> Result<Self> {
        let log = file_identity(&folder.join("log"))?;
        Ok(Self { log, next_log: None, lock: changed_at(&folder.join("lock"))? })
    }

    pub fn with_next_log(self, next: &Path) -> Result<Self> {
        Ok(Self { next_log: Some(file_identity(next)?), ..self })
    }

    pub fn has_same_log(&self, folder: &Path) -> Result<bool> {
        let log = file_identity(&folder.join("log"))?;
        Ok(log == self.log || Some(log) == self.next_log)
    }

    pub fn has_same_lock(&self, folder: &Path) -> Result<bool> {
        Ok(changed_at(&folder.join("lock"))? == self.lock)
    }
}

/// A file's inode, and its time of creation in nanoseconds since 1970; 0 if the file system does not keep that.
fn file_identity(path: &Path) -> Result<(u64, u64)> {
    let metadata = fs::metadata(path).with_context(cannot("read", path))?;
    Ok((metadata.ino(), created_ns(&metadata).unwrap_or_default()))
}

fn created_ns(metadata: &fs::Metadata) -> Option<u64> {
    let since_epoch = metadata.created().ok()?.duration_since(UNIX_EPOCH).ok()?;
    u64::try_from(since_epoch.as_nanos()).ok()
}

/// When a file's inode last changed, as seconds since 1970 and nanoseconds.
fn changed_at(path: &Path) -> Result<(i64, i64)> {
    let metadata = fs::metadata(path).with_context(cannot("read", path))?;
    Ok((metadata.ctime(), metadata.ctime_nsec()))
}
