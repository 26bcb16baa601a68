//! Records unusual `apply` lines, which may explain a failed test. Each is reported as a note. If the run continued
//! afterwards, it is only a hint. None is a verdict, because a trace may end for any reason.

use super::TraceFacts;
use crate::judge::mistakes::Mistake;
use crate::judge::record::Index;
use crate::judge::report::Note;

/// How many more entries may be committed after a test harness has rejected an apply. Most harnesses stop at once, but
/// that of MIT 6.5840 in 2026 continues for a few entries.
const COMMITS_AFTER_TEST_FAILURE_MAX: Index = 20;

/// An apply that a correct server may make too, but that may also be why a test has failed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum OddityKind {
    AfterCrash,
    FirstSkips,
    GoesBack(Mistake),
    SnapshotOffByOne,
    /// The server skips indexes, which is correct only if it applied a snapshot that the trace does not show.
    Jumps,
}

#[derive(Debug)]
pub(super) struct Oddity {
    note: Note,
    /// The highest index that had been announced as committed or applied at the oddity's latest occurrence.
    commit_index: Index,
}

impl Oddity {
    /// Whether the run has continued for so long since the oddity that the test harness must have accepted it.
    fn was_tolerated(&self, kind: OddityKind, commit_index: Index) -> bool {
        let entries_max = match kind {
            OddityKind::FirstSkips | OddityKind::GoesBack(_) | OddityKind::SnapshotOffByOne => {
                COMMITS_AFTER_TEST_FAILURE_MAX
            }
            // Neither can occur with the 2026 harness, and the others stop at once.
            OddityKind::AfterCrash | OddityKind::Jumps => 0,
        };
        commit_index - self.commit_index > entries_max
    }
}

impl TraceFacts {
    pub(super) fn record_oddity(&mut self, kind: OddityKind, text: String) {
        let commit_index = self.stalls.commit_index;
        match self.apply_order.oddities.get_mut(&kind) {
            // Keep the first occurrence, because that is the one that a test harness reports.
            Some(first) if !first.was_tolerated(kind, commit_index) => {
                first.note.times += 1;
                first.commit_index = commit_index;
            }
            _ => {
                let oddity = Oddity { note: Note::new(self.line, text), commit_index };
                self.apply_order.oddities.insert(kind, oddity);
            }
        }
    }

    pub(super) fn has_noted_step_back(&self) -> bool {
        self.apply_order.oddities.keys().any(|kind| matches!(kind, OddityKind::GoesBack(_)))
    }

    pub(super) fn apply_notes(&self) -> impl Iterator<Item = Note> {
        self.apply_order.oddities.iter().map(|(kind, oddity)| {
            let is_hint = oddity.was_tolerated(*kind, self.stalls.commit_index);
            Note { is_hint, ..oddity.note.clone() }
        })
    }
}
