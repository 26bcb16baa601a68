//! The command-line parser. Clap prints the doc comments of the commands as help.

use super::commands::drive_args::DriveArgs;
use super::commands::explain::ExplainArgs;
use super::commands::find::args::FindArgs;
use super::commands::fuzz::args::FuzzArgs;
use super::commands::grade::GradeArgs;
use super::commands::judge::JudgeArgs;
use super::commands::lessons::LessonsArgs;
use super::commands::plays::PlaysArgs;
use super::commands::run::args::RunArgs;
use super::commands::serve_args::{BackupArgs, DataArgs, MembersArgs, RestoreArgs, ServeArgs};
use super::commands::wal::WalArgs;
use super::commands::window::args::WindowArgs;
use super::help;
use super::wrap::HELP_COLUMNS;
use clap::error::ErrorKind;
use clap::{Command, CommandFactory, FromArgMatches, Parser, Subcommand};
use clap_complete::Shell;
use std::ffi::OsString;

/// See Raft think: real Raft code on a simulated cluster, in a terminal window
#[derive(Parser, Debug)]
#[command(name = "granary-tui", version, max_term_width = HELP_COLUMNS.into())]
#[command(args_conflicts_with_subcommands = true, disable_help_subcommand = true)]
#[command(override_usage = "granary-tui [OPTIONS] [FILE.play]  or  granary-tui COMMAND")]
pub struct Cli {
    /// The window's options, which apply if there is no command.
    #[command(flatten)]
    pub window: WindowArgs,
    #[command(subcommand)]
    pub command: Option<CliCommand>,
}

// Each command also needs a place in `COMMAND_GROUPS`, in help/front.rs.
#[derive(Subcommand, Debug)]
pub enum CliCommand {
    /// Answer a question, or print a page of the manual: try `learn`
    Help {
        /// A page such as `learn`, a command such as `run`, or a question in your own words
        #[arg(allow_hyphen_values = true)]
        topic: Vec<String>,
    },
    /// Open a lesson, as in `lesson 1`, or list them all
    ///
    /// The window's options may follow. In the window, the key L shows your progress.
    Lesson {
        /// The lesson's number, or words from its title
        #[arg(value_name = "LESSON")]
        name: Vec<String>,
    },
    /// Open a challenge, as in `challenge 1`, or list them all
    ///
    /// The window's options may follow.
    Challenge {
        /// The challenge's number, or words from its title
        #[arg(value_name = "NUMBER")]
        name: Vec<String>,
    },
    /// Open a generated exam problem, as in `practice 41`
    ///
    /// A problem asks six questions about one set of logs. Within a release, a number always gives the same problem.
    /// The window's options may follow.
    ///
    /// `practice 41` works wherever a play's name does. `granary-tui practice 41 --hand-out` prints a worksheet,
    /// `granary-tui practice 41 --guide` prints its key, and `granary-tui plays practice 41` prints the play.
    /// `granary-tui help teach` shows how to make a different sheet for each student.
    Practice {
        /// The problem's number [default: a random one]
        number: Option<String>,
    },
    /// List the built-in plays (scenarios), or print one
    Plays(PlaysArgs),
    /// Say whether logs can occur, who can win, and what is safe
    ///
    /// The exit code is 0 for any answer, 1 if --how or --lose has no play, and 2 if the logs cannot be read.
    /// `granary-tui --logs LOGS` opens them in the window.
    Explain(ExplainArgs),
    /// Run plays without a window
    Run(RunArgs),
    /// Find the first broken rule in a trace of your own Raft
    ///
    /// A trace has one JSON object per line for each message that leaves or arrives, and may be mixed into any log.
    /// `granary-tui help your-raft` shows how to write one. The exit code is 1 if a rule is proved broken, 2 if a trace
    /// cannot be judged, and 0 otherwise.
    Judge(JudgeArgs),
    /// Run a server process of a cluster, for Redis clients
    ///
    /// A new cluster starts once all its founders run. Only local clients can connect, and they must send the password
    /// in the file `password`. Anyone who has the file `cluster` can speak for any server. On Windows, it needs WSL.
    Serve(ServeArgs),
    /// List the lessons and challenges, or print a worksheet or a guide
    Lessons(LessonsArgs),
    /// Judge what students hand in for an exercise
    Grade(GradeArgs),
    /// Find the shortest path to a condition, as a play
    Find(FindArgs),
    /// Search random runs for violated invariants
    Fuzz(FuzzArgs),
    /// Run your Maelstrom nodes under faults, and judge them
    ///
    /// Each node gets Maelstrom's `init`, and then the writes of its workload lin-kv. Messages are delayed and links are
    /// cut. The run ends at the first broken rule. The exit code is that of `judge`, or 2 if a node ends by itself.
    Drive(DriveArgs),
    /// List or change the members of a running cluster
    ///
    /// Without a command, it lists every member with its role, its address, and how many entries it lags behind the leader.
    /// You must be able to read the file `cluster`.
    Members(MembersArgs),
    /// Write a cluster's store to a file
    ///
    /// The file has every write that was acknowledged before the command began, and no secret. It appears whole or not at
    /// all. Clients are served meanwhile.
    Backup(BackupArgs),
    /// Create a new cluster from a backup
    ///
    /// It has a new secret, so the old servers cannot join it. Each machine needs the file `cluster` and its server's folder.
    Restore(RestoreArgs),
    /// Record a new run: delete a cluster's records, but not its store
    ///
    /// It refuses if a server's log or snapshot is damaged, because the records may then be the last copy.
    NewRun(DataArgs),
    /// Show what a write-ahead log file holds, and verify it
    ///
    /// It reads the file as a restarting server does, and prints every frame with its offset, and the state that a restart
    /// would recover. A torn tail, which is an incomplete write at the end of the file, does not count as damage.
    ///
    /// To try it, write a simulated server's log with `granary-tui run --wal s1 s1.wal figure-7`, and read it with
    /// `granary-tui wal s1.wal`.
    Wal(WalArgs),
    /// Print the completions for a shell
    Completions {
        /// The shell
        shell: Shell,
    },
    /// Print the man page
    Man,
}

/// The definition of the command line with all its help texts.
pub fn command() -> Command {
    help::with_full_help(Cli::command())
}

pub(super) fn try_parse(args: &[OsString]) -> Result<Cli, clap::Error> {
    // Building the full help takes longer than most commands take to run, so do it only on demand.
    let matches = match Cli::command().try_get_matches_from(args) {
        Err(error) if is_help(&error) => {
            help::with_grouped_help(command()).try_get_matches_from(args)?
        }
        result => result?,
    };
    Cli::from_arg_matches(&matches)
}

fn is_help(error: &clap::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::DisplayHelp | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand
    )
}
