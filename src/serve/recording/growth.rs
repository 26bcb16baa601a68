//! Tracks when a server's record file grows, using the reader's monotonic clock. Wall clocks may differ between
//! machines, and can jump.

use crate::sim::follow::replayer::SILENCE_MS;
use std::collections::VecDeque;

/// All times are in milliseconds since the recording was opened.
#[derive(Debug)]
pub struct Growth {
    /// The file's observed lengths, oldest first. Those that the reader has passed are removed. Never empty.
    sightings: VecDeque<Sighting>,
    /// The file's age when it was opened; `None` once it has grown.
    age_ms: Option<u64>,
}

#[derive(Clone, Copy, Debug)]
struct Sighting {
    length: u64,
    at_ms: u64,
}

impl Growth {
    /// `age_ms`: how long ago the file was last modified.
    pub fn new(length: u64, now_ms: u64, age_ms: u64) -> Self {
        Self { sightings: [Sighting { length, at_ms: now_ms }].into(), age_ms: Some(age_ms) }
    }

    pub fn update(&mut self, length: u64, now_ms: u64) {
        if self.sightings.back().is_some_and(|last| last.length != length) {
            self.sightings.push_back(Sighting { length, at_ms: now_ms });
            self.age_ms = None;
        }
    }

    /// Returns when the file was first seen to reach `offset`. Offsets must not decrease between calls.
    pub fn seen_ms(&mut self, offset: u64) -> u64 {
        while self.sightings.len() > 1 && self.sightings[0].length < offset {
            self.sightings.pop_front();
        }
        self.sightings[0].at_ms
    }

    /// Returns the time since the record last grew.
    ///
    /// `frame_age_ms` is the last frame's age by the wall clock. For a copied file it is more accurate than the
    /// modification time, but it is trusted only if the file has also been unchanged for [`SILENCE_MS`].
    pub fn silence_ms(&self, now_ms: u64, frame_age_ms: u64) -> u64 {
        let last_ms = self.sightings.back().map_or(0, |last| last.at_ms);
        let watched_ms = now_ms.saturating_sub(last_ms);
        let Some(age_ms) = self.age_ms else { return watched_ms };
        let silence_ms = age_ms.saturating_add(watched_ms);
        if silence_ms >= SILENCE_MS { silence_ms.max(frame_age_ms) } else { silence_ms }
    }
}
