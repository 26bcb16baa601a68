//! An entry's command as its cell shows it.

use crate::raft::command::{Command, Serial};
use crate::raft::log::wire::{MEMBERS, decode_command, serial_of};
use crate::raft::log::{Entry, Payload};
use crate::raft::node::event::JointStep;
use crate::raft::node::{ChangeKind, MemberChange};
use crate::sim::cluster::NodeView;
use crate::tui::toolkit::pen::columns;
use crate::tui::view_model::View;
use crate::tui::view_model::shorten::{self, DISTINCT_WIDTH_MIN};

/// A command of up to this many columns is never shortened.
pub(super) const COMMAND_WIDTH_MAX: u16 = 22;
/// A shortened command keeps this much of its key, however narrow its cell should be.
const KEY_WIDTH_MIN: u16 = 11;

/// An entry's command: `x=5`, `del x`, `no-op`, `y=1 c1:2`, or `+s4` or `C_new` for a membership change. An entry from a `preset`
/// shows none, as in the paper. A long command is shortened to [`cell_width`].
pub(crate) fn cell_text(view: &View<'_>, entry: Entry<'_>, width: u16) -> String {
    let Some((command, serial)) = client_command(view, entry) else { return word(view, entry) };
    let width = command_width(command, width.saturating_sub(columns(&serial)));
    shorten::command(view, command, width) + &serial
}

/// The columns that [`cell_text`] and [`skip_note`] may take, which can exceed `width`. They do not depend on other entries.
pub(super) fn cell_width(view: &View<'_>, entry: Entry<'_>, width: u16) -> u16 {
    let Some((command, serial)) = client_command(view, entry) else {
        return columns(&word(view, entry));
    };
    let notes = view.seen_nodes().map(|node| columns(skip_note(view, node, entry)));
    let suffix_width = columns(&serial) + notes.max().unwrap_or(0);
    command_width(command, width.saturating_sub(suffix_width)) + suffix_width
}

/// What follows [`cell_text`] in a server's own cell.
pub(super) fn skip_note(view: &View<'_>, node: NodeView<'_>, entry: Entry<'_>) -> &'static str {
    if view.has_skipped(node, entry) { " skipped" } else { "" }
}

fn command_width(command: Command<'_>, width: u16) -> u16 {
    let width_max = width.max(COMMAND_WIDTH_MAX);
    let key = shorten::width_of(command.key(), width_max);
    let (rest, rest_min) = if let Command::Set { value, .. } = command {
        let value = shorten::width_of(value, width_max);
        (value, value.min(DISTINCT_WIDTH_MIN))
    } else {
        (columns(command.word()), columns(command.word()))
    };
    let whole = key.saturating_add(rest).saturating_add(1);
    if whole <= width_max { whole } else { width.max(key.min(KEY_WIDTH_MIN) + 1 + rest_min) }
}

/// The command of a client's entry, and the text for its serial number.
fn client_command<'a>(view: &View<'_>, entry: Entry<'a>) -> Option<(Command<'a>, String)> {
    let Payload::Command(bytes) = entry.payload else { return None };
    if view.simulation.setup().has_placeholder_command(entry) {
        return None;
    }
    let serial = serial_of(bytes).map(|Serial { client, number }| format!(" c{client}:{number}"));
    Some((decode_command(bytes).ok()?, serial.unwrap_or_default()))
}

/// The text of an entry that has no client's command.
fn word(view: &View<'_>, entry: Entry<'_>) -> String {
    let Payload::Command(bytes) = entry.payload else { return "no-op".to_owned() };
    if bytes.first() != Some(&MEMBERS) {
        let is_placeholder = view.simulation.setup().has_placeholder_command(entry);
        return if is_placeholder { "" } else { "?" }.to_owned();
    }
    let Some(MemberChange { what: kind, node }) = view.cluster.change_by(entry) else {
        return view.cluster.joint_step(entry).map_or("members", JointStep::entry_name).to_owned();
    };
    match kind {
        ChangeKind::Add | ChangeKind::Promote => format!("+{node}"),
        ChangeKind::Remove => format!("-{node}"),
        ChangeKind::Learner => format!("{}{node}", view.theme.signs.outside),
    }
}
