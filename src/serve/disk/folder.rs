//! A server's folder: its lock, the file `server` with its identity, and the file `progress`.
//!
//! The folder is checked at every start, so that a copy, an old log or an edited list of members is refused before the
//! server votes. [`crate::serve::identity`] has the checks between peers.

use super::files::{self, cannot};
use super::record_reader::RecordReader;
use super::recorder::Checkpoint;
use crate::follow::cluster_file::ClusterSpec;
use crate::ids::{Index, NODES_MAX, NodeId};
use crate::log::codec::{Writer, frame_at};
use crate::log::wal::NEW_FILE_BYTES;
use crate::node::RaftNode;
use crate::serve::A_DISK_DIED;
use crate::serve::identity::{
    Amnesia, Credentials, KnownLife, LINEAGE_MAX, Watermark, contradiction,
};
use crate::transport::Envelope;
use anyhow::{Context, Result, bail, ensure};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

/// The file `server`. It is replaced as a whole, and is durable before any peer hears of it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct ServerFile {
    server: u64,
    /// The cluster's word and first members when the folder was created; `None` in a file of the first version.
    cluster: Option<(u64, Vec<String>)>,
    /// Where it listens, unless it is a founder.
    #[serde(default)]
    address: Option<String>,
    credentials: Credentials,
    /// The number of the run that it records.
    #[serde(default)]
    run: u64,
    #[serde(default)]
    is_removed: bool,
    /// The folder was made by the first release with server processes, so its peers may still run that.
    #[serde(default)]
    is_upgraded: bool,
    /// Set while the server runs, and so after a crash.
    running: Option<FolderFingerprint>,
    /// Why a peer has refused this folder.
    refused: Option<Amnesia>,
    peers: BTreeMap<u64, KnownLife>,
}

/// The files as the file system knows them. A copy has the same bytes, but a different fingerprint.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct FolderFingerprint {
    /// The log's inode and time of creation: inodes alone are reused.
    log: (u64, u64),
    /// The same for the file that is about to replace it, or has.
    next_log: Option<(u64, u64)>,
    /// When the lock's inode last changed. No server writes to it, but a copy over the existing files does.
    lock: (i64, i64),
}

/// The file `progress`. It only has facts that are durable elsewhere, so it need not be synced: an old one proves less.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
struct ProgressFile {
    folder: u64,
    /// The server's durable term, and the last committed entry on its disk.
    own: Watermark,
    peers: BTreeMap<u64, Watermark>,
    #[serde(default)]
    record: Checkpoint,
}

#[derive(Debug)]
pub struct Folder {
    pub path: PathBuf,
    file: ServerFile,
    progress: ProgressFile,
    saved_progress: ProgressFile,
    progress_file: File,
    /// With a rule of Raft switched off, a disk may lack what its server has promised.
    has_all_rules: bool,
    _lock: File,
}

