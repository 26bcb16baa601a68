//! The key that copies a command.

use super::copying;
use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const COPY: KeyBinding = row(
    KeyGroup::Window,
    &[char_key('y', fallible!(copying::copy_replay_command))],
    Always("copy"),
)
.help("copy the command that opens this moment again")
.in_browser("copy a link to this moment");
