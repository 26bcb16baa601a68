//! Turns a replay of real servers, which only their recorded inputs drive, into a simulation that runs on its own.

use super::replayer::Stall;
use crate::sim::cluster::NORMAL_CLOCK_RATE;
use crate::sim::cluster::action::{NetworkAction, NodeAction, NodeSelector};
use crate::sim::cluster::event::Setting;
use crate::sim::cluster::{Action, ClusterView, NodeView};

/// Whether the cluster is driven only by the recorded inputs of real servers.
pub fn is_replay(view: ClusterView<'_>) -> bool {
    view.is_replay()
}

/// The actions that let a replaying cluster run by itself from its current state: clocks run, disks sync, messages
/// arrive. Servers that were silent are paused.
pub fn detach(view: ClusterView<'_>, stalls: &[Stall]) -> Vec<Action> {
    let mut actions = vec![
        Action::Node(NodeSelector::All, NodeAction::Clock(NORMAL_CLOCK_RATE)),
        Action::Set(Setting::Sync(0)),
    ];

    let is_writing = |node: &NodeView<'_>| !node.is_paused() && node.saves_pending() > 0;
    let writing_servers: Vec<_> = view.nodes().filter(is_writing).map(NodeView::id).collect();
    if !writing_servers.is_empty() {
        actions.push(Action::Node(NodeSelector::These(writing_servers), NodeAction::SyncNow));
    }

    let is_current = |stall: &&Stall| {
        (stall.after..stall.until).contains(&view.now()) && view.node(stall.server).is_some()
    };
    let silent_servers: Vec<_> =
        stalls.iter().filter(is_current).map(|stall| stall.server).collect();
    if !silent_servers.is_empty() {
        actions.push(Action::Node(NodeSelector::These(silent_servers), NodeAction::Pause));
    }

    // Stop losing and holding messages, on every link.
    actions.push(Action::Network(NetworkAction::Keep(None)));
    actions.push(Action::Network(NetworkAction::Release(None)));
    actions
}
