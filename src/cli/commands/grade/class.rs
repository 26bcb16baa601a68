//! Finds and grades a class's submissions (*hand-ins*), in the folder layouts that course platforms export.

use crate::cli::sources;
use crate::raft::text::visible;
use crate::session::course::grading::{Exercise, Grade, Judgement};
use crate::sim::play::parse_bytes;
use crate::sim::play::statement::SourcePosition;
use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};

const ARCHIVE_EXTENSIONS: [&str; 8] = ["zip", "tar", "gz", "tgz", "bz2", "xz", "7z", "rar"];
const NO_HAND_IN: &str = "this folder has no hand-in";
const NOT_UTF8: &str = "this is not UTF-8: save the file as UTF-8 text";
/// The most levels of subfolders that are read. Opening a folder gets slower with its depth.
const DEPTH_MAX: usize = 64;
/// The file that lists the students in a Gradescope export.
const GRADESCOPE_METADATA: &str = "submission_metadata.yml";

/// A student's file or folder, with its grade.
pub struct Entry {
    pub path: PathBuf,
    /// The sanitized path below the folder that the user named.
    pub name: String,
    pub grade: Grade,
    pub kind: Kind,
    /// Set if the hand-in is for a different exercise, and names that exercise.
    pub remark: Option<String>,
}

impl Entry {
    fn unreadable(path: &Path, name: String, kind: Kind, reason: impl Into<String>) -> Self {
        Self { path: path.to_owned(), name, grade: unreadable(reason), kind, remark: None }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A hand-in, which may be damaged.
    HandIn,
    Exercise,
    /// An archive, or something else whose contents are unknown.
    Unopened,
    OtherFile,
    FolderWithoutHandIn,
}

pub struct Class<'a> {
    exercise: &'a Exercise,
    pub hand_ins: Vec<Entry>,
    /// The files and folders that are not graded. Each one's `grade` holds the reason.
    pub skipped: Vec<Entry>,
    /// The real path of the folder that the user named.
    root: PathBuf,
    /// The real paths of the subfolders of `root` that have been read.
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

    /// Grades a file, or a folder with all its subfolders. Every file directly in the folder is graded, because mail
    /// programs and editors can change a file's extension.
    pub fn add(&mut self, path: &Path) {
        if !path.is_dir() {
            if !path.ends_with(GRADESCOPE_METADATA) {
                self.hand_ins.push(self.grade(path, file_name(path)));
            }
            return;
        }
        let name = format!("{}/", file_name(path));
        let Some(Listing { folders, files }) = self.open_folder(path, &name) else { return };
        if folders.is_empty() && files.is_empty() {
            self.hand_ins.push(folder_without_hand_in(path, name, NO_HAND_IN));
        }
        self.root = real_path(path);
        self.visited.clear();
        for file in files {
            self.hand_ins.push(self.grade_entry(&file, ""));
        }
        for folder in folders {
            self.add_subfolder(&folder, "", 1);
        }
    }

    /// Lists a folder, or records that it is unreadable.
    fn open_folder(&mut self, path: &Path, name: &str) -> Option<Listing> {
        let listing = list(path);
        if let Err(error) = &listing {
            let reason = format!("this folder cannot be read: {error}");
            self.hand_ins.push(folder_without_hand_in(path, name.to_owned(), &reason));
        }
        listing.ok()
    }

    fn add_subfolder(&mut self, path: &Path, parent_name: &str, depth: usize) {
        let name = format!("{parent_name}{}/", file_name(path));
        if depth > DEPTH_MAX {
            let reason =
                format!("this folder is more than {DEPTH_MAX} levels deep, so it is not read");
            self.hand_ins.push(folder_without_hand_in(path, name, &reason));
            return;
        }
        let target = real_path(path);
        let overlaps_root = target.starts_with(&self.root) || self.root.starts_with(&target);
        if (path.is_symlink() && overlaps_root) || self.visited.contains(&target) {
            let reason = "following this link would read files twice";
            self.skipped.push(Entry::unreadable(path, name, Kind::Unopened, reason));
            return;
        }
        self.visited.insert(target);
        let Some(Listing { folders, files }) = self.open_folder(path, &name) else { return };
        let hand_ins_before = self.hand_ins.len();
        let skipped_before = self.skipped.len();
        for path in files {
            let file = self.grade_entry(&path, &name);
            match reason_to_skip(&file) {
                Some(reason) => self.skipped.push(Entry { grade: unreadable(reason), ..file }),
                None => self.hand_ins.push(file),
            }
        }
        for folder in folders {
            self.add_subfolder(&folder, &name, depth + 1);
        }
        if self.hand_ins.len() == hand_ins_before {
            // This is probably one student's folder, so report it once, and list its skipped files in the reason.
            let mut reason = NO_HAND_IN.to_owned();
            for entry in self.skipped.drain(skipped_before..) {
                let why = entry.grade.outcome.to_string();
                reason.extend([" (", &entry.name[name.len()..], ": ", &why, ")"]);
            }
            self.skipped.push(folder_without_hand_in(path, name, &reason));
        }
    }

