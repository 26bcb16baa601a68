//! Reads a stopped server's folder, from any release, to make a backup. This module never writes.
//!
//! Unlike a starting server, it accepts a damaged folder: it recovers as much as it can, and reports the damage.

use super::evidence::Evidence;
use super::files::{self, Lock};
use super::found_record::FoundRecord;
use super::log_reader::{self, DamagedLog};
use super::progress_file::ProgressFile;
use super::record_reader::RecordReader;
use super::server_file::ServerFile;
use super::space::FIRST_LOG;
use super::{cluster_file, folder, snapshot_file};
use crate::raft::ids::{Index, NodeId, NodeSet, Term};
use crate::raft::log::wal::WalContents;
use crate::raft::log::wire::{SnapshotPoint, members_of};
use crate::raft::log::{LogPosition, RaftLog};
use crate::raft::server::server::replay;
use crate::raft::state::Store;
use crate::serve::advice::never_ran_message;
use crate::serve::identity::{Difference, Watermark};
use crate::sim::cluster::Setup;
use crate::sim::follow::cluster_file::ClusterSpec;
use anyhow::{Result, bail, ensure};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

#[derive(Debug)]
pub struct StoppedFolder {
    pub path: PathBuf,
    /// The cluster's configuration, from the file `cluster` beside the folder or from the server's input record.
    pub cluster: Option<ClusterSpec>,
    /// `None` if the file `server` is missing or damaged.
    server: Option<ServerFile>,
    progress: ProgressFile,
    /// Keeps the server from starting while the folder is read.
    _lock: Lock,
}

/// The result of checking a folder's log and snapshots.
#[derive(Debug, Default)]
pub struct Survey {
    /// `None` if no store can be recovered.
    pub source: Option<StoreSource>,
    /// A description of the damage that names the file.
    pub damage: Option<String>,
    /// The server's term.
    term: u64,
    /// The last index of each term in the log, including the term of its snapshot.
    term_ends: BTreeMap<Term, Index>,
}

impl Survey {
    /// The last index at which both logs have the same term. Raft takes them to be equal up to there.
    pub fn last_match(&self, other: &Self) -> Index {
        let common_end = |(term, end): (&Term, &Index)| Some(*end.min(other.term_ends.get(term)?));
        self.term_ends.iter().rev().find_map(common_end).unwrap_or_default()
    }
}

/// The files that make up a store.
#[derive(Clone, Copy, Debug, Default)]
pub struct StoreSource {
    pub last: LogPosition,
    snapshot: Option<SnapshotPoint>,
    /// The snapshot is damaged or missing, so the store lacks keys.
    pub lacks_keys: bool,
    /// The snapshot is damaged or missing, but the copy that was made when recording began is intact.
    pub uses_copy: bool,
    /// How much of the log is intact.
    log_bytes: u64,
}

/// A store with all entries of a log applied, committed or not.
#[derive(Debug)]
pub struct LoadedStore {
    pub store: Store,
    /// The number of keys loaded from the snapshot.
    pub snapshot_keys: u64,
    /// The voters after the last entry; empty if the folder does not show them.
    pub voters: NodeSet,
}

impl StoppedFolder {
    pub fn open(path: &Path) -> Result<Self> {
        check_is_server_folder(path)?;
        let lock = files::lock_for_reading(path)?;
        ensure!(
            !matches!(lock, Lock::Busy),
            "the server of {} is running. Stop it, or leave out --from to back up the running cluster",
            path.display()
        );
        let server = ServerFile::peek(path);
        let progress = ProgressFile::peek_for(path, server.as_ref());
        let cluster = find_cluster(path, server.as_ref());
        Ok(Self { path: path.to_owned(), cluster, server, progress, _lock: lock })
    }

    /// The number of its server, if the file `server` is intact.
    pub fn id(&self) -> Option<NodeId> {
        self.server.as_ref().map(|server| NodeId(server.server))
    }

    /// Whether no server has run from this folder since `restore` wrote it. A copy may have run on another machine.
    pub fn is_unused(&self) -> bool {
        is_unused(&self.path)
    }

    /// The secret of its cluster, and the number of founders.
    pub fn cluster_identity(&self) -> Option<(u64, u64)> {
        match self.server.as_ref().and_then(|server| server.cluster.as_ref()) {
            Some((secret, founders)) => Some((*secret, founders.len() as u64)),
            None => self.cluster.as_ref().map(|cluster| (cluster.secret, cluster.setup.nodes)),
        }
    }

    /// The difference for which its server has exited, if any.
    pub fn difference(&self) -> Option<Difference> {
        self.server.as_ref()?.difference
    }

    /// Returns a lower bound on the server's commit index.
    pub fn known_commit(&self) -> Index {
        Index(self.progress.own.index)
    }

