//! Keyframes: clones of the whole run, from which any later moment is reached by replay.
//!
//! Keyframes are spaced by the amount of simulation work, so a replay costs about the same everywhere. If there are too
//! many, or they take too much memory, every second one is dropped. Every moment stays reachable, with a longer replay.

use super::memory::{MEMORY, added_bytes};
use super::tree::{Moment, Tree};
use crate::sim::play::run::Run;
use std::collections::BTreeMap;

/// How much work may lie between two keyframes of a path, in node ticks and deliveries: a few milliseconds.
pub const KEYFRAME_WORK: u64 = 8_000;
/// Above this many keyframes, they are thinned out.
pub const KEYFRAMES_MAX: usize = 1_536;

/// This many keyframes are kept even if they exceed the memory limit.
pub const KEYFRAMES_MIN: usize = 64;

/// The keyframes of all branches. A keyframe that several branches share is stored once, under [`Tree::owner`].
#[derive(Clone, Debug)]
pub struct Keyframes {
    runs: BTreeMap<Moment, Box<Run>>,
    /// Their memory use, in bytes.
    bytes: u64,
    pub(super) bytes_max: u64,
}

impl Default for Keyframes {
    fn default() -> Self {
        Self { runs: BTreeMap::new(), bytes: 0, bytes_max: MEMORY }
    }
}

impl Keyframes {
    pub fn count(&self) -> usize {
        self.runs.len()
    }

    /// Adds a keyframe, unless that moment already has one.
    pub(super) fn insert(&mut self, moment: Moment, run: &Run) {
        if self.runs.contains_key(&moment) {
            return;
        }
        let previous = self.runs.range(..moment).next_back().map(|(_, run)| run.as_ref());
        self.bytes += added_bytes(run, previous);
        self.runs.insert(moment, Box::new(run.clone()));
        let count_max = if self.bytes > self.bytes_max { KEYFRAMES_MIN } else { KEYFRAMES_MAX };
        if self.runs.len() > count_max {
            self.thin_out();
        }
    }

    /// Their approximate memory use, in bytes.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Recomputes the memory use after keyframes were dropped.
    fn recount_bytes(&mut self) {
        self.bytes = 0;
        let mut previous = None;
        for run in self.runs.values() {
            self.bytes += added_bytes(run, previous);
            previous = Some(run.as_ref());
        }
    }

    /// The nearest keyframe at or before a moment on its path.
    pub fn nearest(&self, moment: Moment, tree: &Tree) -> Option<(Moment, &Run)> {
        let mut latest = tree.owner(moment);
        loop {
            // A keyframe at a fork is filed under the parent branch.
            let branch_start = Moment { branch: latest.branch, steps: 0 };
            if let Some((keyframe_moment, run)) = self.runs.range(branch_start..=latest).next_back()
            {
                let on_this_path = Moment { branch: moment.branch, steps: keyframe_moment.steps };
                return Some((on_this_path, run));
            }
            latest = tree.fork(latest.branch)?;
        }
    }

    /// The last keyframe at or before a moment on its path that satisfies the predicate.
    pub(super) fn last_matching(
        &self,
        moment: Moment,
        tree: &Tree,
        is_match: impl Fn(&Run) -> bool,
    ) -> Option<(Moment, &Run)> {
        let mut latest = moment;
        loop {
            let (keyframe_moment, run) = self.nearest(latest, tree)?;
            if is_match(run) {
                return Some((keyframe_moment, run));
            }
            latest.steps = keyframe_moment.steps.checked_sub(1)?;
        }
    }

    /// Drops every second keyframe. The one at the start sorts first, so it always stays.
    fn thin_out(&mut self) {
        let mut count = 0;
        self.runs.retain(|_, _| {
            count += 1;
            count % 2 == 1
        });
        self.recount_bytes();
    }
}
