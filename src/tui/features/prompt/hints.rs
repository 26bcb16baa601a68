//! Builds the error messages for typed lines. A known verb gets the parser's error and its usage. Any other word
//! gets the key with that name, or else [`advice`], or else the nearest verb, or else a pointer to the help.

use super::advice;
use super::new_cluster::{advise_new_cluster, read_new_cluster};
use crate::raft::ids::NodeId;
use crate::raft::text::join_with;
use crate::sim::cluster::action::RequestTarget;
use crate::sim::play::parse_error::ParseErrorKind;
use crate::sim::play::verbs::{Verb, verb_named};
use crate::sim::play::{ParseError, typed_server};
use crate::tui::features::{help, menu};
use crate::tui::parsers::{client, first_word};
use crate::tui::state::App;
use crate::tui::view_model::keys::keys_for_server;
use crate::tui::view_model::window_verbs;

/// The refusal of a line such as `kill 2` at the prompt for a client or for groups.
pub(super) fn suggest_key(app: &App, line: &str) -> Option<String> {
    let verb = client::cluster_verb(line)?;
    let (word, rest) = first_word(line);
    let advice = match (app.view().keymap.binding_for_verb(verb), typed_server::parse(rest)) {
        (None, _) => format!("type :{verb} {rest}"),
        (Some(key), Some(RequestTarget::Node(server)))
            if check_server(app, server).is_ok()
                && menu::complete_with_server(app, verb).is_some() =>
        {
            keys_for_server(&app.view(), server, key)
        }
        (Some(key), _) => key.shown(),
    };
    Some(format!("`{word}` does not work at this prompt: press Esc, then {}", advice.trim_end()))
}

pub(super) fn check_server(app: &App, server: NodeId) -> Result<(), String> {
    let count = app.simulation.view().node_count() as u64;
    if (1..=count).contains(&server.0) {
        return Ok(());
    }
    Err(format!("there is no {server}: type a server from s1 to s{count}"))
}

/// The refusal of a statement that starts with `verb`, or with a synonym of it.
pub(super) fn describe_error(app: &App, text: &str, verb: &str, error: ParseError) -> String {
    let (_, rest) = first_word(text);
    let Some(verb) = verb_named(verb).filter(|verb| verb.word != "cluster") else {
        return describe_unknown(app, text)
            .unwrap_or_else(|| error.fault.without_help().to_string());
    };
    if matches!(verb.word, "title" | "about") {
        return format!(
            "`{}` belongs in the header of a play: type `save NAME` to write one with the title NAME",
            verb.word
        );
    }
    if !verb.is_statement() && read_new_cluster(app, text).is_ok() {
        return advise_new_cluster(app, text);
    }
    if let Some(RequestTarget::Node(server)) = typed_server::parse(rest)
        && app.simulation.parse(&format!("{} all", verb.word)).is_ok()
        && let Err(error) = check_server(app, server)
    {
        return error;
    }
    // A web page has no shell in which to ask for help.
    let fault = if app.preferences.in_browser { error.fault.without_help() } else { error.fault };
    match fault {
        ParseErrorKind::Unexpected { hint: Some(_), .. } => fault.to_string(),
        _ => format!("{fault}; {}", examples(app, verb)),
    }
}

/// Adds the advice for a refused line, unless the refusal has it already.
pub(super) fn with_advice(line: &str, refusal: String) -> String {
    match advice::for_line(line).filter(|advice| !refusal.contains(advice)) {
        Some(advice) => {
            format!("{refusal}{} Or {advice}", if refusal.ends_with(['.', '?']) { "" } else { "." })
        }
        None => refusal,
    }
}

/// Offers the statements of a verb's example that are possible now, or else says how the verb is used.
fn examples(app: &App, verb: &Verb) -> String {
    let is_possible = |line: &&str| {
        let statements = app.simulation.parse(line).unwrap_or_default();
        statements
            .first()
            .is_some_and(|statement| app.simulation.explainer().is_possible(statement))
    };
    let lines = verb.example.split([';', '\n']).map(str::trim);
    let possible = lines.filter(|line| line.starts_with(verb.word)).filter(is_possible).take(2);
    let offers = join_with("or", possible.map(|line| format!("`{line}`")));
    let usage = verb.usage.first().copied().unwrap_or_default();
    if !offers.is_empty() {
        format!("for example, type {offers}")
    } else if usage.contains("MESSAGE") {
        format!("usage: {usage}, where MESSAGE is in flight, such as s1->s2 or m7")
    } else {
        format!("usage: {usage}")
    }
}

/// Refuses a first word that is no verb.
fn describe_unknown(app: &App, text: &str) -> Option<String> {
    let view = app.view();
    let (word, rest) = first_word(text);
    let key = help::key_list::key_named(word, &view).filter(|_| rest.is_empty());
    let advice = key.map(|key| format!("press Esc, then {} to {}", key.shown(), key.sentence));
    match advice.as_deref().or(advice::for_line(text)) {
        Some(advice) => Some(format!("`{word}` is not a command: {advice}")),
        None => window_verbs::why_no_verb(text, view.cluster.node_count()),
    }
}
