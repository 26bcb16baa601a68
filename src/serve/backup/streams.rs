//! Writes a backup to standard output, and reads one from standard input.

use anyhow::{Result, ensure};
use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, IsTerminal, Read};
use std::os::fd::AsFd;
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::thread;
use std::time::Duration;

/// The file name that means standard output or standard input.
pub const NAME: &str = "-";
const WAIT_INTERVAL: Duration = Duration::from_millis(100);
const CHUNK_BYTES: usize = 1 << 16;
/// How many chunks are read ahead.
const CHUNKS_MAX: usize = 16;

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
///
/// A thread does the reading, because on macOS `poll` does not report that a named pipe was closed.
pub struct Interruptible<F> {
    chunks: Receiver<io::Result<Vec<u8>>>,
    unread: VecDeque<u8>,
    on_wait: F,
}

impl<F> Interruptible<F> {
    pub fn new(mut source: File, on_wait: F) -> io::Result<Self> {
        let (sender, chunks) = sync_channel(CHUNKS_MAX);
        thread::Builder::new().spawn(move || {
            let mut buffer = vec![0; CHUNK_BYTES];
            loop {
                let chunk = source.read(&mut buffer).map(|count| buffer[..count].to_vec());
                if chunk.as_ref().is_ok_and(Vec::is_empty) || sender.send(chunk).is_err() {
                    return;
                }
            }
        })?;
        Ok(Self { chunks, unread: VecDeque::new(), on_wait })
    }
}

impl<F: FnMut() -> Result<()>> Read for Interruptible<F> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.unread.is_empty() {
            match self.chunks.recv_timeout(WAIT_INTERVAL) {
                Ok(chunk) => self.unread = chunk?.into(),
                Err(RecvTimeoutError::Timeout) => (self.on_wait)().map_err(io::Error::other)?,
                Err(RecvTimeoutError::Disconnected) => return Ok(0),
            }
        }
        self.unread.read(buffer)
    }
}
