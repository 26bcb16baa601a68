//! What the words on the command line ask for, and the exit code they lead to.
//!
//! ```text
//!   words ──▶ options ─┬─▶ window         a play, or a cluster, on the screen
//!                      ├─▶ headless       plays without one: a line a file, traces, states
//!                      ├─▶ wal            what a write-ahead log file holds
//!                      ├─▶ find           the shortest way to a condition, as a play
//!                      ├─▶ fuzz           random runs, and plays of what they find
//!                      ├─▶ serve          a server process, its members and its records
//!                      ├─▶ judge          the trace of somebody else's Raft
//!                      ├─▶ drive          Maelstrom nodes as children, under faults
//!                      ├─▶ lessons        the course, and the guide for who teaches it
//!                      ├─▶ grade          what students hand in, judged
//!                      └─▶ pages, manual  the list of plays, the language, completions, the manual
//! ```
//!
//! Plays are read in [`sources`], whether file, standard input, shipped or on the line. All that is printed passes
//! [`output`]; what is saved after a panic, [`crash_report`]. Knows nothing of Raft; `granary::simulation` is what it
//! works with. Read [`options`] next.

mod commands;
mod completions;
mod crash_report;
mod find;
mod findings;
mod fuzz;
mod fuzz_help;
mod grade;
mod hand_out;
mod headless;
mod image;
mod json;
mod keys;
mod language;
mod lessons;
mod manual;
mod option_values;
mod options;
mod output;
mod pager;
mod pages;
mod part_way;
mod progress;
mod report;
mod requests;
mod schema;
mod sources;
mod start;
mod topics;
mod wal;
mod wal_words;
mod window;

use commands::{drive, judge, serve};
use options::Verb;
use std::ffi::OsString;

/// Fine: everything held, or the window was quit.
const FINE: u8 = 0;
/// An expectation did not hold, the budget of work was spent, nothing was found, a random run rang an alarm, or a file
/// is damaged.
const FAILED: u8 = 1;
/// An option or a file is wrong, or there is no terminal.
const WRONG_USE: u8 = 2;

/// Does what the words ask for; gives the exit code.
pub fn run(words: impl Iterator<Item = OsString>) -> u8 {
    let words = match options::read(words) {
        Ok(words) => words,
        Err(code) => return code,
    };
    let done = match words.verb {
        None => window::open(&words.window),
        Some(Verb::Run(args)) => Ok(headless::run(&args)),
        Some(Verb::Wal(args)) => Ok(wal::show(&args)),
        Some(Verb::Find(args)) => find::find(&args),
        Some(Verb::Fuzz(args)) => fuzz::run(&args),
        Some(Verb::Serve(args)) => serve::serve(&args),
        Some(Verb::Members(args)) => Ok(serve::members(&args)),
        Some(Verb::NewRun(args)) => Ok(serve::new_run(&args)),
        Some(Verb::Judge(args)) => judge::run(&args),
        Some(Verb::Drive(args)) => drive::run(&args),
        Some(Verb::Grade(args)) => grade::grade(&args),
        Some(Verb::Lessons { guide: Some(of), .. }) => lessons::guide(&of),
        Some(Verb::Lessons { hand_out: Some(of), .. }) => lessons::hand_out(&of),
        Some(Verb::Lessons { .. }) => lessons::list(),
        Some(Verb::Plays { hand_out: Some(exercise), .. }) => grade::hand_out(&exercise),
        Some(Verb::Plays { name: None, .. }) => pages::list_plays(),
        Some(Verb::Plays { name: Some(name), .. }) => pages::print_play(&name),
        Some(Verb::Completions { shell }) => Ok(pages::print_completions(shell)),
        Some(Verb::Man) => manual::print(),
        Some(Verb::Help { topic }) => pages::print_help(topic.as_deref()),
    };
    done.unwrap_or_else(|error| {
        output::print_error(&format!("granary-tui: {error:#}"));
        WRONG_USE
    })
}
