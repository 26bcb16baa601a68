//! Prints the response to a command line that is invalid or asks for help, with advice on what to type instead.

use super::exit::{SUCCESS, USAGE_ERROR};
use super::output::{self, Output};
use super::parser::{Cli, CliCommand, try_parse};
use super::{os, sources};
use crate::raft::text::{visible, visible_bytes};
use crate::session::course::practice::Problem;
use crate::sim::play::parse_error::nearest;
use clap::error::{ContextKind, ErrorKind};
use clap::{Command, CommandFactory, Subcommand};
use std::ffi::{OsStr, OsString};

/// Words that people try as a command, with what to do instead.
const ADVICE: [(&str, &str); 4] = [
    (
        "challenge challenges course exam exams exercise exercises homework lesson problem problems progress quiz quizzes \
         results revise score study tour tutor tutorial tutorials",
        "`granary-tui lessons` lists the lessons and challenges, `granary-tui lesson 1` or `granary-tui challenge 1` opens \
         one, `granary-tui practice` opens an exam problem, and the key L in the window shows your progress",
    ),
    ("handout handouts worksheet worksheets", WORKSHEET_ADVICE),
    (
        "answer answers hint hints solution solutions",
        "at a lesson's task, the key ? shows a hint, and n leads to the solution",
    ),
    ("cluster demo launch sim simulate simulation start tui visualise visualize", WINDOW_ADVICE),
];
const WORKSHEET_ADVICE: &str = "`granary-tui lessons --hand-out practice 41` prints a worksheet, and \
    `granary-tui lessons --guide practice 41` its answer key; both take a lesson's number too";
const WINDOW_ADVICE: &str =
    "to watch a cluster in the window, type `granary-tui` or `granary-tui --nodes 3`";
const PROBLEM_ADVICE: &str = "a problem has its own servers and seed; to choose one, type its number directly after \
    `practice`, as in `granary-tui practice 41`";
/// Options with which a teacher may ask the window for an answer key.
const KEY_OPTIONS: [&str; 3] = ["--answers", "--answer-key", "--key"];
const SEED_TIP: &str =
    "  tip: a play sets its own seed, as in `granary-tui run --do \"seed 42; until leader\"`";

/// Returns an error if the first argument looks like a misspelled or guessed command. Clap would take it for a play's
/// name.
pub(super) fn misspelled_command_error(args: &[OsString]) -> Option<String> {
    let word = args.get(1)?.to_str()?;
    let is_play = || sources::exists(word.as_ref()) || sources::built_in_name(word).is_some();
    if word.starts_with('-') || CliCommand::has_subcommand(word) || is_play() {
        return None;
    }
    let is_one_of = |words: &str| words.split(' ').any(|known| word.eq_ignore_ascii_case(known));
    let advice = if let Some((_, advice)) = ADVICE.iter().find(|(words, _)| is_one_of(words)) {
        (*advice).to_owned()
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

/// Prints clap's help or error, and returns the exit code. Clap quotes invalid arguments verbatim, so they are
/// sanitized and parsed again, to keep their line breaks out of the message.
pub(super) fn print_response(error: &clap::Error, args: &[OsString]) -> u8 {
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
pub(super) fn advice_after(error: &clap::Error, args: &[OsString]) -> Option<String> {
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
