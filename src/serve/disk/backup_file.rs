//! Encodes and decodes backups, one frame at a time. Files and downloads from the leader have the same format.
//!
//! ```text
//! GRBK 1 | head | part of a snapshot's file | part .. | end
//! ```
//!
//! The end frame has the checksum of all bytes before it, so a truncated backup is always detected.

use crate::raft::ids::{Index, NodeSet, Term};
use crate::raft::log::codec::{
    FRAME_HEAD_BYTES, FRAME_PAYLOAD_MAX, Writer, frame_at, frame_head_at,
};
use crate::raft::log::{Config, LogPosition};
use crate::raft::node::event::words::count;
use crate::raft::snapshot::Snapshot;
use crate::raft::state::Store;
use crate::sim::cluster::Setup;
use crate::sim::follow::cluster_file::ClusterSpec;
use crate::sim::play::print::header_text;
use anyhow::{Context, Result, bail, ensure};
use serde::{Deserialize, Serialize};
use siphasher::sip::SipHasher24;
use std::io::Read;

pub const MAGIC: [u8; 4] = *b"GRBK";
const VERSION: u32 = 1;

// The first byte of each kind of frame.
const HEAD: u8 = 0;
const PART: u8 = 1;
const END: u8 = 2;

/// A backup's metadata, which is stored in its first frame.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Head {
    /// The index and the term of the last entry that the store has applied.
    pub index: u64,
    pub term: u64,
    pub keys: u64,
    /// The estimated total length of all parts.
    pub bytes: u64,
    /// `None` if the backup was made from a stopped server's folder, and the settings could not be found.
    pub settings: Option<Settings>,
    /// A fingerprint of the cluster. `None` if the cluster was unknown, and in backups up to version 0.1.8.
    pub cluster: Option<u64>,
}

impl Head {
    /// Sets the cluster's fingerprint. Only 32 bits of the hash are kept, so the secret cannot be recovered from it.
    pub fn set_cluster(&mut self, secret: u64) {
        self.cluster = Some(SipHasher24::new_with_keys(secret, 0).hash(&MAGIC) >> 32);
    }

    /// Whether this backup is known to be from the same cluster as `earlier`, and at least as far ahead.
    pub fn supersedes(&self, earlier: &Self) -> bool {
        self.cluster.is_some()
            && self.cluster == earlier.cluster
            && self.term >= earlier.term
            && self.index >= earlier.index
    }

    pub fn summary(&self) -> String {
        format!("{}, up to #{} of term {}", count(self.keys, "key", "keys"), self.index, self.term)
    }
}

/// The part of the file `cluster` that a restored cluster keeps.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Settings {
    pub tick_ms: u64,
    /// The header of a play, with the seed and the settings of Raft.
    pub header: String,
}

/// A store, as a backup holds it.
#[derive(Debug)]
pub struct Contents {
    pub head: Head,
    pub snapshot: Snapshot,
}

impl Contents {
    /// Prepares a store for a backup, leaving out the cluster's secret, its members and their addresses.
    pub fn new(last: LogPosition, mut store: Store, cluster: Option<&ClusterSpec>) -> Self {
        // A log cannot refer to a snapshot at index 0 or term 0, so even an empty store claims the first entry.
        let last =
            LogPosition { index: last.index.max(Index::FIRST), term: last.term.max(Term(1)) };
        let settings = cluster.map(|cluster| {
            let Setup { seed, node, .. } = cluster.setup;
            let header =
                header_text(None, None, &Setup { nodes: 1, seed, node, ..Setup::default() });
            Settings { tick_ms: cluster.tick_ms, header }
        });
        let head = Head {
            index: last.index.0,
            term: last.term.0,
            keys: store.iter().len() as u64,
            bytes: super::snapshot_file::estimate_length(&store),
            settings,
            cluster: None,
        };
        store.forget_addresses();
        let members = Config { voters: NodeSet::first(1) }.into();
        Self { head, snapshot: Snapshot::new(last, members, store) }
    }
}

/// Encodes a backup. Each call returns the next bytes.
#[derive(Default)]
pub struct Encoder {
    frame: Vec<u8>,
    crc: crc32fast::Hasher,
}

