//! The commands `serve`, `members` and `new-run`. The server process itself is `crate::serve`.

use super::serve_args::{DataArgs, MembersArgs, MembersVerb, ServeArgs};
use crate::cli::exit::{FAILED, SUCCESS, USAGE_ERROR};
use crate::cli::output::{self, Output};
use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::text::visible;
use crate::serve::{Admin, AdminError, Exit, MemberList, Notice, Options, ServerProcess};
use anyhow::{Context, Result};
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM, SIGXFSZ};
use signal_hook::iterator::Signals;
use std::io::Write;
use std::path::Path;
use std::process::Command;
use std::thread;

/// Runs a server until a signal stops it, and returns the exit code.
pub fn serve(args: &ServeArgs) -> Result<u8> {
    let id = NodeId(args.server);
    // Catch signals before the server starts, so that one during a long start still leads to a clean stop. SIGXFSZ is caught
    // and ignored, so that a write beyond `ulimit -f` fails with an error that names the file.
    let signal_numbers = with_sighup(&[SIGINT, SIGTERM, SIGXFSZ]);
    let mut signals = Signals::new(signal_numbers).context("cannot install the signal handlers")?;
    let server = ServerProcess::start(&options(args), print_notice)?;
    let stopper = server.stopper();
    thread::spawn(move || {
        for signal in signals.forever() {
            if signal != SIGXFSZ {
                stopper.stop();
            }
        }
    });
    Ok(match server.run() {
        Ok(Exit::Refused(reason)) => {
            output::print_error(&format!("{id} ends: {reason}"));
            USAGE_ERROR
        }
        Ok(Exit::Removed) => {
            print_line(&format!("{id} was removed from the cluster and is shutting down"));
            SUCCESS
        }
        Ok(_) => {
            print_line(&format!("{id} has stopped"));
            SUCCESS
        }
        Err(error) => {
            output::print_error(&format!("{id} ends: {error:#}"));
            FAILED
        }
    })
}

fn options(args: &ServeArgs) -> Options {
    let mut options = Options::new(&args.folder.data, NodeId(args.server));
    options.addresses.clone_from(&args.at);
    options.join.clone_from(&args.folder.join);
    options.tick_ms = args.tick;
    options.seed = args.seed;
    options.moved = args.moved;
    options.store_bytes = args.max_store.unwrap_or(options.store_bytes);
    options.log_bytes = args.max_log.unwrap_or(options.log_bytes);
    options.record_bytes = args.max_record.unwrap_or(options.record_bytes);
    options
}

/// Returns `signals` plus SIGHUP, unless SIGHUP is being ignored, as under `nohup`.
pub(super) fn with_sighup(signals: &[i32]) -> Vec<i32> {
    if is_sighup_ignored() { signals.to_vec() } else { [signals, &[SIGHUP]].concat() }
}

/// Whether SIGHUP is ignored; true if that is unknown. `sigaction` would need unsafe code.
fn is_sighup_ignored() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let hex_mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    if let Some(mask) = hex_mask.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok()) {
        // The lowest bit stands for signal 1.
        return mask & (1 << (SIGHUP - 1)) != 0;
    }
    // Without `/proc`, see whether a child survives the signal. It inherits the ignored signals.
    let output = Command::new("/bin/sh").args(["-c", "kill -s HUP $$"]).output();
    output.map_or(true, |output| output.status.success())
}

pub(super) fn print_notice(notice: Notice) {
    match notice {
        Notice::Info(text) => print_line(&text),
        Notice::Warning(text) => output::print_error(&text),
    }
}

/// Prints a sanitized line, and ignores errors: a closed standard output must not stop a server.
fn print_line(text: &str) {
    let _ = writeln!(std::io::stdout(), "{}", visible(text));
}

