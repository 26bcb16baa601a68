//! The machine-readable formats of events: [`lines`] writes them, with the values that [`fields`] lists.

pub mod fields;
pub mod lines;
