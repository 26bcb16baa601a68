//! The `grade` command: prints a verdict for each student's hand-in. `crate::session::course::grading` decides it.

mod class;
mod csv;

use crate::cli::exit::{FAILED, SUCCESS};
use crate::cli::json::{Record, records};
use crate::cli::output::{self, Output};
use crate::cli::sources::{self, NamedPlay};
use crate::cli::wrap::{padded, width_of};
use crate::raft::text::visible;
use crate::session::course::grading::{Exercise, Grade, Judgement};
use anyhow::{Result, anyhow, bail};
use clap::{Args, ValueHint};
use class::{Class, Entry, Kind};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::Path;

records! {
    "grade", "The result of a hand-in: reached, not reached, not allowed or unreadable, with the number of actions or the \
        reason. `same_as` is an earlier file with the same steps. `path` includes the folder that you named. A folder \
        without a hand-in is unreadable; if it is a subfolder, `skipped` is true and it does not change the exit code. \
        `remark` names the exercise that a hand-in is for, if that is another one.",
    struct GradeLine<'a> {
        file: &'a str, student: Option<&'a str>, verdict: &'a str, actions: Option<usize>, why: Option<String>,
        same_as: Option<&'a String>, path: String, skipped: bool, remark: Option<&'a str>,
    }
}

/// Without the byte order mark, Excel does not read the file as UTF-8.
const CSV_HEADER: &str = "\u{feff}student,verdict,actions,why,same_as,remark,file,path\r\n";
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
    /// Subfolders are read too, to a depth of 64; a deeper one is unreadable. Their other files are listed as skipped, which does not change the exit code.
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::FilePath)]
    pub files: Vec<OsString>,
    /// Print a JSON line per file
    ///
    /// Its fields are listed below.
    #[arg(long)]
    pub json: bool,
    /// Print the grades as CSV, for a spreadsheet
    #[arg(long, conflicts_with = "json")]
    pub csv: bool,
    /// Separate CSV cells by comma (default), semicolon or tab
    #[arg(long, value_name = "NAME", requires = "csv", conflicts_with = "json", alias = "delimiter", value_parser = csv::parse_separator)]
    separator: Option<char>,
}

impl GradeArgs {
    fn separator(&self) -> char {
        self.separator.unwrap_or(',')
    }
}

pub fn run(args: &GradeArgs) -> Result<u8> {
    sources::warn_of_hidden_file(&args.exercise);
    let NamedPlay { name, play, .. } = sources::read(&args.exercise)?;
    let exercise = Exercise::of(play).map_err(|reason| anyhow!("{name}: {}", visible(&reason)))?;
    let mut class = Class::new(&exercise);
    for file_or_folder in &sources::without_system_files(&args.files) {
        class.add(Path::new(file_or_folder));
    }
    let Class { mut hand_ins, mut skipped, .. } = class;
    let folders: BTreeSet<_> =
        hand_ins.iter().chain(&skipped).map(|entry| entry.path.parent()).collect();
    // Show full paths: after `grade exercise.play hand-ins/*`, the folder may be all that identifies the student.
    let is_machine_readable = args.json || args.csv;
    if !is_machine_readable && args.files.len() > 1 && folders.len() > 1 {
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
    if args.csv {
        out.write_raw(CSV_HEADER.replace(',', &args.separator().to_string()).as_bytes());
    }
    let mut first_file_by_steps = BTreeMap::new();
    for entry @ Entry { name: file_name, grade, .. } in &hand_ins {
        // Point out identical solutions, but keep the verdict: short ones can match without any copying.
        let same_as = first_file_by_steps.get(&grade.steps).copied();
        if same_as.is_none() && !grade.steps.is_empty() {
            first_file_by_steps.insert(&grade.steps, file_name);
        }
        if is_machine_readable {
            print_record(&GradeLine { same_as, ..record(entry) }, args, &mut out);
            continue;
        }
        let verdict = grade.outcome.word();
        let student = padded(&student_name(grade), student_width);
        let file_name = padded(file_name, file_width);
        let mut suffix = same_as.map(|earlier| format!(", as {earlier}")).unwrap_or_default();
        // The reasons for the other verdicts include the remark.
        if let (Judgement::Reached(_), Some(remark)) = (&grade.outcome, &entry.remark) {
            suffix.extend(["; ", remark]);
        }
        out.line(&format!(
            "{verdict:VERDICT_COLUMNS$}  {student}  {file_name}  {}{suffix}",
            grade.outcome
        ));
    }
    for entry in &skipped {
        print_skipped(entry, args, &mut out);
    }
    let has_reached = |entry: &&Entry| matches!(entry.grade.outcome, Judgement::Reached(_));
    let reached_count = hand_ins.iter().filter(has_reached).count();
    if !is_machine_readable {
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
    names.map(width_of).filter(|width| *width <= NAME_COLUMNS_MAX).max().unwrap_or(0)
}

fn csv_row(line: &GradeLine<'_>, separator: char) -> String {
    let text_cell = |text| csv::text_cell(text, separator);
    let cells = [
        text_cell(line.student.unwrap_or_default()),
        text_cell(line.verdict),
        line.actions.map(|actions| actions.to_string()).unwrap_or_default(),
        text_cell(line.why.as_deref().unwrap_or_default()),
        text_cell(line.same_as.map_or("", String::as_str)),
        text_cell(line.remark.unwrap_or_default()),
        text_cell(line.file),
        text_cell(&line.path),
    ];
    cells.join(&separator.to_string()) + "\r\n"
}

fn print_record(line: &GradeLine<'_>, args: &GradeArgs, out: &mut Output) {
    if args.csv {
        out.write_raw(csv_row(line, args.separator()).as_bytes());
    } else {
        out.json(&line.to_json(None));
    }
}

/// Reports a skipped entry. In JSON and CSV only folders get a record, since a folder may represent a student. The
/// verdict is `unreadable`, so that consumers need not handle an extra value.
fn print_skipped(entry: &Entry, args: &GradeArgs, out: &mut Output) {
    let line = format!("{}: {}", entry.name, entry.grade.outcome);
    if !args.json && !args.csv {
        out.line(&format!("{:VERDICT_COLUMNS$}  {line}", "skipped"));
    } else if entry.kind == Kind::FolderWithoutHandIn {
        print_record(&GradeLine { skipped: true, ..record(entry) }, args, out);
    } else {
        output::print_error(&format!("skipped {line}"));
    }
}

fn student_name(grade: &Grade) -> String {
    grade.student.as_deref().map_or("?".into(), |name| visible(name).into_owned())
}

fn record(Entry { name: file, path, grade, remark, .. }: &Entry) -> GradeLine<'_> {
    let (actions, why) = match &grade.outcome {
        Judgement::Reached(actions) => (Some(*actions), None),
        outcome => (None, Some(outcome.to_string())),
    };
    let student = grade.student.as_deref();
    let verdict = grade.outcome.word();
    let path = sources::display_name(path.as_os_str());
    let remark = remark.as_deref();
    GradeLine { file, student, verdict, actions, why, same_as: None, path, skipped: false, remark }
}
