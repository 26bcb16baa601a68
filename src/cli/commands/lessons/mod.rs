//! The `lessons` command: the list of lessons and challenges, the lecturer's guide, and worksheets.
//!
//! The guide to a lesson comes from running it, so that [`granary::explain`] can explain the event that decides each answer.
//! The plan of the lecture is `assets/lecture.txt`.

pub mod worksheet;

use crate::cli::exit::SUCCESS;
use crate::cli::output::Output;
use crate::cli::wrap::paragraph;
use anyhow::{Result, anyhow, bail};
use clap::Args;
use granary::explain::explain;
use granary::play::lesson::{Task, task};
use granary::play::parse_error::nearest;
use granary::play::statement::ANSWER_LETTERS;
use granary::play::verbs::instruction_text;
use granary::play::{Instruction, Play, Question, Statement, parse_play};
use granary::session::simulation::OpenPlay;
use granary::session::{CHALLENGES, LESSONS, ShippedPlay, Simulation};
use granary::text::visible;

const LECTURE: &str = include_str!("../../../../assets/lecture.txt");

#[derive(Args, Debug)]
pub struct LessonsArgs {
    /// Print the guide for lecturers: a lecture of 45 minutes, and every question with its answer
    ///
    /// With the name of a lesson or challenge, such as figure-8, or with `all`: each of its texts, what to say to
    /// a wrong answer, and why the right one is right.
    #[arg(long, value_name = "LESSON", num_args = 0..=1, default_missing_value = PLAN)]
    guide: Option<String>,
    /// Print the questions of a lesson, or of `all`, as a sheet for students
    #[arg(long, value_name = "LESSON", conflicts_with = "guide")]
    hand_out: Option<String>,
}

pub fn run(args: &LessonsArgs) -> Result<u8> {
    match (&args.guide, &args.hand_out) {
        (Some(name), _) => guide(name),
        (None, Some(name)) => hand_out(name),
        (None, None) => list(),
    }
}

fn list() -> Result<u8> {
    let mut out = Output::for_reading();
    for (heading, plays) in [("Lessons", LESSONS), ("Challenges", CHALLENGES)] {
        out.line(heading);
        for (number, shipped) in (1..).zip(plays) {
            let play = read(shipped)?;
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
/// every text with its answers, hints and solution.
pub fn guide(name: &str) -> Result<u8> {
    let mut out = Output::for_reading();
    if [PLAN, "lecture"].contains(&name) {
        LECTURE.lines().for_each(|line| out.line(line));
        print_questions(&mut out)?;
    } else {
        print_lessons(name, &mut out)?;
    }
    out.flush();
    Ok(SUCCESS)
}

fn print_questions(out: &mut Output) -> Result<()> {
    for (number, shipped) in (1..).zip(LESSONS) {
        let play = read(shipped)?;
        out.line("");
        out.line(&format!("{number:>2}  {}", play.title.as_deref().unwrap_or_default()));
        for statement in &play.statements {
            if let Instruction::Ask(question) = &statement.what {
                paragraph("    ", &question.text, out);
                paragraph("    * ", &question.choices[question.right].text, out);
            }
        }
    }
    Ok(())
}

/// Prints the questions of a lesson, or those of [`ALL`], as sheets for students.
fn hand_out(name: &str) -> Result<u8> {
    let plays = select(name)?.into_iter().map(|(.., shipped)| Ok((shipped.name, read(shipped)?)));
    worksheet::print(plays.collect::<Result<_>>()?)
}

/// The lessons and challenges that `name` selects, each with its kind and number. Fails if there are none.
fn select(name: &str) -> Result<Vec<(&'static str, usize, &'static ShippedPlay)>> {
    let groups = [("Lesson", LESSONS), ("Challenge", CHALLENGES)];
    let all = groups
        .into_iter()
        .flat_map(|(kind, plays)| (1..).zip(plays).map(move |(number, play)| (kind, number, play)));
    let is_selected = |shipped: &ShippedPlay| {
        name == ALL || shipped.name == name || shipped.name.rsplit('/').next() == Some(name)
    };
    let selected: Vec<_> = all.filter(|(.., shipped)| is_selected(shipped)).collect();
    if selected.is_empty() {
        let names = LESSONS.iter().chain(CHALLENGES).map(|play| play.name);
        let near = nearest(name, names.filter_map(|name| name.rsplit('/').next()).chain([ALL]));
        let hint = near.map_or(String::new(), |near| format!("; did you mean `{near}`?"));
        bail!("no lesson is called `{}`{hint}", visible(name));
    }
    Ok(selected)
}

fn print_lessons(name: &str, out: &mut Output) -> Result<()> {
    let mut needs_gap = false;
    for (kind, number, shipped) in select(name)? {
        let play = read(shipped)?;
        if std::mem::replace(&mut needs_gap, true) {
            out.line("");
        }
        out.line(&format!("{kind} {number}: {}", play.title.as_deref().unwrap_or_default()));
        out.line(&format!("granary-tui {}", shipped.name));
        paragraph("", play.about.as_deref().unwrap_or_default(), out);
        print_texts(OpenPlay::new("", play), out);
    }
    Ok(())
}

fn read(shipped: &ShippedPlay) -> Result<Play> {
    parse_play(shipped.text)
        .map_err(|mistake| anyhow!("the built-in play {}:{mistake}", shipped.name))
}

/// Runs a lesson and prints its numbered texts.
fn print_texts(open: OpenPlay, out: &mut Output) {
    let mut simulation = Simulation::open(open);
    let mut number = 0;
    while simulation.begin_next_of_play() {
        simulation.work_off();
        let Some((open, done)) = simulation.play() else { return };
        let (statements, at) = (&open.play.statements, done - 1);
        let what = &statements[at].what;
        let Some(words) = what.words() else { continue };
        number += 1;
        out.line("");
        paragraph(&format!("{number:>3}  "), words, out);
        if let Instruction::Ask(question) = what {
            print_choices(question, out);
        }
        if let Some(event) = simulation.deciding_event(at) {
            paragraph("     Why: ", &explain(event).to_string(), out);
        }
        if let Some(task) = task(statements, at) {
            print_task(statements, &task, out);
        }
    }
}

fn print_choices(question: &Question, out: &mut Output) {
    for (place, choice) in question.choices.iter().enumerate() {
        let star = if place == question.right { '*' } else { ' ' };
        paragraph(&format!("   {star} {}  ", ANSWER_LETTERS[place]), &choice.text, out);
        if let Some(reply) = &choice.reply {
            paragraph("          ", reply, out);
        }
    }
}

fn print_task(statements: &[Statement], task: &Task<'_>, out: &mut Output) {
    for hint in &task.hints {
        paragraph("     Hint: ", hint, out);
    }
    let lines = statements[task.solution.clone()].iter().map(|line| match &line.what {
        Instruction::Solve(what) => instruction_text(what),
        what => instruction_text(what),
    });
    paragraph("     Solution: ", &lines.collect::<Vec<_>>().join("; "), out);
}
