//! A server's role as a symbol and a label, and the columns of the Servers pane that show its role, votes and election
//! timer.

use crate::raft::ids::Index;
use crate::raft::node::Role;
use crate::sim::cluster::NodeView;
use crate::tui::toolkit::pen::{Pen, columns};
use crate::tui::toolkit::picture::{Condition, CutOff, Direction, Status, TimerState};
use crate::tui::toolkit::theme::Theme;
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
    of_status(view.status(node), view.theme)
}

/// The symbol and the label for a status.
pub(super) fn of_status(status: Status, theme: &Theme) -> (char, String) {
    let signs = theme.signs;
    if let Some(cut_off) = status.cut_off.filter(|_| status.condition != Some(Condition::Stale)) {
        return (signs.stale, label_without_majority(cut_off));
    }
    let (symbol, label) = match (status.condition, status.role) {
        (Some(Condition::Transferring(to)), _) => return (signs.leader, format!("LEADER to {to}")),
        (Some(Condition::Stale), _) => (signs.stale, "stale leader"),
        (Some(Condition::Removed), _) => (signs.outside, "removed"),
        (Some(Condition::Wiped), _) => (signs.outside, "wiped"),
        (Some(Condition::NotAdded), _) => (signs.outside, "not added"),
        (Some(Condition::New), _) => (signs.outside, "new"),
        (Some(Condition::Paused), _) => (signs.held, "paused"),
        (Some(Condition::Silent), _) => (signs.held, "silent"),
        (Some(Condition::Damaged), _) => (signs.down, "DISK DAMAGED"),
        (Some(Condition::Down), _) | (None, None) => (signs.down, "DOWN"),
        (None, Some(Role::Leader)) => (signs.leader, "LEADER"),
        (None, Some(Role::Candidate)) => (signs.candidate, "CANDIDATE"),
        (None, Some(Role::PreCandidate)) => (signs.timeout, "PRECANDIDATE"),
        (None, Some(Role::Follower)) => (signs.follower, "follower"),
        (None, Some(Role::Learner)) => (signs.outside, "learner"),
    };
    (symbol, label.to_owned())
}

/// The label of a leader that reaches no majority in both directions. A server that gets its messages follows it even
/// if the replies are lost, so `minority` is true only of the outgoing direction.
pub(super) fn label_without_majority(CutOff { reached, direction }: CutOff) -> String {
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
        view.open_vote(node).map(|vote| format!("{}{vote}", view.theme.signs.next))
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
        let style = match timer.state {
            TimerState::Running => theme.label(),
            TimerState::First => theme.loud().bold(),
            TimerState::Stopped => theme.faint(),
        };
        pen.number(timer.ticks_left, TIMER_WIDTH - 1, style);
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
