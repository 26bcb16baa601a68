//! Prints the judge's reports as text. If several traces have the same likely cause, only the best proof is shown.

use super::files::{JudgedTrace, command_line};
use super::options::FieldArgs;
use crate::cli::output::Output;
use crate::cli::wrap::{padded, width_of};
use crate::judge::{Note, TraceLine, TraceOutcome, TraceVerdict};
use crate::tui::toolkit::wrap::wrap_hanging;

const COLUMNS: u16 = 100;
/// How many other traces with the same cause are named.
const OTHERS_MAX: usize = 5;

/// A trace with a broken rule.
struct Proof<'a> {
    trace: &'a JudgedTrace,
    verdict: &'a TraceVerdict,
}

impl Proof<'_> {
    /// Also compares the advice, because different mistakes can break the same rule.
    fn has_same_cause(&self, other: &Self) -> bool {
        self.verdict.causes[0] == other.verdict.causes[0]
            && self.trace.judgement.advice() == other.trace.judgement.advice()
    }
}

pub fn print(traces: &[JudgedTrace], field_args: &FieldArgs, shows_stalls: bool, out: &mut Output) {
    let mut proofs_by_cause: Vec<Vec<Proof<'_>>> = Vec::new();
    let mut broken_count = 0;
    let mut unproved_count = 0;
    let mut unjudged_count = 0;
    for trace in traces {
        match &trace.judgement.outcome {
            TraceOutcome::NothingProved => {
                unproved_count += 1;
                if traces.len() > 1 && !shows_stalls {
                    print_in_brief(trace, out);
                } else {
                    print_nothing_proved(trace, shows_stalls, out);
                }
            }
            TraceOutcome::CannotJudge(obstacle) => {
                unjudged_count += 1;
                let location = match obstacle.line {
                    Some(line) => trace.location(line),
                    None => trace.names.join(" "),
                };
                out.line(&format!("{location}: cannot be judged: {}", obstacle.why));
            }
            TraceOutcome::Broken(verdict) => {
                broken_count += 1;
                let proof = Proof { trace, verdict };
                let same_cause =
                    proofs_by_cause.iter_mut().find(|proofs| proofs[0].has_same_cause(&proof));
                match same_cause {
                    Some(proofs) => proofs.push(proof),
                    None => proofs_by_cause.push(vec![proof]),
                }
            }
        }
    }
    for proofs in &mut proofs_by_cause {
        print_best_proof(proofs, field_args, out);
    }
    if traces.len() > 1 {
        out.line(&format!(
            "{} traces: {broken_count} with a broken rule, {unproved_count} with none proved, {unjudged_count} not judged",
            traces.len()
        ));
        if !shows_stalls && traces.iter().any(has_stalled) {
            out.line("For the facts about a stall, judge that trace alone, or add --stalls.");
        }
    }
}

