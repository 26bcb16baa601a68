//! Options of `serve`, `members`, `new-run`, `backup` and `restore`. Clap prints the doc comments of the fields as help.

use crate::cli::values::{bytes, server};
use crate::raft::ids::NODES_MAX;
use crate::sim::follow::cluster_file::TICK_MS;
use clap::{Args, Subcommand, ValueHint, value_parser};
use std::path::PathBuf;

#[derive(Args, Debug)]
pub struct ServeArgs {
    /// Number of the server, from 1
    #[arg(value_name = "N", value_parser = value_parser!(u64).range(1..=NODES_MAX))]
    pub server: u64,
    #[command(flatten)]
    pub folder: DataArgs,
    /// HOST:PORT of every founder, in their order [default: three on this machine, from port 7001]
    #[arg(long, value_name = "A,B,C", value_delimiter = ',')]
    pub at: Vec<String>,
    /// Length of a tick in milliseconds; an election timeout is 10 to 19 ticks [default: 100]
    #[arg(long, value_name = "MS", value_parser = value_parser!(u64).range(*TICK_MS.start()..=*TICK_MS.end()))]
    pub tick: Option<u64>,
    /// Seed of the random waiting times [default: 1]
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// Start although the folder was copied after a crash, or the addresses in the file `cluster` have changed
    ///
    /// It turns off the checks that the folder's files are the latest. Use it once, and only if the original folder has
    /// not run since it was copied. With an old copy, writes can be lost. If the log is known to have lost
    /// writes, a copy of the folder is kept.
    #[arg(long)]
    pub moved: bool,
    /// Refuse writes that make the store larger than this [default: 1G]
    #[arg(long, value_name = "SIZE", value_parser = bytes)]
    pub max_store: Option<u64>,
    /// Take a snapshot once the log has reached both this size and the size of the store, or earlier on a small disk [default: 32M]
    #[arg(long, value_name = "SIZE", value_parser = bytes)]
    pub max_log: Option<u64>,
    /// Stop recording inputs at this size [default: 1G]
    #[arg(long, value_name = "SIZE", value_parser = bytes)]
    pub max_record: Option<u64>,
}

#[derive(Args, Debug)]
pub struct DataArgs {
    /// Folder of the cluster
    #[arg(long, value_name = "DIR", default_value = "granary", global = true, value_hint = ValueHint::DirPath)]
    pub data: PathBuf,
    /// Server to contact once all founders have been removed
    #[arg(long, value_name = "HOST:PORT", global = true)]
    pub join: Option<String>,
}

#[derive(Args, Debug)]
#[command(disable_help_subcommand = true)]
pub struct MembersArgs {
    #[command(flatten)]
    pub folder: DataArgs,
    #[command(subcommand)]
    pub verb: Option<MembersVerb>,
}

#[derive(Subcommand, Debug)]
pub enum MembersVerb {
    /// Add a server as a learner; it gets its vote once it runs and has caught up
    Add {
        /// Number of the server: the next one that was never used
        #[arg(value_name = "N", value_parser = server)]
        server: u64,
        /// Where it will listen
        #[arg(value_name = "HOST:PORT")]
        address: String,
    },
    /// Remove a server for good
    Remove {
        /// Number of the server
        #[arg(value_name = "N", value_parser = server)]
        server: u64,
    },
    /// Hand leadership to a server
    Lead {
        /// Number of the server
        #[arg(value_name = "N", value_parser = server)]
        server: u64,
    },
}

#[derive(Args, Debug)]
pub struct BackupArgs {
    /// File to write or replace; `-` is standard output
    #[arg(value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub file: PathBuf,
    #[command(flatten)]
    pub folder: DataArgs,
    /// Read a stopped server's folder instead (can be repeated)
    ///
    /// The folders are not changed. Of several logs, the most up-to-date is taken whole. Without the intact folders of a
    /// majority, acknowledged writes may be missing.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["data", "join"], value_hint = ValueHint::DirPath)]
    pub from: Vec<PathBuf>,
    /// If a log is damaged, back up the part before the damage
    #[arg(long, requires = "from")]
    pub salvage: bool,
}

#[derive(Args, Debug)]
pub struct RestoreArgs {
    /// The backup; `-` is standard input
    #[arg(value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub file: PathBuf,
    /// New or empty folder
    #[arg(long, value_name = "DIR", default_value = "granary", value_hint = ValueHint::DirPath)]
    pub data: PathBuf,
    /// HOST:PORT of every server [default: as for `serve`]
    #[arg(long, value_name = "A,B,C", value_delimiter = ',')]
    pub at: Vec<String>,
}
