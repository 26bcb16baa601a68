//! The output of `run`: events, notes and remarks as they occur, then final states and the verdict, as text or JSON.
//!
//! Programs rely on the layout of the lines, so it must not change. Sentences for people may be reworded.

use super::args::RunArgs;
use super::records::{
    BackLine, MistakeLine, NoteLine, QuestionLine, RemarkLine, StateLine, VerdictLine,
    ViolationLine,
};
use super::requests;
use crate::cli::commands::wal::describe::LogJson;
use crate::cli::json::{Pairs, Record};
use crate::cli::output::{self, Output};
use crate::cli::sources::LoadError;
use crate::judge::TraceWriter;
use crate::raft::text::{for_json, hex};
use crate::session::{Failure, Observer, RequestLog, Verdict};
use crate::sim::check::Violation;
use crate::sim::cluster::{ClusterEvent, ClusterView, NoEffect, NodeView};
use crate::sim::explain::trace::lines::{json_line, trace_line};
use crate::sim::play::field::Field;
use crate::sim::play::field_value::process_word;
use crate::sim::play::pointing::without_pointing;
use crate::sim::play::state_line;
use crate::sim::play::statement::{Question, SourcePosition};
use serde_json::Map;

/// The warning for a play without expectations, such as a truncated file.
const EXPECTS_NOTHING: &str = "it expects nothing";

/// Appended to the verdict if an invariant was violated but no expectation failed.
const EXPECTATIONS_HOLD: &str = "; all of the play's expectations hold";

/// The result of replaying the records of server processes: a summary or an error. `None` for a play.
pub type RecordsSummary<'a> = Option<&'a Result<String, String>>;

/// The observer that prints one play's output.
pub struct Report<'a> {
    name: &'a str,
    /// Added to the verdict.
    pub hidden_file_notice: Option<String>,
    /// Whether the play expects anything, so that it can fail.
    has_expectations: bool,
    args: &'a RunArgs,
    out: &'a mut Output,
    /// The position of the current statement.
    position: SourcePosition,
    /// The violations so far, each with the statement during which it occurred.
    violations: Vec<(SourcePosition, Violation)>,
    /// A violation that the play did not expect.
    unexpected: Option<Violation>,
    requests: RequestLog,
    /// Set with `--messages`, and cleared at the play's first `back` statement.
    trace_writer: Option<TraceWriter>,
}

impl<'a> Report<'a> {
    pub fn new(
        name: &'a str,
        has_expectations: bool,
        args: &'a RunArgs,
        out: &'a mut Output,
    ) -> Self {
        Self {
            name,
            hidden_file_notice: None,
            has_expectations,
            args,
            out,
            position: SourcePosition::START,
            violations: Vec::new(),
            unexpected: None,
            requests: RequestLog::whole(),
            trace_writer: if args.messages { Some(TraceWriter::default()) } else { None },
        }
    }

    /// With `--state`, prints the final state of every server.
    pub fn print_states(&mut self, view: ClusterView<'_>) {
        if !self.args.state {
            return;
        }
        for node in view.nodes() {
            if self.args.json {
                self.print_json(&state_object(node));
            } else {
                self.out.line(&state_line(node));
            }
        }
    }

    /// With `--requests`, prints the clients' requests and their answers.
    pub fn print_requests(&mut self) {
        if !self.args.requests {
            return;
        }
        if self.args.json {
            for record in self.requests.iter() {
                self.out.json(&requests::request_object(record).to_json(Some(self.name)));
            }
        } else {
            for line in requests::table(&self.requests) {
                self.out.line(&line);
            }
        }
    }

    pub fn print_verdict(&mut self, verdict: &Verdict, records_summary: RecordsSummary<'_>) {
        let notice = self.hidden_file_notice.take();
        if self.args.json {
            if let Some(notice) = notice {
                output::print_error(&format!("{}: warning: {notice}", self.name));
            }
            self.print_json(&self.verdict_object(verdict, records_summary));
        } else {
            self.print_likely_cause(verdict);
            let notice = notice.map(|notice| format!(" ({notice})")).unwrap_or_default();
            self.out.line(&(self.verdict_text(verdict, records_summary) + &notice));
        }
        self.out.flush();
    }

    /// If a statement failed or the budget ran out, prints any unexpected invariant violation, which is usually the
    /// cause. With `--trace` it has already been printed.
    fn print_likely_cause(&mut self, verdict: &Verdict) {
        let needs_no_alarm =
            self.args.trace || *verdict == Verdict::Held || failed_by_invariant(verdict);
        if needs_no_alarm {
            return;
        }
        let Some(unexpected) = &self.unexpected else { return };
        if let Some((position, violation)) =
            self.violations.iter().find(|(_, violation)| violation == unexpected)
        {
            self.out.line(&alarm_text(self.name, *position, violation));
        }
    }

