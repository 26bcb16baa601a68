//! The keys that open the prompt, and those that work in it besides the editing keys.

use super::completion;
use crate::tui::state::PromptKind;
use crate::tui::view_model::keymap::row::prelude::*;

// Names for the direction in the history.
const NEWER: bool = true;
const OLDER: bool = false;

pub(crate) const COMMAND: KeyBinding = row(
    KeyGroup::Clients,
    &[char_key(':', |app| _ = app.ui.prompt.open(PromptKind::Command, ""))],
    Always("command"),
)
.id(BindingId::CommandPrompt)
.help("type any statement, with completion and history")
.keeps_walk()
.within(&[Mode::Panes, Mode::List, Mode::Of(Pane::RolePlay), Mode::Of(Pane::Help)])
.footer(11);

pub(crate) const WRITE: KeyBinding =
    row(KeyGroup::Clients, &[char_key('c', fallible!(super::begin_request))], Always("write"))
        .id(BindingId::Write)
        .help("set, get, delete or add to a key; select a stale leader to send it there")
        .keeps_walk()
        .verb("submit set x 5")
        .footer(5);

pub(crate) const SPLIT: KeyBinding =
    row(KeyGroup::Network, &[char_key('p', fallible!(super::begin_partition))], Always("split"))
        .id(BindingId::Split)
        .help("split the network: type the groups, such as 12|345")
        .keeps_walk()
        .verb("partition s1 s2 | s3 s4 s5")
        .footer(11);

pub(crate) const MARK: KeyBinding = row(
    KeyGroup::Time,
    &[char_key('m', |app| _ = app.ui.prompt.open(PromptKind::Mark, ""))],
    Always("mark"),
)
.help("mark this moment, so that Y returns to it; a name is optional")
.keeps_walk()
.verb("mark NAME");

pub(crate) const GO_TO: KeyBinding = row(
    KeyGroup::Time,
    &[char_key('\'', |app| _ = app.ui.prompt.open(PromptKind::GoTo, ""))],
    Always("go to"),
)
.help("go to a moment by its name, or to a tick by its number")
.keeps_walk()
.footer(22);

pub(crate) const FILTER: KeyBinding = row(
    KeyGroup::Moving,
    &[char_key('f', |app| _ = app.ui.prompt.open(PromptKind::Command, "filter "))],
    Always("filter"),
)
.help("show only events of a server, of a kind, or with a text")
.keeps_walk()
.verb("filter s1");

pub(crate) const SEARCH: KeyBinding = row(
    KeyGroup::Moving,
    &[char_key('/', |app| _ = app.ui.prompt.open(PromptKind::Search, ""))],
    Always("search"),
)
.help("search in the pane, or in a list")
.keeps_walk()
.within(PANES_AND_LISTS)
.footer(20);

pub(crate) const SAVE: KeyBinding =
    row(KeyGroup::Window, &[char_key('W', super::prompt_for_save)], Always("save"))
        .id(BindingId::Save)
        .help("save the run as a play, recording or picture, or save a hand-in")
        .keeps_walk();

pub(crate) const RUN_LINE: KeyBinding =
    row(KeyGroup::Typing, &[named_key(Enter, super::run_line)], Always("run"))
        .help("run the line")
        .within(&[Mode::Prompt])
        .footer(1);

pub(crate) const COMPLETE: KeyBinding =
    row(KeyGroup::Typing, &[named_key(Tab, completion::complete)], Always("accept"))
        .help("complete the word; press again for the next match")
        .keeps_walk()
        .within(&[Mode::Prompt])
        .footer(2);

pub(crate) const BROWSE_HISTORY: KeyBinding = row(
    KeyGroup::Typing,
    &[
        named_key(KeyCode::Up, |app| super::browse_history(app, OLDER)),
        named_key(KeyCode::Down, |app| super::browse_history(app, NEWER)),
    ],
    Always("earlier"),
)
.spelled("Up Down")
.help("go through the lines that you typed before, or the formats to save in")
.keeps_walk()
.within(&[Mode::Prompt])
.footer(3);
