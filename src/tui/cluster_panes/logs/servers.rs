//! The Servers pane: each server's name, role, term and timer, and in a wide window the variables of Figure 2.

use crate::sim::cluster::NodeView;
use crate::tui::cluster_panes::role;
use crate::tui::toolkit::pen::{Pen, columns, digits};
use crate::tui::view_model::View;

const ROLE_X: u16 = 4;
/// The column of the heading `role`, and of the text on a server's second line.
pub(super) const ROLE_TEXT_X: u16 = ROLE_X + 2;
const TERM_X: u16 = 20;
const TERM_WIDTH_MAX: u16 = 3;
const TIMER_X: u16 = 24;
const VOTE_X: u16 = 30;
const NEXT_INDEX_X: u16 = 43;

/// The columns of the Servers pane. Each variant includes those of the variants before it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ServerColumns {
    /// Only the symbol of the role.
    Symbol,
    Term,
    /// The timer, which is replaced by nextIndex during a repair.
    Timer,
    /// The timer, the vote, commitIndex, nextIndex and matchIndex.
    Variables,
}

impl ServerColumns {
    /// The pane's width, including the gap after it.
    pub(super) fn width(self) -> u16 {
        match self {
            Self::Symbol => 7,
            Self::Term => 23,
            Self::Timer => 30,
            Self::Variables => 55,
        }
    }

    /// Without timers, role and term move one column left, so that Figure 7 fits into 60 columns.
    fn shift(self) -> u16 {
        u16::from(self == Self::Term)
    }

    /// Returns the note in the title above the `next` column: which leader's values these are, and whether pipelining
    /// makes them differ from the paper's nextIndex.
    pub(super) fn title_note(self, view: &View<'_>) -> String {
        let is_pipelining = view.cluster.rules().is_pipelining();
        match (self, shown_leader(view).map(NodeView::id)) {
            (Self::Variables, Some(id)) if is_pipelining => {
                format!("next is pipelined; {id}'s view")
            }
            (Self::Variables, Some(id)) => format!("{id}'s view"),
            (Self::Timer, _) if is_pipelining && role::shows_next_indexes(view) => {
                "pipelined".to_owned()
            }
            _ => String::new(),
        }
    }

    pub(super) fn draw_headings(self, view: &View<'_>, pen: &mut Pen<'_>) {
        if self == Self::Symbol {
            return;
        }
        let theme = view.theme;
        pen.go_to(ROLE_TEXT_X - self.shift()).text("role", theme.label());
        pen.go_to(TERM_X - 1 - self.shift()).text("term", theme.label()).go_to(TIMER_X);
        match self {
            Self::Symbol | Self::Term => {}
            Self::Timer => _ = pen.text(role::timer_column_heading(view), theme.label()),
            Self::Variables => {
                pen.text("timer vote commit", theme.label()).go_to(NEXT_INDEX_X);
                pen.text("next match", theme.label());
            }
        }
    }

    /// Draws a server's row after its name.
    pub(super) fn draw(self, view: &View<'_>, node: NodeView<'_>, pen: &mut Pen<'_>) {
        let theme = view.theme;
        pen.go_to(ROLE_X - self.shift());
        if self == Self::Symbol {
            let (symbol, _) = role::symbol_and_label(view, node);
            pen.symbol(symbol, theme.line(node.hard_state().term).bold());
        } else if view.sees(node.id()) {
            self.draw_own_state(view, node, pen);
        } else {
            pen.skip(1).text("?", theme.label());
        }
        if self == Self::Variables {
            draw_progress(view, node, pen.go_to(NEXT_INDEX_X));
        }
    }

    fn draw_own_state(self, view: &View<'_>, node: NodeView<'_>, pen: &mut Pen<'_>) {
        let theme = view.theme;
        let state = node.hard_state();
        let style = if node.is_up() { theme.line(state.term).bold() } else { theme.label() };
        let term_width = digits(state.term.0).min(TERM_WIDTH_MAX);
        // The widest term begins one column earlier, so that it too has a gap on each side.
        let term_x = TERM_X + u16::from(term_width < TERM_WIDTH_MAX) - self.shift();
        role::draw_role(view, node, term_x - 1, self == Self::Variables, pen);
        pen.go_to(term_x).number(state.term.0, term_width, style);
        match self {
            Self::Symbol | Self::Term => {}
            Self::Timer => role::draw_timer_or_next_index(view, node, pen.go_to(TIMER_X)),
            Self::Variables => {
                role::draw_timer(view, node, pen.go_to(TIMER_X));
                let vote = state.vote.map_or("-".to_owned(), |vote| vote.to_string());
                pen.go_to(VOTE_X).right(&vote, columns("vote"), theme.text()).skip(1);
                // commitIndex is in memory, so a server that is down has none.
                if node.is_up() {
                    pen.number(node.commit_index().0, columns("commit"), theme.text());
                }
            }
        }
    }
}

/// The leader whose nextIndex and matchIndex are shown. From its own viewpoint, they are always shown.
fn shown_leader<'a>(view: &View<'a>) -> Option<NodeView<'a>> {
    view.shown_leader().filter(|_| view.shows().explanations || view.shows().viewpoint.is_some())
}

/// Draws the leader's nextIndex and matchIndex for a follower.
fn draw_progress(view: &View<'_>, follower: NodeView<'_>, pen: &mut Pen<'_>) {
    let theme = view.theme;
    let Some(leader) = shown_leader(view).filter(|it| it.id() != follower.id()) else { return };
    let Some(progress) = leader.progress(follower.id()) else { return };
    let checks = view.repair_checks().filter(|checks| checks.leader == leader.id());
    let width = columns("next");
    let index = progress.next_index;
    if digits(index.0) < width
        && checks.is_some_and(|checks| checks.tries(view, follower.id(), index))
    {
        pen.right(&format!("{}{index}", theme.signs.next), width, theme.loud().bold());
    } else {
        pen.number(index.0, width, theme.text());
    }
    pen.skip(1).number(progress.match_index.0, columns("match"), theme.text());
}

/// Draws a row's name, after a marker if it is selected.
pub(super) fn draw_name(
    view: &View<'_>,
    name: &str,
    is_selected: bool,
    is_pointed_at: bool,
    pen: &mut Pen<'_>,
) {
    let is_selected = is_selected && view.shows().selection;
    let theme = view.theme;
    let style = if is_selected {
        pen.symbol(theme.signs.selected, theme.loud());
        theme.loud().bold()
    } else {
        theme.text()
    };
    pen.go_to(1).text(name, if is_pointed_at { theme.ask() } else { style });
}
