//! The course on paper: the list of lessons and challenges, and the guide for whoever teaches with them.
//!
//! The guide of a lesson is made by playing it: after an answer stands the event that decided it, in the words of
//! [`granary::explain`]. How a lecture goes stands in `assets/lecture.txt`.

use super::FINE;
use super::output::Output;
use super::pages::{HELP_COLUMNS, wrapped};
use anyhow::{Result, anyhow, bail};
use granary::explain::explain;
use granary::play::lesson::{Task, task};
use granary::play::mistake::nearest;
use granary::play::statement::ANSWER_LETTERS;
use granary::play::verbs::instruction_text;
use granary::play::{Instruction, Play, Question, Statement, parse_play};
use granary::simulation::simulation::OpenPlay;
use granary::simulation::{CHALLENGES, LESSONS, ShippedPlay, Simulation};
use granary::text::visible;

const LECTURE: &str = include_str!("../../assets/lecture.txt");

/// Prints the title of every lesson and challenge, and what it is about.
pub fn list() -> Result<u8> {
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
    Ok(FINE)
}

/// The guide that is printed where no lesson is named.
pub const PLAN: &str = "plan";
/// The word for every lesson and challenge.
const ALL: &str = "all";

/// Prints the guide: of [`PLAN`] how a lecture goes, and every question with its right answer; of a lesson, a challenge
/// or [`ALL`] each text, with what belongs to it.
pub fn guide(of: &str) -> Result<u8> {
    let mut out = Output::for_reading();
    if [PLAN, "lecture"].contains(&of) {
        LECTURE.lines().for_each(|line| out.line(line));
        tell_questions(&mut out)?;
    } else {
        tell_lessons(of, &mut out)?;
    }
    out.flush();
    Ok(FINE)
}

fn tell_questions(out: &mut Output) -> Result<()> {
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
pub fn hand_out(name: &str) -> Result<u8> {
    let plays = called(name)?.into_iter().map(|(.., shipped)| Ok((shipped.name, read(shipped)?)));
    super::hand_out::print(plays.collect::<Result<_>>()?)
}

/// The lessons and challenges that a name means, each with its kind and number; at least one.
fn called(name: &str) -> Result<Vec<(&'static str, usize, &'static ShippedPlay)>> {
    let groups = [("Lesson", LESSONS), ("Challenge", CHALLENGES)];
    let all = groups
        .into_iter()
        .flat_map(|(kind, plays)| (1..).zip(plays).map(move |(number, play)| (kind, number, play)));
    let is_meant = |shipped: &ShippedPlay| {
        name == ALL || shipped.name == name || shipped.name.rsplit('/').next() == Some(name)
    };
    let meant: Vec<_> = all.filter(|(.., shipped)| is_meant(shipped)).collect();
    if meant.is_empty() {
        let names = LESSONS.iter().chain(CHALLENGES).map(|play| play.name);
        let near = nearest(name, names.filter_map(|name| name.rsplit('/').next()).chain([ALL]));
        let hint = near.map_or(String::new(), |near| format!("; did you mean `{near}`?"));
        bail!("no lesson is called `{}`{hint}", visible(name));
    }
    Ok(meant)
}

fn tell_lessons(name: &str, out: &mut Output) -> Result<()> {
    let mut blank = false;
    for (kind, number, shipped) in called(name)? {
        let play = read(shipped)?;
        if std::mem::replace(&mut blank, true) {
            out.line("");
        }
        out.line(&format!("{kind} {number}: {}", play.title.as_deref().unwrap_or_default()));
        out.line(&format!("granary-tui {}", shipped.name));
        paragraph("", play.about.as_deref().unwrap_or_default(), out);
        tell(OpenPlay::new("", play), out);
    }
    Ok(())
}

fn read(shipped: &ShippedPlay) -> Result<Play> {
    parse_play(shipped.text)
        .map_err(|mistake| anyhow!("the built-in play {}:{mistake}", shipped.name))
}

/// Every text with its number, and what belongs to it. The lesson is played on the way, so that the program can say
/// why.
fn tell(open: OpenPlay, out: &mut Output) {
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
            tell_choices(question, out);
        }
        if let Some(event) = simulation.deciding_event(at) {
            paragraph("     Why: ", &explain(event).to_string(), out);
        }
        if let Some(task) = task(statements, at) {
            tell_task(statements, &task, out);
        }
    }
}

fn tell_choices(question: &Question, out: &mut Output) {
    for (place, choice) in question.choices.iter().enumerate() {
        let star = if place == question.right { '*' } else { ' ' };
        paragraph(&format!("   {star} {}  ", ANSWER_LETTERS[place]), &choice.text, out);
        if let Some(reply) = &choice.reply {
            paragraph("          ", reply, out);
        }
    }
}

fn tell_task(statements: &[Statement], task: &Task<'_>, out: &mut Output) {
    for hint in &task.hints {
        paragraph("     Hint: ", hint, out);
    }
    let lines = statements[task.solution.clone()].iter().map(|line| match &line.what {
        Instruction::Solve(what) => instruction_text(what),
        what => instruction_text(what),
    });
    paragraph("     Solution: ", &lines.collect::<Vec<_>>().join("; "), out);
}

/// A paragraph after a word or number; its other lines stand below its first word.
pub(super) fn paragraph(begin: &str, text: &str, out: &mut Output) {
    let indent = " ".repeat(begin.chars().count());
    for (number, line) in wrapped(text, HELP_COLUMNS - indent.len()).iter().enumerate() {
        out.line(&format!("{}{line}", if number == 0 { begin } else { &indent }));
    }
}
