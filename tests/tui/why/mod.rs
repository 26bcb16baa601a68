//! The Now pane, and the answers to questions about a run.

mod answers;
mod clocks;
mod committed_deletions;
mod counts;
mod emphasis;
mod false_sentences;
mod lookalikes;
mod order;
mod pane;
mod predictions;
mod repetitions;
mod rows;
