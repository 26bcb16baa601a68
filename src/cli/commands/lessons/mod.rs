//! The `lessons` command: the list of lessons and challenges, the lecturer's guide, and worksheets.
//!
//! The guide to a lesson comes from running it, so that [`granary::explain`] can explain the event that decides each answer.
//! The plan of the lecture is `assets/lecture.txt`.

pub mod worksheet;

use crate::cli::exit::SUCCESS;
use crate::cli::output::Output;
use crate::cli::sources::{self, NamedPlay};
use crate::cli::wrap::paragraph;
use anyhow::{Result, anyhow, bail};
use clap::Args;
use granary::play::lesson::{Task, task};
use granary::play::parse_error::nearest;
use granary::play::pointing::without_pointing;
use granary::play::statement::ANSWER_LETTERS;
use granary::play::verbs::instruction_text;
use granary::play::{Instruction, Play, Question, Statement, parse_play, run_play_quoting};
use granary::session::simulation::OpenPlay;
use granary::session::{BUDGET, CHALLENGES, LESSONS, NoObserver, ShippedPlay, Simulation, Verdict};
use granary::text::visible;
use std::ffi::OsStr;

const LECTURE: &str = include_str!("../../../../assets/lecture.txt");

#[derive(Args, Debug)]
pub struct LessonsArgs {
    /// Print the guide for lecturers: a lecture of 45 minutes, and every question with its answer
    ///
    /// With the name of a lesson or challenge, such as figure-8, your own file, or `all`: each of its pages, what to say to
    /// a wrong answer, and why the right one is right.
    #[arg(long, value_name = "LESSON", num_args = 0..=1, default_missing_value = PLAN)]
    guide: Option<String>,
    /// Print the questions of a lesson, a file or `all` as a sheet for students
    #[arg(long, value_name = "LESSON", conflicts_with = "guide")]
    hand_out: Option<String>,
}

pub fn run(args: &LessonsArgs) -> Result<u8> {
    match (&args.guide, &args.hand_out) {
        (Some(name), _) => print_guide(name),
        (None, Some(name)) => print_worksheets(name),
        (None, None) => print_list(),
    }
}

fn print_list() -> Result<u8> {
    let mut out = Output::with_pager();
    for (heading, plays) in [("Lessons", LESSONS), ("Challenges", CHALLENGES)] {
        out.line(heading);
        for (number, shipped) in (1..).zip(plays) {
            let play = parse_shipped(shipped)?;
            let title = play.title.unwrap_or_default();
            out.line(&format!("{number:>3}  {title}: {}", shipped.name));
            paragraph("     ", &play.about.unwrap_or_default(), &mut out);
        }
    }
    paragraph(
        "",
        "`granary-tui lessons/first-election` opens one; key L in the window lists them too.",
        &mut out,
    );
    out.flush();
    Ok(SUCCESS)
}

/// The value of `--guide` when no lesson is named.
pub const PLAN: &str = "plan";
/// The name that selects all lessons and challenges.
const ALL: &str = "all";

/// For [`PLAN`], prints the lecture's plan and every question with its answer. For a lesson, a challenge or [`ALL`], prints
/// every page with its answers, hints and solution.
pub fn print_guide(name: &str) -> Result<u8> {
    let mut out = Output::with_pager();
    if [PLAN, "lecture"].contains(&name) {
        LECTURE.lines().for_each(|line| out.line(line));
        print_questions(&mut out)?;
    } else if let Some(own) = read_own_play(name)? {
        print_answer_key(own, &mut out);
    } else {
        print_lessons(name, &mut out)?;
    }
    out.flush();
    Ok(SUCCESS)
}

fn print_questions(out: &mut Output) -> Result<()> {
    for (number, shipped) in (1..).zip(LESSONS) {
        let play = parse_shipped(shipped)?;
        out.line("");
        out.line(&format!("{number:>2}  {}", play.title.as_deref().unwrap_or_default()));
        for statement in &play.statements {
            if let Instruction::Ask(question) = &statement.what {
                paragraph("    ", &without_pointing(&question.text), out);
                paragraph("    * ", &question.choices[question.right].text, out);
            }
        }
    }
    Ok(())
}

/// Prints the questions of a lesson, or those of [`ALL`], as sheets for students.
fn print_worksheets(name: &str) -> Result<u8> {
    if let Some(own) = read_own_play(name)? {
        return worksheet::print(vec![(&own.name, own.play)]);
    }
    let mut plays = Vec::new();
    for Lesson { shipped, .. } in select(name)? {
        plays.push((shipped.name, parse_shipped(shipped)?));
    }
    worksheet::print(plays)
}

/// Reads the user's file, if `name` means one. It must run without a failure, or its answers could be false.
fn read_own_play(name: &str) -> Result<Option<NamedPlay>> {
    let arg = OsStr::new(name);
    let may_be_file =
        name.contains('.') || (sources::exists(arg) && sources::built_in(arg).is_none());
    if !may_be_file || select(name).is_ok() {
        return Ok(None);
    }
    let own = sources::read(arg)?;
    match run_play_quoting(&own.play, BUDGET, &mut NoObserver).1 {
        Verdict::Held => Ok(Some(own)),
        Verdict::Failed { place, failure } => bail!("{}:{place}: {failure}", own.name),
        Verdict::OverBudget { place, .. } => bail!("{}:{place}: it takes too long", own.name),
    }
}

