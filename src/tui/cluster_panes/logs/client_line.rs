//! The line below the rows. It shows the entry under the cursor, or else a comparison or the requests, whichever matters
//! more.

use crate::sim::cluster::event::Outcome;
use crate::tui::toolkit::pen::Pen;
use crate::tui::toolkit::picture::{
    ClientRequest, Compared, Comparison, Picture, RequestState, paint,
};
use crate::tui::view_model::View;
use crate::tui::view_model::entry_status::selected_entry_text;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

const MARGINS: u16 = 2;

pub(super) fn draw(view: &View<'_>, picture: &Picture<'_>, area: Rect, buffer: &mut Buffer) {
    let width = area.width.saturating_sub(MARGINS);
    let caption = if view.ui.selection.is_on_entry() && view.shows().explanations {
        Some(selected_entry_text(view, width))
    } else {
        let comparison = if picture.requests.iter().all(is_finished) {
            picture.comparison.as_ref()
        } else {
            unexplained_check(view, picture).filter(|_| !has_waiting_request(picture))
        };
        comparison.map(|it| it.caption(view.theme, width))
    };
    if let Some(caption) = caption {
        Pen::on(buffer, area, 0, view.theme).skip(1).text(&caption, view.theme.loud());
    } else if !picture.requests.is_empty() {
        paint(&view.place_client_line(picture, area), view.theme, buffer);
    }
}

/// A check's caption, if a waiting request takes its place in this line.
pub(super) fn displaced_caption(
    view: &View<'_>,
    picture: &Picture<'_>,
    width: u16,
) -> Option<String> {
    let check = unexplained_check(view, picture).filter(|_| has_waiting_request(picture))?;
    Some(check.caption(view.theme, width.saturating_sub(MARGINS)))
}

/// A consistency check that neither a page nor the report of an RPC explains.
fn unexplained_check<'p>(view: &View<'_>, picture: &'p Picture<'_>) -> Option<&'p Comparison> {
    picture.comparison.as_ref().filter(|it| {
        matches!(it.compared, Compared::Append { is_reported: false, .. })
            && view.shows().unreported_checks
    })
}

fn has_waiting_request(picture: &Picture<'_>) -> bool {
    picture.requests.iter().any(|it| matches!(it.state, RequestState::Waiting(_)))
}

fn is_finished(request: &ClientRequest<'_>) -> bool {
    let RequestState::Answered(answer) = request.state else { return false };
    !answer.is_lost && matches!(answer.outcome, Outcome::Ok | Outcome::Unknown(_))
}
