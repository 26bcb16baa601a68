//! A server's role as a symbol and a label, and the columns of the Servers pane that show its role, votes and election
//! timer.

use crate::raft::ids::{Index, NodeId};
use crate::raft::log::HardState;
use crate::raft::node::{Role, Tally};
use crate::sim::cluster::NodeView;
use crate::sim::explain::facts::reach::Direction;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::view_model::sheet::{fractions, meter};
use crate::tui::view_model::{ServerStatus, View};
use ratatui::style::Style;

/// The width of the role column, after the symbol and the spaces around it.
const LABEL_WIDTH: u16 = 12;
const TIMER_WIDTH: u16 = 5;
/// The usual width of what follows a role: `▸s3`, `▮▮▯` or `2/7`.
const VOTES_WIDTH: u16 = 3;
/// With more voters, votes are shown as a number instead of a meter.
const METER_VOTERS_MAX: usize = 5;

pub(crate) fn symbol_and_label(view: &View<'_>, node: NodeView<'_>) -> (char, String) {
    let signs = view.theme.signs;
    let (symbol, label) = match view.server_status(node) {
        ServerStatus::Leader => match view.facts.transfer(node) {
            Some((to, ..)) => return (signs.leader, format!("LEADER to {to}")),
            None => (signs.leader, "LEADER"),
        },
        ServerStatus::Stale => (signs.stale, "stale leader"),
        ServerStatus::Alone(_) => {
            let direction = view.facts.reach.direction(node.id());
            return (signs.stale, label_without_majority(view.facts.reached(node), direction));
        }
        ServerStatus::Candidate => (signs.candidate, "CANDIDATE"),
        ServerStatus::PreCandidate => (signs.timeout, "PRECANDIDATE"),
        ServerStatus::Follower => (signs.follower, "follower"),
        ServerStatus::Learner => (signs.outside, "learner"),
        ServerStatus::Removed => (signs.outside, "removed"),
        ServerStatus::New if node.has_lost_disk() => (signs.outside, "wiped"),
        ServerStatus::New if view.is_not_added(node) => (signs.outside, "not added"),
        ServerStatus::New => (signs.outside, "new"),
        ServerStatus::Paused => (signs.held, view.cluster.paused_word()),
        ServerStatus::Down => (signs.down, "DOWN"),
        ServerStatus::Damaged => (signs.down, "DISK DAMAGED"),
    };
    (symbol, label.to_owned())
}

/// The label of a leader that reaches no majority in both directions. A server that gets its messages follows it even
/// if the replies are lost, so `minority` is true only of the outgoing direction.
pub(super) fn label_without_majority(reached: Tally, direction: Direction) -> String {
    match direction {
        // Both counts would not fit in the role column, and one set may have its majority.
        _ if reached.is_joint() => "no majority".to_owned(),
        Direction::Outgoing => "minority".to_owned(),
        Direction::Incoming => direction.phrase(reached),
        // The usual phrase does not fit in the role column.
        Direction::Both => format!("2-way {reached}"),
    }
}

/// The styles of a role's symbol and of its label. Only leaders and candidates have a background, so that they stand out.
fn styles(view: &View<'_>, node: NodeView<'_>) -> [Style; 2] {
    let theme = view.theme;
    let term = node.hard_state().term;
    match view.server_status(node) {
        ServerStatus::Leader => [theme.solid(term).bold(); 2],
        ServerStatus::Stale | ServerStatus::Alone(_) => {
            [theme.solid(term).bold(), theme.tint(term).bold()]
        }
        ServerStatus::Candidate | ServerStatus::PreCandidate => [theme.candidate(); 2],
        ServerStatus::Follower => [theme.text(); 2],
        ServerStatus::Paused
        | ServerStatus::Learner
        | ServerStatus::Removed
        | ServerStatus::New => [theme.label(); 2],
        ServerStatus::Down | ServerStatus::Damaged => [theme.lost().bold(); 2],
    }
}

/// Draws the role column of a server's row, which ends before `end_column`. It includes a candidate's votes, and a follower's
/// vote unless that has a column of its own.
pub(super) fn draw_role(
    view: &View<'_>,
    node: NodeView<'_>,
    end_column: u16,
    has_vote_column: bool,
    pen: &mut Pen<'_>,
) {
    let status = view.server_status(node);
    let [symbol_style, label_style] = styles(view, node);
    let (symbol, mut label) = symbol_and_label(view, node);
    pen.repeat(' ', 1, symbol_style).symbol(symbol, symbol_style).repeat(' ', 1, symbol_style);
    let votes = if view.gathers_votes(node) {
        if status == ServerStatus::PreCandidate {
            "PRE-VOTE".clone_into(&mut label);
        }
        votes_in_short(view, node)
    } else if has_vote_column {
        None
    } else {
        shown_vote(view, node).map(|vote| format!("{}{vote}", view.theme.signs.next))
    };
    let width = end_column.saturating_sub(pen.column());
    // The votes are aligned in one column, so that they can be counted at a glance.
    if let Some(votes) = votes
        && let Some(label_width) = width.checked_sub(columns(&votes).max(VOTES_WIDTH))
        && label_width > columns(&label)
    {
        pen.left(&label, label_width, label_style).text(&votes, view.theme.loud());
    } else {
        pen.left(&label, LABEL_WIDTH.max(columns(&label)).min(width), label_style);
    }
}