/// Prints the best of several proofs with the same likely cause, and the locations of the others.
fn print_best_proof(proofs: &mut [Proof<'_>], field_args: &FieldArgs, out: &mut Output) {
    // Prefer a proof that holds even if a line is missing, and then a short one.
    proofs.sort_by_key(|proof| (proof.trace.judgement.missing_line.is_some(), proof.verdict.line));
    let Some((best, others)) = proofs.split_first() else { return };
    print_proof(best, field_args, out);
    if others.is_empty() {
        return;
    }
    let mut locations: Vec<_> = others
        .iter()
        .take(OTHERS_MAX)
        .map(|proof| proof.trace.location(proof.verdict.line))
        .collect();
    if others.len() > OTHERS_MAX {
        locations.push(format!("and {} more", others.len() - OTHERS_MAX));
    }
    out.line(&format!("  Same likely cause: {}", locations.join(", ")));
}

fn print_proof(proof: &Proof<'_>, field_args: &FieldArgs, out: &mut Output) {
    let Proof { trace, verdict } = proof;
    let cause = verdict.causes[0];
    out.line(&format!(
        "{}: {} ({}) is the likely cause: {}",
        trace.location(verdict.line),
        cause.word(),
        cause.source(),
        cause.brief()
    ));
    print_unchecked(trace, out);
    let invariant = match verdict.invariant {
        Some(invariant) => format!(" That violates {invariant}."),
        None => String::new(),
    };
    let judgement = &trace.judgement;
    print_paragraph(&format!("{}: {}.{invariant}", judgement.wording(), verdict.proved), out);
    print_lines(trace, &verdict.marked_evidence("   <- look here"), out);
    if let Some(missing_line) = &judgement.missing_line {
        print_paragraph(&format!("{missing_line}."), out);
    }
    if !judgement.reading.is_empty() {
        print_paragraph(
            &format!("How the fields were read: {}.", judgement.reading.join("; ")),
            out,
        );
    }
    if let Some(advice) = judgement.advice() {
        print_paragraph(&format!("In your code: {advice}"), out);
    }
    let other_causes = verdict.runners_up();
    if !other_causes.is_empty() {
        print_paragraph(&format!("Less likely: {}", other_causes.join(", ")), out);
    }
    if let Some(command) = command_line(&[], &trace.names, field_args) {
        out.line(&format!("  To see it: {command}"));
    }
    out.line(&format!("  What the rule is for: granary-tui {}", cause.play()));
}

fn print_unchecked(trace: &JudgedTrace, out: &mut Output) {
    if let Some(unchecked) = trace.judgement.unchecked() {
        print_paragraph(unchecked, out);
    }
}

fn has_stalled(trace: &JudgedTrace) -> bool {
    trace.judgement.outcome == TraceOutcome::NothingProved && trace.judgement.progress.has_stalled
}

/// Prints the short report used when there are several traces: totals, notes, and the first hint if the run stalled.
fn print_in_brief(trace: &JudgedTrace, out: &mut Output) {
    let judgement = &trace.judgement;
    let stall = if has_stalled(trace) { ", but the run stalls" } else { "" };
    out.line(&format!(
        "{}: no broken rule is proved{stall}: {}",
        trace.names.join(" "),
        judgement.totals
    ));
    print_unchecked(trace, out);
    for note in judgement.notes.iter().filter(|note| !note.is_hint) {
        print_note(trace, note, out);
    }
    if has_stalled(trace)
        && let Some(hint) = judgement.notes.iter().find(|note| note.is_hint)
    {
        print_note(trace, hint, out);
    }
}

fn print_note(trace: &JudgedTrace, note: &Note, out: &mut Output) {
    let times =
        if note.times > 1 { format!(" (the first of {})", note.times) } else { String::new() };
    let kind = if note.is_hint { "Hint" } else { "Note" };
    let location = trace.label(note.line);
    let label =
        if note.text.contains(&location) { kind.to_owned() } else { format!("{kind}, {location}") };
    print_paragraph(&format!("{label}: {}{times}.", note.text), out);
}

/// Prints the totals and notes. If the run has stalled or `stalls_requested`, adds hints, leaders and refusals.
fn print_nothing_proved(trace: &JudgedTrace, stalls_requested: bool, out: &mut Output) {
    let totals = trace.judgement.totals;
    let progress = &trace.judgement.progress;
    out.line(&format!("{}: no broken rule is proved: {totals}", trace.names.join(" ")));
    print_unchecked(trace, out);
    let shows_stalls = stalls_requested || progress.has_stalled;
    for note in trace.judgement.notes.iter().filter(|note| shows_stalls || !note.is_hint) {
        print_note(trace, note, out);
    }
    if !shows_stalls {
        return;
    }
    print_paragraph(&progress.sentence(|line| trace.label(line)), out);
    out.line(if progress.leaders.is_empty() { "  No server ever leads." } else { "  Who led:" });
    let leaders: Vec<_> =
        progress.leaders.iter().map(|leader| (Some(leader.line), leader.text.clone())).collect();
    print_lines(trace, &leaders, out);
    out.line("  What each server last refused:");
    print_lines(trace, &progress.refusals, out);
}

fn print_paragraph(text: &str, out: &mut Output) {
    for row in wrap_hanging(text, COLUMNS, "  ") {
        out.line(&format!("  {row}"));
    }
}

/// Lines of the trace with their texts, in two columns.
fn print_lines(trace: &JudgedTrace, rows: &[(Option<TraceLine>, String)], out: &mut Output) {
    let label = |line: &Option<TraceLine>| line.map(|line| trace.label(line)).unwrap_or_default();
    let width = rows.iter().map(|(line, _)| width_of(label(line))).max().unwrap_or(0);
    for (line, text) in rows {
        out.line(&format!("    {}  {text}", padded(&label(line), width)));
    }
}
