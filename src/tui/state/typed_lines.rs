//! What a prompt can offer instead of typing: earlier lines, and completions.

use std::ops::Range;

/// Maximum number of lines in a history.
pub const HISTORY_MAX: usize = 200;

/// Prompt history, oldest first.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TypedLines {
    lines: Vec<String>,
}

impl TypedLines {
    /// Adds a line unless it is blank or repeats the last one. Drops the oldest beyond [`HISTORY_MAX`].
    pub fn remember(&mut self, line: &str) {
        if line.trim().is_empty() || self.lines.last().is_some_and(|last| last == line) {
            return;
        }
        if self.lines.len() >= HISTORY_MAX {
            self.lines.remove(0);
        }
        self.lines.push(line.to_owned());
    }

    /// The lines, oldest first.
    pub fn lines(&self) -> &[String] {
        &self.lines
    }
}

/// A completion candidate.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Candidate {
    /// The bytes of the line that it replaces.
    pub replaces: Range<usize>,
    pub text: String,
    /// A one-sentence description. May be empty.
    pub about: String,
}
