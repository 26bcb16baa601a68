//! Plays without a window: all are read before one is run, then each is run to its end and told in a line.
//!
//! How lines are spelled is in [`super::report`]; how a play is run, in `granary::simulation::runner`.

use super::image;
use super::options::RunArgs;
use super::output::{self, Output};
use super::report::{self, Report};
use super::sources::{self, NamedPlay, Source, Unreadable};
use super::{FAILED, FINE, WRONG_USE};
use anyhow::{Context, Result, anyhow, bail};
use granary::cluster::NodeView;
use granary::ids::{NODES_MAX, NodeId};
use granary::serve::{Checked, Recording};
use granary::simulation::{Failure, Run, Verdict, run_play};
use std::ffi::OsStr;

/// Runs the plays; gives the exit code.
pub fn run(args: &RunArgs) -> u8 {
    let (plays, mut complaints) = read_all(args);
    let images = match images(args, &plays) {
        Ok(images) => images,
        Err(complaint) => {
            complaints.push(complaint);
            Vec::new()
        }
    };
    if !complaints.is_empty() {
        let mut out = Output::open();
        for complaint in &complaints {
            output::print_error(&format!("{complaint:#}"));
            if let Some(unreadable) = complaint.downcast_ref::<Unreadable>().filter(|_| args.json) {
                out.json(&report::mistake_line(unreadable));
            }
        }
        if args.files.len() > 1 {
            output::print_error("granary-tui: no play was run");
        }
        out.flush();
        return WRONG_USE;
    }
    let mut out = Output::open();
    let mut all_held = true;
    for source in plays {
        let (run, held) = match source {
            Source::Play(named) => run_one(*named, args, &mut out),
            Source::Records(name, recording) => run_records(&name, *recording, args, &mut out),
        };
        all_held &= held;
        for (node, path) in &images {
            if let Err(error) = write_image(&run, *node, path) {
                output::print_error(&format!("{error:#}"));
                return WRONG_USE;
            }
        }
    }
    if all_held { FINE } else { FAILED }
}

/// Which disks are to be written where; all that can be wrong with it is told before anything runs.
fn images<'a>(args: &'a RunArgs, plays: &[Source]) -> Result<Vec<(NodeId, &'a OsStr)>> {
    let mut images: Vec<(NodeId, &OsStr)> = Vec::new();
    if !args.wal.is_empty() && args.files.len() > 1 {
        bail!("--wal: the disks of one play are written, and {} are named", args.files.len());
    }
    let most = match plays.first() {
        Some(Source::Play(named)) => named.play.setup.nodes,
        _ => NODES_MAX,
    };
    for pair in args.wal.chunks_exact(2) {
        let (word, path) = (&pair[0], pair[1].as_os_str());
        let node = (1..=most).map(NodeId).find(|node| *word == *node.to_string());
        let node = node.with_context(|| {
            format!(
                "--wal: expected a server of the play, `s1` to `s{most}`, found `{}`",
                image::shown(word)
            )
        })?;
        image::check_is_free(path).with_context(|| image::shown(path))?;
        if images.iter().any(|(_, other)| *other == path) {
            bail!("--wal: {} is named twice", image::shown(path));
        }
        images.push((node, path));
    }
    Ok(images)
}

/// Writes a node's disk, as it is now, to a new file; and the snapshot that its log begins behind, if there is one, to
/// a file beside it.
fn write_image(run: &Run, node: NodeId, path: &OsStr) -> Result<()> {
    let view = run.view();
    let bytes =
        view.node(node).with_context(|| format!("--wal: this run has no {node}"))?.disk_bytes();
    image::write_new(path, &bytes).with_context(|| image::shown(path))?;
    if let Some(snapshot) = view.node(node).and_then(NodeView::snapshot) {
        let beside = image::snapshot_name(path, snapshot.last.index);
        image::write_new(&beside, &snapshot.bytes()).with_context(|| image::shown(&beside))?;
    }
    Ok(())
}

/// Every play that can be read, and what is wrong with the others.
fn read_all(args: &RunArgs) -> (Vec<Source>, Vec<anyhow::Error>) {
    let (mut plays, mut complaints) = (Vec::new(), Vec::new());
    match args.statements.as_ref().map(|statements| sources::read_line("--do", statements)) {
        Some(Ok(play)) => plays.push(Source::Play(Box::new(play))),
        Some(Err(unreadable)) => complaints.push(unreadable.into()),
        None => {}
    }
    let mut stdin_is_read = false;
    for word in &args.files {
        let is_stdin = word == sources::STDIN;
        if is_stdin && stdin_is_read {
            complaints.push(anyhow!("-: standard input can be read once only"));
            continue;
        }
        stdin_is_read |= is_stdin;
        match sources::read_any(word, &args.rules) {
            Ok(play) => plays.push(play),
            Err(unreadable) => complaints.push(unreadable.into()),
        }
    }
    (plays, complaints)
}

/// Runs one play and prints what is asked for; gives the state it ends in, and whether it held.
fn run_one(mut named: NamedPlay, args: &RunArgs, out: &mut Output) -> (Run, bool) {
    if args.mended {
        named.play = named.play.mended();
    }
    named.play.setup.rules = args.rules.off(named.play.setup.rules);
    let mut report = Report::new(&named.name, named.play.expects(), args, out);
    let (run, verdict) = run_play(&named.play, args.budget, &mut report);
    let held = conclude(&mut report, &run, verdict, None, args);
    (run, held && (named.play.expects() || !args.strict))
}

/// The same for the records of server processes, which expect that they fit together.
fn run_records(name: &str, recording: Recording, args: &RunArgs, out: &mut Output) -> (Run, bool) {
    let mut report = Report::new(name, true, args, out);
    let Checked { run, verdict, summary, .. } = recording.check(args.budget, &mut report);
    let held = conclude(&mut report, &run, verdict, Some(&summary), args);
    (run, held && summary.is_ok())
}

fn conclude(
    report: &mut Report<'_>,
    run: &Run,
    verdict: Verdict,
    of_records: Option<&Result<String, String>>,
    args: &RunArgs,
) -> bool {
    let verdict =
        if args.no_invariants && is_by_invariant(&verdict) { Verdict::Held } else { verdict };
    report.requests();
    report.states(run.view());
    report.verdict(&verdict, of_records);
    verdict == Verdict::Held
}

/// Whether all that the play expects holds, and only an invariant was broken.
fn is_by_invariant(verdict: &Verdict) -> bool {
    matches!(verdict, Verdict::Failed { failure: Failure::Broken(_), .. })
}
