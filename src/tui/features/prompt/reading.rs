//! Chooses the parser for a typed line, and fills in defaults, such as the selected server.

use super::command::{Command, check_command, mark_names};
use super::hints::{check_server, suggest_key};
use super::new_cluster::{advise_new_cluster, read_new_cluster};
use super::statements::read_statements;
use super::verbs::read_window_command;
use crate::raft::node::Role;
use crate::raft::text::join_with;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{NetworkAction, RequestTarget};
use crate::sim::play::settings::SETTINGS;
use crate::sim::play::{Instruction, parse_play};
use crate::tui::features::saving::hand_in;
use crate::tui::parsers::moment::{self, Destination};
use crate::tui::parsers::{client, first_word, groups, is_one_of};
use crate::tui::state::{App, PromptKind, SERVERS_MAX};
use crate::tui::toolkit::input::script::ascii_equivalent;
use crate::tui::toolkit::pace::Speed;
use crate::tui::toolkit::theme::Palette;

/// What a line means now, or why it is refused.
pub(super) fn read_line(app: &App, kind: PromptKind, line: &str) -> Result<Command, String> {
    let command = match kind {
        PromptKind::Command => read_command(app, line)?,
        PromptKind::Client if is_about_retries(line) => read_command(app, line)?,
        PromptKind::Client => read_client_command(app, line, client_target(app))
            .map_err(|error| suggest_key(app, line).unwrap_or(error))?,
        PromptKind::Groups => {
            read_groups(app, line).map_err(|error| suggest_key(app, line).unwrap_or(error))?
        }
        PromptKind::GoTo if line.trim().is_empty() => go_to_only_mark(app)?,
        PromptKind::GoTo => Command::GoTo(moment::parse(line, app.simulation.view().now(), None)),
        PromptKind::Search => Command::Search(line.to_owned()),
        PromptKind::Mark => Command::Mark(line.trim().to_owned()),
        PromptKind::Save | PromptKind::Student => {
            hand_in::describe_saving(app, line)?;
            return Ok(Command::Save(line.to_owned()));
        }
    };
    check_command(app, &command)?;
    Ok(command)
}

/// Whether a line at the client's prompt is the statement `retry` or `drop answer`.
fn is_about_retries(line: &str) -> bool {
    let (verb, rest) = first_word(line);
    let drops_answer = is_one_of(verb, "drop") && is_one_of(first_word(rest).0, "answer");
    drops_answer || (is_one_of(verb, "retry resend") && !client::is_explicit(line))
}

fn go_to_only_mark(app: &App) -> Result<Command, String> {
    let history = app.simulation.history();
    let mut names = mark_names(app);
    let return_mark = history.return_mark();
    // A name for the moment of the latest mark is not a second mark.
    if let Some(mark) = return_mark {
        let tree = history.tree();
        for (name, moment) in history.marks() {
            if tree.owner(moment) == tree.owner(mark.moment()) {
                names.remove(name);
            }
        }
    }
    match (names.len() + usize::from(return_mark.is_some()), names.first()) {
        (0, _) => Err("there is no mark yet: type a tick, +N or -N".to_owned()),
        (1, None) => Ok(Command::ReturnToMark),
        (1, Some(name)) => Ok(Command::GoTo(Destination::Named((*name).to_owned()))),
        (count, _) => Err(format!("there are {count} marks: type a name or a tick")),
    }
}

/// The leader, or the selected server if that is a stale leader.
fn client_target(app: &App) -> RequestTarget {
    let view = app.simulation.view();
    let selected = app.ui.selection.server();
    let is_leader = view.node(selected).is_some_and(|node| node.role() == Some(Role::Leader));
    if is_leader && view.leader() != Some(selected) {
        RequestTarget::Node(selected)
    } else {
        RequestTarget::Leader
    }
}

pub(super) fn read_client_command(
    app: &App,
    line: &str,
    default_target: RequestTarget,
) -> Result<Command, String> {
    let command = client::parse(line)?;
    let target = command.target.unwrap_or(default_target);
    if let RequestTarget::Node(server) = target {
        check_server(app, server)?;
    }
    let submit = |request| Instruction::act(Action::Submit(target, request)).into();
    Ok(Command::Statements(command.requests.into_iter().map(submit).collect()))
}

pub(super) fn read_groups(app: &App, text: &str) -> Result<Command, String> {
    let view = app.simulation.view();
    let text: String = text.chars().map(ascii_equivalent).collect();
    let mut groups = groups::parse(&text, view.node_count() as u64, view.leader())?;
    // The play parser sorts each group, and a saved run must replay the same action.
    for group in &mut groups {
        group.sort_unstable();
    }
    let action = Action::Network(NetworkAction::Partition(groups));
    Ok(Command::Statements(vec![Instruction::act(action).into()]))
}

/// Reads a line of the `:` prompt.
pub(super) fn read_command(app: &App, line: &str) -> Result<Command, String> {
    let line = line.trim().trim_start_matches(':');
    read_window_command(app, line).unwrap_or_else(|| read_statements(app, line))
}

pub(super) fn read_setting(app: &App, name: &str, value: &str) -> Result<Command, String> {
    match name {
        "speed" => return Speed::parse(value).map(|speed| Command::Speed(speed.label)),
        "theme" => {
            let palette = Palette::ALL.into_iter().find(|(_, name)| *name == value);
            let names = join_with("or", Palette::ALL.map(|(_, name)| name));
            return palette
                .map(|(palette, _)| Command::Theme(palette))
                .ok_or(format!("type `theme` and one of {names}"));
        }
        "chaos" => return read_command(app, &format!("chaos {value}")),
        "nodes" if !value.parse().is_ok_and(|count| (1..=SERVERS_MAX).contains(&count)) => {
            return Err(format!("type `nodes` and a number from 1 to {SERVERS_MAX}"));
        }
        "nodes" => return read_new_cluster(app, &format!("cluster {value}")),
        "seed" => {
            return Err(advise_new_cluster(app, &format!("seed {value}")));
        }
        _ => {}
    }
    let statement = format!("set {name} {value}");
    if let Ok(statements) = app.simulation.parse(&statement) {
        return Ok(Command::Statements(statements));
    }
    let Err(error) = parse_play(&statement) else {
        return Err(advise_new_cluster(app, &statement));
    };
    let row = SETTINGS.iter().find(|row| row.word == name).expect("the other settings have rows");
    let prefix = if row.is_action() { "" } else { "new " };
    let examples =
        format!("`{prefix}set {name} {}` or `{prefix}set {}`", row.example, row.default_text());
    if value.is_empty() {
        return Err(format!("type a line such as {examples}. {}", row.sentence));
    }
    Err(format!("{}; as in {examples}", error.fault.without_help()))
}
