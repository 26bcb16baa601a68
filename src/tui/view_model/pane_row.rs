//! Defines [`PaneRow`], an entry in the table of panes: a pane's name, key modes and callbacks.

use super::View;
use super::sheet::Sheet;
use crate::raft::ids::{Index, NodeId, Tick};
use crate::sim::cluster::ClusterEvent;
use crate::sim::explain::why::EventHistory;
use crate::tui::features::causes::state::Subject;
use crate::tui::state::layout::Layout;
use crate::tui::state::{Mode, Pane, Ui};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::input::Key;
use crate::tui::toolkit::scroll::{Extent, Motion};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

/// The definition of a pane: its name and its callbacks.
pub struct PaneRow {
    pub pane: Pane,
    /// The name in its heading.
    pub(crate) name: &'static str,
    /// The key modes while it is on top, highest priority first.
    pub modes: &'static [Mode],
    /// Builds the contents of a text pane. If set, `title`, `rows`, `draw` and `hit` are not needed.
    pub(crate) sheet: Option<fn(&View<'_>) -> Sheet>,
    /// Builds the heading's caption and counter for a given width.
    pub title: fn(&View<'_>, u16) -> Heading,
    /// Returns the length of the pane's list, and how many rows fit in an area.
    pub(crate) rows: fn(&View<'_>, Rect) -> Extent,
    pub draw: fn(&View<'_>, Rect, &mut Buffer),
    /// Replaces `title` and `draw` for a fixed pane whose heading depends on what fits below it.
    pub(crate) draw_with_heading: Option<DrawWithHeading>,
    /// The keys that a click on a fixed pane presses, instead of selecting something.
    pub(crate) keys_at: fn(&View<'_>, &Layout, Position) -> Option<Vec<Key>>,
    /// The target of a click in its area. With `None`, the click only focuses the pane.
    pub(crate) hit: fn(&View<'_>, Rect, Position) -> Option<Target>,
    /// Applies a motion, given the number of servers. Returns whether anything moved.
    pub(crate) go: fn(&mut Ui, Motion, usize, Extent) -> bool,
    /// The searchable text of each row.
    pub(crate) texts: Option<fn(&View<'_>) -> Vec<String>>,
    /// Details of its selection. `None` falls back to the selected server.
    pub(crate) details: fn(&View<'_>) -> Option<Sheet>,
    /// Returns the subject that the `w` (why) key explains.
    pub(crate) why: fn(&View<'_>) -> Subject,
    /// Returns the event from which the user starts to follow a chain of causes.
    pub(crate) event: fn(&View<'_>) -> Option<ClusterEvent>,
    /// Whether it stays visible during a lesson's question, because it cannot give the answer away.
    pub(crate) stays_at_questions: bool,
}

/// Draws a pane into its whole area, given whether its heading shows the focus.
pub(crate) type DrawWithHeading = fn(&View<'_>, &Layout, Rect, bool, &mut Buffer);

/// The defaults for a pane's definition.
pub(crate) const PANE_DEFAULTS: PaneRow = PaneRow {
    pane: Pane::Logs,
    name: "",
    modes: &[
        Mode::Question,
        Mode::Unanswered,
        Mode::Answered,
        Mode::Message,
        Mode::Task,
        Mode::Text,
        Mode::Play,
        Mode::Away,
        Mode::Panes,
        Mode::Everywhere,
    ],
    sheet: None,
    title: |_, _| Heading::default(),
    rows: |_, _| Extent::default(),
    draw: |_, _, _| {},
    draw_with_heading: None,
    keys_at: |_, _, _| None,
    hit: |_, _, _| None,
    go: |ui, motion, _, extent| ui.scroll(motion, extent),
    texts: None,
    details: |_| None,
    why: |view| Subject::About(view.ui.selection.server()),
    event: |view| newest_or(view, &|event| event.node == Some(view.ui.selection.server())),
    stays_at_questions: false,
};

/// The target of a click.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Target {
    Server(NodeId),
    Entry(NodeId, Index),
    /// A zero-based row, to put the pane's cursor on.
    Row(usize),
    /// A message on a wire, by its row in the list of messages.
    Message(usize),
    Moment(Tick),
}

/// The newest event that matches, or else the newest event.
pub(crate) fn newest_or(
    view: &View<'_>,
    predicate: &dyn Fn(&ClusterEvent) -> bool,
) -> Option<ClusterEvent> {
    let feed = view.simulation.feed();
    feed.last_of(predicate).or_else(|| feed.newest()).cloned()
}

impl PaneRow {
    /// The extent of its list, given the area below its heading.
    pub(crate) fn extent(&self, view: &View<'_>, area: Rect) -> Extent {
        match self.sheet {
            Some(sheet) => sheet(view).extent(view.theme, area),
            None => (self.rows)(view, area),
        }
    }

    /// The target of a click, given the area below its heading.
    pub(crate) fn target_at(
        &self,
        view: &View<'_>,
        area: Rect,
        position: Position,
    ) -> Option<Target> {
        match self.sheet {
            Some(sheet) => sheet(view).target_at(view, self.pane, area, position),
            None => (self.hit)(view, area, position),
        }
    }

    /// The searchable text of each row. `None` if the pane cannot be searched.
    pub(crate) fn row_texts(&self, view: &View<'_>) -> Option<Vec<String>> {
        if let Some(texts) = self.texts {
            return Some(texts(view));
        }
        let sheet = self.sheet?;
        sheet(view).texts()
    }

    /// The text for a screen reader: a whole text, or the selected row of a list.
    pub(crate) fn spoken_text(&self, view: &View<'_>) -> Option<String> {
        let scroll = view.ui.pane_scroll(self.pane);
        match self.sheet {
            Some(sheet) => Some(sheet(view).into_screen_reader_text(scroll)),
            None => (self.texts?)(view).into_iter().nth(scroll.cursor),
        }
    }
}
