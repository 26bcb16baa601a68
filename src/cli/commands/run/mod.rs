//! The `run` command: runs plays without a window, and prints a verdict for each. No play runs unless all can be read.

pub mod args;
pub mod records;
mod report;
mod requests;

use super::plays::objection_to_solution;
use super::wal::file as wal_file;
use crate::cli::args::StartArgs;
use crate::cli::behaviour_hint::behaviour_hint;
use crate::cli::exit::{FAILED, SUCCESS, USAGE_ERROR};
use crate::cli::os::{Checked, Recording};
use crate::cli::output::{self, Output};
use crate::cli::sources::{self, FileInput, LoadError, NamedPlay, display_name};
use crate::cli::start::print_play_warnings;
use crate::cli::values;
use crate::raft::ids::{NODES_MAX, NodeId};
use crate::session::{Run, Verdict};
use crate::sim::cluster::Setup;
use crate::sim::play::run_play_quoting;
use anyhow::{Context, Result, anyhow, bail};
use args::RunArgs;
use report::{RecordsSummary, Report, failed_by_invariant};
use std::ffi::OsStr;
use std::path::Path;

pub fn run(args: &RunArgs) -> u8 {
    let (inputs, mut errors) = read_all(args);
    let wal_targets = wal_targets(args, &inputs).unwrap_or_else(|error| {
        errors.push(error);
        Vec::new()
    });
    if !errors.is_empty() {
        print_errors(&errors, args);
        return USAGE_ERROR;
    }
    let mut out = Output::open();
    let mut all_passed = true;
    for source in inputs {
        let cluster_folder = match source {
            FileInput::Records(..) => args.files.first().map(Path::new),
            FileInput::Play(_) => None,
        };
        let (run, passed) = match source {
            FileInput::Play(named_play) => run_named_play(*named_play, args, &mut out),
            FileInput::Records(name, recording) => run_records(&name, *recording, args, &mut out),
        };
        all_passed &= passed;
        for (node, path) in &wal_targets {
            if let Err(error) = write_wal(&run, *node, cluster_folder, path) {
                output::print_error(&format!("{error:#}"));
                return USAGE_ERROR;
            }
        }
    }
    if all_passed { SUCCESS } else { FAILED }
}

/// Prints the errors that keep the plays from running.
fn print_errors(errors: &[anyhow::Error], args: &RunArgs) {
    let mut out = Output::open();
    for error in errors {
        sources::print_errors("", error);
        if args.json
            && let Some(load_error) = error.downcast_ref::<LoadError>()
        {
            out.json(&report::load_error_json(load_error));
            for later in load_error.later_errors() {
                out.json(&report::load_error_json(&later));
            }
        }
    }
    if args.files.len() > 1 {
        output::print_error("granary-tui: no play was run");
    }
    out.flush();
}

/// Validates `--wal` before anything runs. Returns each server with its output file.
fn wal_targets<'a>(args: &'a RunArgs, inputs: &[FileInput]) -> Result<Vec<(NodeId, &'a OsStr)>> {
    let mut wal_targets: Vec<(NodeId, &OsStr)> = Vec::new();
    if !args.wal.is_empty() && args.files.len() > 1 {
        bail!("--wal: expected exactly one play, found {}", args.files.len());
    }
    let node_count = match inputs.first() {
        Some(FileInput::Play(named_play)) => named_play.play.setup.nodes,
        _ => NODES_MAX,
    };
    for pair in args.wal.chunks_exact(2) {
        let node_name = &pair[0];
        let path = pair[1].as_os_str();
        let node = values::server(&node_name.to_string_lossy())
            .ok()
            .filter(|number| *number <= node_count)
            .map(NodeId);
        let node = node.with_context(|| {
            format!(
                "--wal: expected a server of the play, `s1` to `s{node_count}`, found `{}`",
                display_name(node_name)
            )
        })?;
        wal_file::check_can_create(path).with_context(|| display_name(path))?;
        if wal_targets.iter().any(|(_, earlier_path)| *earlier_path == path) {
            bail!("--wal: {} is named twice", display_name(path));
        }
        wal_targets.push((node, path));
    }
    Ok(wal_targets)
}

