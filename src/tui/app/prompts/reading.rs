//! Chooses the parser for a typed line, and fills in what the line leaves to the window, such as the selected server.

use super::Plan;
use crate::raft::ids::NodeId;
use crate::raft::node::Role;
use crate::raft::text::join_with;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{NetworkAction, RequestTarget};
use crate::sim::play::settings::SETTINGS;
use crate::sim::play::verbs::{Verb, verb_called, verb_named};
use crate::sim::play::{Instruction, Statement, parse_play, typed_server};
use crate::tui::app::bindings::verb_of_key;
use crate::tui::context::window_verbs::{self, WindowCommand};
use crate::tui::parsers::quotes::split_unquoted;
use crate::tui::parsers::{client, first_word, groups, moment, setting};
use crate::tui::state::prompt::LineKind;
use crate::tui::state::{App, SERVERS_MAX};
use crate::tui::toolkit::input::script::ascii_twin;
use crate::tui::toolkit::pace::Speed;
use crate::tui::toolkit::theme::Palette;

impl App {
    /// What a line means now, or why it is refused.
    pub(in crate::tui::app) fn read_line(
        &self,
        kind: LineKind,
        line: &str,
    ) -> Result<Plan, String> {
        let plan = match kind {
            LineKind::Command => self.read_command(line)?,
            LineKind::Client => self
                .read_client(line, self.client_target())
                .map_err(|error| self.key_instead(line).unwrap_or(error))?,
            LineKind::Groups => {
                self.read_groups(line).map_err(|error| self.key_instead(line).unwrap_or(error))?
            }
            LineKind::GoTo => Plan::GoTo(moment::parse(line, self.simulation.view().now(), None)),
            LineKind::Logs => Plan::Logs(line.to_owned()),
            LineKind::Search => Plan::Search(line.to_owned()),
            LineKind::Mark => Plan::Mark(line.trim().to_owned()),
            LineKind::Save | LineKind::Student => {
                self.file_to_save(line)?;
                return Ok(Plan::Window(WindowCommand::Save(line.to_owned())));
            }
        };
        self.check_plan(&plan)?;
        Ok(plan)
    }

    /// The leader, or the selected server if that is a stale leader.
    fn client_target(&self) -> RequestTarget {
        let view = self.simulation.view();
        let selected = self.ui.selected;
        let is_leader = view.node(selected).is_some_and(|node| node.role() == Some(Role::Leader));
        if is_leader && view.leader() != Some(selected) {
            RequestTarget::Node(selected)
        } else {
            RequestTarget::Leader
        }
    }

    fn read_client(&self, line: &str, default_target: RequestTarget) -> Result<Plan, String> {
        let command = client::parse(line)?;
        let target = command.target.unwrap_or(default_target);
        if let RequestTarget::Node(server) = target {
            self.check_server(server)?;
        }
        let submit = |request| Instruction::act(Action::Submit(target, request)).into();
        Ok(Plan::Statements(command.requests.into_iter().map(submit).collect()))
    }

    fn read_groups(&self, text: &str) -> Result<Plan, String> {
        let view = self.simulation.view();
        let text: String = text.chars().map(ascii_twin).collect();
        let mut groups = groups::parse(&text, view.node_count() as u64, view.leader())?;
        // The play parser sorts each group, and a saved run must replay the same action.
        for group in &mut groups {
            group.sort_unstable();
        }
        let action = Action::Network(NetworkAction::Partition(groups));
        Ok(Plan::Statements(vec![Instruction::act(action).into()]))
    }

    /// Reads a line of the `:` prompt.
    fn read_command(&self, line: &str) -> Result<Plan, String> {
        let line = line.trim().trim_start_matches(':');
        if let Some(plan) = self.read_window_command(line) {
            return plan;
        }
        if let Some(statements) = self.read_as_play(line) {
            return Ok(Plan::Statements(statements));
        }
        let parts = split_unquoted(line, ";");
        if let [part] = parts[..] {
            return self.read_shorthand(part);
        }
        let mut statements = Vec::new();
        for part in parts {
            let plan = self.read_command(part)?;
            if plan.statements().is_empty() {
                return Err(format!("type `{part}` on a line of its own"));
            }
            statements.extend_from_slice(plan.statements());
        }
        Ok(Plan::Statements(statements))
    }

    /// `None` if the line is not a command of the window.
    fn read_window_command(&self, line: &str) -> Option<Result<Plan, String>> {
        let view = self.simulation.view();
        let (word, rest) = first_word(line);
        let go_to = |text, sign| Plan::GoTo(moment::parse(text, view.now(), sign));
        let count = if rest.is_empty() { "1" } else { rest };
        let plan = match (word.to_ascii_lowercase().as_str(), rest.to_ascii_lowercase().as_str()) {
            ("q" | "q!" | "qa" | "qa!" | "quit" | "exit", "") => Plan::Quit,
            ("chaos", "") if self.simulation.chaos.is_some() => Plan::StopChaos,
            ("chaos", "" | "on" | "start") => Plan::StartChaos,
            ("chaos", "off" | "stop") => Plan::StopChaos,
            ("chaos", _) => return Some(Err("type `chaos on` or `chaos off`".to_owned())),
            ("logs", "") => Plan::AskForLogs,
            ("logs", _) => Plan::Logs(rest.to_owned()),
            ("help" | "h" | "?" | "man", _) => Plan::Help(rest.to_owned()),
            ("new", _) if !rest.is_empty() => return Some(read_header(rest)),
            ("goto" | "go" | "jump", _) if !rest.is_empty() => {
                go_to(rest.trim_start_matches("to "), None)
            }
            ("goto", "") => return Some(Err("type a tick or a mark, as in `goto 12`".to_owned())),
            ("back" | "rewind", _) if !rest.contains(';') && self.read_as_play(line).is_none() => {
                match rest.strip_prefix("to ") {
                    Some(moment) => go_to(moment, None),
                    None => go_to(count, Some('-')),
                }
            }
            _ => return Some(window_verbs::parse(line, view.leader())?.map(Plan::Window)),
        };
        Some(Ok(plan))
    }

