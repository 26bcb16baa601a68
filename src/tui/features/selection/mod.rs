//! Selects a server, an entry or a message, and keeps the selection on the leader.

pub(crate) mod keys;

use crate::raft::ids::{Index, NodeId};
use crate::raft::node::Role;
use crate::raft::transport::{InFlight, MessageKind, MessageNumber};
use crate::sim::cluster::NodeView;
use crate::tui::state::{App, Pane, PromptKind};
use crate::tui::toolkit::input::{self, Key};
use crate::tui::view_model::keymap::{self, BindingId};
use crate::tui::view_model::{KeyResult, words};
use std::cmp::Reverse;

pub(crate) fn message_number(app: &App) -> Option<MessageNumber> {
    app.view().selected_message().map(|flight| flight.number)
}

/// Names the message under the Messages pane's cursor, and the keys that act on it.
pub(crate) fn describe_selected_message(app: &mut App) {
    let view = app.view();
    let has_overlay = view.top_pane().is_some_and(|top| top != Pane::Text);
    if has_overlay || view.playing_as.is_some() {
        return;
    }
    if let Some(flight) = view.focused_message() {
        let message = describe(flight);
        app.ui.status.say_as_fallback(format!("{message}: Enter twice delivers it, A lists more"));
    }
}

pub(crate) fn follow_message(app: &mut App) {
    let focus = app.ui.selection.focused_pane();
    app.ui.cursors.track_message(&app.simulation, focus, app.ui.selection.server());
}

/// Chooses a message for a key that needs one when none is selected, and returns its row in the Messages pane.
/// Prefers, in this order: a message that the frame is about, a receiver that is up, an append, the selected receiver,
/// a sender that the user has selected, the newest append, and the earliest arrival.
pub(crate) fn best_message_row(app: &App) -> Option<usize> {
    let cluster = app.simulation.view();
    // A user who has just selected a server means that server's messages.
    let has_just_selected = app.ui.selection.chosen_at() == Some(app.simulation.history().here());
    let subject = app.view().subject().filter(|_| !has_just_selected);
    let priority = |(row, flight): &(usize, &InFlight)| {
        let to = flight.envelope.to;
        let is_up = cluster.node(to).is_some_and(NodeView::is_up);
        let is_append = flight.envelope.message.kind() == MessageKind::Append;
        let recency = if is_append { Some(flight.number) } else { None };
        let is_from_selected =
            !app.ui.selection.follows_leader() && flight.envelope.from == app.ui.selection.server();
        (
            subject.is_some_and(|it| it.shows_in_flight(flight.number)),
            is_up,
            is_append,
            to == app.ui.selection.server(),
            is_from_selected,
            recency,
            Reverse(*row),
        )
    };
    let (row, _) = cluster.flights_by_arrival(0).enumerate().max_by_key(priority)?;
    Some(row)
}

/// Selects the message at this row of the Messages pane, so that a second press of the key acts on it.
pub(crate) fn propose_message(app: &mut App, row: usize, key: Key) {
    let Some(flight) = app.simulation.view().flights_by_arrival(0).nth(row) else { return };
    let message = describe(flight);
    // Pause, or the message would be gone before the next key.
    app.ui.clock.pause();
    app.ui.selection.set_text_focused(false);
    app.ui.selection.focus_pane(Pane::Messages);
    move_cursor_to_row(app, Pane::Messages, row);
    let view = app.view();
    let Some((binding, _)) = keymap::topmost_binding(key, &view) else { return };
    let verb =
        if binding.is(BindingId::DuplicateMessage) { "copy" } else { binding.label.at(&view) };
    let key = input::name(key);
    app.ui.status.say(format!("{message}: press {key} again to {verb} it; Up/Down picks another"));
}

/// Selects the server with this number, or says that there is none.
pub(crate) fn select_server_by_number(app: &mut App, number: u8) -> KeyResult {
    let node_count = app.simulation.view().node_count();
    let node = NodeId(u64::from(number));
    if node == app.ui.selection.server() {
        app.ui.status.say(format!("{node} is selected"));
    }
    let exists = app.ui.selection.select(node, node_count);
    if exists {
        app.ui.selection.set_chosen_at(app.simulation.history().here());
        app.ui.selection.set_text_focused(false);
        // Make Enter open that server, not a row of another pane.
        app.ui.selection.focus_pane(Pane::Logs);
        Ok(())
    } else {
        let servers = words::count(node_count as u64, "server", "servers");
        Err(format!("there is no {node}: the cluster has {servers}").into())
    }
}

pub(crate) fn move_cursor_to_row(app: &mut App, pane: Pane, row: usize) {
    let extent = app.view().pane_extent(pane, app.frame.layout());
    if pane == Pane::Now {
        app.ui.causes.set_follows_newest(false);
    }
    app.ui.pane_scroll_mut(pane).put(row, extent);
}

/// Moves a pane's cursor to the log entry with this index.
pub(crate) fn move_cursor_to_entry(app: &mut App, pane: Pane, index: Index) {
    // Log indexes count from 1, and the cursor from 0.
    let cursor = usize::try_from(index.prev().0).unwrap_or(usize::MAX);
    move_cursor_to_row(app, pane, cursor);
}

pub(crate) fn select_server(app: &mut App, node: NodeId) {
    let node_count = app.simulation.view().node_count();
    app.ui.selection.select(node, node_count);
}

/// Makes the window follow the leader and the newest events again.
pub(crate) fn follow_leader_and_events(app: &mut App) {
    app.ui.follow();
    app.ui.status.say("following the leader and the newest events");
}

/// `vote reply from s2 to s1`
fn describe(flight: &InFlight) -> String {
    let envelope = &flight.envelope;
    format!("{} from {} to {}", envelope.message.kind().name(), envelope.from, envelope.to)
}

/// Selects the played server or else the leader, unless the user has selected another server.
pub(crate) fn follow_leader(app: &mut App) {
    // While the action menu is open, keep the selection, or its actions would apply to a different server.
    let is_following =
        app.ui.selection.follows_leader() && app.ui.overlay_pane() != Some(Pane::Actions);
    if let Some(played) = app.ui.role_play.played()
        && played.is_played()
    {
        if is_following || played.pauses_run() {
            app.ui.selection.move_to(played.role_play().server);
        }
    } else if is_following && !is_writing_to_selected(app) {
        let is_working = app.is_in_middle_of_command();
        app.ui.selection.follow(app.simulation.view().leader(), is_working);
    }
}

/// Whether a write is being typed for the selected leader. The write must go to that server, even if another leader
/// is elected meanwhile.
fn is_writing_to_selected(app: &App) -> bool {
    let selected = app.simulation.view().node(app.ui.selection.server());
    app.ui.prompt.get().is_some_and(|prompt| prompt.kind() == PromptKind::Client)
        && selected.is_some_and(|node| node.role() == Some(Role::Leader))
}