/// Lists or changes the members, and returns the exit code. If no leader answers, the list is still printed, but the
/// code is [`FAILED`].
pub fn members(args: &MembersArgs) -> u8 {
    let mut is_leaderless = false;
    let code = administer(&args.folder, |admin| {
        Ok(match args.verb {
            None => {
                let list = admin.members()?;
                is_leaderless = !is_from_leader(&list);
                member_table(&list)
            }
            Some(MembersVerb::Add { server, ref address }) => {
                admin.add(NodeId(server), address)?;
                let is_default_folder = args.folder.data == Path::new("granary");
                let data_hint = if is_default_folder { "" } else { " (with the same --data)" };
                vec![format!(
                    "s{server} is now a learner. It becomes a voter once `granary-tui serve {server}`{data_hint} is running and has caught up."
                )]
            }
            Some(MembersVerb::Remove { server }) => {
                admin.remove(NodeId(server))?;
                vec![format!("s{server} has been removed. If it is running, it will shut down.")]
            }
            Some(MembersVerb::Lead { server }) => {
                admin.lead(NodeId(server))?;
                vec![format!("s{server} leads.")]
            }
        })
    });
    if is_leaderless { FAILED } else { code }
}

fn is_from_leader(list: &MemberList) -> bool {
    list.leader == Some(list.reported_by)
}

pub fn new_run(args: &DataArgs) -> u8 {
    administer(args, |admin| {
        let has_running_servers = admin.new_run()?;
        let message = if has_running_servers {
            "A new run has begun. Servers that are down join it when they come back."
        } else {
            "No server is running. The records in this folder have been deleted, so the next start begins a new run."
        };
        Ok(vec![message.to_owned()])
    })
}

/// Makes a request to the cluster, prints the lines that it returns or its error, and returns the exit code.
fn administer(
    args: &DataArgs,
    request: impl FnOnce(&mut Admin) -> Result<Vec<String>, AdminError>,
) -> u8 {
    let result = Admin::open(&args.data).and_then(|mut admin| {
        if let Some(address) = &args.join {
            admin.join(address)?;
        }
        request(&mut admin)
    });
    match result {
        Ok(lines) => {
            let mut out = Output::open();
            for line in lines {
                out.line(&line);
            }
            out.flush();
            SUCCESS
        }
        Err(error) => report_failure(&error),
    }
}

/// Prints an error, and returns its exit code.
pub(super) fn report_failure(error: &AdminError) -> u8 {
    output::print_error(&format!("granary-tui: {error}"));
    if matches!(error, AdminError::Refused(_)) { USAGE_ERROR } else { FAILED }
}

fn member_table(list: &MemberList) -> Vec<String> {
    let lengths = list.members.iter().map(|member| member.address.len());
    let width = lengths.fold("address".len(), usize::max);
    let row = |[server, role, address, lag]: [&str; 4]| {
        format!("{server:6}  {role:8}  {address:width$}  {lag}")
    };
    let has_leader = is_from_leader(list);
    let mut lines = vec![row(["server", "role", "address", "lag"])];
    for member in &list.members {
        let role = if list.leader == Some(member.number) {
            "leader"
        } else if !member.is_voter {
            "learner"
        } else if has_leader && member.is_reachable {
            "follower"
        } else {
            // No leader can tell what this server is doing.
            "voter"
        };
        let mut lag = member.lag.map_or_else(|| "?".to_owned(), |lag| lag.to_string());
        if !member.is_reachable {
            lag.push_str(" (unreachable)");
        }
        lines.push(row([&format!("s{}", member.number), role, &member.address, &lag]));
    }
    if !has_leader {
        lines.push(format!("No leader answers. This is what s{} believes.", list.reported_by));
        let awaited: NodeSet = list.awaited_founders.iter().copied().map(NodeId).collect();
        lines.push(if awaited.is_empty() {
            "If a majority is lost for good, see `granary-tui backup --from`.".to_owned()
        } else {
            format!(
                "Its folder is new, so it waits for all other founders, and has yet to meet {}.",
                awaited.listed()
            )
        });
    }
    lines
}
