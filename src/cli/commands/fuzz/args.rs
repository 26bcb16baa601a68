//! Options of `fuzz`. Clap prints the doc comments of the fields as help.

use crate::cli::args::{MEMORY_DEFAULT, RulesOff};
use crate::cli::values::{memory, one_of, seeds, up_to};
use crate::raft::node::Rules;
use crate::raft::storage::{DISK_FLAWS, DiskFlaw};
use crate::sim::fuzz::options::{FUZZED_NODES_MAX, FUZZED_TICKS_MAX};
use crate::sim::fuzz::{FuzzOptions, PROFILES, Profile};
use clap::{Args, ValueHint, value_parser};
use std::num::NonZero;
use std::ops::Range;
use std::path::PathBuf;
use std::thread;

const JOBS_MAX: u64 = 256;

pub const OUT_DEFAULT: &str = ".";

#[derive(Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of the command line")]
pub struct FuzzArgs {
    /// Run the seeds from A to B-1
    #[arg(long, value_name = "A..B", default_value = "0..1000", value_parser = seeds)]
    pub seeds: Range<u64>,
    /// Look for this condition instead of violations
    ///
    /// It is written as after `expect`, such as 'violation acknowledged-kept'. Without it a run ends at the first
    /// alarm, and that may come long before the one that matters.
    #[arg(long, value_name = "CONDITION")]
    pub until: Option<String>,
    /// Stop at the first seed that finds something
    #[arg(long)]
    pub first: bool,
    /// Print every finding and the summary as JSON lines
    ///
    /// Their fields are listed below.
    #[arg(long)]
    pub json: bool,
    /// Servers, 1 to 7 [default: random for each seed]
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..=FUZZED_NODES_MAX))]
    nodes: Option<u64>,
    /// How many ticks the faults last [default: by profile]
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..=FUZZED_TICKS_MAX))]
    ticks: Option<u64>,
    /// Length of the runs; long and soak also fail if a coverage counter stays at zero
    #[arg(long, value_name = "WORD", default_value = "quick",
        value_parser = one_of(PROFILES.iter().map(|row| (row.word, row.name))))]
    profile: Profile,
    /// Run with `set pipeline off`, as in Figure 2
    #[arg(long)]
    no_pipeline: bool,
    /// Also change the voters by joint consensus
    ///
    /// The runs then use `members`. Switching off no-direct-switch, both-majorities or joint-commits-first implies this option.
    #[arg(long)]
    joint: bool,
    /// Also read by lease, without clock faults
    ///
    /// A lease trusts the clocks, so no server is paused or times out early either. The runs also have latency, and
    /// switch features. Switching off a rule of leases implies this option.
    #[arg(long)]
    leases: bool,
    /// Also read at followers and learners
    ///
    /// The runs also have latency, and switch features. Switching off follower-applies-first implies this option.
    #[arg(long)]
    follower_reads: bool,
    #[command(flatten)]
    rules: RulesOff,
    /// Give every disk a flaw that `help faults` lists
    #[arg(long, value_name = "FLAW", hide_possible_values = true,
        value_parser = one_of(DISK_FLAWS.iter().map(|row| (row.word, row.name))))]
    flaw: Option<DiskFlaw>,
    /// Folder for the plays of the findings
    #[arg(long, value_name = "DIR", default_value = OUT_DEFAULT, value_hint = ValueHint::DirPath)]
    pub out: PathBuf,
    /// Number of threads [default: one per processor]
    #[arg(long, value_name = "N", value_parser = up_to(JOBS_MAX))]
    jobs: Option<usize>,
    /// Limit the memory, such as 512M or 4G
    ///
    /// All runs at one time share it; one that needs more than its share ends early.
    #[arg(long, value_name = "SIZE", default_value = MEMORY_DEFAULT, value_parser = memory)]
    memory: u64,
}

impl FuzzArgs {
    /// The number of worker threads.
    pub fn jobs(&self) -> usize {
        self.jobs.unwrap_or_else(|| thread::available_parallelism().map_or(1, NonZero::get))
    }

    /// The options for each run. Memory is divided among the workers and the one run that is being shrunk.
    pub fn options(&self) -> FuzzOptions {
        FuzzOptions {
            profile: self.profile,
            nodes: self.nodes,
            ticks: self.ticks,
            rules: self.rules.apply_to(Rules::ALL.with_pipelining(!self.no_pipeline)),
            joint: self.joint,
            leases: self.leases,
            follower_reads: self.follower_reads,
            flaw: self.flaw,
            memory: self.memory / (self.jobs() as u64 + 1),
        }
    }
}
