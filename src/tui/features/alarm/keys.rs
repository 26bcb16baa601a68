//! The keys of the alarm and of the invariant list.

use super::invariant_list;
use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const GO_BEFORE_VIOLATION: KeyBinding =
    row(KeyGroup::Alarm, &[char_key('E', super::go_before_violation)], Always("last good"))
        .help("go to the moment right before the violation")
        .within(&[Mode::Of(Pane::Alarm)])
        .footer(1);

pub(crate) const DISMISS: KeyBinding =
    row(KeyGroup::Alarm, &[named_key(Enter, super::dismiss_and_resume)], Always("go on"))
        .help("close the alarm, and resume the clock if it was running")
        .within(&[Mode::Of(Pane::Alarm)])
        .footer(1);

pub(crate) const OPEN_INVARIANTS: KeyBinding =
    row(KeyGroup::Window, &[char_key('S', super::open_invariants)], Always("invariants"))
        .id(BindingId::Invariants)
        .help("list the invariants: what must never happen, and what did")
        .verb("safety");

pub(crate) const GO_BEFORE_SELECTED: KeyBinding = row(
    KeyGroup::Lists,
    &[named_key(Enter, super::go_before_violation), char_key('E', super::go_before_violation)],
    Always("last good"),
)
.spelled("Enter E")
.help("on an invariant: go to the last moment before it was violated")
.within(&[Mode::Of(Pane::Invariants)])
.refusal(|view| refuse_if(!invariant_list::is_broken(view), "this invariant has held up to now"))
.footer(1);
