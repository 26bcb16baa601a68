//! The sentence above the prompt that says what Enter will do.

use super::plan::Plan;
use super::reading::read_line;
use crate::raft::node::Role;
use crate::raft::node::event::words::nodes;
use crate::raft::text::{join_with, short};
use crate::sim::cluster::action::{NetworkAction, NodeAction, Request, RequestTarget};
use crate::sim::cluster::{Action, NodeView};
use crate::sim::play::condition::Condition;
use crate::sim::play::print::statement_text;
use crate::sim::play::settings::SETTINGS;
use crate::sim::play::verbs::{request_text, verb_named};
use crate::sim::play::{Instruction, Statement, typed_server};
use crate::tui::features::lesson::hand_in;
use crate::tui::feed::filter::FeedFilter;
use crate::tui::parsers::moment::Destination;
use crate::tui::parsers::{client, first_word, groups};
use crate::tui::state::App;
use crate::tui::state::prompt::{Preview, Prompt, PromptKind};
use crate::tui::view_model::window_verbs::WindowCommand;

/// A line that repeats a statement more often than this is not parsed for the preview.
const REPETITIONS_MAX: u64 = 200;

pub(super) fn preview(app: &App, prompt: &Prompt) -> Preview {
    let kind = prompt.kind();
    let line = prompt.text().trim();
    let cluster_size = app.simulation.view().node_count() as u64;
    let mut preview = Preview::default();
    if kind == PromptKind::Client && (line.is_empty() || prompt.has_suggestion()) {
        preview.advice = advice_for_client(app);
    }
    if line.is_empty() && kind != PromptKind::Groups {
        if matches!(kind, PromptKind::Mark | PromptKind::GoTo)
            && let Ok(plan) = read_line(app, kind, line)
        {
            preview.effect = describe_plan(app, &plan);
        }
        return preview;
    }
    if kind == PromptKind::Command && repetitions(line) > REPETITIONS_MAX {
        "repeats these statements (too many to preview)".clone_into(&mut preview.effect);
        return preview;
    }
    match read_line(app, kind, line) {
        Ok(plan) => {
            preview.effect = describe_plan(app, &plan);
            match (&plan, plan.statements().first().and_then(|first| first.what.action())) {
                (_, Some(Action::Network(NetworkAction::Partition(named)))) => {
                    preview.groups = groups::with_remainder(named, cluster_size);
                }
                (Plan::BareVerb(_), Some(Action::Node(_, action))) => {
                    advice_for_ambiguous_verb(action).clone_into(&mut preview.advice);
                }
                (_, Some(Action::Node(_, NodeAction::Pause))) => {
                    "to crash a server instead, type `crash`".clone_into(&mut preview.advice);
                }
                _ => {}
            }
        }
        // While a word can still be completed, the list of completions is the better advice.
        Err(_) if kind == PromptKind::Command && !prompt.candidates().is_empty() => {}
        Err(refusal) => preview.advice = refusal,
    }
    preview
}

/// Mentions retries only to a user who has sent a command before, and only while a client waits for its answer.
fn advice_for_client(app: &App) -> String {
    let may_retry = !app.ui.preferences.client_commands.lines().is_empty()
        && app.simulation.view().nodes().any(|node| node.waiting().next().is_some());
    let retry = if may_retry { "; for a retry, send x=5 c1:1 twice" } else { "" };
    format!("type {}{retry}", client::FORMS)
}

fn describe_plan(app: &App, plan: &Plan) -> String {
    let end = app.simulation.history().end_tick();
    match plan {
        Plan::Statements(_) | Plan::BareVerb(_) => match plan.statements() {
            [] => "does nothing".to_owned(),
            [statement] => describe_statement(app, statement),
            statements => {
                let texts: Vec<_> = statements.iter().map(statement_text).collect();
                format!("runs `{}`", texts.join("; "))
            }
        },
        Plan::Window(command) => describe_window_command(app, command),
        Plan::GoTo(Destination::Tick(tick)) if *tick > end => {
            format!("goes to tick {end}, where the run ends so far")
        }
        Plan::GoTo(Destination::Tick(tick)) => format!("goes to tick {tick}"),
        Plan::GoTo(Destination::Named(name)) => format!("goes to the moment `{name}`"),
        Plan::NewCluster(cluster) => {
            format!("starts {}; u returns to this run{}", cluster.description, cluster.advice)
        }
        Plan::Speed(label) => format!("sets the speed to {label}"),
        Plan::Theme(palette) => format!("sets the colours to `{}`", palette.name()),
        Plan::Help(search) if search.is_empty() => "opens the help".to_owned(),
        Plan::Help(search) => format!("searches the help for \"{search}\""),
        Plan::AskForLogs | Plan::Logs(_) => "starts from your own logs".to_owned(),
        Plan::Search(query) => format!("searches for \"{query}\""),
        Plan::Mark(name) if name.is_empty() => "marks this moment".to_owned(),
        Plan::ReturnToMark => "returns to the mark".to_owned(),
        Plan::Mark(name) => format!("names this moment `{name}`"),
        Plan::StartChaos => "runs the clock, with random faults and requests".to_owned(),
        Plan::StopChaos => "stops the random faults".to_owned(),
        Plan::Practice(Some(problem)) => format!("opens {problem}"),
        Plan::Practice(None) => {
            "opens a random exam problem; add a number to choose one".to_owned()
        }
        Plan::Reload => "reads the play's file again, and keeps your place".to_owned(),
        Plan::ShowLectureTime(true) => "shows the elapsed and planned time".to_owned(),
        Plan::ShowLectureTime(false) => "hides the elapsed and planned time".to_owned(),
        Plan::Quit => "quits".to_owned(),
    }
}

