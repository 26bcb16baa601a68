//! `drive`: runs copies of a Maelstrom node as child processes, carries their messages through a faulty network, and
//! judges the trace as it grows.
//!
//! One thread does all of it and never blocks on a child. [`child`] has the processes and their pipes, [`faults`] the
//! network and what goes wrong when, and [`driver`] the loop between them.

mod child;
mod driver;
mod faults;

use super::judge::{Judged, Reading, Reporting, report, shown};
use crate::cli::exit::{FAILED, USAGE_ERROR};
use crate::cli::output::print_error;
use anyhow::{Context, Result, bail};
use clap::{Args, ValueHint, value_parser};
use driver::Driver;
use signal_hook::consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM};
use std::ffi::OsString;
use std::io::ErrorKind;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{fs, io};

/// Which program is run, and what is done to it.
///
/// Each node gets Maelstrom's `init`, and then the writes of its workload lin-kv. Messages are delayed and links are
/// cut. The run ends at the first broken rule. The exit code is that of `judge`, or 2 if a node ends by itself.
#[derive(Args, Debug)]
pub struct DriveArgs {
    /// Your node and its arguments, after --
    #[arg(value_name = "COMMAND", required = true, trailing_var_arg = true, value_hint = ValueHint::CommandWithArguments)]
    command: Vec<OsString>,
    /// Number of nodes
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = value_parser!(u8).range(2..=9))]
    nodes: u8,
    /// Length of the run
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = value_parser!(u64).range(1..=86_400))]
    seconds: u64,
    #[arg(long, help = "Also kill and restart nodes; each saves its state in $RAFT_DIR")]
    kill: bool,
    /// Seed of the faults [default: by the clock]
    ///
    /// Your nodes have their own clocks and their own chance, so a seed does not repeat a run.
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// New folder for the trace [default: drive-1, drive-2, ...]
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    out: Option<PathBuf>,
    #[command(flatten)]
    reading: Reading,
    #[command(flatten)]
    reporting: Reporting,
}

pub fn run(args: &DriveArgs) -> Result<u8> {
    let signal = Arc::new(AtomicUsize::new(0));
    for number in [SIGHUP, SIGINT, SIGQUIT, SIGTERM] {
        signal_hook::flag::register_usize(
            number,
            Arc::clone(&signal),
            number.unsigned_abs() as usize,
        )
        .context("signals cannot be heard")?;
    }
    let folder = new_folder(args.out.as_ref())?;
    let trace = folder.join("run.log");
    let mut driver = Driver::start(args, &folder, &trace).inspect_err(|_| {
        // The program has never run, so the folder has only what was just put there.
        let _ = fs::remove_dir_all(&folder);
    })?;
    let ran = driver.run(|| signal.load(Ordering::Relaxed) != 0);
    let ending = driver.finish();
    for remark in &ending.remarks {
        print_error(remark);
    }
    ran?;
    let code = report(
        &[Judged { names: vec![shown(trace.as_os_str())], report: ending.report }],
        &args.reading,
        &args.reporting,
    );
    Ok(match u8::try_from(signal.load(Ordering::Relaxed)) {
        _ if code == FAILED => code,
        Ok(number @ 1..) => 128 + number,
        _ if ending.has_deaths => USAGE_ERROR,
        _ => code,
    })
}

/// Nodes must not find the state of an earlier run, and no earlier trace is overwritten.
fn new_folder(named: Option<&PathBuf>) -> Result<PathBuf> {
    let exists = |made: &io::Result<()>| {
        made.as_ref().is_err_and(|error| error.kind() == ErrorKind::AlreadyExists)
    };
    for number in 1.. {
        let folder = named.cloned().unwrap_or_else(|| format!("drive-{number}").into());
        let made = folder
            .parent()
            .map_or(Ok(()), fs::create_dir_all)
            .and_then(|()| fs::create_dir(&folder));
        let name = shown(folder.as_os_str());
        let is_empty = || fs::read_dir(&folder).is_ok_and(|mut entries| entries.next().is_none());
        match named {
            Some(_) if exists(&made) && is_empty() => return Ok(folder),
            Some(_) if exists(&made) => bail!("--out: {name} exists; name a new or empty folder"),
            None if exists(&made) => {}
            _ => {
                return made
                    .map(|()| folder)
                    .with_context(|| format!("the folder {name} cannot be made"));
            }
        }
    }
    bail!("there are too many folders of earlier runs")
}