    /// Returns a reason to suspect that this folder is outdated, based on its own files and on the `others`.
    pub fn stale_reason(&self, survey: &Survey, others: &[Self]) -> Option<String> {
        let Some(server) = &self.server else {
            return Some("its file `server` is missing or damaged".to_owned());
        };
        if self.is_unused() {
            return Some("no server has run from it".to_owned());
        }
        if server.refused.is_some() {
            return Some("a peer has refused it".to_owned());
        }
        if let Some(difference) = server.difference {
            return Some(format!("it has {difference}"));
        }
        let index = survey.source.map_or(0, |source| source.last.index.0);
        let restored = self.cluster.as_ref().and_then(|cluster| cluster.restored);
        if restored.is_some_and(|snapshot| snapshot.index.0 == index) {
            return Some(
                "it holds only what was restored, so its server may have run from a copy"
                    .to_owned(),
            );
        }
        let state = Watermark { term: survey.term, index };
        let has_seen_more = |other: &&Self| {
            let life = other.server.as_ref().and_then(|file| file.peers.get(&server.server));
            let watermark = other.progress.peers.get(&server.server).copied().unwrap_or_default();
            state.is_below(watermark)
                || life.is_some_and(|life| server.credentials.check(*life, watermark).is_err())
        };
        let witness = others.iter().find(has_seen_more)?;
        Some(format!("{} has seen a later state of its server", witness.path.display()))
    }

    /// Reads the log and checks its snapshot, and keeps neither in memory.
    pub fn survey(&self) -> Result<Survey> {
        let log_path = self.log_path();
        let (contents, mut damage) = self.read_intact_part()?;
        let mut source = StoreSource::default();
        let mut log = RaftLog::default();
        let mut term = 0;
        if let Some(contents) = contents {
            damage = damage.or_else(|| self.log_loss(&contents));
            source.snapshot = contents.snapshot.map(|(_, point)| point);
            source.log_bytes = contents.length;
            term = contents.hard_state.term.0;
            log = contents.log;
        }
        if let Some(point) = source.snapshot
            && let Some(problem) = snapshot_file::find_damage(&log_path, point)?
        {
            if let Ok(None) = snapshot_file::find_damage(&self.path.join(FIRST_LOG), point) {
                source.uses_copy = true;
            } else {
                damage.get_or_insert(problem);
                source.lacks_keys = true;
            }
        }
        let has_store = source.log_bytes > 0 && !source.lacks_keys;
        // The log may have lost the frame that names the latest snapshot.
        let covered = if has_store { log.last_index() } else { log.base().index };
        // A snapshot holds only committed entries, so it wins even if the log ends in a higher term.
        if let Some(point) = snapshot_file::find_later(&log_path, covered)? {
            log.compact_through(point.last);
            source.snapshot = Some(point);
            source.lacks_keys = false;
            source.uses_copy = false;
        }
        source.last = log.last();
        let is_empty = source.log_bytes == 0 && source.snapshot.is_none();
        let positions = log.iter().map(|entry| (entry.term, entry.index));
        let mut term_ends = BTreeMap::from([(log.base().term, log.base().index)]);
        term_ends.extend(positions);
        Ok(Survey { source: if is_empty { None } else { Some(source) }, damage, term, term_ends })
    }

    /// Returns the log up to its first damage, and a description of the damage.
    fn read_intact_part(&self) -> Result<(Option<WalContents>, Option<String>)> {
        let path = self.log_path();
        let result = files::length(&path).and_then(|length| match length {
            Some(length) => self.read_up_to_damage(length),
            None => Ok((None, Some(format!("{} is missing", path.display())))),
        });
        match result {
            // A bad sector is damage like any other.
            Err(error) if !files::is_forbidden(&error) => {
                let length = files::readable_length(&path);
                let (contents, _) = self.read_up_to_damage(length).unwrap_or_default();
                let cause = error.root_cause();
                Ok((
                    contents,
                    Some(format!("{} cannot be read at byte {length}: {cause}", path.display())),
                ))
            }
            result => result,
        }
    }

    /// Like [`Self::read_intact_part`] for the first `length` bytes, but it fails if they cannot be read.
    fn read_up_to_damage(&self, length: u64) -> Result<(Option<WalContents>, Option<String>)> {
        let path = self.log_path();
        match self.read_log(length) {
            Ok(Some(contents)) => Ok((Some(contents), None)),
            Ok(None) => Ok((None, Some(format!("{} is cut short", path.display())))),
            Err(error) => {
                let DamagedLog { damage, .. } = error.downcast()?;
                Ok((self.read_log(damage.at)?, Some(format!("{} is {damage}", path.display()))))
            }
        }
    }

