//! Statements at the `:` prompt: as in a play, or as shorthand for a partition, a setting or a client command.

use super::command::Command;
use super::hints::{describe_error, with_advice};
use super::reading::{read_client_command, read_command, read_groups, read_setting};
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{NetworkAction, RequestTarget};
use crate::sim::play::names::is_number;
use crate::sim::play::verbs::{verb_called, verb_named};
use crate::sim::play::{Instruction, Statement, number_mistake, typed_server};
use crate::tui::features::menu;
use crate::tui::parsers::quotes::split_unquoted;
use crate::tui::parsers::{client, first_word, groups, is_one_of, setting};
use crate::tui::state::App;

pub(super) fn read_statements(app: &App, line: &str) -> Result<Command, String> {
    let code_and_comments = split_unquoted(line, " #");
    // The window prints an index as `#2`. As a comment, it would be ignored.
    if let [code, index] = code_and_comments[..]
        && is_number(index)
        && is_one_of(first_word(code).0, "snapshot rot")
    {
        return Err(format!("`#` begins a comment: type `{code} {index}`"));
    }
    let line = code_and_comments.first().copied().unwrap_or_default();
    let error = match read_as_play(app, line) {
        Ok(statements) => return Ok(Command::Statements(statements)),
        Err(error) => error,
    };
    if has_word(line, "&&") {
        return Err("separate commands with a semicolon, as in `crash 2; tick 5`".to_owned());
    }
    let parts = split_unquoted(line, ";");
    match parts[..] {
        // These lines cannot be parsed part by part: `repeat` applies to the rest of the line, and the names after
        // `as` must be unique across it.
        _ if parts.iter().any(|part| is_one_of(first_word(part).0, "repeat")) => {
            return Err(error);
        }
        _ if parts.iter().filter(|part| has_word(part, "as")).count() > 1 => return Err(error),
        [part] => {
            return read_shorthand(app, part)
                .map_err(|error| number_mistake(part).unwrap_or_else(|| with_advice(part, error)));
        }
        _ => {}
    }
    let mut statements = Vec::new();
    for part in parts {
        let command = read_command(app, part)?;
        // Shorthand resolves `leader` now, but earlier statements on the line may change the leader. Only the play
        // language resolves it when the statement runs.
        let needs_leader = part.to_ascii_lowercase().contains("leader")
            && !client::is_explicit(part)
            && app.simulation.parse(part).is_err();
        if command.statements().is_empty() || (needs_leader && !statements.is_empty()) {
            return Err(format!("type `{part}` on a line of its own"));
        }
        statements.extend_from_slice(command.statements());
    }
    Ok(Command::Statements(statements))
}

/// Parses a line of the play language. Refuses lines that parse but probably mean something else, such as a value
/// with `#`, which starts a comment.
pub(super) fn read_as_play(app: &App, line: &str) -> Result<Vec<Statement>, String> {
    let statements =
        app.simulation.parse_typed(line).map_err(|error| error.fault.without_help().to_string())?;
    let has_hash_in_word =
        split_unquoted(line, " ").iter().any(|word| !word.contains('"') && word.contains('#'));
    let node_count = app.simulation.view().node_count();
    let has_spaced_groups = line.split([';', ':']).any(|part| {
        is_one_of(first_word(part).0, "partition split")
            && !part.contains('|')
            && groups::groups(part, node_count as u64).is_ok_and(|groups| groups.len() > 1)
    });
    if statements.iter().any(|statement| matches!(statement.what, Instruction::Back(_))) {
        return Err("type `back` and its mark on a line of their own".to_owned());
    }
    for statement in &statements {
        match statement.what.action() {
            Some(Action::Network(NetworkAction::Partition(groups)))
                if groups.len() == 1 && (has_spaced_groups || groups[0].len() == node_count) =>
            {
                return Err("put | between the groups of the partition".to_owned());
            }
            // The `3` of `3,5` would be read as a server.
            Some(Action::Network(NetworkAction::Latency(..))) => {
                number_mistake(line).map_or(Ok(()), Err)?;
            }
            Some(Action::Submit(..)) if has_hash_in_word => {
                return Err("put a value with # in double quotes".to_owned());
            }
            _ => {}
        }
    }
    Ok(statements)
}

/// Reads one statement that is not written as in a play.
fn read_shorthand(app: &App, text: &str) -> Result<Command, String> {
    let (word, rest) = first_word(text);
    let lower_case = word.to_ascii_lowercase();
    let key_verb = app.view().keymap.verb_of_key(word).filter(|_| !rest.starts_with('='));
    let verb = verb_called(&lower_case).or(key_verb).unwrap_or(&lower_case);
    // Some verbs, such as `delay` and `snapshot`, are also settings.
    let setting = setting::parse(text).filter(|_| verb == "set" || verb_named(verb).is_none());
    match (verb, setting) {
        ("partition" | "split", _) => read_groups(app, rest),
        (_, Some(setting)) => setting.and_then(|(name, value)| read_setting(app, name, &value)),
        ("submit", _) if key_verb.is_some() => read_request(app, rest),
        _ if verb != "remove" && client::is_addressed_or_explicit(text) => read_request(app, text),
        _ if key_verb.is_some() => read_verb(app, &format!("{verb} {rest}"), verb),
        _ => read_verb(app, text, verb),
    }
}

/// Reads a client command. Unlike at the client prompt, `as` and `from` are words of the play language.
fn read_request(app: &App, text: &str) -> Result<Command, String> {
    let (word, rest) = first_word(text);
    if is_one_of(word, "get delete del rm") && typed_server::parse(rest).is_some() {
        return Err(format!(
            "`{word}` is for keys: type `crash {rest}` or `why {rest}` for the server, or put the key in quotes"
        ));
    }
    if !has_word(text, "as from") {
        return read_client_command(app, text, RequestTarget::Leader);
    }
    let statement = if is_one_of(word, "submit read") { text } else { &format!("submit {text}") };
    read_as_play(app, statement)
        .map(Command::Statements)
        .map_err(|error| format!("{error}; if that is part of the value, put the value in quotes"))
}

/// Reads a statement of this verb. A verb alone applies to the selected server.
fn read_verb(app: &App, text: &str, verb: &str) -> Result<Command, String> {
    let Err(error) = app.simulation.parse_typed(text) else {
        return read_as_play(app, text).map(Command::Statements);
    };
    match menu::complete_with_server(app, verb) {
        Some(statement) if first_word(text).1.is_empty() => Ok(Command::BareVerb(statement)),
        _ => Err(describe_error(app, text, verb, error)),
    }
}

/// Whether `text` contains any of the space-separated `words` outside quotes.
fn has_word(text: &str, words: &str) -> bool {
    split_unquoted(text, " ").into_iter().any(|word| is_one_of(word, words))
}
