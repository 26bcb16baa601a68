//! "What if" questions about logs. The [`editor`] changes the state on screen, and [`answers`] says what follows from it.

pub(crate) mod answer_keys;
pub(crate) mod answers;
pub(crate) mod draw;
pub(crate) mod editor;
pub(crate) mod keys;
pub(crate) mod returning;
pub(crate) mod state;
