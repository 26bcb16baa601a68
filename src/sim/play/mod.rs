//! Implements the play language, which describes actions on a cluster and conditions on its state. To run a scenario in
//! a test, call [`parse_play`] and then [`run_play`].
//!
//! `parse` turns text into [`Statement`]s and a [`crate::sim::cluster::settings::Setup`], and `print` turns them back.
//! `evaluate` checks a [`Condition`] against a view and the [`Observations`] of the run so far. The keywords are in
//! tables: `verbs::GROUPS`, `settings::SETTINGS`, `condition::CONDITIONS`, `field::FIELDS`.
//!
//! A [`Script`] interprets statements, and a [`Run`] executes the resulting instructions. Nothing here depends on files,
//! screens or history. Read `statement` next, and `lesson` for questions and tasks.

#[doc(hidden)]
pub mod completion;
#[doc(hidden)]
pub mod condition;
mod earlier_requests;
#[doc(hidden)]
pub mod evaluate;
#[doc(hidden)]
pub mod field;
#[doc(hidden)]
pub mod field_value;
#[doc(hidden)]
pub mod lesson;
#[doc(hidden)]
pub mod log_literal;
#[doc(hidden)]
pub mod missed;
mod named;
#[doc(hidden)]
pub mod names;
#[doc(hidden)]
pub mod observations;
mod parse;
#[doc(hidden)]
pub mod parse_error;
#[doc(hidden)]
pub mod pointing;
mod presets;
#[doc(hidden)]
pub mod print;
#[doc(hidden)]
pub mod requests;
#[doc(hidden)]
pub mod run;
#[doc(hidden)]
pub mod runner;
#[doc(hidden)]
pub mod script;
#[doc(hidden)]
pub mod settings;
pub(crate) mod stale_reads;
#[doc(hidden)]
pub mod statement;
#[doc(hidden)]
pub mod token;
#[doc(hidden)]
pub mod typed_server;
#[doc(hidden)]
pub mod unmet;
#[doc(hidden)]
pub mod verbs;

pub use completion::{Completion, complete};
pub use condition::{
    Bindings, Bound, Comparison, Condition, ExpectedOutcome, FieldTest, MESSAGE_FIELDS,
    MessageField, MessageFieldRow, Operator, Same, Value,
};
pub use evaluate::holds;
pub use field::{Field, FieldType};
pub use field_value::FieldValue;
pub use field_value::state_line;
pub use log_literal::{EntryKind, EntryRun, LogLiteral};
pub use names::{Name, NamesInUse};
pub use observations::Observations;
pub(crate) use parse::{
    TextSource, number_mistake, parse_line_from, parse_session_line, parse_session_play,
};
pub use parse::{parse_bytes, parse_line, parse_play};
#[doc(hidden)]
pub use parse::{parse_play_with_defaults, syntax_errors, with_lf_line_ends};
pub use parse_error::{ParseError, ParseErrorKind};
pub use run::Run;
pub use runner::{BUDGET, NoObserver, Observer, Verdict, run_play, run_play_quoting};
pub use script::{Failure, Script, ScriptStep};
pub use statement::{
    Allowed, Choice, Half, Instruction, Play, Question, STATEMENTS_MAX, SourcePosition, Statement,
    Text,
};
pub use unmet::{Counted, Unmet};
