//! An election timer in Network: a ring that burns down around its server or, with less room, a line or a number.

use crate::raft::ids::NodeId;
use crate::sim::cluster::NodeView;
use crate::tui::context::View;
use crate::tui::context::timers::{Timer, TimerState};
use crate::tui::toolkit::pen::{Pen, cells, columns};
use crate::tui::toolkit::ring::Ring;
use crate::tui::toolkit::theme::Theme;
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Position, Rect};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum TimerShape {
    Ring,
    /// A line below the badge.
    Line,
    /// The ticks left, beside the badge.
    Number,
}

/// The columns of a number beside a badge.
const NUMBER_WIDTH: u16 = 2;
/// The longest line that can be mistaken for a dash, in half cells.
const DASH_HALVES_MAX: u16 = 4;

/// One cell of a ring or a line. It burns in two halves, so that a timer moves smoothly.
#[derive(Clone, Copy)]
struct Segment {
    burnt: char,
    /// Only the half that is nearer to the start of the timer.
    half: char,
    whole: char,
}

/// The segments of a ring, clockwise.
const TOP: Segment = Segment { burnt: '─', half: '╸', whole: '━' };
const TOP_RIGHT: Segment = Segment { burnt: '┐', half: '╸', whole: '┓' };
const RIGHT: Segment = Segment { burnt: '│', half: '╹', whole: '┃' };
const BOTTOM_RIGHT: Segment = Segment { burnt: '┘', half: '╹', whole: '┛' };
const BOTTOM: Segment = Segment { burnt: '─', half: '╺', whole: '━' };
const BOTTOM_LEFT: Segment = Segment { burnt: '└', half: '╺', whole: '┗' };
const LEFT: Segment = Segment { burnt: '│', half: '╻', whole: '┃' };
const TOP_LEFT: Segment = Segment { burnt: '┌', half: '╻', whole: '┏' };
const LINE: Segment = Segment { burnt: ' ', ..TOP };
const ASCII_LINE: Segment = Segment { burnt: ' ', half: '-', whole: '=' };

impl TimerShape {
    /// The cells that it needs around a badge: left, top, right and bottom.
    pub(super) fn margins(self) -> [u16; 4] {
        match self {
            Self::Ring => [1, 1, 1, 1],
            Self::Line => [0, 0, 0, 1],
            Self::Number => [0, 0, NUMBER_WIDTH, 0],
        }
    }

    /// Draws the ring or the line of a server's timer, if it has one.
    pub(super) fn draw(
        self,
        view: &View<'_>,
        node: NodeView<'_>,
        ring: &Ring,
        buffer: &mut Buffer,
    ) {
        let Some(timer) = view.timers().timer(node.id()) else { return };
        let badge = ring.badge(node.id());
        let segments = match self {
            Self::Ring => ring_segments(badge.outer(Margin::new(1, 1))),
            Self::Line => line_segments(ring.line_below(node.id()).unwrap_or_default(), view.theme),
            Self::Number => return,
        };
        let unburnt_style = match timer.state {
            TimerState::Running => view.theme.timer(node.hard_state().term),
            _ => timer.number_style(view.theme),
        };
        let halves = unburnt_halves(view, timer, cells(segments.len()));
        for (halves_before, (position, segment)) in (0..).step_by(2).zip(segments) {
            let (symbol, style) = match halves.saturating_sub(halves_before) {
                0 => (segment.burnt, view.theme.link()),
                1 => (segment.half, unburnt_style),
                _ => (segment.whole, unburnt_style),
            };
            if symbol != ' ' && ring.area.contains(position) {
                buffer[position].reset();
                buffer[position].set_char(symbol).set_style(style);
            }
        }
    }

