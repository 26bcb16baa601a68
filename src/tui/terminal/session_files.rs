//! Session files: each run is saved continuously to its own file, so that it survives quitting, a closed terminal, or any
//! signal, even SIGKILL.
//!
//! The files are in the user's state folder, readable only by the user, and only the newest are kept. A write is a few
//! bytes without a sync, so no key waits for the disk. If writing fails, the window keeps working, [`RunFiles::failure`]
//! says why, and the write is retried later, because a disk may be full only temporarily. The format is in
//! [`crate::session::saved::journal`].

use super::files;
use crate::session::Simulation;
use crate::session::saved::journal::{FileChange, MAGIC};
use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, ErrorKind, Read, Write};
use std::os::unix::fs::{DirBuilderExt, FileExt, MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

#[doc(hidden)]
pub use crate::tui::old_names::terminal_session_files::*;

/// The number of runs that are kept.
const KEPT: usize = 20;

/// The delay before a retry after a failure. A retry has to write the whole run.
const RETRY_AFTER: Duration = Duration::from_secs(1);

#[derive(Debug, Default)]
pub struct RunFiles {
    files: Vec<SessionFile>,
    /// Why the last write failed.
    pub failure: Option<String>,
    failed_at: Option<Instant>,
    /// The user has been told about the failure.
    is_reported: bool,
}

#[derive(Debug)]
struct SessionFile {
    path: PathBuf,
    file: File,
    length: usize,
}

impl RunFiles {
    /// Writes any changes since the last call, unless a write has just failed.
    pub fn write(&mut self, simulation: &mut Simulation) {
        if self.failed_at.is_none_or(|at| at.elapsed() >= RETRY_AFTER) {
            self.write_now(simulation);
        }
    }

    /// Like [`Self::write`], but without waiting after a failure.
    pub fn write_now(&mut self, simulation: &mut Simulation) {
        let Some(change) = simulation.write_down() else { return };
        self.failure = self.put(simulation, change).err().map(|error| error.to_string());
        self.failed_at = None;
        if self.failure.is_some() {
            simulation.journal.forget();
            self.failed_at = Some(Instant::now());
        } else {
            self.is_reported = false;
        }
    }

    /// Returns the failure once each time that writes start to fail.
    pub fn first_failure(&mut self) -> Option<String> {
        let is_reported = std::mem::replace(&mut self.is_reported, self.failure.is_some());
        self.failure.clone().filter(|_| !is_reported)
    }

    /// The file that holds a run. Writes the run first if needed.
    pub fn file_of(&mut self, simulation: &mut Simulation) -> Option<&Path> {
        self.write_now(simulation);
        if simulation.journal.file.is_none() {
            simulation.journal.forget();
            self.write_now(simulation);
        }
        let written = self.files.get(simulation.journal.file?)?;
        self.failure.is_none().then_some(&written.path)
    }

    fn put(&mut self, simulation: &mut Simulation, change: FileChange) -> io::Result<()> {
        let text = match change {
            FileChange::Whole(text) => text,
            FileChange::Tail { from, text } => {
                let written = simulation.journal.file.and_then(|number| self.files.get_mut(number));
                if let Some(written) = written
                    && written.write_from(from, &text)?
                {
                    return Ok(());
                }
                // The file has been deleted in the meantime.
                simulation.journal.forget();
                match simulation.write_down() {
                    Some(FileChange::Whole(text)) => text,
                    _ => return Ok(()),
                }
            }
        };
        let number = simulation.journal.file.filter(|number| *number < self.files.len());
        let path = number.map_or_else(free_path, |number| Ok(self.files[number].path.clone()))?;
        let written = SessionFile::whole(path, &text)?;
        if let Some(number) = number {
            self.files[number] = written;
        } else {
            simulation.journal.file = Some(self.files.len());
            self.files.push(written);
            remove_oldest(&folder()?);
        }
        Ok(())
    }
}

impl SessionFile {
    /// Replaces the file atomically, so that a killed process leaves either the old text or the new one.
    fn whole(path: PathBuf, text: &str) -> io::Result<Self> {
        let temp = path.with_extension("part");
        let mut file =
            OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&temp)?;
        let written = file.write_all(text.as_bytes()).and_then(|()| fs::rename(&temp, &path));
        written.inspect_err(|_| drop(fs::remove_file(&temp)))?;
        Ok(Self { path, file, length: text.len() })
    }

    /// Replaces the contents from byte `from` on. Returns whether the file still exists.
    fn write_from(&mut self, from: usize, text: &str) -> io::Result<bool> {
        if self.file.metadata()?.nlink() == 0 {
            return Ok(false);
        }
        self.file.write_all_at(text.as_bytes(), from as u64)?;
        let length = from + text.len();
        if length < self.length {
            self.file.set_len(length as u64)?;
        }
        self.length = length;
        Ok(true)
    }
}

/// The path and contents of the most recent run or, for a `number` above 1, of an earlier one.
pub fn read_last(number: usize) -> io::Result<(PathBuf, String)> {
    let folder = folder()?;
    let is_play = |path: &PathBuf| path.extension().is_some_and(|end| end == "play");
    let mut found = newest_first(&folder).into_iter().filter(is_play);
    let path = found.nth(number.saturating_sub(1)).ok_or_else(|| {
        let folder = folder.display();
        io::Error::new(ErrorKind::NotFound, format!("there is no such run in {folder}"))
    })?;
    let text = fs::read_to_string(&path)?;
    Ok((path, text))
}

/// The contents of a file, if it is a session file.
pub fn read(path: &Path) -> Option<String> {
    fs::metadata(path).ok().filter(fs::Metadata::is_file)?;
    let mut file = File::open(path).ok()?;
    let mut begin = vec![0; MAGIC.len()];
    file.read_exact(&mut begin).ok()?;
    let mut text = String::from_utf8(begin).ok().filter(|begin| begin == MAGIC)?;
    file.read_to_string(&mut text).ok()?;
    Some(text)
}

/// The folder of the session files.
fn folder() -> io::Result<PathBuf> {
    files::user_folder("XDG_STATE_HOME", ".local/state")
        .ok_or_else(|| io::Error::other("neither XDG_STATE_HOME nor HOME is set"))
}

/// An unused path for a session file. Creates the folder if needed.
fn free_path() -> io::Result<PathBuf> {
    let folder = folder()?;
    let told =
        |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", folder.display()));
    DirBuilder::new().recursive(true).mode(0o700).create(&folder).map_err(told)?;
    let names =
        (1..).map(|number| folder.join(format!("run-{}-{number}.play", std::process::id())));
    let mut free = names.filter(|path| !path.exists());
    free.next().ok_or_else(|| ErrorKind::AlreadyExists.into())
}

fn remove_oldest(folder: &Path) {
    for path in newest_first(folder).into_iter().skip(KEPT) {
        // Another window may have removed it already.
        let _ = fs::remove_file(path);
    }
}

fn newest_first(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let runs = entries.filter(|entry| entry.file_name().to_string_lossy().starts_with("run-"));
    let aged = |entry: fs::DirEntry| {
        let changed = entry.metadata().and_then(|found| found.modified());
        (changed.unwrap_or(SystemTime::UNIX_EPOCH), entry.path())
    };
    let mut runs: Vec<_> = runs.map(aged).collect();
    runs.sort_by(|one, other| other.cmp(one));
    runs.into_iter().map(|(_, path)| path).collect()
}
