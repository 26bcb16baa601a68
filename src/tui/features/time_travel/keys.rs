//! The keys for time travel.

use super::undo;
use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const TICK: KeyBinding =
    row(KeyGroup::Time, &[char_key('s', fallible!(super::advance_one_tick))], Always("tick"))
        .id(BindingId::Tick)
        .help("advance the clock by one tick; in the past, also replay your actions")
        .verb("tick")
        .footer(2);

pub(crate) const BACK: KeyBinding =
    row(KeyGroup::Time, &[char_key('b', fallible!(super::go_back_one_tick))], Always("back"))
        .id(BindingId::Back)
        .help("go back by one tick; at tick 0, undo one action instead")
        .refusal(at_start)
        .footer(9);

pub(crate) const UNDO: KeyBinding =
    row(KeyGroup::Time, &[char_key('u', fallible!(undo::undo_or_leave_play))], Always("undo"))
        .id(BindingId::Undo)
        .help("undo the last action or tick; at a play's start or end, leave the play")
        .refusal(|view| {
            refuse_if(
                view.simulation.history().is_at_start() && !view.has_earlier_run(),
                "there is nothing to undo",
            )
        })
        .footer(11);

pub(crate) const REDO: KeyBinding =
    row(KeyGroup::Time, &[char_key('U', fallible!(undo::redo))], Always("redo"))
        .id(BindingId::Redo)
        .help("redo the action that was undone")
        .refusal(|view| {
            refuse_if(
                !view.simulation.is_in_past(),
                "there is nothing to redo: this is the newest moment",
            )
        })
        .footer(12);

pub(crate) const FORK: KeyBinding =
    row(KeyGroup::Time, &[char_key('O', super::fork)], Always("without it"))
        .id(BindingId::Fork)
        .help("in the past: start a branch without anything that lies ahead")
        .refusal(|view| {
            refuse_if(
                !view.simulation.is_in_past() && !view.simulation.outlook().has_own_play(),
                "nothing lies ahead of this moment: go back first (u, b)",
            )
        })
        .footer(3);

pub(crate) const RETURN_TO_SERVERS: KeyBinding = row(
    KeyGroup::Time,
    &[named_key(KeyCode::End, fallible!(super::return_to_servers))],
    Always("live"),
)
.help("while watching server processes: return to their live state")
.within(&[Mode::Away])
.footer(1)
.not_in_browser();

pub(crate) fn at_start(view: &View<'_>) -> Option<&'static str> {
    refuse_if(view.simulation.history().is_at_start(), "this is the start of the run")
}
