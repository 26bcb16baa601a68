//! Advice after a failed search: commands that do find the condition. Each is tried before it is suggested.
//!
//! There are three strategies: raise the budget; start a few statements before a built-in play reaches the condition; or
//! find a weaker condition first, and continue from there.

use super::args::FindArgs;
use super::search::{search, starting_state};
use crate::cli::args::StartArgs;
use crate::cli::sources::STDIN;
use crate::cli::start::parse_condition;
use crate::raft::ids::NODES_MAX;
use crate::session::saved::saving::{in_shell_quotes, replay_statements, shell_word};
use crate::session::{SHIPPED, ShippedPlay, Simulation, shipped_play};
use crate::sim::cluster::{EventBuffer, PlanStatus};
use crate::sim::play::condition::{Bound, Comparison, Condition, FieldTest, Operator};
use crate::sim::play::parse_play;
use crate::sim::play::print::condition_text;
use crate::sim::play::run::Run;
use crate::sim::play::script::Script;
use crate::sim::play::statement::{Instruction, Play};
use crate::sim::search::SearchStatus;
use std::path::Path;

/// How many actions to go back, at most, from where a built-in play reaches the condition.
const ACTIONS_BACK_MAX: usize = 4;
/// The budget of each trial search.
const TRIAL_BUDGET: usize = 20_000;
/// The maximum number of trial searches for intermediate conditions.
const SEARCHES_MAX: usize = 12;

pub struct Advice {
    /// The introduction to the commands, without a full stop.
    pub introduction: &'static str,
    /// The commands, to be run in order.
    pub commands: Vec<String>,
}

/// Returns advice after a search that started at `from` and found nothing.
pub fn advice(args: &FindArgs, from: &Simulation) -> Option<Advice> {
    let condition = parse_condition(&args.condition, NODES_MAX).ok()?;
    if args.budget < TRIAL_BUDGET && try_reach(&mut from.clone(), &condition) {
        let commands = vec![command_line(&args.condition, &start_options(args, from)?)];
        return Some(Advice { introduction: "a larger --budget finds it", commands });
    }
    let introduction = "it can be found by starting from a play that gets part of the way there";
    let has_play = args.start.file.is_some() || args.start.statements.is_some();
    // A built-in play has its own settings, which may not be those of `--textbook`.
    if !has_play
        && !args.start.textbook
        && let Some(command) = command_from_shipped_play(args, &condition)
    {
        return Some(Advice { introduction, commands: vec![command] });
    }
    let commands = staged_commands(args, from, &condition)?;
    Some(Advice { introduction, commands })
}

/// A command that starts shortly before a built-in play reaches the condition.
fn command_from_shipped_play(args: &FindArgs, condition: &Condition) -> Option<String> {
    let rule_plays =
        args.rules.broken.iter().filter_map(|rule| shipped_play(&format!("rules/{rule}")));
    // A play that switches a rule off reaches states that the user's rules may not allow.
    let other_plays = SHIPPED.iter().filter(|shipped| !shipped.text.contains("\nbreak "));
    for shipped in rule_plays.chain(other_plays) {
        let Ok(mut play) = parse_play(shipped.text) else { continue };
        play.setup.rules = args.rules.apply_to(play.setup.rules);
        for line in action_lines_before(&play, condition).unwrap_or_default() {
            if let Some(command) = command_from_line(args, condition, shipped, line) {
                return Some(command);
            }
        }
    }
    None
}

/// The command that searches from this line of a built-in play, if that search succeeds.
fn command_from_line(
    args: &FindArgs,
    condition: &Condition,
    shipped: &ShippedPlay,
    line: u64,
) -> Option<String> {
    let start = StartArgs {
        file: Some(shipped.name.into()),
        at: Some(format!("line {line}")),
        ..StartArgs::default()
    };
    let args = FindArgs { start, ..args.clone() };
    let Ok(Ok(mut simulation)) = starting_state(&args) else { return None };
    let options = start_options(&args, &simulation)?;
    let is_reached = try_reach(&mut simulation, condition);
    if is_reached { Some(command_line(&args.condition, &options)) } else { None }
}

/// The line numbers of the last few actions before the condition first holds, in order. `None` if it never holds, or the
/// play fails first.
fn action_lines_before(play: &Play, condition: &Condition) -> Option<Vec<u64>> {
    let mut run = Run::new(play.setup.clone());
    let mut script = Script::default();
    let mut events = EventBuffer::default();
    let mut lines = Vec::new();
    for statement in &play.statements {
        if matches!(statement.what, Instruction::Act { .. }) {
            lines.push(statement.place.line);
        }
        script.begin(statement, &run);
        while script.advance(&mut run, &mut events).ok()? == PlanStatus::More {}
        events.clear();
        if run.evaluate(condition).is_ok() {
            lines.dedup();
            return Some(lines.split_off(lines.len().saturating_sub(ACTIONS_BACK_MAX)));
        }
    }
    None
}

/// Commands that reach the condition in stages, each starting from the output of the one before.
fn staged_commands(
    args: &FindArgs,
    from: &Simulation,
    condition: &Condition,
) -> Option<Vec<String>> {
    let mut searches_left = SEARCHES_MAX;
    let (stages, _) = search_in_stages(from, condition, &mut searches_left)?;
    let (last_stage, earlier_stages) = stages.split_last()?;
    let mut start_args = start_options(args, from)?;
    let mut commands = Vec::new();
    // A shell redirection truncates its file, so use only names that are not taken.
    let files =
        (1..).map(|number| format!("part-{number}.play")).filter(|file| is_unused_name(file));
    for (stage, file) in earlier_stages.iter().zip(files) {
        let command = command_line(&condition_text(stage), &start_args);
        commands.push(format!("{command} > {file}"));
        // The saved play already names the rules that are off.
        start_args = file;
    }
    commands.push(command_line(&condition_text(last_stage), &start_args));
    Some(commands)
}

