//! State diagram, as in Figure 4 of the Raft paper: each server is listed under its state, and the last transition is
//! highlighted.
//!
//! [`Diagram`] computes the positions.

use crate::raft::ids::{NodeId, NodeSet};
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::tui::feed::transition::{self, Arrow, Transition};
use crate::tui::state::Pane;
use crate::tui::state::layout::{STATES_HEIGHT_LABELLED, STATES_HEIGHT_PLAIN};
use crate::tui::toolkit::heading::Heading;
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::{PANE_DEFAULTS, PaneRow, ServerStatus, View};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;

pub(crate) const PANE: PaneRow =
    PaneRow { pane: Pane::States, name: "States", title, draw, ..PANE_DEFAULTS };

/// With fewer rows below the heading, the two arrows above the states are left out.
const ROWS_WITH_ARCS: u16 = 5;
/// From this width on, the arrows may have labels.
const WIDTH_LABELLED: u16 = 67;
/// From this width on, each state has its symbol before its name.
const WIDTH_WITH_SYMBOLS: u16 = 48;
/// The columns between two states that the shortest arrow needs.
const GAP_MIN: u16 = 4;
/// A wider diagram would only have longer arrows.
const WIDTH_MAX: u16 = 75;

/// The states of the figure, from left to right.
#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Follower,
    Candidate,
    Leader,
}

impl State {
    const ALL: [Self; 3] = [Self::Follower, Self::Candidate, Self::Leader];

    /// Learners and pre-candidates, which Figure 4 lacks, count as followers: they accept any leader and start no term.
    fn of(node: NodeView<'_>) -> Option<Self> {
        Some(match node.role()? {
            Role::Leader => Self::Leader,
            Role::Candidate => Self::Candidate,
            Role::Follower | Role::Learner | Role::PreCandidate => Self::Follower,
        })
    }

    fn label(self, theme: &Theme, has_symbol: bool) -> String {
        let (symbol, label) = match self {
            Self::Follower => (theme.signs.follower, "follower"),
            Self::Candidate => (theme.signs.candidate, "candidate"),
            Self::Leader => (theme.signs.leader, "leader"),
        };
        if has_symbol { format!("{symbol} {label}") } else { label.to_owned() }
    }
}

fn title(view: &View<'_>, width: u16) -> Heading {
    let theme = view.theme;
    let down: NodeSet =
        view.cluster.nodes().filter(|node| !node.is_up()).map(NodeView::id).collect();
    let counter = if down.is_empty() {
        Line::styled("v: hide", theme.label())
    } else {
        Line::styled(format!("{} {} down", theme.signs.down, down.listed()), theme.lost())
    };
    // If both do not fit, the counter of servers that are down has priority over the reference to the paper.
    let source = Line::styled(" Figure 4 ", theme.label());
    let fits = "- States -".len() + source.width() + counter.width() + 4 <= usize::from(width);
    let caption = if fits { source } else { Line::default() };
    Heading { name: None, says: caption, counts: counter, progress: None }
}

fn draw(view: &View<'_>, area: Rect, buffer: &mut Buffer) {
    let diagram = Diagram::of(view.theme, area);
    let transition = transition::last(view.simulation.feed());
    let mut canvas = Canvas { view, diagram: &diagram, transition: transition.as_ref(), buffer };
    canvas.draw_states();
    if diagram.has_arcs {
        canvas.draw_arcs();
    }
    canvas.draw_straight_arrows();
    if diagram.has_arrow_labels {
        canvas.draw_arrow_labels();
    }
    for state in State::ALL {
        canvas.draw_servers(state);
    }
    if !diagram.has_arrow_labels {
        canvas.draw_highlighted_arrow_label();
    }
    canvas.draw_transition_sentence();
}

/// The layout. Columns and rows count from the corner of `area`.
struct Diagram {
    area: Rect,
    has_arrow_labels: bool,
    has_arcs: bool,
    /// The label of each state, in the order of [`State::ALL`].
    labels: [String; 3],
    /// The first column of each label.
    starts: [u16; 3],
    /// The columns between two states.
    gap: u16,
    /// The row of the states. The servers are listed below it.
    state_row: u16,
    /// How many rows the servers under a state may take.
    server_rows: u16,
}

