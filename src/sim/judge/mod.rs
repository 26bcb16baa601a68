//! The judge: reads the messages of anybody's Raft, and names the first line that proves a rule broken.
//!
//! ```text
//!   lines ──▶ read ──▶ records ──▶ facts ──▶ TraceReport
//!             any spelling         two bounds on each log, votes, commits
//! ```
//!
//! It shares only the names of rules and invariants with Granary's own Raft. The manual's page `your-raft` describes
//! the trace. For a test of your own:
//!
//! ```
//! use granary::judge::{TraceOutcome, judge};
//!
//! let trace = r#"
//!     {"raft":"start","node":"n1"}
//!     {"raft":"send","src":"n1","dest":"n2","body":{"type":"heartbeat","msg_id":1,"term":1}}
//! "#;
//! let TraceOutcome::Broken(verdict) = judge([trace.as_bytes()], &[]).outcome else { panic!("it was not elected") };
//! assert_eq!(verdict.line.number, 3);
//! assert_eq!(verdict.proved, "n1 leads term 1, in which it never asked for votes");
//! ```

mod causes;
mod facts;
mod read;
mod recent;
mod record;
#[doc(hidden)]
pub mod replay;
mod report;
mod writer;

pub use causes::LikelyCause;
pub use read::LINE_BYTES_MAX;
pub use read::fields::FieldSpelling;
pub use record::TraceLine;
pub use report::{
    Doubt, Evidence, Note, StallFacts, Totals, TraceOutcome, TraceReport, TraceVerdict,
};
#[doc(hidden)]
pub use writer::TraceWriter;

use facts::gaps::Gap;
use facts::{JudgingEnd, TraceFacts};
use read::fields::FieldNames;
use read::merge::Merge;
use read::{FileCursor, TraceReader};
use record::TraceRecord;
use std::io::BufRead;

/// Judges one trace: a single file, or one file for each server. `spellings` are what `--field` teaches.
pub fn judge<R: BufRead>(
    files: impl IntoIterator<Item = R>,
    spellings: &[FieldSpelling],
) -> TraceReport {
    let mut judge = Judge::new(spellings);
    let mut merge = Merge::new(files);
    while !judge.has_ended()
        && let Some(record) = merge.next(&mut judge.reader, &mut judge.facts.names, &mut |_, _| {})
    {
        judge.take(&record);
    }
    judge.report(merge.torn())
}

/// A judge that is given one line at a time, while the run goes on.
#[doc(hidden)]
#[derive(Debug)]
pub struct Judge {
    reader: TraceReader,
    /// For the lines that are given one at a time.
    cursor: FileCursor,
    facts: TraceFacts,
    records: u64,
    /// A verdict that waits for these gaps to be closed.
    pending: Option<(Box<TraceVerdict>, Vec<Gap>)>,
    ending: Option<TraceOutcome>,
}

impl Judge {
    pub fn new(spellings: &[FieldSpelling]) -> Self {
        let reader = TraceReader::new(FieldNames::new(spellings));
        Self {
            reader,
            cursor: FileCursor::default(),
            facts: TraceFacts::default(),
            records: 0,
            pending: None,
            ending: None,
        }
    }

    /// Takes the next line, without its line break.
    pub fn line(&mut self, bytes: &[u8]) {
        self.reader.read(bytes, &mut self.facts.names, &mut self.cursor);
        while let Some(record) = self.cursor.records.pop_front() {
            self.take(&record);
        }
    }

    /// Whether no further line can change the outcome.
    pub fn has_ended(&self) -> bool {
        self.ending.is_some()
    }

    pub fn totals(&self) -> Totals {
        self.facts.totals()
    }

    pub fn finish(&self) -> TraceReport {
        self.report(self.cursor.torn.into_iter())
    }

    /// Gives the record's line with its place in the order of judging.
    fn take(&mut self, record: &TraceRecord) -> TraceLine {
        self.records += 1;
        let line = TraceLine { order: self.records, ..record.line };
        if self.has_ended() {
            return line;
        }
        match self.facts.take(line, &record.event) {
            Err(JudgingEnd::Unreadable(why)) => {
                self.ending = Some(TraceOutcome::CannotJudge(Doubt { line: Some(line), why }));
            }
            // Whatever follows a broken rule would rest on it.
            Err(JudgingEnd::Broken(verdict, gaps)) => {
                self.pending.get_or_insert((verdict, gaps));
            }
            Ok(()) => {}
        }
        if let Some((verdict, gaps)) = self.pending.as_ref().filter(|_| self.ending.is_none()) {
            let unclear =
                self.facts.coverage.unclear.first().filter(|unclear| unclear.0 <= verdict.line);
            if let Some((line, why)) = unclear {
                self.ending =
                    Some(TraceOutcome::CannotJudge(Doubt { line: Some(*line), why: why.clone() }));
            } else if gaps.iter().all(|gap| self.facts.open_gap(gap).is_none()) {
                self.ending = Some(TraceOutcome::Broken(verdict.clone()));
            }
        }
        line
    }

    fn report(&self, torn: impl Iterator<Item = TraceLine>) -> TraceReport {
        let open = self.pending.as_ref().and_then(|(verdict, gaps)| {
            let why = gaps.iter().find_map(|gap| self.facts.open_gap(gap))?;
            Some(Doubt { line: Some(verdict.line), why })
        });
        let too_little =
            || self.facts.too_little(self.reader.skipped, self.reader.other_type.as_deref());
        let doubt = || open.or_else(too_little).map(TraceOutcome::CannotJudge);
        let outcome = self.ending.clone().or_else(doubt).unwrap_or(TraceOutcome::NothingProved);
        let note =
            |line, text: &str| Note { line, text: text.to_owned(), times: 1, is_hint: false };
        let mut notes = self.facts.notes();
        if outcome == TraceOutcome::NothingProved {
            notes.extend(self.facts.coverage.unclear.iter().map(|(line, why)| note(*line, why)));
            notes.extend(
                torn.map(|line| note(line, "the trace breaks off in this line, which was skipped")),
            );
        }
        notes.sort_by_key(|note| (note.line.file, note.line.number));
        TraceReport { outcome, totals: self.totals(), notes, progress: self.facts.progress() }
    }
}
