//! The command line: its words, their bounds and their help, from one definition.
//!
//! Completions and the manual are made from it too. Knows nothing of what is done then: the [`Words`] come out, and
//! where they are wrong, an exit code. A wrong word is shown harmless.

use super::lessons::PLAN;
use super::option_values::{bytes, memory, one_of, seeds, server, size, up_to};
use super::output::{self, Output};
use super::pages::HELP_COLUMNS;
use super::topics::TOPICS;
use super::{FINE, WRONG_USE, fuzz_help, keys, schema};
use clap::{
    Arg, ArgAction, Args, Command, CommandFactory, FromArgMatches, Parser, Subcommand, ValueHint,
    value_parser,
};
use clap_complete::Shell;
use granary::follow::cluster_file::TICK_MS;
use granary::fuzz::options::{FUZZED_NODES_MAX, FUZZED_TICKS_MAX};
use granary::fuzz::{Options, PROFILES, Profile};
use granary::ids::NODES_MAX;
use granary::node::{RULES, RuleName, Rules};
use granary::simulation::BUDGET;
use granary::simulation::finding::{STATES, STATES_MAX};
use granary::storage::{DISK_FLAWS, DiskFlaw};
use granary::text::visible_bytes;
use granary::tui::pace::{SPEED_DEFAULT, SPEEDS};
use granary::tui::terminal_info::ColorChoice;
use granary::tui::theme::Palette;
use std::ffi::OsString;
use std::iter;
use std::num::NonZero;
use std::ops::Range;
use std::path::PathBuf;
use std::thread;

/// The memory that a run or a search may take: [`granary::history::memory::MEMORY`].
const MEMORY_WORD: &str = "1G";

/// The most threads of a search.
const JOBS_MAX: u64 = 256;

/// Command lines that work, with what they do.
pub const EXAMPLES: &[(&str, &str)] = &[
    ("granary-tui", "five servers, paused at tick 0"),
    ("granary-tui --nodes 3 --seed 7", "three servers, and a different seed"),
    ("granary-tui figure-7", "a play that comes with the program"),
    ("granary-tui my.play", "a play of your own"),
    ("granary-tui --do 'cluster 3; elect s1'", "a play on the line"),
    ("granary-tui --print figure-7 --at end", "the last frame of a play as text"),
    ("granary-tui run --state figure-7", "a play without a window"),
    ("granary-tui run --quiet --json my.play", "its verdict, for a program"),
    ("granary-tui run --wal s1 s1.wal my.play", "the disk of s1, to a file"),
    ("granary-tui wal s1.wal", "what such a file holds"),
    ("granary-tui find 'leaders >= 2'", "the shortest path to two leaders"),
    ("granary-tui fuzz --seeds 0..10", "ten random runs, judged step by step"),
    ("granary-tui help language", "all that a play can say"),
];

/// See Raft think: a live cluster of real Raft servers in a terminal window
#[derive(Parser, Debug)]
#[command(name = "granary-tui", version, max_term_width = HELP_COLUMNS)]
#[command(args_conflicts_with_subcommands = true, disable_help_subcommand = true)]
#[command(override_usage = "granary-tui [OPTIONS] [FILE.play]  or  granary-tui COMMAND")]
pub struct Words {
    /// What a window is to show, where there is no command.
    #[command(flatten)]
    pub window: WindowArgs,
    #[command(subcommand)]
    pub verb: Option<Verb>,
}

