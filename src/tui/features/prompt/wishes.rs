//! Advice for a line that says in everyday words what the user wants, such as `reboot s2` or `run 100`.

use super::hints::check_server;
use super::statements::read_as_play;
use crate::raft::ids::NodeId;
use crate::sim::cluster::{LATENCY_MAX, NodeView};
use crate::sim::play::print::statement_text;
use crate::sim::play::typed_server;
use crate::sim::play::verbs::latency::EXAMPLE_TICKS;
use crate::tui::parsers::{first_word, is_one_of};
use crate::tui::state::App;
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::words::keys_for_server;

const WITHOUT_JOINT: &str = "to do without joint consensus, type `break no-direct-switch` before `members`. `help figure 10` has all steps";
const HINT_WORDS: &str = "hint hints answer solution solve";
const TIME_VERBS: &str = "run wait sleep advance forward skip continue tick";
const ELECTION_VERBS: &str = "make force let become promote leader lead";
const REBOOT_VERBS: &str = "reboot bounce reset";
const INSPECTION_VERBS: &str =
    "show print inspect view display describe dump cat log state status info details";
const DELAY_VERBS: &str = "slow slowdown throttle delay lag latency";
/// Words that can be ignored around a server's name.
const FILLER: &str = "the a of to for me now please server node";
const ELECTION_FILLER: &str = "leader lead candidate be become as new";
const INSPECTION_FILLER: &str = "log logs state status info details about on";
const DELAY_FILLER: &str = "down link messages between and by tick ticks ms";

/// What to type instead of a line that was refused. `None` if its meaning is not clear.
pub(super) fn suggest_command(app: &App, line: &str) -> Option<String> {
    let (verb, rest) = first_word(line);
    if is_one_of(line, HINT_WORDS)
        && let Some(attempt) = app.simulation.attempt()
    {
        let (_, hint_count) = attempt.hints();
        return Some(advise_on_task(hint_count > 0, attempt.has_solution()).to_owned());
    }
    let has_any = |words| line.split(' ').any(|word| is_one_of(word, words));
    if has_any("joint joint-consensus jointconsensus") && has_any("off break disable no skip") {
        return Some(WITHOUT_JOINT.to_owned());
    }
    let is_about_time = is_one_of(verb, TIME_VERBS);
    // In `wait until s2 is back`, it is a server that comes back.
    let mut words = rest.split_whitespace().filter(|word| !is_number(word));
    let wants_to_go_back =
        words.next().is_some_and(|word| is_one_of(word, "back backward backwards"));
    if (is_about_time || is_one_of(verb, "step")) && wants_to_go_back {
        let keymap = app.view().keymap;
        let [step, tick] = [BindingId::StepBack, BindingId::Back].map(|id| keymap.key_name(id));
        return Some(format!(
            "press Esc, then {step} to go back one step, or {tick} to go back one tick"
        ));
    }
    if is_about_time {
        return advise_on_time(app, rest);
    }
    let view = app.simulation.view();
    if let Some(advice) = advise_on_links(app, verb, rest).or_else(|| reword(app, verb, rest)) {
        return Some(advice);
    }
    // The parser has the better advice for a `latency` that has only servers and numbers.
    let is_for_parser = is_one_of(verb, "latency")
        && rest.split_whitespace().all(|word| typed_server::parse(word).is_some());
    let is_delay = is_one_of(verb, DELAY_VERBS) && !line.contains('>') && !is_for_parser;
    let is_election = is_one_of(verb, ELECTION_VERBS) && has_any("leader lead candidate");
    if is_one_of(verb, "random inject") && is_one_of(rest, "faults failures crashes") {
        return Some("did you mean `chaos on`?".to_owned());
    }
    // Skip words that only look like servers, such as `3` in `delay 3` and `leader` in `make s2 leader`.
    let is_filler = |word: &str| {
        is_one_of(word, FILLER)
            || (is_election && is_one_of(word, ELECTION_FILLER))
            || (is_one_of(verb, INSPECTION_VERBS) && is_one_of(word, INSPECTION_FILLER))
            || (is_delay && (is_one_of(word, DELAY_FILLER) || is_number(word) || is_duration(word)))
    };
    // Any other word may change the meaning, as in `show entry 2`.
    let servers: Vec<NodeId> = rest
        .split([' ', ',', '-'])
        .filter(|word| !word.is_empty() && !is_filler(word))
        .map(|word| typed_server::resolve(typed_server::parse(word)?, view.leader()))
        .collect::<Option<_>>()?;
    let is_up = |server| view.node(server).is_some_and(NodeView::is_up);
    let ticks = latency_in(rest);
    let advice = match servers[..] {
        [server] if is_election && view.leader() == Some(server) => {
            format!("{server} is already the leader")
        }
        [server] if is_election => {
            let restart = if is_up(server) { String::new() } else { format!("restart {server}; ") };
            format!("type `{restart}elect {server}` to make it start an election")
        }
        [server] if is_one_of(verb, REBOOT_VERBS) => {
            let crash = if is_up(server) { format!("crash {server}; ") } else { String::new() };
            format!("did you mean `{crash}restart {server}`?")
        }
        [server] if is_one_of(verb, INSPECTION_VERBS) => {
            let keys =
                keys_for_server(&app.view(), server, app.view().keymap.binding(BindingId::Details));
            format!("press Esc, then {keys} for the details of {server}")
        }
        [server] if is_one_of(verb, "fast faster speedup") => format!(
            "type `latency {server} 0` to end its latency, or `clock {server} 2` to make its clock run fast"
        ),
        [server] if is_delay => advise_on_delay(&format!("latency {server} {ticks}")),
        [from, to] if is_delay && from != to => {
            advise_on_delay(&format!("latency {from} | {to} {ticks}"))
        }
        _ => return None,
    };
    let unknown_server = servers.iter().find_map(|server| check_server(app, *server).err());
    Some(unknown_server.unwrap_or(advice))
}

