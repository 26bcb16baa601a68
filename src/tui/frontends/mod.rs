//! Event loops and devices, which connect the window to a terminal or a web page.
//!
//! Begin with [`window`], which is one turn of the loop on any device. The loop itself is in `terminal::run`, or in the
//! web page around [`browser`]. [`trace`] is a second, simpler window, on a trace of somebody else's Raft.
//! [`printed_help`] searches the help from the command line.

pub mod browser;
mod pasted_keys;
pub mod printed_help;
// Real time, threads and files belong here.
#[allow(clippy::disallowed_types, clippy::disallowed_methods)]
#[cfg(not(target_family = "wasm"))]
pub mod terminal;
pub mod trace;
pub mod window;
