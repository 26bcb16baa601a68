//! Reads the verbs at the `:` prompt that are not statements. They are listed in
//! [`window_verbs`](crate::tui::view_model::window_verbs).

use super::command::{Command, mark_names};
use super::new_cluster::{read_new_cluster, read_textbook_command};
use super::reading::read_command;
use super::statements::read_as_play;
use crate::session::course::lookup;
use crate::session::course::practice::Problem;
use crate::sim::play::names::is_number;
use crate::sim::play::number_mistake;
use crate::tui::feed::filter::FeedFilter;
use crate::tui::parsers::{first_word, moment, path, why};
use crate::tui::state::App;

/// `None` if the line is not a command of the window.
pub(super) fn read_window_command(app: &App, line: &str) -> Option<Result<Command, String>> {
    let view = app.simulation.view();
    let (word, rest) = first_word(line);
    let go_to = |text, sign| Command::GoTo(moment::parse(text, view.now(), sign));
    let count = if rest.is_empty() { "1" } else { rest };
    let command = match (word.to_ascii_lowercase().as_str(), rest.to_ascii_lowercase().as_str()) {
        ("q" | "q!" | "qa" | "qa!" | "quit" | "exit", "") => Command::Quit,
        ("chaos", "") if app.simulation.chaos().is_some() => Command::StopChaos,
        ("chaos", "" | "on" | "start") => Command::StartChaos,
        ("chaos", "off" | "stop") => Command::StopChaos,
        ("chaos", _) => return Some(Err("type `chaos on` or `chaos off`".to_owned())),
        ("plan", "") => Command::ShowLectureTime(!app.preferences.shows_lecture_time),
        ("plan", "on") => Command::ShowLectureTime(true),
        ("plan", "off") => Command::ShowLectureTime(false),
        ("plan", _) => return Some(Err("type `plan on` or `plan off`".to_owned())),
        ("practice" | "practise", "") => Command::Practice(None),
        // `practice = 5` is a write.
        ("practice" | "practise", _) if !rest.contains('=') => {
            return Some(Problem::named(line, 0)?.map(|problem| Command::Practice(Some(problem))));
        }
        ("reload", "") => Command::Reload,
        ("reload", _) => {
            return Some(Err(
                "`reload` takes no arguments: it reads the open play again".to_owned()
            ));
        }
        ("logs", "") => Command::AskForLogs,
        ("logs", _) => Command::Logs(rest.to_owned()),
        ("help" | "h" | "?" | "man", _) => Command::Help(rest.to_owned()),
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
        (verb, _) => return read_verb(app, verb, rest, line),
    };
    Some(Ok(command))
}

/// Reads the verbs whose argument is a name, a condition or a question, and those without any.
fn read_verb(app: &App, verb: &str, rest: &str, line: &str) -> Option<Result<Command, String>> {
    let without_argument = |command| {
        if rest.is_empty() { Ok(command) } else { Err(format!("`{verb}` takes no arguments")) }
    };
    let open = || Ok(Command::Open(path::unquote(rest)));
    Some(match verb {
        "filter" => Ok(Command::Filter(FeedFilter::read(rest))),
        // `challenge = 5` is a write.
        "lesson" | "lessons" | "challenge" | "challenges" if !rest.contains('=') => {
            match lookup::find(line) {
                Some(found) => found.map(|play| Command::Open(play.name.to_owned())),
                None => Ok(Command::Lessons),
            }
        }
        "figure" if is_number(rest) => Ok(Command::Open(format!("figure-{rest}"))),
        "load" if rest.is_empty() => Ok(Command::ToggleLoad),
        "load"
            if rest.contains(['.', '/'])
                && !rest.contains(';')
                && number_mistake(line).is_none() =>
        {
            open()
        }
        "open" | "edit" => open(),
        "e" if !rest.is_empty() && !is_number(rest) => open(),
        "new" => Ok(Command::DefaultCluster),
        "save" | "w" => Ok(Command::Save(rest.strip_prefix("as ").unwrap_or(rest).to_owned())),
        "wq" => Err("type `save NAME`, and then `quit`; `--last` also reopens this run".to_owned()),
        "rules" => without_argument(Command::Rules),
        "safety" => without_argument(Command::Safety),
        "find" => Ok(Command::Find(rest.to_owned())),
        "why" => why::parse(rest, app.simulation.view().leader()).map(Command::Why),
        _ => return None,
    })
}
