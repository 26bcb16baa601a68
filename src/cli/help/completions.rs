//! Shell completions: clap's scripts, patched to fix their bugs and to offer the built-in plays.
//!
//! If clap's output changes, a patch simply no longer applies, and the rest of the script still works.

use super::manual::TOPICS;
use crate::cli::exit::SUCCESS;
use crate::cli::output::Output;
use clap::builder::PossibleValuesParser;
use clap::{Arg, Command};
use clap_complete::Shell;
use granary::session::all_shipped;

const PROGRAM: &str = "granary-tui";

/// Commands whose arguments are not plays.
const WITHOUT_PLAYS: &str = "wal|fuzz|lessons|completions|man|help";

pub fn print(program: Command, shell: Shell) -> u8 {
    Output::open().pages(script(program, shell).as_bytes());
    SUCCESS
}

fn script(program: Command, shell: Shell) -> String {
    let value_options = options_with_values(&program);
    // Only completions list the topics: `help` has its own error for an unknown one.
    let topics = PossibleValuesParser::new(topics());
    let mut program = program
        .mut_subcommand("help", |help| help.mut_arg("topic", |topic| topic.value_parser(topics)));
    let mut bytes = Vec::new();
    clap_complete::generate(shell, &mut program, PROGRAM, &mut bytes);
    let script = String::from_utf8(bytes).expect("completions are text");
    match shell {
        Shell::Bash => bash(&script, &value_options),
        Shell::Zsh => zsh(&script),
        Shell::Fish => fish(&script),
        _ => script,
    }
}

fn topics() -> Vec<&'static str> {
    TOPICS.iter().map(|(name, _)| *name).chain(["language"]).collect()
}

fn plays(separator: &str) -> String {
    all_shipped().map(|play| play.name).collect::<Vec<_>>().join(separator)
}

/// Clap's script spells the program's name in two ways, because of the `-` in it, and so never finds a command's options.
fn bash(script: &str, value_options: &[String]) -> String {
    let script = script
        .replace("granary__subcmd__tui", "granary__tui")
        .replace("complete -F _granary__tui ", "complete -F _granary__tui__plays ");
    let (plays, options) = (plays("\n"), value_options.join("|"));
    format!(
        r#"{script}
# Where a play may stand, files and the plays of the program; those of the rules once something is typed.
_granary__tui__plays() {{
    _granary__tui "$@"
    local rules= IFS=$'\n'
    case "$2" in -*) return ;; "") rules='rules/*' ;; esac
    case "$3" in {options}) return ;; esac
    if [[ ${{COMP_CWORD}} -gt 1 ]]; then
        case "${{COMP_WORDS[1]}}" in {WITHOUT_PLAYS}) return ;; esac
    fi
    COMPREPLY+=($(compgen -W "{plays}" -X "${{rules}}" -- "$2"; compgen -f -- "$2"))
    compopt -o filenames 2>/dev/null
}}
"#
    )
}

/// Every option, of any command, that takes a value.
fn options_with_values(program: &Command) -> Vec<String> {
    let commands = std::iter::once(program).chain(program.get_subcommands());
    let with_value = |arg: &&Arg| arg.get_action().takes_values() && !arg.is_require_equals_set();
    let options = commands.flat_map(|command| command.get_arguments().filter(with_value));
    let mut options: Vec<_> =
        options.filter_map(Arg::get_long).map(|it| format!("--{it}")).collect();
    options.sort();
    options.dedup();
    options
}

/// Clap's script expects a file and then a command, but the first argument may be either.
fn zsh(script: &str) -> String {
    const FILE: &str = "'::file -- ";
    let without_file = script.split_once(FILE).and_then(|(before, after)| {
        let (_, after) = after.split_once('\n')?;
        Some(format!("{before}{after}"))
    });
    let script = without_file.unwrap_or_else(|| script.to_owned());
    let script = script
        .replace("$line[2]", "$line[1]")
        .replace(r#"":: :_granary-tui_commands""#, r#"": :_granary-tui_words""#);
    let takes_plays =
        |line: &str| [FILE, "'*::files -- ", "'::name -- "].iter().any(|it| line.starts_with(it));
    let lines = script.lines().map(|line| {
        let action = if takes_plays(line) { ":_granary-tui_plays'" } else { ":_default'" };
        line.replace(":_default'", action) + "\n"
    });
    let functions = format!(
        "_granary-tui_plays() {{
    _alternative 'files:file:_files' 'plays:play of the program:({})'
}}

_granary-tui_words() {{
    _alternative 'commands:command:_granary-tui_commands' 'plays:play:_granary-tui_plays'
}}

",
        plays(" ")
    );
    // Define them before the script calls its main function, at its end.
    lines.collect::<String>().replacen(
        "_granary-tui() {",
        &format!("{functions}_granary-tui() {{"),
        1,
    )
}

/// Clap's script offers no positional arguments, and nothing at all while an option's value is missing.
fn fish(script: &str) -> String {
    let script = script.replace("    or return\n", "    or return 0\n");
    let (plays, topics) = (plays(" "), topics().join(" "));
    format!(
        "{script}complete -c {PROGRAM} -n \"__fish_granary_tui_needs_command; \
         or __fish_granary_tui_using_subcommand run find plays\" -a \"{plays}\"\n\
         complete -c {PROGRAM} -n \"__fish_granary_tui_using_subcommand help\" -f -a \"{topics}\"\n"
    )
}
