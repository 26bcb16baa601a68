//! Reads and checks a server's whole folder at startup, without writing to it.
//!
//! [`Folder::open`](super::folder::Folder::open), which writes, needs the [`Inspection`] of a folder that has passed.
//! So a rejected folder is unchanged, and the operator can fix it by putting the right file back.
//! [`crate::serve::identity`] has the checks between peers.
//!
//! The files are `log` (Raft's durable state), `server` (its identity), `progress` (how far it and its peers had got),
//! `record` (what it did, for replay) and `lock`. A *life* is one process of the server, from its start to its end.

use super::evidence::{Evidence, WrongFile};
use super::files::{self, Lock};
use super::found_record::FoundRecord;
use super::known_members::KnownMembers;
use super::log_reader::{self, LogEnd};
use super::progress_file::ProgressFile;
use super::record_reader::RecordReader;
use super::server_file::ServerFile;
use super::snapshot_file;
use crate::raft::ids::{Index, NodeId, NodeSet};
use crate::raft::log::wal::{NEW_FILE_BYTES, WalContents};
use crate::raft::storage::Recovered;
use crate::serve::advice::{
    NEW_CLUSTER, REPLACE_SERVER, RESTORE_AGAIN, SEE_BACKUP, different_store_message,
    removed_message,
};
use crate::session::saved::saving::shell_word;
use crate::sim::follow::cluster_file::ClusterSpec;
use anyhow::{Error, Result, anyhow, bail, ensure};
use std::path::{Path, PathBuf};

/// The contents of a folder that has passed all checks.
#[derive(Debug)]
pub struct Inspection {
    pub(super) path: PathBuf,
    pub(super) lock: Lock,
    pub(super) server: ServerFile,
    /// The part of the file `progress` that the next life can rely on.
    pub(super) progress: ProgressFile,
    /// `None` in a new folder.
    pub(super) log: Option<FoundLog>,
    pub(super) recovered: Recovered,
    pub(super) record: FoundRecord,
    /// The loss of data that `--moved` has accepted.
    pub(super) accepted_loss: Option<String>,
    /// Messages about damage that does not prevent a start.
    pub(super) warnings: Vec<String>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct FoundLog {
    pub end: LogEnd,
    /// The length of the torn write after `end`.
    pub torn_bytes: u64,
    /// A save mark in the log proves that everything before this offset was synced.
    pub known_synced_bytes: u64,
}

impl Inspection {
    /// Locks, reads and checks a folder, which need not exist. With `moved` (the option `--moved`), the operator
    /// vouches that the files belong together and are current.
    pub fn of(data_dir: &Path, id: NodeId, cluster: &ClusterSpec, moved: bool) -> Result<Self> {
        let path = data_dir.join(id.to_string());
        Self::read(path.clone(), id, cluster, moved).map_err(|error| match error.downcast() {
            Ok(WrongFile(_)) if is_unfinished_restore(&path, cluster) => anyhow!(
                "{} is incomplete: it lacks the file `server`. {RESTORE_AGAIN}",
                path.display()
            ),
            Ok(WrongFile(problem)) => anyhow!(
                "{problem}. Nothing was changed. Put the current file back; if there is none, {}",
                recovery_advice(&path, id, cluster)
            ),
            Err(error) => error,
        })
    }

