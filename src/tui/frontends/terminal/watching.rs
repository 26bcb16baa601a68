//! Polls the open play's file for changes. Each poll opens the path again, so editors that save by renaming work too.

use crate::raft::text::decode;
use crate::session::reloading::{PlayFile, Version};
use crate::sim::play::statement::TEXT_BYTES_MAX;
use std::fs::File;
use std::io::Read;
use std::path::Path;

/// The time between two polls, in microseconds.
const INTERVAL: u64 = 500_000;
/// How long new contents must stay unchanged before they are reported, since an editor may still be writing.
const SETTLING_TIME: u64 = 100_000;
/// How long a file must be missing or empty before that is reported. Editors may remove or empty it while saving.
const ABSENCE_TIME: u64 = 2_000_000;

#[derive(Default)]
pub(super) struct Watcher {
    next_poll: u64,
    /// A change that has not settled yet, and when it was first seen.
    unsettled: Option<(Change, u64)>,
}

/// The new state of the watched file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Change {
    Saved(Version),
    /// It is missing, empty or unreadable.
    Gone,
}

impl Watcher {
    /// The microseconds until the next poll.
    pub(super) fn wait(&self, now: u64) -> u64 {
        self.next_poll.saturating_sub(now)
    }

    /// Reads the file if a poll is due. Returns a change once it has settled, unless it has been reported already.
    pub(super) fn poll(&mut self, file: &PlayFile, now: u64) -> Option<Change> {
        if now < self.next_poll {
            return None;
        }
        self.next_poll = now + INTERVAL;
        let unsettled = self.unsettled.take();
        let (change, settling_time) = match read_version(&file.path) {
            version if version == file.noticed => return None,
            Some(version) => (Change::Saved(version), SETTLING_TIME),
            None => (Change::Gone, ABSENCE_TIME),
        };
        let since = unsettled.filter(|(earlier, _)| *earlier == change).map_or(now, |(_, at)| at);
        if now >= since + settling_time {
            return Some(change);
        }
        self.unsettled = Some((change, since));
        self.next_poll = now + SETTLING_TIME;
        None
    }
}

fn read_version(path: &str) -> Option<Version> {
    // Opening a pipe could wait forever.
    if !Path::new(path).is_file() {
        return None;
    }
    let mut bytes = Vec::new();
    File::open(path).ok()?.take(TEXT_BYTES_MAX as u64 + 1).read_to_end(&mut bytes).ok()?;
    let text = decode(&bytes);
    if text.is_empty() { None } else { Some(Version::of(&text)) }
}
