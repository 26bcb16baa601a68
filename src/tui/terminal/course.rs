//! Course progress file: `granary/course` in the user's data folder.
//!
//! It only helps the user find their place again, so read and write errors are not reported. The format is in
//! `crate::session::course::progress`.

use super::files;
use crate::session::course::progress::{ASK_AGAIN_AFTER, CourseProgress, LessonProgress};
use std::fs::{self, DirBuilder};
use std::io::{self, ErrorKind};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

/// Size limit of the file, far more than any course needs.
const BYTES_MAX: u64 = 1 << 20;

#[derive(Clone, Debug)]
pub struct CourseFile {
    /// `None` if the user has no data folder.
    path: Option<PathBuf>,
}

impl CourseFile {
    pub fn of_user() -> Self {
        let folder = files::user_folder("XDG_DATA_HOME", ".local/share");
        Self { path: folder.map(|folder| folder.join("course")) }
    }

    pub fn at(path: PathBuf) -> Self {
        Self { path: Some(path) }
    }

    /// The progress so far, and whether it last changed at least a day ago, in which case a review is due.
    pub fn read(&self) -> (CourseProgress, bool) {
        let Some(path) = &self.path else { return (CourseProgress::default(), false) };
        let changed = fs::metadata(path).and_then(|found| found.modified()).ok();
        let is_old =
            changed.and_then(|at| at.elapsed().ok()).is_some_and(|age| age >= ASK_AGAIN_AFTER);
        (read(path).unwrap_or_default(), is_old)
    }

    /// Records progress in a lesson. Keeps what another window has written in the meantime, and leaves an unreadable file
    /// untouched.
    pub fn note(&self, name: &str, now: LessonProgress) {
        // A lesson works without saved progress.
        let _ = self.path.as_deref().map(|path| note(path, name, now));
    }
}

fn read(path: &Path) -> io::Result<CourseProgress> {
    match fs::metadata(path) {
        Ok(found) if !found.is_file() || found.len() > BYTES_MAX => {
            Err(ErrorKind::InvalidData.into())
        }
        Ok(_) => fs::read_to_string(path).map(|text| CourseProgress::read(&text)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(CourseProgress::default()),
        Err(error) => Err(error),
    }
}

fn note(path: &Path, name: &str, now: LessonProgress) -> io::Result<()> {
    let mut progress = read(path)?;
    progress.note(name, now);
    if let Some(folder) = path.parent() {
        DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    }
    files::write(path, &progress.text(), true).map_err(|_| ErrorKind::Other.into())
}
