//! Feeds one server's input record to the replayer.
//!
//! A truncated record looks like that of a killed server, so its end is checked against the other files in the folder.

use super::growth::Growth;
use crate::raft::ids::NodeId;
use crate::raft::log::wal::WalContents;
use crate::raft::snapshot::Snapshot;
use crate::raft::storage::Recovered;
use crate::serve::advice::{NEARLY_FULL, NEW_RUN, NO_ROOM_FOR_COPY, record_end_advice};
use crate::serve::disk::progress_file::{Checkpoint, ProgressFile};
use crate::serve::disk::record_reader::RecordReader;
use crate::serve::disk::server_file::ServerFile;
use crate::serve::disk::space::FIRST_LOG;
use crate::serve::disk::{log_reader, snapshot_file};
use crate::serve::now_ms;
use crate::sim::cluster::Setup;
use crate::sim::follow::directive::Directive;
use crate::sim::follow::replayer::{ItemTime, SILENCE_MS};
use crate::sim::follow::{Item, Replayer};
use anyhow::{Context, Error, Result, anyhow, bail, ensure};
use std::path::{Path, PathBuf};
use std::sync::Arc;

#[derive(Debug)]
pub struct OpenRecord {
    pub reader: RecordReader,
    /// The time of the last frame that was read, in milliseconds since 1970.
    written_ms: u64,
    growth: Growth,
    id: NodeId,
    folder: PathBuf,
    /// This is read before the record's length, so that a growing record never seems too short.
    expectation: Expectation,
    /// The server's incarnation number at the last [`Item::Start`] read.
    life: u64,
    /// The server's incarnation number at the last [`Item::Stop`] read.
    stopped_life: u64,
    /// The replayer has been told that the record has ended.
    has_ended: bool,
}

/// The state that the record should have, according to the files `server` and `progress`, if they are readable.
#[derive(PartialEq, Eq, Debug)]
struct Expectation {
    run: Option<u64>,
    /// The server's latest incarnation number, if it stopped cleanly.
    stopped_life: Option<u64>,
    checkpoint: Checkpoint,
}

/// The error for a record that lacks inputs. It is short, to fit into one line of a narrow window.
pub fn incomplete_message(id: NodeId) -> String {
    format!("{id}'s record is missing or incomplete: use `granary-tui new-run`")
}

pub fn with_advice(error: &Error) -> Error {
    anyhow!("{error:#}; {NEW_RUN}")
}

/// The error for a record that has ended with nothing to replay.
fn ended_error(id: NodeId, reason: &str) -> Error {
    anyhow!("the record of {id} has ended: {reason}; {}", record_end_advice(reason))
}

impl Expectation {
    fn read(folder: &Path) -> Self {
        let server = ServerFile::peek(folder);
        let progress = ProgressFile::peek(folder);
        Self {
            run: server.as_ref().map(|server| server.run),
            stopped_life: server
                .filter(ServerFile::has_stopped_cleanly)
                .map(|server| server.credentials.life),
            checkpoint: progress.map(|progress| progress.record).unwrap_or_default(),
        }
    }
}

impl OpenRecord {
    /// Opens a server's record. Returns `None` if there is none yet, or if it is unreadable but older than `run`.
    ///
    /// In all methods, `clock_ms` is the time since the recording was opened.
    pub fn open(data_dir: &Path, id: NodeId, run: u64, clock_ms: u64) -> Result<Option<Self>> {
        let folder = data_dir.join(id.to_string());
        let path = folder.join("record");
        let expectation = Expectation::read(&folder);
        let reader = match RecordReader::open(path.clone()) {
            Ok(Some(reader)) => reader,
            _ if expectation.run.is_some_and(|server_run| server_run < run) => return Ok(None),
            Err(error) => return Err(with_advice(&error)),
            // If the other files have changed meanwhile, the server is just beginning a record.
            Ok(None) if !path.exists() || expectation != Expectation::read(&folder) => {
                return Ok(None);
            }
            Ok(None) => {
                if let Some(reason) = &expectation.checkpoint.ended {
                    return Err(ended_error(id, reason));
                }
                ensure!(expectation.stopped_life.is_none(), incomplete_message(id));
                return Ok(None);
            }
        };
        Ok(Some(Self {
            written_ms: reader.first.at_ms,
            growth: Growth::new(reader.length(), clock_ms, reader.age_ms()),
            reader,
            id,
            folder,
            expectation,
            life: 0,
            stopped_life: 0,
            has_ended: false,
        }))
    }

    /// Makes newly written frames available to [`Self::feed`].
    pub fn refresh(&mut self, clock_ms: u64) -> Result<()> {
        self.expectation = Expectation::read(&self.folder);
        self.reader.refresh()?;
        self.growth.update(self.reader.length(), clock_ms);
        Ok(())
    }

    /// How long its server has recorded nothing.
    pub fn silence_ms(&self, clock_ms: u64) -> u64 {
        self.growth.silence_ms(clock_ms, now_ms().saturating_sub(self.written_ms))
    }

