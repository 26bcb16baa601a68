//! Handlers that belong to no single feature, one file per topic. [`actions`] is the easiest to start with.

pub(crate) mod actions;
mod chaos;
pub(crate) mod diagrams;
mod display;
mod explanations;
pub(crate) mod export;
pub(crate) mod lecture;
mod message_report;
mod mouse;
mod navigation;
mod plans;
mod reload;
mod search;
mod stepping;
pub(crate) mod time;
pub(crate) mod window_commands;
