//! The candidates in the top line: those of the highest term, with their votes.

use crate::sim::cluster::NodeView;
use crate::tui::view_model::View;
use crate::tui::view_model::sheet::fractions;

/// Returns the ways to name the candidates, longest first. The last one has only the leading candidate's name. Empty if
/// there is no candidate.
pub(crate) fn wordings(view: &View<'_>) -> Vec<String> {
    let candidates = view.leading_candidates();
    let Some(first) = candidates.first() else { return Vec::new() };
    let sign = view.theme.signs.candidate;
    if view.is_outsider(*first) {
        let name = format!("{sign} {}", first.id());
        let fate = if view.facts.is_removed(first.id()) { "removed" } else { "not added" };
        let brief = format!("{name} was {fate}");
        return vec![format!("{brief}, and does not know it"), brief, name];
    }
    let candidacies: Vec<_> = candidates.iter().map(|node| view.candidacy(*node)).collect();
    let mut wordings = vec![format!("{sign} {}", candidacies.join(", "))];
    let count_after = |named: usize| match candidates.len() - named {
        0 => String::new(),
        count => format!(", +{count}"),
    };
    if candidates.len() > 1 {
        let with_votes = |node: &NodeView<'_>| match view.facts.votes(*node) {
            Some(votes) if votes.is_joint() && view.shows().explanations => {
                format!("{} {}", node.id(), fractions(votes))
            }
            _ => format!("{} {}", node.id(), view.vote_count(*node)),
        };
        let items: Vec<_> = candidates.iter().map(with_votes).collect();
        for named in (1..=items.len()).rev() {
            let list = items[..named].join(", ");
            wordings.push(format!("{sign} votes: {list}{}", count_after(named)));
        }
    }
    wordings.push(format!("{sign} {}{}", first.id(), count_after(1)));
    wordings
}
