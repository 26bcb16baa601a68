//! Options for random runs. Given these, a seed determines its whole run.

use crate::raft::node::rules::reads::LEASE_RULES;
use crate::raft::node::{RuleName, Rules};
use crate::raft::storage::DiskFlaw;
use crate::raft::table::table;

/// The most nodes of a random run.
pub const FUZZED_NODES_MAX: u64 = 7;
/// The most ticks of a random run.
pub const FUZZED_TICKS_MAX: u64 = 1_000_000;

/// The options that all seeds of a search share.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FuzzOptions {
    /// Sets the default length of a run, and whether every coverage mark must be hit by some run.
    pub profile: Profile,
    /// The number of nodes, 1 to [`FUZZED_NODES_MAX`]. With `None`, it is drawn at random for each seed.
    pub nodes: Option<u64>,
    /// How many ticks the faults last, 1 to [`FUZZED_TICKS_MAX`]; `None` for the profile's default.
    pub ticks: Option<u64>,
    pub rules: Rules,
    /// Whether to ask for joint consensus. See [`Self::has_joint`].
    pub joint: bool,
    /// Whether to ask for leases. See [`Self::has_leases`].
    pub leases: bool,
    /// Whether to ask for reads at followers. See [`Self::has_follower_reads`].
    pub follower_reads: bool,
    /// A storage bug to inject into every disk.
    pub flaw: Option<DiskFlaw>,
    /// The memory limit of a run, in bytes. A run that reaches it ends.
    pub memory: u64,
}

impl FuzzOptions {
    /// How many ticks the faults last.
    pub fn ticks(&self) -> u64 {
        self.ticks.unwrap_or(self.profile.row().ticks)
    }

    /// Whether the runs change their voters by joint consensus. Switching off one of its rules would mean nothing otherwise.
    pub fn has_joint(&self) -> bool {
        let rules =
            [RuleName::NoDirectSwitch, RuleName::BothMajorities, RuleName::JointCommitsFirst];
        self.joint || self.breaks_any(&rules)
    }

    /// Whether the runs have leases, because they are asked for or one of their rules is off.
    pub fn has_leases(&self) -> bool {
        self.leases || self.breaks_any(LEASE_RULES)
    }

    /// Whether followers answer reads, because that is asked for or its rule is off.
    pub fn has_follower_reads(&self) -> bool {
        self.follower_reads || self.breaks_any(&[RuleName::FollowerAppliesFirst])
    }

    /// Whether the runs have leases or reads at followers.
    pub(super) fn has_read_features(&self) -> bool {
        self.has_leases() || self.has_follower_reads()
    }

    fn breaks_any(&self, rules: &[RuleName]) -> bool {
        rules.iter().any(|rule| !self.rules.is_on(*rule))
    }
}

impl Default for FuzzOptions {
    fn default() -> Self {
        Self {
            profile: Profile::Quick,
            nodes: None,
            ticks: None,
            rules: Rules::ALL,
            joint: false,
            leases: false,
            follower_reads: false,
            flaw: None,
            memory: u64::MAX,
        }
    }
}

table! {
    enum Profile, PROFILES: [ProfileRow] {
        /// How many ticks the faults last.
        ticks: u64,
        /// Whether every coverage mark must be hit by some run.
        needs_marks: bool,
    }

    /// Short runs, many a second.
    Quick("quick", 1000, false),
    /// Longer runs; a mark that no run hits is a failure too.
    Long("long", 2000, true),
    /// Very long runs; a mark that no run hits is a failure too.
    Soak("soak", 20_000, true),
}
