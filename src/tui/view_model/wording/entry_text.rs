//! An entry's command as its cell shows it.

use crate::raft::command::{Command, Serial};
use crate::raft::log::Entry;
use crate::raft::node::{ChangeKind, MemberChange};
use crate::sim::cluster::NodeView;
use crate::tui::toolkit::pen::columns;
use crate::tui::toolkit::picture::Content;
use crate::tui::view_model::View;
use crate::tui::view_model::shorten::{self, DISTINCT_WIDTH_MIN, Shortener};

/// A command of up to this many columns is never shortened.
pub(crate) const COMMAND_WIDTH_MAX: u16 = 22;
/// A shortened command keeps this much of its key, however narrow its cell should be.
const KEY_WIDTH_MIN: u16 = 11;

/// The [`content_text`] of an entry.
pub(crate) fn cell_text(view: &View<'_>, entry: Entry<'_>, width: u16) -> String {
    content_text(&view.content(entry), view.shortener(), width)
}

/// An entry's command: `x=5`, `del x`, `no-op`, `y=1 c1:2`, or `+s4` or `C_new` for a membership change. An entry from a `preset`
/// shows none, as in the paper. A long command is shortened to [`cell_width`].
pub(crate) fn content_text(content: &Content<'_>, shortener: Shortener<'_>, width: u16) -> String {
    match content {
        Content::Command(command, serial) => {
            let serial = serial_text(*serial);
            let width = command_width(*command, width.saturating_sub(columns(&serial)));
            shortener.command(*command, width) + &serial
        }
        Content::Noop => "no-op".to_owned(),
        Content::Blank => String::new(),
        Content::Text(text) => text.clone(),
        Content::Change(MemberChange { what: kind, node }) => match kind {
            ChangeKind::Add | ChangeKind::Promote => format!("+{node}"),
            ChangeKind::Remove => format!("-{node}"),
            ChangeKind::Learner => format!("{}{node}", shortener.theme().signs.outside),
        },
        Content::Joint(step) => step.entry_name().to_owned(),
        Content::Members => "members".to_owned(),
        Content::Unreadable => "?".to_owned(),
    }
}

/// The columns that [`cell_text`] and [`skip_note`] may take, which can exceed `width`. They do not depend on other entries.
pub(crate) fn cell_width(view: &View<'_>, entry: Entry<'_>, width: u16) -> u16 {
    let content = view.content(entry);
    let Content::Command(command, serial) = content else {
        return columns(&content_text(&content, view.shortener(), width));
    };
    let notes = view.seen_nodes().map(|node| columns(skip_note(view, node, entry)));
    let suffix_width = columns(&serial_text(serial)) + notes.max().unwrap_or(0);
    command_width(command, width.saturating_sub(suffix_width)) + suffix_width
}

/// What follows [`cell_text`] in a server's own cell.
pub(crate) fn skip_note(view: &View<'_>, node: NodeView<'_>, entry: Entry<'_>) -> &'static str {
    if view.has_skipped(node, entry) { " skipped" } else { "" }
}

fn command_width(command: Command<'_>, width: u16) -> u16 {
    let width_max = width.max(COMMAND_WIDTH_MAX);
    let key = shorten::width_of(command.key(), width_max);
    let value = command.value().map_or(0, |value| shorten::width_of(value, width_max));
    let quotes = if matches!(command.key().last(), Some(b'+' | b'-')) { 2 } else { 0 };
    let rest = shorten::width_without_operands(command) + quotes;
    let whole = key.saturating_add(rest).saturating_add(value);
    if whole <= width_max {
        whole
    } else {
        width.max(key.min(KEY_WIDTH_MIN) + rest + value.min(DISTINCT_WIDTH_MIN))
    }
}

fn serial_text(serial: Option<Serial>) -> String {
    serial.map(|Serial { client, number }| format!(" c{client}:{number}")).unwrap_or_default()
}
