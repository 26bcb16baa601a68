//! A status line on standard error, which is redrawn in place on a terminal.

use rustix::termios::tcgetwinsize;
use std::io::{self, Write};

const COLUMNS_MAX: usize = 78;

/// The usable width: a line that wraps cannot be redrawn.
pub fn columns() -> usize {
    let columns = tcgetwinsize(io::stderr()).map_or(0, |size| usize::from(size.ws_col));
    // Some terminals report no width.
    columns.checked_sub(1).map_or(COLUMNS_MAX, |columns| columns.min(COLUMNS_MAX))
}

/// Truncates or pads `line` to `columns`.
pub fn fitted(line: &str, columns: usize) -> String {
    format!("{line:columns$.columns$}")
}

pub fn write(text: &str) {
    // A failure to show progress is no reason to stop.
    let mut stderr = io::stderr();
    let _ = stderr.write_all(text.as_bytes()).and_then(|()| stderr.flush());
}
