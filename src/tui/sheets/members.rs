//! Membership change sheet: whose copies count towards committing the change. It fills the text area while one is pending.

use super::{Sheet, SheetRow, meter};
use crate::explain::facts::UncommittedReason;
use crate::ids::{NodeId, NodeSet};
use crate::node::Tally;
use crate::tui::view::View;
use ratatui::text::{Line, Span};

/// The sheet for the leader's pending change, or `None` if there is none.
pub fn sheet(view: &View<'_>) -> Option<Sheet> {
    let (facts, leader) = (&view.facts, view.facts.leader?);
    let (id, index) = (leader.id(), leader.pending_change()?);
    let change = leader.log().entry(index)?;
    let (before, now) = (facts.earlier_copies(change, leader), facts.copies(change, Some(leader)));
    let voters = format!("{} of {}", now.needed(), now.voters().listed());
    let counts =
        if facts.is_in_force(leader, index) { "counts already" } else { "does not count yet" };
    let said = match (!facts.is_committed(change)).then(|| facts.open(change)) {
        None => format!("#{index} is committed, but {id} does not know that yet."),
        Some(UncommittedReason::Counting { .. } | UncommittedReason::OldTerm(_)) => {
            match facts.counted_with(leader, change) {
                Some(with) => {
                    let what = if with.index == index {
                        "it".to_owned()
                    } else {
                        format!("#{}", with.index)
                    };
                    format!(
                        "#{index} {counts}, and is committed once {id} knows that {voters} have {what} on disk."
                    )
                }
                None => format!(
                    "#{index} {counts}. It is from term {}, so {id} can commit it only with an entry from term {} (§5.4.2).",
                    change.term,
                    leader.hard_state().term
                ),
            }
        }
        Some(_) => format!("For {id}, #{index} {counts}, but {id} is a stale leader."),
    };
    let all = before.voters().or(now.voters());
    let rows = [("before", before), ("now", now)]
        .map(|(name, it)| SheetRow::Line(line(view, name, it, all)));
    Some(Sheet {
        rows: rows.into_iter().chain([SheetRow::Text(said)]).collect(),
        ..Sheet::titled("Members")
    })
}

/// `before 1 of 3, needs 2  s1 s2 s3  ▮▯·`, with a solid badge for each disk that holds the entry. The numbers come first,
/// so that a narrow sheet cuts only what repeats them.
fn line(view: &View<'_>, name: &str, copies: Tally, all: NodeSet) -> Line<'static> {
    let theme = view.theme;
    let badge = |node: NodeId| {
        let text = if copies.voters().contains(node) {
            node.to_string()
        } else {
            " ".repeat(node.to_string().len())
        };
        let term = view.cluster.node(node).map(|node| node.hard_state().term);
        let style = term.filter(|_| copies.counted().contains(node)).map(|term| theme.solid(term));
        [Span::raw(" "), Span::styled(text, style.unwrap_or(theme.text()))]
    };
    let mut line = Line::from(Span::styled(format!("{name:7}"), theme.label()));
    line.push_span(Span::styled(format!("{copies}, needs {} ", copies.needed()), theme.text()));
    line.extend(all.iter().flat_map(badge));
    line.push_span(Span::styled(format!("  {}", meter(theme, copies)), theme.text()));
    line
}
