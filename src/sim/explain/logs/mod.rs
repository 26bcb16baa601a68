//! Answers exam-style questions about a given set of logs: can they occur, which servers can win the next election,
//! which entries are safe, and how does a leader repair the others? Everything here is a pure function of the logs.
//!
//! [`Logs::parse`] reads the logs, and an [`Analysis`] computes the [`Answers`] incrementally. These provide a sentence
//! for each answer, and the plays (scripts for the simulator) that demonstrate it.
//!
//! The model is the Raft of the paper, one term at a time. At most one server wins a term. It needs a majority of servers
//! whose logs are no more up-to-date than its own. It appends any number of entries, and may give each follower any prefix
//! of its log. Every run with fixed members and atomic writes can be reordered into such rounds, because a server never
//! returns to a lower term.
//!
//! Read [`tree`] next. [`future`] decides what can still happen, and [`occurrence`] what can have happened. [`repair`]
//! needs neither. [`start`] chooses the initial state of simulated servers that are given these logs.
//! [`moment`] takes the logs from a running cluster, and [`edit`] applies the user's changes to them.

mod answers;
mod class_set;
mod classes;
mod command;
mod edit;
mod elections;
mod faults;
mod future;
mod given;
mod moment;
mod names;
pub(crate) mod notation;
mod occurrence;
mod parse;
mod plays;
mod presets;
mod read;
mod repair;
mod search;
mod start;
mod tree;

pub(crate) use answers::joined;
pub use answers::{Analysis, Answers, Row, Subject, Verdict};
pub(crate) use command::GivenCommand;
pub(crate) use given::GivenEntry;
pub use given::Logs;
pub(crate) use moment::{caveats, omissions};
pub use parse::LogsError;
pub(crate) use presets::preset_warning;
pub use repair::{FollowerRepair, Repair};
pub(super) use tree::{LogEnd, LogTree};
