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
use super::exit::{SUCCESS, USAGE_ERROR};
use super::given_logs;
use super::help;
use super::os;
use super::output::{self, Output};
use super::play_words;
use super::sources;
use super::wrap::HELP_COLUMNS;
use crate::raft::text::{visible, visible_bytes};
use crate::session::course::practice::Problem;
use crate::sim::play::parse_error::nearest;
use clap::error::{ContextKind, ErrorKind};
use clap::{Command, CommandFactory, FromArgMatches, Parser, Subcommand};
use clap_complete::Shell;
use std::ffi::{OsStr, OsString};

/// The commands whose names opened a user's play in earlier releases, and must still do so.
const COMMANDS_THAT_YIELD: [&str; 6] =
    ["backup", "restore", "explain", "lesson", "challenge", "practice"];

/// Words with which a student may look for the lessons.
const COURSE_WORDS: &str = "challenge challenges course exam exams exercise exercises homework lesson problem problems progress \
    quiz quizzes results revise score study tour tutor tutorial tutorials";
const COURSE_ADVICE: &str = "`granary-tui lessons` lists the lessons and challenges, `granary-tui lesson 1` or \
    `granary-tui challenge 1` opens one, `granary-tui practice` opens an exam problem, and the key L in the window \
    shows your progress";
/// Words with which a teacher may look for something to print.
const WORKSHEET_WORDS: &str = "handout handouts worksheet worksheets";
const WORKSHEET_ADVICE: &str = "`granary-tui lessons --hand-out practice 41` prints a worksheet, and \
    `granary-tui lessons --guide practice 41` its answer key; both take a lesson's number too";
/// Options with which a teacher may ask the window for an answer key.
const KEY_OPTIONS: [&str; 3] = ["--answers", "--answer-key", "--key"];
const PROBLEM_ADVICE: &str = "a problem has its own servers and seed; to choose one, type its number directly after \
    `practice`, as in `granary-tui practice 41`";
/// Words with which a student may look for help with a task.
const HINT_WORDS: &str = "answer answers hint hints solution solutions";
const HINT_ADVICE: &str = "at a lesson's task, the key ? shows a hint, and n leads to the solution";
/// Words with which a student may try to open the window.
const WINDOW_WORDS: &str =
    "cluster demo launch sim simulate simulation start tui visualise visualize";
const WINDOW_ADVICE: &str =
    "to watch a cluster in the window, type `granary-tui` or `granary-tui --nodes 3`";

const SEED_TIP: &str =
    "  tip: a play sets its own seed, as in `granary-tui run --do \"seed 42; until leader\"`";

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

/// Parses a command line, including the program's name. If it asks for help or is invalid, prints the response and returns
/// the exit code as the error.
pub fn parse(mut args: Vec<OsString>) -> Result<Cli, u8> {
    if let Err(message) = join_play_names(&mut args) {
        output::print_error(&format!("{message}. `granary-tui lessons` lists what you can open"));
        return Err(USAGE_ERROR);
    }
    insert_help_before_page(&mut args);
    drop_topic_before_help_option(&mut args);
    given_logs::protect_leading_dash(&mut args);
    prefer_existing_play(&mut args);
    if let Some(message) = misspelled_command_error(&args) {
        output::print_error(&message);
        return Err(USAGE_ERROR);
    }
    try_parse(&args).map_err(|error| {
        let exit_code = print_response(&error, &args);
        if let Some(advice) = advice_after(&error, &args) {
            output::print_error(&advice);
        }
        exit_code
    })
}

fn try_parse(args: &[OsString]) -> Result<Cli, clap::Error> {
    // Building the full help takes longer than most commands take to run, so do it only on demand.
    let matches = match Cli::command().try_get_matches_from(args) {
        Err(error) if is_help(&error) => {
            help::with_grouped_help(command()).try_get_matches_from(args)?
        }
        result => result?,
    };
    Cli::from_arg_matches(&matches)
}

/// Makes one argument of each name such as `lesson 2`, for the window and for the commands that take plays.
fn join_play_names(args: &mut Vec<OsString>) -> Result<(), String> {
    play_words::join_figure(args);
    let first = args.get(1).and_then(|arg| arg.to_str()).unwrap_or_default().to_owned();
    play_words::join_first_words(args)?;
    if first == "run" || first == "grade" {
        // These commands take any number of files, so the words are separate only if both are files.
        play_words::join_numbered(args, |_, kind| sources::is_on_disk(kind.as_ref()));
    } else if ["plays", "lessons", "find"].contains(&first.as_str()) || first.starts_with('-') {
        // The first word may be the value of an option, as in `--at lesson 2`.
        play_words::join_numbered(args, |args, _| Cli::try_parse_from(args).is_ok());
    }
    Ok(())
}

