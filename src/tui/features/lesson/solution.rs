//! Translates a task's solution into the keys that a student would press.
//!
//! Keys do not do exactly what the solution's statements do: `flush` takes no time, but a student waits. So the keys are
//! tried on a copy of the run, and offered only if they reach the goal.

use crate::raft::command::Command;
use crate::raft::ids::NodeId;
use crate::raft::node::{ChangeKind, Role};
use crate::raft::transport::{AppendOutcome, Envelope, MessageKind};
use crate::session::Simulation;
use crate::sim::cluster::action::{
    Heal, MessageAction, MessageChoice, NetworkAction, NodeAction, NodeSelector, Pick, Request,
    RequestTarget,
};
use crate::sim::cluster::{Action, ClusterView, EventBuffer};
use crate::sim::explain::facts::election::deliver_oldest;
use crate::sim::play::Run;
use crate::sim::play::lesson::Task;
use crate::sim::play::print::{action_text, statement_text};
use crate::sim::play::statement::{Instruction, Statement};
use crate::tui::parsers::first_word;

/// The most ticks that one wait may take.
const WAIT_TICKS_MAX: u64 = 500;
/// The most presses of `s` to suggest. For a longer wait, the student is told to run the clock.
const TICK_KEYS_MAX: usize = 6;
/// The numbers of presses from two on. With a digit, `s 2 times` would look like the server s2.
const REPETITIONS: [&str; TICK_KEYS_MAX - 1] =
    ["twice", "three times", "four times", "five times", "six times"];

/// The steps that solve the current task from its start, such as `3 then x (crash s3)`. They always select a server,
/// because the selection may be different by the time that the student tries them.
pub(super) fn solution_steps(simulation: &Simulation) -> Option<Vec<String>> {
    let attempt = simulation.attempt()?;
    let task = &attempt.task;
    let (open, _) = simulation.play()?;
    let mut solution = Vec::new();
    for statement in &open.play.statements[task.solution.clone()] {
        if let Instruction::Solve(what) = &statement.what {
            solution.push(Statement { place: statement.place, what: (**what).clone() });
        }
    }
    let start = simulation.history().run_at(attempt.start()).ok()?;
    let all_typed = || solution.iter().map(prompt_keys).collect();
    let mut steps = try_keys(task, &with_writes_joined(task, &solution), start.clone())
        .or_else(|| try_keys(task, &solution, start))
        .unwrap_or_else(all_typed);
    // A student may switch a rule off only after claiming that the task is impossible.
    if task.needs_break {
        steps.insert(0, "0 (impossible)".to_owned());
    }
    Some(steps)
}

/// Joins consecutive writes to the same server, because one prompt takes them all.
fn with_writes_joined(task: &Task<'_>, solution: &[Statement]) -> Vec<Statement> {
    let write_of = |statement: &Statement| match statement.what.action()? {
        action if restricts_arguments(task, action) => None,
        Action::Submit(target, write @ Request::Set { .. }) if assignment(write).is_some() => {
            Some((*target, write.clone()))
        }
        _ => None,
    };
    let target_of = |statement: &Statement| write_of(statement).map(|(target, _)| target);
    let is_joinable = |first: &Statement, second: &Statement| {
        target_of(first).is_some() && target_of(first) == target_of(second)
    };
    let mut joined = Vec::new();
    for statements in solution.chunk_by(is_joinable) {
        let mut statement = statements[0].clone();
        if statements.len() > 1
            && let Some(target) = target_of(&statement)
        {
            let writes = statements.iter().filter_map(write_of).map(|(_, write)| write);
            let request = Request::Together(writes.collect());
            statement.what = Instruction::act(Action::Submit(target, request));
        }
        joined.push(statement);
    }
    joined
}

fn prompt_keys(statement: &Statement) -> String {
    format!(":{} then Enter", statement_text(statement))
}

