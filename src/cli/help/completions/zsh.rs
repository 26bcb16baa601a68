//! Completions for zsh: adds a function for each command to `script.zsh`.

use super::syntax::{CommandSyntax, OptionSyntax, Value, play_names};
use std::fmt::Write as _;

pub fn script(commands: &[CommandSyntax]) -> String {
    let functions: String = commands.iter().map(function).collect();
    include_str!("script.zsh").replace("PLAYS", &play_names()).replace("# FUNCTIONS\n", &functions)
}

fn function(command: &CommandSyntax) -> String {
    let name = format!("_{}", command.path.replace(' ', "_"));
    let mut body = String::new();
    if !command.subcommands.is_empty() {
        body.push_str("    local -a subcommands=(\n");
        for (word, about) in &command.subcommands {
            let _ = writeln!(body, "        {}", quoted(&format!("{word}:{about}")));
        }
        body.push_str("    )\n");
        body.push_str("    local index\n");
        let _ = writeln!(body, "    _granary-tui-find && {{ _granary-tui-enter {name}; return }}");
    }
    // `_arguments` cannot end a list of values at the next option.
    for option in command.options.iter().filter(|option| option.values.is_open_ended) {
        let offers = option.values.list.last().map(|value| value.offers.join(" "));
        let _ = writeln!(
            body,
            "    _granary-tui-follows --{} && {{ _granary-tui-offer {}; return }}",
            option.long,
            offers.unwrap_or_default()
        );
    }
    body.push_str("    _arguments -s -S :");
    for spec in command.options.iter().flat_map(option_specs).chain(argument_specs(command)) {
        let _ = write!(body, " \\\n        {}", quoted(&spec));
    }
    format!("{name}() {{\n{body}\n}}\n\n")
}

/// The specifications of an option's long and short name, for `_arguments`.
fn option_specs(option: &OptionSyntax) -> Vec<String> {
    let repeat = if option.can_be_repeated { "*" } else { "" };
    let equals = if option.values.list.is_empty() { "" } else { "=" };
    let mut rest = format!("[{}]", escaped(&option.help));
    for value in &option.values.list {
        if option.is_value_optional {
            rest.push(':');
        }
        rest.push_str(&value_spec(value));
    }
    let mut specs = vec![format!("{repeat}--{}{equals}{rest}", option.long)];
    specs.extend(option.short.map(|short| format!("{repeat}-{short}{rest}")));
    specs
}

fn argument_specs(command: &CommandSyntax) -> Vec<String> {
    let values = &command.arguments.list;
    if !command.subcommands.is_empty() {
        let offers = values.first().map(|value| value.offers.join(" ")).unwrap_or_default();
        return vec![format!(": :{{_granary-tui-offer @commands {offers}}}")];
    }
    let mut specs = Vec::new();
    for (index, value) in values.iter().enumerate() {
        let is_repeated = command.arguments.is_open_ended && index + 1 == values.len();
        let repeat = if is_repeated { "*" } else { "" };
        specs.push(format!("{repeat}{}", value_spec(value)));
    }
    specs
}

fn value_spec(value: &Value) -> String {
    let name = escaped(&value.name);
    if value.offers.is_empty() {
        return format!(":{name}:{{_granary-tui-ask {name}}}");
    }
    format!(":{name}:{{_granary-tui-offer {}}}", value.offers.join(" "))
}

/// Escapes the characters that are special in an `_arguments` specification.
fn escaped(text: &str) -> String {
    text.replace('\\', "\\\\").replace(']', "\\]").replace(':', "\\:")
}

fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}
