//! Input that can be read only once, such as `<(zcat run.log.gz)`, although its start must tell what kind of file it is.

use super::os;
use super::sources::{STDIN, display_name};
use crate::sim::play::statement::TEXT_BYTES_MAX;
use anyhow::{Context, Result};
use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Cursor, Read};
use std::path::Path;

pub struct Pipe {
    /// The whole input, or its first `TEXT_BYTES_MAX + 1` bytes.
    start: Vec<u8>,
    rest: Box<dyn Read>,
}

impl Pipe {
    /// Reads the start of the input. Returns `None` if `name` is neither a pipe nor standard input.
    pub fn open(name: &OsStr) -> Result<Option<Self>> {
        let context = || format!("{}: cannot be read", display_name(name));
        let mut rest: Box<dyn Read> = if name == STDIN {
            Box::new(io::stdin())
        } else if os::is_pipe(Path::new(name)) {
            Box::new(File::open(name).with_context(context)?)
        } else {
            return Ok(None);
        };
        let mut start = Vec::new();
        (&mut rest)
            .take(TEXT_BYTES_MAX as u64 + 1)
            .read_to_end(&mut start)
            .with_context(context)?;
        Ok(Some(Self { start, rest }))
    }

    /// The input from its beginning. Whatever is read beyond the start is gone afterwards.
    pub fn reader(&mut self) -> impl Read {
        self.start.as_slice().chain(&mut self.rest)
    }

    pub fn into_reader(self) -> Box<dyn BufRead> {
        Box::new(BufReader::new(Cursor::new(self.start).chain(self.rest)))
    }
}
