//! History of a run: time travel, saving and restoring, and the search for a shortest path to a condition.

mod binary_values;
mod branches;
mod escapes;
mod old_sessions;
mod repeats;
mod saving;
mod search;
mod time_travel;
