//! Window commands: the verbs at the prompt that are not statements of the play language.
//!
//! They share a namespace with [`crate::sim::play::verbs::GROUPS`], and a test checks that no word is in both. They are
//! executed in `app/handlers/plans.rs`.

use super::play_titles;
use crate::raft::ids::{Index, NODES_MAX, NodeId};
use crate::raft::transport::MessageNumber;
use crate::session::all_shipped;
use crate::session::course::lookup;
use crate::sim::cluster::event::{EVENTS, RequestId};
use crate::sim::explain::why::WhyQuestion;
use crate::sim::play::names::{is_number, node_word};
use crate::sim::play::parse_error::nearest;
use crate::sim::play::typed_server;
use crate::sim::play::verbs::{verb_named, verbs};
use crate::tui::feed::filter::FeedFilter;
use crate::tui::parsers::{first_word, path};
use crate::tui::state::prompt::Candidate;

/// The window verbs in alphabetical order, with their usual arguments and their descriptions.
pub const WINDOW_VERBS: &[(&str, &str, &str)] = &[
    ("chaos", "[on|off]", "Causes random faults and requests while you run or step the clock."),
    (
        "filter",
        "KIND",
        "Shows only the events of a server, of a kind, or with a text in their sentence.",
    ),
    (
        "find",
        "CONDITION",
        "Finds the shortest path, without any ticks, to a state where the condition holds, and takes it.",
    ),
    ("goto", "TICK", "Goes to a tick or a mark; +N and -N count from now."),
    ("help", "[WORDS]", "Shows the help, with search."),
    ("lessons", "", "Lists lessons, challenges and plays; Enter opens one."),
    (
        "logs",
        "LOGS",
        "Starts from your own logs, such as `logs 1 1 2 / 1 1 / 1`, and answers the exam questions about them.",
    ),
    (
        "new",
        "[SETTINGS]",
        "Begins a cluster of your own, such as `new cluster 3; set prevote on`; u at its start goes back.",
    ),
    (
        "open",
        "PLAY",
        "Opens a play that comes with the program, or a file; u at its start goes back to this run.",
    ),
    (
        "plan",
        "[on|off]",
        "Shows or hides a lecture's elapsed time, beside the plan for its chapter.",
    ),
    ("practice", "[NUMBER]", "Opens a generated exam problem; without a number, a random one."),
    ("reload", "", "Reads the open play's file again, and keeps your place in it."),
    (
        "rules",
        "",
        "Lists the rules of Raft, each with its play. There you can switch a rule off, or on again.",
    ),
    (
        "safety",
        "",
        "Lists the invariants: which hold, and which were violated, by which server, when, and with which rules off.",
    ),
    ("save", "NAME", "Saves the run, or this moment as a picture; without a name, asks for one."),
    ("speed", "FACTOR", "Sets the speed of the clock, such as 2 or 0.5."),
    (
        "textbook",
        "[SETTINGS|off]",
        "Restarts this cluster with only what Figure 2 of the paper says; `new` stays in this mode until `textbook off`.",
    ),
    ("theme", "NAME", "Sets the colours, such as dark or light."),
    ("why", "NODE", "Explains why something is so, what is missing, and what could be done."),
];

/// The words that may follow `why`, with their descriptions.
const WHY_TOPICS: [(&str, &str); 6] = [
    ("leader", "why a server does not lead"),
    ("refused", "why a server refused"),
    ("wait", "what a server waits for"),
    ("commit", "why an entry is not committed"),
    ("nothing", "why nothing happens"),
    ("what if", "one possible future after a statement"),
];

/// A parsed window command.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum WindowCommand {
    AskSelected,
    /// All questions about a server.
    AskNode(NodeId),
    Ask(WhyQuestion),
    /// Asks what happened to the most recent write with this text, such as `x=5`.
    AskWrite(String),
    /// Previews one possible future after this statement.
    WhatIf(String),
    Filter(FeedFilter),
    Rules,
    Safety,
    /// Finds the shortest path to a state where this condition holds.
    Find(String),
    Help,
    Lessons,
    Open(String),
    /// Starts a new cluster.
    New,
    /// Saves to this file, or asks for a name if it is empty.
    Save(String),
    /// Starts or stops the client load, like key `a`.
    Load,
}

impl WindowCommand {
    /// Whether this is a question, whose answer could give too much away.
    pub(crate) fn asks(&self) -> bool {
        matches!(
            self,
            Self::AskSelected
                | Self::AskNode(_)
                | Self::Ask(_)
                | Self::AskWrite(_)
                | Self::WhatIf(_)
        )
    }
}

