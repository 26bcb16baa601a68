//! The judge of other people's traces. All traces here are made by Granary's own servers, or line by line.

mod command;
mod drive;
mod legal;
mod mistakes;
mod node;
mod plays;
mod random;
mod reading;
pub mod script;
mod window;

use granary::judge::{Outcome, Report, Verdict, judge};

fn judged(text: &str) -> Report {
    judge([text.as_bytes()], &[])
}

fn causes(verdict: &Verdict) -> Vec<&'static str> {
    verdict.causes.iter().map(|cause| cause.word()).collect()
}

fn verdict_of(report: Report) -> Option<Verdict> {
    if let Outcome::Broken(verdict) = report.outcome { Some(*verdict) } else { None }
}

/// Why a trace cannot be judged.
#[track_caller]
fn doubt(text: &str) -> String {
    match judged(text).outcome {
        Outcome::CannotJudge(doubt) => doubt.why,
        outcome => panic!("{outcome:?}"),
    }
}
