//! Advice to append to error messages, telling the operator how to recover. Every suggested step must really work.

use crate::raft::ids::NodeId;
use crate::serve::identity::{Amnesia, Difference};
use crate::serve::sizes::size_text;
use crate::session::saved::saving::shell_word;
use anyhow::{Error, anyhow};
use rustix::io::Errno;
use std::io;
use std::path::Path;

/// For a server whose folder cannot be repaired.
pub const REPLACE_SERVER: &str = "replace this server: see \"A disk died\" in `granary-tui help servers`. Without a \
    majority of other servers, use `granary-tui backup --from`";
/// For a change that only a new cluster can make.
pub const NEW_CLUSTER: &str = "use `granary-tui backup` and `granary-tui restore`";
pub const LOST_MAJORITY: &str = "If a majority is lost for good, `granary-tui backup --from` recovers the store from the remaining folders";
pub const SEE_BACKUP: &str = "see \"Backup and restore\" in `granary-tui help servers`";
/// For a restored cluster whose files do not match. It asks for a new backup because restoring the old one again would
/// lose later writes.
pub const RESTORE_AGAIN: &str = "If `granary-tui restore` was interrupted, or was run on each machine, restore again, \
    once, into an empty folder, and copy the result to every machine. If the cluster has taken writes since, use a new backup";
/// Part of every message about a full disk. The log is often the largest file there, and its name suggests that it
/// can be deleted.
pub const KEEP_THE_LOG: &str = "Never delete the log or its snapshot, because they hold the data";
/// For servers whose stores differ.
pub const BACK_UP_EACH: &str =
    "Each side may hold acknowledged writes that the other lacks, so make one backup per folder";
pub const NEW_RUN: &str = "`granary-tui new-run` begins a new run";
/// The reason given when recording stops to leave space for the log.
pub const NEARLY_FULL: &str = "the disk is nearly full";
/// The reason given when a new record cannot copy the log and snapshot that it begins with.
pub const NO_ROOM_FOR_COPY: &str =
    "the disk is nearly full, so it had no room for a copy of the log";
/// The reason given when the record has been emptied.
pub const EMPTIED: &str = "the disk was full, so it was emptied to make room for the log";

/// For a record that has ended for this reason.
pub fn record_end_advice(reason: &str) -> String {
    match reason {
        // A new run deletes the old record, but that frees nothing if the old one never got its copy.
        NO_ROOM_FOR_COPY => format!(
            "`granary-tui new-run` helps only after you free some space or enlarge the disk. {KEEP_THE_LOG}"
        ),
        NEARLY_FULL | EMPTIED => format!("{NEW_RUN}. {KEEP_THE_LOG}"),
        _ => NEW_RUN.to_owned(),
    }
}

pub fn never_ran_message(folder: &Path) -> String {
    format!(
        "no server has run from {}, so it holds only what was restored. With --from, name the folders that the servers \
         ran from, which may be on other machines",
        folder.display()
    )
}

/// The message for a server that `peer` has refused: what is wrong, and how to repair it.
pub fn amnesia_message(id: NodeId, peer: NodeId, amnesia: Amnesia) -> String {
    format!(
        "{peer} has found that {id} {amnesia}. Put the current folder back; if there is none, or it is already in place, \
         {REPLACE_SERVER}. If the cluster has never taken a write, start over with a new --data instead"
    )
}

/// The message for a server whose store no majority shares.
pub fn different_store_message(id: NodeId, folder: &Path, difference: Difference) -> String {
    format!(
        "{id} has {difference}, and no majority confirmed its store, so it cannot take part again. Probably a server has run \
         from an old copy of its folder. {BACK_UP_EACH}: `granary-tui backup --from {} {id}.backup`. Then see \
         \"Different stores\" in `granary-tui help servers`",
        shell_word(&folder.to_string_lossy())
    )
}

pub fn removed_message(id: NodeId) -> String {
    format!(
        "{id} was removed from the cluster, and cannot come back: see \"A disk died\" in `granary-tui help servers`"
    )
}

/// For a log that fills its disk. The operator has nothing else to delete.
pub fn oversized_log_advice(id: NodeId, folder: &Path, bytes: u64) -> String {
    format!(
        "The log takes {}, and cannot be compacted without room for a copy of the store. Enlarge the \
         disk. Or, while {id} is down, copy {} and the file `cluster` beside it into a new folder on a larger \
         disk, and start {id} with `--data NEW_FOLDER --moved`",
        size_text(bytes),
        folder.display()
    )
}

/// Adds advice to a fatal error that is caused by a full or read-only disk, a resource limit or missing permissions.
/// `log_advice` is the [`oversized_log_advice`], if it applies.
pub fn with_system_advice(error: Error, id: NodeId, log_advice: Option<String>) -> Error {
    let mut causes = error.chain().filter_map(|cause| cause.downcast_ref::<io::Error>());
    let advice = match causes.find_map(Errno::from_io_error) {
        Some(Errno::NOSPC | Errno::DQUOT) => {
            let advice =
                log_advice.unwrap_or_else(|| format!("Free some space, and start {id} again"));
            return anyhow!(
                "{error:#}. The disk is full, but no write is lost. {advice}. {KEEP_THE_LOG}"
            );
        }
        Some(Errno::FBIG) => "No write is lost. Raise the limit on a file's size (`ulimit -f`)",
        Some(Errno::MFILE | Errno::NFILE) => {
            "No write is lost. Raise the limit on open files (`ulimit -n`)"
        }
        Some(Errno::ROFS) => "Mount the disk read-write, or move the folder to a different disk",
        Some(Errno::ACCESS | Errno::PERM) => {
            "Give this user permission to read and write the folder and its files"
        }
        _ => return error,
    };
    anyhow!("{error:#}. {advice}, and start {id} again")
}
