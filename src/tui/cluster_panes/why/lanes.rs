//! Lanes of the Why pane, one per server. A message's sender has its role symbol, each server that acted on it an arrow,
//! and each server that never got it a cross.

use crate::raft::ids::{NodeId, Term};
use crate::session::feed::timeline::LaneState;
use crate::sim::cluster::ClusterEvent;
use crate::sim::cluster::event::Fact;
use crate::sim::explain::mentions::sender;
use crate::tui::feed::rows::FeedRow;
use crate::tui::feed::step_words::receivers;
use crate::tui::state::Pane;
use crate::tui::state::layout::SizeClass;
use crate::tui::toolkit::pen::{Pen, cells};
use crate::tui::toolkit::theme::Theme;
use crate::tui::view_model::View;

/// The column of the first lane.
pub(super) const FIRST_COLUMN: u16 = 6;

/// The width of one lane in a pane of this width. `None` if no lanes are shown.
pub(super) fn width(view: &View<'_>, pane_width: u16) -> Option<u16> {
    let is_zoomed = view.ui.display.is_zoomed() && view.ui.selection.focused_pane() == Pane::Why;
    // The Time pane already shows these lanes.
    let is_wanted = match view.diagram() {
        Some(diagram) => diagram != Pane::Time,
        None => view.shows().lanes,
    };
    if !(is_zoomed || (is_wanted && view.frame.size_class() == SizeClass::Full)) {
        return None;
    }
    let node_count = view.cluster.node_count();
    match pane_width {
        60.. if node_count <= 9 => Some(3),
        60.. if node_count <= 16 => Some(2),
        46.. if node_count <= 6 => Some(2),
        _ => None,
    }
}

fn column_of(server: NodeId, lane_width: u16) -> u16 {
    FIRST_COLUMN + lane_width * cells(server.slot())
}

/// Draws the lanes on the continuation lines of a wrapped row.
pub(super) fn draw_continuation(
    view: &View<'_>,
    event: &ClusterEvent,
    lane_width: u16,
    pen: &mut Pen<'_>,
) {
    for node in view.cluster.nodes() {
        let (state, term) = state_at(view, node.id(), event);
        if state != LaneState::Down {
            pen.go_to(column_of(node.id(), lane_width))
                .symbol(view.theme.signs.upright, view.theme.line(term));
        }
    }
}

/// Draws the lanes of a row's first line. `step` has the row's events, and must not be empty.
pub(super) fn draw(
    view: &View<'_>,
    row: &FeedRow,
    step: &[&ClusterEvent],
    lane_width: u16,
    pen: &mut Pen<'_>,
) {
    let theme = view.theme;
    let signs = theme.signs;
    let event = step[0];
    let participants = Participants::of(view, row, step);
    let arrow_ends = participants.arrow_ends();
    for node in view.cluster.nodes() {
        let id = node.id();
        let (state, term) = state_at(view, id, event);
        let arrow_style = if participants.is_lost {
            theme.lost()
        } else if let Some(sender) = participants.sender {
            let (_, sender_term) = state_at(view, sender, event);
            theme.line(sender_term)
        } else {
            theme.line(term)
        };
        let is_actor = participants.actors.contains(&id);
        let is_crossed = arrow_ends.is_some_and(|(low, high)| low <= id && id <= high);
        let (symbol, style) = match participants.sender {
            _ if is_actor && participants.is_lost => (signs.down, theme.lost()),
            Some(sender) if is_actor && sender < id => (signs.next, arrow_style),
            Some(sender) if is_actor && sender > id => (signs.acts_left, arrow_style),
            sender if is_actor || sender == Some(id) => {
                (role_symbol(state, theme), theme.line(term).bold())
            }
            _ if is_crossed => (if theme.is_ascii() { '+' } else { '┼' }, arrow_style),
            _ if state == LaneState::Down => (' ', theme.text()),
            _ => (signs.upright, theme.line(term)),
        };
        pen.go_to(column_of(id, lane_width)).symbol(symbol, style);
        let continues_right = arrow_ends.is_some_and(|(low, high)| low <= id && id < high);
        if continues_right {
            let [_, _, thin_line] = signs.lanes;
            pen.repeat(thin_line, lane_width - 1, arrow_style);
        }
    }
}

struct Participants {
    /// `None` if the row is not about a message.
    sender: Option<NodeId>,
    /// The servers that acted or, if the message was lost, that never got it.
    actors: Vec<NodeId>,
    is_lost: bool,
}

impl Participants {
    fn of(view: &View<'_>, row: &FeedRow, step: &[&ClusterEvent]) -> Self {
        let first = step[0];
        if let Fact::Lost { from, .. } = first.fact {
            return Self {
                sender: Some(from),
                actors: receivers(view.simulation, row, first),
                is_lost: true,
            };
        }
        let feed = view.simulation.feed();
        let other_actors = row.others.iter().filter_map(|position| feed.get(*position)?.node);
        Self {
            sender: step.iter().find_map(|event| sender(event)),
            actors: first.node.into_iter().chain(other_actors).collect(),
            is_lost: false,
        }
    }

    /// The leftmost and the rightmost server of the message's arrow. `None` if there is no message.
    fn arrow_ends(&self) -> Option<(NodeId, NodeId)> {
        let sender = self.sender?;
        let low = self.actors.iter().copied().fold(sender, NodeId::min);
        let high = self.actors.iter().copied().fold(sender, NodeId::max);
        Some((low, high))
    }
}

fn role_symbol(state: LaneState, theme: &Theme) -> char {
    match state {
        LaneState::Leads => theme.signs.leader,
        LaneState::Candidate => theme.signs.candidate,
        LaneState::Follows => theme.signs.follower,
        LaneState::Down => theme.signs.down,
    }
}

/// A server's state and term right after an event.
fn state_at(view: &View<'_>, server: NodeId, event: &ClusterEvent) -> (LaneState, Term) {
    // The role changes come newest first.
    let changes = view.simulation.feed().timeline().role_changes();
    let mut initial_term = None;
    for change in changes.filter(|change| change.server == server) {
        if !change.is_after(event.id) {
            return (change.lane, change.term);
        }
        initial_term = Some(change.term_before);
    }
    // The event came before every known change of this server.
    let current_term = || view.cluster.node(server).map(|node| node.hard_state().term);
    let term = initial_term.or_else(current_term).unwrap_or_default();
    LaneState::initial(view.cluster.setup(), server, term)
}
