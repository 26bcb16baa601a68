//! The keys of the action menu.

use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const OPEN: KeyBinding =
    row(KeyGroup::Nodes, &[char_key('A', super::open)], Always("actions"))
        .id(BindingId::Actions)
        .help("list what can be done to the selected server, message or entry")
        .refusal(hidden_in_role_play)
        .footer(6);

pub(crate) const RUN_SELECTED: KeyBinding =
    row(KeyGroup::Lists, &[named_key(Enter, fallible!(super::run_selected))], Always("do it"))
        .help("on an action: do it")
        .within(&[Mode::Of(Pane::Actions)])
        .footer(1);

pub(crate) const CLOSE: KeyBinding =
    row(KeyGroup::Lists, &[char_key('A', App::close_or_cancel)], Always("close"))
        .help("close the list of actions")
        .leaves()
        .within(&[Mode::Of(Pane::Actions)]);
