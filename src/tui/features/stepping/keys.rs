//! The keys for single steps.

use crate::tui::features::time_travel::keys::at_start;
use crate::tui::view_model::keymap::row::prelude::*;

pub(crate) const STEP: KeyBinding =
    row(KeyGroup::Time, &[char_key('e', fallible!(super::step_forward))], Always("step"))
        .id(BindingId::Step)
        .help("go on to the next event, such as a delivery or a timeout")
        .verb("step")
        .footer(11);

pub(crate) const FOLLOW_SERVER: KeyBinding = row(
    KeyGroup::Time,
    &[char_key('J', fallible!(super::follow_selected_server))],
    Always("follow"),
)
.id(BindingId::FollowServer)
.help("follow the selected server: jump to the next message that affects it")
.refusal(hidden_in_role_play)
.footer(22);

pub(crate) const STEP_BACK: KeyBinding =
    row(KeyGroup::Time, &[char_key('E', fallible!(super::step_back))], Always("step back"))
        .id(BindingId::StepBack)
        .help("go back one step, which is the reverse of e")
        .refusal(at_start)
        .footer(21);
