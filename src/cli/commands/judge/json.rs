//! Formats the judge's reports as JSON, one line per trace.

use super::files::JudgedTrace;
use crate::cli::json::{Record, records};
use crate::judge::{TraceLine, TraceOutcome, TraceVerdict};
use serde_json::{Value, json};

records! {
    "judgement", "The verdict is broken, nothing-proved or cannot-judge; `text` says what is proved, or why nothing can \
        be. `proof` is certain or unless-a-line-is-missing; in the second case `missing_line` says which line would \
        clear the server. `reading` says how fields without a known spelling were read. \
        `rule` is the likely cause and `causes` lists all that fit; none of them is proved, and \
        `unchecked` names causes that could not be checked. `evidence` and `notes` \
        are arrays of file, line and text, with `suspect`, or with `times` and `hint`. `progress` has stalled, file, line, \
        text, leaders and refusals. Fields that do not apply are null or empty.",
    #[derive(Default)]
    struct JudgementLine<'a> {
        verdict: &'static str, line: Option<u32>, text: Option<&'a str>, server: Option<&'a str>, rule: Option<&'static str>,
        causes: Vec<&'static str>, invariant: Option<String>, evidence: Vec<Value>, advice: Option<&'static str>,
        play: Option<String>, lines: u64, servers: u64, requests: u64, leaders: u64, committed: u64, notes: Vec<Value>,
        progress: Option<Value>, proof: Option<&'static str>, missing_line: Option<&'a str>, reading: Vec<&'a str>,
        unchecked: Option<&'static str>,
    }
}

pub fn to_json(trace: &JudgedTrace) -> String {
    let judgement = &trace.judgement;
    let totals = judgement.totals;
    // Begin with the fields that every verdict has.
    let mut record = JudgementLine {
        lines: totals.lines,
        servers: totals.servers,
        requests: totals.requests,
        leaders: totals.leaders,
        committed: totals.committed,
        notes: notes(trace),
        missing_line: judgement.missing_line.as_deref(),
        reading: judgement.reading.iter().map(String::as_str).collect(),
        unchecked: judgement.unchecked(),
        ..JudgementLine::default()
    };
    let mut line = None;
    match &judgement.outcome {
        TraceOutcome::NothingProved => {
            record.verdict = "nothing-proved";
            record.progress = Some(progress(trace));
        }
        TraceOutcome::CannotJudge(obstacle) => {
            record.verdict = "cannot-judge";
            record.text = Some(&obstacle.why);
            line = obstacle.line;
        }
        TraceOutcome::Broken(verdict) => {
            record.verdict = "broken";
            add_proof(&mut record, trace, verdict);
            line = Some(verdict.line);
        }
    }
    record.line = line.map(|line| line.number);
    record.to_json(Some(trace.file_of(line.unwrap_or_default())))
}

/// Fills in the fields about a broken rule.
fn add_proof<'a>(record: &mut JudgementLine<'a>, trace: &JudgedTrace, verdict: &'a TraceVerdict) {
    record.text = Some(&verdict.proved);
    record.server = Some(&verdict.server);
    record.invariant = verdict.invariant.map(|invariant| invariant.to_string());
    record.causes = verdict.causes.iter().map(|cause| cause.word()).collect();
    if let Some(likely_cause) = verdict.causes.first() {
        record.rule = Some(likely_cause.word());
        record.advice = trace.judgement.advice();
        record.play = Some(likely_cause.play());
    }
    let suspect_line = verdict.suspect_line();
    for evidence in &verdict.evidence {
        let mut object = citation(trace, Some(evidence.line), &evidence.text);
        object["suspect"] = (evidence.line == suspect_line).into();
        record.evidence.push(object);
    }
    let is_certain = trace.judgement.missing_line.is_none();
    record.proof = Some(if is_certain { "certain" } else { "unless-a-line-is-missing" });
}

fn notes(trace: &JudgedTrace) -> Vec<Value> {
    let mut objects = Vec::new();
    for note in &trace.judgement.notes {
        let mut object = citation(trace, Some(note.line), &note.text);
        object["times"] = note.times.into();
        object["hint"] = note.is_hint.into();
        objects.push(object);
    }
    objects
}

fn progress(trace: &JudgedTrace) -> Value {
    let progress = &trace.judgement.progress;
    let leaders =
        progress.leaders.iter().map(|leader| citation(trace, Some(leader.line), &leader.text));
    let refusals = progress.refusals.iter().map(|(line, text)| citation(trace, *line, text));
    let mut object = citation(trace, progress.since, &progress.summary);
    object["stalled"] = progress.has_stalled.into();
    object["leaders"] = leaders.collect();
    object["refusals"] = refusals.collect();
    object
}

/// An object with a text, and the file and line that it is about.
fn citation(trace: &JudgedTrace, line: Option<TraceLine>, text: &str) -> Value {
    json!({
        "file": line.map(|line| trace.file_of(line)),
        "line": line.map(|line| line.number),
        "text": text,
    })
}
