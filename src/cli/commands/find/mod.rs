//! The `find` command: prints the shortest path to a condition as a play. The search is `crate::session::finding`.
//!
//! If nothing is found, it reports how far it looked.

pub mod args;

use crate::cli::exit::{FAILED, SUCCESS};
use crate::cli::json::{Record, records};
use crate::cli::output::{self, Output};
use crate::cli::start::Launch;
use crate::session::saved::saving::found_text;
use crate::session::{SearchResult, Simulation, StatementOutcome};
use crate::sim::cluster::Setup;
use crate::sim::search::SearchStatus;
use anyhow::{Context, Result};
use args::FindArgs;

/// Steps between two checks of the outcome.
const SLICE_STEPS: usize = 100_000;

records! {
    "search", "The result of a search: found, not-found, exhausted (it has seen all states that can be reached) or failed \
        (the play to begin with did). `depth` is the length of the path that was found, or else of the longest paths that \
        were all tried. `actions` lead there, statement by statement, and `play` is the whole play; `lines` \
        is always empty.",
    struct SearchLine<'a> {
        condition: &'a str, outcome: &'a str, states: Option<usize>, depth: Option<usize>, actions: Vec<String>,
        play: Option<&'a str>, why: Option<&'a str>, lines: &'a [String],
    }
}

pub fn run(args: &FindArgs) -> Result<u8> {
    let mut simulation = match starting_state(args)? {
        Ok(simulation) => simulation,
        Err(reason) => {
            output::print_error(&reason);
            print_json_failure(args, &reason);
            return Ok(FAILED);
        }
    };
    let result = match search(&mut simulation, args)? {
        Ok(result) => result,
        Err(reason) => {
            output::print_error(&format!("granary-tui: {reason}"));
            print_json_failure(args, &reason);
            return Ok(FAILED);
        }
    };
    if result.status == SearchStatus::Found {
        let play = found_text(&simulation, &result)?;
        if args.json {
            print_json(args, "found", Some(&result), Some(&play), None);
        } else {
            Output::open().write_raw(play.as_bytes());
        }
        return Ok(SUCCESS);
    }
    let reason = result.to_string();
    output::print_error(&format!("granary-tui: {reason}"));
    let is_exhausted = result.status == SearchStatus::Exhausted;
    let outcome = if is_exhausted { "exhausted" } else { "not-found" };
    print_json(args, outcome, Some(&result), None, Some(&reason));
    Ok(FAILED)
}

/// With `--json`, prints why the search has no result.
fn print_json_failure(args: &FindArgs, reason: &str) {
    print_json(args, "failed", None, None, Some(reason));
}

/// With `--json`, prints the result.
fn print_json(
    args: &FindArgs,
    outcome: &str,
    result: Option<&SearchResult>,
    play: Option<&str>,
    reason: Option<&str>,
) {
    if !args.json {
        return;
    }
    let record = SearchLine {
        condition: &args.condition,
        outcome,
        states: result.map(|result| result.states),
        // `way` is the path that was found, and is empty if there is none.
        depth: result.map(|result| result.depth.max(result.way.len())),
        actions: result.map(SearchResult::way_texts).unwrap_or_default(),
        play,
        why: reason,
        lines: &[],
    };
    let mut out = Output::open();
    out.json(&record.to_json(None));
    out.flush();
}

/// Runs to the starting point of the search. The outer error is a usage error; the inner one says why the play failed.
fn starting_state(args: &FindArgs) -> Result<Result<Simulation, String>> {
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
fn search(simulation: &mut Simulation, args: &FindArgs) -> Result<Result<SearchResult, String>> {
    simulation.check_searchable().map_err(anyhow::Error::msg)?;
    simulation
        .find(&args.condition, args.budget)
        .map_err(anyhow::Error::msg)
        .context("CONDITION")?;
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
