//! Draws the Answers pane and the editor, by calling their widgets.

use crate::sim::cluster::NodeView;
use crate::sim::exam::Subject;
use crate::sim::explain::why::WhyQuestion;
use crate::tui::cluster_panes::logs::given;
use crate::tui::features::causes;
use crate::tui::state::layout::Layout;
use crate::tui::state::{Mode, Pane};
use crate::tui::toolkit::scroll::Extent;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, Target, View};
use crate::tui::widgets::log_answers::{AnswersPane, Canvas};
use crate::tui::widgets::log_editor::{self, LogEditor};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

pub(crate) const PANE: PaneRow = PaneRow {
    pane: Pane::Answers,
    name: "Answers",
    modes: &[Mode::Of(Pane::Answers), Mode::Panes, Mode::Everywhere],
    title: |view, _| {
        view.ui.shown_answers().map(|pane| pane.heading(view.theme)).unwrap_or_default()
    },
    rows: |view, area| Extent { count: texts(view).len(), page: area.height.into() },
    draw: |view, area, buffer| {
        if let Some(pane) = view.ui.shown_answers() {
            pane.draw(Canvas { theme: view.theme, area }, buffer);
        }
    },
    hit: |view, area, position| {
        view.ui
            .shown_answers()?
            .item_at(Canvas { theme: view.theme, area }, position)
            .map(Target::Row)
    },
    texts: Some(texts),
    why,
    ..PANE_DEFAULTS
};

fn texts(view: &View<'_>) -> Vec<String> {
    view.ui.shown_answers().map(AnswersPane::texts).unwrap_or_default()
}

/// Returns the question for the `w` (why) key, which is about the selected answer's server or first entry.
fn why(view: &View<'_>) -> causes::state::Subject {
    causes::state::Subject::Question(match view.ui.shown_answers().and_then(AnswersPane::subject) {
        Some(Subject::Occurrence) => WhyQuestion::Nothing,
        Some(Subject::Election(server)) => WhyQuestion::NotLeader(server),
        Some(Subject::Entries(term, first, _)) => {
            let owner = view.cluster.nodes().find(|node| node.log().term_at(first) == Some(term));
            WhyQuestion::NotCommitted(first, owner.map(NodeView::id))
        }
        _ => return (PANE_DEFAULTS.why)(view),
    })
}

/// The editor covers all panes, so that its logs cannot be mistaken for those of the open run.
pub(super) fn editor_canvas<'a>(view: &View<'a>, layout: &Layout) -> log_editor::Canvas<'a> {
    let y = layout.header.bottom();
    let area = Rect { y, height: layout.footer.y.saturating_sub(y), ..layout.area };
    log_editor::Canvas { theme: view.theme, area, hides_answers: !view.shows().log_verdict }
}

/// Draws the editor, with the table of the edited logs.
pub(crate) fn draw_editor(
    view: &View<'_>,
    editor: &LogEditor,
    layout: &Layout,
    buffer: &mut Buffer,
) {
    let canvas = editor_canvas(view, layout);
    editor.draw(canvas, buffer);
    given::draw_edited(view, editor, canvas, buffer);
}
