//! Options of `find`. Clap prints the doc comments of the fields as help.

use crate::cli::args::{MEMORY_DEFAULT, RulesOff, StartArgs};
use crate::cli::values::{memory, up_to};
use crate::session::finding::{STATES, STATES_MAX};
use clap::Args;

#[derive(Args, Debug, Clone)]
pub struct FindArgs {
    /// The condition, as after `expect` in a play; `and` joins several
    ///
    /// Finds the shortest path in actions: timers run out, messages arrive one by one or all, clients ask leaders,
    /// servers crash, restart and are cut off. No ticks pass. The path is printed as a play. If there is none,
    /// that is not a proof: the search reports how far it looked, and prints commands that find the condition in parts,
    /// if it knows any.
    #[arg(value_name = "CONDITION")]
    pub condition: String,
    #[command(flatten)]
    pub start: StartArgs,
    #[command(flatten)]
    pub rules: RulesOff,
    /// Print the result as a JSON line
    ///
    /// Its fields are listed below.
    #[arg(long)]
    pub json: bool,
    /// Stop after this many states
    #[arg(long, value_name = "N", default_value_t = STATES, value_parser = up_to(STATES_MAX as u64))]
    pub budget: usize,
    /// Limit the memory of the search, such as 512M or 4G
    #[arg(long, value_name = "SIZE", default_value = MEMORY_DEFAULT, value_parser = memory)]
    pub memory: u64,
}
