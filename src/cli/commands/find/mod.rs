//! The `find` command: prints the shortest path to a condition as a play. The search is `crate::session::finding`.
//!
//! If nothing is found, it reports how far it looked, and [`advice`] suggests commands that would succeed.

mod advice;
pub mod args;
mod search;

use crate::cli::exit::{FAILED, SUCCESS};
use crate::cli::json::{Record, records};
use crate::cli::output::{self, Output};
use crate::session::SearchResult;
use crate::session::saved::saving::found_text;
use crate::sim::search::SearchStatus;
use anyhow::Result;
use args::FindArgs;
use search::{search, starting_state};

records! {
    "search", "The result of a search: found, not-found, exhausted (it has seen all states that can be reached) or failed \
        (the play to begin with did). `depth` is the length of the path that was found, or else of the longest paths that \
        were all tried. `actions` lead there, statement by statement, and `play` is the whole play; `lines` \
        are command lines that find it from elsewhere.",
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
    let result = match search(&mut simulation, &args.condition, args.budget)? {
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
            print_json(args, "found", Some(&result), Some(&play), None, &[]);
        } else {
            Output::open().write_raw(play.as_bytes());
        }
        return Ok(SUCCESS);
    }
    let reason = result.to_string();
    output::print_error(&format!("granary-tui: {reason}"));
    let advice = advice::advice(args, &simulation);
    if let Some(advice) = &advice {
        output::print_error(&format!("granary-tui: {}:", advice.introduction));
        for command in &advice.commands {
            output::print_error(command);
        }
    }
    let commands = advice.map(|advice| advice.commands).unwrap_or_default();
    let is_exhausted = result.status == SearchStatus::Exhausted;
    let outcome = if is_exhausted { "exhausted" } else { "not-found" };
    print_json(args, outcome, Some(&result), None, Some(&reason), &commands);
    Ok(FAILED)
}

/// With `--json`, prints why the search has no result.
fn print_json_failure(args: &FindArgs, reason: &str) {
    print_json(args, "failed", None, None, Some(reason), &[]);
}

/// With `--json`, prints the result.
fn print_json(
    args: &FindArgs,
    outcome: &str,
    result: Option<&SearchResult>,
    play: Option<&str>,
    reason: Option<&str>,
    commands: &[String],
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
        lines: commands,
    };
    let mut out = Output::open();
    out.json(&record.to_json(None));
    out.flush();
}
