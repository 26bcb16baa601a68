//! Protects the records while a server's log or snapshot is damaged, because they may then be the last copy of
//! acknowledged writes. `new-run` is refused, and `--moved` first copies the folder.

use super::files::{self, Lock, cannot};
use super::folder::{Folder, local_servers};
use super::inspection::find_data_damage;
use super::server_file::ServerFile;
use super::space;
use crate::raft::ids::NodeId;
use crate::serve::advice::{BACK_UP_EACH, REPLACE_SERVER, SEE_BACKUP};
use crate::session::saved::saving::shell_word;
use crate::sim::follow::cluster_file::ClusterSpec;
use anyhow::{Context, Result, bail};
use std::fs::{self, File};
use std::path::{Path, PathBuf};

const KEPT_RECORDS: &str =
    "The records may be the last copy of acknowledged writes, so nothing was deleted";

/// The locked folders of a cluster's stopped servers. These servers cannot start until the value is dropped.
#[derive(Debug)]
pub struct StoppedServers {
    folders: Vec<(PathBuf, Lock)>,
    /// There is at least one folder, and none of the servers runs.
    pub are_all_stopped: bool,
}

impl StoppedServers {
    /// Fails if a start would reject the log, the snapshot or the store in one of the folders.
    pub fn lock(data_dir: &Path, cluster: &ClusterSpec) -> Result<Self> {
        let mut folders = Vec::new();
        let mut is_any_running = false;
        for id in local_servers(data_dir) {
            let folder = data_dir.join(id.to_string());
            let lock = files::lock(&folder)?;
            if let Lock::Busy = lock {
                is_any_running = true;
                continue;
            }
            if let Some(damage) = find_data_damage(&folder, id, cluster)? {
                bail!(
                    "{damage}. {KEPT_RECORDS}. If {id} has been removed, or you do not need its folder, move that folder out \
                     of {}, and try again. To recover the writes, stop all servers, and run `{}`: {SEE_BACKUP}",
                    data_dir.display(),
                    backup_command(data_dir)
                );
            }
            if let Some(difference) = ServerFile::peek(&folder).and_then(|file| file.difference) {
                bail!(
                    "{id} has {difference}, so nothing was deleted. {BACK_UP_EACH}. Then move {id}'s folder out of {}, and \
                     try again",
                    data_dir.display()
                );
            }
            folders.push((folder, lock));
        }
        Ok(Self { are_all_stopped: !is_any_running && !folders.is_empty(), folders })
    }

    pub fn delete_records(self) -> Result<()> {
        self.folders.iter().try_for_each(|(folder, _lock)| space::delete(folder))
    }
}

/// Describes how a running server's log or snapshot has been damaged behind its back, if it has. Only that server may call
/// this, between two writes.
pub fn find_running_damage(folder: &Folder, cluster: &ClusterSpec) -> Option<String> {
    find_data_damage(&folder.path, folder.id(), cluster)
        .unwrap_or_else(|error| Some(format!("{error:#}")))
}

/// The reason why a running server with this damage refuses `new-run`.
pub fn new_run_refusal(damage: &str, id: NodeId) -> String {
    format!(
        "{damage}. {KEPT_RECORDS}. {id} would not be able to restart, so run `granary-tui backup` now: {SEE_BACKUP}"
    )
}

/// The reason why a server with this damage exits, if its peers have begun a new run.
pub fn later_run_refusal(damage: &str) -> String {
    format!(
        "{damage}. Its peers have begun a new run, but joining that would delete its record. Put the file back, or \
         {REPLACE_SERVER}"
    )
}

/// The command that backs up all servers' folders in `data_dir`, and looks for more writes in their records.
pub fn backup_command(data_dir: &Path) -> String {
    let folders = local_servers(data_dir).map(|id| data_dir.join(id.to_string()));
    let options: Vec<_> =
        folders.map(|path| format!("--from {}", shell_word(&path.to_string_lossy()))).collect();
    format!("granary-tui backup {} rescued.backup", options.join(" "))
}

/// Copies a server's folder and the file `cluster` into a new folder beside them, and returns its path. With that
/// layout, `backup --from` can replay the record.
pub fn keep_copy(folder: &Path, id: NodeId) -> Result<PathBuf> {
    let mut copy = folder.with_extension("before-moved");
    for number in 2.. {
        if !copy.exists() {
            break;
        }
        copy = folder.with_extension(format!("before-moved-{number}"));
    }
    if let Err(error) = copy_files(folder, id, &copy) {
        let _ = fs::remove_dir_all(&copy);
        // The cause is flattened, so that it does not get the usual advice for a full disk, which says that no write is lost.
        bail!(
            "{id} does not start without keeping a copy of its damaged folder: {error:#}. Make room for the copy, or use \
             `granary-tui backup --from`: {SEE_BACKUP}"
        );
    }
    Ok(copy)
}

fn copy_files(folder: &Path, id: NodeId, copy: &Path) -> Result<()> {
    let server_copy = copy.join(id.to_string());
    files::create_directory(&server_copy)?;
    copy_into(&folder.with_file_name("cluster"), copy)?;
    for path in files::find_all(folder, |_| true)?.iter().filter(|path| path.is_file()) {
        copy_into(path, &server_copy)?;
    }
    Ok(())
}

/// Copies a file into a folder, durably.
fn copy_into(file: &Path, folder: &Path) -> Result<()> {
    let target = folder.join(file.file_name().unwrap_or_default());
    let result = fs::copy(file, &target).and_then(|_| files::sync(&File::open(&target)?));
    result.with_context(cannot("copy", file))?;
    files::sync_parent_dir(&target)
}
