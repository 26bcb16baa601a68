//! Places each server's name, role, term and timer, and the headings above them.

use super::Context;
use super::measures::{title, width};
use super::seating::{Seat, Seating};
use crate::raft::node::Role;
use crate::tui::toolkit::pen::{cells, columns};
use crate::tui::toolkit::picture::placed::{Ink, Part, Placed};
use crate::tui::toolkit::picture::{Condition, Row, Source, Timer, TimerState};
use ratatui::layout::{Position, Rect};

/// The timer that runs out first stands out for this many ticks.
const FIRST_TIMER_TICKS: u64 = 9;
/// The least columns of a timer's number, so that its line keeps its length.
const TIMER_DIGITS_MIN: u16 = 2;

pub(super) fn place(context: &Context<'_>, placed: &mut Placed) {
    place_headings(context, placed);
    for seat in &context.seating.seats {
        place_plate(context, seat, placed);
        if context.picture.is_trace() {
            place_vote_and_applied(context, seat, placed);
        } else {
            place_timer_or_word(context, seat, placed);
        }
    }
    let Seating { seats, has_more, .. } = &context.seating;
    let ends = [seats.first(), seats.last()].into_iter().zip(context.drawing.theme.signs.beyond);
    for ((seat, sign), has_more) in ends.zip(has_more) {
        let position = seat.map(|seat| (context.measures.trunk, seat.y));
        if let Some(position) = position.filter(|it| *has_more && placed.is_free(*it, 1)) {
            placed.put(position, sign, Ink::Strong, Part::Trunk);
        }
    }
    let selected = context.picture.selection.and_then(|it| context.seating.seat(it.server));
    let marker = selected.map(|seat| Position::new(context.measures.plate.start, seat.y));
    placed.marker = marker.filter(|it| placed.area.contains(*it));
}

fn place_headings(context: &Context<'_>, placed: &mut Placed) {
    let Context { picture, measures, .. } = context;
    let has_timers = picture.rows.iter().any(|row| row.timer.or(row.lease).is_some());
    let timer = match picture.source {
        Source::Trace { .. } => "vote",
        _ if has_timers => " timer",
        _ => "",
    };
    let headings = [
        (measures.branch.clone(), "messages"),
        (measures.role.clone(), "role"),
        (measures.term.end - columns("term")..measures.term.end, "term"),
        (measures.timer.clone(), timer),
        (measures.applied.clone(), "applied"),
    ];
    for (range, text) in headings {
        if columns(text) <= width(&range) {
            placed.put((range.start, placed.area.y), text, Ink::Label, Part::Heading);
        }
    }
}

/// A server's role in the paper's words, and the ink of its badge if it has one.
pub(super) fn role_and_badge(row: &Row<'_>) -> (&'static str, Option<Ink>) {
    let term = row.term.unwrap_or_default();
    let is_doubted = row.status.cut_off.is_some() || row.status.condition == Some(Condition::Stale);
    match row.status.role {
        _ if row.is_down() => ("down", None),
        Some(Role::Leader) if is_doubted => ("LEADER", Some(Ink::Grey)),
        Some(Role::Leader) => ("LEADER", Some(Ink::Solid(term))),
        Some(Role::Candidate) => ("CANDIDATE", Some(Ink::Tint(term))),
        Some(Role::Follower | Role::PreCandidate | Role::Learner) => ("follower", None),
        None => ("unknown", None),
    }
}

/// The inks of a server's name, role and term.
pub(super) fn inks(row: &Row<'_>) -> [Ink; 3] {
    let term = Ink::Term(row.term.unwrap_or_default());
    match role_and_badge(row) {
        (_, Some(badge)) => [badge; 3],
        _ if row.is_down() => [Ink::Label, Ink::Alert, Ink::Label],
        _ => [Ink::Name, Ink::Label, term],
    }
}

