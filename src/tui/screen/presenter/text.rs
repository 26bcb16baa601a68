//! The presenter view's text: a page of the play, the last RPC, or the latest milestone.

use crate::session::Page;
use crate::session::milestones::KeyEvent;
use crate::sim::history::Remark;
use crate::tui::cluster_panes::now;
use crate::tui::features::lesson::draw::page_rows;
use crate::tui::feed::caption::later_state;
use crate::tui::screen::reading_column::{page_lines, presenter_lines};
use crate::tui::toolkit::pen::cells;
use crate::tui::view_model::View;
use crate::tui::view_model::rpc_lines::fitting_rpc_lines;
use crate::tui::view_model::sheet::SheetRow;
use ratatui::layout::{Rect, Size};
use ratatui::text::Line;

/// Fits the lines into `height` rows. Drops blank lines first, then joins the overflow into the last row, where the pen
/// truncates it.
pub(super) fn fit_lines(mut lines: Vec<Line<'static>>, height: u16) -> Vec<Line<'static>> {
    let height = usize::from(height);
    if lines.len() > height {
        lines.retain(|line| line.width() > 0);
    }
    if lines.len() > height && height > 0 {
        let overflow = lines.split_off(height - 1);
        let texts: Vec<_> = overflow.iter().map(Line::to_string).collect();
        lines.push(Line::styled(texts.join(" "), overflow[0].style));
    }
    lines
}

/// The play's text and the RPC of the last step, or else the latest milestone's caption.
pub(super) fn text_lines(view: &View<'_>, area: Rect) -> Vec<Line<'static>> {
    let is_at_text = view.simulation.pages().is_at_text();
    if let Some(report) = view.stepped_rpc() {
        let mut lines = if is_at_text { page_lines(view, area) } else { Vec::new() };
        let size = Size::new(area.width, area.height.saturating_sub(cells(lines.len())));
        if is_at_text {
            // `fit_lines` drops this line if there is no room for it.
            lines.push(Line::default());
        }
        lines.extend(fitting_rpc_lines(report, view.theme, size));
        return lines;
    }
    let page = view.simulation.page();
    let (mut lines, rows) = match page {
        Some(Page::Way(_)) => (Vec::new(), animation_rows(view)),
        Some(Page::Saved(1..) | Page::SavedEnd) => {
            (Vec::new(), [page_rows(view), situation_rows(view)].concat())
        }
        Some(Page::Own(_)) if view.current_milestone().is_some() => (Vec::new(), page_rows(view)),
        Some(Page::LeftStory) => {
            ([page_lines(view, area), vec![Line::default()]].concat(), caption_rows(view))
        }
        Some(_) => return page_lines(view, area),
        None => (Vec::new(), caption_rows(view)),
    };
    let height = area.height.saturating_sub(cells(lines.len()));
    lines.extend(lines_with_bold_sentence(view, rows, Rect { height, ..area }));
    let rest = Size::new(area.width, area.height.saturating_sub(cells(lines.len())));
    lines.extend(now::summary::presenter_checklist(view, rest));
    lines
}

/// Wraps a caption. If its bold sentence and the reason would not fit, an ellipsis replaces the first sentences.
fn lines_with_bold_sentence(
    view: &View<'_>,
    mut rows: Vec<SheetRow>,
    area: Rect,
) -> Vec<Line<'static>> {
    let bold = rows.iter().position(|it| matches!(it, SheetRow::Bold(_))).unwrap_or_default();
    let end = bold + 1 + usize::from(matches!(rows.get(bold + 1), Some(SheetRow::Text(_))));
    // The ellipsis takes one line, and so does the rest of the caption.
    let fits = |first: usize| {
        let other_lines = usize::from(first > 0) + usize::from(end < rows.len());
        presenter_lines(view, rows[first..end].to_vec(), area).len() + other_lines
            <= area.height.into()
    };
    let first =
        (bold.saturating_sub(area.height.into())..bold).find(|it| fits(*it)).unwrap_or(bold);
    // A slide grows until all of its text fits.
    if first > 0 && view.ui.display.medium().slide().is_none() {
        rows.splice(..first, [SheetRow::Text(view.theme.signs.more.to_string())]);
    }
    presenter_lines(view, rows, area)
}

/// During the animation to a text there is time only for the main event. The text gives the reasons.
fn animation_rows(view: &View<'_>) -> Vec<SheetRow> {
    deletion_rows(view).unwrap_or_else(|| match view.animated_event() {
        Some(event) => vec![SheetRow::Bold(view.simulation.explain(event).sentence())],
        None => vec![SheetRow::Bright("Watch what happens.".to_owned())],
    })
}

fn caption_rows(view: &View<'_>) -> Vec<SheetRow> {
    // A conclusion rests on the state of several servers, which a role play must not give away.
    let may_show = |it: &KeyEvent| {
        if it.conclusion.is_some() { view.playing_as.is_none() } else { view.may_show(&it.event) }
    };
    let caption = if let Some(milestone) = view.current_milestone() {
        view.caption_with_remarks(&milestone)
    } else if let Some(latest) = view.simulation.milestones().latest_with(may_show) {
        let is_new = latest.events.iter().any(|it| it.event.tick == view.cluster.now());
        // Once time goes on, a recent deletion says more than the end of the same repair.
        if (view.ui.clock.is_running() || !is_new)
            && let Some(rows) = deletion_rows(view)
        {
            return rows;
        }
        // What holds now matters more than how it came about.
        if !is_new && let [_, SheetRow::Bright(situation)] = &situation_rows(view)[..] {
            return vec![SheetRow::Bold(situation.clone())];
        }
        match later_state(view.simulation, &latest) {
            // In a role play, the caption may be about a server whose state is hidden.
            Some(_) if view.playing_as.is_some() => Vec::new(),
            Some(state) => vec![SheetRow::Bold(state)],
            None => view.caption(&latest),
        }
    } else if view.simulation.is_busy()
        || view.ui.clock.is_running()
        || !view.simulation.feed().is_empty()
    {
        Vec::new()
    } else {
        vec![
            SheetRow::Bright("space: watch it happen".to_owned()),
            SheetRow::Bright("n: go to the next milestone".to_owned()),
        ]
    };
    [caption, situation_rows(view)].concat()
}

fn deletion_rows(view: &View<'_>) -> Option<Vec<SheetRow>> {
    let sentences = view.deletion_sentences();
    let (deletion, details) = sentences.split_first()?;
    Some(vec![SheetRow::Bold(deletion.clone()), SheetRow::Text(details.join(" "))])
}

fn situation_rows(view: &View<'_>) -> Vec<SheetRow> {
    // A note has the last word, because it may be a question that these sentences would answer.
    let remarks = view.current_milestone().unwrap_or_default().remarks;
    if remarks.iter().any(|it| matches!(it, Remark::Note(_))) {
        return Vec::new();
    }
    let text = [now::summary::presenter_sentences(view), now::summary::outsider_sentences(view)]
        .concat()
        .join(" ");
    if text.is_empty() { Vec::new() } else { vec![SheetRow::blank(), SheetRow::Bright(text)] }
}