/// A command and its options.
#[derive(Subcommand, Debug)]
pub enum Verb {
    /// Run plays without a window
    Run(RunArgs),
    /// Show what a write-ahead log file holds, and verify it
    Wal(WalArgs),
    /// Find the shortest path to a condition, as a play
    Find(FindArgs),
    /// Search random runs for violated invariants
    Fuzz(FuzzArgs),
    /// Run a server process of a cluster, for Redis clients
    Serve(ServeArgs),
    /// List or change the members of a running cluster
    Members(MembersArgs),
    /// Delete a cluster's records, and record a new run
    NewRun(DataArgs),
    /// Find the first broken rule in a trace of your own Raft
    Judge(super::commands::judge::JudgeArgs),
    /// Run your Maelstrom nodes under faults, and judge them
    Drive(super::commands::drive::DriveArgs),
    /// List the lessons and challenges
    Lessons {
        /// Print the guide for lecturers: a lecture of 45 minutes, and every question with its answer
        ///
        /// With the name of a lesson or challenge, such as figure-8, or with `all`: each of its texts, what to say to
        /// a wrong answer, and why the right one is right.
        #[arg(long, value_name = "LESSON", num_args = 0..=1, default_missing_value = PLAN)]
        guide: Option<String>,
        /// Print the questions of a lesson, or of `all`, as a sheet for students
        #[arg(long, value_name = "LESSON", conflicts_with = "guide")]
        hand_out: Option<String>,
    },
    /// Judge what students hand in for an exercise
    Grade(GradeArgs),
    /// List the plays that come with the program, or print one
    Plays {
        /// Print this play
        name: Option<OsString>,
        /// Print an exercise without its solution, to hand it out
        #[arg(long, value_name = "EXERCISE.play", conflicts_with = "name", value_hint = ValueHint::FilePath)]
        hand_out: Option<OsString>,
    },
    /// Print the completions for a shell
    Completions {
        /// The shell
        shell: Shell,
    },
    /// Print the manual page, for `man -l`
    Man,
    /// Print a page of the manual, or the help on a command
    Help {
        /// A page such as `learn`, or a command such as `run`
        topic: Option<String>,
    },
}

/// A server as a process of its own.
///
/// It accepts clients from this machine only, and every user of it can be one. The record holds all keys and
/// values. Anyone who has the file `cluster` can speak for any server.
#[derive(Args, Debug)]
pub struct ServeArgs {
    /// Number of the server, from 1
    #[arg(value_name = "N", value_parser = value_parser!(u64).range(1..=NODES_MAX))]
    pub server: u64,
    #[command(flatten)]
    pub folder: DataArgs,
    /// HOST:PORT of every founder, in their order [default: three on this machine, from port 7001]
    #[arg(long, value_name = "A,B,C", value_delimiter = ',')]
    pub at: Vec<String>,
    /// Length of a tick in milliseconds; an election begins after 10 to 19 [default: 100]
    #[arg(long, value_name = "MS", value_parser = value_parser!(u64).range(*TICK_MS.start()..=*TICK_MS.end()))]
    pub tick: Option<u64>,
    /// Seed of the random waiting times [default: 1]
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// Accept a folder that was moved to a new disk after a crash, or new addresses in the file `cluster`
    ///
    /// Use it once, and only if the original folder has not run since it was copied. With a backup, writes can be lost.
    #[arg(long)]
    pub moved: bool,
    /// At a new server's first start, ask this member if no founder is left
    #[arg(long, value_name = "HOST:PORT")]
    pub join: Option<String>,
    /// Refuse writes that make the store larger than this [default: 1G]
    #[arg(long, value_name = "SIZE", value_parser = bytes)]
    pub max_store: Option<u64>,
    /// Take a snapshot when the log is this long, or as long as the store [default: 32M]
    #[arg(long, value_name = "SIZE", value_parser = bytes)]
    pub max_log: Option<u64>,
    /// End the record at this length [default: 1G]
    #[arg(long, value_name = "SIZE", value_parser = bytes)]
    pub max_record: Option<u64>,
}

#[derive(Args, Debug)]
pub struct DataArgs {
    /// Folder of the cluster
    #[arg(long, value_name = "DIR", default_value = "granary", global = true, value_hint = ValueHint::DirPath)]
    pub data: PathBuf,
}

/// Without a command, lists every member with its role, its address, and how many entries it lags behind the leader.
///
/// Only somebody who can read the file `cluster` can do any of this.
#[derive(Args, Debug)]
#[command(disable_help_subcommand = true)]
pub struct MembersArgs {
    #[command(flatten)]
    pub folder: DataArgs,
    #[command(subcommand)]
    pub verb: Option<MembersVerb>,
}

