//! Navigation: cursors, focus and selection.

use crate::raft::ids::{Index, NodeId};
use crate::raft::transport::{InFlight, MessageKind};
use crate::sim::cluster::NodeView;
use crate::tui::state::{App, Pane, Ui};
use crate::tui::toolkit::input::{self, Key};
use crate::tui::toolkit::scroll::{Extent, Motion};
use crate::tui::view_model::keymap::BindingId;
use crate::tui::view_model::{KeyResult, keymap, words};
use std::cmp::Reverse;

impl App {
    /// Applies a motion. In the Why pane, the other panes follow the cursor.
    pub(crate) fn move_by(&mut self, motion: Motion) {
        self.move_cursor(motion);
        self.select_what_event_mentions();
        self.describe_selected_message();
    }

    /// Names the message under the Network pane's cursor, which is hard to see where links cross.
    pub(crate) fn describe_selected_message(&mut self) {
        let view = self.view();
        let has_overlay = view.top_pane().is_some_and(|top| top != Pane::Text);
        if has_overlay || view.playing_as.is_some() {
            return;
        }
        if let Some(flight) = view.focused_message() {
            let message = describe(flight);
            self.ui.say_as_fallback(format!("{message}: Enter twice delivers it, A lists more"));
        }
    }

    pub(in crate::tui::app) fn track_selected_message(&mut self) {
        let focus = self.ui.focused_pane();
        self.ui.cursors.track_message(&self.simulation, focus, self.ui.selected);
    }

    /// Chooses a message for a key that needs one when none is selected, and returns its row in the Network pane.
    /// Prefers, in this order: a receiver that is up, an append, the selected receiver, a sender that the user has
    /// selected, the newest append, and the earliest arrival.
    pub(in crate::tui::app) fn best_message_row(&self) -> Option<usize> {
        let cluster = self.simulation.view();
        let priority = |(row, flight): &(usize, &InFlight)| {
            let to = flight.envelope.to;
            let is_up = cluster.node(to).is_some_and(NodeView::is_up);
            let is_append = flight.envelope.message.kind() == MessageKind::Append;
            let recency = if is_append { Some(flight.number) } else { None };
            let is_from_selected =
                !self.ui.follows_leader && flight.envelope.from == self.ui.selected;
            (is_up, is_append, to == self.ui.selected, is_from_selected, recency, Reverse(*row))
        };
        let (row, _) = cluster.flights_by_arrival(0).enumerate().max_by_key(priority)?;
        Some(row)
    }

    /// Selects the message at this row of the Network pane, so that a second press of the key acts on it.
    pub(in crate::tui::app) fn propose_message(&mut self, row: usize, key: Key) {
        let Some(flight) = self.simulation.view().flights_by_arrival(0).nth(row) else { return };
        let message = describe(flight);
        // Pause, or the message would be gone before the next key.
        self.ui.pause_clock();
        self.ui.is_text_focused = false;
        self.ui.focus_pane(Pane::Network);
        self.move_cursor_to_row(Pane::Network, row);
        let view = self.view();
        let Some((binding, _)) = keymap::topmost_binding(key, &view) else { return };
        let verb =
            if binding.is(BindingId::DuplicateMessage) { "copy" } else { binding.label.at(&view) };
        let key = input::name(key);
        self.ui.say(format!("{message}: press {key} again to {verb} it; Up/Down picks another"));
    }

    /// Applies a motion, or says why nothing moved.
    fn move_cursor(&mut self, motion: Motion) {
        if let Some((pane, extent)) = self.text_to_scroll(motion) {
            self.scroll_text(pane, motion, extent);
            return;
        }
        self.ui.is_text_focused = false;
        let pane = self.ui.pane_in_use();
        if pane == Pane::Why && motion.is_sideways() {
            self.scrub(motion);
            return;
        }
        let extent = self.view().pane_extent(pane, &self.layout);
        let cursor_before = self.ui.pane_scroll(pane).cursor;
        let is_upward = matches!(motion, Motion::Up | Motion::PageUp | Motion::HalfPageUp);
        let edge_message = if motion == Motion::Left && pane == Pane::Logs {
            "this is the start of the log: E steps back"
        } else if motion == Motion::Left {
            "this is the start"
        } else if is_upward || motion == Motion::First {
            "this is the top"
        } else {
            "this is the end"
        };
        let has_moved = self.ui.go(motion, self.simulation.view().node_count(), extent);
        if !has_moved {
            let can_move_sideways = matches!(pane, Pane::Help | Pane::Lessons | Pane::Logs)
                || (pane.is_fixed() && self.ui.on_entry);
            let reason = if extent.count == 0 {
                "there is nothing to scroll here"
            } else if motion.is_sideways() && !can_move_sideways {
                "only Up and Down work here"
            } else {
                edge_message
            };
            // A user whose cursor is on an entry did mean to move it.
            let advice = self.advice_for_capital_key().filter(|_| !self.ui.on_entry);
            self.ui.say(advice.unwrap_or(reason));
        }
        // The cursor never rests on a heading: it goes one row further, or down again from a heading at the top.
        if self.is_on_heading() {
            let is_at_top = self.ui.pane_scroll(pane).cursor == 0;
            let step = if is_upward && !is_at_top { Motion::Up } else { Motion::Down };
            // Lists do not use the number of servers.
            self.ui.go(step, 0, extent);
            if self.ui.pane_scroll(pane).cursor == cursor_before {
                self.ui.say(edge_message);
            }
        }
    }

