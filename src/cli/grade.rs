//! Hand-ins of a class, judged: a line for each file, in their order.
//!
//! How one is judged is in `granary::simulation::grading`.

use super::json::{Record, records};
use super::options::GradeArgs;
use super::output::Output;
use super::sources::{self, Unreadable};
use super::{FAILED, FINE};
use anyhow::{Context, Result, anyhow, bail};
use granary::play::{Instruction, Statement, parse_play};
use granary::simulation::grading::{Exercise, Grade, Judgement};
use granary::simulation::{BUDGET, NoObserver, Verdict, run_play};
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

/// Columns of a verdict, and of the longest student's and file's name that is lined up with others.
const VERDICT: usize = 11;
const NAME_MAX: usize = 30;

/// Judges each file and prints what came of it; gives the exit code.
pub fn grade(args: &GradeArgs) -> Result<u8> {
    let exercise = sources::read(&args.exercise)?;
    let exercise = Exercise::of(exercise.play)
        .map_err(|why| anyhow!("{}: {}", exercise.name, visible(&why)))?;
    let files = args.files.iter().map(|file| files_in(file)).collect::<Result<Vec<_>>>()?.concat();
    let graded: Vec<_> = files.iter().map(|file| graded(&exercise, file)).collect();
    let width = |text: &dyn Fn(&(String, Grade)) -> usize| {
        graded.iter().map(text).filter(|width| *width <= NAME_MAX).max().unwrap_or(0)
    };
    let students = width(&|(_, grade)| student(grade).chars().count());
    let files = width(&|(file, _)| file.chars().count());
    let (mut out, mut seen) = (Output::open(), BTreeMap::new());
    for (file, grade) in &graded {
        // Honest short solutions are the same too, so this is no verdict.
        let first = *seen.entry(&grade.steps).or_insert(file);
        let same = (!std::ptr::eq(first, file) && !grade.steps.is_empty()).then_some(first);
        if args.json {
            out.json(&line(file, grade, same));
            continue;
        }
        let same = same.map_or(String::new(), |same| format!(", as {same}"));
        let (verdict, student) = (grade.outcome.word(), student(grade));
        out.line(&format!(
            "{verdict:VERDICT$}  {student:students$}  {file:files$}  {}{same}",
            grade.outcome
        ));
    }
    let is_reached = |(_, grade): &&(String, Grade)| matches!(grade.outcome, Judgement::Reached(_));
    let reached = graded.iter().filter(is_reached).count();
    if !args.json {
        out.line(&format!("{reached} of {} reached", graded.len()));
    }
    out.flush();
    Ok(if reached == graded.len() { FINE } else { FAILED })
}

/// Prints an exercise as students get it: it ends where its solution begins. A solution that does not lead to the goal
/// is refused: nobody else would notice.
pub fn hand_out(exercise: &OsStr) -> Result<u8> {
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
    Ok(FINE)
}

/// All files of a folder that are not hidden, in the order of the names; of a file itself alone. Mail programs and editors
/// change endings, and a file without a line would count as a student who handed in nothing.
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

fn graded(exercise: &Exercise, file: &OsStr) -> (String, Grade) {
    let name = Path::new(file).file_name().unwrap_or(file).to_string_lossy();
    let grade = match sources::read(file) {
        Ok(read) => exercise.grade(&read.play),
        Err(Unreadable { place, why, .. }) => {
            // A letter or a picture: which word a play could begin with is no help.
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

fn line(file: &str, grade: &Grade, same_as: Option<&String>) -> String {
    let (actions, why) = match &grade.outcome {
        Judgement::Reached(actions) => (Some(*actions), None),
        outcome => (None, Some(outcome.to_string())),
    };
    let (student, verdict) = (grade.student.as_deref(), grade.outcome.word());
    GradeLine { file, student, verdict, actions, why, same_as }.line(None)
}