#[derive(Subcommand, Debug)]
pub enum MembersVerb {
    /// Add a server as a learner; it gets its vote once it runs and has caught up
    Add {
        /// Number of the server: the next one that was never used
        #[arg(value_name = "N", value_parser = server)]
        server: u64,
        /// Where it will listen
        #[arg(value_name = "HOST:PORT")]
        address: String,
    },
    /// Remove a server for good
    Remove {
        /// Number of the server
        #[arg(value_name = "N", value_parser = server)]
        server: u64,
    },
    /// Hand leadership to a server
    Lead {
        /// Number of the server
        #[arg(value_name = "N", value_parser = server)]
        server: u64,
    },
}

/// Where a window or a search begins.
#[derive(Args, Debug, Default, Clone)]
pub struct Start {
    /// Begin with this play: a file, or the name of a built-in play
    ///
    /// A window also opens the trace of your own Raft: see `granary-tui help your-raft`.
    #[arg(value_name = "FILE.play", hide_short_help = true)]
    pub file: Option<OsString>,
    /// Begin with these statements
    #[arg(long = "do", value_name = "STATEMENTS", conflicts_with = "file")]
    pub statements: Option<String>,
    /// Go to this moment: start, end, "tick N", "line N" or a mark
    ///
    /// A mark is the name that a statement `mark NAME` of the play gives. "line N" is the moment before that line runs.
    /// Without this option a window opens a file at its start, and a search begins at its end. The statements of --do
    /// run at once, so the line that quitting prints brings back the moment that you left.
    #[arg(long, value_name = "MOMENT", hide_short_help = true)]
    pub at: Option<String>,
    /// Number of servers, without a play [default: 5]
    #[arg(long, value_name = "N", hide_short_help = true, value_parser = value_parser!(u64).range(1..=NODES_MAX), conflicts_with_all = ["file", "statements"])]
    pub nodes: Option<u64>,
    /// Seed for everything random [default: 1]
    #[arg(long, value_name = "N", hide_short_help = true, conflicts_with_all = ["file", "statements"])]
    pub seed: Option<u64>,
}

/// Which rules of Raft are switched off.
#[derive(Args, Debug, Default, Clone)]
pub struct RulesOff {
    /// Switch off this rule at the start (can be repeated)
    ///
    /// This shows which rules a play depends on. `granary-tui help language` lists the rules.
    #[arg(long = "break", value_name = "RULE", hide_possible_values = true,
        value_parser = one_of(RULES.iter().map(|rule| (rule.word, rule.name))))]
    pub broken: Vec<RuleName>,
}