impl Diagram {
    fn of(theme: &Theme, pane: Rect) -> Self {
        // The constants include the heading, and `pane` does not.
        let has_arrow_labels =
            pane.width >= WIDTH_LABELLED && pane.height >= STATES_HEIGHT_LABELLED - 1;
        let full_height =
            if has_arrow_labels { STATES_HEIGHT_LABELLED } else { STATES_HEIGHT_PLAIN };
        let width = pane.width.min(WIDTH_MAX);
        let height = pane.height.min(full_height - 1);
        let x = pane.x + (pane.width - width) / 2;
        let y = pane.y + (pane.height - height) / 2;
        let area = Rect { x, y, width, height };

        let has_symbols = width >= WIDTH_WITH_SYMBOLS;
        let labels = State::ALL.map(|state| state.label(theme, has_symbols));
        let [follower_width, candidate_width, leader_width] =
            labels.each_ref().map(|label| columns(label));
        // The columns before the first state hold the start arrow, and its label if there is one.
        let follower_start = if has_arrow_labels {
            7
        } else if has_symbols {
            4
        } else {
            3
        };
        let used_width = follower_start + follower_width + candidate_width + leader_width + 1;
        let gap = (width.saturating_sub(used_width) / 2).max(GAP_MIN);
        let candidate_start = follower_start + follower_width + gap;
        let leader_start = candidate_start + candidate_width + gap;
        let starts = [follower_start, candidate_start, leader_start];

        let has_arcs = height >= ROWS_WITH_ARCS;
        let rows_for_arcs = if has_arrow_labels { 3 } else { 2 };
        let state_row = if has_arcs { rows_for_arcs } else { 0 };
        // The last row is for the sentence.
        let server_rows = height.saturating_sub(state_row + 2).clamp(1, 3);
        Self { area, has_arrow_labels, has_arcs, labels, starts, gap, state_row, server_rows }
    }

    fn start(&self, state: State) -> u16 {
        self.starts[state as usize]
    }

    /// The column after a state's label.
    fn end(&self, state: State) -> u16 {
        self.start(state) + columns(&self.labels[state as usize])
    }

    fn middle(&self, state: State) -> u16 {
        self.start(state).midpoint(self.end(state))
    }

    /// The width of a row of a state's servers. The followers' rows also hold an arrow and its label.
    fn server_width(&self, state: State, row: u16) -> u16 {
        let end = match state {
            State::Follower if row == 0 || self.has_arrow_labels => self.end(state) + 1,
            State::Follower => self.start(State::Candidate) - 1,
            State::Candidate => self.start(State::Leader) - 1,
            State::Leader => self.area.width,
        };
        end.saturating_sub(self.start(state))
    }
}

/// The characters and the style of an arrow.
struct Stroke {
    horizontal: char,
    vertical: char,
    top_left: char,
    top_right: char,
    style: Style,
}

struct Canvas<'a> {
    view: &'a View<'a>,
    diagram: &'a Diagram,
    /// The last transition of any server.
    transition: Option<&'a Transition>,
    buffer: &'a mut Buffer,
}

