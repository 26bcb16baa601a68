//! Refuses a table that has columns for the servers' variables, because their values would be read as entries.

use super::Refusal;
use super::tokens::is_number;
use crate::raft::text::unify_line_ends;

/// Column headings that always mean a server's variable.
const VARIABLES: [&str; 4] = ["currentterm", "votedfor", "commitindex", "lastapplied"];
/// Headings that mean a variable only if the table also has a `log` column.
const SHORT_VARIABLES: [&str; 3] = ["term", "vote", "commit"];
const OTHER_COLUMNS: [&str; 9] =
    ["server", "node", "peer", "replica", "name", "id", "role", "state", "log"];

pub(super) fn check(text: &str) -> Result<(), Refusal> {
    let text = unify_line_ends(text).to_ascii_lowercase().replace('_', "");
    let Some(position) = text.split('\n').position(is_header) else { return Ok(()) };
    let message = "variables cannot have columns of their own, so put `term=3 vote=s2 commit=2` after each log";
    Err(Refusal::at(position + 1, message))
}

fn is_header(line: &str) -> bool {
    // `Log term` may be one heading, above the terms of the entries.
    let line = line.replace("log term", "log");
    let words: Vec<_> =
        line.split([' ', '\t', ',', ';', '|', '│']).filter(|word| !word.is_empty()).collect();
    let is_variable = |word: &&str| {
        VARIABLES.contains(word) || (SHORT_VARIABLES.contains(word) && words.contains(&"log"))
    };
    let is_heading = |word: &&str| {
        is_number(word)
            || [&VARIABLES[..], &SHORT_VARIABLES, &OTHER_COLUMNS].concat().contains(word)
    };
    // A name followed by a number, as in `Server 1 1 2 commitIndex 2`, is a variable with its value, not a heading.
    let lacks_value = |position: usize| words.get(position + 1).is_none_or(|next| !is_number(next));
    words.len() > 1
        && words.iter().all(is_heading)
        && words
            .iter()
            .enumerate()
            .any(|(position, word)| is_variable(word) && lacks_value(position))
}