/// Returns the vote to show in a server's row. It is shown until the server knows the term's leader and no candidate of
/// that term is left. The vote of a candidate or a leader is omitted, because it is always for itself.
pub(super) fn shown_vote(view: &View<'_>, node: NodeView<'_>) -> Option<NodeId> {
    if matches!(node.role(), Some(Role::Candidate | Role::Leader)) {
        return None;
    }
    let HardState { term, vote } = node.hard_state();
    let is_candidate = |other: NodeView<'_>| {
        other.role() == Some(Role::Candidate) && other.hard_state().term == term
    };
    let is_election_open =
        (node.is_up() && node.leader().is_none()) || view.seen_nodes().any(is_candidate);
    if is_election_open { vote } else { None }
}

pub(super) fn timer_column_heading(view: &View<'_>) -> &'static str {
    if shows_next_indexes(view) {
        "next"
    } else if shows_timers(view) {
        "timer"
    } else {
        ""
    }
}

pub(super) fn shows_next_indexes(view: &View<'_>) -> bool {
    view.seen_nodes().any(|node| shown_next_index(view, node).is_some())
}

fn shows_timers(view: &View<'_>) -> bool {
    view.has_timers() || !view.timers().is_empty()
}

/// Draws the timer column: the ticks until the election timer runs out, or during a repair the leader's nextIndex.
pub(super) fn draw_timer_or_next_index(view: &View<'_>, node: NodeView<'_>, pen: &mut Pen<'_>) {
    let theme = view.theme;
    if let Some(index) = shown_next_index(view, node) {
        if view.repair_checks().is_none_or(|checks| checks.tries(view, node.id(), index)) {
            pen.cut(&format!("{}#{index}", theme.signs.next), TIMER_WIDTH, theme.loud().bold());
        } else {
            pen.cut(&format!(" #{index}"), TIMER_WIDTH, theme.text());
        }
    } else if view.repair_checks().is_none()
        || !shows_next_indexes(view)
        || view.is_out_unawares(node)
    {
        draw_timer(view, node, pen);
    }
}

pub(super) fn draw_timer(view: &View<'_>, node: NodeView<'_>, pen: &mut Pen<'_>) {
    let theme = view.theme;
    if view.is_out_unawares(node) {
        pen.text(&format!("{} out", theme.signs.outside), theme.loud());
    } else if let Some(timer) = view.timers().timer(node.id()) {
        pen.number(timer.ticks_left, TIMER_WIDTH - 1, timer.number_style(theme));
    }
}

/// The leader's nextIndex for a follower whose log is being checked or repaired.
fn shown_next_index(view: &View<'_>, follower: NodeView<'_>) -> Option<Index> {
    let shows = view.shows();
    if !shows.repair_steps || (!shows.brief_details && shows_timers(view)) {
        return None;
    }
    if let Some(checks) = view.repair_checks() {
        // Beside another leader's message, these values would seem to be that leader's.
        let leader = view.shown_leader().filter(|leader| leader.id() == checks.leader)?;
        return checks.has_follower(follower.id()).then(|| leader.next_index(follower.id()));
    }
    let leader = view.shown_leader().filter(|leader| leader.id() != follower.id())?;
    let progress = leader.progress(follower.id())?;
    // Once the follower has caught up, the repair is over, even if its reply is still in flight.
    let is_over = !shows.has_own_pages && follower.log().last() == leader.log().last();
    (progress.is_probing() && !shows_timers(view) && !is_over).then_some(progress.next_index)
}

/// Formats a candidate's votes as a meter, `▮▮▯`, or as `2/7` if a majority would not fit in the meter.
fn votes_in_short(view: &View<'_>, node: NodeView<'_>) -> Option<String> {
    let votes = view.facts.votes(node)?;
    if votes.voters().len() > METER_VOTERS_MAX || votes.is_joint() {
        return view.shows().explanations.then(|| fractions(votes));
    }
    let length = if view.shows().majority { usize::MAX } else { votes.counted().len() };
    Some(meter(view.theme, votes).chars().take(length.min(VOTES_WIDTH.into())).collect())
}
