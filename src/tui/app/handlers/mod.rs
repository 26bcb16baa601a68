//! Handlers that belong to no single feature, one file per topic. [`actions`] is the easiest to start with.

mod actions;
mod chaos;
pub(super) mod display;
mod explanations;
pub mod export;
mod lecture;
mod links;
mod message_report;
mod mouse;
mod navigation;
mod plans;
mod reload;
mod scenes;
mod search;
mod stepping;
mod time;
mod undo;
