//! Lays out the top-level `-h` and `--help`.

use super::examples::EXAMPLES;
use super::manual::pages;
use crate::cli::wrap::{definition, wrapped};
use clap::Command;

/// The number of examples shown at the top.
const FIRST_EXAMPLES: usize = 2;
/// The number of commands that get their own line in `-h`, which must fit in 24 lines.
const COMMON_COMMANDS: usize = 9;
const EXAMPLE_COLUMNS: usize = 40;
const COMMAND_COLUMNS: usize = 13;

/// Replaces clap's list of commands. In `-h`, a short list follows the few options. In `--help`, the whole list comes
/// first, because the options fill several screens.
pub fn with_command_list(program: Command) -> Command {
    let mut commands: Vec<_> = program.get_subcommands().collect();
    commands.sort_by_key(|command| command.get_display_order());
    let (common, rare) = commands.split_at(COMMON_COMMANDS);
    let rare: Vec<_> = rare.iter().map(|command| command.get_name()).collect();
    let (first_examples, more_examples) = EXAMPLES.split_at(FIRST_EXAMPLES);
    let top = format!(
        "Without a command, it opens the window. Press ? there for the keys.\n{}",
        example_list(first_examples)
    );
    let more = wrapped("  More: ", &rare.join(", ")).join("\n");
    let short_list = format!("{}\n{more}", command_list(common));
    let long_top = format!(
        "{top}\n\n{}\n\n{}",
        command_list(&commands),
        wrapped("", &format!("Help pages: {}", pages().join(", "))).join("\n"),
    );
    program
        .help_template("{about}\n{usage-heading} {usage}\n{before-help}{all-args}{after-help}")
        .before_help(top)
        .before_long_help(long_top)
        .after_help(short_list)
        .after_long_help(format!("More examples:\n{}", example_list(more_examples)))
        .mut_subcommands(|command| command.hide(true))
        .mut_args(|arg| {
            let is_common = ["nodes", "seed", "last"].contains(&arg.get_id().as_str());
            arg.hide_short_help(!is_common)
        })
}

fn command_list(commands: &[&Command]) -> String {
    let mut lines = vec!["Commands:".to_owned()];
    for command in commands {
        let about = command.get_about().unwrap_or_default().to_string();
        definition(command.get_name(), COMMAND_COLUMNS, &about, &mut lines);
    }
    lines.join("\n")
}

fn example_list(examples: &[(&str, &str)]) -> String {
    let mut lines = Vec::new();
    for (command_line, description) in examples {
        definition(command_line, EXAMPLE_COLUMNS, description, &mut lines);
    }
    lines.join("\n")
}