fn place_plate(context: &Context<'_>, &Seat { row, y, .. }: &Seat<'_>, placed: &mut Placed) {
    let measures = &context.measures;
    let (role, badge) = role_and_badge(row);
    let [name_ink, role_ink, term_ink] = inks(row);
    if let Some(ink) = badge {
        placed.add_badge((measures.plate.start, y), width(&measures.plate), ink);
    }
    let name = Part::Name(row.server);
    placed.put_within((measures.name.start, y), width(&measures.name), title(row), name_ink, name);
    if let Some(label) = placed.labels.last_mut().filter(|label| label.part == name) {
        label.is_pointed_at = row.is_pointed_at;
    }
    placed.put((measures.role.start, y), role, role_ink, Part::Role(row.server));
    if let Some(term) = row.term.map(|term| term.to_string()) {
        placed.put((measures.term.end - columns(&term), y), term, term_ink, Part::Term(row.server));
    }
}

/// What a server's role does not say about it. It takes the timer's place.
pub(super) fn condition_word(row: &Row<'_>) -> Option<(&'static str, Ink)> {
    Some(match row.status.condition {
        Some(Condition::Stale) => ("stale", Ink::Warning),
        Some(Condition::Paused) => ("paused", Ink::Warning),
        Some(Condition::Silent) => ("silent", Ink::Warning),
        Some(Condition::Damaged) => ("damaged", Ink::Alert),
        Some(Condition::Wiped) => ("wiped", Ink::Warning),
        Some(Condition::New) => ("new", Ink::Label),
        Some(Condition::Removed | Condition::NotAdded) => ("out", Ink::Label),
        _ if row.is_out_unawares => ("out", Ink::Warning),
        _ if row.status.cut_off.is_some() => ("cut off", Ink::Warning),
        _ if row.status.role == Some(Role::Learner) => ("learner", Ink::Label),
        _ => return None,
    })
}

fn place_timer_or_word(context: &Context<'_>, seat: &Seat<'_>, placed: &mut Placed) {
    let row = seat.row;
    let lease = row.lease.filter(|lease| lease.ticks_left > 0);
    // A lease matters most once its leader is cut off. The badge and the remark still show that it is cut off.
    let has_running_lease = lease.is_some_and(|it| it.state == TimerState::Running);
    if let Some((word, ink)) = condition_word(row).filter(|_| !has_running_lease) {
        placed.put((context.measures.timer.start, seat.y), word, ink, Part::Timer(row.server));
    } else if let Some(timer) = lease.or(row.timer) {
        place_timer(context, seat, timer, placed);
    }
}

fn place_timer(context: &Context<'_>, seat: &Seat<'_>, timer: Timer, placed: &mut Placed) {
    let cells_of_timer = &context.measures.timer;
    let part = Part::Timer(seat.row.server);
    let (line_ink, number_ink) = match timer.state {
        TimerState::First if timer.ticks_left <= FIRST_TIMER_TICKS => (Ink::Strong, Ink::Strong),
        TimerState::Stopped => (Ink::Faint, Ink::Faint),
        _ => (Ink::Wire(seat.row.term.unwrap_or_default()), Ink::Label),
    };
    let number = timer.ticks_left.to_string();
    let number_width = columns(&number).min(width(cells_of_timer));
    let number_x = cells_of_timer.end - number_width;
    placed.put_within((number_x, seat.y), number_width, number, number_ink, part);

    let length = width(cells_of_timer).saturating_sub(number_width.max(TIMER_DIGITS_MIN) + 1);
    let halves =
        timer.ticks_left.saturating_mul(u64::from(2 * length)).div_ceil(timer.scale.max(1));
    let halves = cells(halves).min(2 * length);
    let [full, half, empty] = context.drawing.theme.signs.timer;
    let stretches = [
        (full, halves / 2, line_ink),
        (half, halves % 2, line_ink),
        (empty, length - halves.div_ceil(2), Ink::Rule),
    ];
    let mut x = cells_of_timer.start;
    for (symbol, width, ink) in stretches {
        placed.add_line(Rect { x, y: seat.y, width, height: 1 }, symbol, ink, part);
        x += width;
    }
}

fn place_vote_and_applied(
    context: &Context<'_>,
    &Seat { row, y, .. }: &Seat<'_>,
    placed: &mut Placed,
) {
    let Context { picture, measures, .. } = context;
    let vote = row.voted_for.and_then(|candidate| picture.row(candidate)).map(title);
    let applied = row.applied.map(|index| format!("#{index}"));
    for (range, text) in [(&measures.timer, vote), (&measures.applied, applied)] {
        let text = text.unwrap_or_default();
        placed.put_within((range.start, y), width(range), text, Ink::Text, Part::Timer(row.server));
    }
}
