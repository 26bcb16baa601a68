//! Builds the error messages for typed lines. Each suggests a statement or a key to use instead.

use super::new_cluster::{advise_new_cluster, read_new_cluster};
use super::reading::read_setting;
use crate::raft::ids::{NODES_MAX, NodeId, NodeSet};
use crate::raft::text::join_with;
use crate::sim::cluster::action::RequestTarget;
use crate::sim::play::names::node_word;
use crate::sim::play::parse_error::ParseErrorKind;
use crate::sim::play::print::statement_text;
use crate::sim::play::verbs::{Verb, verb_named};
use crate::sim::play::{ParseError, typed_server};
use crate::tui::features::{help, menu};
use crate::tui::parsers::{client, first_word, is_one_of, setting};
use crate::tui::state::App;
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::window_verbs;
use crate::tui::view_model::words::keys_for_server;

/// Guessed commands, and those of shells, Redis and etcd, that the help does not mention, with what to do instead.
const FOREIGN_COMMANDS: [(&str, &str); 10] = [
    ("exam problem", "type `practice` for an exam problem"),
    ("watch only", "press Esc, then a server's digit and J to follow its messages"),
    ("paper figure2 fig2", "type `textbook` to do only what Figure 2 says"),
    (
        "status info ps top endpoint sessions",
        "press Esc, then Enter for the details of the selected server",
    ),
    ("ls keys", "press Esc, then K to show all keys of the store"),
    ("tail grep", "type `filter` and a server or a word"),
    ("failover move-leader replicaof", "type a line such as `transfer leader s2`"),
    ("bgsave compact", "type `snapshot`, or `save NAME` for the whole run"),
    (
        "dc datacenter datacentre region zone site",
        "type a line such as `latency s1 s2 | s3 4` to put groups of servers far apart",
    ),
    ("config", "type a line such as `set loss 10`; Tab lists the settings"),
];

