//! Turns values and events into the text that several panes show.

pub(crate) mod rpc_lines;
pub(crate) mod shorten;
pub mod step_words;
pub(crate) mod words;
