//! Options that several commands share. Clap prints the doc comments of their fields as help.

use super::values::one_of;
use crate::raft::ids::NODES_MAX;
use crate::raft::node::{RULES, RuleName, Rules};
use crate::sim::cluster::Setup;
use clap::{Args, value_parser};
use std::ffi::OsString;

/// The default of `--memory`; it equals [`crate::sim::history::memory::MEMORY`].
pub const MEMORY_DEFAULT: &str = "1G";

/// The starting point of a window or a search.
#[derive(Args, Debug, Default, Clone)]
pub struct StartArgs {
    /// Begin with this play (a scenario): a file, or the name of a built-in play. A window also opens the folder of a cluster
    /// of server processes, or a trace of your own Raft: see `help your-raft`
    #[arg(value_name = "FILE.play", hide_short_help = true)]
    pub file: Option<OsString>,
    /// Begin with these statements instead of a file
    #[arg(long = "do", value_name = "STATEMENTS", conflicts_with = "file")]
    pub statements: Option<String>,
    /// Go to this moment: start, end, "tick N", "line N" or a mark
    ///
    /// A mark comes from a statement `mark NAME`. "line N" is the moment before that line runs. "tick N" can lie up to ten
    /// million ticks after the play's end. By default, a window opens a file at its start, but runs --do at once, and a
    /// search begins at the end.
    #[arg(long, value_name = "MOMENT", hide_short_help = true)]
    pub at: Option<String>,
    /// Number of servers; not with FILE.play [default: 5]
    #[arg(short, long, alias = "servers", value_name = "N", hide_short_help = true, value_parser = value_parser!(u64).range(1..=NODES_MAX), conflicts_with = "file")]
    pub nodes: Option<u64>,
    /// Seed for everything random [default: 1]
    #[arg(long, value_name = "N", hide_short_help = true, conflicts_with = "file")]
    pub seed: Option<u64>,
    /// Do only what Figure 2 of the Raft paper says
    #[arg(long)]
    pub textbook: bool,
}

impl StartArgs {
    /// Returns the settings for a new cluster or for `--do`. They are based on `usual`, unless `--textbook` is given.
    pub fn defaults(&self, usual: &Setup) -> Setup {
        let setup = if self.textbook { Setup::textbook() } else { usual.clone() };
        Setup {
            nodes: self.nodes.unwrap_or(setup.nodes),
            seed: self.seed.unwrap_or(setup.seed),
            ..setup
        }
    }
}

/// Rules of Raft to switch off.
#[derive(Args, Debug, Default, Clone)]
pub struct RulesOff {
    /// Switch off this rule at the start (can be repeated)
    ///
    /// This shows which rules a play depends on. `granary-tui help language` lists the rules.
    #[arg(long = "break", value_name = "RULE", hide_possible_values = true,
        value_parser = one_of(RULES.iter().map(|rule| (rule.word, rule.name))))]
    pub broken: Vec<RuleName>,
}

impl RulesOff {
    /// Returns `rules` with these switched off.
    pub fn apply_to(&self, rules: Rules) -> Rules {
        let is_on = false;
        self.broken.iter().fold(rules, |rules, rule| rules.with(*rule, is_on))
    }
}