    /// Draws the ticks left, on top of all else. A number that is covered in part, or that touches another, reads as a
    /// different one, so it is left out where it has no room of its own.
    pub(super) fn draw_numbers(self, view: &View<'_>, ring: &Ring, buffer: &mut Buffer) {
        let mut taken: Vec<Rect> = Vec::new();
        for &(server, _) in &ring.badges {
            let Some(timer) = view.timers().timer(server) else { continue };
            let has_number = self == Self::Number || timer.state == TimerState::First;
            if !has_number || !ring.is_legible(server) {
                continue;
            }
            let (text, places) = self.number(view, timer, server, ring);
            let is_free = |place: &Rect| {
                ring.is_free(*place) && !taken.iter().any(|other| other.intersects(*place))
            };
            let Some(place) = places.into_iter().find(is_free) else { continue };
            let style = timer.number_style(view.theme);
            Pen::on(buffer, place, 0, view.theme).clear_ahead(place.width).text(&text, style);
            taken.push(place.outer(Margin::new(1, 0)));
        }
    }

    /// A timer's number, and the cells where it may stand, best first.
    fn number(
        self,
        view: &View<'_>,
        timer: Timer,
        server: NodeId,
        ring: &Ring,
    ) -> (String, Vec<Rect>) {
        let badge = ring.badge(server);
        let text = match self {
            Self::Ring => format!("{:>2} ", timer.ticks_left),
            // Directly before a number, a short line would look like a minus sign.
            Self::Line if unburnt_halves(view, timer, badge.width) <= DASH_HALVES_MAX => {
                format!(" in {}", timer.ticks_left)
            }
            Self::Line => format!(" {}", timer.ticks_left),
            Self::Number => timer.ticks_left.to_string(),
        };
        let width = columns(&text);
        let at = |x, y| Rect::new(x, y, width, 1);
        let places = match self {
            Self::Ring => {
                // The top left of the ring is the first part to burn.
                let top = badge.y.saturating_sub(1);
                let right = badge.right().saturating_sub(width);
                vec![at(badge.x, top), at(right, top), at(badge.x, badge.bottom())]
            }
            Self::Line => {
                let line_end = badge.x + unburnt_halves(view, timer, badge.width).div_ceil(2);
                let x = line_end.min(ring.area.right().saturating_sub(width));
                ring.line_below(server).map(|line| at(x, line.y)).into_iter().collect()
            }
            Self::Number => {
                vec![at(badge.right(), badge.y), at(badge.x.saturating_sub(width), badge.y)]
            }
        };
        (text, places)
    }
}

/// How many half cells a timer still fills, on a ring or a line of this many cells.
fn unburnt_halves(view: &View<'_>, timer: Timer, length: u16) -> u16 {
    view.timers().filled_steps(timer, view.clock.elapsed.unwrap_or(0.0), 2 * length)
}

/// The cells of a line, from the left.
fn line_segments(line: Rect, theme: &Theme) -> Vec<(Position, Segment)> {
    let segment = if theme.is_ascii() { ASCII_LINE } else { LINE };
    line.positions().map(|position| (position, segment)).collect()
}

/// The cells on the edge of a rectangle, clockwise from the middle of its top, like the face of a clock.
fn ring_segments(ring: Rect) -> Vec<(Position, Segment)> {
    let (left, right) = (ring.left(), ring.right() - 1);
    let (top, bottom) = (ring.top(), ring.bottom() - 1);
    let middle = left + ring.width / 2;
    let mut cells = Vec::new();
    cells.extend((middle..right).map(|x| ((x, top), TOP)));
    cells.push(((right, top), TOP_RIGHT));
    cells.extend((top + 1..bottom).map(|y| ((right, y), RIGHT)));
    cells.push(((right, bottom), BOTTOM_RIGHT));
    cells.extend((left + 1..right).rev().map(|x| ((x, bottom), BOTTOM)));
    cells.push(((left, bottom), BOTTOM_LEFT));
    cells.extend((top + 1..bottom).rev().map(|y| ((left, y), LEFT)));
    cells.push(((left, top), TOP_LEFT));
    cells.extend((left + 1..middle).map(|x| ((x, top), TOP)));
    cells.into_iter().map(|(cell, segment)| (cell.into(), segment)).collect()
}
