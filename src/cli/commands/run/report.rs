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
use crate::cli::json::Record;
use crate::cli::output::Output;
use crate::cli::sources::LoadError;
use granary::check::Violation;
use granary::cluster::{ClusterEvent, ClusterView, NoEffect, NodeView};
use granary::explain::lines::{json_line, trace_line};
use granary::judge::TraceWriter;
use granary::play::field::Field;
use granary::play::field_value::process_word;
use granary::play::state_line;
use granary::play::statement::{Question, SourcePosition};
use granary::session::{Failure, Observer, RequestLog, Verdict};
use granary::text::{visible, visible_bytes};
use serde_json::Value;

/// The warning for a play without expectations, such as a truncated file.
const EXPECTS_NOTHING: &str = "it expects nothing";

/// Follows a violation that none of the play's expectations caught.
const EXPECTATIONS_HOLD: &str = "; all that the play expects holds";

/// The observer that prints one play's output.
pub struct Report<'a> {
    name: &'a str,
    /// Whether the play expects anything, so that it can fail.
    expects: bool,
    args: &'a RunArgs,
    out: &'a mut Output,
    /// The position of the current statement.
    place: SourcePosition,
    /// The violations so far, each with the statement during which it occurred.
    violations: Vec<(SourcePosition, Violation)>,
    /// A violation that the play did not expect.
    unexpected: Option<Violation>,
    requests: RequestLog,
    /// With `--messages`, until the play goes back.
    trace_writer: Option<TraceWriter>,
}

impl<'a> Report<'a> {
    pub fn new(name: &'a str, expects: bool, args: &'a RunArgs, out: &'a mut Output) -> Self {
        let (place, violations, requests) =
            (SourcePosition::START, Vec::new(), RequestLog::whole());
        let trace_writer = args.messages.then(TraceWriter::default);
        Self {
            name,
            expects,
            args,
            out,
            place,
            violations,
            unexpected: None,
            requests,
            trace_writer,
        }
    }

    /// With `--state`, prints the final state of every server.
    pub fn states(&mut self, view: ClusterView<'_>) {
        if !self.args.state {
            return;
        }
        for node in view.nodes() {
            if self.args.json {
                self.object(&state_object(node));
            } else {
                self.out.line(&state_line(node));
            }
        }
    }

    /// With `--requests`, prints the clients' requests and their answers.
    pub fn requests(&mut self) {
        if !self.args.requests {
            return;
        }
        if self.args.json {
            for record in self.requests.iter() {
                self.out.json(&requests::object(record).line(Some(self.name)));
            }
        } else {
            for line in requests::table(&self.requests) {
                self.out.line(&line);
            }
        }
    }

    /// Prints the verdict. An unexpected violation before a failed expectation is printed first, as it is usually the cause.
    /// For the records of server processes, `of_records` says what was checked, or why they do not fit together.
    pub fn verdict(&mut self, verdict: &Verdict, of_records: Option<&Result<String, String>>) {
        let divergence = of_records.and_then(|summary| summary.as_ref().err());
        let checked = of_records.and_then(|summary| summary.as_deref().ok());
        let failure = match verdict {
            Verdict::Held => divergence.map(|why| (self.place, why.to_owned())),
            Verdict::Failed { place, failure } => Some((*place, failure.to_string())),
            Verdict::OverBudget { place, budget } => Some((
                *place,
                format!(
                    "more work than its budget of {budget} server ticks and deliveries; --budget allows more"
                ),
            )),
        };
        if self.args.json {
            self.object(&self.verdict_object(verdict, failure, checked));
        } else {
            let is_reported = self.args.trace
                || matches!(
                    verdict,
                    Verdict::Held | Verdict::Failed { failure: Failure::Broken(_), .. }
                );
            let alarm = self
                .violations
                .iter()
                .find(|(_, violation)| Some(violation) == self.unexpected.as_ref());
            if let Some((place, violation)) = alarm.filter(|_| !is_reported) {
                self.out.line(&format!("ALARM {}:{place}: {}", self.name, violation.sentence()));
            }
            let line = match failure {
                None if checked.is_some() => {
                    format!("ok {}: {}", self.name, checked.unwrap_or_default())
                }
                None if self.expects => format!("ok {}", self.name),
                None if self.args.strict => format!("FAILED {}: {EXPECTS_NOTHING}", self.name),
                None => format!("ok {}: {EXPECTS_NOTHING}", self.name),
                // Records have no lines to point at.
                Some((_, why)) if of_records.is_some() => format!("FAILED {}: {why}", self.name),
                Some((place, why)) => {
                    let is_by_invariant = self.expects
                        && of_records.is_none()
                        && failed(verdict) == Some("invariant");
                    let suffix = if is_by_invariant { EXPECTATIONS_HOLD } else { "" };
                    format!("FAILED {}:{place}: {why}{suffix}", self.name)
                }
            };
            self.out.line(&line);
        }
        self.out.flush();
    }

    fn verdict_object(
        &self,
        verdict: &Verdict,
        failure: Option<(SourcePosition, String)>,
        checked: Option<&str>,
    ) -> VerdictLine {
        let is_empty = *verdict == Verdict::Held && failure.is_none() && !self.expects;
        let (word, failed) = match verdict {
            Verdict::Held if failure.is_some() => ("failed", Some("record")),
            Verdict::Held if is_empty && self.args.strict => ("failed", Some("nothing-expected")),
            Verdict::Held => ("ok", None),
            Verdict::Failed { .. } => ("failed", failed(verdict)),
            Verdict::OverBudget { .. } => ("over-budget", None),
        };
        let (place, why) = failure.unzip();
        let why = why.map(|why| visible(&why).into_owned());
        let why =
            why.or_else(|| is_empty.then_some(EXPECTS_NOTHING).or(checked).map(str::to_owned));
        let (line, column) = place.map(|place| (place.line, place.column)).unzip();
        VerdictLine { verdict: word, line, column, why, failed }
    }

