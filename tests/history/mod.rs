//! Runs as a whole: any moment again, a run saved and done again, and the shortest way to a condition.

mod moments;
mod saving;
mod search;
