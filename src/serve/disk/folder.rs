//! Holds the lock on a running server's folder, and maintains the files `server` and `progress`.
//!
//! At startup, [`super::inspection`] checks the folder before [`Folder::open`] writes to it. A *life* lasts from one
//! start of a server to the next: see [`crate::serve::identity`].

use super::files::{self, Lock, TempFile, cannot};
use super::found_record::FoundRecord;
use super::inspection::{FoundLog, Inspection, already_running_error};
use super::last_copy;
use super::log_file::{self, LogFile};
use super::log_reader::LogEnd;
use super::progress_file::{Checkpoint, ProgressFile};
use super::server_file::{FolderFingerprint, RefusedBy, ServerFile};
use super::snapshot_file;
use super::space::{DiskSpace, FIRST_LOG};
use crate::raft::ids::{Index, NODES_MAX, NodeId};
use crate::raft::node::RaftNode;
use crate::raft::storage::Recovered;
use crate::raft::transport::Envelope;
use crate::serve::Notifier;
use crate::serve::advice::{KEEP_THE_LOG, SEE_BACKUP};
use crate::serve::identity::{
    Amnesia, Credentials, Difference, LINEAGE_MAX, UnheardLives, Watermark, find_contradiction,
    is_promise,
};
use crate::sim::cluster::Setup;
use anyhow::{Context, Result, bail};
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

#[derive(Debug)]
pub struct Folder {
    pub path: PathBuf,
    server_file: ServerFile,
    progress: ProgressFile,
    /// What `progress_file` holds now.
    saved_progress: ProgressFile,
    progress_file: File,
    space: DiskSpace,
    /// Whether all rules of Raft are on. If not, a peer's disk may lack what it promised, so watermarks are not
    /// checked.
    has_all_rules: bool,
    _lock: File,
}

/// The files and the recovered state that a server starts with.
#[derive(Debug)]
pub struct OpenedFiles {
    pub log: LogFile,
    pub recovered: Recovered,
    /// The log's length at startup, including a torn write but not trailing zeros.
    pub found_bytes: u64,
    pub record: FoundRecord,
}

impl Folder {
    /// Creates the folder, or cleans it up after a crash. This erases a peer's refusal, so the caller must have checked
    /// that it was lifted.
    pub fn open(
        inspection: Inspection,
        setup: &Setup,
        notifier: &Notifier,
    ) -> Result<(Self, OpenedFiles)> {
        let Inspection {
            path,
            lock,
            server,
            progress,
            log,
            recovered,
            record,
            accepted_loss,
            warnings,
        } = inspection;
        let id = NodeId(server.server);
        files::create_directory(&path)?;
        let lock = if let Lock::Missing = lock { files::create_lock(&path)? } else { lock };
        let Lock::Held(lock) = lock else { return Err(already_running_error(id, &path)) };
        if let Some(loss) = accepted_loss {
            let copy = last_copy::keep_copy(&path, id)?;
            notifier.warn(format!(
                "{loss}. With --moved, {id} starts anyway, but acknowledged writes may be lost. A copy of the folder is \
                 in {}. To recover the writes, run `{}`",
                copy.display(),
                last_copy::backup_command(&copy)
            ));
        }
        for warning in warnings {
            notifier.warn(warning);
        }
        // Temporary files are deleted first, because they may be what has filled the disk.
        files::remove_all(&path, |name| {
            matches!(
                TempFile::sibling_of(name).map(snapshot_file::log_name),
                Some("log" | FIRST_LOG)
            )
        })?;
        let space = DiskSpace::new(&path);
        let folder = Self {
            server_file: ServerFile { refused: None, refused_by: None, ..server },
            progress,
            saved_progress: ProgressFile::default(),
            progress_file: space.retry_if_full(|| files::open(&path.join("progress")))?,
            space,
            has_all_rules: setup.rules.all_hold(),
            path,
            _lock: lock,
        };
        let found_bytes = match log {
            Some(log) => folder.cut_torn_end(log, notifier)?,
            None => 0,
        };
        let end = log.map(|log| log.end);
        let log_file = LogFile::open(folder.path.join("log"), end, recovered.hard_state)?;
        // Delete old snapshots only now that the log is synced. Before that, a power cut could bring back a log that
        // needs one.
        remove_earlier_snapshots(&log_file.path, recovered.log.base().index)?;
        Ok((folder, OpenedFiles { log: log_file, recovered, found_bytes, record }))
    }

