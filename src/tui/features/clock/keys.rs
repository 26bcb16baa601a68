//! The keys for the clock.

use crate::tui::features::lesson::keys::shows_play_page;
use crate::tui::features::what_if;
use crate::tui::view_model::keymap::row::prelude::*;

// Names for the direction that the handlers take as a `bool`.
const UP: bool = true;
const DOWN: bool = false;

pub(crate) const RUN_OR_PAUSE: KeyBinding = row(
    KeyGroup::Time,
    &[char_key(' ', super::run_or_pause)],
    Unless("run", |view| view.ui.clock.is_running(), "pause"),
)
.id(BindingId::RunOrPause)
.help("run or pause the clock, except while a play shows one of its pages")
.has_priority(|view| {
    view.ui.clock.is_running()
        || !(shows_play_page(view) || what_if::answer_keys::are_presented(view))
})
.footer(2);

pub(crate) const FASTER: KeyBinding = row(
    KeyGroup::Time,
    &[
        char_key('+', |app| super::change_speed(app, UP)),
        char_key('=', |app| super::change_speed(app, UP)),
    ],
    Always("faster"),
)
.id(BindingId::Faster)
.help("raise the speed: run the clock faster")
.refusal(|view| refuse_if(!view.preferences.has_speed(UP), "this is the highest speed"))
.footer(15);

pub(crate) const SLOWER: KeyBinding =
    row(KeyGroup::Time, &[char_key('-', |app| super::change_speed(app, DOWN))], Always("slower"))
        .id(BindingId::Slower)
        .help("lower the speed: run the clock slower")
        .refusal(|view| refuse_if(!view.preferences.has_speed(DOWN), "this is the lowest speed"))
        .footer(16);
