//! Help: long help texts, the pages of the manual, the man page and shell completions.
//!
//! The parser uses this module, so functions that need the definition of the command line take it as `program`.

pub mod completions;
mod examples;
mod front;
mod fuzz;
mod keys;
mod language;
pub mod man;
mod manual;
mod schema;

use super::commands::lessons::{self, lecture_guide};
use super::exit::SUCCESS;
use super::output::Output;
use super::wrap::HELP_COLUMNS;
use crate::raft::text::visible;
use crate::tui::frontends::printed_help::search_help;
use anyhow::{Result, bail};
use clap::{Arg, ArgAction, Command};
use std::iter;

pub use front::with_grouped_help;
pub use manual::pages;

const COMPLETIONS_HELP: &str = r#"To use them, put granary-tui on your PATH, and add a line to your shell's
start-up file:
  ~/.bashrc                   eval "$(granary-tui completions bash)"
  ~/.zshrc, after compinit    eval "$(granary-tui completions zsh)"
  ~/.config/fish/config.fish  granary-tui completions fish | source"#;

/// macOS lacks `man -l`. With `./`, every `man` reads the file.
const MAN_HELP: &str = "To read it:\n  granary-tui man > granary-tui.1\n  man ./granary-tui.1";

/// Adds the help texts that are built at run time to the derived definition.
pub fn with_full_help(program: Command) -> Command {
    let version = Arg::new("version").short('V').long("version").action(ArgAction::Version);
    program
        .disable_version_flag(true)
        .arg(version.help("Print version"))
        .mut_subcommand("completions", |command| command.after_long_help(COMPLETIONS_HELP))
        .mut_subcommand("man", |man| man.after_long_help(MAN_HELP))
        .mut_subcommand("wal", |wal| wal.after_long_help(schema::wal_page()))
        .mut_subcommand("explain", |explain| explain.after_long_help(schema::explain_page()))
        .mut_subcommand("find", |find| find.after_long_help(schema::find_page()))
        .mut_subcommand("grade", |grade| grade.after_long_help(schema::grade_page()))
        .mut_subcommand("judge", |judge| judge.after_long_help(schema::judge_page()))
        .mut_subcommand("drive", |drive| drive.after_long_help(schema::judge_page()))
        .mut_subcommand("fuzz", |fuzz| fuzz.after_long_help(fuzz::page()))
}

/// The `help` command: prints the page or the command's help that `words` name, or else searches the help for them.
/// Without words, prints the top-level help.
pub fn print(mut program: Command, words: &[String]) -> Result<u8> {
    let text = match words.join(" ").as_str() {
        _ if words.is_empty() => with_grouped_help(program).render_long_help().to_string(),
        "language" => language::page(),
        "keys" => keys::list(),
        "json" => schema::run_page() + "\n",
        "faults" => fuzz::faults_page(),
        name if lecture_guide::text(name).is_some() => return lessons::print_guide(name),
        topic => topic_help(&mut program, topic)?,
    };
    Output::with_pager().write_raw(text.as_bytes());
    Ok(SUCCESS)
}

/// The manual's page on `topic`, the help on a command such as `members add`, or else the result of a search.
fn topic_help(program: &mut Command, topic: &str) -> Result<String> {
    if let Some(page) = manual::page(topic) {
        return Ok(page);
    }
    program.build();
    let named = topic.split(' ').try_fold(&mut *program, Command::find_subcommand_mut);
    if let Some(command) = named {
        return Ok(command.render_long_help().to_string());
    }
    let mut lines = search_help(topic, HELP_COLUMNS);
    if lines.is_empty() {
        let topics = topics(program).join(", ");
        bail!(
            "no help found for `{}`. Try a topic ({topics}) or a question, such as `what is a term`",
            visible(topic)
        );
    }
    lines.push(String::new());
    lines.dedup_by(|line, previous| line.is_empty() && previous.is_empty());
    lines
        .push("Keys are for the window. `granary-tui --help` lists the manual's pages.".to_owned());
    Ok(lines.join("\n") + "\n")
}

/// The pages and commands that `help` prints.
fn topics(program: &Command) -> Vec<&str> {
    let mut topics = manual::pages();
    topics.extend(program.get_subcommands().map(Command::get_name).filter(|name| *name != "help"));
    topics
}

/// `command` and all commands below it, each followed by its own subcommands.
fn all_commands(command: &Command) -> Vec<&Command> {
    let subcommands = command.get_subcommands().filter(|command| !command.is_hide_set());
    iter::once(command).chain(subcommands.flat_map(all_commands)).collect()
}
