//! Helpers that several groups of tests share. A helper for one file or folder stays beside its tests.

pub mod choices;
pub mod cli;
pub mod colors;
pub mod corpus;
pub mod cost;
pub mod effort;
pub mod environment;
pub mod golden;
pub mod lectures;
pub mod left_out;
pub mod lines;
pub mod look;
pub mod loops;
pub mod play_files;
pub mod practice;
#[cfg(unix)]
pub mod preload;
pub mod process;
#[cfg(unix)]
pub mod pty;
#[cfg(target_os = "linux")]
pub mod servers;
pub mod shell;
pub mod terminal_emulator;
pub mod wait;
pub mod window;
