//! Extracts commands, options and completion candidates from clap's definition, in a form that all shells share.

use crate::cli::commands::lessons;
use crate::cli::help::{all_commands, topics};
use clap::builder::{PossibleValue, StyledStr};
use clap::{Arg, ArgAction, Command, ValueHint};
use granary::session::all_shipped;

/// The completion candidates for one value: literal words, and markers such as [`FILES`], which the scripts expand.
pub type Offers = Vec<String>;

pub const FILES: &str = "@files";
pub const FOLDERS: &str = "@folders";
pub const PROGRAMS: &str = "@programs";
pub const PLAYS: &str = "@plays";

pub struct CommandSyntax {
    /// The full command, such as `granary-tui members add`.
    pub path: String,
    /// Each name, with its description.
    pub subcommands: Vec<(String, String)>,
    pub options: Vec<OptionSyntax>,
    pub arguments: Values,
}

pub struct OptionSyntax {
    pub short: Option<char>,
    pub long: String,
    pub help: String,
    pub can_be_repeated: bool,
    pub is_value_optional: bool,
    pub values: Values,
}

/// The values of an option, or the positional arguments of a command.
#[derive(Default)]
pub struct Values {
    pub list: Vec<Value>,
    /// Whether the last value can be repeated.
    pub is_open_ended: bool,
}

pub struct Value {
    pub name: String,
    pub offers: Offers,
}

/// Returns the syntax of `program`, followed by that of every subcommand. Call [`Command::build`] first.
pub fn of(program: &Command) -> Vec<CommandSyntax> {
    all_commands(program).into_iter().map(|command| command_syntax(command, program)).collect()
}

/// The built-in plays, separated by spaces.
pub fn play_names() -> String {
    all_shipped().map(|play| play.name).collect::<Vec<_>>().join(" ")
}

fn command_syntax(command: &Command, program: &Command) -> CommandSyntax {
    let mut arguments = Values::default();
    for arg in command.get_positionals() {
        let values = values(arg, program);
        arguments.list.extend(values.list);
        arguments.is_open_ended = values.is_open_ended;
    }
    let subcommands = command.get_subcommands().filter(|command| !command.is_hide_set());
    let options = command.get_arguments().filter(|arg| !arg.is_hide_set());
    CommandSyntax {
        path: command.get_bin_name().unwrap_or(command.get_name()).to_owned(),
        subcommands: subcommands
            .map(|command| (command.get_name().to_owned(), plain(command.get_about())))
            .collect(),
        options: options.filter_map(|arg| option_syntax(arg, program)).collect(),
        arguments,
    }
}

/// `None` for a positional argument.
fn option_syntax(arg: &Arg, program: &Command) -> Option<OptionSyntax> {
    Some(OptionSyntax {
        short: arg.get_short(),
        long: arg.get_long()?.to_owned(),
        help: plain(arg.get_help()),
        can_be_repeated: matches!(arg.get_action(), ArgAction::Append),
        is_value_optional: arg.get_num_args()?.min_values() == 0,
        values: values(arg, program),
    })
}

fn plain(text: Option<&StyledStr>) -> String {
    text.map(ToString::to_string).unwrap_or_default()
}

fn values(arg: &Arg, program: &Command) -> Values {
    let count = arg.get_num_args().expect("the command is built");
    // The value of `--last=2` is not a word of its own.
    if !count.takes_values() || arg.is_require_equals_set() {
        return Values::default();
    }
    let names = arg.get_value_names().unwrap_or_default();
    let list = names
        .iter()
        .map(|name| Value { name: name.to_string(), offers: offers(arg, name, program) });
    Values { list: list.collect(), is_open_ended: count.max_values() > names.len() }
}

/// Chooses a value's completion candidates: by its possible values if it has any, then by its name, then by its
/// [`ValueHint`].
fn offers(arg: &Arg, value_name: &str, program: &Command) -> Offers {
    let choices = arg.get_possible_values();
    let words = match (value_name, arg.get_value_hint()) {
        _ if !choices.is_empty() => choices.iter().map(PossibleValue::get_name).collect(),
        ("FILE.play" | "EXERCISE.play", _) => vec![FILES, PLAYS],
        ("PLAY", _) => vec![PLAYS],
        ("LESSON", _) => lessons::names().collect(),
        ("MOMENT", _) => vec!["start", "end"],
        ("TOPIC", _) => topics(program),
        ("IMAGE", _) | (_, ValueHint::FilePath | ValueHint::AnyPath) => vec![FILES],
        (_, ValueHint::DirPath) => vec![FOLDERS],
        (_, ValueHint::CommandWithArguments) => vec![PROGRAMS, FILES],
        _ => Vec::new(),
    };
    words.into_iter().map(str::to_owned).collect()
}
