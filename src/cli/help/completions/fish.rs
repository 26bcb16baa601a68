//! Completions for fish: fills in the table of `script.fish`, and adds a line for each command, option and value.

use super::syntax::{
    CommandSyntax, FILES, FOLDERS, OptionSyntax, PLAYS, PROGRAMS, Values, play_names,
};
use std::fmt::Write as _;

/// The value count that tells the script that there is no limit.
const UNLIMITED: usize = 9999;

pub fn script(commands: &[CommandSyntax]) -> String {
    let mut rows = String::new();
    let mut lines = Vec::new();
    for CommandSyntax { path, subcommands, options, arguments } in commands {
        for (name, about) in subcommands {
            let _ = writeln!(rows, "        case '{path} {name}'\n            echo command");
            lines.push(format!(
                "-n '__granary_tui_needs_command {path}' -a {name} -d {}",
                quoted(about)
            ));
        }
        for option in options {
            lines.push(format!("-n '__granary_tui_in {path}' {}", option_flags(option)));
            if !option.values.list.is_empty() {
                let owner = format!("{path} --{}", option.long);
                let count = value_count(&option.values);
                let _ = writeln!(rows, "        case '{owner}'\n            echo {count}");
                // Fish itself knows about an option's first value only.
                lines.extend(value_lines(&owner, &option.values, 2));
            }
        }
        lines.extend(value_lines(path, arguments, 1));
    }
    let mut script = include_str!("script.fish")
        .replace("        # ROWS\n", &rows)
        .replace("PLAYS", &play_names());
    for line in lines {
        let _ = writeln!(script, "complete -c granary-tui {line}");
    }
    script
}

fn value_count(values: &Values) -> usize {
    if values.is_open_ended { UNLIMITED } else { values.list.len() }
}

fn option_flags(option: &OptionSyntax) -> String {
    let mut flags = format!("-l {} -d {}", option.long, quoted(&option.help));
    if let Some(short) = option.short {
        let _ = write!(flags, " -s {short}");
    }
    if let Some(value) = option.values.list.first() {
        let _ = write!(flags, " -r {}", offer_flags(&value.offers));
    }
    flags
}

/// Returns the `complete` arguments for the values of a command or option, starting at the 1-based position `from`.
fn value_lines(owner: &str, values: &Values, from: usize) -> Vec<String> {
    let mut lines = Vec::new();
    for (number, value) in (1..).zip(&values.list) {
        let first = number.max(from);
        let last = if number == values.list.len() { value_count(values) } else { number };
        if first <= last && !value.offers.is_empty() {
            let flags = offer_flags(&value.offers);
            lines.push(format!("-n '__granary_tui_at {first} {last} {owner}' {flags}"));
        }
    }
    lines
}

fn offer_flags(offers: &[String]) -> String {
    let mut files = "-f";
    let mut words = Vec::new();
    for offer in offers {
        match offer.as_str() {
            FILES => files = "-F",
            FOLDERS => words.push("(__fish_complete_directories)"),
            PROGRAMS => words.push("(__granary_tui_programs)"),
            PLAYS => words.push("(__granary_tui_plays)"),
            word => words.push(word),
        }
    }
    format!("{files} -a '{}'", words.join(" "))
}

fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\\', "\\\\").replace('\'', "\\'"))
}
