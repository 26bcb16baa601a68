//! Questions about a picture of logs, as exams ask them: can these logs occur, which servers can win the next election,
//! which entries are safe, and how does a leader repair the others? Everything here is a pure function of the logs.
//!
//! [`Logs::parse`] reads the logs, an [`Analysis`] works in slices, and its [`Answers`] have a sentence for each
//! answer, and the plays that prove them.
//!
//! The model is the Raft of the paper, one term at a time. At most one server wins a term. It needs a majority of servers
//! whose logs are no more up-to-date than its own. It appends any number of entries, and may give each follower any prefix
//! of its log. Every run with fixed members and atomic writes can be reordered into such rounds, because a server never
//! returns to a lower term.
//!
//! Read [`tree`] next. [`future`] decides what can still happen, and [`occurrence`] what can have happened.
//! [`repair`] needs neither. [`start`] decides in which state real servers begin with the logs.

mod answers;
mod class_set;
mod classes;
mod future;
mod given;
mod names;
mod occurrence;
mod plays;
mod presets;
mod read;
mod repair;
mod search;
mod start;
mod tree;

pub(crate) use answers::joined;
pub use answers::{Analysis, Answers, Row, Subject, Verdict};
pub(crate) use given::Assignment;
pub use given::Logs;
pub(crate) use presets::preset_warning;
pub use read::LogsError;
pub use repair::{FollowerRepair, Repair};
pub(super) use tree::{LogEnd, LogTree};
