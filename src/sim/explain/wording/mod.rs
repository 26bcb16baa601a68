//! Puts an event into words.

pub(crate) mod names;
pub(crate) mod processes;
pub(crate) mod refusals;