/// Parses a line that starts with a window verb. `None` if it starts with another word.
pub fn read(line: &str) -> Option<Result<WindowCommand, String>> {
    parse(line, None)
}

/// Like [`read`], but also resolves the word "leader" to the given server.
pub(crate) fn parse(line: &str, leader: Option<NodeId>) -> Option<Result<WindowCommand, String>> {
    let (word, rest) = first_word(line);
    let is_numbered = is_number(rest);
    let word = &*word.to_ascii_lowercase();
    match word {
        "filter" => Some(Ok(WindowCommand::Filter(FeedFilter::read(rest)))),
        "help" | "h" => Some(without_argument(word, rest, WindowCommand::Help)),
        // `challenge = 5` is a write.
        "lesson" | "lessons" | "challenge" | "challenges" if !rest.contains('=') => {
            Some(match lookup::find(line) {
                Some(found) => found.map(|play| WindowCommand::Open(play.name.to_owned())),
                None => Ok(WindowCommand::Lessons),
            })
        }
        "figure" if is_numbered => Some(Ok(WindowCommand::Open(format!("figure-{rest}")))),
        "load" if rest.is_empty() => Some(Ok(WindowCommand::Load)),
        "load" if rest.contains(['.', '/']) && !rest.contains(';') => {
            Some(Ok(WindowCommand::Open(path::unquote(rest))))
        }
        "new" => Some(without_argument(word, rest, WindowCommand::New)),
        "save" | "w" => {
            Some(Ok(WindowCommand::Save(rest.strip_prefix("as ").unwrap_or(rest).to_owned())))
        }
        "open" | "edit" => Some(Ok(WindowCommand::Open(path::unquote(rest)))),
        "e" if !rest.is_empty() && !is_numbered => {
            Some(Ok(WindowCommand::Open(path::unquote(rest))))
        }
        "wq" => Some(Err(
            "type `save NAME`, and then `quit`; `--last` also reopens this run".to_owned()
        )),
        "rules" => Some(without_argument(word, rest, WindowCommand::Rules)),
        "safety" => Some(without_argument(word, rest, WindowCommand::Safety)),
        "find" => Some(Ok(WindowCommand::Find(rest.trim().to_owned()))),
        "why" => Some(parse_why(rest, leader)),
        _ => None,
    }
}

/// Returns the error for a line that does not start with a verb of the play language. Call it after [`read`] has
/// returned `None`. The verb `cluster` is an error too, because a cluster is already running.
pub(crate) fn why_no_verb(line: &str, node_count: usize) -> Option<String> {
    let is_word_char =
        |character: char| character.is_alphanumeric() || character == '-' || character == '_';
    let word = line.trim_start().split(|character| !is_word_char(character)).next().unwrap_or("");
    let word = &*word.to_ascii_lowercase();
    if word == "cluster" {
        let next_server = node_count as u64 + 1;
        let add_hint = if next_server <= NODES_MAX {
            format!("`add s{next_server}` adds a server, and ")
        } else {
            String::new()
        };
        return Some(format!(
            "this cluster has begun: {add_hint}`new cluster 7` starts one with seven servers"
        ));
    }
    if word.is_empty() || verb_named(word).is_some() {
        return None;
    }
    let hint = match nearest_verb(word) {
        Some(suggestion) => format!("did you mean `{suggestion}`?"),
        None => "press Tab for a list, or type `help` and a question".to_owned(),
    };
    Some(format!("unknown command `{word}`; {hint}"))
}

/// The verb of the play language or of the window that a misspelled word resembles.
pub(crate) fn nearest_verb(word: &str) -> Option<&'static str> {
    let language_verbs = verbs().map(|verb| verb.word);
    let window_verbs = WINDOW_VERBS.iter().copied().map(|(word, ..)| word);
    let all_verbs = language_verbs.chain(window_verbs).chain(["quit"]);
    nearest(word, all_verbs)
}

/// Accepts a verb that takes no argument.
fn without_argument(
    word: &str,
    rest: &str,
    command: WindowCommand,
) -> Result<WindowCommand, String> {
    if rest.trim().is_empty() { Ok(command) } else { Err(format!("`{word}` takes no arguments")) }
}

