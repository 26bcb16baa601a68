//! The write-ahead log in a real file. Its bytes are those of `granary::log::wal`, and so are
//! those of a simulated disk.

use super::disk::Disk;
use super::files;
use super::folder::Folder;
use anyhow::{Context, Result, anyhow};
use granary::follow::ClusterFile;
use granary::ids::NodeId;
use granary::log::HardState;
use granary::log::wal::{self, Recovery, Strictness};
use granary::log::wire::SaveMark;
use granary::rng::{Purpose, SeededRng};
use granary::storage::{Recovered, Save};
use std::io::{self, SeekFrom, Write};

/// A log that is open. Saves gather, and go out in one write.
#[derive(Debug)]
pub struct LogFile {
    file: Box<dyn Disk>,
    salt: u64,
    hard_state: HardState,
    gathered: Vec<u8>,
    written: u64,
    synced: u64,
}

impl LogFile {
    /// Opens a server's log, or makes it: gives it, what it holds, and how long it was found, in bytes.
    pub fn open(folder: &Folder, cluster: &ClusterFile) -> Result<(Self, Recovered, u64)> {
        let path = folder.path.join("log");
        let shown = || path.display().to_string();
        let file = files::open(&path)?;
        let aside =
            |torn: &[u8], at: u64| files::write(&path.with_extension(format!("cut-{at}")), torn);
        let opened = Self::read(Box::new(file), cluster, folder.id(), aside);
        let opened = opened.with_context(shown)?;
        files::sync_name(&path)?;
        Ok(opened)
    }

    /// The same, from an open file; `aside` takes what is cut off, and where that stood.
    pub fn read(
        mut file: Box<dyn Disk>,
        cluster: &ClusterFile,
        id: NodeId,
        aside: impl FnOnce(&[u8], u64) -> Result<()>,
    ) -> Result<(Self, Recovered, u64)> {
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let found = bytes.len() as u64;
        let recovery = wal::recover(&bytes, Strictness::Strict)
            .map_err(|damage| anyhow!("{damage}; `granary-tui wal` shows more"))?;
        let (salt, recovered, kept) = match recovery {
            Recovery::NeverMade => {
                // The salt of the simulated disk, so that its file will be the same.
                let salt = SeededRng::new(cluster.setup.seed, Purpose::Disk, id.0, 0).bits();
                file.cut(0)?;
                file.rewind()?;
                file.write_all(&wal::new_file(salt))?;
                (salt, Recovered::default(), wal::NEW_FILE_BYTES)
            }
            Recovery::Opened(reading) => {
                let (proven, length) =
                    (usize::try_from(reading.proven)?, usize::try_from(reading.length)?);
                if reading.torn_bytes > 0 {
                    aside(&bytes[length..], reading.length)?;
                }
                file.cut(reading.length)?;
                // What no mark proves to be durable is written a second time: after a sync that failed, the system may
                // have dropped those bytes and still show them.
                file.seek(SeekFrom::Start(reading.proven))?;
                file.write_all(&bytes[proven..length])?;
                let (hard_state, log) = (reading.hard_state, reading.log);
                let recovered = Recovered { hard_state, log, ..Recovered::default() };
                (reading.salt, recovered, reading.length)
            }
        };
        file.sync()?;
        let hard_state = recovered.hard_state;
        let log =
            Self { file, salt, hard_state, gathered: Vec::new(), written: kept, synced: kept };
        Ok((log, recovered, found))
    }

    /// How long the file is with all that has gathered, in bytes.
    pub fn written(&self) -> u64 {
        self.written
    }

    /// Gathers a save; gives the length of the file behind it.
    pub fn write(&mut self, save: &Save) -> u64 {
        let hard_state = save.hard_state.filter(|hard| *hard != self.hard_state);
        if hard_state.is_some() || !save.entries.is_empty() {
            let mark = SaveMark { own_offset: self.written, synced: self.synced, salt: self.salt };
            let before = self.gathered.len();
            wal::put_save(&mut self.gathered, mark, hard_state, &save.entries);
            self.written += (self.gathered.len() - before) as u64;
            self.hard_state = hard_state.unwrap_or(self.hard_state);
        }
        self.written
    }

    /// Hands what has gathered to the system.
    pub fn flush(&mut self) -> io::Result<()> {
        self.file.write_all(&self.gathered)?;
        self.gathered.clear();
        Ok(())
    }

    pub fn sync(&mut self) -> io::Result<()> {
        self.flush()?;
        if self.synced < self.written {
            self.file.sync()?;
            self.synced = self.written;
        }
        Ok(())
    }

    /// Whether the file is durable up to an offset.
    pub fn is_synced(&self, end: u64) -> bool {
        end <= self.synced
    }
}
