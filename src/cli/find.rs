//! The shortest way to a condition, without a window: the play that was found is printed, to be run or opened.
//!
//! How it is looked for is in `granary::simulation::finding`. Where nothing is found, one line says how far was looked,
//! and [`super::part_way`] from where it can be found.

use super::json::{Record, records};
use super::options::FindArgs;
use super::output::{self, Output};
use super::start::Begun;
use super::{FAILED, FINE, part_way};
use anyhow::{Context, Result};
use granary::search::WalkStatus;
use granary::simulation::saving::found_text;
use granary::simulation::{SearchResult, Simulation, StatementOutcome};
use granary::text::visible;

/// Steps between two looks at what came of it.
const SLICE_STEPS: usize = 100_000;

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

/// Looks for the way and prints it; gives the exit code.
pub fn find(args: &FindArgs) -> Result<u8> {
    let mut simulation = match begun(args)? {
        Ok(simulation) => simulation,
        Err(why) => {
            output::print_error(&why);
            tell(args, "failed", None, None, Some(&why), &[]);
            return Ok(FAILED);
        }
    };
    let sought = match search(&mut simulation, &args.condition, args.budget)? {
        Ok(sought) => sought,
        Err(why) => {
            output::print_error(&format!("granary-tui: {why}"));
            tell(args, "failed", None, None, Some(&why), &[]);
            return Ok(FAILED);
        }
    };
    if sought.status == WalkStatus::Found {
        let play = found_text(&simulation, &sought)?;
        if args.json {
            tell(args, "found", Some(&sought), Some(&play), None, &[]);
        } else {
            Output::open().pages(play.as_bytes());
        }
        return Ok(FINE);
    }
    let why = sought.to_string();
    output::print_error(&format!("granary-tui: {why}"));
    let advice = part_way::advice(args, &simulation);
    if let Some(advice) = &advice {
        output::print_error(&format!("granary-tui: {}:", advice.why));
        advice.lines.iter().for_each(|line| output::print_error(line));
    }
    let lines = advice.map_or_else(Vec::new, |advice| advice.lines);
    let is_all = sought.status == WalkStatus::Exhausted;
    let outcome = if is_all { "exhausted" } else { "not-found" };
    tell(args, outcome, Some(&sought), None, Some(&why), &lines);
    Ok(FAILED)
}

/// The simulation to search in, where it begins; or why that moment was not reached.
pub fn begun(args: &FindArgs) -> Result<Result<Simulation, String>> {
    let mut begun = Begun::of(&args.start, &args.rules, "end", args.memory)?;
    let opened = begun.simulation.open_wholly();
    Ok(match opened {
        Ok(()) => Ok(begun.simulation),
        Err(why) => Err(begun.told(&why)),
    })
}

/// Searches and goes the way; what it came to, or what failed on it.
pub fn search(
    simulation: &mut Simulation,
    condition: &str,
    budget: usize,
) -> Result<Result<SearchResult, String>> {
    let begun = simulation.find(condition, budget).map_err(anyhow::Error::msg);
    begun.context("CONDITION")?;
    let mut found = Err("the search was ended".to_owned());
    while simulation.is_busy() {
        match simulation.work(SLICE_STEPS) {
            Some(StatementOutcome::SearchEnded(sought)) => found = Ok(sought),
            Some(StatementOutcome::Failed { statement: _, failure }) => {
                return Ok(Err(failure.to_string()));
            }
            _ => {}
        }
    }
    Ok(found)
}

/// Prints the line of `--json`, where that is asked for.
fn tell(
    args: &FindArgs,
    outcome: &str,
    sought: Option<&SearchResult>,
    play: Option<&str>,
    why: Option<&str>,
    lines: &[String],
) {
    if !args.json {
        return;
    }
    let (condition, why) = (&visible(&args.condition), why.map(visible));
    let (states, depth) = sought.map(|it| (it.states, it.depth.max(it.way.len()))).unzip();
    let (actions, why) = (sought.map_or_else(Vec::new, SearchResult::way_texts), why.as_deref());
    let record = SearchLine { condition, outcome, states, depth, actions, play, why, lines };
    let mut out = Output::open();
    out.json(&record.line(None));
    out.flush();
}