fn parse_why(rest: &str, leader: Option<NodeId>) -> Result<WindowCommand, String> {
    if let Some(statement) = rest.strip_prefix("what if") {
        let statement = statement.trim();
        return if statement.is_empty() {
            Err("expected a statement, as in `why what if heal`".to_owned())
        } else {
            Ok(WindowCommand::WhatIf(statement.to_owned()))
        };
    }
    if rest.contains('=') {
        return Ok(WindowCommand::AskWrite(rest.to_owned()));
    }
    let rest = rest.to_ascii_lowercase();
    let words: Vec<&str> = rest.split_whitespace().collect();
    if let Ok(node) = parse_node(&rest, leader) {
        return Ok(WindowCommand::AskNode(node));
    }
    let node = parse_node(first_word(&rest).1, leader);
    let names_server = node.is_ok() || words.len() == 2;
    match words[..] {
        [] => Ok(WindowCommand::AskSelected),
        [_, "nothing", ..] | ["nothing", ..] => Ok(WindowCommand::Ask(WhyQuestion::Nothing)),
        ["leader", _, ..] if names_server => Ok(WindowCommand::Ask(WhyQuestion::NotLeader(node?))),
        ["refused", _, ..] if names_server => Ok(WindowCommand::Ask(WhyQuestion::Refused(node?))),
        ["wait", _, ..] if names_server => Ok(WindowCommand::Ask(WhyQuestion::Waits(node?))),
        ["commit", index] => {
            let index = parse_number(index.trim_start_matches('#'));
            let index = index.ok_or("expected an index, as in `why commit 4`")?;
            Ok(WindowCommand::Ask(WhyQuestion::NotCommitted(Index(index), None)))
        }
        ["leader" | "refused" | "wait"] => Err("expected a server, such as s3".to_owned()),
        ["commit"] => Err("expected an index, as in `why commit 4`".to_owned()),
        [word] => parse_subject(word),
        // A whole question, such as the title of an answer: `why is s4 not leader?`
        _ => {
            let first_node = words.iter().find_map(|word| node_word(word.trim_end_matches('?')));
            first_node.map(WindowCommand::AskNode).ok_or_else(|| WHY_USAGE.to_owned())
        }
    }
}

/// Parses the name of a request or a message.
fn parse_subject(word: &str) -> Result<WindowCommand, String> {
    if let Some(request) = word.strip_prefix('r').and_then(parse_number) {
        return Ok(WindowCommand::Ask(WhyQuestion::NotAnswered(RequestId(request))));
    }
    if let Some(message) = word.strip_prefix('m').and_then(parse_number) {
        return Ok(WindowCommand::Ask(WhyQuestion::UnderWay(MessageNumber(message))));
    }
    Err(WHY_USAGE.to_owned())
}

fn parse_node(word: &str, leader: Option<NodeId>) -> Result<NodeId, String> {
    match typed_server::parse(word).and_then(|server| typed_server::resolve(server, leader)) {
        Some(node) if node.0 > 0 => Ok(node),
        _ => Err(format!("{word} is not a server: servers are s1, s2, ...")),
    }
}

fn parse_number(text: &str) -> Option<u64> {
    text.parse().ok()
}

const WHY_USAGE: &str = "usage: why, why NODE, why leader NODE, why refused NODE, why wait NODE, why commit INDEX, \
    why REQUEST (such as r2, or x=5), why MESSAGE (such as m7), why nothing, why what if STATEMENT";

/// Completions for window verbs and their arguments.
pub fn complete(line: &str, cursor: usize, node_count: usize) -> Vec<Candidate> {
    let before_cursor = line.get(..cursor).unwrap_or(line);
    let finished_words =
        before_cursor.trim_end_matches(|character: char| !character.is_whitespace());
    let prefix = &before_cursor[finished_words.len()..];
    let mut candidates = Vec::new();
    let mut offer = |text: &str, about: &str| {
        if text.starts_with(prefix) {
            candidates.push(Candidate {
                replaces: finished_words.len()..cursor,
                text: text.to_owned(),
                about: about.to_owned(),
            });
        }
    };
    let node_names = (1..=node_count).map(|node| format!("s{node}"));
    let words: Vec<&str> = finished_words.split_whitespace().collect();
    match words[..] {
        [] => {
            for (verb, _, description) in WINDOW_VERBS {
                offer(verb, description);
            }
        }
        ["open"] => {
            for play in all_shipped() {
                offer(play.name, &play_titles::title_of(play.name).unwrap_or_default());
            }
        }
        ["why"] => {
            for (topic, description) in WHY_TOPICS {
                offer(topic, description);
            }
            node_names.for_each(|name| offer(&name, ""));
        }
        ["why", "leader" | "refused" | "wait"] => node_names.for_each(|name| offer(&name, "")),
        ["filter"] => {
            node_names.for_each(|name| offer(&name, ""));
            offer("off", "shows every event");
            for kind in EVENTS.iter() {
                offer(kind.word, kind.sentence);
            }
        }
        _ => {}
    }
    candidates
}
