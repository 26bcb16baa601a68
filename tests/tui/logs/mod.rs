//! The table of servers and their logs, and logs that the user enters.

mod captions;
mod commands;
mod deletions;
pub mod drawn;
mod editor_text;
mod entries;
mod folding;
mod guided_repair;
mod key_commands;
mod layout_rules;
mod long_logs;
mod moments;
mod own_logs;
mod own_logs_in_class;
mod reached_states;
mod readable_conflict;
mod repair;
mod repair_numbers;
mod server_table;
mod what_if;
pub mod what_if_roles;
mod with_store;