/// The statement for a line whose arguments are in an everyday form, such as `read x from s2` or `clock s1 50%`.
fn reword(app: &App, verb: &str, rest: &str) -> Option<String> {
    let words: Vec<_> = rest.split_whitespace().collect();
    let statement = match (verb.to_lowercase().as_str(), &words[..]) {
        (verb @ ("read" | "peek"), [key, "from" | "at" | "on", server]) => {
            format!("{verb} {server} {key}")
        }
        ("get", [key, "from" | "at" | "on", server]) => format!("read {server} {key}"),
        ("transfer", [server] | ["to", server]) if !is_one_of(server, "leader") => {
            format!("transfer leader {server}")
        }
        ("snapshot" | "snapshots" | "compact", ["every", count] | ["every", count, "entries"]) => {
            format!("set snapshot {count}")
        }
        ("reads", ["lease" | "leases"] | ["by" | "with", "lease" | "leases"]) => {
            "set lease on".to_owned()
        }
        ("reads", ["follower" | "followers"] | ["at" | "from", "follower" | "followers"]) => {
            "set followerreads on".to_owned()
        }
        ("sessions" | "dedup" | "deduplication", [state @ ("on" | "off")]) => {
            format!("{} retry-applies-once", if *state == "on" { "mend" } else { "break" })
        }
        ("clock", [server, "slow" | "slower"]) => format!("clock {server} 0.5"),
        ("clock", [server, "fast" | "faster"]) => format!("clock {server} 2"),
        ("clock", [server, "stop" | "stopped" | "off"]) => format!("clock {server} 0"),
        ("clock", [server, "normal" | "reset"]) => format!("clock {server} 1"),
        ("clock", [server, rate]) => {
            let in_percent =
                || Some(f64::from(rate.strip_suffix('%')?.parse::<u16>().ok()?) / 100.0);
            format!(
                "clock {server} {}",
                in_percent().or_else(|| rate.trim_matches('x').parse().ok())?
            )
        }
        _ => return None,
    };
    read_as_play(app, &statement).is_ok().then(|| format!("did you mean `{statement}`?"))
}

fn advise_on_task(has_hints: bool, has_solution: bool) -> &'static str {
    match (has_hints, has_solution) {
        (true, true) => "press Esc; at the task, ? shows a hint, and n leads to the solution",
        (true, false) => "press Esc; at the task, ? shows a hint",
        (false, true) => "this task has no hints; press Esc, and n leads to the solution",
        (false, false) => "this task comes with no hints and no solution",
    }
}

/// `arguments` follow a verb such as `run`.
fn advise_on_time(app: &App, arguments: &str) -> Option<String> {
    let is_filler = |word: &&str| is_one_of(word, "for until till a the new is elected");
    let words: Vec<_> = arguments.split_whitespace().filter(|word| !is_filler(word)).collect();
    let has_any = |wanted| arguments.split(' ').any(|word| is_one_of(word, wanted));
    let statement = match words[..] {
        [count] | [count, "tick" | "ticks"] if !has_any("until till") && is_number(count) => {
            format!("tick {count}")
        }
        [count, "step" | "steps" | "event" | "events"] => format!("step {count}"),
        _ if is_duration(&words.concat()) => {
            return Some("time is counted in ticks: type a line such as `tick 10`".to_owned());
        }
        [server, "leader" | "leads"] if server != "no" => format!("until leader {server}"),
        ["leader"] if has_any("new") => {
            let view = app.simulation.view();
            let leader = view.leader().and_then(|leader| view.node(leader));
            format!("until leader term>{}", leader.map_or(0, |leader| leader.hard_state().term.0))
        }
        _ => format!("until {}", words.join(" ")),
    };
    if read_as_play(app, &statement).is_ok() {
        Some(format!("did you mean `{statement}`?"))
    } else if has_any("until till") {
        Some("type a line such as `until leader`; Tab lists the conditions".to_owned())
    } else {
        None
    }
}

/// The advice for `slow` or `set delay`, if the rest of the line would suit `latency`, with or without its ticks.
fn advise_on_links(app: &App, verb: &str, rest: &str) -> Option<String> {
    let links = match first_word(rest) {
        // After the setting, a number is a value and not a server.
        (name, value)
            if is_one_of(verb, "set")
                && is_one_of(name, DELAY_VERBS)
                && !value.starts_with(|first: char| first.is_ascii_digit()) =>
        {
            value
        }
        _ if is_one_of(verb, "slow") => rest,
        _ => return None,
    };
    let lines = [format!("latency {links}"), format!("latency {links} {EXAMPLE_TICKS}")];
    let statements = lines.iter().find_map(|line| read_as_play(app, line).ok())?;
    let statement = statement_text(statements.first()?);
    (statement != "latency off").then(|| advise_on_delay(&statement))
}

/// The first number in a text, if it can be a latency, and otherwise an example.
fn latency_in(text: &str) -> u64 {
    let number = text.split(' ').find_map(|word| word.parse().ok());
    number.filter(|ticks| (1..=LATENCY_MAX).contains(ticks)).unwrap_or(EXAMPLE_TICKS)
}

fn advise_on_delay(statement: &str) -> String {
    format!("type `{statement}` to slow those links, or `set delay 3` to slow all")
}

fn is_number(word: &str) -> bool {
    word.parse::<u64>().is_ok()
}

/// Whether a word is a time such as `200ms`.
fn is_duration(word: &str) -> bool {
    let unit = word.trim_start_matches(|next: char| next.is_ascii_digit() || next == '.');
    unit != word && is_one_of(unit, "ms s sec secs second seconds m min minute minutes")
}
