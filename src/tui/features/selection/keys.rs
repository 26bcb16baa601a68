//! The keys that select a server.

use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const SELECT_SERVER: KeyBinding =
    row(KeyGroup::Nodes, digits!(super::select_server_by_number), Always("select"))
        .spelled("1-9")
        .id(BindingId::SelectServer)
        .help("select the server with this number")
        .within(&[Mode::Panes, Mode::Of(Pane::Actions)])
        .footer(17);

pub(crate) const FOLLOW: KeyBinding =
    row(KeyGroup::Moving, &[char_key('F', super::follow_leader_and_events)], Always("newest"))
        .help("keep the leader selected, and scroll to the newest events again")
        .refusal(|view| {
            refuse_if(
                view.ui.selection.follows_leader()
                    && view.ui.causes.follows_newest()
                    && !view.ui.selection.is_on_entry(),
                "the window already follows the leader and the newest events",
            )
        })
        .footer(11);
