//! Chooses the parser for a typed line, and fills in defaults, such as the selected server.

use super::hints::{check_server, suggest_key};
use super::new_cluster::{advise_new_cluster, read_new_cluster, read_textbook_command};
use super::plan::{Plan, check_plan, mark_names};
use super::statements::{read_as_play, read_statements};
use crate::raft::node::Role;
use crate::raft::text::join_with;
use crate::session::course::practice::Problem;
use crate::sim::cluster::Action;
use crate::sim::cluster::action::{NetworkAction, RequestTarget};
use crate::sim::play::settings::SETTINGS;
use crate::sim::play::{Instruction, parse_play};
use crate::tui::features::lesson::hand_in;
use crate::tui::parsers::moment::Destination;
use crate::tui::parsers::{client, first_word, groups, moment};
use crate::tui::state::prompt::PromptKind;
use crate::tui::state::{App, SERVERS_MAX};
use crate::tui::toolkit::input::script::ascii_equivalent;
use crate::tui::toolkit::pace::Speed;
use crate::tui::toolkit::theme::Palette;
use crate::tui::view_model::window_verbs::{self, WindowCommand};

/// What a line means now, or why it is refused.
pub(super) fn read_line(app: &App, kind: PromptKind, line: &str) -> Result<Plan, String> {
    let plan = match kind {
        PromptKind::Command => read_command(app, line)?,
        PromptKind::Client => read_client_command(app, line, client_target(app))
            .map_err(|error| suggest_key(app, line).unwrap_or(error))?,
        PromptKind::Groups => {
            read_groups(app, line).map_err(|error| suggest_key(app, line).unwrap_or(error))?
        }
        PromptKind::GoTo if line.trim().is_empty() => go_to_only_mark(app)?,
        PromptKind::GoTo => Plan::GoTo(moment::parse(line, app.simulation.view().now(), None)),
        PromptKind::Search => Plan::Search(line.to_owned()),
        PromptKind::Mark => Plan::Mark(line.trim().to_owned()),
        PromptKind::Save | PromptKind::Student => {
            hand_in::describe_saving(app, line)?;
            return Ok(Plan::Window(WindowCommand::Save(line.to_owned())));
        }
    };
    check_plan(app, &plan)?;
    Ok(plan)
}

fn go_to_only_mark(app: &App) -> Result<Plan, String> {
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
        (1, None) => Ok(Plan::ReturnToMark),
        (1, Some(name)) => Ok(Plan::GoTo(Destination::Named((*name).to_owned()))),
        (count, _) => Err(format!("there are {count} marks: type a name or a tick")),
    }
}

/// The leader, or the selected server if that is a stale leader.
fn client_target(app: &App) -> RequestTarget {
    let view = app.simulation.view();
    let selected = app.ui.selected;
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
) -> Result<Plan, String> {
    let command = client::parse(line)?;
    let target = command.target.unwrap_or(default_target);
    if let RequestTarget::Node(server) = target {
        check_server(app, server)?;
    }
    let submit = |request| Instruction::act(Action::Submit(target, request)).into();
    Ok(Plan::Statements(command.requests.into_iter().map(submit).collect()))
}

pub(super) fn read_groups(app: &App, text: &str) -> Result<Plan, String> {
    let view = app.simulation.view();
    let text: String = text.chars().map(ascii_equivalent).collect();
    let mut groups = groups::parse(&text, view.node_count() as u64, view.leader())?;
    // The play parser sorts each group, and a saved run must replay the same action.
    for group in &mut groups {
        group.sort_unstable();
    }
    let action = Action::Network(NetworkAction::Partition(groups));
    Ok(Plan::Statements(vec![Instruction::act(action).into()]))
}

/// Reads a line of the `:` prompt.
pub(super) fn read_command(app: &App, line: &str) -> Result<Plan, String> {
    let line = line.trim().trim_start_matches(':');
    read_window_command(app, line).unwrap_or_else(|| read_statements(app, line))
}

