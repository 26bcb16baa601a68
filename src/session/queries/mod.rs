//! Questions about a session. Each view borrows the parts that it needs, and can change nothing.

pub(super) mod attempt;
pub(crate) mod milestones;
pub(super) mod narrator;
pub(crate) mod next_message;
pub(super) mod outlook;
pub(super) mod pages;
pub(super) mod quiz;
pub(super) mod request_start;
pub(crate) mod scenes;
pub(super) mod steps_ahead;
mod term_rise;
mod trials;
pub mod why;
