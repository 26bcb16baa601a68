//! The `grade` command: prints a verdict for each student's hand-in. `granary::session::course::grading` decides it.

use crate::cli::exit::{FAILED, SUCCESS};
use crate::cli::json::{Record, records};
use crate::cli::output::Output;
use crate::cli::sources::{self, LoadError};
use anyhow::{Context, Result, anyhow, bail};
use clap::{Args, ValueHint};
use granary::session::course::grading::{Exercise, Grade, Judgement};
use granary::text::visible;
use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};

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
const NAME_MAX: usize = 30;

#[derive(Args, Debug)]
pub struct GradeArgs {
    /// Play with a goal: a file, or the name of a lesson or challenge
    #[arg(value_name = "EXERCISE.play", value_hint = ValueHint::FilePath)]
    pub exercise: OsString,
    /// Files that students saved with W during the task, or folders of them
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::FilePath)]
    pub files: Vec<OsString>,
    /// Print a JSON line per file
    ///
    /// Its fields are listed below.
    #[arg(long)]
    pub json: bool,
}

pub fn run(args: &GradeArgs) -> Result<u8> {
    let exercise = sources::read(&args.exercise)?;
    let exercise = Exercise::of(exercise.play)
        .map_err(|why| anyhow!("{}: {}", exercise.name, visible(&why)))?;
    let files = args.files.iter().map(|file| files_in(file)).collect::<Result<Vec<_>>>()?.concat();
    let graded: Vec<_> = files.iter().map(|file| grade_file(&exercise, file)).collect();
    let width = |text: &dyn Fn(&(String, Grade)) -> usize| {
        graded.iter().map(text).filter(|width| *width <= NAME_MAX).max().unwrap_or(0)
    };
    let students = width(&|(_, grade)| student(grade).chars().count());
    let files = width(&|(file, _)| file.chars().count());
    let (mut out, mut seen) = (Output::open(), BTreeMap::new());
    for (file, grade) in &graded {
        // Short solutions can be identical without copying, so this does not affect the verdict.
        let first = *seen.entry(&grade.steps).or_insert(file);
        let same = (!std::ptr::eq(first, file) && !grade.steps.is_empty()).then_some(first);
        if args.json {
            out.json(&json_line(file, grade, same));
            continue;
        }
        let same = same.map_or(String::new(), |same| format!(", as {same}"));
        let (verdict, student) = (grade.outcome.word(), student(grade));
        out.line(&format!(
            "{verdict:VERDICT_COLUMNS$}  {student:students$}  {file:files$}  {}{same}",
            grade.outcome
        ));
    }
    let is_reached = |(_, grade): &&(String, Grade)| matches!(grade.outcome, Judgement::Reached(_));
    let reached = graded.iter().filter(is_reached).count();
    if !args.json {
        out.line(&format!("{reached} of {} reached", graded.len()));
    }
    out.flush();
    Ok(if reached == graded.len() { SUCCESS } else { FAILED })
}

/// The files in a folder that are not hidden, sorted by name; or else `file` itself. Extensions are ignored: mail programs
/// and editors change them, and a skipped file would look like a missing hand-in.
fn files_in(file: &OsStr) -> Result<Vec<OsString>> {
    let path = Path::new(file);
    if !path.is_dir() {
        return Ok(vec![file.to_owned()]);
    }
    let entries = path.read_dir().with_context(|| visible(&file.to_string_lossy()).into_owned())?;
    let paths = entries.filter_map(|entry| Some(entry.ok()?.path()));
    let is_shown = |path: &PathBuf| {
        path.file_name().is_some_and(|name| !name.as_encoded_bytes().starts_with(b"."))
            && !path.is_dir()
    };
    let mut files: Vec<_> = paths.filter(is_shown).map(PathBuf::into_os_string).collect();
    files.sort_unstable();
    if files.is_empty() {
        bail!("{}: there is no file in this folder", visible(&file.to_string_lossy()));
    }
    Ok(files)
}

fn grade_file(exercise: &Exercise, file: &OsStr) -> (String, Grade) {
    let name = Path::new(file).file_name().unwrap_or(file).to_string_lossy();
    let grade = match sources::read(file) {
        Ok(read) => exercise.grade(&read.play),
        Err(LoadError { place, why, .. }) => {
            // For a letter or a picture, a syntax error would not help.
            let is_no_play = place.is_none_or(|place| (place.line, place.column) == (1, 1));
            let why = if is_no_play && sources::bytes_of(file).is_ok() {
                "this is not a play: W saves one during the task".to_owned()
            } else {
                place.map_or(String::new(), |place| format!("{place}: ")) + &why
            };
            let outcome = Judgement::Unreadable(why);
            Grade { student: None, outcome, steps: Vec::new() }
        }
    };
    (visible(&name).into_owned(), grade)
}

fn student(grade: &Grade) -> String {
    grade.student.as_deref().map_or("?".into(), |name| visible(name).into_owned())
}

fn json_line(file: &str, grade: &Grade, same_as: Option<&String>) -> String {
    let (actions, why) = match &grade.outcome {
        Judgement::Reached(actions) => (Some(*actions), None),
        outcome => (None, Some(outcome.to_string())),
    };
    let (student, verdict) = (grade.student.as_deref(), grade.outcome.word());
    GradeLine { file, student, verdict, actions, why, same_as }.line(None)
}
