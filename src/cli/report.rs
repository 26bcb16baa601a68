//! What a run without a window prints: events, notes and remarks as they come, then states and the verdict.
//!
//! Text for the eye and a diff, or JSON lines for programs. The shape of lines and the keys of objects are
//! contracts: some may be added, none changed. Sentences for people may be reworded. Every object has
//! the version `v` of `granary::explain::lines` and, where it is no event, says what it is in `record`.

use super::json::{Pairs, Record, pairs, records};
use super::options::RunArgs;
use super::output::Output;
use super::requests;
use super::sources::Unreadable;
use super::wal_words::LogJson;
use granary::check::Violation;
use granary::cluster::{ClusterView, Idle, NodeView, Stamped};
use granary::explain::lines::{json_line, trace_line};
use granary::ids::{Index, NodeId, NodeSet, Term, Tick};
use granary::judge::TraceWriter;
use granary::play::field::Field;
use granary::play::field_value::process_word;
use granary::play::state_line;
use granary::play::statement::{Place, Question};
use granary::simulation::{Failure, Observer, RequestLog, Verdict};
use granary::text::{visible, visible_bytes};
use serde_json::Value;
use std::borrow::Cow;

records! {
    "mistake", "A file cannot be read, so nothing is run; line and column are null if its text is not the reason.",
    struct MistakeLine<'a> { line: Option<u64>, column: Option<u64>, text: &'a str }

    "note", "What the play tells the student.",
    struct NoteLine<'a> { line: u64, text: &'a str }

    "question", "What the play asks the student, the answers to choose from, and which of them is right, from 1.",
    struct QuestionLine<'a> { line: u64, text: &'a str, answers: Vec<Cow<'a, str>>, right: usize }

    "back", "The cluster is again as it was at this mark, at this tick: what happens next follows the event of this id.",
    struct BackLine<'a> { line: u64, mark: &'a str, id: u64, tick: Tick }

    "remark", "A statement had no effect.",
    struct RemarkLine<'a> { line: u64, text: &'a str }

    "request", "With --requests: a client's request and its answer. `asked` and `answered` are ticks, `index` and `term` \
        those of its entry; the answer is ok, value, none, refused, unknown or pending.",
    struct RequestLine {
        request: u64, node: Option<NodeId>, asked: Tick, answered: Option<Tick>, index: Option<Index>, term: Option<Term>,
        answer: String, found: Option<String>, verb: &'static str,
        #[serde(flatten, serialize_with = "pairs")]
        command as "key, value": Pairs,
    }

    "violation", "An invariant was violated for the first time, by the event of this id: in words, with the rules that \
        were off and the servers whose disks were lost or damaged up to then.",
    struct ViolationLine {
        line: u64, id: u64, tick: Tick, node: Option<NodeId>, invariant: String, text: String, rules: Vec<String>,
        wiped: NodeSet, rotted: NodeSet,
    }

    "state", "With --state: a server at the end. `kv` is an object of its keys and values, `log` an array of its entries: \
        index, term, kind, and a command's key and value.",
    struct StateLine<'a> {
        node: NodeId, process: &'a str, role: String, term: Term, vote: Option<NodeId>, leader: Option<NodeId>,
        commit: Index, applied: Index, first: Index, kv: Value, log: LogJson<'a>,
    }

    "verdict", "How the play ended: ok, failed or over-budget; where and why, or null. `failed` is what failed: \
        expectation, invariant (all that the play expects holds), statement (it cannot be done), or nothing-expected; \
        else null. If the play expects nothing, `why` says so; of records that fit, it says what was checked.",
    struct VerdictLine {
        verdict: &'static str, line: Option<u64>, column: Option<u64>, why: Option<String>, failed: Option<&'static str>,
    }
}

/// What is said of a play that holds whatever its cluster does, as a file that was cut short may.
const EXPECTS_NOTHING: &str = "it expects nothing";

/// What is said behind an invariant that was broken: no line of the play has noticed it.
const EXPECTATIONS_HOLD: &str = "; all that the play expects holds";

/// Prints what happens in one play.
pub struct Report<'a> {
    name: &'a str,
    /// Whether the play expects anything, so that it can fail.
    expects: bool,
    args: &'a RunArgs,
    out: &'a mut Output,
    /// The statement under way.
    place: Place,
    /// What was broken so far, each with the statement during which that happened.
    broken: Vec<(Place, Violation)>,
    /// One of them that no line expected.
    unexpected: Option<Violation>,
    requests: RequestLog,
    /// With `--messages`, until the play goes back.
    trace_writer: Option<TraceWriter>,
}

impl<'a> Report<'a> {
    pub fn new(name: &'a str, expects: bool, args: &'a RunArgs, out: &'a mut Output) -> Self {
        let (place, broken, requests) = (Place::START, Vec::new(), RequestLog::whole());
        let trace_writer = args.messages.then(TraceWriter::default);
        Self { name, expects, args, out, place, broken, unexpected: None, requests, trace_writer }
    }

    /// Prints the final state of every node, if it is asked for.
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

    /// Prints what clients asked and heard, if it is asked for.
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

