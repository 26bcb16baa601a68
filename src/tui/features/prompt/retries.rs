//! `retry` sends a numbered command again. Any other retry, and `incr`, get the line that does the same in this run.

use super::command::Command;
use crate::raft::command::Serial;
use crate::raft::state::Store;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::action::{Action, Request, RequestTarget};
use crate::sim::play::Instruction;
use crate::sim::play::names::node_word;
use crate::sim::play::verbs::request_text;
use crate::tui::parsers::{first_word, is_one_of};
use crate::tui::state::App;
use std::sync::Arc;

const RETRY_VERBS: &str = "retry resend";
const ANSWER_WORDS: &str = "reply answer response client";
const LOST_ANSWER: &str = "only messages between servers can be dropped, as in `drop s2->s1`. To leave a client without its answer, crash its server before it answers";

/// What to type instead of a line that was refused, at either prompt. `None` if it is not about retries or counters.
pub(super) fn advise(app: &App, line: &str) -> Option<String> {
    match first_word(line) {
        (verb, _) if is_one_of(verb, RETRY_VERBS) => Some(advise_on_retry(app)),
        (verb, rest) if is_one_of(verb, "drop lose") && names_answer(rest) => {
            Some(LOST_ANSWER.to_owned())
        }
        (verb, key) if is_one_of(verb, "incr inc increment") => advise_on_sum(app, key, 1),
        (verb, key) if is_one_of(verb, "decr dec decrement") => advise_on_sum(app, key, -1),
        _ => None,
    }
}

/// Whether the arguments of `drop` name a reply or a client, and fewer than two servers.
fn names_answer(arguments: &str) -> bool {
    let is_answer = arguments.split([' ', '>']).any(|word| is_one_of(word, ANSWER_WORDS));
    is_answer && arguments.split([' ', '-', '>']).filter_map(node_word).count() < 2
}

/// The statement for `retry`, if the command has a number and so cannot run twice.
pub(super) fn read(app: &App, line: &str) -> Option<Command> {
    let request = command_to_retry(app)
        .filter(|it| is_one_of(line.trim(), RETRY_VERBS) && it.serial().is_some())?;
    let submit = Action::Submit(RequestTarget::Leader, request.clone());
    Some(Command::Statements(vec![Instruction::act(submit).into()]))
}

fn command_to_retry(app: &App) -> Option<&Request> {
    let requests = app.simulation.requests();
    let last = requests.last_in_doubt().or(requests.iter().rfind(|it| it.is_typed_command()));
    last.map(|record| &record.what)
}

fn advise_on_retry(app: &App) -> String {
    let Some(request) = command_to_retry(app) else {
        return "there is no command to retry: type `submit x=5 from c1 1`, and then again"
            .to_owned();
    };
    let retry = format!("type `submit {}`", request_text(request));
    if request.serial().is_some() {
        return format!("{retry}: a retry has the same client and number");
    }
    let recent = app.simulation.requests().iter().filter_map(|it| Some(it.what.serial()?.client));
    let stores = app.simulation.view().nodes().map(NodeView::store);
    let clients = recent.chain(stores.flat_map(Store::sessions).map(|(client, _)| client));
    let serial = Serial { client: clients.max().unwrap_or(0) + 1, number: 1 };
    let numbered = request_text(&Request::Numbered { serial, what: Arc::new(request.clone()) });
    format!("{retry}. It may run twice. Next time, number the first try too: `submit {numbered}`")
}

/// `None` unless the key is one word, and the most advanced store has a number there, or nothing.
fn advise_on_sum(app: &App, key: &str, addend: i64) -> Option<String> {
    let node = app.simulation.view().nodes().max_by_key(|node| node.applied_index())?;
    let old: i64 = match node.store().get(key.as_bytes()) {
        _ if key.is_empty() || key.contains([' ', '"', '=']) => return None,
        Some(entry) => std::str::from_utf8(&entry.value).ok()?.parse().ok()?,
        None => 0,
    };
    let value = old.checked_add(addend)?.to_string().into_bytes().into();
    let write = request_text(&Request::Set { key: key.as_bytes().into(), value });
    Some(format!(
        "the store has only set, get and delete: type `submit {write}`. To see the harm of a retry, write another value, and then repeat this write"
    ))
}
