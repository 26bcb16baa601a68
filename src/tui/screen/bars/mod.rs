//! The lines that are not panes: the footer, and the one that asks for a larger window.

pub(crate) mod footer;
pub(crate) mod status_line;
pub(crate) mod too_small;