    fn read(path: PathBuf, id: NodeId, cluster: &ClusterSpec, moved: bool) -> Result<Self> {
        let lock = files::lock(&path)?;
        if let Lock::Busy = lock {
            return Err(already_running_error(id, &path));
        }
        check_only_founder_has_folder(&path, id, cluster)?;
        let mut server = read_server_file(&path, id, moved)?;
        let old_addresses = pin_cluster(&mut server, cluster, &path)?;
        let contents = read_log(&path, &server, cluster)?;
        let mut warnings = Vec::new();
        let mut progress = read_progress(&path, &server, &mut warnings)?;
        let record = FoundRecord::read(&path, server.run, &progress.record);
        if let Some(contents) = &contents {
            let evidence = Evidence { folder: &path, server: &server, progress: &progress };
            if !moved {
                evidence.check_is_original(&lock)?;
                evidence.check_server_file(contents)?;
                evidence.check_run()?;
            }
            if let Some(loss) = evidence.check_log(contents, &record, cluster.setup.rules)?
                && !moved
            {
                bail!(WrongFile(loss));
            }
        }
        if moved {
            // Forget how far this server and its peers had got: their folders may have been copied at different moments.
            let ProgressFile { folder, record, .. } = progress;
            progress = ProgressFile { folder, record, ..ProgressFile::default() };
        }
        check_has_first_snapshot(&path, id, cluster, contents.as_ref())?;
        let log = contents.as_ref().map(|log| FoundLog {
            end: LogEnd::of(log),
            torn_bytes: log.torn_bytes,
            known_synced_bytes: log.proven,
        });
        let recovered = match contents {
            Some(contents) => {
                log_reader::with_snapshot(&path.join("log"), contents).map_err(to_wrong_file)?
            }
            None => Recovered::default(),
        };
        if let Some(old_addresses) = old_addresses {
            warnings.extend(check_move(&path, &old_addresses, cluster, &recovered, moved)?);
        }
        let accepted_loss = if moved { find_data_damage(&path, id, cluster)? } else { None };
        server.awaits_founders |= server.is_unused() && is_new_founder(id, cluster, &recovered);
        Ok(Self { path, lock, server, progress, log, recovered, record, accepted_loss, warnings })
    }

    pub fn server_file(&self) -> &ServerFile {
        &self.server
    }

    pub fn recovered(&self) -> &Recovered {
        &self.recovered
    }