/// What a window is asked to show, and how.
#[derive(Args, Debug)]
#[allow(
    clippy::struct_excessive_bools,
    reason = "each is a switch of the command line, and stands for itself"
)]
pub struct WindowArgs {
    #[command(flatten)]
    pub start: Start,
    /// Pick up where you left off
    ///
    /// This works after quitting, a closed terminal or a crash. `--last=2` is the run before, and so on:
    /// the newest 20 are kept, in ~/.local/state/granary.
    #[arg(long, value_name = "N", num_args = 0..=1, require_equals = true, default_missing_value = "1",
        value_parser = value_parser!(u16).range(1..), conflicts_with_all = ["file", "statements", "at", "nodes", "seed"])]
    pub last: Option<u16>,
    /// Begin a lecture at the chapter of this minute
    #[arg(
        long,
        value_name = "MINUTE",
        requires = "file",
        conflicts_with = "at",
        hide_short_help = true
    )]
    pub from: Option<u64>,
    /// Print the questions of a lecture as a sheet for students, and open no window
    #[arg(long, requires = "file", conflicts_with = "frame", hide_short_help = true)]
    pub hand_out: bool,
    /// Print the window's content at this moment, and open no window
    ///
    /// It is text, one line per row, for any output; no terminal is needed. It has colours where --color says always, or
    /// where the output is a terminal. Where a play fails on the way, it is the frame of the failure, and the exit code
    /// is 1.
    #[arg(long, group = "frame", hide_short_help = true)]
    pub print: bool,
    /// Write this moment, or a whole play, as an SVG picture
    ///
    /// A play that is opened without --at becomes one moving picture, from its start to its end.
    #[arg(long, value_name = "FILE", group = "frame", hide_short_help = true, value_hint = ValueHint::FilePath)]
    pub svg: Option<PathBuf>,
    /// Write the same as a terminal recording, for asciinema
    #[arg(long, value_name = "FILE", group = "frame", hide_short_help = true, value_hint = ValueHint::FilePath)]
    pub cast: Option<PathBuf>,
    /// Size of the printed frame, in columns and lines
    #[arg(long, value_name = "WxH", default_value = "120x40", value_parser = size, requires = "frame", hide_short_help = true)]
    pub size: (u16, u16),
    /// Run the clock at this speed
    #[arg(long, value_name = "LABEL", default_value = SPEEDS[SPEED_DEFAULT].label, hide_short_help = true,
        value_parser = one_of(SPEEDS.iter().map(|speed| (speed.label, speed.label))))]
    pub speed: &'static str,
    /// Limit the memory of the run, such as 512M or 4G
    ///
    /// Near the limit, going back takes longer; when it is full, the run pauses and says so.
    #[arg(long, value_name = "SIZE", default_value = MEMORY_WORD, value_parser = memory, hide_short_help = true)]
    pub memory: u64,
    /// Use colours: if the terminal has them, or always
    #[arg(long, value_name = "WHEN", default_value = "auto", hide_short_help = true, value_parser = one_of([
        ("auto", ColorChoice::Auto), ("always", ColorChoice::Always), ("never", ColorChoice::Never)]))]
    pub color: ColorChoice,
    /// Colour theme; auto follows the terminal's background
    #[arg(long, value_name = "NAME", default_value = "auto", hide_short_help = true, value_parser = one_of(
        iter::once(("auto", None)).chain(Palette::ALL.map(|(palette, word)| (word, Some(palette))))))]
    pub theme: ChosenPalette,
    /// Draw with ASCII characters only
    #[arg(long, hide_short_help = true)]
    pub ascii: bool,
    /// Leave the mouse to the terminal
    #[arg(long, hide_short_help = true)]
    pub no_mouse: bool,
    #[command(flatten)]
    pub trace: super::commands::judge::window::TraceArgs,
}

/// A set of colours; none: by the terminal's background. It has a name because clap takes a field that is written as an
/// `Option` for an option without a default.
type ChosenPalette = Option<Palette>;

/// Which plays are to be run, and what is to be printed.
#[derive(Args, Debug)]
#[allow(
    clippy::struct_excessive_bools,
    reason = "each is a switch of the command line, and stands for itself"
)]
pub struct RunArgs {
    /// Files, names of built-in plays, or - for standard input
    #[arg(value_name = "FILE.play", required_unless_present = "statements")]
    pub files: Vec<OsString>,
    /// Run these statements instead of a file
    #[arg(long = "do", value_name = "STATEMENTS", conflicts_with = "files")]
    pub statements: Option<String>,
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
    #[arg(long)]
    pub state: bool,
    /// Print every client request and its answer
    ///
    /// A table with a heading: the request, the server that was asked, the ticks of question and answer, the index of
    /// its entry, the answer, and last what was asked. A - stands where there is none.
    #[arg(long)]
    pub requests: bool,
    /// Print all of this as JSON lines, and every event
    ///
    /// Their fields are listed below.
    #[arg(long)]
    pub json: bool,
    /// Keep all rules on: `break` does nothing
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

/// Which files are to be looked at, and how they are told.
#[derive(Args, Debug)]
pub struct WalArgs {
    /// Files to read, or - for standard input; they are never changed
    ///
    /// Regular files of at most 256 MiB, such as `granary-tui run --wal` writes.
    #[arg(value_name = "IMAGE", required = true, value_hint = ValueHint::FilePath)]
    pub images: Vec<OsString>,
    /// Print records and verdict as JSON lines
    ///
    /// Their fields are listed below.
    #[arg(long)]
    pub json: bool,
    /// Report violations of Raft's rules instead of rejecting the file
    ///
    /// For a file that was written while a rule was off: records that break Raft's promises then count as written.
    #[arg(long)]
    pub broken: bool,
}

/// Which hand-ins are judged, and by which exercise.
///
/// Each student's own steps run in the exercise itself, so nothing else that stands in a hand-in counts.
#[derive(Args, Debug)]
pub struct GradeArgs {
    /// Play with a goal: a file, or the name of a lesson or challenge
    #[arg(value_name = "EXERCISE.play", value_hint = ValueHint::FilePath)]
    pub exercise: OsString,
    /// Files that students saved with W during the task, or folders of them
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::FilePath)]
    pub files: Vec<OsString>,
    /// Print a JSON line per file
    ///
    /// Its fields are listed below.
    #[arg(long)]
    pub json: bool,
}

