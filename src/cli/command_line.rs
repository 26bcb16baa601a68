//! Turns a command line into a [`Cli`]. It first rewrites the arguments that clap would misread.

use super::exit::USAGE_ERROR;
use super::parser::{Cli, try_parse};
use super::usage_errors::{advice_after, misspelled_command_error, print_response};
use super::{given_logs, help, output, play_words, sources};
use clap::Parser;
use std::ffi::OsString;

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
