//! The result of judging a trace: the report, the verdict's assumptions, and how unfamiliar fields were interpreted.

use super::mistakes::Mistake;
use super::report::{Doubt, Note, StallFacts, Totals, TraceOutcome, TraceReport};

/// The judge's whole result for a trace. A [`TraceReport`] is its first four fields.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct TraceJudgement {
    pub outcome: TraceOutcome,
    pub totals: Totals,
    /// Observations that do not affect the exit code.
    pub notes: Vec<Note>,
    /// The run's last commit and what followed it, for diagnosing a stall.
    pub progress: StallFacts,
    /// If the verdict assumes that the trace omits nothing, this sentence (without a full stop) describes the omitted
    /// line that would prove the server correct. `None` if the verdict needs no such assumption, or if there is no
    /// verdict.
    pub missing_line: Option<String>,
    /// How the fields without a known spelling were read: one phrase for each type of message.
    pub reading: Vec<String>,
    pub(super) mistake: Option<Mistake>,
    pub(super) has_change_of_voters: bool,
}

impl TraceJudgement {
    /// Creates the judgement for a trace that cannot be read at all, such as a file that does not open.
    pub fn unread(why: String) -> Self {
        Self {
            outcome: TraceOutcome::CannotJudge(Doubt { line: None, why }),
            totals: Totals::default(),
            notes: Vec::new(),
            progress: StallFacts::default(),
            missing_line: None,
            reading: Vec::new(),
            mistake: None,
            has_change_of_voters: false,
        }
    }

    /// Advice on where to look for the bug in the traced program; `None` if there is no verdict. If the trace
    /// distinguishes between several mistakes with the same likely cause, this is more specific than
    /// [`super::LikelyCause::advice`].
    pub fn advice(&self) -> Option<&'static str> {
        let TraceOutcome::Broken(verdict) = &self.outcome else { return None };
        match self.mistake {
            Some(mistake) => Some(mistake.advice()),
            None => verdict.causes.first().map(|cause| cause.advice()),
        }
    }

    /// Sentences about the causes that the judge cannot check in this trace. `None` if there are none, or if the trace
    /// cannot be judged.
    pub fn unchecked(&self) -> Option<&'static str> {
        match self.outcome {
            TraceOutcome::Broken(_) if self.has_change_of_voters => Some(
                "The voters change in this trace, and the rules for such a change were not checked. One of those, such as \
                 both-majorities or one-change-at-a-time, may be the real cause.",
            ),
            TraceOutcome::NothingProved if self.has_change_of_voters => Some(
                "The voters change in this trace, and the rules for such a change were not checked.",
            ),
            _ => None,
        }
    }

    /// The label before the verdict, without its colon.
    pub fn wording(&self) -> &'static str {
        if self.missing_line.is_some() { "Proved, unless a line is missing" } else { "Proved" }
    }
}

impl From<TraceJudgement> for TraceReport {
    fn from(judgement: TraceJudgement) -> Self {
        let TraceJudgement { outcome, totals, notes, progress, .. } = judgement;
        Self { outcome, totals, notes, progress }
    }
}
