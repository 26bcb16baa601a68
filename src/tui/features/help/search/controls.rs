//! The lines of the help that Enter can run: keys, actions, statements, settings, lessons and plays.

use super::answers::{ANSWERS, Answer};
use super::words::usual_spelling;
use super::{HelpAction, HelpItem, NOTHING_TO_OPEN, titled};
use crate::session::ShippedPlay;
use crate::session::course::figures;
use crate::sim::play::settings::{SETTINGS, SettingRow};
use crate::sim::play::verbs::verbs;
use crate::tui::features::help::key_list::{self, HelpLine};
use crate::tui::features::menu;
use crate::tui::features::menu::draw::MenuAction;
use crate::tui::view_model::keymap::{BindingId, KeyGroup};
use crate::tui::view_model::window_verbs::WINDOW_VERBS;
use crate::tui::view_model::{View, play_titles};
use std::borrow::Cow;
use std::sync::LazyLock;

#[derive(Clone, Copy)]
enum Control {
    Key(BindingId),
    /// A command for the `:` prompt.
    Command(&'static str),
}

/// The essential keys and commands by group. Each description fits half of 80 columns.
const ESSENTIAL_KEYS: [(&str, &[(Control, &str)]); 4] = [
    (
        "Time",
        &[
            (Control::Key(BindingId::RunOrPause), "run or pause the clock"),
            (Control::Key(BindingId::NextMilestone), "next milestone; N: back"),
            (Control::Key(BindingId::Tick), "advance by one tick"),
            (Control::Key(BindingId::Step), "go on to the next event"),
            (Control::Key(BindingId::FollowServer), "go to a server's next RPC"),
            (Control::Key(BindingId::Back), "go back by one tick"),
            (Control::Key(BindingId::Undo), "undo the last action"),
        ],
    ),
    (
        "Servers",
        &[
            (Control::Key(BindingId::SelectServer), "select a server"),
            (Control::Key(BindingId::Crash), "crash the selected server"),
            (Control::Key(BindingId::Restart), "restart it"),
            (Control::Key(BindingId::Elect), "make it start an election"),
            (Control::Key(BindingId::Deliver), "deliver a message to it"),
            (Control::Key(BindingId::Actions), "list more actions"),
            (Control::Command("chaos"), "cause random faults"),
        ],
    ),
    (
        "Network and clients",
        &[
            (Control::Key(BindingId::Write), "write or read: x=5, x+=1"),
            (Control::Key(BindingId::Stores), "show every server's store"),
            (Control::Key(BindingId::Split), "split the network: 12|345"),
            (Control::Key(BindingId::Isolate), "cut off the selected server"),
            (Control::Key(BindingId::Heal), "heal the network"),
        ],
    ),
    (
        "Help and lessons",
        &[
            (Control::Key(BindingId::Explain), "ask why this is so"),
            (Control::Key(BindingId::Lessons), "list the lessons"),
            (Control::Key(BindingId::NextPage), "go on in a lesson; N: back"),
            (Control::Key(BindingId::EnterLogs), "enter your own logs"),
            (Control::Command("textbook"), "follow only Figure 2"),
            (Control::Key(BindingId::Save), "save the run"),
            (Control::Key(BindingId::Quit), "quit (press Esc first)"),
        ],
    ),
];

/// The words for each key's action. If keys share a word, the likeliest comes first.
const ACTION_WORDS: &[(BindingId, &str)] = &[
    (BindingId::RunOrPause, "run, pause, resume, start, stop, continue, unpause"),
    (BindingId::Tick, "tick, advance, wait"),
    (BindingId::Step, "step"),
    (BindingId::NextMilestone, "next milestone"),
    (BindingId::PreviousMilestone, "previous milestone"),
    (BindingId::FollowServer, "follow"),
    (BindingId::Back, "back, go back, rewind"),
    (BindingId::Undo, "undo, revert"),
    (BindingId::Redo, "redo"),
    (BindingId::Fork, "fork, branch off"),
    (BindingId::Faster, "faster, speed up"),
    (BindingId::Slower, "slower, slow down"),
    (BindingId::SelectServer, "select"),
    (
        BindingId::Crash,
        "crash, kill, stop, fail, terminate, shut down, shutdown, take down, power off",
    ),
    (
        BindingId::Restart,
        "restart, start, reboot, revive, recover, resurrect, bring back, power on",
    ),
    (BindingId::StartOver, "reset, start over, start again, restart"),
    (BindingId::PauseServer, "pause, resume, unpause, freeze, unfreeze, suspend"),
    (BindingId::Elect, "elect, campaign, time out, start election"),
    (BindingId::Deliver, "deliver"),
    (BindingId::Split, "split, partition, netsplit"),
    (BindingId::Heal, "heal, reconnect, connect, unpartition"),
    (BindingId::Isolate, "isolate, disconnect, cut off, unplug, rejoin, reconnect"),
    (BindingId::DropMessage, "drop, lose, discard"),
    (BindingId::DuplicateMessage, "dup, duplicate"),
    (BindingId::HoldMessages, "hold, release, block"),
    (BindingId::DelayMessage, "delay, postpone, reorder"),
    (BindingId::Write, "write, set, put, get, read, delete, del, submit, propose"),
    (BindingId::Load, "load"),
    (BindingId::Explain, "explain"),
    (BindingId::Details, "inspect"),
    (BindingId::Save, "save, export"),
    (BindingId::Zoom, "zoom, maximize, maximise"),
    (BindingId::Quit, "quit, exit"),
];

/// The lines that do not depend on the window's state. They are cached, because the search runs after every keystroke.
static FIXED_LINES: LazyLock<Vec<(HelpItem, String)>> = LazyLock::new(|| {
    let mut lines = titled("Statements", statement_lines());
    lines.extend(titled("Settings", setting_lines()));
    lines.extend(titled("Lessons and plays", play_lines()));
    with_search_texts(lines)
});

pub(super) fn prepare() {
    LazyLock::force(&FIXED_LINES);
}

pub(super) fn essential_keys(beneath: &View<'_>) -> Vec<HelpItem> {
    let line = |&(control, about): &(Control, &str)| match control {
        Control::Command(command) => {
            let action = MenuAction::OpenPrompt(command.to_owned(), String::new());
            let keys = format!(":{command}");
            Some(HelpItem::new(&keys, "", about.to_owned(), HelpAction::Action(action)))
        }
        Control::Key(id) => key_list::row_for_binding(id, about, beneath).map(HelpItem::from),
    };
    let groups = ESSENTIAL_KEYS.iter();
    groups.flat_map(|(title, keys)| titled(title, keys.iter().filter_map(line).collect())).collect()
}

pub(super) fn all_keys(beneath: &View<'_>) -> Vec<HelpItem> {
    key_list::help(beneath).into_iter().map(HelpItem::from).collect()
}

/// The keys for a search that only names an action, perhaps with its object: `kill`, `pause a server`.
pub(super) fn keys_for_action(search: &str, beneath: &View<'_>) -> Vec<HelpItem> {
    let mut words: Vec<_> = search.split_whitespace().collect();
    words.retain(|word| !["a", "an", "the"].contains(word));
    let groups: &[_] = match words.last().copied() {
        Some("server" | "node") => &[KeyGroup::Nodes, KeyGroup::Network],
        Some("network") => &[KeyGroup::Network],
        Some("message" | "packet") => &[KeyGroup::Messages],
        Some("key" | "value") => &[KeyGroup::Clients],
        _ => &[],
    };
    if !groups.is_empty() {
        words.pop();
    }
    let action = words.join(" ");
    let mut lines = Vec::new();
    for &(id, names) in ACTION_WORDS {
        if names.split(", ").any(|name| name == action) {
            let binding = beneath.keymap.binding(id);
            if groups.is_empty() || groups.contains(&binding.group) {
                lines.extend(
                    key_list::row_for_binding(id, binding.sentence, beneath).map(HelpItem::from),
                );
            }
        }
    }
    lines
}

/// The lines that contain every keyword, grouped under their headings. The keywords must be in lower case. The
/// keys in `listed` are left out.
pub(super) fn matching(
    keywords: &[&str],
    listed: &[HelpItem],
    beneath: &View<'_>,
) -> Vec<HelpItem> {
    let (subject, action_lines) = menu_lines(beneath);
    let mut lines = titled(&format!("Actions: {subject}"), action_lines);
    lines.extend(all_keys(beneath));
    lines.retain(|item| listed.iter().all(|key| key.line != item.line));
    let current_lines = with_search_texts(lines);

    let keywords: Vec<_> = keywords.iter().map(|&word| (word, usual_spelling(word))).collect();
    let mut found = Vec::new();
    let mut heading = None;
    for (item, text) in current_lines.iter().chain(FIXED_LINES.iter()) {
        if matches!(item.line, HelpLine::Group(_)) {
            heading = Some(item);
        } else if !keywords.is_empty() && has_keywords(text, &keywords) {
            found.extend(heading.take().cloned());
            found.push(item.clone());
        }
    }
    found
}

/// Pairs each line with the text that a search compares, in lower case.
fn with_search_texts(lines: Vec<HelpItem>) -> Vec<(HelpItem, String)> {
    let with_text = |item: HelpItem| {
        let HelpLine::Key { keys, label, about, .. } = &item.line else {
            return (item, String::new());
        };
        // Statements and plays are all listed under `:` or `L`, so those keys should not match a search.
        let own_keys = if matches!(item.action, HelpAction::Key(_)) { keys.as_str() } else { "" };
        let text = [own_keys, label, about].join(" ").to_lowercase();
        (item, text)
    };
    lines.into_iter().map(with_text).collect()
}

/// Whether each keyword begins a word of a text, as it was typed or in its usual spelling.
fn has_keywords(text: &str, keywords: &[(&str, Cow<'_, str>)]) -> bool {
    let has = |word: &str| key_list::has_word(text, word);
    keywords.iter().all(|(typed, usual)| has(typed) || (usual != typed && has(usual)))
}

/// A figure's own plays, then the lessons and plays that refer to it, and the steps that show it by hand.
pub(super) fn figure_lines(number: u8) -> Vec<HelpItem> {
    let Some(figure) = figures::numbered(number) else {
        let about =
            format!("The Raft paper has Figures 1 to {}: L then f lists them", figures::COUNT);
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
    let answers = ANSWERS.iter().filter(|it| it.play == figure.name);
    let recipes =
        answers.filter(|it| it.phrasings[0].starts_with(&format!("How do I show {name} ")));
    let line = |it: &Answer| HelpItem::answer(it.phrasings[0], it.text(true).to_owned(), it.play);
    lines.extend(titled("By hand", recipes.map(line).collect()));
    lines
}

/// The subject of the action menu, and those of its items that are statements. In role play there are none.
fn menu_lines(beneath: &View<'_>) -> (String, Vec<HelpItem>) {
    let (subject, items) = menu::draw::menu(beneath);
    let is_role_play = beneath.playing_as.is_some();
    let line = |item: menu::draw::MenuItem| {
        let verb = item.verb.filter(|_| !is_role_play)?;
        // A user who types `add` or `snapshot` wants this line rather than the bare statement.
        let word = if verb == "learner" { "add" } else { verb };
        let about = format!("{}. {}", item.name, item.about);
        let key = beneath.keymap.key_name(BindingId::Actions);
        Some(HelpItem::new(&key, word, about, HelpAction::Action(item.action)))
    };
    (subject, items.into_iter().filter_map(line).collect())
}

fn statement_lines() -> Vec<HelpItem> {
    let language_verbs = verbs().map(|verb| {
        let usage = verb.usage.first().copied().unwrap_or_default();
        HelpItem::new(":", verb.word, format!("{usage}: {}", verb.sentence), HelpAction::Verb(verb))
    });
    let window_verbs = WINDOW_VERBS.iter().copied().map(|(word, argument, description)| {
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
