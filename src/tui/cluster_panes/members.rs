//! The Members box: shows whose copies or votes count while a change of members is under way.

use crate::sim::explain::facts::change::{Counted, SetTally};
use crate::tui::state::layout::SizeClass;
use crate::tui::view_model::View;
use crate::tui::view_model::member_change::ShownChange;
use crate::tui::view_model::sheet::{Sheet, SheetRow, meter};
use ratatui::text::{Line, Span};

/// The sheet for the change that is under way, or `None` if there is none.
pub fn sheet(view: &View<'_>) -> Option<Sheet> {
    let shown = view.change_in_box()?;
    Some(Sheet { caption: shown.title(), rows: rows(view, &shown), ..Sheet::titled("Members") })
}

/// A line for each set of servers, and then the status.
pub(crate) fn rows(view: &View<'_>, shown: &ShownChange<'_>) -> Vec<SheetRow> {
    let counts: Vec<_> = shown.tallies.iter().copied().map(count_text).collect();
    let width = counts.iter().map(String::len).max().unwrap_or_default();
    let mut rows = Vec::new();
    for (row, count) in shown.tallies.iter().zip(counts) {
        rows.push(SheetRow::Line(row_line(view, shown, *row, &format!("{count:width$}"))));
    }
    if let Some(names) = shown.learners() {
        let label = Span::styled("learners ", view.theme.label());
        rows.push(SheetRow::Line(Line::from(vec![label, Span::styled(names, view.theme.text())])));
    }
    rows.push(SheetRow::Text(shown.status(view)));
    rows
}

fn count_text(SetTally { tally, decides, .. }: SetTally) -> String {
    if decides { format!("{tally}, needs {}", tally.needed()) } else { format!("{tally}, ignored") }
}

/// `old 1 of 3, needs 2  s1 s2 s3  ▮▯·`, with a solid badge for each server that is counted. A narrow sheet leaves out the
/// meter, or else the badges.
fn row_line(view: &View<'_>, shown: &ShownChange<'_>, row: SetTally, count: &str) -> Line<'static> {
    let theme = view.theme;
    let (tally, servers) = (row.tally, shown.servers());
    let noun = if shown.counted == Counted::Votes { "votes " } else { "copies" };
    let label = shown.row_name(row).unwrap_or(noun.to_owned());
    let mut line = Line::from(Span::styled(format!("{label} "), theme.label()));
    line.push_span(Span::styled(format!("{count} "), theme.text()));
    // The most voters whose badges fit: with the meter, and without it.
    let (with_meter_max, badges_max) =
        if view.frame.size_class() <= SizeClass::Small { (2, 4) } else { (6, 8) };
    let has_short_label = shown.tallies.len() > 1;
    let has_badges = servers.len() <= badges_max + usize::from(has_short_label);
    for id in servers.iter().filter(|_| has_badges) {
        let mut badge = id.to_string();
        if !tally.voters().contains(id) {
            // Leave a gap, so that each server has the same column in all lines.
            badge = " ".repeat(badge.len());
        }
        let style = match view.cluster.node(id) {
            Some(node) if tally.counted().contains(id) => theme.solid(node.hard_state().term),
            _ => theme.text(),
        };
        line.push_span(Span::raw(" "));
        line.push_span(Span::styled(badge, style));
    }
    if row.decides && (!has_badges || servers.len() <= with_meter_max) {
        line.push_span(Span::styled(format!("  {}", meter(theme, tally)), theme.text()));
    }
    line
}
