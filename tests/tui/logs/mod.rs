//! The rows of the servers with their logs, and logs that the user enters.

mod captions;
mod commands;
mod deletions;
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

use crate::support::window::TestWindow;
use granary::ids::Index;
use granary::tui::state::Pane;
use granary::tui::toolkit::picture::placed::{Mark, PlacedEntry};

/// The piece of a server's log on the screen that has this index.
#[track_caller]
fn entry_at(window: &mut TestWindow, server: u64, index: u64) -> PlacedEntry {
    let mut entries = window.entries_of(server).into_iter();
    let found = entries.find(|entry| entry.indexes.contains(&Index(index)));
    found.unwrap_or_else(|| panic!("no #{index} of s{server} on:\n{}", window.shown()))
}

/// The first and the last index of an entry, a fold or a snapshot.
fn bounds(entry: &PlacedEntry) -> (u64, u64) {
    (entry.indexes.start().0, entry.indexes.end().0)
}

/// The commands that a server's row shows, from left to right.
#[track_caller]
fn commands_of(window: &mut TestWindow, server: u64) -> Vec<String> {
    let has_command = |it: &PlacedEntry| bounds(it).0 == bounds(it).1 && !it.text.is_empty();
    window.entries_of(server).into_iter().filter(has_command).map(|entry| entry.text).collect()
}

#[track_caller]
fn assert_shows_command(window: &mut TestWindow, server: u64, command: &str) {
    let is_shown = commands_of(window, server).iter().any(|it| it == command);
    assert!(is_shown, "no {command} in s{server}'s log on:\n{}", window.shown());
}

/// The indexes that have this mark in a server's row.
#[track_caller]
fn marked(window: &mut TestWindow, server: u64, mark: Mark) -> Vec<u64> {
    let entries = window.entries_of(server).into_iter().filter(|entry| entry.mark == Some(mark));
    let indexes = |entry: PlacedEntry| match (mark, bounds(&entry)) {
        (Mark::Committed, (_, last)) => last..=last,
        (_, (first, last)) => first..=last,
    };
    entries.flat_map(indexes).collect()
}

/// The lines of the Store pane, one after the other.
fn store_text(window: &mut TestWindow) -> String {
    let (area, frame) = (window.layout().inner(Pane::Store), window.frame());
    area.positions().map(|position| frame[position].symbol()).collect()
}
