//! The judge reads a message trace from any Raft implementation, and reports the first line that proves a rule broken.
//! Use it to check a trace from your own tests, without running `granary-tui judge`.
//!
//! ```text
//!   lines ──▶ read ──▶ records ──▶ facts ──▶ TraceJudgement
//!             any spelling         two bounds on each log, votes, commits
//! ```
//!
//! It shares only the names of rules and invariants with Granary's own Raft. The manual's page `your-raft` describes
//! the trace. For a test of your own:
//!
//! ```
//! use granary::judge::{TraceJudgement, TraceOutcome};
//!
//! let trace = r#"
//!     {"raft":"start","node":"n1"}
//!     {"raft":"send","src":"n1","dest":"n2","body":{"type":"heartbeat","msg_id":1,"term":1}}
//! "#;
//! let judgement = TraceJudgement::of([trace.as_bytes()], &[]);
//! assert_eq!(judgement.wording(), "Proved, unless a line is missing");
//! let TraceOutcome::Broken(verdict) = judgement.outcome else { panic!("it was not elected") };
//! assert_eq!(verdict.line.number, 3);
//! assert_eq!(verdict.proved, "n1 leads term 1, in which it never asked for votes");
//! ```

mod causes;
mod conclusion;
mod facts;
mod judgement;
mod mistakes;
mod read;
mod recent;
mod record;
#[doc(hidden)]
pub mod replay;
mod report;
mod writer;

pub use causes::LikelyCause;
pub use judgement::TraceJudgement;
pub use read::LINE_BYTES_MAX;
pub use read::spellings::FieldSpelling;
pub use record::TraceLine;
pub use report::{
    Doubt, Evidence, Note, StallFacts, Totals, TraceOutcome, TraceReport, TraceVerdict,
};
#[doc(hidden)]
pub use writer::TraceWriter;

use facts::TraceFacts;
use facts::accusation::Accusation;
use read::merge::Merge;
use read::spellings::FieldNames;
use read::{FileCursor, TraceReader};
use std::io::BufRead;

/// Like [`TraceJudgement::of`], but without the fields `missing_line` and `reading`.
pub fn judge<R: BufRead>(
    files: impl IntoIterator<Item = R>,
    spellings: &[FieldSpelling],
) -> TraceReport {
    TraceJudgement::of(files, spellings).into()
}

impl TraceJudgement {
    /// Judges one trace: a single file, or one file for each server. `spellings` come from `--field`.
    pub fn of<R: BufRead>(files: impl IntoIterator<Item = R>, spellings: &[FieldSpelling]) -> Self {
        let mut judge = Judge::new(spellings);
        let mut merge = Merge::new(files);
        let mut ignore_text = |_: TraceLine, _: &[u8]| {};
        while !judge.has_ended()
            && let Some(record) =
                merge.next(&mut judge.reader, &mut judge.facts.names, &mut ignore_text)
        {
            judge.judge_record(&record);
        }
        judge.judgement_with(merge.torn_lines())
    }
}

/// A judge that is given one line at a time, while the run goes on.
#[doc(hidden)]
#[derive(Debug)]
pub struct Judge {
    reader: TraceReader,
    /// The read position for [`Self::line`]. Merged files have their own cursors.
    cursor: FileCursor,
    facts: TraceFacts,
    record_count: u64,
    /// The first accusation. It becomes the outcome once the trace has shown every kind of line that the proof relies
    /// on: see `facts::gaps`.
    pending: Option<Box<Accusation>>,
    /// The outcome, once later records cannot change it. The reader may still find that it has misread a field.
    outcome: Option<TraceOutcome>,
}

impl Judge {
    pub fn new(spellings: &[FieldSpelling]) -> Self {
        let reader = TraceReader::new(FieldNames::new(spellings));
        Self {
            reader,
            cursor: FileCursor::default(),
            facts: TraceFacts::default(),
            record_count: 0,
            pending: None,
            outcome: None,
        }
    }

    /// Takes the next line, without its line break.
    pub fn line(&mut self, bytes: &[u8]) {
        self.reader.read(bytes, &mut self.facts.names, &mut self.cursor);
        while let Some(record) = self.cursor.records.pop_front() {
            self.judge_record(&record);
        }
    }

    /// Whether no further line can change the outcome.
    pub fn has_ended(&self) -> bool {
        if self.reader.has_refused() {
            return true;
        }
        match self.outcome {
            Some(TraceOutcome::Broken(_)) => !self.reader.is_checking(),
            Some(_) => true,
            None => false,
        }
    }

    pub fn totals(&self) -> Totals {
        self.facts.totals()
    }

    pub fn finish(&self) -> TraceReport {
        self.judgement().into()
    }

    /// The judgement on the lines so far.
    pub fn judgement(&self) -> TraceJudgement {
        self.judgement_with(self.cursor.torn_line().into_iter())
    }

    /// Returns the judgement so far, or "cannot judge" if a field seems to be misread. `torn_lines` are the truncated
    /// lines at the ends of the files.
    fn judgement_with(&self, torn_lines: impl Iterator<Item = TraceLine>) -> TraceJudgement {
        let judgement =
            TraceJudgement { reading: self.reader.reading(), ..self.conclude(torn_lines) };
        if let Some(TraceOutcome::CannotJudge(_)) = self.outcome {
            return judgement;
        }
        let has_verdict = matches!(judgement.outcome, TraceOutcome::Broken(_));
        let Some(doubt) = self.reader.misreading(has_verdict) else { return judgement };
        let outcome = TraceOutcome::CannotJudge(doubt);
        TraceJudgement {
            outcome,
            notes: Vec::new(),
            missing_line: None,
            mistake: None,
            ..judgement
        }
    }
}
