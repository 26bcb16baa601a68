//! Warns the operator about snapshots and disk space. A failure that repeats at every attempt must not flood the
//! terminal.

use super::Notifier;
use super::disk::files::is_disk_full;
use super::disk::folder::Folder;
use super::disk::space::advice_if_log_fills_disk;
use anyhow::Error;
use std::time::{Duration, Instant};

const WARNING_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Debug)]
pub struct DiskWarnings {
    notifier: Notifier,
    warned_at: Option<Instant>,
}

impl DiskWarnings {
    pub fn new(notifier: Notifier) -> Self {
        Self { notifier, warned_at: None }
    }

    /// `has_freed_space`: the server has made room since, so its next attempt probably succeeds.
    pub fn compaction_failed(&mut self, folder: &Folder, error: &Error, has_freed_space: bool) {
        let warning =
            format!("{} cannot compact its log, and will try again: {error:#}", folder.id());
        if has_freed_space {
            // This must not delay the next warning, which has the advice.
            self.notifier.warn(warning);
        } else if is_disk_full(error) {
            self.warn_with_advice(
                folder,
                &format!("{warning}. Writes wait until a compaction succeeds"),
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

    pub fn append_dropped(&mut self, folder: &Folder) {
        self.warn_with_advice(
            folder,
            &format!("{} falls behind, because its log has no room", folder.id()),
        );
    }

    fn warn_with_advice(&mut self, folder: &Folder, warning: &str) {
        let advice = advice_if_log_fills_disk(folder.id(), &folder.path);
        let advice = advice.as_deref().unwrap_or("Free some space");
        self.warn_once_a_minute(format!("{warning}. {advice}"));
    }

    fn warn_once_a_minute(&mut self, warning: String) {
        if self.warned_at.is_none_or(|time| time.elapsed() >= WARNING_INTERVAL) {
            self.warned_at = Some(Instant::now());
            self.notifier.warn(warning);
        }
    }
}
