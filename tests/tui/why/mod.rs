//! The Why pane, and the answers to questions about a run.

mod answers;
mod counts;
mod false_sentences;
mod pane;
mod rows;
