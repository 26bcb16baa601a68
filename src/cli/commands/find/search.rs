//! A single search, run to completion.

use super::args::FindArgs;
use crate::cli::start::Launch;
use crate::session::{SearchResult, Simulation, StatementOutcome};
use crate::sim::cluster::Setup;
use anyhow::{Context, Result};

/// Steps between two checks of the outcome.
const SLICE_STEPS: usize = 100_000;

/// Runs to the starting point of the search. The outer error is a usage error; the inner one says why the play failed.
pub fn starting_state(args: &FindArgs) -> Result<Result<Simulation, String>> {
    // Unless `--at` names a moment, the search begins where the play ends.
    let default_moment = "end";
    let mut launch =
        Launch::new(&args.start, &Setup::default(), &args.rules, default_moment, args.memory)?;
    launch.print_play_warnings();
    Ok(match launch.simulation.finish_opening() {
        Ok(()) => Ok(launch.simulation),
        Err(error) => Err(launch.error_message(&error)),
    })
}

/// Searches, and applies the path that it finds. The outer error says why the search cannot start; the inner one says why a
/// statement failed while the search ran.
pub fn search(
    simulation: &mut Simulation,
    condition: &str,
    budget: usize,
) -> Result<Result<SearchResult, String>> {
    simulation.check_searchable().map_err(anyhow::Error::msg)?;
    simulation.find(condition, budget).map_err(anyhow::Error::msg).context("CONDITION")?;
    let mut outcome = Err("the search was interrupted".to_owned());
    while simulation.is_busy() {
        match simulation.work(SLICE_STEPS) {
            Some(StatementOutcome::SearchEnded(result)) => outcome = Ok(result),
            Some(StatementOutcome::Failed { statement: _, failure }) => {
                return Ok(Err(failure.to_string()));
            }
            _ => {}
        }
    }
    Ok(outcome)
}
