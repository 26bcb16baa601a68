//! Converts runs to text and back. Nothing here touches a file.
//!
//! - A *session* has every branch, and is saved continuously for `--last`. [`journal`] writes it, `restore` reads it,
//!   `old_session` reads the old format, and `session_line` defines the lines.
//! - A *saved run* is the current path alone, as a play that checks its own result. [`saving`] writes it, and
//!   [`folding`] and [`repeating`] keep it short.

pub mod folding;
pub mod journal;
pub(super) mod old_session;
pub mod repeating;
pub(super) mod restore;
pub mod saving;
mod session_line;
mod shell;
