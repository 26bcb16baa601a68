//! The single test binary: shared helpers are compiled once, and no core sits idle between binaries.
//!
//! Filter tests by module path: `cargo test tui::lessons`, `cargo test -- spec:: score::`.
// Some helpers serve only tests that need Linux.
#![cfg_attr(not(target_os = "linux"), allow(dead_code, unused_imports))]

// Helpers.
#[path = "corpus/mod.rs"]
mod bad_input;
mod choices;
mod effort;
#[path = "bench/figures.rs"]
#[allow(dead_code, reason = "benches need more of it")]
mod figures;
mod golden;
mod left_out;
mod lines;
mod play_files;
#[cfg(unix)]
mod pty;
mod shell;
#[path = "corpus/terminal.rs"]
mod vt;

// The tests.
mod behaviour;
mod broken;
mod browser;
mod bytes;
mod cli;
mod cluster;
mod exhaustive;
mod explain;
mod fuzz;
mod history;
mod hostile;
mod judge;
mod language;
mod layers;
mod lessons;
mod node;
mod old_names;
mod plays;
mod rules;
mod score;
#[cfg(unix)]
mod servers;
mod spec;
#[cfg(unix)]
mod terminal;
mod texts;
mod tui;
