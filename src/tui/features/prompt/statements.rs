//! Statements at the `:` prompt: as in a play, or as shorthand for a partition, a setting or a client command.

use super::plan::Plan;
use crate::raft::ids::NodeId;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{NetworkAction, RequestTarget};
use crate::sim::play::verbs::{Verb, verb_called, verb_named};
use crate::sim::play::{Statement, typed_server};
use crate::tui::app::bindings::verb_of_key;
use crate::tui::parsers::quotes::split_unquoted;
use crate::tui::parsers::{client, first_word, groups, is_one_of, setting};
use crate::tui::state::App;

impl App {
    pub(crate) fn read_statements(&self, line: &str) -> Result<Plan, String> {
        let line = split_unquoted(line, " #").first().copied().unwrap_or_default();
        let error = match self.read_as_play(line) {
            Ok(statements) => return Ok(Plan::Statements(statements)),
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
                return self
                    .read_shorthand(part)
                    .map_err(|error| self.suggest_command(part).unwrap_or(error));
            }
            _ => {}
        }
        let mut statements = Vec::new();
        for part in parts {
            let plan = self.read_command(part)?;
            // Shorthand resolves `leader` now, but earlier statements on the line may change the leader. Only the play
            // language resolves it when the statement runs.
            let needs_leader = part.to_ascii_lowercase().contains("leader")
                && !client::is_explicit(part)
                && self.simulation.parse(part).is_err();
            if plan.statements().is_empty() || (needs_leader && !statements.is_empty()) {
                return Err(format!("type `{part}` on a line of its own"));
            }
            statements.extend_from_slice(plan.statements());
        }
        Ok(Plan::Statements(statements))
    }

    /// Parses a line of the play language. Refuses lines that parse but probably mean something else, such as a value
    /// with `#`, which starts a comment.
    pub(crate) fn read_as_play(&self, line: &str) -> Result<Vec<Statement>, String> {
        let statements = self
            .simulation
            .parse_typed(line)
            .map_err(|error| error.fault.without_help().to_string())?;
        let has_hash_in_word =
            split_unquoted(line, " ").iter().any(|word| !word.contains('"') && word.contains('#'));
        let node_count = self.simulation.view().node_count();
        let has_spaced_groups = line.split([';', ':']).any(|part| {
            is_one_of(first_word(part).0, "partition split")
                && !part.contains('|')
                && groups::groups(part, node_count as u64).is_ok_and(|groups| groups.len() > 1)
        });
        for statement in &statements {
            match statement.what.action() {
                Some(Action::Network(NetworkAction::Partition(groups)))
                    if groups.len() == 1
                        && (has_spaced_groups || groups[0].len() == node_count) =>
                {
                    return Err("put | between the groups of the partition".to_owned());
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
    fn read_shorthand(&self, text: &str) -> Result<Plan, String> {
        let (word, rest) = first_word(text);
        let lower_case = word.to_ascii_lowercase();
        let key_verb = verb_of_key(word).filter(|_| !rest.starts_with('='));
        let verb = verb_called(&lower_case).or(key_verb).unwrap_or(&lower_case);
        // Some verbs, such as `delay` and `snapshot`, are also settings.
        let setting = setting::parse(text).filter(|_| verb == "set" || verb_named(verb).is_none());
        match (verb, setting) {
            ("partition" | "split", _) => self.read_groups(rest),
            (_, Some(setting)) => setting.and_then(|(name, value)| self.read_setting(name, &value)),
            ("submit", _) if key_verb.is_some() => self.read_request(rest),
            _ if verb != "remove" && client::is_addressed_or_explicit(text) => {
                self.read_request(text)
            }
            _ if key_verb.is_some() => self.read_verb(&format!("{verb} {rest}"), verb),
            _ => self.read_verb(text, verb),
        }
    }

    /// Reads a client command. Unlike at the client prompt, `as` and `from` are words of the play language.
    fn read_request(&self, text: &str) -> Result<Plan, String> {
        let (word, rest) = first_word(text);
        if is_one_of(word, "get delete del rm") && typed_server::parse(rest).is_some() {
            return Err(format!(
                "`{word}` is for keys: type `crash {rest}` or `why {rest}` for the server, or put the key in quotes"
            ));
        }
        if !has_word(text, "as from") {
            return self.read_client_command(text, RequestTarget::Leader);
        }
        let statement =
            if is_one_of(word, "submit read") { text } else { &format!("submit {text}") };
        self.read_as_play(statement).map(Plan::Statements).map_err(|error| {
            format!("{error}; if that is part of the value, put the value in quotes")
        })
    }

    /// Reads a statement of this verb. A verb alone applies to the selected server.
    fn read_verb(&self, text: &str, verb: &str) -> Result<Plan, String> {
        let Err(error) = self.simulation.parse_typed(text) else {
            return self.read_as_play(text).map(Plan::Statements);
        };
        match self.complete_with_server(verb) {
            Some(statement) if first_word(text).1.is_empty() => Ok(Plan::BareVerb(statement)),
            _ => Err(self
                .suggest_setting(text, verb)
                .unwrap_or_else(|| self.describe_error(text, verb, error))),
        }
    }

    /// Gives a verb its argument: the next unused server if the verb accepts it, or else the selected one.
    pub(crate) fn complete_with_server(&self, verb: &str) -> Option<Statement> {
        if !verb_named(verb).is_some_and(Verb::acts) {
            return None;
        }
        let view = self.view();
        let servers = [NodeId::at_slot(view.cluster.node_count()), view.selected().id()];
        servers
            .into_iter()
            .find_map(|server| self.simulation.parse(&format!("{verb} {server}")).ok()?.pop())
    }
}

/// Whether `text` contains any of the space-separated `words` outside quotes.
fn has_word(text: &str, words: &str) -> bool {
    split_unquoted(text, " ").into_iter().any(|word| is_one_of(word, words))
}
