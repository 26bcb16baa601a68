//! The lines of the help that Enter can run: keys, actions, statements, settings, lessons and plays.

use super::words::{keywords, usual_spelling};
use super::{HelpAction, HelpItem, NOTHING_TO_OPEN, titled};
use crate::session::ShippedPlay;
use crate::session::course::figures;
use crate::sim::play::settings::{SETTINGS, SettingRow};
use crate::sim::play::verbs::verbs;
use crate::tui::context::keymap;
use crate::tui::context::keymap::help::{self, HelpLine};
use crate::tui::context::window_verbs::all_window_verbs;
use crate::tui::context::{View, play_titles};
use crate::tui::overlays::lists::actions::{self, MenuAction};
use crate::tui::toolkit::input::Key;
use std::borrow::Cow;

/// The essential keys, described for beginners.
const ESSENTIAL_KEYS: [(Key, &str); 14] = [
    (Key::char(' '), "run or pause the clock"),
    (Key::char('s'), "advance the clock by one tick"),
    (Key::char('b'), "go back by one tick"),
    (Key::char('1'), "select a server"),
    (Key::char('x'), "crash the selected server"),
    (Key::char('r'), "restart it"),
    (Key::char('t'), "make it start an election"),
    (Key::char('i'), "cut it off, or connect it again"),
    (Key::char('p'), "split the network, such as 12|345"),
    (Key::char('H'), "heal the network"),
    (Key::char('c'), "set, get or delete a key, such as x=5"),
    (Key::char('w'), "explain the selected server, entry or message"),
    (Key::char('L'), "list the lessons"),
    (Key::char('n'), "go on to the next text of a lesson; N goes back"),
];

const MORE_KEYS: [(Key, &str); 7] = [
    (Key::char('A'), "list what can be done to the selected thing"),
    (Key::char('W'), "save the run"),
    (Key::char('q'), "quit (first Esc, to close this help)"),
    (Key::char('<'), "deliver a message to the selected server now"),
    (Key::char('v'), "show the time diagram, then the servers' states"),
    (Key::char('K'), "show all keys of the stores, and the clients"),
    (Key::char('u'), "undo the last action"),
];

/// Maximum number of lines to list if none has all the words of a search.
const PARTIAL_MATCHES_MAX: usize = 6;

/// The essential keys, and then all of them by group.
pub(super) fn all_keys(beneath: &View<'_>) -> Vec<HelpItem> {
    let mut lines: Vec<_> = key_lines(&ESSENTIAL_KEYS, beneath).collect();
    lines.push(HelpItem::heading("More keys"));
    lines.extend(key_lines(&MORE_KEYS, beneath));
    lines.extend(help::help("", beneath).into_iter().map(HelpItem::from));
    lines
}

/// The lines that have the most words of a search in lower case, and more than half of them, each below its heading.
pub(super) fn matching(search: &str, beneath: &View<'_>) -> Vec<HelpItem> {
    let (subject, action_lines) = menu_lines(beneath);
    let mut lines = titled(&format!("Actions: {subject}"), action_lines);
    lines.extend(help::help("", beneath).into_iter().map(HelpItem::from));
    lines.extend(titled("Statements", statement_lines()));
    lines.extend(titled("Settings", setting_lines()));
    lines.extend(titled("Lessons and plays", play_lines()));

    let keywords = keywords(search);
    let keywords: Vec<_> = keywords.iter().map(|&word| (word, usual_spelling(word))).collect();
    let counts: Vec<_> = lines.iter().map(|item| count_keywords(item, &keywords)).collect();
    let best_count = counts.iter().copied().max().unwrap_or(0);
    if 2 * best_count <= keywords.len() {
        return Vec::new();
    }
    let mut room = if best_count == keywords.len() { usize::MAX } else { PARTIAL_MATCHES_MAX };
    let mut found = Vec::new();
    let mut heading = None;
    for (item, count) in lines.into_iter().zip(counts) {
        if matches!(item.line, HelpLine::Group(_)) {
            heading = Some(item);
        } else if count == best_count && room > 0 {
            found.extend(heading.take());
            found.push(item);
            room -= 1;
        }
    }
    found
}

