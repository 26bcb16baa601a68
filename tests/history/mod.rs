//! History of a run: time travel, saving and restoring, and the search for a shortest path to a condition.

mod moments;
mod saving;
mod search;
