//! The lines above and below the panes: the header and the footer.

pub(crate) mod advice;
pub(crate) mod candidates;
pub(crate) mod footer;
pub mod header;
pub(crate) mod status_line;
