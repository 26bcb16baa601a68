//! Writes a growing file out to the disk steadily, in a thread.
//!
//! Left alone, the system collects hundreds of megabytes and writes them in one burst. A sync of the log then waits for
//! that burst, long enough for an election.

use crate::serve::mailbox::in_background;
use std::fs::File;
use std::sync::mpsc::{SyncSender, sync_channel};

/// The file is synced whenever it has grown by this much.
const UNSYNCED_BYTES_MAX: usize = 1 << 20;

/// Dropping this ends the thread.
#[derive(Debug)]
pub struct Writeback {
    requests: SyncSender<()>,
    unsynced_bytes: usize,
}

impl Writeback {
    pub fn start(file: &File) -> std::io::Result<Self> {
        let file = file.try_clone()?;
        let (requests, receiver) = sync_channel(1);
        in_background(move || {
            for () in receiver {
                // Nothing depends on the file being durable, so a failure does no harm.
                let _ = file.sync_data();
            }
        });
        Ok(Self { requests, unsynced_bytes: 0 })
    }

    /// Notes that the file has grown. Never blocks.
    pub fn on_written(&mut self, bytes: usize) {
        self.unsynced_bytes += bytes;
        if self.unsynced_bytes >= UNSYNCED_BYTES_MAX {
            self.unsynced_bytes = 0;
            // If a request is waiting already, its sync covers these bytes too.
            let _ = self.requests.try_send(());
        }
    }
}
