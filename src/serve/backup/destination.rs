//! Writes a backup to standard output, or to a file that gets its final name only once it is complete and synced.

use super::progress::Progress;
use super::streams;
use crate::raft::log::wal;
use crate::serve::Notice;
use crate::serve::disk::backup_file::{Decoder, Encoder, Head, MAGIC};
use crate::serve::disk::cluster_file;
use crate::serve::disk::files::{self, TempFile, cannot};
use crate::serve::disk::server_file::ServerFile;
use crate::serve::sizes::size_text;
use crate::user_files;
use anyhow::{Context, Result, anyhow, ensure};
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

#[derive(Debug)]
pub struct Destination {
    /// The name used in messages.
    name: PathBuf,
    /// The path with links resolved, or `None` for standard output.
    path: Option<PathBuf>,
}

/// A backup that is being written. Dropping it deletes an unfinished file.
pub struct Draft<'a> {
    destination: &'a Destination,
    head: Head,
    sink: Sink<'a>,
    encoder: Encoder,
    /// The number of bytes written so far.
    length: u64,
}

enum Sink<'a> {
    /// A temporary file and its final name.
    File(TempFile, &'a Path),
    Stream(File),
}

impl Destination {
    /// Checks that the file can be written and is not one of a cluster's files. `sources` are the folders being backed
    /// up.
    pub fn new(file: &Path, sources: &[PathBuf]) -> Result<Self> {
        let destination = if is_stdout(file) {
            Self { name: "standard output".into(), path: None }
        } else {
            Self { name: file.to_owned(), path: Some(Self::checked_path(file, sources)?) }
        };
        // Fail now rather than after a long read.
        drop(destination.open()?);
        Ok(destination)
    }

    fn checked_path(file: &Path, sources: &[PathBuf]) -> Result<PathBuf> {
        let name = file.display();
        let is_folder = file.is_dir() || file.as_os_str().as_encoded_bytes().ends_with(b"/");
        ensure!(!is_folder, "{name} is a folder: name a file in it");
        ensure!(
            file.is_file() || !file.exists(),
            "{name} is not a regular file; for a pipe, use `-` and standard output"
        );
        let mut path = user_files::follow_links(file).with_context(cannot("write", file))?;
        user_files::check_folder(&path).with_context(cannot("write", file))?;
        if user_files::is_descriptor(&path) {
            path = replaceable_file(&path).with_context(|| {
                format!("{name} refers to a file that is neither empty nor a backup: name a file, or `-` for standard output")
            })?;
        }
        let folder = user_files::folder_of(&path);
        let is_source = |source: &PathBuf| files::is_same_file(source, folder);
        ensure!(
            ServerFile::peek(folder).is_none() && !sources.iter().any(is_source),
            "{name} is in a server's folder: write the backup somewhere else"
        );
        ensure!(!is_log(&path), "{name} is a server's log: write the backup somewhere else");
        let is_cluster_file =
            path.ends_with("cluster") && matches!(cluster_file::read(folder), Ok(Some(_)));
        ensure!(
            !is_cluster_file,
            "{name} is the cluster's configuration file: choose a different name"
        );
        Ok(path)
    }

    /// Whether the output is a stream, so that a failed attempt cannot be undone.
    pub fn is_stream(&self) -> bool {
        self.path.is_none()
    }

    /// Returns the header of the backup that would be replaced, if any. The caller puts the file's name before an
    /// error, such as "cannot be read".
    pub fn earlier_backup(&self) -> Result<Option<Head>> {
        let Some(path) = self.path.as_deref().filter(|path| path.exists()) else { return Ok(None) };
        let file = File::open(path).context("cannot be read")?;
        if !begins_with(path, &MAGIC).context("cannot be read")? {
            return Ok(None);
        }
        Decoder::open(file).map(|(_, head)| Some(head))
    }

    pub fn begin(&self, head: Head) -> Result<Draft<'_>> {
        let mut sink = self.open()?;
        let mut encoder = Encoder::default();
        let length = self.relabel_error(sink.append(&encoder.head(&head)))?;
        Ok(Draft { destination: self, head, sink, encoder, length })
    }

    fn open(&self) -> Result<Sink<'_>> {
        Ok(match &self.path {
            Some(path) => {
                Sink::File(self.relabel_error(TempFile::beside(path))?.with_optional_sync(), path)
            }
            None => Sink::Stream(streams::open_stdout()?),
        })
    }

    /// Replaces the temporary file's name in an error with the destination's name, which the user knows.
    fn relabel_error<T>(&self, result: Result<T>) -> Result<T> {
        let cause = result.map_err(|error| anyhow::Error::msg(error.root_cause().to_string()));
        cause.with_context(cannot("write", &self.name))
    }
}

