//! The options of `drive`.

use crate::cli::commands::judge::options::{FieldArgs, ReportArgs};
use clap::{Args, ValueHint, value_parser};
use std::ffi::OsString;
use std::path::PathBuf;

#[derive(Args, Debug)]
pub struct DriveArgs {
    /// Your node and its arguments, after --
    #[arg(value_name = "COMMAND", required = true, trailing_var_arg = true, value_hint = ValueHint::CommandWithArguments)]
    pub command: Vec<OsString>,
    /// Number of nodes
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = value_parser!(u8).range(2..=9))]
    pub nodes: u8,
    /// Name the nodes n0, n1, ..., as Maelstrom's --node-count does, instead of n1, n2, ...
    #[arg(long)]
    pub from_n0: bool,
    /// Length of the run
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = value_parser!(u64).range(1..=86_400))]
    pub seconds: u64,
    #[arg(long, help = "Also kill and restart nodes; each saves its state in $RAFT_DIR")]
    pub kill: bool,
    /// Seed of the faults [default: taken from the current time]
    ///
    /// Your nodes have their own clocks and their own randomness, so a seed does not repeat a run.
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// New folder for the trace [default: drive-1, drive-2, ...]
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub field_args: FieldArgs,
    #[command(flatten)]
    pub report_args: ReportArgs,
}
