//! Encodes the file `progress`, which holds lower bounds on a server's log, its input record and its peers' logs. They
//! are used to detect lost data.
//!
//! The file is never synced, because it only repeats facts that are durable elsewhere. If it is old or damaged, fewer
//! losses are detected.

use super::log_reader::LogEnd;
use super::server_file::ServerFile;
use crate::raft::log::codec::{Writer, frame_at};
use crate::serve::identity::Watermark;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct ProgressFile {
    /// The random id of the folder that this file belongs to.
    pub folder: u64,
    /// The number of times that the server had started. Files from earlier releases lack this field and `log`.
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

/// A position up to which the input record is known to be intact. At startup, only the rest is read.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Checkpoint {
    /// When the record began, in milliseconds since 1970. This identifies the record.
    pub began_ms: u64,
    pub length: u64,
    /// The number of server starts in the record.
    pub starts: u64,
    /// The log's length according to the record's last frame.
    pub log_bytes: u64,
    /// Why recording has stopped, if it has.
    pub ended: Option<String>,
}

impl ProgressFile {
    /// Reads the file in `folder`. Returns `None` if it is missing or damaged.
    pub fn peek(folder: &Path) -> Option<Self> {
        Self::decode(&fs::read(folder.join("progress")).ok()?)
    }

    /// Like [`Self::peek`], but gives the default unless the file belongs with `server`, if that is known.
    pub fn peek_for(folder: &Path, server: Option<&ServerFile>) -> Self {
        let is_own = |progress: &Self| {
            server.is_none_or(|server| server.credentials.folder == progress.folder)
        };
        Self::peek(folder).filter(is_own).unwrap_or_default()
    }

    /// Returns `None` if the bytes are damaged.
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
