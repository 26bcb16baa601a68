//! The *reading column*, which shows the topmost overlay beside the fixed panes: its height, and its default contents.

use super::welcome;
use crate::session::Page;
use crate::tui::cluster_panes::members;
use crate::tui::features::{alarm, lesson, role_play};
use crate::tui::state::Pane;
use crate::tui::toolkit::pen::cells;
use crate::tui::view_model::sheet::{MARGINS, Sheet, SheetRow, all_lines, lines};
use crate::tui::view_model::{View, words};
use ratatui::layout::Rect;
use ratatui::text::Line;

/// Returns the current page for the presenter view, wrapped to the area. After an audience vote, it includes the
/// replies to all wrong answers, in the longest form that fits.
pub(crate) fn page_lines(view: &View<'_>, area: Rect) -> Vec<Line<'static>> {
    if let Some(lines) = vote_lines(view, area).next() {
        return lines;
    }
    let mut rows = Vec::new();
    // This view has no heading that would name the play.
    if view.simulation.page() == Some(Page::Introduction)
        && let Some((play, _)) = view.simulation.play()
        && play.play.title.as_ref() == Some(&play.name)
    {
        rows.extend([SheetRow::Bold(words::escaped(&play.name)), SheetRow::blank()]);
    }
    rows.extend(lesson::draw::page_rows(view));
    presenter_lines(view, rows, area)
}

/// The forms of the page after an audience vote that fit into the area, longest first.
pub(super) fn vote_lines(view: &View<'_>, area: Rect) -> impl Iterator<Item = Vec<Line<'static>>> {
    let forms = lesson::draw::audience_vote_rows(view).into_iter().flatten();
    let forms = forms.map(move |rows| presenter_lines(view, rows, area));
    forms.filter(move |lines| nonblank_count(lines) <= usize::from(area.height))
}

pub(super) fn nonblank_count(lines: &[Line<'_>]) -> usize {
    lines.iter().filter(|line| line.width() > 0).count()
}

pub(super) fn presenter_lines(
    view: &View<'_>,
    rows: Vec<SheetRow>,
    area: Rect,
) -> Vec<Line<'static>> {
    // The presenter view has no margins, so add the width that a sheet subtracts for them.
    let area = Rect { width: area.width.saturating_add(MARGINS), ..area };
    all_lines(&Sheet { rows, ..Sheet::default() }, view.theme, area)
}

/// Returns the height that the reading column's text needs at this width, including its heading. While a play animates
/// towards its next text, that text is measured.
pub(crate) fn height(view: &View<'_>, width: u16) -> u16 {
    const HEADING_AND_PADDING: usize = 2;
    let sheet = match view.ui.top_pane() {
        Some(Pane::Text) => lesson::draw::upcoming_sheet(view),
        Some(_) => alarm::draw::sheet(view),
        None => unasked(view),
    };
    let line_count = lines(&sheet, view.theme, Rect::new(0, 0, width, u16::MAX)).len();
    cells(line_count + HEADING_AND_PADDING)
}

/// The sheet for when no overlay is open: the role-play text, a pending membership change, or the welcome text.
pub(crate) fn unasked(view: &View<'_>) -> Sheet {
    role_play::draw::between_questions(view)
        .or_else(|| members::sheet(view))
        .unwrap_or_else(|| welcome::welcome(view))
}