    /// Whether the server has never started from this folder.
    pub fn is_new(&self) -> bool {
        self.server.is_unused()
    }
}

/// Describes why a start would reject the log or the snapshot of a member, if it would. The other files serve only as
/// evidence, so they may be missing or damaged.
pub(super) fn find_data_damage(
    folder: &Path,
    id: NodeId,
    cluster: &ClusterSpec,
) -> Result<Option<String>> {
    let server = ServerFile::peek(folder);
    let progress = ProgressFile::peek_for(folder, server.as_ref());
    let server = server.unwrap_or_else(|| ServerFile::new(id));
    if server.is_removed {
        return Ok(None);
    }
    let find_damage = || {
        let Some(log) = read_log(folder, &server, cluster)? else { return Ok(None) };
        let record = FoundRecord::read(folder, server.run, &progress.record);
        let evidence = Evidence { folder, server: &server, progress: &progress };
        match (evidence.check_log(&log, &record, cluster.setup.rules)?, log.snapshot) {
            (None, Some((_, point))) => snapshot_file::find_damage(&folder.join("log"), point),
            (loss, _) => Ok(loss),
        }
    };
    find_damage().or_else(|error| error.downcast().map(|WrongFile(damage)| Some(damage)))
}

/// Whether a server is one of several founders, and its disk shows no sign of having taken part in Raft.
fn is_new_founder(id: NodeId, cluster: &ClusterSpec, disk: &Recovered) -> bool {
    let founders = cluster.setup.nodes;
    let first_index = cluster.restored.map_or(Index::ZERO, |snapshot| snapshot.index);
    let has_taken_part = disk.hard_state.vote.is_some() || disk.log.last_index() > first_index;
    founders > 1 && id.0 <= founders && !has_taken_part
}

pub(super) fn already_running_error(id: NodeId, folder: &Path) -> Error {
    anyhow!("{id} is already running: another process has locked {}", folder.display())
}

/// Whether `restore` was interrupted here. It writes `server` last, and only a running server creates `progress` and
/// `record`.
fn is_unfinished_restore(folder: &Path, cluster: &ClusterSpec) -> bool {
    let has_file = |name: &&str| folder.join(name).exists();
    cluster.restored.is_some() && !["server", "progress", "record"].iter().any(has_file)
}

/// Returns the advice for an operator who has no good copy of a wrong file.
fn recovery_advice(folder: &Path, id: NodeId, cluster: &ClusterSpec) -> String {
    let has_met_peers = ServerFile::peek(folder).is_some_and(|server| !server.peers.is_empty());
    if has_met_peers || cluster.setup.nodes > 1 || id != NodeId(1) {
        return REPLACE_SERVER.to_owned();
    }
    format!(
        "save what is left with `granary-tui backup --from {} FILE`, and restore that: {SEE_BACKUP}",
        shell_word(&folder.to_string_lossy())
    )
}

/// Turns a read error into a [`WrongFile`], unless it is a permission error.
fn to_wrong_file(error: Error) -> Error {
    if files::is_forbidden(&error) { error } else { WrongFile(format!("{error:#}")).into() }
}

/// Fails if the only founder has an empty folder. It would be a majority by itself, so no peer could stop it from
/// acknowledging writes.
fn check_only_founder_has_folder(folder: &Path, id: NodeId, cluster: &ClusterSpec) -> Result<()> {
    let is_only_founder = cluster.setup.nodes == 1 && id == NodeId(1) && cluster.restored.is_none();
    ensure!(
        !is_only_founder
            || files::length(&folder.join("server"))?.is_some()
            || has_been_used(folder)?,
        "{id} has lost its folder: {} is missing or empty, but the file `cluster` beside it shows that {id} founded a cluster. \
         Nothing was changed. Put the folder back, or mount its disk. If it is lost and the cluster has other servers, \
         {REPLACE_SERVER}. If it has none, restore a backup, or start an empty cluster with a new --data",
        folder.display()
    );
    Ok(())
}

/// Reads the file `server`; a new folder gets a new identity.
fn read_server_file(folder: &Path, id: NodeId, moved: bool) -> Result<ServerFile> {
    let path = folder.join("server");
    let folder_name = folder.display();
    let Some(bytes) = files::read(&path)? else {
        if has_been_used(folder)? && !moved {
            bail!(WrongFile(format!("{folder_name} has been used, but its file `server` is gone")));
        }
        return Ok(ServerFile::new(id));
    };
    let Some(file) = ServerFile::decode(&bytes) else {
        bail!(WrongFile(format!("{} is damaged", path.display())));
    };
    if file.server != id.0 {
        bail!(WrongFile(format!("{} belongs to s{}, not to {id}", path.display(), file.server)));
    }
    ensure!(!file.is_removed, removed_message(id));
    if let Some(difference) = file.difference {
        bail!(different_store_message(id, folder, difference));
    }
    Ok(file)
}

/// Whether a server has run from this folder. An empty log does not count: a first start may have ended before it
/// wrote `server`.
pub fn has_been_used(folder: &Path) -> Result<bool> {
    if !folder.exists() {
        return Ok(false);
    }
    let shows_use = |name: &str| name == "record" || name.starts_with("log.snapshot-");
    let log_bytes = files::length(&folder.join("log"))?.unwrap_or(0);
    Ok(log_bytes > NEW_FILE_BYTES || !files::find_all(folder, shows_use)?.is_empty())
}

/// Reads the log. Returns `None` if the folder is new and has no log yet.
fn read_log(
    folder: &Path,
    server: &ServerFile,
    cluster: &ClusterSpec,
) -> Result<Option<WalContents>> {
    let path = folder.join("log");
    let contents = match files::length(&path)? {
        Some(length) => log_reader::read(&path, length, &cluster.setup).map_err(to_wrong_file)?,
        None => None,
    };
    if contents.is_none() && (server.credentials.life > 0 || has_been_used(folder)?) {
        let folder_name = folder.display();
        bail!(WrongFile(format!(
            "{folder_name} has lost its log, and with it the votes of s{}",
            server.server
        )));
    }
    Ok(contents)
}

fn read_progress(
    folder: &Path,
    server: &ServerFile,
    warnings: &mut Vec<String>,
) -> Result<ProgressFile> {
    let path = folder.join("progress");
    let bytes = files::read(&path)?.unwrap_or_default();
    let progress = ProgressFile::decode(&bytes);
    if progress.is_none() && !bytes.is_empty() {
        warnings.push(format!(
            "{} was damaged and will be rewritten. No write is lost, but s{} has forgotten its peers' progress",
            path.display(),
            server.server
        ));
    }
    let folder_id = server.credentials.folder;
    let own_progress = progress.filter(|progress| progress.folder == folder_id);
    Ok(own_progress.unwrap_or(ProgressFile { folder: folder_id, ..ProgressFile::default() }))
}

/// Checks that a founder of a restored cluster has the store that the cluster began with, or a later one.
fn check_has_first_snapshot(
    folder: &Path,
    id: NodeId,
    cluster: &ClusterSpec,
    log: Option<&WalContents>,
) -> Result<()> {
    let Some(first) = cluster.restored else { return Ok(()) };
    let is_founder = id.0 <= cluster.setup.nodes;
    let snapshot = log.and_then(|log| log.snapshot);
    ensure!(
        !is_founder || snapshot.is_some_and(|(_, point)| first.is_covered_by(point)),
        "this cluster was restored from a backup, but {} lacks its snapshot up to #{}. If {id} has never run, copy \
         its folder from where the restore wrote it. {RESTORE_AGAIN}. If {id} has run before, put its current folder back, \
         or {REPLACE_SERVER}",
        folder.display(),
        first.index
    );
    Ok(())
}

/// Handles changed founder addresses, which are an error without `moved`. Returns a warning if the cluster also has
/// added servers, whose addresses cannot change.
fn check_move(
    folder: &Path,
    old_addresses: &[String],
    cluster: &ClusterSpec,
    disk: &Recovered,
    moved: bool,
) -> Result<Option<String>> {
    let members = KnownMembers::of(disk, cluster).members;
    let added = members.difference(NodeSet::first(cluster.setup.nodes));
    let limitation = format!(
        "--moved cannot change the address of a server that was added ({}). To move the whole cluster, {NEW_CLUSTER}: \
         {SEE_BACKUP}",
        added.listed()
    );
    if moved {
        return Ok(if added.is_empty() { None } else { Some(limitation) });
    }
    let advice = if added.is_empty() {
        format!(
            ", or, if the whole cluster has moved, start each server once with --moved, or {NEW_CLUSTER}"
        )
    } else {
        format!(": {limitation}")
    };
    bail!(
        "the members in {} were edited: their addresses were {}. Put them back{advice}",
        folder.with_file_name("cluster").display(),
        old_addresses.join(",")
    )
}

/// Checks that the file `cluster` still has the secret and the founders that this folder began with, and stores them in
/// `file`. Returns the founders' old addresses, if they have changed.
fn pin_cluster(
    file: &mut ServerFile,
    cluster: &ClusterSpec,
    folder: &Path,
) -> Result<Option<Vec<String>>> {
    let addresses: Vec<_> = cluster.addresses.iter().map(ToString::to_string).collect();
    let path = folder.with_file_name("cluster");
    let file_name = path.display();
    let id = NodeId(file.server);
    let count = addresses.len();
    // The first version of `server` lists no founders. Check against the record and the known peers instead.
    let original = file.cluster.clone().or_else(|| recorded_cluster(folder, &addresses));
    if file.cluster.is_none()
        && let Some(peer) = file.peers.keys().find(|peer| **peer > cluster.setup.nodes)
    {
        bail!(
            "the members in {file_name} were edited: {id} has met s{peer}, which is not listed. Put the file back"
        );
    }
    if let Some((secret, original_addresses)) = &original {
        ensure!(
            *secret == cluster.secret || cluster.restored.is_none(),
            "{file_name} belongs to a different cluster from {}, or its line `word` is damaged. Put back the file and the \
             folder that belong together. {RESTORE_AGAIN}",
            folder.display()
        );
        ensure!(
            *secret == cluster.secret,
            "{file_name} belongs to a different cluster from {}, or its line `word` is damaged. Put the file back, or copy \
             it from another server. To change the secret, {NEW_CLUSTER}",
            folder.display()
        );
        ensure!(
            original_addresses.len() == count,
            "the members in {file_name} were edited: the cluster began with {}, not with {count}. Put the file back, and \
             use `granary-tui members`",
            original_addresses.len()
        );
    }
    file.pin(cluster);
    Ok(original.map(|(_, old_addresses)| old_addresses).filter(|old| *old != addresses))
}

/// The secret and the founders of the cluster that the folder's record began with. Only the number of founders is
/// taken from the record: their addresses are the current ones.
fn recorded_cluster(folder: &Path, current_addresses: &[String]) -> Option<(u64, Vec<String>)> {
    let record = RecordReader::open(folder.join("record")).ok()??;
    let recorded = ClusterSpec::read(&record.first.cluster).ok()?;
    let mut addresses = current_addresses.to_vec();
    addresses.resize(recorded.addresses.len(), String::new());
    Some((recorded.secret, addresses))
}