impl Folder {
    /// Locks and checks the folder of a server, or creates it. `moved`: its owner vouches for it.
    pub fn open(top: &Path, id: NodeId, cluster: &ClusterSpec, moved: bool) -> Result<Self> {
        let path = top.join(id.to_string());
        files::create_directory(&path)?;
        let had_lock = path.join("lock").exists();
        let Some(lock) = files::lock(&path.join("lock"))? else {
            bail!("{id} is already running: another process has locked {}", path.display());
        };
        let mut file = read_server_file(&path, id)?;
        let shown = path.display();
        ensure!(file.server == id.0, "{shown} is the folder of s{}, not of {id}", file.server);
        if let Some(amnesia) = file.refused {
            bail!("{id} {amnesia}, as its peers have found: {A_DISK_DIED}");
        }
        ensure!(
            !file.is_removed,
            "{id} was removed from the cluster, and cannot come back: {A_DISK_DIED}"
        );
        pin_cluster(&mut file, cluster, &path, moved)?;
        if let Some(before) = file.running.as_ref().filter(|_| !moved) {
            let now = FolderFingerprint::of(&path)?;
            ensure!(
                (now.log == before.log || Some(now.log) == before.next_log)
                    && (now.lock == before.lock || !had_lock),
                "{shown} is a copy of a server that was running or had crashed, so it may lack what {id} promised later. \
                 If you moved it after a crash, and the original has not run since, start once with --moved. \
                 Otherwise, {A_DISK_DIED}"
            );
        }
        let progress =
            files::read(&path.join("progress"))?.and_then(|bytes| ProgressFile::read(&bytes));
        let folder = file.credentials.folder;
        let progress = progress.filter(|progress| progress.folder == folder).unwrap_or_default();
        // Copies of several folders need not be from the same moment.
        let known = if moved { ProgressFile::default() } else { progress.clone() };
        Ok(Self {
            progress: ProgressFile { folder, record: progress.record, ..known },
            saved_progress: ProgressFile::default(),
            progress_file: files::open(&path.join("progress"))?,
            has_all_rules: cluster.setup.rules.all_hold(),
            path,
            file,
            _lock: lock,
        })
    }

    pub fn id(&self) -> NodeId {
        NodeId(self.file.server)
    }

    pub fn credentials(&self) -> &Credentials {
        &self.file.credentials
    }

    pub fn run(&self) -> u64 {
        self.file.run
    }

    /// The next life records this run.
    pub fn set_run(&mut self, run: u64) {
        self.file.run = run;
    }

    /// Notes where a server listens that the file `cluster` does not name.
    pub fn set_address(&mut self, address: &str) {
        self.file.address = Some(address.to_owned());
    }

    pub fn checkpoint(&self) -> &Checkpoint {
        &self.progress.record
    }

    /// Begins the next life, with the term and the last index that were read from the log.
    pub fn begin_life(&mut self, found: Watermark) -> Result<()> {
        let had = self.progress.own;
        ensure!(
            !(found.is_below(had) && self.has_all_rules),
            "{} is older than the rest of its folder: it ends at #{} in term {}, but {} had #{} in term {}; {A_DISK_DIED}",
            self.path.join("log").display(),
            found.index,
            found.term,
            self.id(),
            had.index,
            had.term
        );
        let me = &mut self.file.credentials;
        me.life = me.life.saturating_add(1);
        me.lineage.insert(0, files::random());
        me.lineage.truncate(LINEAGE_MAX);
        me.began_with = Some(found);
        self.file.running = Some(FolderFingerprint::of(&self.path)?);
        self.write_progress();
        self.save()
    }

    /// This file is about to replace the log.
    pub fn expect_log(&mut self, next: &Path) -> Result<()> {
        let next_log = Some(identify(next)?);
        self.file.running =
            Some(FolderFingerprint { next_log, ..FolderFingerprint::of(&self.path)? });
        self.save()
    }

    /// Notes a clean stop. From now on the folder may be moved.
    pub fn close(&mut self, is_removed: bool) -> Result<()> {
        (self.file.running, self.file.is_removed) = (None, is_removed);
        self.save()
    }

    /// Whether a peer may still speak the first version of the handshake, which proves less.
    pub fn may_be_legacy(&self, peer: NodeId) -> bool {
        let is_founder =
            self.file.cluster.as_ref().is_some_and(|(_, founders)| peer.slot() < founders.len());
        let has_not_signed = self.file.peers.get(&peer.0).is_none_or(|known| known.is_legacy);
        self.file.is_upgraded && is_founder && has_not_signed
    }

    /// Checks a peer. Its new life is durable here before this returns.
    pub fn meet(&mut self, peer: NodeId, shown: &Credentials) -> Result<Result<(), Amnesia>> {
        let seen = self.progress.peers.get(&peer.0).filter(|_| self.has_all_rules);
        let seen = seen.copied().unwrap_or_default();
        if let Some(known) = self.file.peers.get(&peer.0) {
            let verdict = shown.check(*known, seen);
            if verdict.is_err() || *known == shown.as_known() {
                return Ok(verdict);
            }
        }
        self.file.peers.insert(peer.0, shown.as_known());
        self.save().map(Ok)
    }

