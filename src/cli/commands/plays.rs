//! The `plays` command: lists the built-in plays, prints one, or prints an exercise without its solution.

use crate::cli::exit::SUCCESS;
use crate::cli::output::Output;
use crate::cli::sources;
use crate::cli::wrap::paragraph;
use anyhow::{Result, anyhow, bail};
use clap::{Args, ValueHint};
use granary::node::RULES;
use granary::play::{Instruction, Statement, parse_play};
use granary::session::course::grading::Exercise;
use granary::session::{BUDGET, CHALLENGES, LESSONS, NoObserver, SHIPPED, Verdict, run_play};
use granary::text::visible;
use std::ffi::{OsStr, OsString};

const INDENT: &str = "    ";

#[derive(Args, Debug)]
pub struct PlaysArgs {
    /// Print this play
    name: Option<OsString>,
    /// Print an exercise without its solution, to hand it out
    #[arg(long, value_name = "EXERCISE.play", conflicts_with = "name", value_hint = ValueHint::FilePath)]
    hand_out: Option<OsString>,
}

pub fn run(args: &PlaysArgs) -> Result<u8> {
    match (&args.hand_out, &args.name) {
        (Some(exercise), _) => hand_out(exercise),
        (None, Some(name)) => print_play(name),
        (None, None) => list_plays(),
    }
}

fn list_plays() -> Result<u8> {
    let mut out = Output::for_reading();
    for shipped in LESSONS.iter().chain(CHALLENGES).chain(SHIPPED) {
        let play = parse_play(shipped.text)
            .map_err(|mistake| anyhow!("the built-in play {}:{mistake}", shipped.name))?;
        let title = play.title.unwrap_or_default();
        out.line(&format!("{}: {title}", shipped.name));
        paragraph(INDENT, &visible(&play.about.unwrap_or_default()), &mut out);
    }
    out.line("rules/RULE: What a rule is for");
    let rules: Vec<_> = RULES.iter().map(|rule| rule.word).collect();
    let about = format!(
        "For every rule of the rulebook a play in which it is switched off; `run --mended rules/RULE` plays the same \
         with the rule on. The rules: {}.",
        rules.join(", ")
    );
    paragraph(INDENT, &about, &mut out);
    out.flush();
    Ok(SUCCESS)
}

fn print_play(name: &OsStr) -> Result<u8> {
    Output::for_reading().pages(&sources::shipped(name)?);
    Ok(SUCCESS)
}

/// Prints an exercise up to its solution. Fails if the solution does not reach the goal, which nobody would notice
/// otherwise.
fn hand_out(exercise: &OsStr) -> Result<u8> {
    let text = String::from_utf8(sources::bytes_of(exercise)?)?;
    let play = parse_play(&text)
        .map_err(|mistake| anyhow!("{}: {mistake}", visible(&exercise.to_string_lossy())))?;
    let is_solution = |statement: &&Statement| matches!(statement.what, Instruction::Solve(_));
    if let (_, Verdict::Failed { place, failure }) = run_play(&play, BUDGET, &mut NoObserver) {
        bail!("{}:{place}: {failure}", visible(&exercise.to_string_lossy()));
    }
    if let Some(why) = Exercise::of(play.clone()).ok().and_then(|it| it.objection_to_solution()) {
        let name = exercise.to_string_lossy();
        bail!("{}: its own solution would not be accepted: {why}", visible(&name));
    }
    let end =
        play.statements.iter().find(is_solution).map_or(usize::MAX, |solve| {
            usize::try_from(solve.place.line - 1).unwrap_or(usize::MAX)
        });
    let lines: Vec<_> = text.lines().take(end).collect();
    let text = lines.join("\n") + "\n";
    parse_play(&text).map_err(|mistake| {
        anyhow!("the solution needs lines of its own, below those that students get: {mistake}")
    })?;
    Output::open().pages(text.as_bytes());
    Ok(SUCCESS)
}
