//! An entry's command as its cell shows it.

use crate::raft::command::{Command, Serial};
use crate::raft::log::wire::{MEMBERS, decode_command, serial_of};
use crate::raft::log::{Entry, Payload};
use crate::raft::node::{ChangeKind, MemberChange};
use crate::tui::toolkit::pen::columns;
use crate::tui::view_model::{View, shorten};

/// A command of up to this many columns is never shortened.
pub(super) const COMMAND_WIDTH_MAX: u16 = 22;

/// An entry's command: `x=5`, `del x`, `no-op`, `y=1 c1:2`, or `+s4` for a membership change. An entry from a `preset`
/// shows none, as in the paper. A long command is shortened, but keeps its key and serial number even beyond `width`.
pub(crate) fn cell_text(view: &View<'_>, entry: Entry<'_>, width: u16) -> String {
    let theme = view.theme;
    let Payload::Command(bytes) = entry.payload else { return "no-op".to_owned() };
    if bytes.first() == Some(&MEMBERS) {
        let Some(MemberChange { what: kind, node }) = view.cluster.change_by(entry) else {
            return "members".to_owned();
        };
        return match kind {
            ChangeKind::Add | ChangeKind::Promote => format!("+{node}"),
            ChangeKind::Remove => format!("-{node}"),
            ChangeKind::Learner => format!("{}{node}", theme.signs.outside),
        };
    }
    if view.simulation.setup().has_placeholder_command(entry) {
        return String::new();
    }
    let Ok(command) = decode_command(bytes) else { return "?".to_owned() };
    let serial = serial_of(bytes)
        .map_or(String::new(), |Serial { client, number }| format!(" c{client}:{number}"));
    let width = width.saturating_sub(columns(&serial));
    let width_max = width.max(COMMAND_WIDTH_MAX);
    let whole = command.in_brief(|bytes| shorten::start(bytes, width_max, theme));
    match command {
        Command::Set { key, value } if columns(&whole) > width_max => {
            let key = shorten::start(key, width_max, theme);
            let value_width = width.saturating_sub(columns(&key) + 1).max(1);
            format!("{key}={}{serial}", shorten::value(value, value_width, theme))
        }
        _ => whole + &serial,
    }
}
