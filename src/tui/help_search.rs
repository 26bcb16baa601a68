//! Help contents and search. The help starts with the essential keys; a search also finds actions, statements, lessons and
//! settings.

use super::input::{Key, KeyCode};
use super::keymap::{self, HelpLine, HelpRow, ON_HEADING, ResolvedKey};
use super::sheets::actions::{self, MenuAction};
use super::sheets::lessons;
use super::view::View;
use super::window_verbs::WINDOW_VERBS;
use crate::play::settings::SETTINGS;
use crate::play::verbs::{Verb, verbs};
use crate::session::ShippedPlay;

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
    (Key::char('c'), "write a value, such as x=5"),
    (Key::char('w'), "explain the selected server, entry or message"),
    (Key::char('L'), "list the lessons"),
    (Key::plain(KeyCode::PageDown), "go on to the next text of a lesson"),
];

const MORE_KEYS: [(Key, &str); 6] = [
    (Key::char('A'), "list what can be done to the selected thing"),
    (Key::char('W'), "save the run"),
    (Key::char('q'), "quit (first Esc, to close this help)"),
    (Key::char('v'), "show or hide the time diagram"),
    (Key::char('K'), "show all keys of the stores, and the clients"),
    (Key::char('u'), "undo the last action"),
];

/// Glossary of the terms that the window uses without explaining them.
const GLOSSARY: [(&str, &str); 11] = [
    ("tick", "the unit of time; a message usually takes one"),
    ("term", "each election begins one; they are numbered, and have one leader at most"),
    ("log", "a server's list of commands; each entry has an index and a term"),
    ("committed", "an entry that can never be lost, so it may be applied"),
    ("store", "the keys and values that result from applying the committed entries"),
    ("majority", "more than half of the voters, also called a quorum"),
    ("learner", "a member that copies the log, but has no vote"),
    ("snapshot", "a copy of the store that replaces the entries that led to it"),
    ("§5.3, Fig. 2", "a section or figure of the Raft paper, at raft.github.io"),
    ("diss. 4.1", "a section of Diego Ongaro's dissertation on Raft"),
    ("play", "a file of statements: a lesson, a story, a test or a saved run"),
];

pub(super) struct HelpItem {
    pub(super) line: HelpLine,
    pub(super) action: HelpAction,
}

/// What Enter does on a line.
pub(super) enum HelpAction {
    /// The key's meaning, or the reason why it is unavailable.
    Key(Result<ResolvedKey, &'static str>),
    Action(MenuAction),
    /// Runs the verb if it needs no argument other than a server. Otherwise opens the prompt with it.
    Verb(&'static Verb),
    Open(&'static ShippedPlay),
}

/// The lines that match a search, or all keys if the search is empty. `beneath` is the view without the help.
pub(super) fn lines(search: &str, beneath: &View<'_>) -> Vec<HelpItem> {
    let mut lines = Vec::new();
    let keys = keymap::help(search, beneath).into_iter().map(HelpItem::from);
    if search.trim().is_empty() {
        lines.extend(key_lines(&ESSENTIAL_KEYS, beneath));
        lines.push(heading("More keys"));
        lines.extend(key_lines(&MORE_KEYS, beneath).chain(keys));
        return lines;
    }
    let search = search.to_lowercase();
    let found = |title: &str, all: Vec<HelpItem>| {
        let found: Vec<_> = all.into_iter().filter(|item| item.matches(&search)).collect();
        (!found.is_empty()).then(|| heading(title)).into_iter().chain(found)
    };
    let (subject, menu) = menu(beneath);
    lines.extend(found(&format!("Actions: {subject}"), menu).chain(keys));
    let explains = || HelpAction::Key(Err("this line explains a word: L lists the lessons"));
    let words = GLOSSARY
        .map(|(word, means)| HelpItem::new("", word, format!("{word}: {means}"), explains()));
    let words = found("Words", words.into());
    lines.extend(found("Statements", statements()));
    lines.extend(found("Settings", settings()));
    lines.extend(found("Lessons and plays", plays()).chain(words));
    lines
}

impl HelpItem {
    fn new(keys: &str, label: &str, about: String, action: HelpAction) -> Self {
        let line =
            HelpLine::Key { keys: keys.to_owned(), label: label.to_owned(), about, active: true };
        Self { line, action }
    }

    fn matches(&self, search: &str) -> bool {
        let HelpLine::Key { label, about, .. } = &self.line else { return false };
        keymap::help::has_words(&format!("{label} {about}"), search)
    }
}

impl From<HelpRow> for HelpItem {
    fn from(row: HelpRow) -> Self {
        Self { line: row.line, action: HelpAction::Key(row.run) }
    }
}

fn heading(title: &str) -> HelpItem {
    HelpItem { line: HelpLine::Group(title.to_owned()), action: HelpAction::Key(Err(ON_HEADING)) }
}

fn key_lines(keys: &[(Key, &str)], beneath: &View<'_>) -> impl Iterator<Item = HelpItem> {
    keys.iter()
        .filter_map(|(key, about)| keymap::help::row_of(*key, about, beneath))
        .map(HelpItem::from)
}

/// The subject of the action menu, and those of its items that are statements.
fn menu(beneath: &View<'_>) -> (String, Vec<HelpItem>) {
    let (subject, items) = actions::menu(beneath);
    let items =
        items.into_iter().filter(|item| !item.verb().is_empty() && beneath.playing_as.is_none());
    let line = |item: actions::MenuItem| {
        // A user who types `add` or `snapshot` wants this line rather than the bare statement.
        let word = if item.name.starts_with("add ") { "add" } else { item.verb() };
        let about = format!("{}. {}", item.name, item.about);
        HelpItem::new("A", word, about, HelpAction::Action(item.does.clone()))
    };
    (subject, items.map(line).collect())
}

fn statements() -> Vec<HelpItem> {
    let of_language = verbs().map(|verb| {
        let usage = verb.usage.first().copied().unwrap_or_default();
        HelpItem::new(":", verb.word, format!("{usage}: {}", verb.sentence), HelpAction::Verb(verb))
    });
    let of_window = WINDOW_VERBS.iter().map(|(word, takes, does)| {
        let usage = format!("{word} {takes}");
        HelpItem::new(
            ":",
            word,
            format!("{}: {does}", usage.trim_end()),
            HelpAction::Action(MenuAction::Begin(format!("{word} "), String::new())),
        )
    });
    of_language.chain(of_window).collect()
}

fn settings() -> Vec<HelpItem> {
    let line = |row: &crate::play::settings::SettingRow| {
        let (new, needs) =
            if row.is_action() { ("", "") } else { ("new ", " Begins a new cluster.") };
        let does = MenuAction::Begin(format!("{new}set {} ", row.word), row.example.to_owned());
        HelpItem::new(
            ":",
            row.word,
            format!("set {}: {}{needs}", row.word, row.sentence),
            HelpAction::Action(does),
        )
    };
    SETTINGS.iter().map(line).collect()
}

fn plays() -> Vec<HelpItem> {
    let line = |(play, title, about): (&'static ShippedPlay, &str, &str)| {
        let kind = play.name.split_once("s/").map_or("play", |(kind, _)| kind);
        HelpItem::new("L", "", format!("{kind} {title}: {about}"), HelpAction::Open(play))
    };
    lessons::listed().map(line).collect()
}
