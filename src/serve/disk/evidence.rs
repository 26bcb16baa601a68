//! Cross-checks the files of a server's folder, to detect a file that is older than the rest, or a folder that is a
//! copy. This module never writes.

use super::files::Lock;
use super::found_record::FoundRecord;
use super::log_reader::LogEnd;
use super::progress_file::ProgressFile;
use super::record_reader::RecordReader;
use super::server_file::ServerFile;
use super::snapshot_file;
use crate::raft::ids::NodeId;
use crate::raft::log::wal::WalContents;
use crate::raft::node::Rules;
use crate::serve::advice::REPLACE_SERVER;
use crate::serve::identity::Watermark;
use anyhow::{Result, bail, ensure};
use std::path::{Path, PathBuf};
use thiserror::Error;

/// The error for a single missing, old or damaged file. Putting the right file back fixes it.
#[derive(Debug, Error)]
#[error("{0}")]
pub struct WrongFile(pub String);

pub struct Evidence<'a> {
    pub folder: &'a Path,
    pub server: &'a ServerFile,
    pub progress: &'a ProgressFile,
}

impl Evidence<'_> {
    /// Returns the [loss](Self::log_loss) that `--moved` may accept, if there is one. Fails if even that would not do,
    /// because a snapshot is ahead of the log.
    pub fn check_log(
        &self,
        log: &WalContents,
        record: &FoundRecord,
        rules: Rules,
    ) -> Result<Option<String>> {
        let loss = self.log_loss(log, record, rules);
        if let Some(snapshot) = self.snapshot_ahead_of(log, loss.is_some())? {
            bail!(WrongFile(format!(
                "{} is old or cut short: it ends before {} does",
                self.folder.join("log").display(),
                snapshot.display()
            )));
        }
        Ok(loss)
    }

    /// Returns the path of a snapshot that is ahead of the log, if that suggests that the log is old or truncated.
    /// `has_loss` says that the log is already known to have lost data.
    ///
    /// A crash while installing the leader's snapshot leaves such a file too. That is harmless, because the leader
    /// sends the snapshot again.
    fn snapshot_ahead_of(&self, log: &WalContents, has_loss: bool) -> Result<Option<PathBuf>> {
        let saved_end = self.server.stopped_at.or(self.progress.log);
        let is_current =
            saved_end.is_some_and(|saved_end| LogEnd::of(log).is_at_or_after(saved_end));
        let may_be_from_leader = is_current || !self.server.peers.is_empty();
        if may_be_from_leader && !has_loss {
            return Ok(None);
        }
        let log_path = self.folder.join("log");
        let latest = snapshot_file::indexes(&log_path)?.pop();
        let ahead = latest.filter(|index| *index > log.log.last_index());
        Ok(ahead.map(|index| snapshot_file::path(&log_path, index)))
    }

    /// After a crash, fails if the folder is a copy. An outdated copy has valid contents, so this compares inodes and
    /// timestamps.
    pub fn check_is_original(&self, lock: &Lock) -> Result<()> {
        let Some(fingerprint) = &self.server.running else { return Ok(()) };
        let folder_name = self.folder.display();
        let id = NodeId(self.server.server);
        ensure!(
            fingerprint.has_same_log(self.folder)?,
            "{folder_name} is a copy of a server that was running or had crashed, so it may lack what {id} promised later. \
             If you moved it after a crash, or restored it from a copy made after the crash, and {id} has not run \
             since, start once with --moved. \
             Otherwise, put the current folder back, or {REPLACE_SERVER}"
        );
        ensure!(
            matches!(lock, Lock::Missing) || fingerprint.has_same_lock(self.folder)?,
            "either {folder_name} is a copy of a server that was running or had crashed, or something has touched its file \
             `lock`: a backup with hard links (`cp -al`), `chown`, `chmod` and a new extended attribute all do. \
             If nothing was copied over this folder, or you restored it from a copy made after the crash and {id} has \
             not run since, start once with --moved. \
             Otherwise, put the current folder back, or {REPLACE_SERVER}"
        );
        Ok(())
    }

    /// Fails if the file `server` is older than the other files. Peers would otherwise refuse the whole folder,
    /// although only this file is wrong.
    pub fn check_server_file(&self, log: &WalContents) -> Result<()> {
        let end = LogEnd::of(log);
        let has_log_grown = self
            .server
            .stopped_at
            .is_some_and(|stopped_at| end != stopped_at && end.is_at_or_after(stopped_at));
        if has_log_grown || self.progress.life > self.server.credentials.life {
            let path = self.folder.join("server");
            bail!(WrongFile(format!("{} is older than the rest of its folder", path.display())));
        }
        Ok(())
    }

    /// Checks the run number in `server` against the record. Earlier releases wrote that file without a checksum, and
    /// a damaged number would make all servers delete their records.
    pub fn check_run(&self) -> Result<()> {
        if self.server.has_stopped_cleanly()
            && self.server.stopped_at.is_none()
            && let Ok(Some(record)) = RecordReader::open(self.folder.join("record"))
            && record.first.at_ms == self.progress.record.began_ms
            && record.run != self.server.run
        {
            let path = self.folder.join("server");
            let reason = format!(
                "it names run {}, but the record is from run {}",
                self.server.run, record.run
            );
            bail!(WrongFile(format!("{} is damaged: {reason}", path.display())));
        }
        Ok(())
    }

    /// Describes the loss if the other files show that the log once held more.
    pub fn log_loss(
        &self,
        log: &WalContents,
        record: &FoundRecord,
        rules: Rules,
    ) -> Option<String> {
        if let Some(loss) = self.lost_bytes(log, record) {
            return Some(loss);
        }
        // With a rule of Raft switched off, a disk may lack what its server has promised.
        if rules.all_hold() { self.lost_entries(log) } else { None }
    }

    /// Describes the loss if the log ends before a position saved in the other files. The log alone cannot show this,
    /// because truncation looks like a torn write.
    fn lost_bytes(&self, log: &WalContents, record: &FoundRecord) -> Option<String> {
        let end = LogEnd::of(log);
        let saved_ends = [self.server.stopped_at, self.synced_end(end, record)];
        let expected =
            saved_ends.into_iter().flatten().find(|saved_end| !end.is_at_or_after(*saved_end))?;
        let path = self.folder.join("log");
        let is_same_file = end.salt == expected.salt;
        let detail = if is_same_file {
            format!(
                ", or is cut short: it is intact up to byte {}, but {} bytes were on the disk",
                end.length, expected.length
            )
        } else {
            format!(", or is not the log of s{}", self.server.server)
        };
        Some(format!("{} is older than the rest of its folder{detail}", path.display()))
    }

    /// How far the log was synced, according to `progress` and the record.
    fn synced_end(&self, actual_end: LogEnd, record: &FoundRecord) -> Option<LogEnd> {
        let is_from_earlier_release =
            self.server.stopped_at.is_none() && self.server.refused_by.is_none();
        match (self.progress.log, record) {
            (Some(saved_end), FoundRecord::Intact(record)) if saved_end.salt == actual_end.salt => {
                Some(LogEnd { length: saved_end.length.max(record.synced_log_bytes), ..saved_end })
            }
            // Earlier releases did not save the log's end, so use the length in the record's stop frame. If a power cut
            // has lost the stop frame, an earlier frame is no substitute: compaction may have shortened the log since.
            (None, FoundRecord::Intact(record))
                if is_from_earlier_release
                    && self.server.has_stopped_cleanly()
                    && !record.lacks_stop =>
            {
                Some(LogEnd { length: record.checkpoint.log_bytes, ..actual_end })
            }
            (saved_end, _) => saved_end,
        }
    }

    fn lost_entries(&self, log: &WalContents) -> Option<String> {
        let actual = Watermark { term: log.hard_state.term.0, index: log.log.last_index().0 };
        let expected = self.progress.own;
        if !actual.is_below(expected) {
            return None;
        }
        Some(format!(
            "{} is older than the rest of its folder: it ends at #{} in term {}, but s{} had #{} in term {}",
            self.folder.join("log").display(),
            actual.index,
            actual.term,
            self.server.server,
            expected.index,
            expected.term
        ))
    }
}
