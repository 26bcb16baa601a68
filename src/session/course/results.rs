//! Parses and formats a student's result in a practice problem, which is one line of the [`super::progress`].
//!
//! ```text
//! practice 41 1c291ca3 8/17 right=2 wrong=1 skipped - - -
//! ```
//!
//! The name is followed by the checksum of the problem's text, the texts read, and the first try at each question.
//! Every problem keeps its line, because totals alone could not tell whether an answer has already been counted.

use super::practice::Problem;
use super::progress::Texts;
use std::fmt;

/// What a student first did at a question. Choices are zero-based, but one-based in the file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum FirstTry {
    Pending,
    /// The answer was shown before any guess.
    Skipped,
    Right(usize),
    Wrong(usize),
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct ProblemResult {
    pub(crate) problem: Problem,
    /// Tells apart the texts that different releases generate for one number.
    pub(in crate::session) checksum: u32,
    pub(crate) texts: Texts,
    pub(in crate::session) tries: Vec<FirstTry>,
}

impl FirstTry {
    fn parse(word: &str) -> Option<Self> {
        let choice = |number: &str| number.parse::<usize>().ok()?.checked_sub(1);
        match word.split_once('=').unwrap_or((word, "")) {
            ("-", "") => Some(Self::Pending),
            ("skipped", "") => Some(Self::Skipped),
            ("right", number) => choice(number).map(Self::Right),
            ("wrong", number) => choice(number).map(Self::Wrong),
            _ => None,
        }
    }
}

impl ProblemResult {
    /// Parses a line; `None` if it would be written back differently.
    pub(super) fn parse(line: &str) -> Option<Self> {
        let words: Vec<_> = line.split(' ').collect();
        let [name, number, checksum, texts, tries @ ..] = &words[..] else { return None };
        let (read, all) = texts.split_once('/')?;
        let result = Self {
            problem: Problem::with_name(&format!("{name} {number}"))?,
            checksum: u32::from_str_radix(checksum, 16).ok()?,
            texts: Texts { told: read.parse().ok()?, all: all.parse().ok()? },
            tries: tries.iter().copied().map(FirstTry::parse).collect::<Option<_>>()?,
        };
        (result.to_string() == line).then_some(result)
    }
}

impl fmt::Display for ProblemResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {:08x} {}/{}", self.problem, self.checksum, self.texts.told, self.texts.all)?;
        self.tries.iter().try_for_each(|first_try| match first_try {
            FirstTry::Pending => write!(f, " -"),
            FirstTry::Skipped => write!(f, " skipped"),
            FirstTry::Right(choice) => write!(f, " right={}", choice + 1),
            FirstTry::Wrong(choice) => write!(f, " wrong={}", choice + 1),
        })
    }
}
