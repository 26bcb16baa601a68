//! Membership change sheet: shows whose copies count towards committing a pending change.

use crate::raft::ids::NodeSet;
use crate::raft::log::Entry;
use crate::raft::node::Tally;
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::{Facts, UncommittedReason};
use crate::tui::state::layout::SizeClass;
use crate::tui::view_model::View;
use crate::tui::view_model::sheet::{Sheet, SheetRow, meter};
use ratatui::text::{Line, Span};

/// The sheet for the leader's pending change, or `None` if there is none.
pub fn sheet(view: &View<'_>) -> Option<Sheet> {
    let leader = view.facts.leader?;
    let change = leader.log().entry(leader.pending_change()?)?;
    // The copies of the change, counted among the old voters and among the new ones.
    let old_copies = view.facts.copies_among_old_voters(change, leader);
    let new_copies = view.facts.copies(change, Some(leader));
    let all_voters = old_copies.voters().union(new_copies.voters());
    let only_learners_change = old_copies.voters() == new_copies.voters();
    let lines = if only_learners_change {
        [copies_line(view, "copies", new_copies, all_voters), learners_line(view, leader)]
    } else {
        [
            copies_line(view, "before", old_copies, all_voters),
            copies_line(view, "now", new_copies, all_voters),
        ]
    };
    let mut sheet = Sheet::titled("Members");
    sheet.rows.extend(lines.map(SheetRow::Line));
    sheet.text(status_text(&view.facts, leader, change, new_copies));
    Some(sheet)
}

/// Whether the change is in force, and what committing it takes.
fn status_text<'a>(
    facts: &Facts<'a>,
    leader: NodeView<'a>,
    change: Entry<'a>,
    copies: Tally,
) -> String {
    let id = leader.id();
    let index = change.index;
    let in_force =
        if facts.is_in_force(leader, index) { "already in force" } else { "not in force yet" };
    if facts.is_committed(change) {
        return format!("#{index} is committed, but {id} does not know that yet.");
    }
    let obstacle = match facts.open(change) {
        UncommittedReason::Counting { .. } | UncommittedReason::OldTerm(_) => None,
        _ if facts.is_stale_leader(leader) => Some(format!("{id} is a stale leader")),
        UncommittedReason::LeftBehind(_) => Some("most voters are in a higher term".to_owned()),
        _ => Some(format!("a different #{index} is committed")),
    };
    if let Some(obstacle) = obstacle {
        return format!("For {id}, the new membership is {in_force}, but {obstacle}.");
    }
    let majority = match copies.voters().len() {
        1 => "the only voter".to_owned(),
        voter_count => format!("{} of the {voter_count} voters", copies.needed()),
    };
    let requirement = match facts.entry_to_count(leader, change) {
        Some(entry) if entry.index == index => format!("Committing it takes {majority}."),
        Some(entry) => format!("Committing it takes #{} on {majority}.", entry.index),
        None => format!(
            "It is from term {}, so {id} can commit it only with an entry from term {} (§5.4.2).",
            change.term,
            leader.hard_state().term
        ),
    };
    format!("The new membership is {in_force}. {requirement}")
}

/// `before 1 of 3, needs 2  s1 s2 s3  ▮▯·`, with a solid badge for each disk that holds the entry. A narrow sheet leaves
/// out the meter, or else the badges.
fn copies_line(view: &View<'_>, name: &str, copies: Tally, all_voters: NodeSet) -> Line<'static> {
    let theme = view.theme;
    let mut line = Line::from(Span::styled(format!("{name:7}"), theme.label()));
    line.push_span(Span::styled(format!("{copies}, needs {} ", copies.needed()), theme.text()));
    // The most voters whose badges fit: with the meter, and without it.
    let (with_meter_max, badges_max) =
        if view.frame.size_class() <= SizeClass::Small { (2, 4) } else { (6, 8) };
    let has_badges = all_voters.len() <= badges_max;
    for id in all_voters.iter().filter(|_| has_badges) {
        let mut badge = id.to_string();
        if !copies.voters().contains(id) {
            // Leave a gap, so that each server has the same column in both lines.
            badge = " ".repeat(badge.len());
        }
        let style = match view.cluster.node(id) {
            Some(node) if copies.counted().contains(id) => theme.solid(node.hard_state().term),
            _ => theme.text(),
        };
        line.push_span(Span::raw(" "));
        line.push_span(Span::styled(badge, style));
    }
    if !has_badges || all_voters.len() <= with_meter_max {
        line.push_span(Span::styled(format!("  {}", meter(theme, copies)), theme.text()));
    }
    line
}

fn learners_line(view: &View<'_>, leader: NodeView<'_>) -> Line<'static> {
    let learners = leader.members().learners;
    let names = if learners.is_empty() { "none".to_owned() } else { learners.listed() };
    Line::from(vec![
        Span::styled("learners ", view.theme.label()),
        Span::styled(names, view.theme.text()),
    ])
}
