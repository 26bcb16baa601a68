//! Answers exam-style questions about a given set of logs: can they occur, which servers can win the next election,
//! which entries are safe, and how does a leader repair the others? Everything here is a pure function.
//!
//! [`Logs::parse`] reads the logs, and an [`Analysis`] computes the [`Answers`] incrementally. These provide a sentence
//! for each answer, and the plays (scripts for the simulator) that demonstrate it.
//!
//! The model is the Raft of the paper, one term at a time. At most one server wins a term. It needs a majority of servers
//! whose logs are no more up-to-date than its own. It appends any number of entries, and may give each follower any prefix
//! of its log. Every run with fixed members and atomic writes can be reordered into such rounds, because a server never
//! returns to a lower term.
//!
//! Read [`tree`] next. [`future`] decides what can still happen, and [`search`] what can have happened: to the logs alone
//! for [`occurrence`], and to the whole state for [`state_check`]. [`repair`] and [`live_repair`] describe a
//! leader's repair. [`start`] chooses the initial state of simulated servers that are given these logs, within the
//! [`start_rules`]. [`moment`] takes the logs from a running cluster, together with what that run knows, [`edit`] compares
//! the user's changes with them, and [`adjustment`] finds the values that follow from those changes.

mod adjustment;
mod analysis;
mod answers;
mod class_set;
mod classes;
mod command;
mod constraints;
mod edit;
mod elections;
mod faults;
mod future;
mod given;
mod live_repair;
mod moment;
mod names;
pub(crate) mod notation;
mod occurrence;
mod parse;
mod plays;
mod presets;
mod read;
mod repair;
mod row_changes;
mod safety;
mod search;
mod start;
pub(crate) mod start_rules;
mod state_check;
mod tree;

pub use analysis::Analysis;
pub(crate) use answers::joined;
pub use answers::{Answers, Row, Subject, Verdict};
pub(crate) use command::GivenCommand;
pub(crate) use faults::Outage;
pub(crate) use given::GivenEntry;
pub use given::Logs;
pub(super) use moment::is_from_former_leader;
pub(crate) use moment::{RunFacts, omissions};
pub use parse::LogsError;
pub(crate) use plays::{PRESET_SETTINGS, header};
pub(crate) use presets::{preset_warning, start_doubt};
pub use repair::{FollowerRepair, Repair};
pub(crate) use row_changes::RowChanges;
pub(crate) use tree::{LogEnd, LogTree, Round};
