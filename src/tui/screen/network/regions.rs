//! The groups that Network draws as regions: those of the current partition, or those that the user is typing.

use crate::raft::ids::{NodeId, NodeSet};
use crate::sim::cluster::NodeView;
use crate::tui::context::View;
use crate::tui::state::groups;
use crate::tui::state::prompt::PromptKind;
use crate::tui::toolkit::ring::{are_apart, seating_order};

pub(crate) struct Regions {
    /// Empty if the network is in one piece.
    pub(super) groups: Vec<NodeSet>,
    pub(super) is_preview: bool,
    /// The servers around the ring, clockwise from the top.
    pub(crate) order: Vec<NodeId>,
}

impl Regions {
    pub(crate) fn of(view: &View<'_>) -> Self {
        let typed = typed_groups(view);
        let is_preview = !typed.is_empty();
        let groups = if is_preview { typed } else { current_groups(view) };
        Self { order: seating_order(view.cluster.node_count(), &groups), groups, is_preview }
    }
}

/// The groups between which no message can pass. Empty unless there are several.
pub(super) fn current_groups(view: &View<'_>) -> Vec<NodeSet> {
    let groups = view.facts.reach.apart();
    // `lose` spares the messages that are already in flight.
    let is_crossed = || {
        let mut envelopes = view.cluster.messages_in_flight().map(|flight| &flight.envelope);
        envelopes.any(|envelope| are_apart(&groups, envelope.from, envelope.to))
    };
    // In role play, the server does not know which links are cut.
    if groups.len() < 2 || view.playing_as.is_some() || is_crossed() { Vec::new() } else { groups }
}

/// The groups of a partition that is being typed, for a live preview.
fn typed_groups(view: &View<'_>) -> Vec<NodeSet> {
    let Some(text) = typed_partition(view) else { return Vec::new() };
    let node_count = view.cluster.node_count();
    // The preview needs names of one digit, as they are up to s9: `s1 s2 | s3` is `12|3`.
    if node_count > 9 {
        return Vec::new();
    }
    let Ok(groups) = groups::groups(&text.replace('s', ""), node_count as u64) else {
        return Vec::new();
    };
    let mut sets: Vec<NodeSet> = groups.into_iter().map(NodeSet::from_iter).collect();
    // The servers that have not been named form the last group.
    let all: NodeSet = view.cluster.nodes().map(NodeView::id).collect();
    let rest = sets.iter().fold(all, |rest, group| rest.difference(*group));
    if !sets.is_empty() && !rest.is_empty() {
        sets.push(rest);
    }
    sets
}

/// The part of the prompt's text that lists groups, if a partition is being typed.
fn typed_partition<'a>(view: &View<'a>) -> Option<&'a str> {
    let prompt = view.ui.prompt.as_ref()?;
    let text = prompt.text();
    match prompt.kind() {
        PromptKind::Groups => Some(text),
        PromptKind::Verb => text.strip_prefix("partition ").or_else(|| text.strip_prefix("split ")),
        _ => None,
    }
}