/// Tries each statement's keys on `run`, and returns them if they reach the goal.
fn try_keys(task: &Task<'_>, solution: &[Statement], mut run: Run) -> Option<Vec<String>> {
    let is_at_goal = |run: &Run| run.evaluate(task.condition).is_ok();
    let violation_count = run.checker().violations().len();
    let mut steps = Vec::new();
    let mut last_action_at = run.view().now().0;
    for statement in solution {
        let now = run.view().now().0;
        match (&statement.what, statement.what.action()) {
            _ if is_at_goal(&run) => break,
            (Instruction::Until { condition, .. }, _) => {
                wait(&mut run, |run| run.evaluate(condition).is_ok())?;
            }
            (_, Some(Action::Tick(count))) => {
                wait(&mut run, |run| run.view().now().0 - now == *count)?;
            }
            (_, Some(Action::Flush | Action::Settle)) => wait(&mut run, is_quiet)?,
            (instruction, action) => {
                let (keys, effect) = match keys_for(action?, run.view()) {
                    Some((keys, effect)) if !restricts_arguments(task, action?) => {
                        (keys, Instruction::act(effect))
                    }
                    _ => (prompt_keys(statement), instruction.clone()),
                };
                run.execute(&effect, &mut EventBuffer::default()).ok()?;
                steps.extend(wait_steps(last_action_at, now));
                steps.extend(keys.lines().map(str::to_owned));
                last_action_at = run.view().now().0;
            }
        }
    }
    wait(&mut run, is_at_goal)?;
    // The clock stops by itself when the goal is reached.
    if run.view().now().0 > last_action_at {
        steps.push("space (wait)".to_owned());
    }
    if run.checker().violations().len() > violation_count {
        steps.push("and Enter at each alarm".to_owned());
    }
    Some(steps)
}

/// Whether the task also restricts this action's arguments. A key might then produce a form that the task refuses.
fn restricts_arguments(task: &Task<'_>, action: &Action) -> bool {
    let text = action_text(action);
    let mut prefixes = task.allowed.iter().map(|allowed| &*allowed.beginning);
    prefixes.any(|prefix| prefix.contains(' ') && text.starts_with(prefix))
}

/// Passes ticks until the wait is over. `None` if that takes too long.
fn wait(run: &mut Run, is_over: impl Fn(&Run) -> bool) -> Option<()> {
    for _ in 0..WAIT_TICKS_MAX {
        if is_over(run) {
            return Some(());
        }
        run.execute(&Instruction::act(Action::Tick(1)), &mut EventBuffer::default()).ok()?;
    }
    None
}

fn is_quiet(run: &Run) -> bool {
    let view = run.view();
    view.messages_in_flight().all(|flight| flight.held || is_idle_traffic(&flight.envelope, view))
}

/// Whether a message is a heartbeat, or a reply that tells the leader nothing new. Without pipelining, each follower has
/// its own heartbeat timer, so such a reply may be in flight at every tick.
fn is_idle_traffic(envelope: &Envelope, view: ClusterView<'_>) -> bool {
    let Some(reply) = envelope.message.as_append_reply() else {
        return envelope.message.kind() == MessageKind::Heartbeat;
    };
    view.node(envelope.to).is_some_and(|leader| {
        reply.outcome == AppendOutcome::Accepted { match_index: leader.match_index(envelope.from) }
    })
}

/// The steps that advance the clock from one tick to another.
fn wait_steps(from: u64, to: u64) -> Vec<String> {
    match usize::try_from(to - from) {
        Ok(0) => Vec::new(),
        Ok(1) => vec!["s (wait)".to_owned()],
        Ok(count @ 2..=TICK_KEYS_MAX) => vec![format!("s {} (wait)", REPETITIONS[count - 2])],
        _ => vec!["space (wait)".to_owned(), format!("space at tick {to} (pause)")],
    }
}

