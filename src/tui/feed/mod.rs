//! Turns the session's events into the rows of the Why pane: decides which are shown, and which share a row. Nothing
//! here draws.
//!
//! Begin with [`rows`]. [`filter`] and [`digest`] decide what is left out, and [`round`] makes the rows of a caption. The
//! other files each read one kind of fact from the events. A row's sentence is in
//! [`step_words`].

pub(crate) mod caption;
pub(crate) mod digest;
pub(crate) mod filter;
pub(crate) mod recurrence;
pub(crate) mod refusals;
pub(crate) mod rejections;
pub(crate) mod round;
pub mod rows;
pub mod step_words;
pub(crate) mod transition;
