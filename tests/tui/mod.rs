//! Tests of the window, grouped by subject. Only those in `terminal` use a terminal. The driver of the others is
//! [`crate::support::window`].

mod alarms;
mod basic_raft;
mod browser;
mod candidates;
mod capabilities;
mod chaos;
mod contrast;
mod details;
mod elections;
mod extreme_input;
mod help;
mod keys;
mod latency;
mod layers;
mod layout;
mod lessons;
pub mod logs;
mod members;
mod menu;
mod milestones;
mod network;
mod notices;
mod now;
mod pane_table;
mod pipelining;
mod plays;
mod presenter;
mod prompt;
mod readme;
mod reads;
mod reopening;
mod role_play;
mod rpc;
mod rulebook;
mod saving;
mod server_processes;
mod store;
mod subject;
mod switches;
#[cfg(unix)]
pub mod terminal;
mod textbook;
mod time;
mod welcome;
mod why;
