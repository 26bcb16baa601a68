//! The `find` command: prints the shortest path to a condition as a play. The search is `granary::session::finding`.
//!
//! If nothing is found, it reports how far it looked, and [`advice`] suggests commands that would succeed.

mod advice;
pub mod args;
mod search;

use crate::cli::exit::{FAILED, SUCCESS};
use crate::cli::json::{Record, records};
use crate::cli::output::{self, Output};
use anyhow::Result;
use args::FindArgs;
use granary::search::SearchStatus;
use granary::session::SearchResult;
use granary::session::saved::saving::found_text;
use granary::text::visible;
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
        Err(why) => {
            output::print_error(&why);
            print_json(args, "failed", None, None, Some(&why), &[]);
            return Ok(FAILED);
        }
    };
    let result = match search(&mut simulation, &args.condition, args.budget)? {
        Ok(result) => result,
        Err(why) => {
            output::print_error(&format!("granary-tui: {why}"));
            print_json(args, "failed", None, None, Some(&why), &[]);
            return Ok(FAILED);
        }
    };
    if result.status == SearchStatus::Found {
        let play = found_text(&simulation, &result)?;
        if args.json {
            print_json(args, "found", Some(&result), Some(&play), None, &[]);
        } else {
            Output::open().pages(play.as_bytes());
        }
        return Ok(SUCCESS);
    }
    let why = result.to_string();
    output::print_error(&format!("granary-tui: {why}"));
    let advice = advice::advice(args, &simulation);
    if let Some(advice) = &advice {
        output::print_error(&format!("granary-tui: {}:", advice.why));
        advice.lines.iter().for_each(|line| output::print_error(line));
    }
    let lines = advice.map_or_else(Vec::new, |advice| advice.lines);
    let is_exhausted = result.status == SearchStatus::Exhausted;
    let outcome = if is_exhausted { "exhausted" } else { "not-found" };
    print_json(args, outcome, Some(&result), None, Some(&why), &lines);
    Ok(FAILED)
}

/// With `--json`, prints the result.
fn print_json(
    args: &FindArgs,
    outcome: &str,
    result: Option<&SearchResult>,
    play: Option<&str>,
    why: Option<&str>,
    lines: &[String],
) {
    if !args.json {
        return;
    }
    let (condition, why) = (&visible(&args.condition), why.map(visible));
    let (states, depth) = result.map(|it| (it.states, it.depth.max(it.way.len()))).unzip();
    let (actions, why) = (result.map_or_else(Vec::new, SearchResult::way_texts), why.as_deref());
    let record = SearchLine { condition, outcome, states, depth, actions, play, why, lines };
    let mut out = Output::open();
    out.json(&record.line(None));
    out.flush();
}
