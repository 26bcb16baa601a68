//! The row of [`AnswersPane`] in the table of panes. It only passes the window's calls on.

use crate::raft::log::LogPosition;
use crate::sim::cluster::NodeView;
use crate::sim::explain::logs::Subject;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::answers::AnswersPane;
use crate::tui::context::{PLAIN, PaneRow, Target, View};
use crate::tui::state::{self, Mode, Pane, Ui, modes};
use crate::tui::toolkit::scroll::Extent;

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Answers,
    name: "Answers",
    modes: modes![Mode::Of(Pane::Answers), Mode::Panes, Mode::Everywhere],
    title: |view, _| {
        view.ui.shown_answers().map(|pane| pane.heading(view.theme)).unwrap_or_default()
    },
    rows: |view, area| Extent { count: texts(view).len(), page: area.height.into() },
    draw: |view, area, buffer| {
        if let Some(pane) = view.ui.shown_answers() {
            pane.draw(view.theme, area, buffer);
        }
    },
    hit: |view, area, position| {
        view.ui.shown_answers()?.item_at(view.theme, area, position).map(Target::Row)
    },
    texts: Some(texts),
    why,
    ..PLAIN
};

fn texts(view: &View<'_>) -> Vec<String> {
    view.ui.shown_answers().map(AnswersPane::texts).unwrap_or_default()
}

/// Whether the selected answer is about this entry.
pub(crate) fn points_at(ui: &Ui, entry: LogPosition) -> bool {
    matches!(ui.shown_answers().and_then(AnswersPane::subject), Some(Subject::Entries(term, first, last))
        if entry.term == term && (first..=last).contains(&entry.index))
}

/// The question that `w` asks: about the selected answer's server, or about its first entry.
fn why(view: &View<'_>) -> state::Subject {
    state::Subject::Question(match view.ui.shown_answers().and_then(AnswersPane::subject) {
        Some(Subject::Occurrence) => WhyQuestion::Nothing,
        Some(Subject::Election(server)) => WhyQuestion::NotLeader(server),
        Some(Subject::Entries(term, first, _)) => {
            let owner = view.cluster.nodes().find(|node| node.log().term_at(first) == Some(term));
            WhyQuestion::NotCommitted(first, owner.map(NodeView::id))
        }
        _ => return (PLAIN.why)(view),
    })
}
