//! A server's folder: its lock, the file `server` with its identity, and the file `progress`.
//!
//! The folder is checked at every start, so that a copy, an old log or an edited list of members is refused before the
//! server votes. [`super::identity`] has the checks between peers.

use super::files::{self, cannot};
use super::identity::{Amnesia, Credentials, KnownLife, LINEAGE_MAX, Watermark, contradiction};
use anyhow::{Context, Result, bail, ensure};
use granary::follow::ClusterFile;
use granary::ids::{Index, NodeId};
use granary::log::codec::{Writer, frame_at};
use granary::log::wal::NEW_FILE_BYTES;
use granary::node::RaftNode;
use granary::transport::Envelope;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

/// Where a refused folder sends its owner.
const ADVICE: &str = "`granary-tui help servers` says what to do";

/// The file `server`. It is replaced as a whole, and is durable before any peer hears of it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct ServerFile {
    server: u64,
    /// The cluster's word and first members when the folder was created; `None` in a file of the first version.
    cluster: Option<(u64, Vec<String>)>,
    credentials: Credentials,
    /// Set while the server runs, and so after a crash.
    running: Option<Fingerprint>,
    /// A peer has found this folder out.
    refused: Option<Amnesia>,
    peers: BTreeMap<u64, KnownLife>,
}

/// The files as the file system knows them. A copy has the same bytes, but another fingerprint.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct Fingerprint {
    /// The log's inode and time of creation: inodes alone are reused.
    log: (u64, u64),
    /// When the lock's inode last changed. No server writes to it, but a copy over the existing files does.
    lock: (i64, i64),
}

/// The file `progress`. It only has facts that are durable elsewhere, so it need not be synced: an old one proves less.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
struct Progress {
    folder: u64,
    /// The server's durable term, and the last committed entry on its disk.
    own: Watermark,
    peers: BTreeMap<u64, Watermark>,
}

#[derive(Debug)]
pub struct Folder {
    pub path: PathBuf,
    file: ServerFile,
    progress: Progress,
    saved_progress: Progress,
    progress_file: File,
    /// With a rule of Raft switched off, a disk may lack what its server has promised.
    has_all_rules: bool,
    _lock: File,
}

