//! Handlers for the keys of the panes and for the prompt, one file per topic. [`actions`] is the easiest to start with.

pub(super) mod actions;
mod chaos;
pub(super) mod delivery;
pub(super) mod diagrams;
mod escape;
mod explanations;
pub(crate) mod export;
mod hand_in;
pub(super) mod lecture;
mod lesson;
mod message_report;
mod navigation;
mod plays;
mod prompt_line;
mod reload;
pub(super) mod role_play;
mod search;
mod stepping;
pub(super) mod time;
pub(super) mod window_commands;
