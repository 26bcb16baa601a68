//! `drive`: runs copies of a Maelstrom node as child processes, carries their messages through a faulty network, and
//! judges the trace as it grows.
//!
//! One thread does all of it and never blocks on a child. [`child`] has the processes and their pipes, [`node`] each node's
//! state, [`faults`] the network and its faults, [`client`] the requests, and [`driver`] the loop between them.

mod child;
mod client;
mod driver;
mod faults;
mod node;

use super::drive_args::DriveArgs;
use super::judge::files::JudgedTrace;
use super::judge::print_reports;
use super::serve::with_sighup;
use crate::cli::exit::{FAILED, USAGE_ERROR};
use crate::cli::output::print_error;
use crate::cli::sources::display_name;
use anyhow::{Context, Result, bail};
use driver::Driver;
use signal_hook::consts::{SIGINT, SIGQUIT, SIGTERM};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{fs, io};

/// After a signal, the exit code is this plus the signal's number, as in a shell.
const SIGNAL_EXIT_BASE: u8 = 128;

pub fn run(args: &DriveArgs) -> Result<u8> {
    let last_signal = catch_signals()?;
    let folder_existed = args.out.as_ref().is_some_and(|folder| folder.exists());
    let folder = match &args.out {
        Some(folder) => create_named_folder(folder)?,
        None => create_numbered_folder()?,
    };
    let trace_path = folder.join("run.log");
    let mut driver = Driver::start(args, &folder, &trace_path).inspect_err(|_| {
        // The run never began, so remove the files that were just created.
        if folder_existed {
            clear_folder(&folder);
        } else {
            let _ = fs::remove_dir_all(&folder);
        }
    })?;
    // Even if the run fails, report the trace so far.
    let run_result = driver.run(|| last_signal.load(Ordering::Relaxed) != 0);
    let result = driver.finish();
    for remark in &result.remarks {
        print_error(remark);
    }
    let trace = JudgedTrace {
        names: vec![display_name(trace_path.as_os_str())],
        judgement: result.judgement,
    };
    let code = print_reports(&[trace], &args.field_args, &args.report_args);
    run_result?;
    if code == FAILED {
        return Ok(FAILED);
    }
    let signal_number = u8::try_from(last_signal.load(Ordering::Relaxed)).unwrap_or(0);
    if signal_number != 0 {
        return Ok(SIGNAL_EXIT_BASE + signal_number);
    }
    Ok(if result.has_node_died { USAGE_ERROR } else { code })
}

/// Installs handlers for the signals that end a run. The result holds the number of the last one caught, or 0.
fn catch_signals() -> Result<Arc<AtomicUsize>> {
    let last_signal = Arc::new(AtomicUsize::new(0));
    for signal in with_sighup(&[SIGINT, SIGQUIT, SIGTERM]) {
        let number = signal.unsigned_abs() as usize;
        signal_hook::flag::register_usize(signal, Arc::clone(&last_signal), number)
            .context("cannot install the signal handlers")?;
    }
    Ok(last_signal)
}

/// Creates the folder of `--out`. It may exist only if it is empty: nodes must not find the state of an earlier run, and
/// no earlier trace is overwritten.
fn create_named_folder(folder: &Path) -> Result<PathBuf> {
    let name = display_name(folder.as_os_str());
    match create_folder(folder) {
        Err(error) if error.kind() == ErrorKind::AlreadyExists => {
            let is_empty = fs::read_dir(folder).is_ok_and(|mut entries| entries.next().is_none());
            if !is_empty {
                bail!("--out: {name} exists; name a new or empty folder");
            }
        }
        result => result.with_context(|| format!("cannot create the folder {name}"))?,
    }
    Ok(folder.to_owned())
}

/// Creates the first of `drive-1`, `drive-2`, ... that does not exist yet.
fn create_numbered_folder() -> Result<PathBuf> {
    for number in 1.. {
        let name = format!("drive-{number}");
        match fs::create_dir(&name) {
            Ok(()) => return Ok(name.into()),
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            Err(error) => return Err(error).context(format!("cannot create the folder {name}")),
        }
    }
    bail!("there are too many folders from earlier runs; delete some, or use --out")
}

/// Creates a folder and its parents. Unlike [`fs::create_dir_all`], fails if the folder exists.
fn create_folder(folder: &Path) -> io::Result<()> {
    if let Some(parent) = folder.parent() {
        fs::create_dir_all(parent)?;
    }
    fs::create_dir(folder)
}

/// Removes everything in a folder, ignoring errors.
fn clear_folder(folder: &Path) {
    let Ok(entries) = fs::read_dir(folder) else { return };
    for entry in entries.flatten() {
        let _ = fs::remove_dir_all(entry.path()).or_else(|_| fs::remove_file(entry.path()));
    }
}
