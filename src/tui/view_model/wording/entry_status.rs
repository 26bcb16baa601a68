//! Describes one entry of a log: its command, and what it waits for.

use super::shorten;
use super::words::{first_that_fits, payload, payload_in_brief};
use crate::raft::command::Command;
use crate::raft::ids::Index;
use crate::raft::log::Entry;
use crate::raft::log::wire::decode_command;
use crate::raft::snapshot::Snapshot;
use crate::sim::cluster::NodeView;
use crate::tui::toolkit::pen::columns;
use crate::tui::view_model::View;

/// Describes the entry under the log cursor in `width` columns: its command, and what it waits for.
pub(crate) fn selected_entry_text(view: &View<'_>, width: u16) -> String {
    let node = view.selected();
    let index = view.chosen_index().unwrap_or(Index::FIRST);
    let Some(entry) = node.log().entry(index) else {
        return match node.snapshot().filter(|snapshot| index <= snapshot.last.index) {
            Some(snapshot) => compacted_entry(view, node, snapshot, index, width),
            None => format!("{} has no entry #{index}", node.id()),
        };
    };
    let fate = view.facts.fate(node, entry);
    let term = entry.term;
    let bare = format!("#{index} t{term}: {}", fate.short);
    let command_width = width.saturating_sub(columns(&bare) + 1).max(shorten::PAIR_WIDTH_MIN);
    let command = match decode_command(entry.payload.as_bytes()) {
        Ok(command) => shorten::command(view, command, command_width),
        Err(_) => payload_in_brief(entry.payload),
    };
    first_that_fits(
        [
            entry_sentence(view, entry, &fate.long),
            entry_sentence(view, entry, &fate.short),
            format!("#{index} {command} t{term}: {}", fate.short),
            bare,
        ],
        width,
    )
}

/// How many of a snapshot's keys are searched to find the key that a compacted entry wrote.
const KEYS_SEARCHED_MAX: usize = 10_000;

/// Describes a compacted entry: `#3 is in s1's snapshot up to #8, which has its x=5`.
fn compacted_entry(
    view: &View<'_>,
    node: NodeView<'_>,
    snapshot: &Snapshot,
    index: Index,
    width: u16,
) -> String {
    let start = format!("#{index} is in {}'s snapshot up to #{}, ", node.id(), snapshot.last.index);
    let mut store_entries = snapshot.store.iter().take(KEYS_SEARCHED_MAX);
    let fate = match store_entries.find(|(_, entry)| entry.set_by == index) {
        Some((key, entry)) => {
            let command = Command::Set { key, value: &entry.value };
            let width = width.saturating_sub(columns(&start) + columns("which has its "));
            let width = width.max(shorten::PAIR_WIDTH_MIN);
            format!("which has its {}", shorten::command(view, command, width))
        }
        None if snapshot.store.iter().len() <= KEYS_SEARCHED_MAX => {
            "and has been overwritten, or set nothing".to_owned()
        }
        None => "with many others".to_owned(),
    };
    start + &fate
}

/// An entry as a whole sentence: `#13 set x=7, term 4: on s3; 2 more disks needed for a majority`.
pub(crate) fn entry_sentence(view: &View<'_>, entry: Entry<'_>, fate: &str) -> String {
    format!("#{} {}, term {}: {fate}", entry.index, payload(view, entry.payload), entry.term)
}