/// Writes a server's write-ahead log to a new file, and its snapshot, if any, to a file beside it. If the run
/// was replayed from records, `cluster_folder` is where they are.
fn write_wal(run: &Run, node: NodeId, cluster_folder: Option<&Path>, path: &OsStr) -> Result<()> {
    let server = run.view().node(node).with_context(|| format!("--wal: this run has no {node}"))?;
    let bytes = match cluster_folder {
        Some(folder) => Recording::log_bytes(folder, server),
        None => server.disk_bytes(),
    };
    wal_file::write_new(path, &bytes).with_context(|| display_name(path))?;
    if let Some(snapshot) = server.snapshot() {
        let snapshot_path = wal_file::snapshot_name(path, snapshot.last.index);
        wal_file::write_new(&snapshot_path, &snapshot.bytes())
            .with_context(|| display_name(&snapshot_path))?;
    }
    Ok(())
}

/// Returns the inputs that can be read, and an error for each of the others.
fn read_all(args: &RunArgs) -> (Vec<FileInput>, Vec<anyhow::Error>) {
    let mut inputs = Vec::new();
    let mut errors = Vec::new();
    if let Some(statements) = &args.statements {
        let start =
            StartArgs { nodes: args.nodes, textbook: args.textbook, ..StartArgs::default() };
        match sources::parse_statements("--do", statements, &start.defaults(&Setup::default())) {
            Ok(play) => inputs.push(FileInput::Play(Box::new(play))),
            Err(error) => errors.push(error.into()),
        }
    }
    let mut was_stdin_read = false;
    for arg in &args.files {
        let is_stdin = arg == sources::STDIN;
        if is_stdin && was_stdin_read {
            errors.push(anyhow!("-: standard input can be read only once"));
            continue;
        }
        was_stdin_read |= is_stdin;
        match sources::read_any(arg, &args.rules, args.textbook) {
            Ok(input) => inputs.push(input),
            Err(error) => errors.push(error.into()),
        }
    }
    (inputs, errors)
}

/// Runs and reports one play. Returns its final state, and whether it passed.
fn run_named_play(mut named_play: NamedPlay, args: &RunArgs, out: &mut Output) -> (Run, bool) {
    if args.mended {
        named_play.play = named_play.play.with_all_rules_on();
    }
    named_play.play.setup.rules = args.rules.apply_to(named_play.play.setup.rules);
    print_play_warnings(&named_play.name, &named_play.play, named_play.textbook_warning);
    let mut report = Report::new(&named_play.name, named_play.play.expects(), args, out);
    report.hidden_file_notice = named_play.hidden_file_notice;
    let (run, verdict) = run_play_quoting(&named_play.play, args.budget, &mut report);
    let passed = finish_report(&mut report, &run, verdict, None, args);
    if !passed && let Some(hint) = behaviour_hint(&named_play.play, args.budget) {
        output::print_error(&format!("{}: {hint}", named_play.name));
    }
    if passed && let Some(objection) = objection_to_solution(&named_play.play) {
        output::print_error(&format!("{}: warning: {objection}", named_play.name));
    }
    let fails_strict = args.strict && !named_play.play.expects();
    (run, passed && !fails_strict)
}

/// Replays and reports the records of server processes. Incomplete or inconsistent records also fail.
fn run_records(name: &str, recording: Recording, args: &RunArgs, out: &mut Output) -> (Run, bool) {
    // A replay is itself a check, so do not warn that it expects nothing.
    let has_expectations = true;
    let mut report = Report::new(name, has_expectations, args, out);
    let Checked { run, verdict, summary, .. } = recording.check(args.budget, &mut report);
    let passed = finish_report(&mut report, &run, verdict, Some(&summary), args);
    (run, passed && summary.is_ok())
}

/// Prints the end of a report. Returns whether the run passed.
fn finish_report(
    report: &mut Report<'_>,
    run: &Run,
    verdict: Verdict,
    records_summary: RecordsSummary<'_>,
    args: &RunArgs,
) -> bool {
    let verdict =
        if args.no_invariants && failed_by_invariant(&verdict) { Verdict::Held } else { verdict };
    report.print_requests();
    report.print_states(run.view());
    report.print_verdict(&verdict, records_summary);
    verdict == Verdict::Held
}
