//! The servers' key-value stores.

mod columns;
mod pane;
mod positions;
