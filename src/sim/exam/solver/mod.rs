//! Decides whether given logs can occur.
//!
//! [`search`] finds a run that leads to them: to the logs alone for [`occurrence`], and to the whole state for
//! [`state_check`]. What can happen afterwards needs no search, and is in [`crate::sim::explain::facts::future`].

mod class_set;
mod classes;
pub(super) mod constraints;
pub(super) mod occurrence;
pub(super) mod search;
pub(super) mod state_check;
