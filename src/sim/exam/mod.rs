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
//! [`model`] holds the logs, [`text`] reads and writes them, [`solver`] decides what is possible, and [`answers`] puts the
//! results into words and plays. Each uses only those before it, except that `model` and `text` use each other. What also holds for a running cluster
//! is in `explain`: the [tree of logs](crate::sim::explain::facts::log_tree), and its
//! [future](crate::sim::explain::facts::future).

mod answers;
mod model;
mod solver;
mod text;

pub use answers::analysis::Analysis;
pub(crate) use answers::moment::{RunFacts, omissions};
pub(crate) use answers::plays::{PRESET_SETTINGS, header};
pub(crate) use answers::presets::{preset_warning, start_doubt};
pub use answers::repair::{FollowerRepair, Repair};
pub(crate) use answers::row_changes::RowChanges;
pub use answers::{AnswerRow, Answers, Subject, Verdict};
pub(crate) use model::command::GivenCommand;
pub(crate) use model::faults::Outage;
pub(crate) use model::given::GivenEntry;
pub use model::given::Logs;
pub(crate) use model::start_rules;
pub(crate) use text::notation;
pub use text::parse::LogsError;
