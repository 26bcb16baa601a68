//! The text that a screen reader speaks for a frame.

use super::welcome;
use crate::tui::toolkit::scroll::Scroll;
use crate::tui::view_model::View;
use crate::tui::view_model::sheet::Sheet;

/// The text for screen readers: the status line, followed by the prompt, the text or the selected row. If there is none of
/// these, the RPC of the last step, the milestone or the newest event, unless the clock is running.
pub fn screen_reader_text(view: &View<'_>) -> String {
    let status = view.ui.status.line().map(|status| status.text.clone());
    let topmost_text = view.open_layers().find_map(|layer| (layer.spoken_text)(view));
    let texts: Vec<_> = status.into_iter().chain(topmost_text).collect();
    texts.join("\n")
}

/// What to say while nothing is open.
pub(crate) fn text_of_panes(view: &View<'_>) -> Option<String> {
    if view.is_start() {
        return Some(welcome::welcome(view).into_screen_reader_text(Scroll::default()));
    }
    if let Some(report) = view.stepped_rpc() {
        let rows: Vec<_> = report.rows.iter().map(ToString::to_string).collect();
        return Some(rows.join("\n"));
    }
    if view.ui.clock.is_running() {
        return None;
    }
    if let Some(milestone) = view.current_milestone().filter(|_| view.ui.causes.follows_newest()) {
        let rows = view.caption_with_remarks(&milestone);
        let sheet = Sheet { rows, ..Sheet::titled(format!("tick {}", view.cluster.now())) };
        return Some(sheet.into_screen_reader_text(Scroll::default()));
    }
    let event = view.selected_event()?;
    Some(format!("tick {}: {}", view.cluster.now(), view.simulation.explain(event).sentence()))
}