/// How many of the keywords begin a word of a line, as they were typed or in their usual spelling.
fn count_keywords(item: &HelpItem, keywords: &[(&str, Cow<'_, str>)]) -> usize {
    let HelpLine::Key { keys, label, about, .. } = &item.line else { return 0 };
    // The key of a statement or a play only says where to find it.
    let own_keys = if matches!(item.action, HelpAction::Key(_)) { keys.as_str() } else { "" };
    let text = [own_keys, label, about].join(" ").to_lowercase();
    let has = |word: &str| help::has_word(&text, word);
    keywords.iter().filter(|(typed, usual)| has(typed) || (usual != typed && has(usual))).count()
}

/// A figure's own plays, then the lessons and plays that refer to it.
pub(super) fn figure_lines(number: u8) -> Vec<HelpItem> {
    let Some(figure) = figures::numbered(number) else {
        let about =
            format!("The Raft paper has Figures 1 to {}: L and then f lists them", figures::COUNT);
        return vec![
            HelpItem::heading("In the Raft paper"),
            HelpItem::new("", "", about, NOTHING_TO_OPEN),
        ];
    };
    let name = format!("Figure {number}");
    let mentions_figure = |text: &str| {
        // "Figure 1" must not match "Figure 12".
        let mut after_mentions = text.split(&name).skip(1);
        after_mentions.any(|rest| !rest.starts_with(|next: char| next.is_ascii_digit()))
    };
    let mut plays: Vec<_> =
        play_titles::plays_with_titles().filter(|(_, _, about)| mentions_figure(about)).collect();
    // The figure itself comes first, then its variants.
    plays.sort_by_key(|(play, ..)| {
        let is_figure = *play == figure;
        let is_variant = play.name.starts_with(figure.name);
        (!is_figure, !is_variant)
    });
    let mut lines = vec![HelpItem::heading("Lessons and plays")];
    lines.extend(plays.into_iter().map(play_line));
    lines
}

fn key_lines(keys: &[(Key, &str)], beneath: &View<'_>) -> impl Iterator<Item = HelpItem> {
    keys.iter()
        .filter_map(|(key, about)| keymap::help::row_for_key(*key, about, beneath))
        .map(HelpItem::from)
}

/// The subject of the action menu, and those of its items that are statements. In role play there are none.
fn menu_lines(beneath: &View<'_>) -> (String, Vec<HelpItem>) {
    let (subject, items) = actions::menu(beneath);
    let is_role_play = beneath.playing_as.is_some();
    let items = items.into_iter().filter(|item| !item.verb().is_empty() && !is_role_play);
    let line = |item: actions::MenuItem| {
        // A user who types `add` or `snapshot` wants this line rather than the bare statement.
        let word = if item.name.starts_with("add ") { "add" } else { item.verb() };
        let about = format!("{}. {}", item.name, item.about);
        HelpItem::new("A", word, about, HelpAction::Action(item.action.clone()))
    };
    (subject, items.map(line).collect())
}

fn statement_lines() -> Vec<HelpItem> {
    let language_verbs = verbs().map(|verb| {
        let usage = verb.usage.first().copied().unwrap_or_default();
        HelpItem::new(":", verb.word, format!("{usage}: {}", verb.sentence), HelpAction::Verb(verb))
    });
    let window_verbs = all_window_verbs().map(|(word, argument, description)| {
        let usage = format!("{word} {argument}");
        HelpItem::new(
            ":",
            word,
            format!("{}: {description}", usage.trim_end()),
            HelpAction::Action(MenuAction::OpenPrompt(format!("{word} "), String::new())),
        )
    });
    language_verbs.chain(window_verbs).collect()
}

fn setting_lines() -> Vec<HelpItem> {
    let line = |row: &SettingRow| {
        let prefix = if row.is_action() { "" } else { "new " };
        let caveat = if row.is_action() { "" } else { " Begins a new cluster." };
        let action =
            MenuAction::OpenPrompt(format!("{prefix}set {} ", row.word), row.example.to_owned());
        HelpItem::new(
            ":",
            row.word,
            format!("set {}: {}{caveat}", row.word, row.sentence),
            HelpAction::Action(action),
        )
    };
    SETTINGS.iter().map(line).collect()
}

fn play_lines() -> Vec<HelpItem> {
    play_titles::plays_with_titles().map(play_line).collect()
}

fn play_line((play, title, about): (&'static ShippedPlay, &str, &str)) -> HelpItem {
    // The singular of the folder: `lessons/time` is a lesson.
    let kind = play.name.split_once("s/").map_or("play", |(kind, _)| kind);
    let about = if figures::is_figure(play) {
        format!("{title}. {about}")
    } else {
        format!("{kind} {title}: {about}")
    };
    HelpItem::new("L", "", about, HelpAction::Open(play))
}
