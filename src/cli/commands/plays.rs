//! The `plays` command: lists the built-in plays, prints one, or prints an exercise without its solution.

use super::lessons::{check_passes, parse_shipped};
use crate::cli::exit::SUCCESS;
use crate::cli::output::{self, Output};
use crate::cli::sources::{self, NamedPlay};
use crate::cli::wrap::paragraph;
use crate::raft::node::RULES;
use crate::raft::text::visible;
use crate::session::course::grading::Exercise;
use crate::session::course::practice;
use crate::session::saved::saving::shell_word;
use crate::session::{CHALLENGES, LESSONS, SHIPPED};
use crate::sim::play::print::statement_text;
use crate::sim::play::{Instruction, Play, Statement, parse_play};
use anyhow::{Context, Error, Result, anyhow, bail, ensure};
use clap::{Args, ValueHint};
use std::ffi::{OsStr, OsString};

const INDENT: &str = "    ";

#[derive(Args, Debug)]
pub struct PlaysArgs {
    /// Print this play
    #[arg(value_name = "PLAY")]
    name: Option<OsString>,
    /// Print an exercise without its solution, to hand it out
    #[arg(long, value_name = "EXERCISE.play", conflicts_with = "name", value_hint = ValueHint::FilePath)]
    hand_out: Option<OsString>,
}

pub fn run(args: &PlaysArgs) -> Result<u8> {
    match (&args.hand_out, &args.name) {
        (Some(exercise), _) => print_exercise(exercise),
        (None, Some(name)) => print_play(name),
        (None, None) => list_plays(),
    }
}

fn list_plays() -> Result<u8> {
    let mut out = Output::with_pager();
    for shipped in LESSONS.iter().chain(CHALLENGES).chain(SHIPPED) {
        let play = parse_shipped(shipped)?;
        let title = play.title.unwrap_or_default();
        out.line(&format!("{}: {title}", shipped.name));
        paragraph(INDENT, &visible(&play.about.unwrap_or_default()), &mut out);
    }
    out.line("rules/RULE: What a rule is for");
    let rules: Vec<_> = RULES.iter().map(|rule| rule.word).collect();
    let about = format!(
        "Each rule has a play in which it is switched off. `run --mended rules/RULE` runs the same \
         play with the rule on. The rules: {}.",
        rules.join(", ")
    );
    paragraph(INDENT, &about, &mut out);
    out.flush();
    Ok(SUCCESS)
}

fn print_play(name: &OsStr) -> Result<u8> {
    let usual_name =
        name.to_str().and_then(sources::built_in_name).transpose().map_err(Error::msg)?;
    let name = usual_name.as_ref().map_or(name, OsStr::new);
    Output::with_pager().write_raw(&sources::built_in_text(name)?);
    Ok(SUCCESS)
}

/// Returns why `grade` would reject an exercise's own solution. Returns `None` if the solution passes, or the play is
/// not an exercise.
pub fn objection_to_solution(play: &Play) -> Option<String> {
    if !play.statements.iter().any(|statement| statement.what.is_goal()) {
        return None;
    }
    let objection = Exercise::of(play.clone()).ok()?.objection_to_solution()?;
    Some(format!("its own solution would not be accepted: {objection}"))
}

/// Prints an exercise without its solutions. Runs them first and fails if one misses its goal, because the
/// printed copy cannot be checked.
fn print_exercise(file: &OsStr) -> Result<u8> {
    sources::warn_of_hidden_file(file);
    let file = &sources::resolve(file).map_err(Error::msg)?;
    let name = sources::display_name(file);
    let text = sources::read_bytes(file).with_context(|| name.clone())?;
    let NamedPlay { name, play, .. } = sources::parse(name, &text)?;
    let text = crate::sim::play::with_lf_line_ends(str::from_utf8(&text)?);
    check_passes(&name, &play)?;
    let mut later_tasks = Vec::new();
    if play.statements.iter().any(|statement| statement.what.is_goal()) {
        let exercise = Exercise::of(play.clone());
        later_tasks = exercise
            .and_then(|exercise| exercise.later_tasks())
            .map_err(|reason| anyhow!("{name}: {reason}"))?;
    }
    if let Some(objection) = objection_to_solution(&play) {
        bail!("{name}: {objection}");
    }
    let is_solution = |statement: &Statement| matches!(statement.what, Instruction::Solve(_));
    let solution_start = play.statements.iter().position(is_solution);
    let hand_out = match solution_start {
        Some(index) => {
            let (kept, rest) = play.statements.split_at(index);
            let hand_out = text_above(&text, kept, &rest[0]).context(name.clone())?;
            let hand_out = with_later_tasks(hand_out, &later_tasks).context(name.clone())?;
            warn_of_missing_pages(rest);
            hand_out
        }
        None => text.lines().map(|line| line.to_owned() + "\n").collect(),
    };
    if practice::is_problem(&play) {
        output::print_error(&format!(
            "warning: this play contains its answers; `granary-tui lessons --hand-out {}` prints a worksheet without them",
            shell_word(&name)
        ));
    }
    Output::open().write_raw(hand_out.as_bytes());
    Ok(SUCCESS)
}

/// The lines of a play above its first solution, which must hold exactly the statements `kept`.
fn text_above(text: &str, kept: &[Statement], solution: &Statement) -> Result<String> {
    let line = solution.place.line;
    let line_count = usize::try_from(line - 1).unwrap_or(usize::MAX);
    let mut lines: Vec<_> = text.lines().take(line_count).collect();
    // The comments directly above a solution may give it away.
    let has_statement = |line: &&str| line.trim_start().starts_with(|c| c != '#');
    lines.truncate(lines.iter().rposition(has_statement).map_or(0, |index| index + 1));
    let above = lines.join("\n") + "\n";
    ensure!(
        parse_play(&above).is_ok_and(|play| play.statements == kept),
        "the solution must be on separate lines, below the part that students get: see line {line}"
    );
    Ok(above)
}

fn with_later_tasks(mut hand_out: String, later_tasks: &[Statement]) -> Result<String> {
    for statement in later_tasks {
        if statement.what == Instruction::ResetCounters {
            hand_out += "\n# The play goes on from your own solution.\n";
        }
        hand_out.extend([&statement_text(statement), "\n"]);
    }
    parse_play(&hand_out).map_err(|error| {
        anyhow!("a later goal cannot do without your solution: {}", error.fault)
    })?;
    Ok(hand_out)
}

/// Warns if students need a page that is left out: a question, or a text that leads to a goal. `rest` begins with the
/// first solution.
fn warn_of_missing_pages(rest: &[Statement]) {
    let last_goal = rest.iter().rposition(|statement| statement.what.is_goal()).unwrap_or(0);
    for (index, statement) in rest.iter().enumerate() {
        let page = match statement.what {
            Instruction::Ask(_) => "question",
            Instruction::Note(_) if index < last_goal => "note",
            _ => continue,
        };
        output::print_error(&format!(
            "warning: the {page} in line {} is left out, because it follows a solution",
            statement.place.line
        ));
    }
}