    /// Prints how it ended. Where an expectation failed after an alarm that no line expected, that comes first: it is
    /// usually the cause. `of_records`: what was checked of the records of server processes, or why they do not fit.
    pub fn verdict(&mut self, verdict: &Verdict, of_records: Option<&Result<String, String>>) {
        let misfit = of_records.and_then(|summary| summary.as_ref().err());
        let checked = of_records.and_then(|summary| summary.as_deref().ok());
        let failure = match verdict {
            Verdict::Held => misfit.map(|why| (self.place, why.to_owned())),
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
            let is_told = self.args.trace
                || matches!(
                    verdict,
                    Verdict::Held | Verdict::Failed { failure: Failure::Broken(_), .. }
                );
            let alarm =
                self.broken.iter().find(|(_, broken)| Some(broken) == self.unexpected.as_ref());
            if let Some((place, violation)) = alarm.filter(|_| !is_told) {
                self.out.line(&format!("ALARM {}:{place}: {}", self.name, violation.sentence()));
            }
            let line = match failure {
                None if checked.is_some() => {
                    format!("ok {}: {}", self.name, checked.unwrap_or_default())
                }
                None if self.expects => format!("ok {}", self.name),
                None if self.args.strict => format!("FAILED {}: {EXPECTS_NOTHING}", self.name),
                None => format!("ok {}: {EXPECTS_NOTHING}", self.name),
                Some((place, why)) => {
                    let is_by_invariant = self.expects
                        && of_records.is_none()
                        && failed(verdict) == Some("invariant");
                    let but = if is_by_invariant { EXPECTATIONS_HOLD } else { "" };
                    format!("FAILED {}:{place}: {why}{but}", self.name)
                }
            };
            self.out.line(&line);
        }
        self.out.flush();
    }

    fn verdict_object(
        &self,
        verdict: &Verdict,
        failure: Option<(Place, String)>,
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

    /// Prints what is said beside the run: as a record, or as notes with these texts.
    fn aside(&mut self, place: Place, record: &impl Record, texts: &[&str]) {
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
}

/// A play that cannot be read, as a line of JSON.
pub fn mistake_line(unreadable: &Unreadable) -> String {
    let (line, column) = unreadable.place.map(|place| (place.line, place.column)).unzip();
    MistakeLine { line, column, text: &visible(&unreadable.why) }.line(Some(&unreadable.name))
}

impl Observer for Report<'_> {
    fn begins(&mut self, place: Place) {
        self.place = place;
    }

    fn happened(&mut self, events: &[Stamped]) {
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

    fn stepped(&mut self, events: &[Stamped], view: ClusterView<'_>) {
        for line in self.trace_writer.iter_mut().flat_map(|writer| writer.lines(events, view)) {
            self.out.json(&line.to_string());
        }
    }

    fn violated(&mut self, violation: &Violation) {
        self.broken.push((self.place, violation.clone()));
        if self.args.json {
            self.object(&violation_object(violation, self.place));
        } else if self.args.trace {
            let (name, place) = (self.name, self.place);
            self.out.line(&format!("ALARM {name}:{place}: {}", violation.sentence()));
        }
    }

    fn note(&mut self, place: Place, text: &str) {
        self.aside(place, &NoteLine { line: place.line, text: &visible(text) }, &[text]);
    }

    fn asked(&mut self, place: Place, question: &Question) {
        let answers = question.choices.iter().map(|choice| visible(&choice.text)).collect();
        let text = &visible(&question.text);
        let record = QuestionLine { line: place.line, text, answers, right: question.right + 1 };
        let right = format!("the right answer: {}", question.choices[question.right].text);
        self.aside(place, &record, &[&question.text, &right]);
    }

    fn went_back(&mut self, place: Place, mark: &str, view: ClusterView<'_>) {
        self.trace_writer = None;
        let record = BackLine { line: place.line, mark, id: view.last_event().0, tick: view.now() };
        self.aside(place, &record, &[&format!("the cluster is again as it was at `mark {mark}`")]);
    }

    fn remark(&mut self, place: Place, why: Idle) {
        let text = &remark_text(why);
        self.aside(place, &RemarkLine { line: place.line, text }, &[text]);
    }

    fn unexpected(&mut self, violation: &Violation) {
        self.unexpected = Some(violation.clone());
    }
}

/// What had nothing to do, or did not do all: some of these say so by themselves.
fn remark_text(why: Idle) -> String {
    match why {
        Idle::Damaged(_) | Idle::QuietTicks(_) | Idle::SyncPending(_) => why.to_string(),
        _ => format!("no effect: {why}"),
    }
}

/// What `--state` shows, as a program takes it: indexes and terms as numbers, bindings as an object.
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
        kv: bindings(node),
        log: LogJson(node.log()),
    }
}

fn bindings(node: NodeView<'_>) -> Value {
    let text = |bytes: &[u8]| visible_bytes(bytes).into_owned();
    let pairs = node.store().iter();
    pairs.map(|(key, bound)| (text(key), Value::from(text(&bound.value)))).collect()
}

fn violation_object(violation: &Violation, place: Place) -> ViolationLine {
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

/// What has failed, in a word; none: nothing has, or the budget was spent.
fn failed(verdict: &Verdict) -> Option<&'static str> {
    let Verdict::Failed { failure, .. } = verdict else { return None };
    Some(match failure {
        Failure::Unmet(_) | Failure::NotWithin { .. } => "expectation",
        Failure::Broken(_) => "invariant",
        Failure::Action(_) | Failure::Diverged => "statement",
    })
}
