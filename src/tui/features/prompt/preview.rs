//! The sentence above the prompt that says what Enter will do.

use super::command::Command;
use super::reading::read_line;
use super::state::{Preview, Prompt};
use crate::raft::command::key_text;
use crate::raft::node::Role;
use crate::raft::node::event::words::nodes;
use crate::raft::text::{join_with, short};
use crate::sim::cluster::action::{NetworkAction, NodeAction, Request, RequestTarget};
use crate::sim::cluster::event::clauses::asked_to;
use crate::sim::cluster::{Action, NodeView};
use crate::sim::play::condition::Condition;
use crate::sim::play::print::statement_text;
use crate::sim::play::settings::SETTINGS;
use crate::sim::play::verbs::{request_text, verb_named};
use crate::sim::play::{Instruction, Statement, typed_server};
use crate::tui::features::saving::hand_in;
use crate::tui::feed::filter::FeedFilter;
use crate::tui::parsers::moment::Destination;
use crate::tui::parsers::why::Why;
use crate::tui::parsers::{client, first_word, groups};
use crate::tui::state::{App, PromptKind};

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
            && let Ok(command) = read_line(app, kind, line)
        {
            preview.effect = describe_command(app, &command);
        }
        return preview;
    }
    if kind == PromptKind::Command && repetitions(line) > REPETITIONS_MAX {
        "repeats these statements (too many to preview)".clone_into(&mut preview.effect);
        return preview;
    }
    match read_line(app, kind, line) {
        Ok(command) => {
            preview.effect = describe_command(app, &command);
            match (&command, command.statements().first().and_then(|first| first.what.action())) {
                (_, Some(Action::Network(NetworkAction::Partition(named)))) => {
                    preview.groups = groups::with_remainder(named, cluster_size);
                }
                (Command::BareVerb(_), Some(Action::Node(_, action))) => {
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
    let may_retry = !app.preferences.client_commands.lines().is_empty()
        && app.simulation.view().nodes().any(|node| node.waiting().next().is_some());
    let retry = if may_retry { "; for a retry, send x=5 c1:1 twice" } else { "" };
    format!("type {}{retry}", client::FORMS)
}

fn describe_command(app: &App, command: &Command) -> String {
    let end = app.simulation.history().end_tick();
    match command {
        Command::Statements(_) | Command::BareVerb(_) => match command.statements() {
            [] => "does nothing".to_owned(),
            [statement] => describe_statement(app, statement),
            statements => {
                let texts: Vec<_> = statements.iter().map(statement_text).collect();
                format!("runs `{}`", texts.join("; "))
            }
        },
        Command::Why(Why::Server(server)) => format!("explains the state of {server}"),
        Command::Why(Why::Selection) => "explains the selected thing".to_owned(),
        Command::Why(_) => "answers this question".to_owned(),
        Command::Filter(FeedFilter::Off) => "shows all events".to_owned(),
        Command::Filter(filter) => format!("shows only the events that match {filter}"),
        Command::Find(_) => {
            "searches for the shortest path to such a state, and takes it".to_owned()
        }
        Command::Rules => "lists the rules of Raft".to_owned(),
        Command::Safety => "lists the invariants".to_owned(),
        Command::Open(name) if !name.is_empty() => {
            format!("opens {}", app.preferences.expand_home(name))
        }
        Command::Open(_) | Command::Lessons => "lists the lessons and plays".to_owned(),
        Command::Save(name) if name.is_empty() => "asks for a name to save under".to_owned(),
        Command::Save(name) => {
            hand_in::describe_saving(app, name).unwrap_or_else(|refusal| refusal)
        }
        Command::ToggleLoad if app.simulation.view().load().is_some() => {
            "stops the client that writes all the time".to_owned()
        }
        Command::ToggleLoad => {
            "starts a client that writes all the time; `open FILE` opens a file".to_owned()
        }
        Command::DefaultCluster => "starts a new cluster; u returns to this run".to_owned(),
        Command::GoTo(Destination::Tick(tick)) if *tick > end => {
            format!("goes to tick {end}, where the run ends so far")
        }
        Command::GoTo(Destination::Tick(tick)) => format!("goes to tick {tick}"),
        Command::GoTo(Destination::Named(name)) => format!("goes to the moment `{name}`"),
        Command::NewCluster(cluster) => {
            format!("starts {}; u returns to this run{}", cluster.description, cluster.advice)
        }
        Command::Speed(label) => format!("sets the speed to {label}"),
        Command::Theme(palette) => format!("sets the colours to `{}`", palette.name()),
        Command::Help(search) if search.is_empty() => "opens the help".to_owned(),
        Command::Help(search) => format!("searches the help for \"{search}\""),
        Command::AskForLogs | Command::Logs(_) => "starts from your own logs".to_owned(),
        Command::Search(query) => format!("searches for \"{query}\""),
        Command::Mark(name) if name.is_empty() => "marks this moment".to_owned(),
        Command::ReturnToMark => "returns to the mark".to_owned(),
        Command::Mark(name) => format!("names this moment `{name}`"),
        Command::StartChaos => "runs the clock, with random faults and requests".to_owned(),
        Command::StopChaos => "stops the random faults".to_owned(),
        Command::Practice(Some(problem)) => format!("opens {problem}"),
        Command::Practice(None) => {
            "opens a random exam problem; add a number to choose one".to_owned()
        }
        Command::Reload => "reads the play's file again, and keeps your place".to_owned(),
        Command::ShowLectureTime(true) => "shows the elapsed and planned time".to_owned(),
        Command::ShowLectureTime(false) => "hides the elapsed and planned time".to_owned(),
        Command::Quit => "quits".to_owned(),
    }
}

fn describe_statement(app: &App, statement: &Statement) -> String {
    match statement.what.action() {
        Some(Action::Submit(target, request)) => {
            let tip = follower_read_tip(app, *target, request);
            format!("{}: {}{tip}", describe_target(app, *target), describe_request(request))
        }
        Some(Action::Retry(_, choice)) => {
            match app.simulation.history().current_run().request_to_retry(choice) {
                Ok(record) => {
                    let is_write = record.what.as_command().is_some_and(|it| it.is_write());
                    let is_at_risk = is_write && record.what.serial().is_none();
                    let warning = if is_at_risk {
                        ". It has no client and number, as in x=5 c1:1, so it may run twice"
                    } else {
                        ""
                    };
                    format!("sends this again: {}{warning}", describe_request(&record.what))
                }
                Err(error) => error.to_string(),
            }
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

/// Names the setting or the verb without which a follower refuses this read. Empty for any other request.
fn follower_read_tip(app: &App, target: RequestTarget, request: &Request) -> &'static str {
    let view = app.simulation.view();
    let (RequestTarget::Node(server), Request::Read { .. } | Request::Get { .. }) =
        (target, request)
    else {
        return "";
    };
    let role =
        view.node(server).and_then(NodeView::role).filter(|_| app.view().playing_as.is_none());
    let follows = matches!(role, Some(Role::Follower | Role::Learner));
    match (request, view.setup().node.follower_reads) {
        (Request::Read { .. }, false) if follows => ". It needs `set followerreads on`",
        (Request::Get { .. }, true) if follows => ". Only `:read` works at a follower",
        _ => "",
    }
}

fn describe_request(request: &Request) -> String {
    match request {
        Request::Set { key, value } => format!("set {} to {}", key_text(short(key)), short(value)),
        Request::Get { .. } | Request::Delete { .. } | Request::Increment { .. } => {
            asked_to(request)
        }
        Request::Read { .. } => format!("{} without a log entry", asked_to(request)),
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
