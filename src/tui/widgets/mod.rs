//! Components that own their state, their editing and their drawing. They know nothing of the window.

pub(crate) mod log_answers;
pub(crate) mod log_editor;