    /// Whether its server had stopped or fallen silent when the record was opened.
    pub fn had_ended(&self) -> bool {
        self.expectation.stopped_life.is_some() || self.silence_ms(0) >= SILENCE_MS
    }

    /// Returns when the last frame read was written, and when it was first seen.
    fn time(&mut self) -> ItemTime {
        ItemTime { written_ms: self.written_ms, seen_ms: self.growth.seen_ms(self.reader.offset()) }
    }

    /// Hands the next frame to the replayer; false if there is none.
    pub fn feed(&mut self, replayer: &mut Replayer) -> Result<bool> {
        let Some(frame) = self.reader.next().map_err(|error| with_advice(&error))? else {
            self.check_end(replayer)?;
            return Ok(false);
        };
        self.written_ms = self.written_ms.saturating_add(frame.since_ms);
        self.has_ended |=
            matches!(frame.items.last().and_then(Directive::from_item), Some(Directive::End(_)));
        let mut items = frame.items.into_iter().peekable();
        while let Some(item) = items.next() {
            match &item {
                Item::Start(start) => {
                    self.written_ms = start.at_ms;
                    self.life = start.life;
                }
                Item::Stop => self.stopped_life = self.life,
                _ => {}
            }
            // `frame.log_bytes` is the log's length after the frame's last item.
            let log_bytes = if items.peek().is_none() { Some(frame.log_bytes) } else { None };
            replayer.queue(self.id, self.time(), item, log_bytes);
        }
        Ok(true)
    }

    /// Called when all frames are read. Fails if the other files show that the record had more.
    fn check_end(&mut self, replayer: &mut Replayer) -> Result<()> {
        if self.has_ended {
            return Ok(());
        }
        let Expectation { stopped_life, checkpoint, .. } = &self.expectation;
        let began_ms = self.reader.first.at_ms;
        let is_same_record = checkpoint.began_ms == began_ms;
        if is_same_record
            && let Some(reason) = &checkpoint.ended
            && self.reader.length() >= checkpoint.length
        {
            // After a full disk or a power cut, the record itself may not say that it has ended.
            let end = Directive::End(reason.clone());
            replayer.queue(self.id, self.time(), end.into(), None);
            self.has_ended = true;
            return Ok(());
        }
        if is_same_record && self.reader.offset() < checkpoint.length {
            bail!(incomplete_message(self.id));
        }
        let lacks_stop = stopped_life.is_some_and(|life| self.stopped_life < life);
        let is_behind = lacks_stop || checkpoint.began_ms > began_ms;
        // If the record has been replaced, the other files describe its successor.
        ensure!(!is_behind || self.reader.is_replaced(), incomplete_message(self.id));
        Ok(())
    }

    /// Loads the server's disk as it was when the record began. Reuses a snapshot from `loaded` if possible, to save
    /// memory.
    pub fn first_disk(&self, setup: &Setup, loaded: &[Arc<Snapshot>]) -> Result<Recovered> {
        let began_empty = self.reader.first.hard_state.term.0 == 0;
        if began_empty {
            return Ok(Recovered::default());
        }
        self.read_first_disk(setup, loaded).map_err(|error| {
            let ended = self.expectation.checkpoint.ended.as_deref();
            if matches!(ended, Some(NEARLY_FULL | NO_ROOM_FOR_COPY))
                && !self.folder.join(FIRST_LOG).exists()
            {
                return ended_error(self.id, NO_ROOM_FOR_COPY);
            }
            let record = self.reader.path.display();
            with_advice(&error.context(format!("the state that {record} began with is lost")))
        })
    }

    /// Reads the copies of the first log and snapshot. Without copies, the live files will do until they are compacted.
    fn read_first_disk(&self, setup: &Setup, loaded: &[Arc<Snapshot>]) -> Result<Recovered> {
        let copy = self.folder.join(FIRST_LOG);
        let live = self.folder.join("log");
        let path = if copy.exists() { &copy } else { &live };
        let length = self.reader.first.kept_bytes;
        let contents = log_reader::read(path, length, setup)?;
        let is_compacted = |contents: &WalContents| contents.log.base().index > self.reader.base;
        if *path == live && contents.as_ref().is_some_and(is_compacted) {
            bail!("{} is missing, and the log has been compacted since", copy.display());
        }
        let contents = contents.filter(|log| log.length == length);
        let WalContents { hard_state, log, snapshot, .. } =
            contents.with_context(|| format!("{} is cut short", path.display()))?;
        let mut disk = Recovered { hard_state, log, ..Recovered::default() };
        if let Some((_, point)) = snapshot {
            let is_copied = snapshot_file::path(&copy, point.last.index).exists();
            let path = if is_copied { &copy } else { &live };
            disk.snapshot = Some(match loaded.iter().find(|other| other.point() == point) {
                Some(snapshot) => Arc::clone(snapshot),
                None => Arc::new(snapshot_file::load(path, point)?),
            });
        }
        Ok(disk)
    }
}
