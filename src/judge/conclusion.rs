//! Decides a trace's outcome: whether an accusation is final or must wait for more lines, or the trace cannot be
//! judged.

use super::facts::JudgingEnd;
use super::facts::accusation::Accusation;
use super::record::{TraceLine, TraceRecord};
use super::report::{Doubt, Note, TraceOutcome};
use super::{Judge, TraceJudgement};

impl Judge {
    /// Judges the next record. Returns its line, numbered in the order of judging.
    pub(super) fn judge_record(&mut self, record: &TraceRecord) -> TraceLine {
        self.record_count += 1;
        let line = TraceLine { order: self.record_count, ..record.line };
        self.reader.check(line, &record.event);
        if self.outcome.is_some() {
            return line;
        }
        match self.facts.judge_event(line, &record.event) {
            Err(JudgingEnd::Unreadable(why)) => {
                let unreadable = TraceOutcome::CannotJudge(Doubt { line: Some(line), why });
                self.outcome = Some(self.settled_outcome().unwrap_or(unreadable));
                return line;
            }
            // Only the first accusation is kept: later ones may be its consequences.
            Err(JudgingEnd::Broken(accusation)) => {
                self.pending.get_or_insert(accusation);
            }
            Ok(()) => {}
        }
        if self.pending.is_some() && !self.facts.may_be_second_run() {
            self.outcome = self.settled_outcome();
        }
        line
    }

    fn accusation(&self) -> Option<&Accusation> {
        self.pending.as_deref().or_else(|| self.facts.deferred_accusation())
    }

    /// The outcome of the accusation if no more lines follow. Returns `None` if there is no accusation, or if its proof
    /// relies on a kind of line that the trace has not shown yet.
    fn settled_outcome(&self) -> Option<TraceOutcome> {
        let accusation = self.accusation()?;
        let mut unclear = self.facts.coverage.unclear.iter();
        if let Some((line, why)) = unclear.find(|(line, _)| *line <= accusation.verdict.line) {
            return Some(TraceOutcome::CannotJudge(Doubt { line: Some(*line), why: why.clone() }));
        }
        if accusation.gaps.iter().any(|gap| self.facts.advice_for_open_gap(gap).is_some()) {
            return None;
        }
        Some(TraceOutcome::Broken(Box::new(accusation.verdict.clone())))
    }

    /// The judgement on the records so far. `torn_lines` are the truncated lines at the ends of the files.
    pub(super) fn conclude(&self, torn_lines: impl Iterator<Item = TraceLine>) -> TraceJudgement {
        let outcome = self.current_outcome();
        let mut notes = self.facts.notes();
        if outcome == TraceOutcome::NothingProved {
            for (line, why) in &self.facts.coverage.unclear {
                notes.push(Note::new(*line, why.clone()));
            }
            for line in torn_lines {
                let text = "this line was skipped: it is cut short, or is not valid JSON";
                notes.push(Note::new(line, text.to_owned()));
            }
        }
        notes.sort_by_key(|note| (note.line.file, note.line.number));
        let accusation = match outcome {
            TraceOutcome::Broken(_) => self.accusation(),
            _ => None,
        };
        TraceJudgement {
            outcome,
            totals: self.totals(),
            notes,
            progress: self.facts.progress(),
            missing_line: accusation.and_then(|accusation| accusation.missing_line.clone()),
            mistake: accusation.and_then(|accusation| accusation.mistake),
            has_change_of_voters: self.facts.coverage.has_change_of_voters,
            reading: Vec::new(),
        }
    }

    fn current_outcome(&self) -> TraceOutcome {
        if let Some(outcome) = self.outcome.clone().or_else(|| self.settled_outcome()) {
            return outcome;
        }
        match self.doubt() {
            Some(doubt) => TraceOutcome::CannotJudge(doubt),
            None => TraceOutcome::NothingProved,
        }
    }

    /// Why the trace cannot be judged, if it ends without a verdict. `None` means that it passes.
    fn doubt(&self) -> Option<Doubt> {
        if let Some(accusation) = self.accusation()
            && let Some(why) =
                accusation.gaps.iter().find_map(|gap| self.facts.advice_for_open_gap(gap))
        {
            return Some(Doubt { line: Some(accusation.verdict.line), why });
        }
        if self.record_count == 0 {
            return Some(Doubt { line: None, why: self.reader.no_trace_advice() });
        }
        self.facts
            .insufficient_evidence(self.reader.skipped_lines, self.reader.unknown_type.as_deref())
    }
}
