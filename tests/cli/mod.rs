//! Command-line tests without a terminal: help, invalid arguments, exit codes, pipes and output.
//!
//! Every test starts the binary. Tests with a terminal are in `tests/tui/terminal`.

mod bare_names;
mod completions;
mod encodings;
mod escapes;
mod explain;
mod figures;
mod find;
mod frames;
mod fuzz;
mod grade;
mod help;
mod imports;
mod lessons;
mod man;
pub mod manual;
mod own_plays;
mod pictures;
#[cfg(unix)]
mod pipes;
mod practice;
pub mod readme;
mod refusals;
mod run_output;
mod slide_contents;
mod slide_decks;
mod slides;
mod students;
mod textbook;
mod unusual_arguments;
mod user_files;
mod user_text;
mod wal;
mod widths;
#[cfg(windows)]
mod windows;
