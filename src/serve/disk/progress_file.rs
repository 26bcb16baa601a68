//! The file `progress`: how far a server, its files and its peers are known to have got.
//!
//! It only has facts that are durable elsewhere, so it need not be synced: an old one proves less, and a damaged one
//! proves nothing.

use super::log_reader::LogEnd;
use crate::raft::log::codec::{Writer, frame_at};
use crate::serve::identity::Watermark;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct ProgressFile {
    /// The random number of the folder that it belongs to.
    pub folder: u64,
    /// The life that wrote it. An old file may lack this, and the end of the log.
    #[serde(default)]
    pub life: u64,
    #[serde(default)]
    pub log: Option<LogEnd>,
    /// The server's durable term, and the last committed entry on its disk.
    pub own: Watermark,
    pub peers: BTreeMap<u64, Watermark>,
    #[serde(default)]
    pub record: Checkpoint,
}

/// How far a record is known to be whole, so that a start only reads what follows.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Checkpoint {
    /// The time of its first start, which tells records apart.
    pub began_ms: u64,
    pub length: u64,
    /// How many starts of the server it has.
    pub starts: u64,
    /// The length of the log after its last frame.
    pub log_bytes: u64,
    /// Why it has ended.
    pub ended: Option<String>,
}

impl ProgressFile {
    /// The file of a folder, if it has one that is intact.
    pub fn peek(folder: &Path) -> Option<Self> {
        Self::decode(&fs::read(folder.join("progress")).ok()?)
    }

    /// `None`: it is damaged.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let length_min = 1;
        let json = frame_at(bytes, 0, length_min)?;
        serde_json::from_slice(json).ok()
    }

    pub fn encode(&self) -> Vec<u8> {
        let json = serde_json::to_vec(self).unwrap_or_default();
        let mut frame = Vec::new();
        Writer::new(&mut frame).frame(|out| out.bytes(&json));
        frame
    }
}