/// Prints the guide to the user's play, and then the right letters, numbered as on its worksheet.
fn print_answer_key(NamedPlay { name, play, .. }: NamedPlay, out: &mut Output) {
    out.line(play.title.as_ref().unwrap_or(&name));
    if let Some(about) = &play.about {
        paragraph("", about, out);
    }
    let mut answers = Vec::new();
    for statement in &play.statements {
        if let Instruction::Ask(question) = &statement.what {
            answers.push(format!("{}{}", answers.len() + 1, ANSWER_LETTERS[question.right]));
        }
    }
    print_texts(OpenPlay::new("", play), out);
    if !answers.is_empty() {
        out.line("");
        paragraph("Answers: ", &answers.join(", "), out);
    }
}

/// A lesson or a challenge, as the guide lists it.
struct Lesson {
    /// `Lesson` or `Challenge`.
    kind: &'static str,
    /// From 1, within its kind.
    number: usize,
    shipped: &'static ShippedPlay,
}

/// The lessons and challenges that `name` selects. Fails if there are none.
fn select(name: &str) -> Result<Vec<Lesson>> {
    let mut lessons = Vec::new();
    for (kind, plays) in [("Lesson", LESSONS), ("Challenge", CHALLENGES)] {
        for (number, shipped) in (1..).zip(plays) {
            if name == ALL || name == shipped.name || name == short_name(shipped) {
                lessons.push(Lesson { kind, number, shipped });
            }
        }
    }
    if lessons.is_empty() {
        let hint = match nearest(name, names()) {
            Some(suggestion) => format!("; did you mean `{suggestion}`?"),
            None => String::new(),
        };
        bail!("no lesson is called `{}`{hint}", visible(name));
    }
    Ok(lessons)
}

/// The words that select lessons and challenges.
pub fn names<'a>() -> impl Iterator<Item = &'a str> {
    LESSONS.iter().chain(CHALLENGES).map(|play| short_name(play)).chain([ALL])
}

/// A play's name without its folder.
fn short_name(shipped: &ShippedPlay) -> &'static str {
    shipped.name.rsplit('/').next().unwrap_or(shipped.name)
}

fn print_lessons(name: &str, out: &mut Output) -> Result<()> {
    for (index, Lesson { kind, number, shipped }) in select(name)?.into_iter().enumerate() {
        let play = parse_shipped(shipped)?;
        if index > 0 {
            out.line("");
        }
        out.line(&format!("{kind} {number}: {}", play.title.as_deref().unwrap_or_default()));
        out.line(&format!("granary-tui {}", shipped.name));
        paragraph("", play.about.as_deref().unwrap_or_default(), out);
        print_texts(OpenPlay { shipped: Some(shipped), ..OpenPlay::new("", play) }, out);
    }
    Ok(())
}

fn parse_shipped(shipped: &ShippedPlay) -> Result<Play> {
    parse_play(shipped.text).map_err(|error| anyhow!("the built-in play {}:{error}", shipped.name))
}

/// Runs a lesson and prints its numbered texts. In a user's play, only the questions have numbers, as on its worksheet.
fn print_texts(open_play: OpenPlay, out: &mut Output) {
    let mut simulation = Simulation::open(open_play);
    let mut number = 0;
    while let Some(next) = simulation.next_of_play().cloned() {
        simulation.begin_next_of_play();
        simulation.run_until_idle();
        let Some((open_play, statements_done)) = simulation.play() else { return };
        let statements = &open_play.play.statements;
        // At its end, a play skips what has no step of its own, such as the hints of a task without a solution.
        let index = statements[..statements_done].iter().rposition(|statement| *statement == next);
        let index = index.expect("the statement has just run");
        let Some(instruction) = next.what.under(simulation.view().rules()) else { continue };
        let Some(text) = instruction.words() else { continue };
        let is_numbered = open_play.shipped.is_some() || matches!(instruction, Instruction::Ask(_));
        number += usize::from(is_numbered);
        let label = if is_numbered { number.to_string() } else { String::new() };
        out.line("");
        paragraph(&format!("{label:>3}  "), &without_pointing(text), out);
        if let Instruction::Ask(question) = instruction {
            print_choices(question, out);
        }
        // In a user's play, the latest event may have nothing to do with the question.
        if open_play.shipped.is_some()
            && let Some(event) = simulation.deciding_event(index)
        {
            paragraph("     Why: ", &simulation.explain(event).to_string(), out);
        }
        if let Some(task) = task(statements, index) {
            print_task(statements, &task, out);
        }
    }
}

fn print_choices(question: &Question, out: &mut Output) {
    for (index, choice) in question.choices.iter().enumerate() {
        let star = if index == question.right { '*' } else { ' ' };
        paragraph(&format!("   {star} {}  ", ANSWER_LETTERS[index]), &choice.text, out);
        if let Some(reply) = &choice.reply {
            paragraph("          ", reply, out);
        }
    }
}

fn print_task(statements: &[Statement], task: &Task<'_>, out: &mut Output) {
    for hint in &task.hints {
        paragraph("     Hint: ", hint, out);
    }
    let solution: Vec<_> = statements[task.solution.clone()]
        .iter()
        .map(|statement| match &statement.what {
            Instruction::Solve(step) => instruction_text(step),
            instruction => instruction_text(instruction),
        })
        .collect();
    if !solution.is_empty() {
        paragraph("     Solution: ", &solution.join("; "), out);
    }
}
