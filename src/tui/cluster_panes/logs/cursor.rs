//! Moves the selection among the servers, and along a log.

use super::is_zoomed;
use crate::raft::ids::NodeId;
use crate::tui::state::{Pane, Ui};
use crate::tui::toolkit::scroll::{Extent, Motion, Scroll};

/// Up and Down select a server. Right enters its log at the newest visible entry; Left and Right then move along it, and
/// Left at the first entry leaves it. Zoomed in, the logs run downwards, so the directions are swapped.
pub(super) fn go(ui: &mut Ui, motion: Motion, node_count: usize, extent: Extent) -> bool {
    if is_zoomed(ui) {
        if motion.is_sideways() {
            return move_selection(ui, motion, node_count);
        }
        let enters_log = !ui.selection.is_on_entry() && extent.count > 0;
        if enters_log {
            ui.selection.set_on_entry(true);
        }
        return ui.scroll(motion, extent) || enters_log;
    }
    if !ui.selection.is_on_entry() {
        if !motion.is_sideways() {
            return move_selection(ui, motion, node_count);
        }
        ui.selection.set_on_entry(motion == Motion::Right && extent.count > 0);
        return ui.selection.is_on_entry();
    }
    match motion {
        Motion::Up | Motion::Down => move_selection(ui, motion, node_count),
        Motion::Left if ui.pane_scroll(Pane::Logs).cursor == 0 => {
            ui.selection.set_on_entry(false);
            true
        }
        _ => ui.scroll(motion, extent),
    }
}

/// Selects a different server. Returns whether the selection moved.
fn move_selection(ui: &mut Ui, motion: Motion, node_count: usize) -> bool {
    let mut scroll = Scroll { cursor: ui.selection.server().slot(), top: 0 };
    let has_moved = scroll.go(motion, Extent { count: node_count, page: node_count });
    if !has_moved {
        return false;
    }
    ui.selection.select(NodeId::at_slot(scroll.cursor), node_count)
}
