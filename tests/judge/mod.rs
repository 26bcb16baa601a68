//! The judge of other people's traces. All traces here are made by Granary's own servers, or line by line.

mod command;
#[cfg(unix)]
mod drive;
mod legal;
pub mod mistakes;
mod node;
mod plays;
mod random;
mod reading;
pub mod script;
mod stalls;
pub mod window;

use granary::judge::{TraceOutcome, TraceReport, TraceVerdict, judge};

fn report_of(text: &str) -> TraceReport {
    judge([text.as_bytes()], &[])
}

fn causes(verdict: &TraceVerdict) -> Vec<&'static str> {
    verdict.causes.iter().map(|cause| cause.word()).collect()
}

fn verdict_of(report: TraceReport) -> Option<TraceVerdict> {
    if let TraceOutcome::Broken(verdict) = report.outcome { Some(*verdict) } else { None }
}

/// Why a trace cannot be judged.
#[track_caller]
fn doubt(text: &str) -> String {
    match report_of(text).outcome {
        TraceOutcome::CannotJudge(doubt) => doubt.why,
        outcome => panic!("{outcome:?}"),
    }
}
