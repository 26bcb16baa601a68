//! Decides whether an existing file may be overwritten without asking, based on its contents. [`crate::user_files`]
//! states the rule.

use crate::raft::text::checksum::{self, PICTURE, RECORDING, SLIDES};
use crate::session::Simulation;
use crate::session::course::grading::has_better_answer;

/// Whether `old` is identical to `new`, or both are unedited exports of the same kind.
///
/// A different saved run does not count, because it may be the only record of what the user did.
pub(crate) fn is_superseded(old: &[u8], new: &str) -> bool {
    let Ok(old) = str::from_utf8(old) else { return false };
    let are_both_unedited = |kind| checksum::matches(old, kind) && checksum::matches(new, kind);
    old == new || [PICTURE, RECORDING, SLIDES].into_iter().any(are_both_unedited)
}

/// What the user would lose if a file were replaced.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Loss {
    Nothing,
    /// The answer in an earlier hand-in for the current task.
    Answer,
    OtherFile,
}

impl Loss {
    pub(crate) fn of_replacing(old: &[u8], new: &str, simulation: &Simulation) -> Self {
        if old.is_empty() || is_superseded(old, new) {
            return Self::Nothing;
        }
        let Some((open, _)) = simulation.play() else { return Self::OtherFile };
        match str::from_utf8(old).ok().and_then(|old| has_better_answer(&open.play, old, new)) {
            Some(true) => Self::Answer,
            Some(false) => Self::Nothing,
            None => Self::OtherFile,
        }
    }
}