fn describe_window_command(app: &App, command: &WindowCommand) -> String {
    let fixed_text = match command {
        WindowCommand::Filter(FeedFilter::Off) => "shows all events",
        WindowCommand::Filter(filter) => {
            return format!("shows only the events that match {filter}");
        }
        WindowCommand::Save(name) if name.is_empty() => "asks for a name to save under",
        WindowCommand::Save(name) => {
            return hand_in::describe_saving(app, name).unwrap_or_else(|refusal| refusal);
        }
        WindowCommand::Open(name) if !name.is_empty() => {
            return format!("opens {}", app.ui.preferences.expand_home(name));
        }
        WindowCommand::Open(_) | WindowCommand::Lessons => "lists the lessons and plays",
        WindowCommand::Rules => "lists the rules of Raft",
        WindowCommand::Safety => "lists the invariants",
        WindowCommand::Find(_) => "searches for the shortest path to such a state, and takes it",
        WindowCommand::Help => "opens the help",
        WindowCommand::New => "starts a new cluster; u returns to this run",
        WindowCommand::Load if app.simulation.view().load().is_some() => {
            "stops the client that writes all the time"
        }
        WindowCommand::Load => "starts a client that writes all the time; `open FILE` opens a file",
        WindowCommand::AskNode(server) => return format!("explains the state of {server}"),
        WindowCommand::AskSelected => "explains the selected thing",
        WindowCommand::Ask(_) | WindowCommand::AskWrite(_) | WindowCommand::WhatIf(_) => {
            "answers this question"
        }
    };
    fixed_text.to_owned()
}

fn describe_statement(app: &App, statement: &Statement) -> String {
    match statement.what.action() {
        Some(Action::Submit(target, request)) => {
            format!("{}: {}", describe_target(app, *target), describe_request(request))
        }
        Some(Action::Network(NetworkAction::Partition(named))) => {
            let groups = groups::with_remainder(named, app.simulation.view().node_count() as u64);
            let groups: Vec<_> = groups.into_iter().map(nodes).collect();
            format!("splits the network into {}", groups.join(" | "))
        }
        _ => {
            let text = statement_text(statement);
            let (verb, arguments) = first_word(&text);
            let description = match SETTINGS.iter().find(|row| row.word == first_word(arguments).0)
            {
                Some(setting) if verb == "set" => setting.sentence,
                _ => verb_named(verb).map_or("", |verb| verb.sentence),
            };
            let remark = remark_on_until(app, &statement.what);
            format!("runs `{text}`. {}", remark.unwrap_or(description))
        }
    }
}

/// A remark if `until` ignores earlier events, or already holds.
fn remark_on_until(app: &App, instruction: &Instruction) -> Option<&'static str> {
    let Instruction::Until { condition, .. } = instruction else { return None };
    let is_counter = |part| matches!(part, &Condition::Sent(..) | &Condition::Rejected(..));
    if condition.asks_for_event() {
        Some("Only new events count: it ticks until the next one.")
    } else if app.simulation.history().current_run().evaluate(condition).is_err() {
        None
    } else if condition.parts().iter().any(is_counter) {
        Some("It already holds; `reset counters` counts from now.")
    } else {
        Some("It already holds, so it does not wait.")
    }
}

fn describe_target(app: &App, target: RequestTarget) -> String {
    let view = app.simulation.view();
    let server = typed_server::resolve(target, view.leader());
    // In a role play, the user may know only what the played server knows.
    if app.view().playing_as.is_some() {
        return match target {
            RequestTarget::Node(server) => format!("sends to {server}"),
            RequestTarget::Leader => "sends to the leader".to_owned(),
        };
    }
    let Some(server) = server else {
        return "will be refused, because there is no leader".to_owned();
    };
    let node = view.node(server);
    let role = match node.and_then(NodeView::role) {
        _ if node.is_some_and(|node| app.simulation.facts().is_stale_leader(node)) => {
            "a stale leader"
        }
        _ if view.leader() == Some(server) => "the leader",
        Some(Role::Leader) => "a leader",
        Some(_) => "which is not the leader",
        None => "which is down",
    };
    format!("sends to {server}, {role}")
}

fn describe_request(request: &Request) -> String {
    match request {
        Request::Set { key, value } => format!("set {} to {}", short(key), short(value)),
        Request::Get { key } => format!("get {}", short(key)),
        Request::Delete { key } => format!("delete {}", short(key)),
        Request::Read { key } => format!("read {} without a log entry", short(key)),
        Request::Numbered { serial, what } => {
            format!(
                "{}, as command {} of client {}",
                describe_request(what),
                serial.number,
                serial.client
            )
        }
        Request::Together(requests) => join_with("and", requests.iter().map(describe_request)),
        _ => request_text(request),
    }
}

/// Advice for a user who expects a verb to work as in other programs, for example `pause` to stop the clock.
fn advice_for_ambiguous_verb(action: &NodeAction) -> &'static str {
    match action {
        NodeAction::Pause | NodeAction::Resume => {
            "to pause or run the clock instead, press Esc, then space; q quits"
        }
        NodeAction::Restart => "to run the clock instead, press Esc, then space; R resets the run",
        NodeAction::Crash => "to quit instead, press Esc, then q",
        _ => "",
    }
}

/// An upper bound on how often a line repeats a statement. Expanding a long `repeat` for each key would delay typing.
fn repetitions(line: &str) -> u64 {
    let line = line.to_ascii_lowercase();
    let counts = line.split("repeat ").skip(1).map(|rest| {
        let count = rest.split([':', ';']).next().unwrap_or(rest).trim();
        count.parse().unwrap_or(if count.contains('$') { u64::MAX } else { 1 })
    });
    counts.fold(1, u64::saturating_mul)
}
