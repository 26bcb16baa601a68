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

// The tests of each part of `src`.
mod cli;
mod judge;
mod raft;
// These tests use `/proc`, namespaces and other parts of Linux.
#[cfg(target_os = "linux")]
mod serve;
mod session;
mod sim;
mod tui;

// The tests that concern all parts.
mod malformed;
mod structure;