/// What is looked for, and from where.
#[derive(Args, Debug, Clone)]
pub struct FindArgs {
    /// The condition, as after `expect` in a play; `and` joins several
    ///
    /// Finds the shortest path in actions: timers run out, messages arrive one by one or all, clients ask leaders,
    /// servers crash, restart and are cut off. No ticks pass. The path is printed as a play. If there is none,
    /// that is not a proof: the search reports how far it looked, and prints commands that find the condition in parts,
    /// if it knows any.
    #[arg(value_name = "CONDITION")]
    pub condition: String,
    #[command(flatten)]
    pub start: Start,
    #[command(flatten)]
    pub rules: RulesOff,
    /// Print the result as a JSON line
    ///
    /// Its fields are listed below.
    #[arg(long)]
    pub json: bool,
    /// Stop after this many states
    #[arg(long, value_name = "N", default_value_t = STATES, value_parser = up_to(STATES_MAX as u64))]
    pub budget: usize,
    /// Limit the memory of the search, such as 512M or 4G
    #[arg(long, value_name = "SIZE", default_value = MEMORY_WORD, value_parser = memory)]
    pub memory: u64,
}

/// Where plays of what is found go, unless told otherwise: the folder that the program runs in.
pub const FUZZ_OUT: &str = ".";

/// Which random runs are searched, and how.
#[derive(Args, Debug)]
pub struct FuzzArgs {
    /// Seeds to run, without B itself
    #[arg(long, value_name = "A..B", default_value = "0..1000", value_parser = seeds)]
    pub seeds: Range<u64>,
    /// End a run only when this condition holds
    ///
    /// It is written as after `expect`, such as 'violation acknowledged-kept'. Without it a run ends at the first
    /// alarm, and that may come long before the one that matters.
    #[arg(long, value_name = "CONDITION")]
    pub until: Option<String>,
    /// Stop at the first seed that finds something
    #[arg(long)]
    pub first: bool,
    /// Print every finding and the summary as JSON lines
    ///
    /// Their fields are listed below.
    #[arg(long)]
    pub json: bool,
    /// Servers, 1 to 7 [default: drawn by each seed]
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..=FUZZED_NODES_MAX))]
    nodes: Option<u64>,
    /// How long the faults last [default: by the profile]
    #[arg(long, value_name = "N", value_parser = value_parser!(u64).range(1..=FUZZED_TICKS_MAX))]
    ticks: Option<u64>,
    /// Length and strictness of the runs
    #[arg(long, value_name = "WORD", default_value = "quick",
        value_parser = one_of(PROFILES.iter().map(|row| (row.word, row.name))))]
    profile: Profile,
    #[command(flatten)]
    rules: RulesOff,
    /// Give every disk this flaw
    #[arg(long, value_name = "FLAW", hide_possible_values = true,
        value_parser = one_of(DISK_FLAWS.iter().map(|row| (row.word, row.name))))]
    flaw: Option<DiskFlaw>,
    /// Save plays of the findings in this folder
    #[arg(long, value_name = "DIR", default_value = FUZZ_OUT, value_hint = ValueHint::DirPath)]
    pub out: PathBuf,
    /// Number of threads [default: one per processor]
    #[arg(long, value_name = "N", value_parser = up_to(JOBS_MAX))]
    jobs: Option<usize>,
    /// Limit the memory, such as 512M or 4G
    ///
    /// All runs at one time share it; one that needs more than its share ends early.
    #[arg(long, value_name = "SIZE", default_value = MEMORY_WORD, value_parser = memory)]
    memory: u64,
}

impl FuzzArgs {
    /// How many threads there are.
    pub fn jobs(&self) -> usize {
        self.jobs.unwrap_or_else(|| thread::available_parallelism().map_or(1, NonZero::get))
    }

