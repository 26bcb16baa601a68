//! Finds and grades the hand-ins of a class, in folders as course platforms export them.

use crate::cli::sources::{self, LoadError, display_name};
use anyhow::{Context, Result, bail};
use granary::play::parse_bytes;
use granary::session::course::grading::{Exercise, Grade, Judgement};
use granary::text::visible;
use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

const ARCHIVE_EXTENSIONS: [&str; 8] = ["zip", "tar", "gz", "tgz", "bz2", "xz", "7z", "rar"];

/// A student's file, with its grade.
pub struct HandIn {
    pub path: PathBuf,
    /// The sanitized path below the folder that the user named.
    pub name: String,
    pub grade: Grade,
}

pub struct Class<'a> {
    exercise: &'a Exercise,
    pub hand_ins: Vec<HandIn>,
    /// The files and folders that get no grade, each as `NAME: REASON`.
    pub skipped: Vec<String>,
    /// The real path of the folder that the user named.
    root: PathBuf,
    /// The real paths of the folders that have been read from there.
    visited: BTreeSet<PathBuf>,
}

impl<'a> Class<'a> {
    pub fn new(exercise: &'a Exercise) -> Self {
        Self {
            exercise,
            hand_ins: Vec::new(),
            skipped: Vec::new(),
            root: PathBuf::new(),
            visited: BTreeSet::new(),
        }
    }

    /// Grades a file, or a folder with all its subfolders. Each file directly in the folder counts, whatever its
    /// extension: mail programs and editors change them.
    pub fn add(&mut self, path: &Path) -> Result<()> {
        if !path.is_dir() {
            let grade = self.grade(path);
            self.hand_ins.push(HandIn { path: path.to_owned(), name: file_name(path), grade });
            return Ok(());
        }
        let name = display_name(path.as_os_str());
        let Listing { folders, files } = list(path).with_context(|| name.clone())?;
        if folders.is_empty() && files.is_empty() {
            bail!("{name}: this folder contains no hand-ins");
        }
        self.root = real_path(path);
        self.visited.clear();
        for file in files {
            self.hand_ins.push(self.grade_entry(file, ""));
        }
        for folder in folders {
            self.add_subfolder(folder, "");
        }
        Ok(())
    }

    fn add_subfolder(&mut self, path: PathBuf, parent_name: &str) {
        let name = format!("{parent_name}{}/", file_name(&path));
        let target = real_path(&path);
        let leads_back = target.starts_with(&self.root) || self.root.starts_with(&target);
        if (path.is_symlink() && leads_back) || self.visited.contains(&target) {
            self.skipped.push(format!("{name}: following this link would read files twice"));
            return;
        }
        self.visited.insert(target);
        let Listing { folders, files } = match list(&path) {
            Ok(listing) => listing,
            Err(error) => {
                let grade = unreadable(format!("this folder cannot be read: {error}"));
                self.hand_ins.push(HandIn { path, name, grade });
                return;
            }
        };
        let hand_ins_before = self.hand_ins.len();
        let skipped_before = self.skipped.len();
        for path in files {
            let file = self.grade_entry(path, &name);
            match reason_to_skip(&file) {
                Some(reason) => self.skipped.push(format!("{}: {reason}", file.name)),
                None => self.hand_ins.push(file),
            }
        }
        for folder in folders {
            self.add_subfolder(folder, &name);
        }
        if self.hand_ins.len() == hand_ins_before {
            self.skipped.insert(skipped_before, format!("{name}: this folder has no hand-in"));
        }
    }

    fn grade_entry(&self, path: PathBuf, folder_name: &str) -> HandIn {
        let grade = match path.metadata() {
            Ok(metadata) if metadata.is_file() => self.grade(&path),
            // Reading a pipe could wait forever.
            Ok(_) => unreadable("this is not a regular file".to_owned()),
            Err(error) => unreadable(format!("cannot be opened: {error}")),
        };
        HandIn { name: format!("{folder_name}{}", file_name(&path)), path, grade }
    }

    fn grade(&self, path: &Path) -> Grade {
        match sources::read(path.as_os_str()) {
            Ok(named_play) => self.exercise.grade(&named_play.play),
            Err(error) => unreadable(unreadable_reason(path, error)),
        }
    }
}

/// The entries of a folder, sorted by name and without hidden and system files.
struct Listing {
    folders: Vec<PathBuf>,
    files: Vec<PathBuf>,
}

fn list(folder: &Path) -> io::Result<Listing> {
    let mut paths = Vec::new();
    for entry in folder.read_dir()? {
        let name = entry?.file_name();
        if !name.as_encoded_bytes().starts_with(b".") && !sources::is_system_file(&name) {
            paths.push(folder.join(name));
        }
    }
    paths.sort_unstable();
    let (folders, files) = paths.into_iter().partition(|path| path.is_dir());
    Ok(Listing { folders, files })
}

fn real_path(path: &Path) -> PathBuf {
    path.canonicalize().unwrap_or_else(|_| path.to_owned())
}

fn file_name(path: &Path) -> String {
    visible(&path.file_name().unwrap_or(path.as_os_str()).to_string_lossy()).into_owned()
}

/// Why a file in a subfolder does not count; `None` if it is a hand-in, or was probably meant as one.
fn reason_to_skip(file: &HandIn) -> Option<&str> {
    let Judgement::Unreadable(reason) = &file.grade.outcome else { return None };
    let path = &file.path;
    let can_be_opened = path.is_file() && File::open(path).is_ok();
    if !can_be_opened || is_archive(path) {
        return if is_named_like_play(path) { None } else { Some(reason) };
    }
    let text = sources::read_bytes(path.as_os_str()).unwrap_or_default();
    if parse_bytes(&text).is_ok_and(|play| play.statements.iter().any(|it| it.what.is_goal())) {
        return Some("this is an exercise, not a hand-in");
    }
    let is_damaged = String::from_utf8_lossy(&text).contains("mark hand-in");
    if is_damaged || is_named_like_play(path) { None } else { Some("this is not a hand-in") }
}

/// Whether one of the file's extensions is `play`, as in `Ada.PLAY.txt`.
fn is_named_like_play(path: &Path) -> bool {
    file_name(path).split('.').skip(1).any(|extension| extension.eq_ignore_ascii_case("play"))
}

fn is_archive(path: &Path) -> bool {
    let extension = path.extension().unwrap_or_default();
    path.is_file() && ARCHIVE_EXTENSIONS.iter().any(|it| extension.eq_ignore_ascii_case(it))
}

fn unreadable(reason: String) -> Grade {
    Grade { student: None, outcome: Judgement::Unreadable(reason), steps: Vec::new() }
}

fn unreadable_reason(path: &Path, error: LoadError) -> String {
    if is_archive(path) {
        return "this is an archive; unpack it first".to_owned();
    }
    // For a letter or a picture, a syntax error would not help.
    let fails_at_start =
        error.position.is_none_or(|position| (position.line, position.column) == (1, 1));
    if fails_at_start && sources::read_bytes(path.as_os_str()).is_ok() {
        return "this is not a play; students save one by pressing W during the task".to_owned();
    }
    match error.position {
        Some(position) => format!("{position}: {}", error.reason),
        None => error.reason,
    }
}
