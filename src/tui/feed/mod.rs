//! Turns the session's events into the rows of the Now pane and the captions of milestones, and words them. Nothing
//! here draws, or knows the window's state.
//!
//! - Begin with [`rows`], which defines a row. [`merging`] has the rules by which events share one.
//! - [`grouping`] makes the rows of the Now pane, and [`filter`] and [`digest`] decide what it leaves out.
//! - [`round`] makes the rows of a [`caption`].
//! - [`step_words`] gives a row its sentence and its reason.
//! - The other files each read one kind of fact from the events.

pub(crate) mod caption;
mod digest;
pub(crate) mod filter;
pub(crate) mod grouping;
mod merging;
mod recurrence;
pub(crate) mod refusals;
mod rejections;
mod round;
pub mod rows;
pub mod step_words;
pub(crate) mod transition;
