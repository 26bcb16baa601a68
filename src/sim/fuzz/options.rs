//! What is asked of all seeds of a search. With it, a seed alone says everything about its run.

use crate::node::Rules;
use crate::storage::DiskFlaw;
use crate::table::table;

/// The most nodes of a random run.
pub const FUZZED_NODES_MAX: u64 = 7;
/// The most ticks of a random run.
pub const FUZZED_TICKS_MAX: u64 = 1_000_000;

/// What is asked of every seed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Options {
    /// How long runs are, and what is demanded of all of them together.
    pub profile: Profile,
    /// How many nodes, 1 to [`FUZZED_NODES_MAX`]; `None`: each seed draws it.
    pub nodes: Option<u64>,
    /// How many ticks faults go on, 1 to [`FUZZED_TICKS_MAX`]; `None`: as the profile says.
    pub ticks: Option<u64>,
    pub rules: Rules,
    /// What is wrong with every disk.
    pub flaw: Option<DiskFlaw>,
    /// How much memory a run may take, in bytes; where that is full, it ends.
    pub memory: u64,
}

impl Options {
    /// How many ticks faults go on.
    pub fn ticks(&self) -> u64 {
        self.ticks.unwrap_or(self.profile.row().ticks)
    }
}

impl Default for Options {
    fn default() -> Self {
        Self {
            profile: Profile::Quick,
            nodes: None,
            ticks: None,
            rules: Rules::ALL,
            flaw: None,
            memory: u64::MAX,
        }
    }
}

table! {
    enum Profile, PROFILES: [ProfileRow] {
        /// How many ticks faults go on.
        ticks: u64,
        /// Whether every mark must be hit: a search that never saw a thing has not tested it.
        needs_marks: bool,
    }

    /// Short runs, many a second.
    Quick("quick", 1000, false),
    /// Longer runs; a mark that no run hits is a failure too.
    Long("long", 2000, true),
    /// Very long runs; a mark that no run hits is a failure too.
    Soak("soak", 20_000, true),
}
