//! Checks whether a damaged folder's log and snapshot can be rebuilt by replaying the servers' recorded inputs.
//!
//! This module does a trial replay, and suggests the commands for a real one only if it would recover more data.

use super::progress::Progress;
use crate::raft::ids::NodeId;
use crate::raft::node::event::words::count;
use crate::raft::server::server::replay;
use crate::serve::Recording;
use crate::serve::disk::folder::local_servers;
use crate::serve::disk::stopped_folder::{StoppedFolder, StoreSource};
use crate::session::saved::saving::shell_word;
use crate::sim::play::BUDGET;
use std::path::{Path, PathBuf};

/// Returns advice if a replay may recover more than `chosen`, the best store that can be read from the folders.
/// `chosen_keys` is the number of keys in that store, if it has been loaded.
pub fn advice(
    damaged: &StoppedFolder,
    chosen: Option<StoreSource>,
    chosen_keys: Option<u64>,
    progress: &mut Progress<'_>,
) -> Option<String> {
    let record = damaged.path.join("record");
    if !record.metadata().is_ok_and(|metadata| metadata.len() > 0) {
        return None;
    }
    let gather_advice = format!(
        "{} may hold more. To find out, put the folders of all servers (s1, s2, ...) beside the file `cluster`, and try again",
        record.display()
    );
    let Some(data) = cluster_folder(&damaged.path) else { return Some(gather_advice) };
    let recording = Recording::open(&data, |rules| rules).ok()?;
    let run = recording.last_state(|| progress.show("replaying the records").is_ok());
    // An interrupted replay is incomplete, so give no advice.
    progress.show("counting the keys in the records").ok()?;
    let server = run.view().nodes().max_by_key(|server| server.log().last().recency())?;
    let mut store = server.snapshot().map(|snapshot| snapshot.store.clone()).unwrap_or_default();
    let rules = damaged.setup().rules;
    for entry in server.log().iter() {
        replay(&mut store, rules, entry);
    }
    let keys = store.iter().len() as u64;
    let last = server.log().last();
    let has_more = chosen.map_or(keys > 0, |chosen| {
        let is_ahead = last.recency() > chosen.last.recency();
        let may_add_keys =
            chosen_keys.map_or(last == chosen.last, |chosen_keys| keys > chosen_keys);
        is_ahead || (chosen.lacks_keys && may_add_keys)
    });
    if has_more {
        let keys = count(keys, "key", "keys");
        let commands = commands(&data, server.id(), run.view().work());
        return Some(format!(
            "The records hold more: {keys}, up to #{}. To save that store, run `{commands}`",
            last.index
        ));
    }
    let lacks_folder =
        run.view().nodes().any(|server| !data.join(server.id().to_string()).is_dir());
    if lacks_folder { Some(gather_advice) } else { None }
}

/// Returns the cluster folder that contains this server's folder, if a replay can use it.
fn cluster_folder(folder: &Path) -> Option<PathBuf> {
    let real_path = folder.canonicalize().ok()?;
    let contains_folder = |data: &PathBuf| {
        let mut paths =
            local_servers(data).filter_map(|id| data.join(id.to_string()).canonicalize().ok());
        data.is_dir() && Recording::exists(data) && paths.any(|path| path == real_path)
    };
    [folder.parent()?.to_owned(), folder.join("..")].into_iter().find(contains_folder)
}

/// Returns the shell commands that replay the records and back up the result. `work` is the number of ticks and
/// deliveries in the replay.
///
/// The file `cluster` is copied so that the backup includes the settings. A `;` follows `granary-tui run` because that
/// command fails on a truncated record but still writes the log.
fn commands(data: &Path, id: NodeId, work: u64) -> String {
    let name = data.to_string_lossy();
    let data = shell_word(&name);
    let budget = if work > BUDGET { format!(" --budget {work}") } else { String::new() };
    format!(
        "mkdir rebuilt rebuilt/{id} && cp {data}/cluster rebuilt && (granary-tui run {data}{budget} --wal {id} \
         rebuilt/{id}/log; granary-tui backup --from rebuilt/{id} rebuilt.backup)"
    )
}
