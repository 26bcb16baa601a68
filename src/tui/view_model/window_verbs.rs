//! Window commands: the verbs at the prompt that are not statements of the play language.
//!
//! They share a namespace with [`crate::sim::play::verbs::GROUPS`], and a test checks that no word is in both. They are
//! read in `features/prompt/verbs.rs`, and run in `app/commands.rs`.

use super::play_titles;
use super::words::escaped;
use crate::raft::ids::NODES_MAX;
use crate::session::all_shipped;
use crate::sim::cluster::event::EVENTS;
use crate::sim::play::parse_error::nearest;
use crate::sim::play::verbs::{verb_named, verbs};
use crate::tui::state::Candidate;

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
        "Begins a cluster of your own, such as `new cluster 3; set batch 1`; u at its start goes back.",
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

/// Returns the error for a line that does not start with a verb of the play language. Call it only if the line has no
/// window verb either. The verb `cluster` is an error too, because a cluster is already running.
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
            "this cluster has begun: {add_hint}`new {}` starts another",
            escaped(line.trim())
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
fn nearest_verb(word: &str) -> Option<&'static str> {
    let language_verbs = verbs().map(|verb| verb.word);
    let window_verbs = WINDOW_VERBS.iter().copied().map(|(word, ..)| word);
    let all_verbs = language_verbs.chain(window_verbs).chain(["quit"]);
    nearest(word, all_verbs)
}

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
