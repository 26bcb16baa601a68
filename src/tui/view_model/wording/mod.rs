//! Turns values and events into the text that several panes show.

mod comparison;
pub(crate) mod entry_status;
pub(crate) mod entry_text;
mod feed_words;
pub(crate) mod keys;
pub(crate) mod latency;
mod next_attempt;
pub(crate) mod request_status;
pub(crate) mod rpc_lines;
pub(crate) mod shorten;
pub(crate) mod web_page;
pub(crate) mod words;
