//! Components that own their state, their editing and their drawing. They know nothing of the window.
//!
//! A widget is a struct with methods for its keys, and it draws itself into the area that it is given. It never touches the
//! run or the status line. Instead it returns a `Request`, which its caller carries out.
//!
//! - [`log_editor`] shows the cluster's state as text, which the user can edit.
//! - [`log_answers`] is the Answers pane. It says whether logs can occur, which servers can win an election, which entries
//!   are safe, and how a leader repairs the other logs.
//!
//! The feature in `src/tui/features/what_if` connects both to the window: it opens them, binds their keys, and carries out
//! their requests.

pub(crate) mod log_answers;
pub(crate) mod log_editor;
