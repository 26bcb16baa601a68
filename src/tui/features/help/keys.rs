//! The keys of the help, besides those that type a search.

use super::state::HelpPage;
use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const OPEN: KeyBinding = row(
    KeyGroup::Window,
    &[char_key('?', super::open), named_key(KeyCode::Function(1), super::open)],
    Always("help"),
)
.spelled_in_help("? F1")
.id(BindingId::Help)
.help("show the help: type a question there, or a word")
.keeps_walk()
.within(&[Mode::Panes, Mode::List, Mode::Of(Pane::RolePlay)])
.footer(10);

pub(crate) const CLOSE: KeyBinding = row(
    KeyGroup::Window,
    &[char_key('?', App::close_or_cancel), named_key(KeyCode::Function(1), App::close_or_cancel)],
    Always("close"),
)
.spelled_in_help("? F1")
.help("close the help if it is open; in a search, ? types a question mark")
.leaves()
.within(&[Mode::Of(Pane::Help)]);

pub(crate) const TOGGLE_ALL_KEYS: KeyBinding = help_row(
    &[char_key('*', super::toggle_all_keys)],
    Unless("all keys", |view| super::page(view.ui) == HelpPage::AllKeys, "fewer keys"),
)
.help("list all keys; press again for the essential ones")
.footer(1);

pub(crate) const TOGGLE_LEGEND: KeyBinding =
    help_row(&[named_key(Tab, super::toggle_legend)], Always("signs"))
        .help("explain the signs on the screen; press again for the keys")
        .footer(1);

pub(crate) const NEW_SEARCH: KeyBinding =
    help_row(&[char_key('/', fallible!(super::clear_search))], Always("search"))
        .help("begin a new search; you can also just start typing")
        .footer(2);

pub(crate) const CLEAR_SEARCH: KeyBinding =
    help_row(&[ctrl_key('u', fallible!(super::clear_search))], Always("clear"))
        .help("clear the search")
        .refusal(|view| refuse_if(!view.has_help_search(), "type to search"))
        .footer(2);

pub(crate) const RUN_SELECTED: KeyBinding =
    help_row(&[named_key(Enter, fallible!(super::run_selected_line))], Always("run"))
        .help("do what the chosen line says")
        .footer(1);

const fn help_row(keys: &'static [(Key, KeyHandler)], label: Label) -> KeyBinding {
    row(KeyGroup::Help, keys, label).within(&[Mode::Of(Pane::Help)])
}
