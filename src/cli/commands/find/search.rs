//! A single search, run to completion.

use super::args::FindArgs;
use crate::cli::start::Launch;
use anyhow::{Context, Result};
use granary::session::{SearchResult, Simulation, StatementOutcome};

/// Steps between two checks of the outcome.
const SLICE_STEPS: usize = 100_000;

/// Runs to the starting point of the search. The outer error is a usage error; the inner one says why the play failed.
pub fn starting_state(args: &FindArgs) -> Result<Result<Simulation, String>> {
    let mut launch = Launch::new(&args.start, &args.rules, "end", args.memory)?;
    let opened = launch.simulation.open_wholly();
    Ok(match opened {
        Ok(()) => Ok(launch.simulation),
        Err(why) => Err(launch.error_message(&why)),
    })
}

/// Searches, and applies the path that it finds. The outer error is an invalid condition; the inner one is a failure on the
/// way.
pub fn search(
    simulation: &mut Simulation,
    condition: &str,
    budget: usize,
) -> Result<Result<SearchResult, String>> {
    let started = simulation.find(condition, budget).map_err(anyhow::Error::msg);
    started.context("CONDITION")?;
    let mut found = Err("the search was ended".to_owned());
    while simulation.is_busy() {
        match simulation.work(SLICE_STEPS) {
            Some(StatementOutcome::SearchEnded(result)) => found = Ok(result),
            Some(StatementOutcome::Failed { statement: _, failure }) => {
                return Ok(Err(failure.to_string()));
            }
            _ => {}
        }
    }
    Ok(found)
}