impl Encoder {
    pub fn head(&mut self, head: &Head) -> Vec<u8> {
        let header = [MAGIC, VERSION.to_le_bytes()].concat();
        self.crc.update(&header);
        let json = serde_json::to_vec(head).expect("numbers and strings become JSON");
        [&header, self.frame(HEAD, &json)].concat()
    }

    pub fn part(&mut self, part: &[u8]) -> &[u8] {
        self.frame(PART, part)
    }

    pub fn end(&mut self) -> &[u8] {
        let crc = self.crc.clone().finalize();
        self.frame(END, &crc.to_le_bytes())
    }

    fn frame(&mut self, tag: u8, body: &[u8]) -> &[u8] {
        self.frame.clear();
        Writer::new(&mut self.frame).frame(|out| {
            out.u8(tag);
            out.bytes(body);
        });
        self.crc.update(&self.frame);
        &self.frame
    }
}

/// Reads and checks a backup. The caller puts the backup's name before an error, such as "is cut short".
pub struct Decoder<R> {
    source: R,
    /// The last frame that was read.
    frame: Vec<u8>,
    /// The length and the checksum of all bytes before that frame.
    offset: u64,
    crc: crc32fast::Hasher,
}

impl<R: Read> Decoder<R> {
    pub fn open(source: R) -> Result<(Self, Head)> {
        let mut decoder =
            Self { source, frame: Vec::new(), offset: 0, crc: crc32fast::Hasher::new() };
        decoder.read_up_to(MAGIC.len() + size_of_val(&VERSION))?;
        ensure!(!decoder.frame.is_empty(), "is empty, so it is not a backup");
        ensure!(!MAGIC.starts_with(&decoder.frame), "is cut short");
        let Some(version) = decoder.frame.strip_prefix(&MAGIC) else { bail!("is not a backup") };
        let version = u32::from_le_bytes(version.try_into().ok().context("is cut short")?);
        ensure!(
            version == VERSION,
            "has version {version}, so it needs a newer granary-tui, or is damaged"
        );
        let head = match decoder.read_frame()? {
            [HEAD, json @ ..] => serde_json::from_slice(json).ok(),
            _ => None,
        };
        Ok((decoder, head.context("is damaged at its beginning")?))
    }

    /// The next part of the snapshot's file; `None` once the whole backup has proved to be intact.
    pub fn next_part(&mut self) -> Result<Option<&[u8]>> {
        self.read_frame()?;
        let crc = self.crc.clone().finalize().to_le_bytes();
        if self.frame[FRAME_HEAD_BYTES..] == [&[END], &crc[..]].concat() {
            self.consume_frame();
            self.read_up_to(1)?;
            ensure!(self.frame.is_empty(), "is damaged: it has extra data after its end");
            return Ok(None);
        }
        match &self.frame[FRAME_HEAD_BYTES..] {
            [PART, part @ ..] => Ok(Some(part)),
            _ => bail!("is damaged: its checksum does not match"),
        }
    }

    /// Returns the payload of the next frame.
    fn read_frame(&mut self) -> Result<&[u8]> {
        self.consume_frame();
        let offset = self.offset;
        self.read_up_to(FRAME_HEAD_BYTES)?;
        let (length, ..) = frame_head_at(&self.frame, 0).context("is cut short")?;
        ensure!(length <= FRAME_PAYLOAD_MAX, "is damaged at byte {offset}");
        let count = self.read_up_to(length)?;
        ensure!(count == length, "is cut short, or damaged at byte {offset}");
        let length_min = 1;
        frame_at(&self.frame, 0, length_min).with_context(|| format!("is damaged at byte {offset}"))
    }

    fn consume_frame(&mut self) {
        self.offset += self.frame.len() as u64;
        self.crc.update(&self.frame);
        self.frame.clear();
    }

    /// Appends up to `count` bytes to `frame`, and returns the number read.
    fn read_up_to(&mut self, count: usize) -> Result<usize> {
        self.frame.reserve(count);
        let result = self.source.by_ref().take(count as u64).read_to_end(&mut self.frame);
        result.context("cannot be read")
    }
}