    /// Notes that a peer has refused this folder. That is final, even if the peer is down at the next start.
    pub fn refuse(&mut self, by: NodeId, amnesia: Amnesia) -> String {
        self.file.refused = Some(amnesia);
        // If this cannot be saved, the peer will say it again.
        let _ = self.save();
        format!("{by} has found that {} {amnesia}: {A_DISK_DIED}", self.id())
    }

    /// Looks at a message before the node gets it. An error: it contradicts a committed entry.
    pub fn witness(&mut self, envelope: &Envelope, node: &RaftNode) -> Result<()> {
        let commit = node.commit_index().max(Index(self.progress.own.index));
        if let Some(index) = contradiction(node, commit, envelope) {
            self.note_progress(node, &self.progress.record.clone());
            bail!(
                "{}, leader of term {}, contradicts #{index}, which is committed: the cluster has lost acknowledged \
                 writes, probably to a restored folder. {} still has them; see \"Copied and moved folders\" in \
                 `granary-tui help servers`",
                envelope.from,
                envelope.term,
                self.path.display()
            );
        }
        let proved = Watermark::proved_by(envelope, commit);
        self.progress.peers.entry(envelope.from.0).or_default().raise(proved);
        Ok(())
    }

    /// Updates the file `progress`, if anything has changed.
    pub fn note_progress(&mut self, node: &RaftNode, record: &Checkpoint) {
        self.progress.record.clone_from(record);
        let index = node.commit_index().min(node.durable_index()).0;
        self.progress.own.raise(Watermark { term: node.durable_hard_state().term.0, index });
        if self.progress != self.saved_progress {
            self.write_progress();
        }
    }

    fn write_progress(&mut self) {
        let (mut frame, json) = (Vec::new(), serde_json::to_vec(&self.progress));
        Writer::new(&mut frame).frame(|out| out.bytes(&json.unwrap_or_default()));
        if self.progress_file.write_all_at(&frame, 0).is_ok() {
            self.saved_progress = self.progress.clone();
        }
    }

    fn save(&self) -> Result<()> {
        let json = serde_json::to_string(&self.file)? + "\n";
        files::replace(&self.path.join("server"), json.as_bytes())
    }
}

impl ProgressFile {
    fn read(bytes: &[u8]) -> Option<Self> {
        serde_json::from_slice(frame_at(bytes, 0, 1)?).ok()
    }
}

impl FolderFingerprint {
    fn of(folder: &Path) -> Result<Self> {
        let lock = folder.join("lock");
        let lock = fs::metadata(&lock).with_context(cannot("read", &lock))?;
        let (log, lock) = (identify(&folder.join("log"))?, (lock.ctime(), lock.ctime_nsec()));
        Ok(Self { log, next_log: None, lock })
    }
}

fn identify(path: &Path) -> Result<(u64, u64)> {
    let file = fs::metadata(path).with_context(cannot("read", path))?;
    let born = file.created().ok().and_then(|born| born.duration_since(UNIX_EPOCH).ok());
    Ok((file.ino(), born.and_then(|born| u64::try_from(born.as_nanos()).ok()).unwrap_or_default()))
}

/// The servers that have a folder beside the file `cluster`.
pub fn local_servers(top: &Path) -> impl Iterator<Item = NodeId> {
    (1..=NODES_MAX).map(NodeId).filter(|id| top.join(id.to_string()).is_dir())
}

/// The address of a server that was added, if it has run in this folder.
pub fn noted_address(top: &Path, id: NodeId) -> Option<String> {
    let bytes = fs::read(top.join(id.to_string()).join("server")).ok()?;
    serde_json::from_slice::<ServerFile>(&bytes).ok()?.address
}