/// The keys for an action, a step on each line, with the action that they really perform. `None` if it has to be typed.
fn keys_for(action: &Action, view: ClusterView<'_>) -> Option<(String, Action)> {
    let press_on = |selector: &NodeSelector, key: &str| {
        let servers = match selector {
            NodeSelector::These(servers) => servers.clone(),
            NodeSelector::Leader => vec![view.leader()?],
            NodeSelector::All | NodeSelector::Live => return None,
        };
        if let [server] = servers[..] {
            return Some(format!("{} then {key} ({})", server.0, action_text(action)));
        }
        let text = action_text(action);
        let (verb, _) = first_word(&text);
        let step = |server: &NodeId| format!("{} then {key} ({verb} {server})", server.0);
        Some(servers.iter().map(step).collect::<Vec<_>>().join("\n"))
    };
    let keys = match action {
        Action::Node(servers, NodeAction::Elect) => press_on(servers, "t")?,
        Action::Node(servers, NodeAction::Crash) => press_on(servers, "x")?,
        Action::Node(servers, NodeAction::Restart) => press_on(servers, "r")?,
        Action::Node(servers, NodeAction::Pause | NodeAction::Resume) => press_on(servers, "P")?,
        Action::Node(NodeSelector::These(servers), NodeAction::Snapshot(None)) => {
            let [server] = servers[..] else { return None };
            format!("{} then A and choose \"take a snapshot\"", server.0)
        }
        Action::Isolate(servers) => press_on(servers, "i")?,
        Action::Network(NetworkAction::Heal(Heal::Everything)) => "H (heal)".to_owned(),
        Action::Network(NetworkAction::Partition(groups)) => {
            let digits = |group: &Vec<NodeId>| group.iter().map(|id| id.0.to_string()).collect();
            let groups: Vec<String> = groups.iter().map(digits).collect();
            format!("p then {} then Enter (split)", groups.join("|"))
        }
        Action::Submit(target, request) => request_keys(*target, request, view)?,
        Action::Message(MessageChoice::On(filter), Pick::First, MessageAction::Deliver) => {
            let (from, to) = filter.link.from.zip(filter.link.to)?;
            let keys = format!("{} then < then {} ({to} hears {from})", to.0, from.0);
            return Some((keys, deliver_oldest(from, to)));
        }
        // The first press selects the newest append to the selected server, and the second acts on it.
        Action::Message(choice @ MessageChoice::On(filter), _, MessageAction::Duplicate)
            if filter.kind == Some(MessageKind::Append) =>
        {
            let to = filter.link.to?;
            let keys = format!("{} then D then D (copy an append to {to})", to.0);
            return Some((keys, Action::Message(*choice, Pick::Last, MessageAction::Duplicate)));
        }
        _ => return None,
    };
    Some((keys, action.clone()))
}

fn request_keys(target: RequestTarget, request: &Request, view: ClusterView<'_>) -> Option<String> {
    let server = match target {
        RequestTarget::Node(server) => server,
        RequestTarget::Leader => view.leader()?,
    };
    if let Request::Members(change) = request {
        let menu_line = match change.what {
            _ if view.leader() != Some(server) => return None,
            ChangeKind::Promote => "promote",
            ChangeKind::Remove => "remove it",
            ChangeKind::Learner | ChangeKind::Add => return None,
        };
        return Some(format!("{} then A and choose \"{menu_line}\"", change.node.0));
    }
    let entry = match request {
        Request::Together(writes) => {
            writes.iter().map(assignment).collect::<Option<Vec<_>>>()?.join(" ")
        }
        _ => assignment(request)?,
    };
    let serial = request.serial().map(|serial| format!(" c{}:{}", serial.client, serial.number));
    let write = format!("c then {entry}{} then Enter (write)", serial.unwrap_or_default());
    // `c` writes to a leader, so the selection matters only if there are several leaders.
    let leaders = || view.nodes().filter(|node| node.role() == Some(Role::Leader));
    match leaders().count() {
        _ if leaders().all(|leader| leader.id() != server) => None,
        1 => Some(write),
        _ => Some(format!("{} then {write}", server.0)),
    }
}

/// A write as it is typed: `x=1`. `None` for any other request, and if it needs quotes.
fn assignment(request: &Request) -> Option<String> {
    let Command::Set { key, value } = request.as_command()? else { return None };
    Some(format!("{}={}", plain_word(key)?, plain_word(value)?))
}

/// A key or a value, if it can be typed without quotes.
fn plain_word(bytes: &[u8]) -> Option<&str> {
    let is_plain = !bytes.is_empty() && bytes.iter().all(u8::is_ascii_alphanumeric);
    if is_plain { str::from_utf8(bytes).ok() } else { None }
}
