//! The keys of the branch tree.

use super::draw;
use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const OPEN: KeyBinding =
    row(KeyGroup::Time, &[char_key('B', super::open)], Always("branches"))
        .help("show all that you tried: go to a branch, or compare two")
        .footer(23);

pub(crate) const GO_TO_SELECTED: KeyBinding =
    row(KeyGroup::Lists, &[named_key(Enter, fallible!(super::go_to_selected))], Always("go there"))
        .help("on a branch: go to its end")
        .within(&[Mode::Of(Pane::Branches)])
        .footer(1);

pub(crate) const COMPARE: KeyBinding =
    row(KeyGroup::Lists, &[char_key('c', fallible!(super::compare_selected))], Always("compare"))
        .help("on a branch: compare it with this moment")
        .within(&[Mode::Of(Pane::Branches)])
        .refusal(|view| {
            refuse_if(
                draw::is_at_its_end(view),
                "you are already at the end of this branch: choose another one",
            )
        })
        .footer(3);
