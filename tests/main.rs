//! The single test binary: shared helpers are compiled once, and no core sits idle between binaries.
//!
//! Filter tests by module path: `cargo test tui::lessons`, `cargo test -- spec:: mutations::`.
// Some helpers serve only tests that need Linux.
#![cfg_attr(not(target_os = "linux"), allow(dead_code, unused_imports))]

// Helpers.
#[allow(dead_code, reason = "benches need more of it")]
mod bench {
    pub mod figures;
}
mod support;

// The tests.
mod behaviour;
mod browser;
mod bytes;
mod cli;
mod cluster;
mod exhaustive;
mod explain;
mod fuzz;
mod hangs;
mod history;
mod invalid_input;
mod isolation;
mod judge;
mod language;
mod layers;
mod lessons;
mod manual_pictures;
mod mutations;
mod node;
mod old_names;
mod plays;
mod practice;
mod rules;
mod rules_switched_off;
#[cfg(unix)]
mod servers;
mod spec;
#[cfg(unix)]
mod terminal;
mod texts;
mod tui;
mod window_state_writers;
mod window_structure;