    /// The statements of a line, unless the play language rejects it or would read it differently than a person does.
    fn read_as_play(&self, line: &str) -> Option<Vec<Statement>> {
        let statements = self.simulation.parse_typed(line).ok()?;
        let has_hash_in_word = split_unquoted(line, " ")
            .iter()
            .any(|word| !word.contains('"') && word.trim_start_matches('#').contains('#'));
        let is_misread = |action: &Action| match action {
            // In a play, `12 345` is one group, and `C#` is `C` with a comment.
            Action::Network(NetworkAction::Partition(groups)) => groups.len() == 1,
            Action::Submit(..) => has_hash_in_word,
            _ => false,
        };
        let is_any_misread =
            statements.iter().filter_map(|statement| statement.what.action()).any(is_misread);
        (!is_any_misread).then_some(statements)
    }

    /// Reads one statement that is not written as in a play.
    fn read_shorthand(&self, text: &str) -> Result<Plan, String> {
        let (word, rest) = first_word(text);
        let lower_case = word.to_ascii_lowercase();
        let key_verb = verb_of_key(word).filter(|_| !rest.starts_with('='));
        let verb = verb_called(&lower_case).or(key_verb).unwrap_or(&lower_case);
        if matches!(verb, "partition" | "split") {
            return self.read_groups(rest);
        }
        // Some verbs, such as `delay` and `snapshot`, are also settings.
        let is_verb = verb != "set" && verb_named(verb).is_some();
        let setting = setting::parse(text);
        if !is_verb && let Some(setting) = setting {
            let (name, value) = setting?;
            return self.read_setting(name, &value);
        }
        if key_verb == Some("submit") {
            return self.read_client(rest, self.client_target());
        }
        if client::is_explicit(text) && verb != "remove" {
            if verb != "read" && typed_server::parse(rest).is_some() {
                return Err(format!(
                    "`{word}` is for keys: type `crash {rest}` or `why {rest}` for the server, or put the key in quotes"
                ));
            }
            return self.read_client(text, RequestTarget::Leader);
        }
        let statement = if key_verb.is_some() { &format!("{verb} {rest}") } else { text };
        let error = match self.simulation.parse_typed(statement) {
            Ok(statements) => return Ok(Plan::Statements(statements)),
            Err(error) => error,
        };
        if rest.is_empty()
            && let Some(statement) = self.complete_with_server(verb)
        {
            return Ok(Plan::BareVerb(statement));
        }
        if let Some(Ok((name @ ("delay" | "loss" | "duplicate" | "election"), value))) = setting
            && value.starts_with(|first: char| first.is_ascii_digit())
            && !rest.contains('>')
        {
            let example = verb_named(verb).map_or("", |verb| verb.usage[0]);
            let value = if self.read_setting(name, &value).is_ok() { &value } else { "VALUE" };
            return Err(format!(
                "type `set {name} {value}` to change the setting, or else `{example}`"
            ));
        }
        Err(self.describe_error(text, verb, error))
    }

    fn read_setting(&self, name: &str, value: &str) -> Result<Plan, String> {
        match name {
            "speed" => return Speed::parse(value).map(|speed| Plan::Speed(speed.label)),
            "theme" => {
                let palette = Palette::ALL.into_iter().find(|(_, name)| *name == value);
                let names = join_with("or", Palette::ALL.map(|(_, name)| name));
                return palette
                    .map(|(palette, _)| Plan::Theme(palette))
                    .ok_or(format!("type `theme` and one of {names}"));
            }
            "chaos" => return self.read_command(&format!("chaos {value}")),
            "nodes" => return read_header(&format!("cluster {value}")),
            "seed" => {
                return Err(format!("this setting needs a new cluster: type `new seed {value}`"));
            }
            _ => {}
        }
        let statement = format!("set {name} {value}");
        if let Ok(statements) = self.simulation.parse(&statement) {
            return Ok(Plan::Statements(statements));
        }
        if parse_play(&statement).is_ok() {
            return Err(format!("this setting needs a new cluster: type `new {statement}`"));
        }
        let row =
            SETTINGS.iter().find(|row| row.word == name).expect("the other settings have rows");
        let prefix = if row.is_action() { "" } else { "new " };
        Err(format!(
            "type a line such as `{prefix}set {name} {}` or `{prefix}set {}`. {}",
            row.example,
            row.default_text(),
            row.sentence
        ))
    }

    /// Completes a verb with the next server to be added if it accepts that, or else with the selected server.
    pub(in crate::tui::app) fn complete_with_server(&self, verb: &str) -> Option<Statement> {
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

/// Reads the settings of a new cluster, such as `cluster 3; set prevote on`. A number alone is the cluster's size.
pub(super) fn read_header(text: &str) -> Result<Plan, String> {
    const EXAMPLE: &str = "`new cluster 3; set prevote on`";
    let header =
        if text.parse::<u64>().is_ok() { format!("cluster {text}") } else { text.to_owned() };
    let play = parse_play(&header)
        .map_err(|error| format!("{}; for example, type {EXAMPLE}", error.fault.without_help()))?;
    if !play.statements.is_empty() {
        return Err(format!("`new` takes only settings, such as {EXAMPLE}"));
    }
    if play.setup.nodes > SERVERS_MAX {
        return Err(format!("the window shows at most {SERVERS_MAX} servers"));
    }
    Ok(Plan::NewCluster { header, setup: Box::new(play.setup) })
}
