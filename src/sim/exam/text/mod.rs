//! Reads logs from text, and writes them in the strict notation. Read [`parse`] next.

pub(crate) mod notation;
pub(super) mod parse;
mod read;
