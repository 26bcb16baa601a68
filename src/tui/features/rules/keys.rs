//! The keys of the rule list.

use super::draw;
use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const OPEN: KeyBinding =
    row(KeyGroup::Window, &[char_key('!', super::open)], Always("rules"))
        .id(BindingId::Rules)
        .help("list the rules and features of Raft, to read them or to switch one off")
        .verb("rules");

pub(crate) const OPEN_EXAMPLE: KeyBinding =
    row(KeyGroup::Lists, &[named_key(Enter, fallible!(super::open_example))], Always("example"))
        .help("on a rule: open a play that shows what goes wrong without it")
        .within(&[Mode::Of(Pane::Rules)])
        .footer(1);

pub(crate) const TOGGLE: KeyBinding = row(
    KeyGroup::Lists,
    &[char_key('b', fallible!(super::toggle_selected))],
    Unless("switch off", draw::is_off, "switch on"),
)
.help("on a rule or a feature: switch it off, or on again")
.verb("break RULE, mend RULE")
.within(&[Mode::Of(Pane::Rules)])
.footer(3);
