//! The `grade` command: prints a verdict for each student's hand-in. `granary::session::course::grading` decides it.

mod class;

use crate::cli::exit::{FAILED, SUCCESS};
use crate::cli::json::{Record, records};
use crate::cli::output::{self, Output};
use crate::cli::sources::{self, NamedPlay};
use anyhow::{Result, anyhow, bail};
use clap::{Args, ValueHint};
use class::{Class, Entry, Kind};
use granary::session::course::grading::{Exercise, Grade, Judgement};
use granary::text::visible;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::Path;
use unicode_width::UnicodeWidthStr;

records! {
    "grade", "The result of a hand-in: reached, not reached, not allowed or unreadable, with the number of actions or the \
        reason. `same_as` is an earlier file with the same steps. `path` includes the folder that you named. A folder \
        without a hand-in is unreadable; if it is a subfolder, `skipped` is true and it does not change the exit code.",
    struct GradeLine<'a> {
        file: &'a str, student: Option<&'a str>, verdict: &'a str, actions: Option<usize>, why: Option<String>,
        same_as: Option<&'a String>, path: String, skipped: bool,
    }
}

/// The width of the verdict column.
const VERDICT_COLUMNS: usize = 11;
/// Longer names of students and files are not aligned.
const NAME_COLUMNS_MAX: usize = 80;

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
        class.add(Path::new(file_or_folder));
    }
    let Class { mut hand_ins, mut skipped, .. } = class;
    let folders: BTreeSet<_> =
        hand_ins.iter().chain(&skipped).map(|entry| entry.path.parent()).collect();
    // After `grade exercise.play hand-ins/*`, only its folder may tell whose file it is.
    if !args.json && args.files.len() > 1 && folders.len() > 1 {
        for entry in hand_ins.iter_mut().chain(&mut skipped) {
            entry.name = sources::display_name(entry.path.as_os_str());
        }
    }
    let has_files = hand_ins.iter().any(|entry| entry.kind != Kind::FolderWithoutHandIn);
    if !has_files
        && skipped.is_empty()
        && let [folder] = &hand_ins[..]
    {
        bail!("{}: {}", sources::display_name(folder.path.as_os_str()), folder.grade.outcome);
    }
    let student_width = column_width(hand_ins.iter().map(|hand_in| student_name(&hand_in.grade)));
    let file_width = column_width(hand_ins.iter().map(|hand_in| &hand_in.name));
    let mut out = Output::open();
    let mut first_file_by_steps = BTreeMap::new();
    let mut reached_count = 0;
    for entry @ Entry { name: file_name, grade, .. } in &hand_ins {
        if matches!(grade.outcome, Judgement::Reached(_)) {
            reached_count += 1;
        }
        // Short solutions can be identical without copying, so this does not affect the verdict.
        let same_as = first_file_by_steps.get(&grade.steps).copied();
        if same_as.is_none() && !grade.steps.is_empty() {
            first_file_by_steps.insert(&grade.steps, file_name);
        }
        if args.json {
            out.json(&GradeLine { same_as, ..record(entry) }.to_json(None));
            continue;
        }
        let verdict = grade.outcome.word();
        let student = padded(&student_name(grade), student_width);
        let file_name = padded(file_name, file_width);
        let suffix = same_as.map(|earlier| format!(", as {earlier}")).unwrap_or_default();
        out.line(&format!(
            "{verdict:VERDICT_COLUMNS$}  {student}  {file_name}  {}{suffix}",
            grade.outcome
        ));
    }
    for entry in &skipped {
        print_skipped(entry, args.json, &mut out);
    }
    if !args.json {
        let suffix =
            if skipped.is_empty() { String::new() } else { format!(", {} skipped", skipped.len()) };
        out.line(&format!("{reached_count} of {} reached{suffix}", hand_ins.len()));
    }
    out.flush();
    if !has_files {
        bail!("found no hand-ins");
    }
    Ok(if reached_count == hand_ins.len() { SUCCESS } else { FAILED })
}

/// The width of the longest name that does not exceed [`NAME_COLUMNS_MAX`].
fn column_width(names: impl Iterator<Item = impl AsRef<str>>) -> usize {
    let widths = names.map(|name| name.as_ref().width());
    widths.filter(|width| *width <= NAME_COLUMNS_MAX).max().unwrap_or(0)
}

fn padded(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(text.width())))
}

/// In JSON, only a folder gets a record, since it may stand for a student. Its verdict is one that all readers know.
fn print_skipped(entry: &Entry, as_json: bool, out: &mut Output) {
    let line = format!("{}: {}", entry.name, entry.grade.outcome);
    if !as_json {
        out.line(&format!("{:VERDICT_COLUMNS$}  {line}", "skipped"));
    } else if entry.kind == Kind::FolderWithoutHandIn {
        out.json(&GradeLine { skipped: true, ..record(entry) }.to_json(None));
    } else {
        output::print_error(&format!("skipped {line}"));
    }
}

fn student_name(grade: &Grade) -> String {
    grade.student.as_deref().map_or("?".into(), |name| visible(name).into_owned())
}

fn record(Entry { name: file, path, grade, .. }: &Entry) -> GradeLine<'_> {
    let (actions, why) = match &grade.outcome {
        Judgement::Reached(actions) => (Some(*actions), None),
        outcome => (None, Some(outcome.to_string())),
    };
    let student = grade.student.as_deref();
    let verdict = grade.outcome.word();
    let path = sources::display_name(path.as_os_str());
    GradeLine { file, student, verdict, actions, why, same_as: None, path, skipped: false }
}
