//! Creates a cluster from a backup: the file `cluster`, and a folder for each founder with the same snapshot.
//!
//! The file `cluster` is written first, and names that snapshot. So if a restore is killed, a founder whose folder is
//! unfinished refuses to start, rather than starting with an empty store.

use super::progress::Progress;
use super::streams::{self, Interruptible};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::log::{Config, HardState};
use crate::raft::node::event::words::count;
use crate::raft::snapshot::{Snapshot, SnapshotReader};
use crate::serve::admin::{AdminError, to_failure, to_refusal};
use crate::serve::disk::backup_file::{Contents, Decoder, Settings};
use crate::serve::disk::files::{self, TempFile, cannot};
use crate::serve::disk::log_file::NewLog;
use crate::serve::disk::server_file::ServerFile;
use crate::serve::disk::{cluster_file, snapshot_file};
use crate::serve::{Notice, Options};
use crate::session::saved::saving::shell_word;
use crate::sim::follow::cluster_file::{ClusterSpec, FirstSnapshot, TICK_MS};
use crate::sim::play::parse_play;
use anyhow::{Context, Result, anyhow, ensure};
use std::cell::RefCell;
use std::fs::{self, File};
use std::io::{self, IsTerminal};
use std::path::Path;

pub fn run(
    file: &Path,
    data: &Path,
    addresses: &[String],
    progress: &mut Progress<'_>,
) -> Result<Vec<Notice>, AdminError> {
    let (cluster, snapshot) = prepare(file, data, addresses, progress).map_err(to_refusal)?;
    let was_missing = !data.exists();
    let result = write(data, &cluster, &snapshot, progress);
    if result.is_err() && was_missing {
        let _ = fs::remove_dir(data);
    }
    result.map_err(to_failure)?;
    let mut notices = report(data, &cluster, &snapshot);
    if file.as_os_str() == streams::NAME && file.is_file() {
        let warning = "The file named `-` was read, not standard input. To read standard input, use /dev/stdin.";
        notices.push(Notice::Warning(warning.to_owned()));
    }
    Ok(notices)
}

/// Writes all files. If that fails, it deletes them again, the file `cluster` last.
fn write(
    data: &Path,
    cluster: &ClusterSpec,
    snapshot: &Snapshot,
    progress: &mut Progress<'_>,
) -> Result<()> {
    claim_folder(data, cluster)?;
    let result = cluster
        .founders()
        .try_for_each(|(id, _)| write_folder(data, id, cluster, snapshot, progress));
    if result.is_err() {
        for (id, _) in cluster.founders() {
            let _ = fs::remove_dir_all(data.join(id.to_string()));
        }
        let _ = fs::remove_file(data.join("cluster"));
    }
    result
}

/// Runs all checks without writing anything.
fn prepare(
    file: &Path,
    data: &Path,
    addresses: &[String],
    progress: &mut Progress<'_>,
) -> Result<(ClusterSpec, Snapshot)> {
    let mut options = Options::new(data, NodeId(1));
    options.addresses = addresses.to_vec();
    let mut cluster = cluster_file::from_options(&options)?;
    check_is_empty(data)?;
    let Contents { head, snapshot } = read(file, progress)?;
    if let Some(settings) = &head.settings {
        apply_settings(settings, &mut cluster).with_context(|| {
            format!("{} has settings that need a newer granary-tui", file.display())
        })?;
    }
    let members = Config { voters: NodeSet::first(cluster.setup.nodes) }.into();
    let snapshot = Snapshot::new(snapshot.last, members, snapshot.store);
    cluster.restored = Some(FirstSnapshot::of(snapshot.point()));
    Ok((cluster, snapshot))
}

fn check_is_empty(data: &Path) -> Result<()> {
    if !data.exists() {
        return Ok(());
    }
    let name = data.display();
    ensure!(data.is_dir(), "{name} is a file, but --data must name a new or empty folder");
    let mut entries = fs::read_dir(data).with_context(cannot("read", data))?;
    // A newly formatted disk already contains `lost+found`.
    let is_empty = entries.all(|entry| entry.is_ok_and(|entry| entry.file_name() == "lost+found"));
    ensure!(is_empty, "{name} is not empty, but --data must name a new or empty folder");
    Ok(())
}