/// Rewrites `granary-tui learn` as `granary-tui help learn`, unless a file or a play has the page's name.
fn insert_help_before_page(args: &mut Vec<OsString>) {
    let [_, word] = &args[..] else { return };
    let page = help::pages().into_iter().find(|page| word.eq_ignore_ascii_case(page));
    if let Some(page) = page
        && !sources::exists(word)
    {
        args.splice(1.., ["help".into(), page.into()]);
    }
}

/// Rewrites `help run --help` as `help --help`. A help topic may contain options, so clap would treat `--help` as part
/// of the topic.
fn drop_topic_before_help_option(args: &mut Vec<OsString>) {
    let [_, command, words @ ..] = &args[..] else { return };
    let mut words = words.iter().take_while(|word| *word != "--");
    if command == "help"
        && let Some(count) = words.position(|word| word == "-h" || word == "--help")
    {
        args.drain(2..2 + count);
    }
}

/// Makes `granary-tui backup` open a play or folder called `backup`, if one exists and the other arguments suit the
/// window. The same goes for the other [`COMMANDS_THAT_YIELD`]. The name is moved behind `--`, where clap does not read it as a
/// command.
fn prefer_existing_play(args: &mut Vec<OsString>) {
    let [program, name, options @ ..] = &args[..] else { return };
    if !COMMANDS_THAT_YIELD.iter().any(|command| name == command) || !sources::is_on_disk(name) {
        return;
    }
    let options = options.strip_suffix(&["--".into()]).unwrap_or(options);
    let for_window =
        [std::slice::from_ref(program), options, &["--".into(), name.clone()]].concat();
    let is_unknown = |error: clap::Error| error.kind() == ErrorKind::UnknownArgument;
    let is_for_window = match Cli::try_parse_from(&for_window) {
        Ok(_) => true,
        Err(error) if is_help(&error) => false,
        // Show the window's error only if the window recognises the options and the command does not.
        Err(error) => !is_unknown(error) && Cli::try_parse_from(&*args).is_err_and(is_unknown),
    };
    if is_for_window {
        *args = for_window;
    }
}

/// Returns an error if the first argument looks like a misspelled or guessed command. Clap would take it for a play's
/// name.
fn misspelled_command_error(args: &[OsString]) -> Option<String> {
    let word = args.get(1)?.to_str()?;
    let is_play = || sources::exists(word.as_ref()) || sources::built_in_name(word).is_some();
    if word.starts_with('-') || CliCommand::has_subcommand(word) || is_play() {
        return None;
    }
    let is_one_of = |words: &str| words.split(' ').any(|known| word.eq_ignore_ascii_case(known));
    let advice = if is_one_of(COURSE_WORDS) {
        COURSE_ADVICE.to_owned()
    } else if is_one_of(WORKSHEET_WORDS) {
        WORKSHEET_ADVICE.to_owned()
    } else if is_one_of(HINT_WORDS) {
        HINT_ADVICE.to_owned()
    } else if is_one_of(WINDOW_WORDS) {
        WINDOW_ADVICE.to_owned()
    } else {
        let program = Cli::command();
        let name = nearest(word, program.get_subcommands().map(Command::get_name))?;
        format!("did you mean the command `{name}`?")
    };
    Some(format!(
        "{}: there is no command, file or built-in play of that name; {advice}",
        visible(word)
    ))
}

fn is_help(error: &clap::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::DisplayHelp | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand
    )
}