    /// Moves a torn write from the log to a file beside it. Returns the log's length including the torn write.
    fn cut_torn_end(&self, log: FoundLog, notifier: &Notifier) -> Result<u64> {
        let path = self.path.join("log");
        let file = files::open(&path)?;
        let length = log.end.length;
        let mut torn_write = Vec::new();
        files::read_at(&file, length, usize::try_from(log.torn_bytes)?, &mut torn_write)
            .with_context(cannot("read", &path))?;
        while torn_write.last() == Some(&0) {
            torn_write.pop();
        }
        // A torn write was never acknowledged, so failing to keep a copy is only worth a warning.
        if !torn_write.is_empty()
            && let Err(error) =
                files::write(&path.with_extension(format!("cut-{length}")), &torn_write)
        {
            let mut warning = format!(
                "{} removed a torn write from its log, but could not keep a copy of it: {error:#}",
                self.id()
            );
            if files::is_disk_full(&error) {
                warning = format!("{warning}. {KEEP_THE_LOG}");
            }
            notifier.warn(warning);
        }
        self.space.retry_if_full(|| {
            log_file::truncate_and_rewrite(&file, log.known_synced_bytes, length)
                .with_context(cannot("write", &path))
        })?;
        Ok(length + torn_write.len() as u64)
    }

    pub fn id(&self) -> NodeId {
        NodeId(self.server_file.server)
    }

    pub fn credentials(&self) -> &Credentials {
        &self.server_file.credentials
    }

    pub fn run(&self) -> u64 {
        self.server_file.run
    }

    /// Sets the run number. The next life begins a new record with this number.
    pub fn set_run(&mut self, run: u64) {
        self.server_file.run = run;
    }

    /// Sets the address of a server that the file `cluster` does not name.
    pub fn set_address(&mut self, address: &str) {
        self.server_file.address = Some(address.to_owned());
    }

    /// Marks the store as one that no majority shares. [`Self::close`] saves that.
    pub fn set_difference(&mut self, difference: Difference) {
        self.server_file.difference = Some(difference);
    }

    pub fn awaits_founders(&self) -> bool {
        self.server_file.awaits_founders
    }

    /// Notes on disk that all other founders have accepted this folder.
    pub fn end_wait_for_founders(&mut self) -> Result<()> {
        self.server_file.awaits_founders = false;
        self.save_server_file()
    }

    pub fn space(&self) -> &DiskSpace {
        &self.space
    }

    /// Begins the next life, with the term and the last index that were read from the log.
    pub fn begin_life(&mut self, log_state: Watermark) -> Result<()> {
        let credentials = &mut self.server_file.credentials;
        credentials.life = credentials.life.saturating_add(1);
        credentials.lineage.insert(0, files::random());
        credentials.lineage.truncate(LINEAGE_MAX);
        credentials.began_with = Some(log_state);
        self.server_file.running = Some(FolderFingerprint::of(&self.path)?);
        self.server_file.stopped_at = None;
        self.save_server_file()?;
        self.progress.life = self.server_file.credentials.life;
        Ok(())
    }

    /// Notes on disk that the file `next` is about to replace the log, so that either file is accepted after a crash.
    pub fn expect_log(&mut self, next: &Path) -> Result<()> {
        self.server_file.running = Some(FolderFingerprint::of(&self.path)?.with_next_log(next)?);
        self.save_server_file()
    }

    /// Notes on disk that the server has stopped cleanly. From now on the folder may be moved.
    pub fn close(&mut self, log: LogEnd, is_removed: bool) -> Result<()> {
        self.server_file.running = None;
        self.server_file.stopped_at = Some(log);
        self.server_file.is_removed = is_removed;
        self.save_server_file()
    }

    /// Notes on disk that a peer has refused this folder, so that the next startup asks that peer first. The log's end
    /// is not saved, because the operator may put a newer log in its place.
    pub fn close_as_refused(&mut self, amnesia: Amnesia, refused_by: RefusedBy) {
        self.server_file.running = None;
        self.server_file.refused = Some(amnesia);
        self.server_file.refused_by = Some(refused_by);
        // If this write fails, the peer simply refuses the folder again.
        let _ = self.save_server_file();
    }

    fn is_founder(&self, server: NodeId) -> bool {
        self.server_file
            .cluster
            .as_ref()
            .is_some_and(|(_, founders)| server.slot() < founders.len())
    }

