//! The texts on a server's card in the Network pane: its role, and its part in an election. Each text comes in several
//! wordings, longest first.

use crate::raft::ids::{Index, NodeId};
use crate::raft::log::LogPosition;
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::tui::cluster_panes::role;
use crate::tui::view_model::sheet::fractions;
use crate::tui::view_model::{ServerStatus, View, words};

/// The most votes that are drawn one by one. This is the majority of nine servers.
const METER_LENGTH_MAX: usize = 5;

pub(super) fn role_wordings(view: &View<'_>, node: NodeView<'_>) -> Vec<String> {
    let (_, label) = role::symbol_and_label(view, node);
    let shorter: &[&str] = match view.server_status(node) {
        ServerStatus::Leader => &["LEADER"],
        ServerStatus::Stale => &["stale"],
        ServerStatus::New if view.is_not_added(node) => &["out"],
        ServerStatus::Damaged => &["DAMAGED", "DOWN"],
        _ => &[],
    };
    // End with an empty wording: the role's symbol alone is clearer than a truncated word.
    let shorter = shorter.iter().chain(&[""]).map(|text| (*text).to_owned());
    std::iter::once(label).chain(shorter).collect()
}

/// Returns the wordings of a candidate's tally or a voter's vote. Empty if the server is in no current election.
pub(super) fn election_wordings(view: &View<'_>, node: NodeView<'_>) -> Vec<String> {
    if view.gathers_votes(node) {
        return tally_wordings(view, node);
    }
    let Some(vote) = current_vote(view, node) else { return Vec::new() };
    vec![format!("voted {vote}"), format!("{}{vote}", view.theme.signs.next)]
}

/// The wordings of a server's last entry, which decides its votes (§5.4.1). Empty if all logs are empty.
pub(super) fn last_entry_wordings(view: &View<'_>, node: NodeView<'_>) -> Vec<String> {
    let LogPosition { index, term } = node.log().last();
    if view.last_index() == Index::ZERO {
        Vec::new()
    } else if index == Index::ZERO {
        vec!["empty log".to_owned(), "#0".to_owned()]
    } else {
        let short = format!("#{index} t{term}");
        vec![
            format!("last entry #{index}, term {term}"),
            format!("last #{index} term {term}"),
            format!("last {short}"),
            short,
        ]
    }
}

/// `follows s2`. `None` if it follows no other server, or if that may not be shown.
pub(super) fn followed_leader(view: &View<'_>, node: NodeView<'_>) -> Option<String> {
    let leader =
        node.leader().filter(|leader| *leader != node.id() && view.shows().explanations)?;
    Some(format!("follows {leader}"))
}

/// Whether the cards show votes from more than one term. The cards must then show the terms too, or the votes would
/// look like one election.
pub(super) fn mixes_terms(view: &View<'_>) -> bool {
    // A pre-vote belongs to no term yet.
    let takes_part = |node: &NodeView<'_>| {
        view.server_status(*node) == ServerStatus::Candidate || current_vote(view, *node).is_some()
    };
    let mut terms = view.seen_nodes().filter(takes_part).map(|node| node.hard_state().term);
    terms.next().is_some_and(|first| terms.any(|term| term != first))
}

/// Returns a server's vote if its election is still current. A vote for a server that is now a candidate in another
/// term is omitted, because it would seem to count in that term.
fn current_vote(view: &View<'_>, voter: NodeView<'_>) -> Option<NodeId> {
    let vote = view.open_vote(voter)?;
    // A single server does not know what has become of the election.
    if view.shows().viewpoint.is_some() {
        return Some(vote);
    }
    let is_in_term = |node: NodeView<'_>| node.hard_state().term == voter.hard_state().term;
    let voted_for = view.cluster.node(vote)?;
    let is_current = match voted_for.role() {
        Some(Role::Candidate | Role::Leader) => is_in_term(voted_for),
        Some(Role::PreCandidate) => false,
        _ => view
            .cluster
            .nodes()
            .any(|node| node.role() == Some(Role::Candidate) && is_in_term(node)),
    };
    is_current.then_some(vote)
}

/// The votes that a candidate has and those that it still needs: `▮▮▯ 2 votes`, `2 of 5 votes`, `2 votes`, `▮▮▯` or `2/5`.
fn tally_wordings(view: &View<'_>, candidate: NodeView<'_>) -> Vec<String> {
    let Some(tally) = view.facts.votes(candidate) else { return Vec::new() };
    let received = tally.counted().len();
    let (singular, plural) = words::vote_nouns(candidate);
    let count = words::count(received as u64, singular, plural);
    let length = if view.shows().majority { tally.needed().max(received) } else { received };
    let explains = view.shows().explanations;
    if tally.is_joint() && explains {
        return [tally.to_string(), format!("{tally:#}")]
            .into_iter()
            .chain([fractions(tally), String::new()])
            .collect();
    }
    let mut wordings = Vec::new();
    // In ASCII, a meter is hard to tell from a timer.
    if !view.theme.is_ascii() && (1..=METER_LENGTH_MAX).contains(&length) {
        let sign = |position| view.theme.signs.vote(position, received, length);
        let meter: String = (0..length).map(sign).collect();
        wordings.extend([format!("{meter} {count}"), count, meter]);
    } else {
        wordings.extend(
            explains.then(|| words::votes(view.collected_votes(candidate), candidate.role())),
        );
        wordings.push(count);
    }
    // A bare number would look like a timer.
    wordings.push(if explains { format!("{tally:#}") } else { String::new() });
    wordings
}
