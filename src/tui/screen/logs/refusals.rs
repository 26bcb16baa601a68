//! Notes on an open election beside the logs: the candidates that a server refused because of their logs.

use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Event;
use crate::raft::node::event::VoteDenial;
use crate::raft::text::join_with;
use crate::sim::cluster::NodeView;
use crate::sim::cluster::event::Fact;
use crate::tui::context::View;

/// The most events that are searched for the refusals of an election.
const EVENTS_SEARCHED_MAX: usize = 256;

/// The wordings of each server's note, longest first.
pub(super) fn note_wordings(view: &View<'_>) -> Vec<(NodeId, Vec<String>)> {
    let Some(election) = view.simulation.undecided_election() else { return Vec::new() };
    let newest_first = view.simulation.feed().newest_first().take(EVENTS_SEARCHED_MAX);
    let refusals: Vec<_> = newest_first
        .filter_map(|event| match event.fact {
            Fact::Node(Event::VoteDenied {
                to, term, why: VoteDenial::LogBehind { .. }, ..
            }) if term == election.term => Some((event.node?, to)),
            _ => None,
        })
        .collect();
    let note = |node: NodeView<'_>| {
        let own_refusals = refusals.iter().filter(|(voter, _)| *voter == node.id());
        let refused: NodeSet = own_refusals.map(|(_, candidate)| *candidate).collect();
        let refusal = format!("refused {}", join_with("and", refused.iter()));
        let reason =
            if refused.len() == 1 { "whose log is behind" } else { "whose logs are behind" };
        let sentence = format!("{} {refusal}, {reason}", node.id());
        let wordings = vec![sentence, refusal, format!("no to {}", refused.listed())];
        let is_current = !refused.is_empty() && node.hard_state().term == election.term;
        is_current.then_some((node.id(), wordings))
    };
    view.cluster.nodes().filter_map(note).collect()
}
