//! Reading and creating write-ahead log files. An existing file is never modified.

use crate::cli::os;
use crate::cli::sources::{STDIN, display_name};
use crate::raft::ids::Index;
use crate::user_files::sync_if_supported;
use anyhow::{Context, Result, bail};
use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

/// The size limit for a file: twice the largest log that a server writes with the default limit on its store.
const FILE_BYTES_MAX: u64 = 8 << 30;
/// The size limit for standard input or a pipe, whose length is not known in advance.
const STDIN_BYTES_MAX: u64 = 256 << 20;
/// The number of bytes to read before checking the file's header.
const FIRST_BYTES: u64 = 4096;
const WRITER_WAIT: Duration = Duration::from_secs(2);

pub struct WalFile {
    pub bytes: Vec<u8>,
    /// Whether the length changed during the read, so another process is writing to the file.
    pub is_changing: bool,
}

/// The name of a snapshot's file beside a log: `s1.wal.snapshot-102`.
pub fn snapshot_name(log: &OsStr, last: Index) -> OsString {
    let mut name = log.to_owned();
    name.push(format!(".snapshot-{last}"));
    name
}

/// Whether this is the log of a server process that has run.
pub fn is_in_server_folder(name: &OsStr) -> bool {
    let path = Path::new(name);
    path.ends_with("log") && path.with_file_name("server").is_file()
}

/// Reads a whole regular file, or standard input. Stops early if a file does not begin with `header`.
pub fn read(name: &OsStr, header: &[u8]) -> Result<WalFile> {
    if name == STDIN {
        return Ok(WalFile { bytes: read_stream(io::stdin())?, is_changing: false });
    }
    let path = Path::new(name);
    if os::is_pipe(path) {
        return Ok(WalFile { bytes: read_stream(open_pipe(path)?)?, is_changing: false });
    }
    let metadata = path.metadata().context("cannot be read")?;
    if metadata.is_dir() {
        bail!("this is a directory; name a file in it");
    }
    if !metadata.is_file() {
        bail!("this is not a regular file, so it is not a write-ahead log");
    }
    let length = metadata.len();
    if length > FILE_BYTES_MAX {
        bail!("the file is too large: the limit is 8 GiB");
    }
    let file = File::open(path).context("cannot be opened")?;
    let mut bytes = Vec::new();
    (&file).take(FIRST_BYTES).read_to_end(&mut bytes).context("cannot be read")?;
    if !bytes.starts_with(header) {
        return Ok(WalFile { bytes, is_changing: false });
    }
    let rest = length.saturating_sub(bytes.len() as u64);
    bytes.try_reserve_exact(usize::try_from(rest)?).context("does not fit into memory")?;
    (&file).take(rest).read_to_end(&mut bytes).context("cannot be read")?;
    let length_after = file.metadata().context("cannot be read")?.len();
    Ok(WalFile { is_changing: length_after != bytes.len() as u64, bytes })
}

/// Opening a named pipe blocks until it has a writer, which one that a wildcard has matched may never get.
fn open_pipe(path: &Path) -> Result<File> {
    let (sender, receiver) = mpsc::channel();
    let path = path.to_owned();
    thread::spawn(move || sender.send(File::open(path)));
    let opened = receiver.recv_timeout(WRITER_WAIT).ok();
    opened
        .context("this is not a regular file, and no program writes to it")?
        .context("cannot be opened")
}

fn read_stream(stream: impl Read) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    stream.take(STDIN_BYTES_MAX + 1).read_to_end(&mut bytes).context("cannot be read")?;
    if bytes.len() as u64 > STDIN_BYTES_MAX {
        bail!("the input is too large: the limit for a pipe is 256 MiB, so name a file instead");
    }
    Ok(bytes)
}

/// Checks in advance, as far as possible, that a new file of this name can be created.
pub fn check_can_create(name: &OsStr) -> Result<()> {
    if name == "-" {
        bail!("a log cannot go to standard output, which has the run's report; name a file");
    }
    let path = Path::new(name);
    if path.symlink_metadata().is_ok() {
        bail!("this file already exists; delete it or choose a different name");
    }
    match path.parent() {
        Some(folder) if folder == Path::new("") || folder.is_dir() => Ok(()),
        Some(folder) => {
            bail!("there is no folder {} to write it to", display_name(folder.as_os_str()))
        }
        None => bail!("this is not a file name"),
    }
}

/// Creates a file that only its owner can read. If writing fails, the file is removed.
pub fn write_new(name: &OsStr, bytes: &[u8]) -> Result<()> {
    let mut file = os::create_private_file(name).context("cannot be created")?;
    let result = file.write_all(bytes).and_then(|()| sync_if_supported(&file));
    if result.is_err() {
        // We have just created this file, so it is safe to remove. If that fails too, report only the write error.
        let _ = std::fs::remove_file(name);
    }
    result.context("cannot be written")
}
