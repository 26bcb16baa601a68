//! Trace files: how they are opened, and how reports and commands name them.

use super::options::FieldArgs;
use crate::cli::os;
use crate::cli::sources::{STDIN, display_name, trace_in};
use crate::judge::{TraceJudgement, TraceLine};
use crate::session::saved::saving::shell_word;
use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::path::{Path, is_separator};

const READ_BUFFER_BYTES: usize = 64 << 10;

pub struct JudgedTrace {
    /// The sanitized names of its files.
    pub names: Vec<String>,
    pub judgement: TraceJudgement,
}

impl JudgedTrace {
    pub fn file_of(&self, line: TraceLine) -> &str {
        &self.names[line.file as usize]
    }

    /// Formats a line's location, such as `run.log:77`.
    pub fn location(&self, line: TraceLine) -> String {
        format!("{}:{}", self.file_of(line), line.number)
    }

    /// `line 77`, or its location if the trace has several files.
    pub fn label(&self, line: TraceLine) -> String {
        if self.names.len() > 1 { self.location(line) } else { format!("line {}", line.number) }
    }
}

pub fn open(file: &OsStr) -> Result<Box<dyn BufRead>, String> {
    if file == STDIN {
        return Ok(Box::new(io::stdin().lock()));
    }
    if let Some(trace) = trace_in(Path::new(file)) {
        return Err(format!(
            "this is a directory; name its trace, as in `granary-tui judge {trace}`"
        ));
    }
    if Path::new(file).is_dir() {
        let files = os::all_files_in(display_name(file).trim_end_matches(is_separator));
        return Err(format!(
            "this is a directory; name the files in it, as in `granary-tui judge {files}`"
        ));
    }
    let file = File::open(file).map_err(|error| format!("it cannot be opened: {error}"))?;
    Ok(Box::new(BufReader::with_capacity(READ_BUFFER_BYTES, file)))
}

/// Returns a command that reads this trace again with the same options, after `leading_args`. Returns `None` for
/// standard input, a pipe, or a file whose name had to be escaped.
pub fn command_line(
    leading_args: &[&str],
    names: &[String],
    field_args: &FieldArgs,
) -> Option<String> {
    if !names.iter().all(|name| can_reopen(name)) {
        return None;
    }
    let mut parts = vec!["granary-tui".to_owned()];
    parts.extend(leading_args.iter().copied().map(str::to_owned));
    parts.extend(field_args.shell_words());
    if names.len() > 1 {
        parts.push("--merge".to_owned());
    }
    for name in names {
        // Put `./` before a bare word, which could be mistaken for a command or a built-in play.
        let folder = if name.contains('.') || name.contains(is_separator) { "" } else { "./" };
        parts.push(shell_word(&format!("{folder}{name}")));
    }
    Some(parts.join(" "))
}

fn can_reopen(name: &str) -> bool {
    let is_stream = name == STDIN || name == "/dev/stdin" || name.contains("/fd/");
    !is_stream && Path::new(name).is_file()
}
