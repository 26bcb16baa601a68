//! What-if questions about logs: the editor, and the answers.

pub(crate) mod answer_keys;
pub(crate) mod answers;
pub(crate) mod draw;
pub(crate) mod editor;
pub(crate) mod keys;
