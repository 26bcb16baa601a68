//! The servers' key-value stores.

pub mod band;
mod columns;
mod lookalikes;
mod pane;
pub mod positions;
mod summary;
