//! Converts a run to what a user keeps or passes on. Nothing here touches a file.
//!
//! A *saved run* is the current path alone, as a play that checks its own result: see [`saving`]. A *session* has every
//! branch, and is saved continuously for `--last`: see [`super::journal`].

pub mod hand_in;
#[cfg(feature = "tui")]
pub(crate) mod page_link;
#[cfg(feature = "tui")]
mod problem_result;
pub mod saving;
mod shell;