    fn log_loss(&self, log: &WalContents) -> Option<String> {
        let unknown_server = ServerFile::default();
        let server = self.server.as_ref().unwrap_or(&unknown_server);
        let record = FoundRecord::read(&self.path, server.run, &self.progress.record);
        let evidence = Evidence { folder: &self.path, server, progress: &self.progress };
        evidence.log_loss(log, &record, self.setup().rules)
    }

    /// `on_read` gets the bytes of the snapshot that were read so far, and their total. `on_applied` gets the store at the end
    /// of the snapshot, and after each entry.
    pub fn load(
        &self,
        source: StoreSource,
        on_read: impl FnMut(u64, u64) -> Result<()>,
        mut on_applied: impl FnMut(Index, &Store),
    ) -> Result<LoadedStore> {
        let mut log = self.read_log(source.log_bytes)?.map(|log| log.log).unwrap_or_default();
        let (_, founders) = self.cluster_identity().unwrap_or_default();
        let mut voters = NodeSet::first(founders);
        let mut store = Store::default();
        let snapshot = match source.snapshot {
            Some(point) if source.lacks_keys => {
                snapshot_file::load_intact_part(&self.log_path(), point)
            }
            Some(point) if source.uses_copy => {
                Some(snapshot_file::load_with_progress(&self.path.join(FIRST_LOG), point, on_read)?)
            }
            Some(point) => {
                Some(snapshot_file::load_with_progress(&self.log_path(), point, on_read)?)
            }
            None => None,
        };
        if let Some(snapshot) = snapshot {
            if snapshot.last != log.base() {
                log.compact_through(snapshot.last);
            }
            voters = snapshot.members.voters;
            store = snapshot.store;
        } else if source.lacks_keys {
            voters = NodeSet::EMPTY;
        }
        let snapshot_keys = store.iter().len() as u64;
        let rules = self.setup().rules;
        on_applied(log.base().index, &store);
        for entry in log.iter() {
            if let Some(members) = members_of(entry.payload.as_bytes()) {
                voters = members.voters;
            }
            replay(&mut store, rules, entry);
            on_applied(entry.index, &store);
        }
        Ok(LoadedStore { store, snapshot_keys, voters })
    }

    fn read_log(&self, length: u64) -> Result<Option<WalContents>> {
        if length == 0 {
            return Ok(None);
        }
        log_reader::read(&self.log_path(), length, &self.setup())
    }

    fn log_path(&self) -> PathBuf {
        self.path.join("log")
    }

    pub fn setup(&self) -> Setup {
        self.cluster.as_ref().map(|cluster| cluster.setup.clone()).unwrap_or_default()
    }
}

fn is_unused(folder: &Path) -> bool {
    // The file `server` could be an old copy, so also check for `progress`, which every start creates.
    ServerFile::peek(folder).is_some_and(|server| server.is_unused())
        && !folder.join("progress").exists()
}

fn check_is_server_folder(path: &Path) -> Result<()> {
    let name = path.display();
    ensure!(files::length(path)?.is_some(), "the folder {name} does not exist");
    ensure!(path.is_dir(), "{name} is a file: --from needs a server's folder, such as granary/s1");
    let is_log = |name: &str| name == "log" || name.starts_with("log.snapshot-");
    if !files::find_all(path, is_log)?.is_empty() || path.join("server").is_file() {
        return Ok(());
    }
    let mut folders: Vec<_> =
        folder::local_servers(path).map(|id| path.join(id.to_string())).collect();
    ensure!(!folders.is_empty(), "{name} is not a server's folder: it has no log");
    folders.retain(|folder| !is_unused(folder));
    ensure!(!folders.is_empty(), never_ran_message(path));
    let options: Vec<_> =
        folders.iter().map(|folder| format!("--from {}", folder.display())).collect();
    bail!("{name} is a cluster's folder. Name its servers: {}", options.join(" "))
}

/// Reads the file `cluster` beside a folder. If that is unreadable or has the wrong secret, returns the copy in the
/// server's input record.
fn find_cluster(folder: &Path, server: Option<&ServerFile>) -> Option<ClusterSpec> {
    let record = RecordReader::open(folder.join("record")).ok().flatten();
    let recorded = record.and_then(|record| ClusterSpec::read(&record.first.cluster).ok());
    let pinned_secret =
        server.and_then(|server| server.cluster.as_ref()).map(|(secret, _)| *secret);
    let secret = pinned_secret.or(recorded.as_ref().map(|cluster| cluster.secret));
    let beside = cluster_file::read(&folder.join("..")).ok().flatten();
    beside.filter(|cluster| secret.is_none_or(|secret| secret == cluster.secret)).or(recorded)
}