    fn grade_entry(&self, path: &Path, folder_name: &str) -> Entry {
        let name = format!("{folder_name}{}", file_name(path));
        let reason = match path.metadata() {
            Ok(metadata) if metadata.is_file() => return self.grade(path, name),
            // Reading a pipe could wait forever.
            Ok(_) => "this is not a regular file".to_owned(),
            Err(error) => format!("cannot be opened: {error}"),
        };
        Entry::unreadable(path, name, Kind::Unopened, reason)
    }

    fn grade(&self, path: &Path, name: String) -> Entry {
        let entry = match sources::read_file(path.as_os_str()) {
            Ok(bytes) if bytes.is_empty() => {
                return Entry::unreadable(path, name, Kind::OtherFile, "this file is empty");
            }
            Ok(bytes) => self.grade_text(path, name, &bytes),
            Err(error) => {
                let kind = if error.is::<io::Error>() { Kind::Unopened } else { Kind::OtherFile };
                Entry::unreadable(path, name, kind, format!("{error:#}"))
            }
        };
        if is_archive(path) && matches!(entry.grade.outcome, Judgement::Unreadable(_)) {
            let reason = "this is an archive; unpack it first";
            return Entry::unreadable(path, entry.name, Kind::Unopened, reason);
        }
        entry
    }

    /// Grades a file's contents. Invalid UTF-8 is tolerated outside the solution's steps, for example in a name saved
    /// as Windows-1252.
    fn grade_text(&self, path: &Path, name: String, bytes: &[u8]) -> Entry {
        let text = String::from_utf8_lossy(bytes);
        // A hand-in that is partly UTF-16 must be reported, and not passed over as some other file.
        let is_hand_in = text.replace('\0', "").contains("mark hand-in");
        let kind = if is_hand_in { Kind::HandIn } else { Kind::OtherFile };
        let is_utf8 = str::from_utf8(bytes).is_ok();
        let has_nul = bytes.contains(&0);
        let play = match parse_bytes(text.as_bytes()) {
            Ok(play) => play,
            Err(error) if has_nul && (is_hand_in || is_utf8) => {
                return Entry::unreadable(path, name, kind, error.to_string());
            }
            // The file is probably a document or a picture, so a syntax error would not help.
            Err(error) if has_nul || error.place == SourcePosition::START => {
                let reason = "this is not a play; students save one by pressing W during the task";
                return Entry::unreadable(path, name, kind, reason);
            }
            Err(error) if is_utf8 => return Entry::unreadable(path, name, kind, error.to_string()),
            Err(_) => return Entry::unreadable(path, name, kind, NOT_UTF8),
        };
        let (grade, remark) = self.exercise.grade_with_remark(&play, &text);
        if !is_utf8 && grade.steps.iter().any(|step| step.contains(char::REPLACEMENT_CHARACTER)) {
            return Entry::unreadable(path, name, kind, NOT_UTF8);
        }
        let has_goal = play.statements.iter().any(|statement| statement.what.is_goal());
        let kind = if has_goal { Kind::Exercise } else { kind };
        Entry { path: path.to_owned(), name, grade, kind, remark }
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
        let is_hidden = name.as_encoded_bytes().starts_with(b".");
        if !is_hidden && !sources::is_system_file(&name) && name != GRADESCOPE_METADATA {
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
fn reason_to_skip(file: &Entry) -> Option<&str> {
    let Judgement::Unreadable(reason) = &file.grade.outcome else { return None };
    match file.kind {
        Kind::HandIn => None,
        Kind::Exercise => Some("this is an exercise, not a hand-in"),
        _ if is_named_like_play(&file.path) => None,
        Kind::OtherFile => Some("this is not a hand-in"),
        Kind::Unopened | Kind::FolderWithoutHandIn => Some(reason),
    }
}

/// Whether one of the file's extensions is `play`, as in `Ada.PLAY.txt`.
fn is_named_like_play(path: &Path) -> bool {
    file_name(path).split('.').skip(1).any(|extension| extension.eq_ignore_ascii_case("play"))
}

fn is_archive(path: &Path) -> bool {
    let extension = path.extension().unwrap_or_default();
    path.is_file() && ARCHIVE_EXTENSIONS.iter().any(|it| extension.eq_ignore_ascii_case(it))
}

fn unreadable(reason: impl Into<String>) -> Grade {
    Grade { student: None, outcome: Judgement::Unreadable(reason.into()), steps: Vec::new() }
}

fn folder_without_hand_in(path: &Path, name: String, reason: &str) -> Entry {
    Entry::unreadable(path, name, Kind::FolderWithoutHandIn, reason)
}