fn is_unused_name(file: &str) -> bool {
    Path::new(file).symlink_metadata().is_err()
}

/// Searches for `condition` by way of weaker conditions, each search starting where the last one ended. Returns the
/// conditions in order, and the final state.
fn search_in_stages(
    from: &Simulation,
    condition: &Condition,
    searches_left: &mut usize,
) -> Option<(Vec<Condition>, Simulation)> {
    weaker_conditions(condition, from).into_iter().find_map(|weaker| {
        let (mut chain, state) = search_directly_or_in_stages(from, &weaker, searches_left)?;
        let (rest, state) = search_directly_or_in_stages(&state, condition, searches_left)?;
        chain.extend(rest);
        Some((chain, state))
    })
}

/// Like [`search_in_stages`], but tries a direct search first.
fn search_directly_or_in_stages(
    from: &Simulation,
    condition: &Condition,
    searches_left: &mut usize,
) -> Option<(Vec<Condition>, Simulation)> {
    *searches_left = searches_left.checked_sub(1)?;
    let mut state = from.clone();
    if try_reach(&mut state, condition) {
        return Some((vec![condition.clone()], state));
    }
    search_in_stages(from, condition, searches_left)
}

/// Likely intermediate conditions that do not hold yet: parts of `condition`, or versions with smaller numbers.
fn weaker_conditions(condition: &Condition, from: &Simulation) -> Vec<Condition> {
    let mut candidates = Vec::new();
    match condition {
        Condition::Each(parts) => candidates.extend_from_slice(parts),
        Condition::Leaders(bound) => {
            candidates.extend(with_smaller_bound(*bound, Condition::Leaders, from));
        }
        Condition::At(nodes, tests) => {
            let with_test = |test| Condition::At(nodes.clone(), vec![test]);
            if tests.len() > 1 {
                candidates.extend(tests.iter().cloned().map(with_test));
            }
            for test in tests {
                let Comparison::Number(bound) = test.with else { continue };
                let with_bound = |bound| {
                    with_test(FieldTest { with: Comparison::Number(bound), ..test.clone() })
                };
                candidates.extend(with_smaller_bound(bound, with_bound, from));
            }
        }
        _ => {}
    }
    candidates.retain(|candidate| !holds(candidate, from));
    candidates
}

/// Weakens a lower bound to one that still does not hold. Tries two thirds of the number first, and then keeps halving
/// the gap: for 9, it tries 6 and 8.
fn with_smaller_bound(
    bound: Bound,
    make_condition: impl Fn(Bound) -> Condition,
    from: &Simulation,
) -> Option<Condition> {
    let mut number = bound.number - bound.number.div_ceil(3);
    let is_lower_bound =
        matches!(bound.operator, Operator::Equal | Operator::AtLeast | Operator::More);
    if !is_lower_bound {
        return None;
    }
    while number < bound.number {
        let condition = make_condition(Bound { operator: Operator::AtLeast, number });
        if !holds(&condition, from) {
            return Some(condition);
        }
        number += (bound.number - number).div_ceil(2);
    }
    None
}

/// Whether the condition already holds. A search with a budget of 1 checks only the current state.
fn holds(condition: &Condition, simulation: &Simulation) -> bool {
    try_reach_within(&mut simulation.clone(), condition, 1)
}

/// Searches with the trial budget. If that succeeds, moves `simulation` to the state found, and returns `true`.
fn try_reach(simulation: &mut Simulation, condition: &Condition) -> bool {
    try_reach_within(simulation, condition, TRIAL_BUDGET)
}

fn try_reach_within(simulation: &mut Simulation, condition: &Condition, budget: usize) -> bool {
    let outcome = search(simulation, &condition_text(condition), budget);
    matches!(outcome, Ok(Ok(result)) if result.status == SearchStatus::Found)
}

fn command_line(condition: &str, start_args: &str) -> String {
    let line = format!("granary-tui find {} {start_args}", in_shell_quotes(condition));
    line.trim_end().to_owned()
}

/// The options that reproduce this search's starting point and rules. `None` if they do not fit on a command line.
fn start_options(args: &FindArgs, from: &Simulation) -> Option<String> {
    let start = &args.start;
    if start.file.as_ref().is_some_and(|file| file == STDIN) {
        // Standard input cannot be read again.
        let statements = replay_statements(from)?;
        if statements.is_empty() {
            return Some(String::new());
        }
        return Some(format!("--do {}", in_shell_quotes(&statements)));
    }
    let mut options = Vec::new();
    if let Some(file) = &start.file {
        options.push(shell_word(&file.display().to_string()));
    }
    if let Some(moment) = &start.at {
        options.push(format!("--at {}", in_shell_quotes(moment)));
    }
    if let Some(statements) = &start.statements {
        options.push(format!("--do {}", in_shell_quotes(statements)));
    }
    if let Some(nodes) = start.nodes {
        options.push(format!("--nodes {nodes}"));
    }
    if let Some(seed) = start.seed {
        options.push(format!("--seed {seed}"));
    }
    if start.textbook {
        options.push("--textbook".to_owned());
    }
    for rule in &args.rules.broken {
        options.push(format!("--break {rule}"));
    }
    Some(options.join(" "))
}
