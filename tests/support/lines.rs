//! Line-based golden files: each input line has its result indented below it.

use crate::support::golden;
use std::fs;
use std::path::{Path, PathBuf};

/// The prefix of a result line.
pub const INDENT: &str = "    ";

/// Checks a file under `tests` against the output of `describe` for its input lines.
pub fn check(name: &str, describe: impl Fn(&str) -> String) {
    let path = path(name);
    let text = fs::read_to_string(&path).expect("the file is there");
    let given: Vec<_> = text.lines().filter(|line| !line.starts_with(INDENT)).collect();
    let difference = golden::difference(&path, &describe(&given.join("\n")));
    assert!(difference.is_none(), "\n{}", difference.unwrap_or_default());
}

pub fn path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests").join(name)
}

/// Every line with its result. Empty lines and `#` headings have none.
pub fn each(text: &str, describe: impl Fn(&str) -> String) -> String {
    let is_text = |line: &str| line.is_empty() || line.starts_with('#');
    let describe =
        |line| with_result(line, &if is_text(line) { String::new() } else { describe(line) });
    text.lines().map(describe).collect()
}

pub fn with_result(line: &str, result: &str) -> String {
    if result.is_empty() { format!("{line}\n") } else { format!("{line}\n{INDENT}{result}\n") }
}