    /// Prints `record` with `--json`, and otherwise `texts` as notes.
    fn print_note(&mut self, place: SourcePosition, record: &impl Record, texts: &[&str]) {
        if self.args.quiet {
            return;
        }
        if self.args.json {
            return self.object(record);
        }
        for text in texts {
            self.out.line(&format!("{}:{}: note: {text}", self.name, place.line));
        }
    }

    fn object(&mut self, record: &impl Record) {
        self.out.json(&record.line(Some(self.name)));
    }

    // Out of line, because its setup would cost every step of every run: 2% of an idle tick.
    #[cold]
    fn print_messages(&mut self, events: &[ClusterEvent], view: ClusterView<'_>) {
        for line in self.trace_writer.iter_mut().flat_map(|writer| writer.lines(events, view)) {
            self.out.json(&line.to_string());
        }
    }
}

/// The JSON line for an unreadable play.
pub fn mistake_line(unreadable: &LoadError) -> String {
    let (line, column) = unreadable.place.map(|place| (place.line, place.column)).unzip();
    MistakeLine { line, column, text: &visible(&unreadable.why) }.line(Some(&unreadable.name))
}

impl Observer for Report<'_> {
    fn begins(&mut self, place: SourcePosition) {
        self.place = place;
    }

    fn happened(&mut self, events: &[ClusterEvent]) {
        if self.args.requests {
            self.requests.observe(events);
        }
        if self.out.is_closed() || self.args.quiet {
            return;
        }
        for event in events {
            match (self.args.json, self.args.trace) {
                (true, _) => self.out.json(&json_line(event, self.name, self.place.line)),
                (false, true) => self.out.line(&trace_line(event)),
                (false, false) => return,
            }
        }
    }

    fn stepped(&mut self, events: &[ClusterEvent], view: ClusterView<'_>) {
        if self.trace_writer.is_some() {
            self.print_messages(events, view);
        }
    }

    fn violated(&mut self, violation: &Violation) {
        self.violations.push((self.place, violation.clone()));
        if self.args.json {
            self.object(&violation_object(violation, self.place));
        } else if self.args.trace {
            let (name, place) = (self.name, self.place);
            self.out.line(&format!("ALARM {name}:{place}: {}", violation.sentence()));
        }
    }

    fn note(&mut self, place: SourcePosition, text: &str) {
        self.print_note(place, &NoteLine { line: place.line, text: &visible(text) }, &[text]);
    }

    fn asked(&mut self, place: SourcePosition, question: &Question) {
        let answers = question.choices.iter().map(|choice| visible(&choice.text)).collect();
        let text = &visible(&question.text);
        let record = QuestionLine { line: place.line, text, answers, right: question.right + 1 };
        let right = format!("the right answer: {}", question.choices[question.right].text);
        self.print_note(place, &record, &[&question.text, &right]);
    }

    fn went_back(&mut self, place: SourcePosition, mark: &str, view: ClusterView<'_>) {
        self.trace_writer = None;
        let record = BackLine { line: place.line, mark, id: view.last_event().0, tick: view.now() };
        self.print_note(
            place,
            &record,
            &[&format!("the cluster is again as it was at `mark {mark}`")],
        );
    }

    fn remark(&mut self, place: SourcePosition, why: NoEffect) {
        let text = &remark_text(why);
        self.print_note(place, &RemarkLine { line: place.line, text }, &[text]);
    }

    fn unexpected(&mut self, violation: &Violation) {
        self.unexpected = Some(violation.clone());
    }
}

/// The remark on a statement without effect. Some reasons need no prefix, or describe a partial effect.
fn remark_text(why: NoEffect) -> String {
    match why {
        NoEffect::Damaged(_) | NoEffect::QuietTicks(_) | NoEffect::SyncPending(_) => {
            why.to_string()
        }
        _ => format!("no effect: {why}"),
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
        kv: store_object(node),
        log: LogJson(node.log()),
    }
}

fn store_object(node: NodeView<'_>) -> Value {
    let text = |bytes: &[u8]| visible_bytes(bytes).into_owned();
    let pairs = node.store().iter();
    pairs.map(|(key, binding)| (text(key), Value::from(text(&binding.value)))).collect()
}

fn violation_object(violation: &Violation, place: SourcePosition) -> ViolationLine {
    ViolationLine {
        line: place.line,
        id: violation.event.0,
        tick: violation.tick,
        node: violation.node,
        invariant: violation.invariant.to_string(),
        text: violation.to_string(),
        rules: violation.broken_rules().map(|rule| rule.to_string()).collect(),
        wiped: violation.outside.wiped,
        rotted: violation.outside.rotted,
    }
}

/// The `failed` field of the verdict; `None` if the play passed or ran out of budget.
fn failed(verdict: &Verdict) -> Option<&'static str> {
    let Verdict::Failed { failure, .. } = verdict else { return None };
    Some(match failure {
        Failure::Unmet(_) | Failure::NotWithin { .. } => "expectation",
        Failure::Broken(_) => "invariant",
        Failure::Action(_) | Failure::Diverged => "statement",
    })
}