/// `None` if the line is not a command of the window.
fn read_window_command(app: &App, line: &str) -> Option<Result<Plan, String>> {
    let view = app.simulation.view();
    let (word, rest) = first_word(line);
    let go_to = |text, sign| Plan::GoTo(moment::parse(text, view.now(), sign));
    let count = if rest.is_empty() { "1" } else { rest };
    let plan = match (word.to_ascii_lowercase().as_str(), rest.to_ascii_lowercase().as_str()) {
        ("q" | "q!" | "qa" | "qa!" | "quit" | "exit", "") => Plan::Quit,
        ("chaos", "") if app.simulation.chaos.is_some() => Plan::StopChaos,
        ("chaos", "" | "on" | "start") => Plan::StartChaos,
        ("chaos", "off" | "stop") => Plan::StopChaos,
        ("chaos", _) => return Some(Err("type `chaos on` or `chaos off`".to_owned())),
        ("plan", "") => Plan::ShowLectureTime(!app.ui.preferences.shows_lecture_time),
        ("plan", "on") => Plan::ShowLectureTime(true),
        ("plan", "off") => Plan::ShowLectureTime(false),
        ("plan", _) => return Some(Err("type `plan on` or `plan off`".to_owned())),
        ("practice" | "practise", "") => Plan::Practice(None),
        // `practice = 5` is a write.
        ("practice" | "practise", _) if !rest.contains('=') => {
            return Some(Problem::named(line, 0)?.map(|problem| Plan::Practice(Some(problem))));
        }
        ("reload", "") => Plan::Reload,
        ("reload", _) => {
            return Some(Err(
                "`reload` takes no arguments: it reads the open play again".to_owned()
            ));
        }
        ("logs", "") => Plan::AskForLogs,
        ("logs", _) => Plan::Logs(rest.to_owned()),
        ("help" | "h" | "?" | "man", _) => Plan::Help(rest.to_owned()),
        ("textbook", "" | "on") | ("new", "textbook") => {
            return Some(read_textbook_command(app, "", true));
        }
        ("textbook", "off") => return Some(read_textbook_command(app, "", false)),
        ("textbook", _) if rest.starts_with("off;") => {
            return Some(read_textbook_command(app, rest.trim_start_matches("off;").trim(), false));
        }
        ("textbook", _) => return Some(read_textbook_command(app, rest, true)),
        ("new", _) if !rest.is_empty() => return Some(read_new_cluster(app, rest)),
        ("go" | "jump", words)
            if first_word(words).0 == "back" && !mark_names(app).contains(rest) =>
        {
            return Some(read_command(app, rest));
        }
        ("goto" | "go" | "jump", _) if !rest.is_empty() => {
            go_to(rest.trim_start_matches("to "), None)
        }
        ("goto", "") => return Some(Err("type a tick or a mark, as in `goto 12`".to_owned())),
        ("back" | "rewind", _) if !rest.contains(';') && read_as_play(app, line).is_err() => {
            match rest.strip_prefix("to ") {
                Some(moment) => go_to(moment, None),
                None => go_to(count, Some('-')),
            }
        }
        _ => return Some(window_verbs::parse(line, view.leader())?.map(Plan::Window)),
    };
    Some(Ok(plan))
}

pub(super) fn read_setting(app: &App, name: &str, value: &str) -> Result<Plan, String> {
    match name {
        "speed" => return Speed::parse(value).map(|speed| Plan::Speed(speed.label)),
        "theme" => {
            let palette = Palette::ALL.into_iter().find(|(_, name)| *name == value);
            let names = join_with("or", Palette::ALL.map(|(_, name)| name));
            return palette
                .map(|(palette, _)| Plan::Theme(palette))
                .ok_or(format!("type `theme` and one of {names}"));
        }
        "chaos" => return read_command(app, &format!("chaos {value}")),
        "nodes" if !value.parse().is_ok_and(|count| (1..=SERVERS_MAX).contains(&count)) => {
            return Err(format!("type `nodes` and a number from 1 to {SERVERS_MAX}"));
        }
        "nodes" => return read_new_cluster(app, &format!("cluster {value}")),
        "seed" => {
            return Err(advise_new_cluster(&format!("seed {value}")));
        }
        _ => {}
    }
    let statement = format!("set {name} {value}");
    if let Ok(statements) = app.simulation.parse(&statement) {
        return Ok(Plan::Statements(statements));
    }
    if parse_play(&statement).is_ok() {
        return Err(advise_new_cluster(&statement));
    }
    let row = SETTINGS.iter().find(|row| row.word == name).expect("the other settings have rows");
    let prefix = if row.is_action() { "" } else { "new " };
    Err(format!(
        "type a line such as `{prefix}set {name} {}` or `{prefix}set {}`. {}",
        row.example,
        row.default_text(),
        row.sentence
    ))
}
