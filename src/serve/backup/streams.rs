//! Writes a backup to standard output, and reads one from standard input.

use anyhow::{Result, ensure};
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::io::Errno;
use std::fs::File;
use std::io::{self, IsTerminal, Read};
use std::os::fd::AsFd;
use std::os::unix::fs::{FileTypeExt, MetadataExt};

/// The file name that means standard output or standard input.
pub const NAME: &str = "-";
const POLL_TIMEOUT: Timespec = Timespec { tv_sec: 0, tv_nsec: 100_000_000 };

/// A stream without the standard library's buffer.
pub fn unbuffered(stream: impl AsFd) -> io::Result<File> {
    stream.as_fd().try_clone_to_owned().map(File::from)
}

/// Opens standard output. Fails if it would contain anything besides the backup, which could then not be restored.
pub fn open_stdout() -> Result<File> {
    let stdout = unbuffered(io::stdout())?;
    ensure!(!stdout.is_terminal(), "standard output is a terminal: name a file, or use a pipe");
    let output = stdout.metadata()?;
    let errors = unbuffered(io::stderr())?.metadata()?;
    ensure!(
        !output.is_file() || output.len() == 0,
        "standard output is a file that is not empty, but a backup needs a file of its own"
    );
    // Compare only files and pipes: some systems give every socket the inode 0, and sharing /dev/null is harmless.
    let is_shared = (output.dev(), output.ino()) == (errors.dev(), errors.ino())
        && (output.is_file() || output.file_type().is_fifo());
    ensure!(
        !is_shared,
        "standard error is redirected to standard output, where messages would damage the backup; redirect it elsewhere"
    );
    Ok(stdout)
}

/// Reads a file or a pipe. While waiting for data, it keeps calling `on_wait`, which can cancel the read with an error.
pub struct Interruptible<F> {
    pub source: File,
    pub on_wait: F,
}

impl<F: FnMut() -> Result<()>> Read for Interruptible<F> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while let Ok(0) | Err(Errno::INTR) =
            poll(&mut [PollFd::new(&self.source, PollFlags::IN)], Some(&POLL_TIMEOUT))
        {
            (self.on_wait)().map_err(io::Error::other)?;
        }
        self.source.read(buffer)
    }
}
