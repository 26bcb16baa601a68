//! Remembers which violations were reported. Each is reported once, even if its step is replayed, until the run is
//! started over. [`crate::sim::check`] detects the violations.

use crate::sim::check::Violation;

const REPORTED_MAX: usize = 1000;

#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Alarms {
    reported: Vec<Violation>,
    /// Whether an invariant was violated in work that could not stop to report it.
    has_postponed: bool,
}

impl Alarms {
    /// Lets every alarm be raised again, for a run that starts over.
    pub fn forget(&mut self) {
        self.reported.clear();
    }

    /// Lets the alarm for these violations be raised later.
    pub fn postpone(&mut self, violations: &[Violation]) {
        self.reported.retain(|violation| !violations.contains(violation));
        self.has_postponed = true;
    }

    /// Whether an alarm was postponed since the last call.
    pub fn take_postponed(&mut self) -> bool {
        std::mem::take(&mut self.has_postponed)
    }

    /// Returns those of the violations that were not reported yet, and marks them as reported.
    pub fn take_unreported(&mut self, violations: &[Violation]) -> Vec<Violation> {
        let is_new = |violation: &&Violation| !self.reported.contains(violation);
        let unreported: Vec<_> = violations.iter().filter(is_new).cloned().collect();
        let excess = (self.reported.len() + unreported.len()).saturating_sub(REPORTED_MAX);
        self.reported.drain(..excess.min(self.reported.len()));
        self.reported.extend_from_slice(&unreported);
        unreported
    }
}