    /// Where and why the run failed, if it did.
    fn failure(
        &self,
        verdict: &Verdict,
        records_summary: RecordsSummary<'_>,
    ) -> Option<(SourcePosition, String)> {
        match verdict {
            Verdict::Held => match records_summary {
                Some(Err(divergence)) => Some((self.position, divergence.clone())),
                _ => None,
            },
            Verdict::Failed { place: position, failure } => Some((*position, failure.to_string())),
            Verdict::OverBudget { place: position, budget } => {
                let reason = format!(
                    "it exceeded its budget of {budget} server ticks and deliveries; raise the limit with --budget"
                );
                Some((*position, reason))
            }
        }
    }

    fn verdict_text(&self, verdict: &Verdict, records_summary: RecordsSummary<'_>) -> String {
        let name = self.name;
        if let Some((position, reason)) = self.failure(verdict, records_summary) {
            if records_summary.is_some() {
                // Records have no lines to point at.
                return format!("FAILED {name}: {reason}");
            }
            let suffix = if self.has_expectations && failed_by_invariant(verdict) {
                EXPECTATIONS_HOLD
            } else {
                ""
            };
            return format!("FAILED {name}:{position}: {reason}{suffix}");
        }
        if let Some(Ok(summary)) = records_summary {
            format!("ok {name}: {summary}")
        } else if self.has_expectations {
            format!("ok {name}")
        } else if self.args.strict {
            format!("FAILED {name}: {EXPECTS_NOTHING}")
        } else {
            format!("ok {name}: {EXPECTS_NOTHING}")
        }
    }

    fn verdict_object(
        &self,
        verdict: &Verdict,
        records_summary: RecordsSummary<'_>,
    ) -> VerdictLine {
        let mut record =
            VerdictLine { verdict: "ok", line: None, column: None, why: None, failed: None };
        if let Some((position, reason)) = self.failure(verdict, records_summary) {
            let is_over_budget = matches!(verdict, Verdict::OverBudget { .. });
            record.verdict = if is_over_budget { "over-budget" } else { "failed" };
            record.line = Some(position.line);
            record.column = Some(position.column);
            record.why = Some(reason);
            record.failed = match verdict {
                Verdict::Held => Some("record"),
                Verdict::Failed { failure, .. } => Some(failure_kind(failure)),
                Verdict::OverBudget { .. } => None,
            };
        } else if !self.has_expectations {
            record.why = Some(EXPECTS_NOTHING.to_owned());
            if self.args.strict {
                record.verdict = "failed";
                record.failed = Some("nothing-expected");
            }
        } else if let Some(Ok(summary)) = records_summary {
            record.why = Some(summary.clone());
        }
        record
    }

    /// Prints `record` with `--json`, and otherwise `texts` as notes.
    fn print_note(&mut self, position: SourcePosition, record: &impl Record, texts: &[&str]) {
        if self.args.quiet {
            return;
        }
        if self.args.json {
            self.print_json(record);
            return;
        }
        for text in texts {
            self.out.line(&format!("{}:{}: note: {text}", self.name, position.line));
        }
    }

    fn print_json(&mut self, record: &impl Record) {
        self.out.json(&record.to_json(Some(self.name)));
    }

    // Kept out of line: if inlined, its setup would run at every step, and cost 2% of an idle tick.
    #[cold]
    fn print_messages(&mut self, events: &[ClusterEvent], view: ClusterView<'_>) {
        let Some(writer) = &mut self.trace_writer else { return };
        for line in writer.lines(events, view) {
            self.out.json(&line.to_string());
        }
    }
}

/// The JSON line for an unreadable play.
pub fn load_error_json(error: &LoadError) -> String {
    let record = MistakeLine {
        line: error.position.map(|position| position.line),
        column: error.position.map(|position| position.column),
        text: &error.reason,
    };
    record.to_json(Some(&error.name))
}

/// Whether the play failed only because an invariant was violated.
pub fn failed_by_invariant(verdict: &Verdict) -> bool {
    matches!(verdict, Verdict::Failed { failure: Failure::Broken(_), .. })
}

fn alarm_text(name: &str, position: SourcePosition, violation: &Violation) -> String {
    format!("ALARM {name}:{position}: {}", violation.sentence())
}