/// Opens the backup. Also returns the name to use in messages.
fn open(path: &Path) -> Result<(File, String)> {
    if path.as_os_str() == streams::NAME && !path.is_file() {
        return Ok((streams::unbuffered(io::stdin())?, "standard input".to_owned()));
    }
    let name = path.display();
    ensure!(
        !path.is_dir(),
        "{name} is a folder, not a backup; `granary-tui backup --from` makes one from a server's folder"
    );
    Ok((File::open(path).with_context(cannot("open", path))?, name.to_string()))
}

fn read(path: &Path, progress: &mut Progress<'_>) -> Result<Contents> {
    let (source, name) = open(path)?;
    ensure!(!source.is_terminal(), "{name} is a terminal: name a file, or use a pipe");
    let progress = RefCell::new(progress);
    let on_wait = || progress.borrow_mut().show(&format!("waiting for {name}"));
    let prefix_name = |error| anyhow!("{name} {error:#}");
    let (mut decoder, head) =
        Decoder::open(Interruptible::new(source, on_wait)?).map_err(prefix_name)?;
    let activity = format!("reading {name}");
    let mut reader = SnapshotReader::default();
    let mut done = 0;
    while let Some(part) = decoder.next_part().map_err(prefix_name)? {
        reader.push(part).with_context(|| format!("{name} is damaged"))?;
        done += part.len() as u64;
        progress.borrow_mut().show_bytes(&activity, done, head.bytes)?;
    }
    let snapshot = reader.finish().with_context(|| format!("{name} is damaged"))?;
    Ok(Contents { head, snapshot })
}

fn apply_settings(settings: &Settings, cluster: &mut ClusterSpec) -> Result<()> {
    let setup = parse_play(&settings.header).map_err(|error| anyhow!("{}", error.fault))?.setup;
    ensure!(TICK_MS.contains(&settings.tick_ms), "a tick of {} ms", settings.tick_ms);
    cluster.tick_ms = settings.tick_ms;
    cluster.setup.seed = setup.seed;
    cluster.setup.node = setup.node;
    Ok(())
}

/// Writes the file `cluster`. Fails if a server or another restore has already created it.
fn claim_folder(data: &Path, cluster: &ClusterSpec) -> Result<()> {
    let data = std::path::absolute(data).with_context(cannot("create", data))?;
    cluster_file::create(&data, cluster)?;
    let is_ours = cluster_file::require(&data)?.secret == cluster.secret;
    ensure!(is_ours, "another cluster was created in {} during the restore", data.display());
    Ok(())
}

/// Writes a founder's folder. Each founder gets its own copy of the snapshot: with hard links, damage would affect all.
fn write_folder(
    data: &Path,
    id: NodeId,
    cluster: &ClusterSpec,
    snapshot: &Snapshot,
    progress: &mut Progress<'_>,
) -> Result<()> {
    let folder = data.join(id.to_string());
    files::create_directory(&folder)?;
    let log = folder.join("log");
    let point = snapshot.point();
    let snapshot_path = snapshot_file::path(&log, point.last.index);
    let activity = format!("writing {}", folder.display());
    let mut file = TempFile::beside(&snapshot_path)?;
    let mut done = 0;
    snapshot.write(|chunk| {
        file.append(chunk)?;
        done += chunk.len() as u64;
        progress.show_bytes(&activity, done, point.length)
    })?;
    file.sync()?;
    file.persist_as(&snapshot_path)?;

    let hard_state = HardState { term: point.last.term, vote: None };
    let log_end = NewLog::create(&log, point, hard_state)?;
    let mut server = ServerFile::new(id);
    server.pin(cluster);
    server.stopped_at = Some(log_end);
    files::replace(&folder.join("server"), &server.encode())
}

fn report(data: &Path, cluster: &ClusterSpec, snapshot: &Snapshot) -> Vec<Notice> {
    let name = data.to_string_lossy();
    let mut lines = vec![format!(
        "{name} is a new cluster of {} with {}. To use several machines, give each the file `cluster` and its own server's folder. To start:",
        count(cluster.setup.nodes, "server", "servers"),
        count(snapshot.store.iter().len() as u64, "key", "keys")
    )];
    for (id, _) in cluster.founders() {
        lines.push(format!("granary-tui serve {} --data {}", id.0, shell_word(&name)));
    }
    lines.into_iter().map(Notice::Info).collect()
}
