//! Standard output and standard error. Lines are sanitized, so that no input can send control characters to the terminal.
//!
//! The window draws without this module.

use super::exit::USAGE_ERROR;
use super::pager;
use crate::raft::text::{visible, visible_json};
use std::io::{self, BufWriter, ErrorKind, IsTerminal, StdoutLock, Write};

/// Standard output: line-buffered on a terminal, block-buffered otherwise.
pub struct Output {
    writer: BufWriter<StdoutLock<'static>>,
    is_line_buffered: bool,
    /// The pipe was closed. Further output is dropped, but the command still runs to get its exit code.
    is_closed: bool,
    /// Text collected for the pager until [`Self::flush`]; `None` if output is written directly.
    pager_text: Option<Vec<u8>>,
}

impl Output {
    /// Locks standard output until the value is dropped.
    pub fn open() -> Self {
        let stdout = io::stdout();
        Self {
            is_line_buffered: stdout.is_terminal(),
            is_closed: false,
            pager_text: None,
            writer: BufWriter::new(stdout.lock()),
        }
    }

    /// Like [`Self::open`], but text that does not fit the terminal goes to the pager.
    pub fn with_pager() -> Self {
        let output = Self::open();
        let is_terminal = output.is_line_buffered;
        let pager_text = if is_terminal { Some(Vec::new()) } else { None };
        Self { is_line_buffered: false, pager_text, ..output }
    }

    pub fn is_closed(&self) -> bool {
        self.is_closed
    }

    /// Writes one sanitized line.
    pub fn line(&mut self, text: &str) {
        self.write_line(&visible(text));
    }

    /// Writes one line of JSON, sanitized without changing its value.
    pub fn json(&mut self, line: &str) {
        self.write_line(&visible_json(line));
    }

    fn write_line(&mut self, line: &str) {
        self.write(line.as_bytes());
        self.write(b"\n");
        if self.is_line_buffered {
            self.flush();
        }
    }

    /// Writes text verbatim, without sanitizing it, and flushes.
    pub fn write_raw(&mut self, bytes: &[u8]) {
        self.write(bytes);
        self.flush();
    }

    pub fn flush(&mut self) {
        if let Some(text) = self.pager_text.take() {
            let was_paged = std::str::from_utf8(&text).is_ok_and(pager::show);
            if !was_paged {
                self.write(&text);
            }
        }
        if !self.is_closed {
            let result = self.writer.flush();
            self.handle_write_result(result);
        }
    }

    fn write(&mut self, bytes: &[u8]) {
        if let Some(pager_text) = &mut self.pager_text {
            pager_text.extend_from_slice(bytes);
        } else if !self.is_closed {
            let result = self.writer.write_all(bytes);
            self.handle_write_result(result);
        }
    }

    /// Exits if the output cannot be written. A closed pipe is not an error.
    fn handle_write_result(&mut self, result: io::Result<()>) {
        let Err(error) = result else { return };
        if error.kind() == ErrorKind::BrokenPipe {
            self.is_closed = true;
            return;
        }
        print_error(&format!("granary-tui: cannot write the output: {error}"));
        std::process::exit(USAGE_ERROR.into());
    }
}

/// Writes one sanitized line to standard error.
pub fn print_error(text: &str) {
    let line = format!("{}\n", visible(text));
    // If this fails too, only the exit code reports the error.
    let _ = io::stderr().write_all(line.as_bytes());
}
