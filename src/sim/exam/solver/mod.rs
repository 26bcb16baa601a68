//! Decides what is possible for given logs.
//!
//! [`future`] decides what can still happen, and [`search`] what can have happened: to the logs alone for [`occurrence`],
//! and to the whole state for [`state_check`].

mod class_set;
mod classes;
pub(super) mod constraints;
pub(super) mod future;
pub(super) mod occurrence;
pub(super) mod search;
pub(super) mod state_check;