/// Prints clap's help or error, and returns the exit code. Clap quotes invalid arguments verbatim, so they are
/// sanitized and parsed again, to keep their line breaks out of the message.
fn print_response(error: &clap::Error, args: &[OsString]) -> u8 {
    let is_error = error.use_stderr();
    // There is no point in correcting the arguments of a command that cannot run here.
    if is_error
        && let Some(refusal) = args.get(1).and_then(|command| os::unsupported_reason(command))
    {
        output::print_error(&format!("granary-tui: {refusal}"));
        return USAGE_ERROR;
    }
    if let Some(message) = extra_argument_error(error, args) {
        output::print_error(&message);
        return USAGE_ERROR;
    }
    let text = match try_parse(&sanitized(args)) {
        Err(sanitized_error) if sanitized_error.use_stderr() == is_error => {
            sanitized_error.to_string()
        }
        _ => error.to_string(),
    };
    if is_error {
        without_misleading_tip(&text, error, &args[1]).lines().for_each(output::print_error);
        return USAGE_ERROR;
    }
    let mut out = Output::with_pager();
    text.lines().for_each(|line| out.line(line));
    out.flush();
    SUCCESS
}

/// Returns what to type instead, for the common mistakes that clap's error does not explain.
fn advice_after(error: &clap::Error, args: &[OsString]) -> Option<String> {
    let first = args.get(1)?.to_str()?;
    let has_any = |options: &[&str]| args.iter().any(|arg| options.iter().any(|it| arg == it));
    let has_extra_word = error.get(ContextKind::InvalidSubcommand).is_some();
    match error.kind() {
        ErrorKind::MissingRequiredArgument if first == "run" => {
            Some(format!("`run` needs a play; {WINDOW_ADVICE}"))
        }
        ErrorKind::MissingRequiredArgument if has_any(&["--guide"]) => {
            Some(WORKSHEET_ADVICE.to_owned())
        }
        ErrorKind::UnknownArgument if has_any(&KEY_OPTIONS) => {
            let is_other_command = first != "lessons" && CliCommand::has_subcommand(first);
            (!is_other_command).then(|| WORKSHEET_ADVICE.to_owned())
        }
        ErrorKind::ArgumentConflict if has_extra_word || has_any(&["--seed", "--nodes", "-n"]) => {
            Problem::named(first, 0)?.ok().map(|_| PROBLEM_ADVICE.to_owned())
        }
        _ => None,
    }
}

/// For an unknown option, clap suggests passing it as a value after `--`. That helps only if a file has that name, or if
/// the command takes a program's arguments or free text.
fn without_misleading_tip(text: &str, error: &clap::Error, command: &OsStr) -> String {
    let option = error.get(ContextKind::InvalidArg).map(ToString::to_string).unwrap_or_default();
    if command == "drive" || command == "explain" || sources::is_on_disk(option.as_ref()) {
        return text.to_owned();
    }
    let better_tip = (command == "run" && option == "--seed").then_some(SEED_TIP);
    let is_tip = |line: &str| line.trim_start().starts_with("tip: to pass");
    let lines = text.lines().filter_map(|line| if is_tip(line) { better_tip } else { Some(line) });
    let mut lines: Vec<_> = lines.collect();
    lines.dedup_by(|line, previous| line.is_empty() && previous.is_empty());
    lines.join("\n")
}

/// Returns the error for an extra argument after the window's file. Clap's own error would call it a subcommand.
fn extra_argument_error(error: &clap::Error, args: &[OsString]) -> Option<String> {
    if error.kind() != ErrorKind::ArgumentConflict {
        return None;
    }
    let word = error.get(ContextKind::InvalidSubcommand)?.to_string();
    let mut words = args.iter().skip(1).filter_map(|arg| arg.to_str());
    let command = words.find(|word| CliCommand::has_subcommand(word));
    let hint = match (command, sources::help_command_for(&args[1..])) {
        (Some(command), _) => &format!("a command such as `{command}` must come first"),
        (None, Some(help)) => &format!("to ask a question, try `{help}`"),
        _ if sources::exists(word.as_ref()) || !has_option_with_value(args) => {
            "the window opens only one file; use `granary-tui run` to run several"
        }
        _ => "a value with spaces needs quotes",
    };
    Some(format!("error: unexpected argument '{word}'; {hint}"))
}

fn has_option_with_value(args: &[OsString]) -> bool {
    let program = Cli::command();
    let takes_value = |name: &str| {
        program
            .get_arguments()
            .any(|it| it.get_long() == Some(name) && it.get_action().takes_values())
    };
    let options = args.iter().filter_map(|arg| arg.to_str()?.strip_prefix("--"));
    options.filter_map(|option| option.split('=').next()).any(takes_value)
}

fn sanitized(args: &[OsString]) -> Vec<OsString> {
    args.iter().map(|arg| visible_bytes(arg.as_encoded_bytes()).into_owned().into()).collect()
}
