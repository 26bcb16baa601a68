//! Options of `run`. Clap prints the doc comments of the fields as help.

use crate::cli::args::RulesOff;
use crate::session::BUDGET;
use clap::{Args, value_parser};
use std::ffi::OsString;

#[derive(Args, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "each is an independent command-line flag")]
pub struct RunArgs {
    /// Files, names of built-in plays, or - for standard input
    #[arg(value_name = "FILE.play", required_unless_present = "statements")]
    pub files: Vec<OsString>,
    /// Run these statements instead of a file
    #[arg(long = "do", value_name = "STATEMENTS", conflicts_with = "files")]
    pub statements: Option<String>,
    /// Number of servers for --do
    #[arg(short, long, value_name = "N", hide_short_help = true, conflicts_with = "files", value_parser = clap::value_parser!(u64).range(1..=crate::raft::ids::NODES_MAX))]
    pub nodes: Option<u64>,
    /// Do only what Figure 2 of the Raft paper says
    ///
    /// The settings in a play's own header take priority.
    #[arg(long, hide_short_help = true)]
    pub textbook: bool,
    /// Print only verdicts and violated invariants
    ///
    /// No notes, no remarks, and with --json no events. As text, a violated invariant is reported where the play fails.
    #[arg(long, short, conflicts_with = "trace")]
    pub quiet: bool,
    /// Print every event as a line
    ///
    /// In this order: tick, server, which process of that server it is (1 until it restarts), event, reason, and all
    /// else as NAME=VALUE. A - stands where there is none.
    #[arg(long)]
    pub trace: bool,
    /// Print the messages as a trace for `judge`
    ///
    /// It is an example of the format, to compare your own trace with. It ends where a play first goes back.
    #[arg(long, conflicts_with_all = ["trace", "json"])]
    pub messages: bool,
    /// Print the final state, one line per server
    ///
    /// If the play ends within a tick, as it can after `step`, that tick is finished first. So the state can be later than
    /// the one that a last `expect` or the window sees.
    #[arg(long)]
    pub state: bool,
    /// Print every client request and its answer
    ///
    /// A table with a heading: the request, the server that was asked, the ticks of question and answer, the index of
    /// its entry, the answer, and last what was asked. A - stands where there is none.
    #[arg(long)]
    pub requests: bool,
    /// Print the output and all events as JSON lines
    ///
    /// `granary-tui help json` lists their fields.
    #[arg(long)]
    pub json: bool,
    /// Keep all rules on, even if the play has `break`
    ///
    /// `expect violation X` then means that X holds, and the lines `whole: ...` run instead of `broken: ...`. Without
    /// this option, the play of a rule shows what the rule prevents.
    #[arg(long, conflicts_with = "broken")]
    pub mended: bool,
    #[command(flatten)]
    pub rules: RulesOff,
    /// Judge only what the play expects
    ///
    /// Violated invariants pass. So with --break a play fails only if one of its own lines notices
    /// that the rule is missing.
    #[arg(long)]
    pub no_invariants: bool,
    /// Fail a play that expects nothing
    ///
    /// Such as the empty file that is left where the command that should write it failed.
    #[arg(long)]
    pub strict: bool,
    /// Stop after this many server ticks and deliveries
    #[arg(long, value_name = "N", default_value_t = BUDGET, value_parser = value_parser!(u64).range(1..))]
    pub budget: u64,
    /// Write a server's final disk to a new file
    ///
    /// The bytes of its write-ahead log as they are at the end, what is not synced yet included: see `granary-tui wal`.
    /// For one play; the option may be given for several servers. A file that exists is never overwritten: nothing is run
    /// then.
    #[arg(long, value_names = ["NODE", "IMAGE"], num_args = 2)]
    pub wal: Vec<OsString>,
}