/// Reads the file `server`; a new folder gets a new identity.
fn read_server_file(folder: &Path, id: NodeId) -> Result<ServerFile> {
    let (path, shown) = (folder.join("server"), folder.display());
    let log_bytes = fs::metadata(folder.join("log")).map_or(0, |log| log.len());
    let Some(bytes) = files::read(&path)? else {
        ensure!(
            log_bytes <= NEW_FILE_BYTES,
            "{shown} has a log, but its file `server` is gone: {A_DISK_DIED}"
        );
        let credentials = Credentials { folder: files::random(), ..Credentials::default() };
        return Ok(ServerFile { server: id.0, credentials, ..ServerFile::default() });
    };
    ensure!(
        log_bytes >= NEW_FILE_BYTES,
        "{shown} has lost its log, and with it the votes of {id}: {A_DISK_DIED}"
    );
    let file = if bytes.starts_with(b"{") {
        serde_json::from_slice(&bytes).ok()
    } else {
        str::from_utf8(&bytes)
            .ok()
            .and_then(read_first_version)
            .map(|file| ServerFile { is_upgraded: true, ..file })
    };
    file.with_context(|| format!("{} is damaged: {A_DISK_DIED}", path.display()))
}

/// One line for the server itself, then one for each peer: name, folder, life and draw.
fn read_first_version(text: &str) -> Option<ServerFile> {
    let mut lines = text.lines().map(|line| {
        let [server, folder, life, draw] = line.split(' ').collect::<Vec<_>>()[..] else {
            return None;
        };
        let hex = |word| u64::from_str_radix(word, 16).ok();
        let (folder, life, draw) = (hex(folder)?, life.parse().ok()?, hex(draw)?);
        let server = server.strip_prefix('s')?.parse().ok()?;
        Some((server, KnownLife { folder, life, draw, is_legacy: true }))
    });
    let (server, KnownLife { folder, life, draw, .. }) = lines.next()??;
    let credentials = Credentials { folder, life, lineage: vec![draw], began_with: None };
    let peers = lines.collect::<Option<_>>()?;
    Some(ServerFile { server, credentials, peers, ..ServerFile::default() })
}

/// Checks that the file `cluster` still names the members that this folder began with, and notes them.
fn pin_cluster(
    file: &mut ServerFile,
    cluster: &ClusterSpec,
    folder: &Path,
    moved: bool,
) -> Result<()> {
    let addresses: Vec<_> = cluster.addresses.iter().map(ToString::to_string).collect();
    let (path, id) = (folder.with_file_name("cluster"), NodeId(file.server));
    let (shown, now) = (path.display(), addresses.len());
    // A file of the first version names no members, but its record does, and so do the peers that it has met.
    let first = file.cluster.clone().or_else(|| {
        let record = RecordReader::open(folder.join("record")).ok()??;
        let recorded = ClusterSpec::read(&record.first.cluster).ok()?;
        let mut addresses = addresses.clone();
        addresses.resize(recorded.addresses.len(), String::new());
        Some((recorded.word, addresses))
    });
    let met = file.peers.keys().max().filter(|_| file.cluster.is_none());
    if let Some(met) = met.filter(|met| **met > cluster.setup.nodes) {
        bail!("the members in {shown} were edited: {id} has met s{met}, which is not listed");
    }
    if let Some((word, first)) = first {
        ensure!(
            word == cluster.word,
            "{shown} belongs to a different cluster from {}",
            folder.display()
        );
        ensure!(
            first.len() == now,
            "the members in {shown} were edited: the cluster began with {}, not with {now}. Put the file back, and \
             use `granary-tui members`",
            first.len()
        );
        ensure!(
            first == addresses || moved,
            "the members in {shown} were edited: their addresses were {}. Put them back, or, if the whole cluster has \
             moved, start each server once with --moved",
            first.join(",")
        );
    }
    file.cluster = Some((cluster.word, addresses));
    Ok(())
}
