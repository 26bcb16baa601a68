//! Logs that the user gives to `explain` or `--logs`: as text, in a file, or on standard input.

use super::output;
use super::sources::{STDIN, display_name};
use crate::raft::text::{NUL_ERROR, decode};
use crate::sim::exam::Logs;
use anyhow::{Context, Result, anyhow, bail, ensure};
use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

const FILE_BYTES_MAX: u64 = 1 << 20;

/// Reads the logs in `argument`, or in the file that it names.
pub fn read(argument: &OsStr) -> Result<Logs> {
    let name = display_name(argument);
    let path = Path::new(argument);
    let text = argument.to_string_lossy();
    // `/` and `//` name the root directory, but here they are separators between logs.
    if argument == STDIN || (path.exists() && !text.trim_matches('/').is_empty()) {
        ensure!(!path.is_dir(), "{name}: this is a directory, not a file of logs");
        return read_file(argument).with_context(|| name);
    }
    let looks_like_file = !text.contains(char::is_whitespace) && text.contains(char::is_alphabetic);
    Logs::parse(&text).map_err(|error| {
        if looks_like_file {
            anyhow!("{name}: there is no file of that name, and it cannot be read as logs: {error}")
        } else {
            error.into()
        }
    })
}

/// Joins the arguments of `explain`. Usually the shell has split one text, but `"1 1 2" "1 1" 1` are three logs.
pub fn join(arguments: &[OsString]) -> OsString {
    let texts: Vec<_> = arguments.iter().map(|argument| argument.to_string_lossy()).collect();
    let count = |text: &str| Logs::parse(text).map_or(0, |logs| logs.labels().len());
    // If each argument is one log, keep them separate even if the result is invalid. Spaces would make one log of them.
    let are_logs = texts.iter().all(|text| count(text) == 1 || text.trim().is_empty())
        && texts.windows(2).all(|pair| pair[0].contains(": ") == pair[1].contains(": "));
    let fits = |separator: &&str| {
        texts.iter().any(|text| text.trim().contains(' '))
            && (are_logs || count(&texts.join(separator)) == texts.len())
            && texts.iter().all(|text| !text.trim_end().ends_with([':', ',']))
    };
    // With `;`, the reading is shown as a guess. State words show that the text is meant to be strict.
    let state_words = [" leader", " down", " paused", " term=", " vote=", " commit="];
    let has_state = state_words.iter().any(|word| texts.join(" ").to_lowercase().contains(word));
    let separator = [" ; ", " / "].into_iter().skip(has_state.into()).find(fits);
    arguments.join(OsStr::new(separator.unwrap_or(" ")))
}

fn read_file(name: &OsStr) -> Result<Logs> {
    let source: Box<dyn Read> = if name == STDIN {
        Box::new(io::stdin())
    } else {
        Box::new(File::open(name).context("cannot be opened")?)
    };
    let mut bytes = Vec::new();
    source.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes).context("cannot be read")?;
    ensure!(
        bytes.len() as u64 <= FILE_BYTES_MAX,
        "this is too large for logs: it has more than 1 MiB"
    );
    let bytes = decode(&bytes);
    let lines = || bytes.split(|byte| *byte == b'\n');
    if let Some(line) = lines().position(|line| line.contains(&0)) {
        bail!("line {}: {NUL_ERROR}", line + 1);
    }
    let logs = Logs::parse(&String::from_utf8_lossy(&bytes));
    let Some(bad_line) = lines().position(|line| str::from_utf8(line).is_err()) else {
        return Ok(logs?);
    };
    let advice = format!("line {}: this is not valid UTF-8; save the file as UTF-8", bad_line + 1);
    ensure!(logs.is_ok(), advice);
    // The logs were parsed, so the invalid bytes can only be in a label or a comment.
    output::print_error(&format!("{}: warning: {advice}", display_name(name)));
    Ok(logs?)
}

/// Puts a space before an argument such as `- / 1`, whose first log is empty, so that clap does not read it as an
/// option.
pub fn protect_leading_dash(args: &mut [OsString]) {
    let is_explain = args.get(1).is_some_and(|command| command == "explain");
    for position in 2..args.len() {
        let text = args[position].to_string_lossy();
        let after_dashes = text.trim_start_matches('-');
        let is_logs = text.starts_with('-')
            && after_dashes.starts_with(|next: char| next.is_whitespace() || "/;|,".contains(next));
        if is_logs && (is_explain || args[position - 1] == "--logs") {
            args[position] = format!(" {text}").into();
        }
    }
}
