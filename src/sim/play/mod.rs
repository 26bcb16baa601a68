//! The play language: one vocabulary for everything that can be done to a cluster and asked about it.
//!
//! `parse` turns text into [`statement`]s and [`crate::cluster::settings::Setup`], [`mod@print`] turns them back, and
//! [`evaluate`] tells whether a [`condition`] holds in a view and the [`observations`] of what happened. What can be
//! said is in tables: [`verbs::GROUPS`], [`settings::SETTINGS`], [`condition::CONDITIONS`], [`field::FIELDS`].
//!
//! What statements do is said by a [`Script`], and done to a [`Run`]. Knows no file, no screen and no history. Read
//! [`statement`] next, and for questions and tasks [`lesson`].

pub mod completion;
pub mod condition;
pub mod evaluate;
pub mod field;
pub mod field_value;
pub mod lesson;
pub mod log_literal;
pub mod missed;
pub mod mistake;
mod named;
pub mod names;
pub mod observations;
mod parse;
mod presets;
pub mod print;
pub mod requests;
pub mod run;
pub mod runner;
pub mod script;
pub mod settings;
pub mod statement;
pub mod token;
pub mod unmet;
pub mod verbs;

pub use completion::{Completion, complete};
pub use condition::Condition;
pub use evaluate::holds;
pub use field_value::state_line;
pub use log_literal::LogLiteral;
pub use mistake::Mistake;
pub use names::{Name, NamesInUse};
pub use observations::Observations;
pub use parse::{parse_bytes, parse_line, parse_play};
pub use run::Run;
pub use runner::{BUDGET, NoObserver, Observer, Verdict, run_play};
pub use script::{Failure, Script};
pub use statement::{Half, Instruction, Place, Play, Question, Statement, Text};
pub use unmet::Unmet;
