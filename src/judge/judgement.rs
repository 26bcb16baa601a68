//! The judgement: the report on a trace, with what its verdict rests on and how its fields were read.

use super::mistakes::Mistake;
use super::report::{Doubt, Note, StallFacts, Totals, TraceOutcome, TraceReport};

/// The judge's whole result for a trace. A [`TraceReport`] is its first four fields.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct TraceJudgement {
    pub outcome: TraceOutcome,
    pub totals: Totals,
    /// Things that are worth knowing and change no exit code.
    pub notes: Vec<Note>,
    /// What the run was last seen doing.
    pub progress: StallFacts,
    /// If the verdict rests on a line not being there: a sentence, without its full stop, on which line would clear
    /// the server. `None` if the lines that are there prove it, or if there is no verdict.
    pub missing_line: Option<String>,
    /// How the fields without a known spelling were read: one phrase for each type of message.
    pub reading: Vec<String>,
    pub(super) mistake: Option<Mistake>,
}

impl TraceJudgement {
    /// For a trace of which no line can be read, such as a file that does not open.
    pub fn unread(why: String) -> Self {
        Self {
            outcome: TraceOutcome::CannotJudge(Doubt { line: None, why }),
            totals: Totals::default(),
            notes: Vec::new(),
            progress: StallFacts::default(),
            missing_line: None,
            reading: Vec::new(),
            mistake: None,
        }
    }

    /// What to look for in one's own code; `None` if there is no verdict. Where the trace tells apart several mistakes
    /// with the same likely cause, this is more exact than [`super::LikelyCause::advice`].
    pub fn advice(&self) -> Option<&'static str> {
        let TraceOutcome::Broken(verdict) = &self.outcome else { return None };
        match self.mistake {
            Some(mistake) => Some(mistake.advice()),
            None => verdict.causes.first().map(|cause| cause.advice()),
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
