//! Overlays: the panes that a key or a play opens in the *reading column*, beside the fixed panes.
//!
//! There are [`texts`] to read, [`details`] of the selection, [`lists`] to choose from, the [`log_answers`], and the
//! [`help`] with its [`help_search`]. Most are a [`Sheet`]; begin with `lists/safety.rs`, a short one. What their keys do is in
//! `app/overlays`, and [`crate::tui::screen`] explains how to add one.
//!
//! This file computes the column's height, its default contents, and its text for screen readers.

use crate::session::Page;
use crate::sim::explain::explain;
use crate::tui::cluster_panes::members;
use crate::tui::features::alarm::draw as alarm;
use crate::tui::features::lesson::draw as text;
use crate::tui::features::role_play::draw as role_play;
use crate::tui::state::Pane;
use crate::tui::toolkit::pen::cells;
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::sheet::{MARGINS, Sheet, SheetRow, all_lines, lines};
use crate::tui::view_model::{View, words};
use ratatui::layout::Rect;
use ratatui::text::Line;

/// Returns the current page for the presenter view, wrapped to the area. After an audience vote, it includes the
/// replies to all wrong answers, in the longest form that fits.
pub fn page_lines(view: &View<'_>, area: Rect) -> Vec<Line<'static>> {
    // The presenter view has no margins, so add the width that a sheet subtracts for them.
    let width = area.width.saturating_add(MARGINS);
    let to_lines = |rows| all_lines(&Sheet { rows, ..Sheet::default() }, view.theme, width);
    for rows in text::audience_vote_rows(view).into_iter().flatten() {
        let lines = to_lines(rows);
        let nonblank_lines = lines.iter().filter(|line| line.width() > 0).count();
        if nonblank_lines <= usize::from(area.height) {
            return lines;
        }
    }
    let mut rows = Vec::new();
    // This view has no heading that would name the play.
    if view.simulation.page() == Some(Page::Introduction)
        && let Some((play, _)) = view.simulation.play()
        && play.play.title.as_ref() == Some(&play.name)
    {
        rows.extend([SheetRow::Bold(words::escaped(&play.name)), SheetRow::blank()]);
    }
    rows.extend(text::page_rows(view));
    to_lines(rows)
}

/// Returns the height that the reading column's text needs at this width, including its heading. While a play animates
/// towards its next text, that text is measured.
pub fn height(view: &View<'_>, width: u16) -> u16 {
    const HEADING_AND_PADDING: usize = 2;
    let sheet = match view.ui.top_pane() {
        Some(Pane::Text) => text::upcoming_sheet(view),
        Some(_) => alarm::sheet(view),
        None => unasked(view),
    };
    let line_count = lines(&sheet, view.theme, Rect::new(0, 0, width, u16::MAX)).len();
    cells(line_count + HEADING_AND_PADDING)
}

/// The sheet for when no overlay is open: the role-play text, a pending membership change, or the welcome text.
pub fn unasked(view: &View<'_>) -> Sheet {
    role_play::between_questions(view)
        .or_else(|| members::sheet(view))
        .unwrap_or_else(|| text::welcome(view))
}

/// The text for screen readers: the status line, followed by the prompt, the text or the selected row. If there is none of
/// these, the RPC of the last step or the newest event, unless the clock is running.
pub fn screen_reader_text(view: &View<'_>) -> String {
    let mut texts = Vec::new();
    if let Some(status) = &view.ui.status {
        texts.push(status.text.clone());
    }
    if let Some(prompt) = &view.ui.prompt {
        texts.push(format!("{}{} {}", prompt.kind().lead(), prompt.text(), prompt.error()));
    } else if let Some(editor) = &view.ui.log_panes.editor {
        texts.push(editor.spoken_text(view.hides_log_verdict()));
    } else if let Some(text) = open_sheet_text(view) {
        texts.push(text);
    } else if let Some(report) = view.stepped_rpc() {
        texts.extend(report.rows.iter().map(ToString::to_string));
    } else if !view.ui.is_running
        && let Some(event) = view.selected_event()
    {
        texts.push(format!("tick {}: {}", view.cluster.now(), explain(event).sentence()));
    }
    texts.join("\n")
}

/// The screen reader's text for the topmost overlay, or for the welcome text.
fn open_sheet_text(view: &View<'_>) -> Option<String> {
    match view.top_pane() {
        Some(pane) => {
            let scroll = view.ui.pane_scroll(pane);
            match view.row(pane).sheet {
                Some(build_sheet) => Some(build_sheet(view).into_screen_reader_text(scroll)),
                None => (view.row(pane).texts?)(view).into_iter().nth(scroll.cursor),
            }
        }
        None if view.is_start() => {
            Some(text::welcome(view).into_screen_reader_text(Scroll::default()))
        }
        None => None,
    }
}
