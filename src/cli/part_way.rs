//! From where a search that has found nothing would find something: a play that is part of the way there.
//!
//! It may take no more than a larger budget. A shipped play may lead to what is looked for: the search begins some
//! statements before it does. Or something less is found first, and the rest from there. What is offered was tried out,
//! so it works.

use super::find::{begun, search};
use super::options::{FindArgs, Start};
use super::sources::STDIN;
use super::start::condition;
use granary::cluster::{Happenings, Progress};
use granary::ids::NODES_MAX;
use granary::play::condition::{Bound, Comparison, Condition, FieldTest, Operator};
use granary::play::parse_play;
use granary::play::print::condition_text;
use granary::play::run::Run;
use granary::play::script::Script;
use granary::play::statement::{Instruction, Play};
use granary::search::WalkStatus;
use granary::simulation::saving::{in_shell_quotes, replay_statements, shell_word};
use granary::simulation::{SHIPPED, SearchResult, Simulation, shipped_play};
use std::iter;
use std::path::Path;

/// How many statements that do something lie before what a shipped play leads to, at most.
const BEFORE_MAX: usize = 4;
/// Stop after this many states from each beginning.
const STATES: usize = 20_000;
/// How often something less is looked for.
const SEARCHES_MAX: usize = 12;

/// Command lines that find it, and what to say of them.
pub struct Advice {
    /// A sentence before them, without its full stop.
    pub why: &'static str,
    /// One after the other.
    pub lines: Vec<String>,
}

/// How to find what was not found from where this simulation is, if a way to do so is found.
pub fn advice(args: &FindArgs, from: &Simulation) -> Option<Advice> {
    let condition = condition(&args.condition, NODES_MAX).ok()?;
    if args.budget < STATES && is_found(&mut from.clone(), &condition) {
        let lines = vec![command_line(&args.condition, &start_words(args, from)?)];
        return Some(Advice { why: "it is found with a larger --budget", lines });
    }
    let has_play = args.start.file.is_some() || args.start.statements.is_some();
    let shipped = if has_play { None } else { from_shipped(args, &condition) };
    let lines = shipped.map(|line| vec![line]).or_else(|| in_parts(args, from, &condition))?;
    Some(Advice { why: "it is found from a play that is part of the way there", lines })
}

/// From some statements before a shipped play gets there.
fn from_shipped(args: &FindArgs, condition: &Condition) -> Option<String> {
    let of_rules =
        args.rules.broken.iter().filter_map(|rule| shipped_play(&format!("rules/{rule}")));
    of_rules.chain(SHIPPED).find_map(|shipped| {
        let mut play = parse_play(shipped.text).ok()?;
        play.setup.rules = args.rules.off(play.setup.rules);
        let before = lines_before(&play, condition)?;
        before.into_iter().find_map(|line| {
            let start = Start {
                file: Some(shipped.name.into()),
                at: Some(format!("line {line}")),
                ..Start::default()
            };
            let args = FindArgs { start, ..args.clone() };
            let mut simulation = begun(&args).ok()?.ok()?;
            let words = start_words(&args, &simulation)?;
            is_found(&mut simulation, condition).then(|| command_line(&args.condition, &words))
        })
    })
}

/// The lines of the last statements that do something before the condition comes to hold, the earliest first. None: it
/// never does, or the play fails before.
fn lines_before(play: &Play, condition: &Condition) -> Option<Vec<u64>> {
    let (mut run, mut script) = (Run::new(play.setup.clone()), Script::default());
    let mut happened = Happenings::default();
    let mut lines = Vec::new();
    for statement in &play.statements {
        if matches!(statement.what, Instruction::Act { .. }) {
            lines.push(statement.place.line);
        }
        script.begin(statement, &run);
        while script.advance(&mut run, &mut happened).ok()? == Progress::More {}
        happened.clear();
        if run.judge(condition).is_ok() {
            lines.dedup();
            return Some(lines.split_off(lines.len().saturating_sub(BEFORE_MAX)));
        }
    }
    None
}

/// Something less first, and the rest from there.
fn in_parts(args: &FindArgs, from: &Simulation, condition: &Condition) -> Option<Vec<String>> {
    let mut searches = SEARCHES_MAX;
    let (parts, _) = parts(from, condition, &mut searches)?;
    let (last, before) = parts.split_last()?;
    let mut start = start_words(args, from)?;
    let mut lines = Vec::new();
    // The shell empties what it writes to, before anything is read or found: no file may be there yet.
    let files = (1..).map(|number| format!("part-{number}.play")).filter(|file| is_free(file));
    for (part, file) in before.iter().zip(files) {
        let line = command_line(&condition_text(part), &start);
        lines.push(format!("{line} > {file}"));
        // It has the rules of where it began.
        start = file;
    }
    lines.push(command_line(&condition_text(last), &start));
    Some(lines)
}

