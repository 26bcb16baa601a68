//! Unusual applies, which may explain a failed test. Each becomes a note, or only a hint if the run continues after it.
//! None is a verdict, because a trace may end for any reason.

use super::TraceFacts;
use crate::judge::mistakes::Mistake;
use crate::judge::record::Index;
use crate::judge::report::Note;

/// Most testers stop as soon as they reject an apply, but the tester of 2026 continues for a few entries.
const ENTRIES_AFTER_OBJECTION_MAX: Index = 20;

/// An apply that a correct server may make too, but that may also be why a test has failed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum OddityKind {
    AfterCrash,
    FirstSkips,
    GoesBack(Mistake),
    SnapshotOffByOne,
    /// Only a snapshot that no line shows can explain it.
    Jumps,
}

#[derive(Debug)]
pub(super) struct Oddity {
    note: Note,
    /// The highest index that was announced or applied when it last happened.
    commit_index: Index,
}

impl Oddity {
    /// Whether the run has gone on too far for a tester to have objected.
    fn was_tolerated(&self, kind: OddityKind, commit_index: Index) -> bool {
        let entries_max = match kind {
            OddityKind::FirstSkips | OddityKind::GoesBack(_) | OddityKind::SnapshotOffByOne => {
                ENTRIES_AFTER_OBJECTION_MAX
            }
            // With the tester of 2026, neither can occur.
            OddityKind::AfterCrash | OddityKind::Jumps => 0,
        };
        commit_index - self.commit_index > entries_max
    }
}

impl TraceFacts {
    pub(super) fn record_oddity(&mut self, kind: OddityKind, text: String) {
        let commit_index = self.stalls.commit_index;
        match self.apply_order.oddities.get_mut(&kind) {
            // Keep the first occurrence, because that is the one that a tester reports.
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
