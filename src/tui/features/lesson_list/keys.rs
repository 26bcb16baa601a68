//! The keys of the lesson list.

use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const OPEN: KeyBinding =
    row(KeyGroup::Window, &[char_key('L', super::open)], Always("lessons"))
        .id(BindingId::Lessons)
        .help("list all lessons, challenges, figures of the paper and plays")
        .verb("lessons")
        .footer(3);

pub(crate) const OPEN_SELECTED: KeyBinding =
    list_row(&[named_key(Enter, fallible!(super::open_selected))], Always("open"))
        .help("on a lesson, a challenge or a play: open it")
        .footer(1);

pub(crate) const GO_BACK: KeyBinding =
    list_row(&[char_key('u', App::leave_play)], Always("go back"))
        .help("in the list of lessons: go back to what was open before")
        .refusal(|view| refuse_if(view.runs.is_empty(), "nothing was open before this"))
        .footer(2);

pub(crate) const CHOOSE_BY_NUMBER: KeyBinding =
    list_row(digits!(super::type_digit), Always("choose"))
        .spelled("0-9")
        .help("in the list of lessons: choose the lesson with this number")
        .footer(2);

pub(crate) const GO_TO_FIGURES: KeyBinding =
    list_row(&[char_key('f', super::go_to_figures)], Always("figures"))
        .help("in the list of lessons: go to the figures of the Raft paper")
        .footer(2);

const fn list_row(keys: &'static [(Key, KeyHandler)], label: Label) -> KeyBinding {
    row(KeyGroup::Lists, keys, label).within(&[Mode::Of(Pane::Lessons)])
}
