//! The commands `backup` and `restore`. The work is done by `crate::serve::Backup`.

use super::serve::{print_notice, report_failure, with_sighup};
use super::serve_args::{BackupArgs, RestoreArgs};
use crate::cli::exit::SUCCESS;
use crate::cli::{output, status_line};
use crate::raft::text::visible;
use crate::serve::{AdminError, Backup, Notice};
use anyhow::{Context, Result};
use signal_hook::consts::{SIGINT, SIGTERM, SIGXFSZ};
use signal_hook::{flag, low_level};
use std::io::{self, IsTerminal};
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

/// The minimum time between two redraws of the progress.
const REDRAW_INTERVAL: Duration = Duration::from_millis(100);

pub fn backup(args: &BackupArgs) -> Result<u8> {
    run(&args.file, Backup::is_stdout(&args.file), |mut backup| {
        if let Some(address) = &args.folder.join {
            backup.join(address);
        }
        if args.from.is_empty() {
            backup.save_cluster(&args.folder.data)
        } else {
            backup.save_folders(&args.from, args.salvage)
        }
    })
}

pub fn restore(args: &RestoreArgs) -> Result<u8> {
    let writes_to_stdout = false;
    run(&args.file, writes_to_stdout, |backup| backup.restore(&args.data, &args.at))
}

/// Runs an operation with its progress on a terminal, prints its outcome, and returns the exit code.
fn run(
    file: &Path,
    writes_to_stdout: bool,
    operation: impl FnOnce(Backup<'_>) -> Result<Vec<Notice>, AdminError>,
) -> Result<u8> {
    let signal = catch_signals(writes_to_stdout).context("cannot install the signal handlers")?;
    let is_terminal = io::stderr().is_terminal();
    let mut drawn_at: Option<Instant> = None;
    let result = operation(Backup::new(file, |line| {
        if is_terminal && drawn_at.is_none_or(|time| time.elapsed() >= REDRAW_INTERVAL) {
            drawn_at = Some(Instant::now());
            status_line::redraw(&visible(line));
        }
        match signal.load(Ordering::SeqCst) {
            0 => ControlFlow::Continue(()),
            _ => ControlFlow::Break(()),
        }
    }));
    if drawn_at.is_some() {
        status_line::clear();
    }
    match result {
        Ok(notices) => {
            for notice in notices {
                if writes_to_stdout {
                    output::print_error(&notice.to_string());
                } else {
                    print_notice(notice);
                }
            }
            Ok(SUCCESS)
        }
        Err(error) => {
            if let Ok(signal @ 1..) = i32::try_from(signal.load(Ordering::SeqCst)) {
                low_level::emulate_default_handler(signal)?;
            }
            Ok(report_failure(&error))
        }
    }
}

/// Catches signals, so that the operation can delete its unfinished files. A second signal ends the program at once.
/// The result holds the first signal's number, or 0.
fn catch_signals(writes_to_stdout: bool) -> io::Result<Arc<AtomicUsize>> {
    let number = Arc::new(AtomicUsize::new(0));
    // With standard output, exit on the first signal: there is no file to delete, and a write may block forever.
    let ends_at_once = Arc::new(AtomicBool::new(writes_to_stdout));
    for signal in with_sighup(&[SIGINT, SIGTERM]) {
        flag::register_conditional_default(signal, Arc::clone(&ends_at_once))?;
        flag::register(signal, Arc::clone(&ends_at_once))?;
        flag::register_usize(signal, Arc::clone(&number), signal.unsigned_abs() as usize)?;
    }
    // Ignore SIGXFSZ, so that a write beyond `ulimit -f` fails with an error.
    flag::register(SIGXFSZ, Arc::default())?;
    Ok(number)
}
