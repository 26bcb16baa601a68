//! The keys that repeat a search.

use crate::tui::view_model::keymap::row::prelude::*;

// Names for the direction that the handlers take as a `bool`.
const BACKWARD: bool = true;
const FORWARD: bool = false;

pub(crate) const REPEAT: KeyBinding = row(
    KeyGroup::Moving,
    &[
        char_key('n', fallible!(super::repeat, FORWARD)),
        char_key('N', fallible!(super::repeat, BACKWARD)),
    ],
    Always("next match"),
)
.spelled("n N")
.help("right after a search: go to the next match, or to the one before")
.within(&[Mode::Search, Mode::List])
.refusal(|view| {
    refuse_if(view.preferences.searched.lines().is_empty(), "there is no search yet: press /")
});