fn is_free(file: &str) -> bool {
    Path::new(file).symlink_metadata().is_err()
}

/// Conditions that are found one from where the other was, the last being this one, and where it is. What is less than
/// it comes first.
fn parts(
    from: &Simulation,
    condition: &Condition,
    searches: &mut usize,
) -> Option<(Vec<Condition>, Simulation)> {
    less(condition, from).into_iter().find_map(|less| {
        let (mut way, there) = way(from, &less, searches)?;
        let (rest, there) = self::way(&there, condition, searches)?;
        way.extend(rest);
        Some((way, there))
    })
}

/// The same, at once if that is possible.
fn way(
    from: &Simulation,
    condition: &Condition,
    searches: &mut usize,
) -> Option<(Vec<Condition>, Simulation)> {
    *searches = searches.checked_sub(1)?;
    let mut there = from.clone();
    if is_found(&mut there, condition) {
        return Some((vec![condition.clone()], there));
    }
    parts(from, condition, searches)
}

/// What must hold before a condition can, or probably does, and does not hold yet: fewer of its parts, or smaller
/// numbers.
fn less(condition: &Condition, from: &Simulation) -> Vec<Condition> {
    let less = match condition {
        Condition::Each(parts) => parts.clone(),
        Condition::Leaders(bound) => {
            smaller(*bound, Condition::Leaders, from).into_iter().collect()
        }
        Condition::At(nodes, tests) => {
            let alone = |test| Condition::At(nodes.clone(), vec![test]);
            let smaller = tests.iter().filter_map(|test| match test.with {
                Comparison::Number(bound) => {
                    let with =
                        |bound| FieldTest { with: Comparison::Number(bound), ..test.clone() };
                    smaller(bound, |bound| alone(with(bound)), from)
                }
                Comparison::Value { .. } => None,
            });
            let parts = tests.iter().filter(|_| tests.len() > 1).cloned().map(alone);
            parts.chain(smaller).collect()
        }
        _ => Vec::new(),
    };
    less.into_iter().filter(|less| !holds(less, from)).collect()
}

/// The same about a number on the way to this one: two thirds of it, or where that is reached, half of the rest.
fn smaller(
    bound: Bound,
    about: impl Fn(Bound) -> Condition,
    from: &Simulation,
) -> Option<Condition> {
    let grows = matches!(bound.operator, Operator::Equal | Operator::AtLeast | Operator::More);
    let nearer = |number: &u64| Some(number + (bound.number - number).div_ceil(2));
    let numbers = iter::successors(Some(bound.number * 2 / 3), nearer);
    let numbers = numbers.take_while(|number| grows && *number < bound.number);
    let at_least = |number| about(Bound { operator: Operator::AtLeast, number });
    numbers.map(at_least).find(|less| !holds(less, from))
}

/// Whether a search would end where it begins.
fn holds(condition: &Condition, simulation: &Simulation) -> bool {
    sought(&mut simulation.clone(), condition, 1).is_some()
}

fn is_found(simulation: &mut Simulation, condition: &Condition) -> bool {
    sought(simulation, condition, STATES).is_some()
}

fn sought(
    simulation: &mut Simulation,
    condition: &Condition,
    states: usize,
) -> Option<SearchResult> {
    let sought = search(simulation, &condition_text(condition), states).ok()?.ok()?;
    (sought.status == WalkStatus::Found).then_some(sought)
}

fn command_line(condition: &str, start: &str) -> String {
    let line = format!("granary-tui find {} {start}", in_shell_quotes(condition));
    line.trim_end().to_owned()
}

/// The words that begin a search where this one began, with its rules. None where no line can hold them.
fn start_words(args: &FindArgs, from: &Simulation) -> Option<String> {
    let start = &args.start;
    if start.file.as_ref().is_some_and(|file| file == STDIN) {
        // It can be read only once.
        let statements = replay_statements(from)?;
        let words = format!("--do {}", in_shell_quotes(&statements));
        return Some(if statements.is_empty() { String::new() } else { words });
    }
    let mut words = Vec::new();
    words.extend(start.file.as_ref().map(|file| shell_word(&file.display().to_string())));
    words.extend(start.at.as_ref().map(|at| format!("--at {}", in_shell_quotes(at))));
    words.extend(start.statements.as_ref().map(|play| format!("--do {}", in_shell_quotes(play))));
    words.extend(start.nodes.map(|nodes| format!("--nodes {nodes}")));
    words.extend(start.seed.map(|seed| format!("--seed {seed}")));
    words.extend(args.rules.broken.iter().map(|rule| format!("--break {rule}")));
    Some(words.join(" "))
}
