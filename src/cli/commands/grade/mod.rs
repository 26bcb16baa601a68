//! The `grade` command: prints a verdict for each student's hand-in. `granary::session::course::grading` decides it.

mod class;

use crate::cli::exit::{FAILED, SUCCESS};
use crate::cli::json::{Record, records};
use crate::cli::output::{self, Output};
use crate::cli::sources::{self, NamedPlay};
use anyhow::{Result, anyhow, bail};
use clap::{Args, ValueHint};
use class::{Class, HandIn};
use granary::session::course::grading::{Exercise, Grade, Judgement};
use granary::text::visible;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::Path;

records! {
    "grade", "The result of a hand-in: reached, not reached, not allowed or unreadable, with the number of actions or the \
        reason. `same_as` is an earlier file with the same steps.",
    struct GradeLine<'a> {
        file: &'a str, student: Option<&'a str>, verdict: &'a str, actions: Option<usize>, why: Option<String>,
        same_as: Option<&'a String>,
    }
}

/// The width of the verdict column.
const VERDICT_COLUMNS: usize = 11;
/// Longer names of students and files are not aligned.
const NAME_COLUMNS_MAX: usize = 30;

#[derive(Args, Debug)]
pub struct GradeArgs {
    /// Play with a goal: a file, or the name of a lesson or challenge
    #[arg(value_name = "EXERCISE.play", value_hint = ValueHint::FilePath)]
    pub exercise: OsString,
    /// Files that students saved with W during the task, or folders of them
    ///
    /// Subfolders are read too. Their other files are listed as skipped, which does not change the exit code.
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::FilePath)]
    pub files: Vec<OsString>,
    /// Print a JSON line per file
    ///
    /// Its fields are listed below.
    #[arg(long)]
    pub json: bool,
}

pub fn run(args: &GradeArgs) -> Result<u8> {
    let NamedPlay { name, play, .. } = sources::read(&args.exercise)?;
    let exercise = Exercise::of(play).map_err(|reason| anyhow!("{name}: {}", visible(&reason)))?;
    let mut class = Class::new(&exercise);
    for file_or_folder in &sources::without_system_files(&args.files) {
        class.add(Path::new(file_or_folder))?;
    }
    let Class { mut hand_ins, skipped, .. } = class;
    if args.json || hand_ins.is_empty() {
        for line in &skipped {
            output::print_error(&format!("skipped {line}"));
        }
    } else {
        tell_names_apart(&mut hand_ins);
    }
    if hand_ins.is_empty() {
        bail!("{}: this folder contains no hand-ins", sources::display_name(&args.files[0]));
    }
    let student_width = column_width(hand_ins.iter().map(|hand_in| student_name(&hand_in.grade)));
    let file_width = column_width(hand_ins.iter().map(|hand_in| &hand_in.name));
    let mut out = Output::open();
    let mut first_file_by_steps = BTreeMap::new();
    let mut reached_count = 0;
    for HandIn { name: file_name, grade, .. } in &hand_ins {
        if matches!(grade.outcome, Judgement::Reached(_)) {
            reached_count += 1;
        }
        // Short solutions can be identical without copying, so this does not affect the verdict.
        let same_as = first_file_by_steps.get(&grade.steps).copied();
        if same_as.is_none() && !grade.steps.is_empty() {
            first_file_by_steps.insert(&grade.steps, file_name);
        }
        if args.json {
            out.json(&json_line(file_name, grade, same_as));
            continue;
        }
        let verdict = grade.outcome.word();
        let student = student_name(grade);
        let suffix = same_as.map(|earlier| format!(", as {earlier}")).unwrap_or_default();
        out.line(&format!(
            "{verdict:VERDICT_COLUMNS$}  {student:student_width$}  {file_name:file_width$}  {}{suffix}",
            grade.outcome
        ));
    }
    if !args.json {
        for line in &skipped {
            out.line(&format!("{:VERDICT_COLUMNS$}  {line}", "skipped"));
        }
        let suffix =
            if skipped.is_empty() { String::new() } else { format!(", {} skipped", skipped.len()) };
        out.line(&format!("{reached_count} of {} reached{suffix}", hand_ins.len()));
    }
    out.flush();
    Ok(if reached_count == hand_ins.len() { SUCCESS } else { FAILED })
}

/// The width of the longest name that does not exceed [`NAME_COLUMNS_MAX`].
fn column_width(names: impl Iterator<Item = impl AsRef<str>>) -> usize {
    let widths = names.map(|name| name.as_ref().chars().count());
    widths.filter(|width| *width <= NAME_COLUMNS_MAX).max().unwrap_or(0)
}

/// Shows the whole path of different files that have the same name, as after `grade exercise.play hand-ins/*`.
fn tell_names_apart(hand_ins: &mut [HandIn]) {
    let mut paths_by_name: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for hand_in in &*hand_ins {
        paths_by_name.entry(hand_in.name.clone()).or_default().insert(hand_in.path.clone());
    }
    for hand_in in hand_ins.iter_mut().filter(|hand_in| paths_by_name[&hand_in.name].len() > 1) {
        hand_in.name = sources::display_name(hand_in.path.as_os_str());
    }
}

fn student_name(grade: &Grade) -> String {
    grade.student.as_deref().map_or("?".into(), |name| visible(name).into_owned())
}

fn json_line(file: &str, grade: &Grade, same_as: Option<&String>) -> String {
    let (actions, why) = match &grade.outcome {
        Judgement::Reached(actions) => (Some(*actions), None),
        outcome => (None, Some(outcome.to_string())),
    };
    let student = grade.student.as_deref();
    let verdict = grade.outcome.word();
    GradeLine { file, student, verdict, actions, why, same_as }.to_json(None)
}
