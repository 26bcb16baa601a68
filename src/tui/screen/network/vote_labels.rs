//! The labels that tell an election in Network: below each candidate its tally, and below each voter its choice.

use super::timer_shapes::TimerShape;
use crate::raft::ids::NodeId;
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::tui::context::View;
use crate::tui::screen::role;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::ring::Ring;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::collections::BTreeSet;

/// The most votes that are drawn one by one. This is the majority of nine servers.
const METER_LENGTH_MAX: usize = 5;

pub(super) struct VoteLabels(Vec<(Rect, String)>);

impl VoteLabels {
    /// Places the labels. Call this before adding the messages, so that those give way.
    pub(super) fn add_to(ring: &mut Ring, timer_shape: TimerShape, view: &View<'_>) -> Self {
        let mut labels = Vec::new();
        let takes_part =
            |node: &NodeView<'_>| view.gathers_votes(*node) || current_vote(view, *node).is_some();
        let nodes: Vec<_> = view.seen_nodes().filter(takes_part).collect();
        // A pre-vote belongs to no term yet.
        let term_of = |node: &NodeView<'_>| {
            (node.role() != Some(Role::PreCandidate)).then(|| node.hard_state().term)
        };
        let terms: BTreeSet<_> = nodes.iter().filter_map(term_of).collect();
        for node in nodes {
            let mut wordings = match current_vote(view, node).filter(|_| !view.gathers_votes(node))
            {
                None => tally_wordings(view, node),
                // A large badge has a line of its own for the vote.
                Some(_) if ring.badge(node.id()).height > 1 => Vec::new(),
                Some(vote) => {
                    vec![format!("voted {vote}"), format!("{}{vote}", view.theme.signs.next)]
                }
            };
            // Votes of different terms must not seem to compete.
            if let Some(term) = term_of(&node).filter(|_| terms.len() > 1) {
                let short = wordings.last().map_or(String::new(), |text| format!("{text} "));
                wordings.splice(0..0, [format!("{short}term {term}"), format!("{short}t{term}")]);
            }
            let is_framed =
                timer_shape == TimerShape::Ring && view.timers().timer(node.id()).is_some();
            let place =
                |text: String| Some((ring.add_label(node.id(), columns(&text), is_framed)?, text));
            labels.extend(wordings.into_iter().find_map(place));
        }
        Self(labels)
    }

    pub(super) fn draw(&self, view: &View<'_>, buffer: &mut Buffer) {
        for (area, text) in &self.0 {
            Pen::on(buffer, *area, 0, view.theme)
                .clear_ahead(area.width)
                .text(text, view.theme.loud());
        }
    }
}

/// A server's vote, if it belongs to an election that the picture shows. A vote for a server that now stands in
/// another term is left out, because it would seem to count.
pub(super) fn current_vote(view: &View<'_>, voter: NodeView<'_>) -> Option<NodeId> {
    let vote = role::shown_vote(view, voter)?;
    // In role play, the server does not know what has become of the election.
    if view.playing_as.is_some() {
        return Some(vote);
    }
    let is_in_term = |node: NodeView<'_>| node.hard_state().term == voter.hard_state().term;
    let chosen = view.cluster.node(vote)?;
    let is_current = match chosen.role() {
        Some(Role::Candidate | Role::Leader) => is_in_term(chosen),
        Some(Role::PreCandidate) => false,
        _ => view
            .cluster
            .nodes()
            .any(|node| node.role() == Some(Role::Candidate) && is_in_term(node)),
    };
    is_current.then_some(vote)
}

/// The votes that a candidate has and those that it still needs, best wording first: `▮▮▯` or `1 to go`.
fn tally_wordings(view: &View<'_>, candidate: NodeView<'_>) -> Vec<String> {
    let Some(tally) = view.facts.votes(candidate) else { return Vec::new() };
    let received = tally.counted().len();
    let length = if view.hides_majority() { received } else { tally.needed().max(received) };
    let mut wordings = Vec::new();
    // In ASCII, a meter is hard to tell from a timer or a wall.
    if view.theme.is_ascii() || length > METER_LENGTH_MAX {
        let text = if view.hides_majority() {
            format!("has {received}")
        } else {
            format!("{} to go", tally.missing())
        };
        wordings.push(text);
    }
    if (1..=METER_LENGTH_MAX).contains(&length) {
        wordings.push(
            (0..length).map(|position| view.theme.signs.vote(position, received, length)).collect(),
        );
    }
    wordings
}