impl Observer for Report<'_> {
    fn begins(&mut self, position: SourcePosition) {
        self.position = position;
    }

    fn happened(&mut self, events: &[ClusterEvent]) {
        if self.args.requests {
            self.requests.observe(events);
        }
        if self.out.is_closed() || self.args.quiet {
            return;
        }
        if self.args.json {
            for event in events {
                self.out.json(&json_line(event, self.name, self.position.line));
            }
        } else if self.args.trace {
            for event in events {
                self.out.line(&trace_line(event));
            }
        }
    }

    fn stepped(&mut self, events: &[ClusterEvent], view: ClusterView<'_>) {
        if self.trace_writer.is_some() {
            self.print_messages(events, view);
        }
    }

    fn violated(&mut self, violation: &Violation) {
        self.violations.push((self.position, violation.clone()));
        if self.args.json {
            self.print_json(&violation_object(violation, self.position));
        } else if self.args.trace {
            self.out.line(&alarm_text(self.name, self.position, violation));
        }
    }

    fn note(&mut self, position: SourcePosition, text: &str) {
        self.print_note(
            position,
            &NoteLine { line: position.line, text },
            &[&without_pointing(text)],
        );
    }

    fn asked(&mut self, position: SourcePosition, question: &Question) {
        let answers = question.choices.iter().map(|choice| &*choice.text).collect();
        let text = &question.text;
        let record = QuestionLine { line: position.line, text, answers, right: question.right + 1 };
        let answer = format!("the right answer: {}", question.choices[question.right].text);
        self.print_note(position, &record, &[&without_pointing(&question.text), &answer]);
    }

    fn went_back(&mut self, position: SourcePosition, mark: &str, view: ClusterView<'_>) {
        self.trace_writer = None;
        let record =
            BackLine { line: position.line, mark, id: view.last_event().0, tick: view.now() };
        let text = format!("the cluster is back in its state at `mark {mark}`");
        self.print_note(position, &record, &[&text]);
    }

    fn remark(&mut self, position: SourcePosition, reason: NoEffect) {
        let text = &remark_text(reason);
        self.print_note(position, &RemarkLine { line: position.line, text }, &[text]);
    }

    fn unexpected(&mut self, violation: &Violation) {
        self.unexpected = Some(violation.clone());
    }
}

/// Describes why a statement had no effect. Omits "no effect:" if the reason is clear alone, or the effect was partial.
fn remark_text(reason: NoEffect) -> String {
    match reason {
        NoEffect::Damaged(_) | NoEffect::QuietTicks(_) | NoEffect::SyncPending(_) => {
            reason.to_string()
        }
        _ => format!("no effect: {reason}"),
    }
}

fn state_object(node: NodeView<'_>) -> StateLine<'_> {
    StateLine {
        node: node.id(),
        process: process_word(node),
        role: Field::Role.read(node).to_string(),
        term: node.hard_state().term,
        vote: node.hard_state().vote,
        leader: node.leader(),
        commit: node.commit_index(),
        applied: node.applied_index(),
        first: node.log().first_index(),
        store: store_fields(node),
        log: LogJson(node.log()),
    }
}

/// The field `kv`, and `kv_hex` if some key or value is not UTF-8.
fn store_fields(node: NodeView<'_>) -> Pairs {
    let is_text = |bytes: &[u8]| str::from_utf8(bytes).is_ok();
    let mut text_entries = Map::new();
    let mut hex_entries = Map::new();
    for (key, entry) in node.store().iter() {
        let name = for_json(key);
        // If a binary key is escaped as `\xff` and a text key is literally `\xff`, keep the text key.
        if is_text(key) || !text_entries.contains_key(&name) {
            text_entries.insert(name, for_json(&entry.value).into());
        }
        if !is_text(key) || !is_text(&entry.value) {
            hex_entries.insert(hex(key), hex(&entry.value).into());
        }
    }
    let mut fields = vec![("kv", text_entries.into())];
    if !hex_entries.is_empty() {
        fields.push(("kv_hex", hex_entries.into()));
    }
    fields
}

fn violation_object(violation: &Violation, position: SourcePosition) -> ViolationLine {
    ViolationLine {
        line: position.line,
        id: violation.event.0,
        tick: violation.tick,
        node: violation.node,
        invariant: violation.invariant.to_string(),
        text: violation.to_string(),
        rules: violation.broken_rules().map(|rule| rule.to_string()).collect(),
        wiped: violation.outside.wiped,
        rotted: violation.outside.rotted,
        start: violation.doubtful_start(),
        lease: violation.lease_failure(),
    }
}

/// The `failed` field of the verdict.
fn failure_kind(failure: &Failure) -> &'static str {
    match failure {
        Failure::Unmet(_) | Failure::NotWithin { .. } => "expectation",
        Failure::Broken(_) => "invariant",
        Failure::Action(_) | Failure::Diverged => "statement",
    }
}
