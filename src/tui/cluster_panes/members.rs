//! The Members box: shows whose copies or votes count while a change of members is under way.

use crate::sim::explain::claim::VoterSet;
use crate::sim::explain::facts::change::{ChangeStep, Counted, SetTally};
use crate::tui::state::layout::SizeClass;
use crate::tui::view_model::View;
use crate::tui::view_model::member_change::ShownChange;
use crate::tui::view_model::sheet::{Sheet, SheetRow, meter};
use ratatui::text::{Line, Span};

/// The sheet for the change that is under way, or `None` if there is none.
pub fn sheet(view: &View<'_>) -> Option<Sheet> {
    let shown = view.change_in_box()?;
    let mut sheet = Sheet { caption: shown.title(), ..Sheet::titled("Members") };
    let counts: Vec<_> = shown.tallies.iter().map(|row| count_text(&shown, *row)).collect();
    let width = counts.iter().map(String::len).max().unwrap_or_default();
    for (row, count) in shown.tallies.iter().zip(counts) {
        sheet.rows.push(SheetRow::Line(row_line(view, &shown, *row, &format!("{count:width$}"))));
    }
    if shown.tallies.len() == 1 {
        sheet.rows.push(SheetRow::Line(learners_line(view, &shown)));
    }
    sheet.text(shown.status(view));
    Some(sheet)
}

/// `1 of 3, needs 2`. A change of one server shows the old majority too, because its safety rests on their overlap.
fn count_text(shown: &ShownChange<'_>, SetTally { tally, decides, .. }: SetTally) -> String {
    if decides || shown.change.step == ChangeStep::Single {
        format!("{tally}, needs {}", tally.needed())
    } else {
        format!("{tally}, ignored")
    }
}

fn row_label(shown: &ShownChange<'_>, row: SetTally) -> String {
    let is_replaced = shown.change.step == ChangeStep::Single
        && shown.tallies.iter().any(|it| it.set == VoterSet::New && it.decides);
    let label = match shown.row_name(row) {
        None if shown.counted == Counted::Votes => "votes ",
        None => "copies",
        Some(_) if is_replaced && row.decides => "now   ",
        Some(_) if is_replaced => "before",
        Some(name) => name,
    };
    format!("{label} ")
}

/// `old 1 of 3, needs 2  s1 s2 s3  ▮▯·`, with a solid badge for each server that is counted. A narrow sheet leaves out the
/// meter, or else the badges.
fn row_line(view: &View<'_>, shown: &ShownChange<'_>, row: SetTally, count: &str) -> Line<'static> {
    let theme = view.theme;
    let (tally, servers) = (row.tally, shown.servers());
    let mut line = Line::from(Span::styled(row_label(shown, row), theme.label()));
    line.push_span(Span::styled(format!("{count} "), theme.text()));
    // The most voters whose badges fit: with the meter, and without it.
    let (with_meter_max, badges_max) =
        if view.frame.size_class() <= SizeClass::Small { (2, 4) } else { (6, 8) };
    let has_short_label = shown.change.step != ChangeStep::Single;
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
    let has_quorum = row.decides || shown.change.step == ChangeStep::Single;
    if has_quorum && (!has_badges || servers.len() <= with_meter_max) {
        line.push_span(Span::styled(format!("  {}", meter(theme, tally)), theme.text()));
    }
    line
}

fn learners_line(view: &View<'_>, shown: &ShownChange<'_>) -> Line<'static> {
    let learners = shown.change.learners;
    let names = if learners.is_empty() { "none".to_owned() } else { learners.listed() };
    Line::from(vec![
        Span::styled("learners ", view.theme.label()),
        Span::styled(names, view.theme.text()),
    ])
}