impl Draft<'_> {
    pub fn append(&mut self, part: &[u8], progress: &mut Progress<'_>) -> Result<()> {
        self.length += self.destination.relabel_error(self.sink.append(self.encoder.part(part)))?;
        let activity = format!("writing {}", self.destination.name.display());
        progress.show_bytes(&activity, self.length, self.head.bytes)
    }

    /// Gives the file its final name. Returns what to tell the user, beginning with a summary that names `origin`.
    pub fn finish(mut self, origin: &str) -> Result<Vec<Notice>> {
        let destination = self.destination;
        self.length += destination.relabel_error(self.sink.append(self.encoder.end()))?;
        let moved_message = destination.relabel_error(self.sink.finish(&self.head))?;
        if let Some(path) = &destination.path {
            let name = destination.name.display();
            files::sync_parent_dir(path)
                .with_context(|| format!("{name} is written, but may not survive a power cut"))?;
        }
        let size = size_text(self.length);
        let name = destination.name.display();
        let summary = format!("{name} ({size}) has {}, from {origin}", self.head.summary());
        let mut notices = vec![Notice::Info(summary)];
        notices.extend(moved_message.map(Notice::Warning));
        Ok(notices)
    }
}

impl Sink<'_> {
    /// Returns the number of bytes written.
    fn append(&mut self, bytes: &[u8]) -> Result<u64> {
        match self {
            Self::File(file, _) => file.append(bytes)?,
            Self::Stream(stream) => stream.write_all(bytes)?,
        }
        Ok(bytes.len() as u64)
    }

    /// Returns a message for the user if another file had to be moved out of the way.
    fn finish(self, head: &Head) -> Result<Option<String>> {
        let mut moved_message = None;
        match self {
            Self::File(mut file, path) => {
                file.sync()?;
                moved_message = user_files::back_up_unless(path, |old| {
                    Decoder::open(old).is_ok_and(|(_, earlier)| head.supersedes(&earlier))
                })?;
                // Copy the owner of the replaced file only if it is a real backup. Otherwise another user could get the
                // data by leaving an empty file here.
                if moved_message.is_none()
                    && let Ok(earlier) = path.metadata()
                    && earlier.len() > 0
                {
                    user_files::copy_owner(&file.file, &earlier);
                }
                file.rename_to(path).map_err(|error| match &moved_message {
                    Some(message) => anyhow!("{}; {message}", error.root_cause()),
                    None => error,
                })?;
            }
            Self::Stream(stream) if stream.metadata()?.is_file() => {
                user_files::sync_if_supported(&stream)?;
            }
            Self::Stream(_) => {}
        }
        Ok(moved_message)
    }
}

/// Whether a file begins like a write-ahead log. This protects the log of a folder whose file `server` is lost.
fn is_log(path: &Path) -> bool {
    begins_with(path, &wal::HEADER).unwrap_or(false)
}

fn begins_with(path: &Path, prefix: &[u8]) -> io::Result<bool> {
    let mut start = Vec::new();
    File::open(path)?.take(prefix.len() as u64).read_to_end(&mut start)?;
    Ok(start == prefix)
}

/// Whether `file` is `-`, or resolves to descriptor 1 as `/dev/stdout` does. There is one exception: if `/dev/stdout`
/// leads to a replaceable file with contents, such as an earlier backup, that file is replaced instead.
pub fn is_stdout(file: &Path) -> bool {
    if file.as_os_str() == streams::NAME {
        return true;
    }
    user_files::is_stdout(file)
        && (streams::open_stdout().is_ok() || replaceable_file(file).is_none())
}

/// Returns the file behind a descriptor if it is empty or a backup. Other files may be logs that the shell appends to.
fn replaceable_file(descriptor: &Path) -> Option<PathBuf> {
    let path = descriptor.canonicalize().ok()?;
    let metadata = path.metadata().ok()?;
    let is_replaceable =
        metadata.is_file() && (metadata.len() == 0 || begins_with(&path, &MAGIC).ok()?);
    is_replaceable.then_some(path)
}
