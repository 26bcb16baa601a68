//! Notes on an open election beside the logs: whom each server voted for, and whom it refused.

use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::event::VoteDenial;
use crate::raft::node::{Event, Role};
use crate::raft::text::join_with;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::Fact;
use crate::tui::context::View;

/// The most events that are searched for the refusals of an election.
const EVENTS_SEARCHED_MAX: usize = 256;

/// The wordings of each server's note, longest first.
pub(super) fn note_wordings(view: &View<'_>) -> Vec<(NodeId, Vec<String>)> {
    let Some(election) = view.simulation.open_election() else { return Vec::new() };
    let newest_first = view.simulation.feed().newest_first().take(EVENTS_SEARCHED_MAX);
    let refusals: Vec<_> = newest_first
        .filter_map(|event| match event.fact {
            // The refused request belongs to an earlier election.
            Fact::Node(Event::VoteDenied { why: VoteDenial::StaleTerm { .. }, .. }) => None,
            Fact::Node(Event::VoteDenied { to, term, .. }) if term == election.term => {
                Some((event.node?, to))
            }
            _ => None,
        })
        .collect();
    let note = |node: NodeView<'_>| {
        let own_refusals = refusals.iter().filter(|(voter, _)| *voter == node.id());
        let refused: NodeSet = own_refusals.map(|(_, candidate)| *candidate).collect();
        let refusal = format!("refused {}", join_with("and", refused.iter()));
        let state = node.hard_state();
        let Some(candidate) = state.vote.filter(|_| state.term == election.term) else {
            let wordings = vec![refusal, format!("no to {}", refused.listed())];
            return (!refused.is_empty()).then_some((node.id(), wordings));
        };
        // The vote decides the election, so it outlasts the refusals when room is short.
        let mut wordings = vec![format!("voted for {candidate}")];
        if node.role() == Some(Role::Candidate) {
            wordings.insert(0, "voted for itself".to_owned());
        }
        if !refused.is_empty() {
            wordings.insert(0, format!("{}, {refusal}", wordings[0]));
        }
        Some((node.id(), wordings))
    };
    view.cluster.nodes().filter_map(note).collect()
}