    /// Whether the cursor of an open list is on a heading, which has no action.
    fn is_on_heading(&self) -> bool {
        let view = self.view();
        let pane = self.ui.pane_in_use();
        let cursor = self.ui.pane_scroll(pane).cursor;
        pane.row().sheet.is_some_and(|sheet| sheet(&view).is_heading(cursor))
    }

    /// The pane and extent of the focused text or the alarm, if it is too long for its area and this motion scrolls it.
    fn text_to_scroll(&self, motion: Motion) -> Option<(Pane, Extent)> {
        let pane = self.ui.top_pane()?;
        let is_reading = self.ui.is_on_text() || pane == Pane::Alarm;
        if !is_reading || motion.is_sideways() {
            return None;
        }
        let extent = self.view().pane_extent(pane, &self.layout);
        if extent.count > 1 { Some((pane, extent)) } else { None }
    }

    fn scroll_text(&mut self, pane: Pane, motion: Motion, extent: Extent) {
        let has_moved = self.ui.pane_scroll_mut(pane).go(motion, extent);
        if !has_moved {
            let verb = if self.ui.pane_scroll(pane).cursor == 0 { "begins" } else { "ends" };
            self.ui.say(format!("the page {verb} here: Tab goes to the panes"));
        }
    }

    /// Selects the server with this number, or says that there is none.
    pub(crate) fn select_server_by_number(&mut self, number: u8) -> KeyResult {
        let node_count = self.simulation.view().node_count();
        let node = NodeId(u64::from(number));
        if node == self.ui.selected {
            self.ui.say(format!("{node} is selected"));
        }
        let exists = self.ui.select(node, node_count);
        if exists {
            self.ui.is_text_focused = false;
            // Make Enter open that server, not a row of another pane.
            self.ui.focus_pane(Pane::Logs);
            Ok(())
        } else {
            let servers = words::count(node_count as u64, "server", "servers");
            Err(format!("there is no {node}: the cluster has {servers}").into())
        }
    }

    pub(crate) fn move_cursor_to_row(&mut self, pane: Pane, row: usize) {
        let extent = self.view().pane_extent(pane, &self.layout);
        if pane == Pane::Why {
            self.ui.follows_newest = false;
        }
        self.ui.pane_scroll_mut(pane).put(row, extent);
    }

    /// Moves a pane's cursor to the log entry with this index.
    pub(super) fn move_cursor_to_entry(&mut self, pane: Pane, index: Index) {
        // Log indexes count from 1, and the cursor from 0.
        let cursor = usize::try_from(index.prev().0).unwrap_or(usize::MAX);
        self.move_cursor_to_row(pane, cursor);
    }

    pub(super) fn select_server(&mut self, node: NodeId) {
        let node_count = self.simulation.view().node_count();
        self.ui.select(node, node_count);
    }

    /// Focuses the next pane, or the previous one if `back`.
    pub(crate) fn next_pane(&mut self, back: bool) {
        let was_on_text = self.ui.is_on_text();
        self.ui.log_panes.close_answers();
        self.ui.focus_next_pane(&self.layout, back);
        self.describe_selected_message();
        // The heading of the Logs pane has no room to show the focus, so the status line reports it.
        if was_on_text {
            let pane = self.ui.focused_pane().name();
            self.ui.say_as_fallback(format!(
                "the focus is on {pane}: Enter shows details, Tab goes on"
            ));
        }
    }

    /// Makes the window follow the leader and the newest events again.
    pub(crate) fn follow_leader_and_events(&mut self) {
        self.ui.follow();
        self.ui.say("following the leader and the newest events");
    }
}

/// `vote reply from s2 to s1`
fn describe(flight: &InFlight) -> String {
    let envelope = &flight.envelope;
    format!("{} from {} to {}", envelope.message.kind().name(), envelope.from, envelope.to)
}

impl Ui {
    /// Applies a motion to the open overlay, or else to the focused pane. `extent` is that pane's. Returns whether anything
    /// moved.
    pub fn go(&mut self, motion: Motion, node_count: usize, extent: Extent) -> bool {
        let apply_motion = self.pane_in_use().row().go;
        apply_motion(self, motion, node_count, extent)
    }
}