impl Folder {
    /// Locks and checks the folder of a server, or creates it. `moved`: its owner vouches for it.
    pub fn open(top: &Path, id: NodeId, cluster: &ClusterFile, moved: bool) -> Result<Self> {
        let path = top.join(id.to_string());
        files::create_directory(&path)?;
        let had_lock = path.join("lock").exists();
        let Some(lock) = files::lock(&path.join("lock"))? else {
            bail!("another process has {}", path.display());
        };
        let mut file = read_server_file(&path, id)?;
        let shown = path.display();
        ensure!(file.server == id.0, "{shown} is the folder of s{}, not of {id}", file.server);
        if let Some(amnesia) = file.refused {
            bail!("{id} {amnesia}, as its peers have found: {ADVICE}");
        }
        pin_cluster(&mut file, cluster, &path, moved)?;
        if let Some(before) = file.running.as_ref().filter(|_| !moved) {
            let now = Fingerprint::of(&path)?;
            ensure!(
                now.log == before.log && (now.lock == before.lock || !had_lock),
                "{shown} is a copy of a server that was running or had crashed, so it may lack what {id} promised later. \
                 If you moved it after a crash, and the original has not run since, start once with --moved. \
                 Otherwise {ADVICE}"
            );
        }
        let progress = files::read(&path.join("progress"))?.filter(|_| !moved);
        let progress = progress.and_then(|bytes| Progress::read(&bytes));
        let folder = file.credentials.folder;
        let progress = progress.filter(|progress| progress.folder == folder);
        Ok(Self {
            progress: progress.unwrap_or(Progress { folder, ..Progress::default() }),
            saved_progress: Progress::default(),
            progress_file: files::open(&path.join("progress"))?,
            has_all_rules: cluster.setup.rules.off().next().is_none(),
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

    /// Begins the next life, with the term and the last index that the log gave back.
    pub fn begin_life(&mut self, found: Watermark) -> Result<()> {
        let had = self.progress.own;
        ensure!(
            !(found.is_below(had) && self.has_all_rules),
            "{} is older than the rest of its folder: it ends at #{} in term {}, but {} had #{} in term {}. {ADVICE}",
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
        self.file.running = Some(Fingerprint::of(&self.path)?);
        self.write_progress();
        self.save()
    }

    /// Notes a clean stop. From now on the folder may be moved.
    pub fn close(&mut self, node: &RaftNode) -> Result<()> {
        self.note_progress(node);
        self.file.running = None;
        self.save()
    }

    /// Whether a peer may still speak the first version of the handshake, which proves less.
    pub fn may_be_legacy(&self, peer: NodeId) -> bool {
        self.file.peers.get(&peer.0).is_none_or(|known| known.is_legacy)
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

    /// A peer has found this folder out. That is final, also if the peer is down at the next start.
    pub fn refuse(&mut self, by: NodeId, amnesia: Amnesia) -> anyhow::Error {
        self.file.refused = Some(amnesia);
        // If this cannot be saved, the peer will say it again.
        let _ = self.save();
        anyhow::anyhow!("{by} has found that {} {amnesia}: {ADVICE}", self.id())
    }

    /// Looks at a message before the node gets it. An error: it contradicts a committed entry.
    pub fn witness(&mut self, envelope: &Envelope, node: &RaftNode) -> Result<()> {
        let commit = node.commit_index().max(Index(self.progress.own.index));
        if let Some(index) = contradiction(node, commit, envelope) {
            self.note_progress(node);
            bail!(
                "{}, leader of term {}, contradicts #{index}, which is committed: the cluster has lost acknowledged \
                 writes, probably to a restored folder. {} still has them. {ADVICE}",
                envelope.from,
                envelope.term,
                self.path.display()
            );
        }
        let proved = Watermark::proved_by(envelope, commit);
        self.progress.peers.entry(envelope.from.0).or_default().raise(proved);
        Ok(())
    }

    /// Updates the file `progress`, if there is any.
    pub fn note_progress(&mut self, node: &RaftNode) {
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

impl Progress {
    fn read(bytes: &[u8]) -> Option<Self> {
        serde_json::from_slice(frame_at(bytes, 0, 1)?).ok()
    }
}

impl Fingerprint {
    fn of(folder: &Path) -> Result<Self> {
        let look = |name| {
            let path = folder.join(name);
            fs::metadata(&path).with_context(cannot("read", &path))
        };
        let (log, lock) = (look("log")?, look("lock")?);
        let born = log.created().ok().and_then(|born| born.duration_since(UNIX_EPOCH).ok());
        let born = born.and_then(|born| u64::try_from(born.as_nanos()).ok()).unwrap_or_default();
        Ok(Self { log: (log.ino(), born), lock: (lock.ctime(), lock.ctime_nsec()) })
    }
}

/// Reads the file `server`; a new folder gets a new identity.
fn read_server_file(folder: &Path, id: NodeId) -> Result<ServerFile> {
    let (path, shown) = (folder.join("server"), folder.display());
    let log_bytes = fs::metadata(folder.join("log")).map_or(0, |log| log.len());
    let Some(bytes) = files::read(&path)? else {
        ensure!(
            log_bytes <= NEW_FILE_BYTES,
            "{shown} has a log, but its file `server` is gone: {ADVICE}"
        );
        let credentials = Credentials { folder: files::random(), ..Credentials::default() };
        return Ok(ServerFile { server: id.0, credentials, ..ServerFile::default() });
    };
    ensure!(
        log_bytes >= NEW_FILE_BYTES,
        "{shown} has lost its log, and with it the votes of {id}: {ADVICE}"
    );
    let file = if bytes.starts_with(b"{") {
        serde_json::from_slice(&bytes).ok()
    } else {
        str::from_utf8(&bytes).ok().and_then(read_first_version)
    };
    file.with_context(|| format!("{} is damaged: {ADVICE}", path.display()))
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
    cluster: &ClusterFile,
    folder: &Path,
    moved: bool,
) -> Result<()> {
    let addresses: Vec<_> = cluster.addresses.iter().map(ToString::to_string).collect();
    let (path, id) = (folder.with_file_name("cluster"), NodeId(file.server));
    let (shown, now) = (path.display(), addresses.len());
    // A file of the first version names no members, but its record does, and so do the peers that it has met.
    let first = file.cluster.clone().or_else(|| {
        let recorded = super::recorder::first_cluster(folder)?;
        let mut addresses = addresses.clone();
        addresses.resize(recorded.addresses.len(), String::new());
        Some((recorded.word, addresses))
    });
    let met = file.peers.keys().max().filter(|_| file.cluster.is_none());
    if let Some(met) = met.filter(|met| **met > cluster.setup.nodes) {
        bail!("the members in {shown} were edited: {id} has met s{met}, which is not listed");
    }
    if let Some((word, first)) = first {
        ensure!(word == cluster.word, "{shown} is from another cluster than {}", folder.display());
        ensure!(
            first.len() == now,
            "the members in {shown} were edited: the cluster began with {}, not with {now}. Put the file back",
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