    /// What is asked of every seed. Memory is for the run of each thread, and for one that is made shorter meanwhile.
    pub fn options(&self) -> Options {
        Options {
            profile: self.profile,
            nodes: self.nodes,
            ticks: self.ticks,
            rules: self.rules.off(Rules::ALL),
            flaw: self.flaw,
            memory: self.memory / (self.jobs() as u64 + 1),
        }
    }
}

impl RulesOff {
    /// The same rules, with these switched off.
    pub fn off(&self, rules: Rules) -> Rules {
        self.broken.iter().fold(rules, |rules, rule| rules.with(*rule, false))
    }
}

/// The definition, with everything that help, completions and manual need.
pub fn command() -> Command {
    let examples = EXAMPLES.iter().map(|(line, about)| format!("  {line:40}{about}"));
    let examples = examples.collect::<Vec<_>>().join("\n");
    let pages = TOPICS.map(|(name, _)| name).join(" ");
    let help = "Print the help on a command, or a page of the manual: try `learn`";
    let version = Arg::new("version").short('V').long("version").action(ArgAction::Version);
    Words::command()
        .after_long_help(format!(
            "Pages, for `help`:\n  {pages} language\n\nExamples:\n{examples}\n\n{}",
            keys::list()
        ))
        // Without a blank line below the first, the short help fits a screen of 24 lines.
        .help_template("{about}\n{usage-heading} {usage}\n\n{all-args}{after-help}")
        .disable_version_flag(true)
        .arg(version.help("Print version").hide_short_help(true))
        .mut_arg("fields", |fields| fields.hide_short_help(true))
        .mut_subcommand("help", |verb| verb.about(help))
        .mut_subcommand("run", |run| run.after_long_help(schema::page()))
        .mut_subcommand("wal", |wal| wal.after_long_help(schema::wal_page()))
        .mut_subcommand("find", |find| find.after_long_help(schema::find_page()))
        .mut_subcommand("grade", |grade| grade.after_long_help(schema::grade_page()))
        .mut_subcommand("judge", |judge| judge.after_long_help(schema::judge_page()))
        .mut_subcommand("drive", |drive| drive.after_long_help(schema::judge_page()))
        .mut_subcommand("fuzz", |fuzz| fuzz.after_long_help(fuzz_help::page()))
}

/// Reads the words of a command line, the program's own name first. Where they ask for help or are wrong, that is
/// printed, and an exit code is all that is left.
pub fn read(words: impl Iterator<Item = OsString>) -> Result<Words, u8> {
    let words: Vec<_> = words.collect();
    let parse = |words: &[OsString]| {
        // The pages of help take longer to make than most commands to run.
        let matches = match Words::command().try_get_matches_from(words) {
            Err(error) if is_help(&error) => command().try_get_matches_from(words),
            matches => matches,
        }?;
        Words::from_arg_matches(&matches)
    };
    parse(&words).map_err(|error| answer(&error, || parse(&harmless(&words)).err()))
}

fn is_help(error: &clap::Error) -> bool {
    use clap::error::ErrorKind::{DisplayHelp, DisplayHelpOnMissingArgumentOrSubcommand};
    matches!(error.kind(), DisplayHelp | DisplayHelpOnMissingArgumentOrSubcommand)
}

/// Prints what the parser says. It quotes wrong words as they are, so where it complains, it is asked again about words
/// that were made harmless before; its own line breaks then are the only ones.
fn answer(error: &clap::Error, again: impl Fn() -> Option<clap::Error>) -> u8 {
    let is_mistake = error.use_stderr();
    let text = match again() {
        Some(harmless) if harmless.use_stderr() == is_mistake => harmless.to_string(),
        _ => error.to_string(),
    };
    if is_mistake {
        text.lines().for_each(output::print_error);
        return WRONG_USE;
    }
    let mut out = Output::for_reading();
    text.lines().for_each(|line| out.line(line));
    out.flush();
    FINE
}

fn harmless(words: &[OsString]) -> Vec<OsString> {
    words.iter().map(|word| visible_bytes(word.as_encoded_bytes()).into_owned().into()).collect()
}
