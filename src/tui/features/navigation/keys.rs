//! The keys that move a cursor or the focus.

use crate::tui::features::lesson::keys::shows_choices;
use crate::tui::toolkit::scroll::Motion;
use crate::tui::view_model::keymap::row::prelude::*;

// Names for the direction that the handlers take as a `bool`.
const BACKWARD: bool = true;
const FORWARD: bool = false;

pub(crate) const ARROWS: KeyBinding = row(
    KeyGroup::Moving,
    &[
        named_key(KeyCode::Up, |app| super::move_by(app, Motion::Up)),
        named_key(KeyCode::Down, |app| super::move_by(app, Motion::Down)),
        named_key(KeyCode::Left, |app| super::move_by(app, Motion::Left)),
        named_key(KeyCode::Right, |app| super::move_by(app, Motion::Right)),
    ],
    Always("move"),
)
.spelled("arrows")
.help("move; Right and Left step if there is nothing to move")
.has_priority(|view| !shows_choices(view) && view.top_pane() != Some(Pane::Answers))
.within(&[Mode::Panes, Mode::List, Mode::Of(Pane::Help)]);

pub(crate) const LETTERS: KeyBinding = row(
    KeyGroup::Moving,
    &[
        char_key('h', |app| super::move_by(app, Motion::Left)),
        char_key('j', |app| super::move_by(app, Motion::Down)),
        char_key('k', |app| super::move_by(app, Motion::Up)),
        char_key('l', |app| super::move_by(app, Motion::Right)),
    ],
    Always("move"),
)
.spelled("h j k l")
.help("move left, down, up or right; these keys do not turn pages")
.within(PANES_AND_LISTS);

pub(crate) const ENDS: KeyBinding = row(
    KeyGroup::Moving,
    &[
        char_key('g', |app| super::move_by(app, Motion::First)),
        char_key('G', |app| super::move_by(app, Motion::Last)),
        named_key(KeyCode::Home, |app| super::move_by(app, Motion::First)),
        named_key(KeyCode::End, |app| super::move_by(app, Motion::Last)),
    ],
    Always("ends"),
)
.spelled("g G Home End")
.help("go to the first line, or to the last")
.within(PANES_AND_LISTS);

pub(crate) const PAGE: KeyBinding = row(
    KeyGroup::Moving,
    &[
        named_key(KeyCode::PageUp, |app| super::move_by(app, Motion::PageUp)),
        named_key(KeyCode::PageDown, |app| super::move_by(app, Motion::PageDown)),
    ],
    Always("page"),
)
.spelled("PgUp PgDn")
.help("go a screen up or down, unless these keys turn a play's pages")
.within(&[Mode::Panes, Mode::List, Mode::Of(Pane::Help)]);

pub(crate) const HALF_PAGE: KeyBinding = row(
    KeyGroup::Moving,
    &[
        ctrl_key('u', |app| super::move_by(app, Motion::HalfPageUp)),
        ctrl_key('d', |app| super::move_by(app, Motion::HalfPageDown)),
    ],
    Always("half page"),
)
.spelled("Ctrl-U Ctrl-D")
.help("go half a screen up or down")
.within(PANES_AND_LISTS);

pub(crate) const NEXT_PANE: KeyBinding = row(
    KeyGroup::Moving,
    &[
        named_key(Tab, |app| super::next_pane(app, FORWARD)),
        named_key(KeyCode::BackTab, |app| super::next_pane(app, BACKWARD)),
    ],
    Always("pane"),
)
.spelled("Tab Shift-Tab")
.help("go to the next pane, or the one before; one of them lists the messages")
.keeps_walk()
.footer(18);