impl Canvas<'_> {
    fn pen(&mut self, column: u16, row: u16) -> Pen<'_> {
        let mut pen = Pen::on(self.buffer, self.diagram.area, row, self.view.theme);
        pen.skip(column);
        pen
    }

    /// The highlighted arrow is heavy as well as bright, so that it stands out without colours.
    fn stroke(&self, arrow: Arrow) -> Stroke {
        let theme = self.view.theme;
        let is_highlighted = self.transition.is_some_and(|transition| transition.arrow == arrow);
        let style = if is_highlighted { theme.loud().bold() } else { theme.label() };
        let (light, heavy) = if theme.is_ascii() {
            (['-', '|', '+', '+'], ['=', '#', '#', '#'])
        } else {
            (['─', '│', '┌', '┐'], ['━', '┃', '┏', '┓'])
        };
        let [horizontal, vertical, top_left, top_right] =
            if is_highlighted { heavy } else { light };
        Stroke { horizontal, vertical, top_left, top_right, style }
    }

    fn draw_states(&mut self) {
        let Self { view, diagram, .. } = *self;
        for (state, label) in State::ALL.into_iter().zip(&diagram.labels) {
            let is_occupied = view.cluster.nodes().any(|node| State::of(node) == Some(state));
            let style = if is_occupied { view.theme.loud().bold() } else { view.theme.text() };
            self.pen(diagram.start(state), diagram.state_row).text(label, style);
        }
    }

    /// Draws the arrow from leader to follower, and the candidate's loop inside it.
    fn draw_arcs(&mut self) {
        let diagram = self.diagram;
        let [_, arrowhead] = self.view.theme.signs.beyond;
        let left = diagram.middle(State::Follower);
        let right = diagram.middle(State::Leader);
        let Stroke { horizontal, vertical, top_left, top_right, style } =
            self.stroke(Arrow::LeaderToFollower);
        self.pen(left, 0)
            .symbol(top_left, style)
            .repeat(horizontal, right - left - 1, style)
            .symbol(top_right, style);
        for row in 1..diagram.state_row {
            let left_symbol = if row + 1 == diagram.state_row { arrowhead } else { vertical };
            self.pen(left, row).symbol(left_symbol, style).go_to(right).symbol(vertical, style);
        }
        let Stroke { horizontal, top_left, style, .. } = self.stroke(Arrow::CandidateToCandidate);
        self.pen(diagram.middle(State::Candidate) - 2, diagram.state_row - 1)
            .symbol(top_left, style)
            .repeat(horizontal, 3, style)
            .symbol(arrowhead, style);
    }

    fn draw_straight_arrows(&mut self) {
        let diagram = self.diagram;
        // A gap also holds the arrowhead, and a space at each end.
        let shaft = diagram.gap - 3;
        let after_follower = diagram.end(State::Follower) + 1;
        let after_candidate = diagram.end(State::Candidate) + 1;
        self.draw_arrow_to_right(Arrow::FollowerToCandidate, after_follower, shaft);
        self.draw_arrow_to_right(Arrow::CandidateToLeader, after_candidate, shaft);

        let follower_start = diagram.start(State::Follower);
        let start_shaft = follower_start.saturating_sub(3).max(1);
        self.draw_arrow_to_right(Arrow::Start, follower_start - 2 - start_shaft, start_shaft);

        let Stroke { horizontal, style, .. } = self.stroke(Arrow::CandidateToFollower);
        let arrowhead = self.view.theme.signs.acts_left;
        self.pen(after_follower, diagram.state_row + 1)
            .symbol(arrowhead, style)
            .repeat(horizontal, shaft, style);
    }

    /// Draws an arrow in the row of the states: `shaft` columns from `column` on, then its head.
    fn draw_arrow_to_right(&mut self, arrow: Arrow, column: u16, shaft: u16) {
        let Stroke { horizontal, style, .. } = self.stroke(arrow);
        let arrowhead = self.view.theme.signs.next;
        self.pen(column, self.diagram.state_row)
            .repeat(horizontal, shaft, style)
            .symbol(arrowhead, style);
    }

    fn draw_arrow_labels(&mut self) {
        let diagram = self.diagram;
        let first_gap_middle = diagram.end(State::Follower) + diagram.gap / 2;
        let second_gap_middle = diagram.end(State::Candidate) + diagram.gap / 2;
        let candidate = diagram.middle(State::Candidate);
        let above = diagram.state_row - 1;
        let below = diagram.state_row + 2;
        self.draw_label(Arrow::Start, "start", 3, above);
        self.draw_label(Arrow::FollowerToCandidate, "times out", first_gap_middle, above);
        self.draw_label(Arrow::CandidateToCandidate, "times out", candidate, 1);
        self.draw_label(Arrow::CandidateToLeader, "wins a majority", second_gap_middle, above);
        self.draw_label(Arrow::CandidateToFollower, "finds a leader", first_gap_middle + 1, below);
        self.draw_label(
            Arrow::CandidateToFollower,
            "or higher term",
            first_gap_middle + 1,
            below + 1,
        );
        self.draw_label(Arrow::LeaderToFollower, " sees a higher term ", candidate, 0);
    }

    /// Labels only the highlighted arrow, in the longest wording that fits beside it.
    fn draw_highlighted_arrow_label(&mut self) {
        let diagram = self.diagram;
        let Some(transition) = self.transition.filter(|transition| transition.is_in_figure) else {
            return;
        };
        if !diagram.has_arcs {
            return;
        }
        let first_gap_middle = diagram.end(State::Follower) + diagram.gap / 2;
        let candidate = diagram.middle(State::Candidate);
        // Between the head of the candidate's loop and the arc from the leader.
        let after_loop = (candidate + 4).midpoint(diagram.middle(State::Leader));
        let above = diagram.state_row - 1;
        let below = diagram.state_row + 2;
        let (wordings, middle, row): (&[&str], _, _) = match transition.arrow {
            Arrow::Start => (&["start"], 3, above),
            Arrow::FollowerToCandidate => (&["times out"], first_gap_middle, above),
            Arrow::CandidateToCandidate => (&["times out"], candidate + 8, above),
            Arrow::CandidateToLeader => {
                (&[" wins a majority ", "wins the vote", "wins"], after_loop, above)
            }
            Arrow::CandidateToFollower => {
                let long = "finds a leader or higher term";
                (&[long], diagram.end(State::Follower) + 1 + columns(long) / 2, below)
            }
            Arrow::LeaderToFollower => {
                self.draw_label(transition.arrow, " sees a higher term ", candidate, 0);
                return;
            }
        };
        if let Some(text) = wordings.iter().find(|text| self.has_room(text, middle, row)) {
            self.draw_label(transition.arrow, text, middle, row);
        }
    }

    /// Whether a label would cover only blank cells. The last row is kept for the sentence.
    fn has_room(&self, text: &str, middle: u16, row: u16) -> bool {
        let area = self.diagram.area;
        let start = middle - columns(text) / 2;
        let end = start + columns(text);
        let is_blank = |column| self.buffer[(area.x + column, area.y + row)].symbol() == " ";
        row + 1 < area.height && end <= area.width && (start..end).all(is_blank)
    }

    /// Draws an arrow's label, centred on the column `middle`.
    fn draw_label(&mut self, arrow: Arrow, text: &str, middle: u16, row: u16) {
        let theme = self.view.theme;
        let is_highlighted = self
            .transition
            .is_some_and(|transition| transition.arrow == arrow && transition.is_in_figure);
        let style = if is_highlighted { theme.loud().bold() } else { theme.label() };
        // The label replaces the style of any arrow that it covers.
        self.pen(middle - columns(text) / 2, row).text(text, Style::reset().patch(style));
    }

    /// Draws a state's servers in the colours of their terms. If their names do not fit, it draws only their digits.
    fn draw_servers(&mut self, state: State) {
        let Self { view, diagram, .. } = *self;
        let nodes = || view.cluster.nodes().filter(|node| State::of(*node) == Some(state));
        let mut names: Vec<_> = nodes().map(|node| marked_name(view, node)).collect();
        let mut positions = name_positions(diagram, state, &names, 1);
        let overflows = positions.last().is_some_and(|(_, row)| *row >= diagram.server_rows);
        if overflows {
            names = nodes().map(|node| node.id().0.to_string()).collect();
            positions = name_positions(diagram, state, &names, 0);
        }
        for ((node, name), (column, row)) in nodes().zip(&names).zip(positions) {
            let term = node.hard_state().term;
            let style = if self.made_last_transition(node.id()) {
                view.theme.solid(term).bold()
            } else {
                view.theme.line(term)
            };
            self.pen(diagram.start(state) + column, diagram.state_row + 1 + row).text(name, style);
        }
    }

    fn made_last_transition(&self, server: NodeId) -> bool {
        self.transition.is_some_and(|transition| transition.server == Some(server))
    }

    fn draw_transition_sentence(&mut self) {
        let Some(transition) = self.transition else { return };
        let Self { view, diagram, .. } = *self;
        let row = diagram.area.height.saturating_sub(1);
        if row > diagram.state_row + 1 {
            self.pen(1, row).text(&transition.sentence, view.theme.loud());
        }
    }
}

/// Returns a server's name, with a symbol before it if Figure 4 lacks its status, such as stale leader, learner or
/// paused.
fn marked_name(view: &View<'_>, node: NodeView<'_>) -> String {
    let signs = view.theme.signs;
    let symbol = match view.server_status(node) {
        ServerStatus::Stale | ServerStatus::Alone => signs.stale,
        ServerStatus::PreCandidate => signs.timeout,
        ServerStatus::Learner | ServerStatus::Removed | ServerStatus::New => signs.outside,
        ServerStatus::Paused => signs.held,
        _ => return node.id().to_string(),
    };
    format!("{symbol}{}", node.id())
}

/// The column and the row of each name under a state, with `gap` columns between neighbours.
fn name_positions(diagram: &Diagram, state: State, names: &[String], gap: u16) -> Vec<(u16, u16)> {
    let mut column = 0;
    let mut row = 0;
    let mut positions = Vec::new();
    for name in names {
        let width = cells(name.chars().count());
        if column + width > diagram.server_width(state, row) {
            column = 0;
            row += 1;
        }
        positions.push((column, row));
        column += width + gap;
    }
    positions
}