/// The refusal of a line such as `kill 2` at the prompt for a client or for groups.
pub(super) fn suggest_key(app: &App, line: &str) -> Option<String> {
    let verb = client::cluster_verb(line)?;
    let (word, rest) = first_word(line);
    let advice = match (app.view().keymap.binding_for_verb(verb), typed_server::parse(rest)) {
        (None, _) => {
            format!("type :{}", without_filler_word(app, line).unwrap_or(format!("{verb} {rest}")))
        }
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

/// The refusal of a line such as `delay 3`, whose verb is also the name of a setting.
pub(super) fn suggest_setting(app: &App, text: &str, verb: &str) -> Option<String> {
    let (name, value) = setting::parse(text)?.ok()?;
    let is_number = value.starts_with(|first: char| first.is_ascii_digit()) && !value.contains('>');
    if !is_number || !matches!(name, "delay" | "loss" | "duplicate" | "election" | "heartbeat") {
        return None;
    }
    let usage = verb_named(verb)?.usage.first()?;
    let value = match read_setting(app, name, &value) {
        Ok(_) => &value,
        // The links of `latency` can begin with a digit too.
        Err(_) if verb == "latency" => return None,
        Err(_) => "VALUE",
    };
    Some(format!("type `set {name} {value}` to change the setting, or else `{usage}`"))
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
    let (word, rest) = first_word(text);
    if let Some(statement) = as_change_of_voters(app, verb, rest) {
        return format!(
            "`{verb}` changes one server; to change several at once, type `{statement}`. For the unsafe way, see `help figure 10`"
        );
    }
    if let Some(statement) = as_other_change(app, verb, rest) {
        return format!("did you mean `{statement}`?");
    }
    let has_hint = matches!(error.fault, ParseErrorKind::Unexpected { hint: Some(_), .. });
    if !has_hint && let Some(statement) = without_filler_word(app, text) {
        return format!("did you mean `{statement}`?");
    }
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
    if has_hint {
        return fault.to_string();
    }
    let key = help::key_list::key_described_by(word, &app.view()).filter(|_| rest.is_empty());
    let key = key.map(|key| format!(". Or press Esc, then {} to {}", key.shown(), key.sentence));
    format!("{fault}; {}{}", examples(app, verb), key.unwrap_or_default())
}

/// The `members` statement that does what a line such as `add s4 s5` or `remove s2 s3 s4` asks for.
fn as_change_of_voters(app: &App, verb: &str, servers: &str) -> Option<String> {
    let words = servers.split([' ', ',']).filter(|word| !word.is_empty() && *word != "and");
    let named: NodeSet = words.map(server_named).collect::<Option<_>>()?;
    let voters = app.simulation.view().members().old_voters();
    let voters = match verb {
        "add" => voters.union(named),
        "remove" => voters.difference(named),
        _ => return None,
    };
    let statement = format!("members {}", voters.listed());
    (named.len() > 1 && app.simulation.parse(&statement).is_ok()).then_some(statement)
}

/// The statement for `add learner s4`, or for `replace s1 with s4`.
fn as_other_change(app: &App, verb: &str, rest: &str) -> Option<String> {
    let words: Vec<_> =
        rest.split_whitespace().filter(|word| !is_one_of(word, "a as by with")).collect();
    let statement = match (verb, &words[..]) {
        ("add", ["learner", server] | [server, "learner"]) => {
            format!("learner {}", server_named(server)?)
        }
        ("replace", [old, new]) => {
            let mut voters = app.simulation.view().members().old_voters();
            if !voters.remove(server_named(old)?) || !voters.insert(server_named(new)?) {
                return None;
            }
            format!("members {}", voters.listed())
        }
        _ => return None,
    };
    app.simulation.parse(&statement).is_ok().then_some(statement)
}

/// The server that a word such as `s4` or `4` names, which need not exist.
fn server_named(word: &str) -> Option<NodeId> {
    match typed_server::parse(word)? {
        RequestTarget::Node(server) if (1..=NODES_MAX).contains(&server.0) => Some(server),
        _ => None,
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

/// The statement that is left if one word is removed from a short line, as in `crash the leader`.
fn without_filler_word(app: &App, text: &str) -> Option<String> {
    const WORDS_MAX: usize = 6;
    let words: Vec<_> = text.split_whitespace().collect();
    if words.len() > WORDS_MAX || app.simulation.parse_typed(text).is_ok() {
        return None;
    }
    // A final number is an argument, never a filler.
    let has_count = words.last()?.contains(char::is_numeric);
    let indexes = 0..words.len() - usize::from(has_count);
    let mut fillers = indexes.filter(|&index| typed_server::parse(words[index]).is_none());
    fillers.find_map(|index| {
        let mut line = [&words[..index], &words[index + 1..]].concat().join(" ");
        if index == 0
            && let Some(Ok((name, value))) = setting::parse(&line)
        {
            line = format!("set {name} {value}");
        }
        match &app.simulation.parse_typed(&line).ok()?[..] {
            [statement] if statement.what.action().is_some() => Some(statement_text(statement)),
            _ => None,
        }
    })
}

/// Refuses an unknown first word, and suggests a key or a similar verb.
fn describe_unknown(app: &App, text: &str) -> Option<String> {
    let view = app.view();
    let (word, rest) = first_word(text);
    if text.trim_start_matches(['+', '-']).parse::<u64>().is_ok() {
        return Some(format!("to move in time, type `goto {text}`"));
    }
    if text.contains(['|', '│']) && app.simulation.parse(&format!("split {text}")).is_ok() {
        return Some(format!("did you mean `split {text}`?"));
    }
    if let Some((_, advice)) = FOREIGN_COMMANDS.iter().find(|(words, _)| is_one_of(word, words)) {
        return Some(format!("`{word}` is not a command: {advice}"));
    }
    let resembles_no_verb =
        !word.eq_ignore_ascii_case("cluster") && window_verbs::nearest_verb(word).is_none();
    // A word such as `show` occurs in the help of many keys, so the rest of the line must occur there too.
    let mentions_rest = |sentence: &str| rest.split_whitespace().all(|it| is_one_of(it, sentence));
    let key = help::key_list::key_named(word, &view).or_else(|| {
        help::key_list::key_described_by(word, &view)
            .filter(|key| resembles_no_verb && mentions_rest(key.sentence))
    });
    let server = text
        .split(' ')
        .filter_map(node_word)
        .find(|server| resembles_no_verb && check_server(app, *server).is_ok());
    match (key, server) {
        (Some(key), _) => Some(format!(
            "`{word}` is not a command: press Esc, then {} to {}",
            key.shown(),
            key.sentence
        )),
        (None, Some(server)) => Some(format!(
            "`{word}` is not a command: press Esc, then {} to list what can be done to {server}",
            keys_for_server(&view, server, view.keymap.binding(BindingId::Actions))
        )),
        (None, None) => window_verbs::why_no_verb(text, view.cluster.node_count()),
    }
}
