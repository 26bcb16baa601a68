//! The given logs as values: their entries, their servers' state and their faults. Read [`given`] next.
//!
//! [`edit`] compares the user's changes with the original state, and [`start_rules`] says in which states servers may start.

pub(super) mod command;
mod edit;
pub(super) mod faults;
pub(super) mod given;
pub(super) mod names;
pub(crate) mod start_rules;