    /// Checks a peer's credentials, and saves them durably if they are new and accepted. The outer error is a failed
    /// write, the inner one a refusal.
    pub fn check_peer(
        &mut self,
        peer: NodeId,
        credentials: &Credentials,
    ) -> Result<Result<(), Amnesia>> {
        let watermark = match self.progress.peers.get(&peer.0) {
            Some(watermark) if self.has_all_rules => *watermark,
            _ => Watermark::default(),
        };
        let known = self.server_file.peers.get(&peer.0).copied();
        let unheard = self.server_file.unheard.get(&peer.0).copied();
        if let Some(known) = known {
            let verdict = credentials.check(known, watermark);
            let is_other_folder = verdict == Err(Amnesia::LostFolder);
            // No founder takes part before all others have seen it, so the folder that we saw first is the real one.
            if is_other_folder && self.is_founder(peer) && self.is_founder(self.id()) {
                return Ok(verdict);
            }
            let was_wrong_folder =
                unheard.is_some_and(|unheard| credentials.supersedes(known, unheard, watermark));
            if (verdict.is_err() && !was_wrong_folder) || known == credentials.known_life() {
                return Ok(verdict);
            }
            if is_other_folder {
                // Forget the watermark, which came from the wrong folder.
                self.progress.peers.remove(&peer.0);
            }
        }
        let before = unheard.map_or(known, |unheard| unheard.before);
        match credentials.began_with {
            Some(began_with) => {
                self.server_file.unheard.insert(peer.0, UnheardLives { before, began_with })
            }
            None => self.server_file.unheard.remove(&peer.0),
        };
        self.server_file.peers.insert(peer.0, credentials.known_life());
        self.save_server_file()?;
        Ok(Ok(()))
    }

    /// Checks a message before the node gets it, and raises its sender's watermark. Fails if the message contradicts a
    /// committed entry, or a write fails.
    pub fn check_message(&mut self, envelope: &Envelope, node: &RaftNode) -> Result<()> {
        let commit = node.commit_index().max(Index(self.progress.own.index));
        if let Some(index) = find_contradiction(node, commit, envelope) {
            self.save_node_progress(node);
            bail!(
                "{}, leader of term {}, contradicts #{index}, which is committed: the cluster has lost acknowledged \
                 writes, probably to a restored folder. {} still has them, and `granary-tui backup --from` recovers \
                 them: {SEE_BACKUP}",
                envelope.from,
                envelope.term,
                self.path.display()
            );
        }
        if is_promise(&envelope.message)
            && self.server_file.unheard.remove(&envelope.from.0).is_some()
        {
            self.save_server_file()?;
        }
        let watermark = Watermark::proved_by(envelope, commit);
        self.progress.peers.entry(envelope.from.0).or_default().raise(watermark);
        Ok(())
    }

    /// Updates the file `progress`, if anything has changed.
    pub fn save_progress(&mut self, node: &RaftNode, log: LogEnd, record: &Checkpoint) {
        self.progress.log = Some(log);
        self.progress.record.clone_from(record);
        self.save_node_progress(node);
    }

    fn save_node_progress(&mut self, node: &RaftNode) {
        let index = node.commit_index().min(node.durable_index()).0;
        self.progress.own.raise(Watermark { term: node.durable_hard_state().term.0, index });
        if self.progress == self.saved_progress {
            return;
        }
        let result = self.progress_file.write_all_at(&self.progress.encode(), 0);
        if result.is_ok() {
            self.saved_progress = self.progress.clone();
        }
    }

    fn save_server_file(&self) -> Result<()> {
        let bytes = self.server_file.encode();
        self.space.retry_if_full(|| files::replace(&self.path.join("server"), &bytes))
    }
}

/// Deletes the snapshots before the one that the log names. Later snapshots are kept: if the log is old or truncated,
/// one of them may be the only copy of the store.
fn remove_earlier_snapshots(log: &Path, current_base: Index) -> Result<()> {
    for index in snapshot_file::indexes(log)?.into_iter().filter(|index| *index < current_base) {
        let path = snapshot_file::path(log, index);
        fs::remove_file(&path).with_context(cannot("delete", &path))?;
    }
    Ok(())
}

/// Creates a folder with only an identity, as proof that its server has not run yet.
pub fn create_unused(data_dir: &Path, id: NodeId) -> Result<()> {
    let folder = data_dir.join(id.to_string());
    files::create_directory(&folder)?;
    files::create_once(&folder.join("server"), &ServerFile::new(id).encode())
}

/// The servers that have a folder beside the file `cluster`.
pub fn local_servers(data_dir: &Path) -> impl Iterator<Item = NodeId> {
    (1..=NODES_MAX).map(NodeId).filter(|id| data_dir.join(id.to_string()).is_dir())
}

/// The address of a server that was added, if it has run in this folder.
pub fn saved_address(data_dir: &Path, id: NodeId) -> Option<String> {
    ServerFile::peek(&data_dir.join(id.to_string()))?.address
}
