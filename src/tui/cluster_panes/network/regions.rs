//! The groups that the Network pane separates by walls: those of the current partition, or of one that the user is
//! typing.

use crate::raft::ids::{NodeId, NodeSet};
use crate::tui::toolkit::ring::seats::{are_apart, seating_order};
use crate::tui::view_model::View;

pub(crate) struct Regions {
    /// Empty if the network is not split.
    pub(super) groups: Vec<NodeSet>,
    pub(super) is_preview: bool,
    /// The servers around the ring, clockwise from the top.
    pub(crate) order: Vec<NodeId>,
}

impl Regions {
    pub(crate) fn of(view: &View<'_>) -> Self {
        let typed =
            view.ui.prompt.get().map_or_else(Vec::new, |prompt| prompt.previewed_groups().to_vec());
        let is_preview = !typed.is_empty();
        let groups = if is_preview { typed } else { current_groups(view) };
        Self { order: seating_order(view.cluster.node_count(), &groups), groups, is_preview }
    }
}

/// The groups between which no message can pass. Empty unless there are several.
pub(super) fn current_groups(view: &View<'_>) -> Vec<NodeSet> {
    let groups = view.facts.reach.apart();
    // Draw no walls while a message would cross them: `lose` does not affect messages already in flight.
    let is_crossed = || {
        let subject = view.subject_message().map(|message| message.flight);
        let mut envelopes = view.cluster.messages_in_flight().chain(subject).map(|it| &it.envelope);
        envelopes.any(|envelope| are_apart(&groups, envelope.from, envelope.to))
    };
    // A single server does not know which links are cut.
    if groups.len() < 2 || view.shows().viewpoint.is_some() || is_crossed() {
        Vec::new()
    } else {
        groups
    }
}
