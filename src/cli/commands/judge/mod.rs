//! The `judge` command: checks traces of other Raft implementations, from files or standard input.
//!
//! `crate::judge` does the judging. [`text`] prints a report for a person, [`json`] for a program.

pub mod files;
mod json;
pub mod options;
mod text;
pub mod window;

pub use json::RECORDS;

use crate::cli::exit::{FAILED, SUCCESS, USAGE_ERROR};
use crate::cli::output::Output;
use crate::cli::sources::{STDIN, display_name, without_system_files};
use crate::judge::{FieldSpelling, TraceJudgement, TraceOutcome};
use anyhow::{Result, bail};
use clap::{Args, ValueHint};
use files::{JudgedTrace, open};
use options::{FieldArgs, ReportArgs};
use std::ffi::OsString;

#[derive(Args, Debug)]
pub struct JudgeArgs {
    /// Traces, one run in each, or - for standard input
    #[arg(value_name = "FILE", required_unless_present = "go_file", value_hint = ValueHint::FilePath)]
    files: Vec<OsString>,
    #[command(flatten)]
    field_args: FieldArgs,
    /// Treat the files as one run, with a file for each server
    ///
    /// Each file keeps its order, and a message arrives after it was sent. Clocks play no part.
    #[arg(long)]
    merge: bool,
    #[command(flatten)]
    report_args: ReportArgs,
    /// Print the Go file that writes traces for MIT 6.5840
    #[arg(long, exclusive = true)]
    go_file: bool,
}

pub fn run(args: &JudgeArgs) -> Result<u8> {
    if args.go_file {
        Output::open().write_raw(include_bytes!("../../../../assets/trace/trace.go"));
        return Ok(SUCCESS);
    }
    if args.files.iter().filter(|file| *file == STDIN).count() > 1 {
        bail!("-: standard input can be read only once");
    }
    let spellings = args.field_args.spellings();
    let files = without_system_files(&args.files);
    let files_per_trace = if args.merge { files.len() } else { 1 };
    let traces: Vec<_> =
        files.chunks(files_per_trace).map(|files| judge_files(files, &spellings)).collect();
    Ok(print_reports(&traces, &args.field_args, &args.report_args))
}

/// Prints the reports, and returns the worst of their exit codes.
pub fn print_reports(
    traces: &[JudgedTrace],
    field_args: &FieldArgs,
    report_args: &ReportArgs,
) -> u8 {
    let mut out = Output::open();
    if report_args.json {
        for trace in traces {
            out.json(&json::to_json(trace));
        }
    } else {
        text::print(traces, field_args, report_args.stalls, &mut out);
    }
    out.flush();
    traces.iter().map(exit_code).max().unwrap_or(SUCCESS)
}

fn exit_code(trace: &JudgedTrace) -> u8 {
    match trace.judgement.outcome {
        TraceOutcome::NothingProved => SUCCESS,
        TraceOutcome::Broken(_) => FAILED,
        TraceOutcome::CannotJudge(_) => USAGE_ERROR,
    }
}

fn judge_files(files: &[OsString], spellings: &[FieldSpelling]) -> JudgedTrace {
    let mut sources = Vec::new();
    for file in files {
        match open(file) {
            Ok(source) => sources.push(source),
            Err(reason) => {
                return JudgedTrace {
                    names: vec![display_name(file)],
                    judgement: TraceJudgement::unread(reason),
                };
            }
        }
    }
    JudgedTrace {
        names: files.iter().map(|file| display_name(file)).collect(),
        judgement: TraceJudgement::of(sources, spellings),
    }
}
