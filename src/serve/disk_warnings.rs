//! Warns the operator about snapshots and disk space. A failure that repeats at every attempt must not flood the
//! terminal.

use super::Notifier;
use super::advice::KEEP_THE_LOG;
use super::disk::files::is_disk_full;
use super::disk::folder::Folder;
use super::disk::space::advice_if_log_fills_disk;
use crate::raft::ids::{Index, NodeSet};
use crate::raft::node::{RaftNode, Role};
use anyhow::Error;
use std::time::{Duration, Instant};

const WARNING_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Debug)]
pub struct DiskWarnings {
    notifier: Notifier,
    warned_at: Option<Instant>,
    /// The commit index at the last warning that nothing is committed.
    stalled_at: Option<Index>,
}

impl DiskWarnings {
    pub fn new(notifier: Notifier) -> Self {
        Self { notifier, warned_at: None, stalled_at: None }
    }

    /// `has_freed_space`: the server has made room since, so its next attempt probably succeeds.
    pub fn compaction_failed(&mut self, folder: &Folder, error: &Error, has_freed_space: bool) {
        let warning =
            format!("{} cannot compact its log, and will try again: {error:#}", folder.id());
        if has_freed_space {
            // This must not delay the next warning, which has the advice.
            self.notifier.warn(format!("{warning}. {KEEP_THE_LOG}"));
        } else if is_disk_full(error) {
            self.warn_with_advice(
                folder,
                &format!("{warning}. Writes that have no room wait, and are then refused"),
            );
        } else {
            self.warn_once_a_minute(warning);
        }
    }

    pub fn snapshot_not_received(&mut self, folder: &Folder, error: &Error) {
        if is_disk_full(error) {
            self.warn_with_advice(folder, &format!("{error:#}"));
        } else {
            self.warn_once_a_minute(format!("{error:#}"));
        }
    }

    pub fn lacks_room(&mut self, folder: &Folder, node: &RaftNode) {
        let id = node.id();
        let warning = if node.role() == Role::Leader {
            format!(
                "{id} refuses writes, because its disk has no room for them and the next snapshot"
            )
        } else {
            format!("{id} falls behind, because its log has no room beside the next snapshot")
        };
        self.warn_with_advice(folder, &warning);
    }

    /// Names the followers that keep a leader from committing. The leader cannot tell why they do, because a follower
    /// drops an append that it has no room for without an answer.
    pub fn write_timed_out(&mut self, node: &RaftNode) {
        let commit_index = node.commit_index();
        let mut followers = node.members().voters;
        followers.remove(node.id());
        let is_behind = |id: &_| {
            node.progress(*id)
                .is_some_and(|progress| progress.match_index < node.log().last_index())
        };
        let behind: NodeSet = followers.iter().filter(is_behind).collect();
        let is_stalled = commit_index < node.log().last_index() && !behind.is_empty();
        if is_stalled && self.stalled_at.replace(commit_index) != Some(commit_index) {
            self.notifier.warn(format!(
                "{} cannot commit writes, because these followers take no entries: {}. They may be down, or their \
                 disks may be full: see their output. {KEEP_THE_LOG}",
                node.id(),
                behind.listed()
            ));
        }
    }

    fn warn_with_advice(&mut self, folder: &Folder, warning: &str) {
        let advice = match advice_if_log_fills_disk(folder.id(), &folder.path) {
            Some(advice) => format!("{advice}. Deleting keys may help too"),
            None => "Free some space, enlarge the disk, or delete keys".to_owned(),
        };
        self.warn_once_a_minute(format!("{warning}. {advice}. {KEEP_THE_LOG}"));
    }

    fn warn_once_a_minute(&mut self, warning: String) {
        if self.warned_at.is_none_or(|time| time.elapsed() >= WARNING_INTERVAL) {
            self.warned_at = Some(Instant::now());
            self.notifier.warn(warning);
        }
    }
}
