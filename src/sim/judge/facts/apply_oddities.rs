//! Odd applies: whether one is a verdict, a note or a hint depends on how far the run goes on after it.

use super::TraceFacts;
use super::accusation::Accusation;
use crate::sim::judge::record::Index;
use crate::sim::judge::report::Note;

/// Most testers stop at an apply that they object to, but that of 2026 goes on for a few entries.
const ENTRIES_AFTER_OBJECTION_MAX: Index = 20;

/// An apply that a correct server may make too, but that may also be why a test has failed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum OddityKind {
    AfterCrash,
    FirstSkips,
    GoesBack,
    SnapshotOffByOne,
    /// Only a snapshot that no line shows can explain it.
    Jumps,
}

#[derive(Debug)]
pub(super) struct Oddity {
    note: Note,
    /// The highest index that was announced or applied when it last happened.
    commit_index: Index,
    /// The verdict if the run ends without another commit, as it does if a tester objects.
    pub accusation: Option<Accusation>,
}

impl TraceFacts {
    pub(super) fn record_oddity(
        &mut self,
        kind: OddityKind,
        text: String,
        accusation: Option<Accusation>,
    ) {
        let commit_index = self.stalls.commit_index;
        // A tester that objects to these at all names the first.
        if matches!(kind, OddityKind::GoesBack | OddityKind::SnapshotOffByOne)
            && let Some(first) = self.apply_order.oddities.get_mut(&kind)
        {
            first.note.times += 1;
            first.commit_index = commit_index;
            return;
        }
        let keeps_earlier = self.apply_order.oddities.get(&kind).is_some_and(|earlier| {
            earlier.accusation.is_some() && earlier.commit_index == commit_index
        });
        if !keeps_earlier {
            let oddity = Oddity { note: Note::new(self.line, text), commit_index, accusation };
            self.apply_order.oddities.insert(kind, oddity);
        }
    }

    /// The accusation that stands if the trace ends here.
    pub fn accusation_at_end(&self) -> Option<&Accusation> {
        let oddities = self.apply_order.oddities.values();
        let mut last = oddities.filter(|oddity| oddity.commit_index == self.stalls.commit_index);
        last.find_map(|oddity| oddity.accusation.as_ref())
    }

    /// An oddity is only a hint if the run has gone on after it.
    pub(super) fn apply_notes(&self) -> impl Iterator<Item = Note> {
        self.apply_order.oddities.iter().map(|(kind, oddity)| {
            let entries_max = match kind {
                OddityKind::FirstSkips | OddityKind::GoesBack | OddityKind::SnapshotOffByOne => {
                    ENTRIES_AFTER_OBJECTION_MAX
                }
                // With the tester of 2026, neither can occur.
                OddityKind::AfterCrash | OddityKind::Jumps => 0,
            };
            let is_hint = self.stalls.commit_index - oddity.commit_index > entries_max;
            Note { is_hint, ..oddity.note.clone() }
        })
    }
}
