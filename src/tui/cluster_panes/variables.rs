//! The Variables pane: Figure 2's variables that the rows do not show, with a column for each server.

use crate::raft::ids::Index;
use crate::sim::cluster::NodeView;
use crate::tui::state::Pane;
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, View};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Variables,
    name: "Variables",
    title,
    draw,
    stays_at_questions: true,
    ..PANE_DEFAULTS
};

const NAMES: [&str; 4] = ["votedFor", "commitIndex", "nextIndex", "matchIndex"];
/// For many servers, whose numbers need the room.
const SHORT_NAMES: [&str; 4] = ["vote", "commit", "next", "match"];
/// The least and the most columns of a server, including the gap before them.
const COLUMN_WIDTHS: (u16, u16) = (5, 8);

/// The leader whose nextIndex and matchIndex are shown. A question hides them, but a user who plays the leader sees them.
fn shown_leader<'a>(view: &View<'a>) -> Option<NodeView<'a>> {
    view.shown_leader().filter(|_| view.shows().explanations || view.shows().viewpoint.is_some())
}

fn title(view: &View<'_>, _width: u16) -> Heading {
    // Pipelining makes nextIndex differ from the paper's.
    let note = if view.cluster.rules().is_pipelining() { ", pipelined" } else { "" };
    let owner = shown_leader(view).map(|leader| format!("{}'s next and match{note}", leader.id()));
    Heading::counting(view.theme, owner.unwrap_or_default())
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let theme = view.theme;
    let left = |names: [&str; 4]| 1 + names.map(columns).into_iter().max().unwrap_or(0);
    let share = |names| area.width.saturating_sub(left(names)) / cells(view.server_rows());
    let names = if share(NAMES) >= COLUMN_WIDTHS.0 { NAMES } else { SHORT_NAMES };
    let width = share(names).clamp(1, COLUMN_WIDTHS.1) - 1;
    for (line, name) in (1..).zip(names) {
        Pen::on(buffer, area, line, theme).skip(1).text(name, theme.label());
    }
    let leader = shown_leader(view);
    for node in view.cluster.nodes() {
        let id = node.id();
        let x = left(names) + 1 + cells(id.slot()).saturating_mul(width + 1);
        Pen::on(buffer, area, 0, theme).go_to(x).right(&id.to_string(), width, theme.label());
        if view.sees(id) {
            let vote = node.hard_state().vote.map_or("-".to_owned(), |vote| vote.to_string());
            Pen::on(buffer, area, 1, theme).go_to(x).right(&vote, width, theme.text());
        }
        // commitIndex is in memory, so a server that is down has none.
        let commit_index = (view.sees(id) && node.is_up()).then(|| node.commit_index());
        let progress = leader.filter(|it| it.id() != id).and_then(|it| it.progress(id));
        let indexes =
            [commit_index, progress.map(|it| it.next_index), progress.map(|it| it.match_index)];
        for (line, index) in (2..).zip(indexes) {
            if let Some(Index(number)) = index {
                Pen::on(buffer, area, line, theme).go_to(x).number(number, width, theme.text());
            }
        }
    }
}
