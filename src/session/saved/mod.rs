//! Runs as text. Nothing here touches a file.
//!
//! - A *session* has every branch, and is written while the person works: [`journal`] writes it for `--last`, `restore`
//!   reads it, `old_session` reads those from before `back step N`, and `session_line` is the format.
//! - A *saved run* is the present path alone, as a play that checks its own result: [`saving`] writes it, and
//!   [`folding`] and [`repeating`] keep it short.

pub mod folding;
pub mod journal;
pub(super) mod old_session;
pub mod repeating;
pub(super) mod restore;
pub mod saving;
mod session_line;
mod shell;
