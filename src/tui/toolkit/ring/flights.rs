//! Places the messages on a ring: clear of the servers and of each other, and on each link in their order of arrival.

use super::{CELL_HEIGHT, CELL_WIDTH, EPSILON, Ring};
use crate::raft::ids::{NodeId, Tick};
use crate::raft::transport::{InFlight, MessageKind};
use crate::tui::toolkit::dots::{Point, distance};
use crate::tui::toolkit::walls::Route;
use ratatui::layout::{Margin, Rect, Size};
use std::collections::{BTreeMap, BTreeSet};

/// How far along its link a lost message is drawn.
const PROGRESS_LOST: f64 = 0.35;
/// In a still frame, this part of the next tick counts as passed, so that a new message is clear of its sender.
const STILL_ELAPSED: f64 = 0.4;
/// The moves along its link that a symbol tries in turn if its cell is taken, as fractions of the link.
const DODGES: [f64; 11] = [0.0, -0.08, 0.08, -0.16, 0.16, -0.24, 0.24, -0.32, 0.32, -0.4, 0.4];
/// The distance between a link and the lane of one direction, in dots.
const LANE_OFFSET: f64 = 2.5;
/// The columns and rows by which a notable message may leave its link, in the order in which they are tried.
#[rustfmt::skip]
const SHIFTS: [(i8, i8); 13] =
    [(0, 0), (-1, 0), (1, 0), (0, -1), (0, 1), (-2, -1), (2, -1), (-2, 1), (2, 1), (-4, 0), (4, 0), (0, -2), (0, 2)];
/// If a link has more messages than this, they all stay on it.
const SHIFTED_MESSAGES_MAX: usize = 3;
/// How much nearer to the receiver a message is drawn than the next one on its link, in dots.
const LEAD_MIN: f64 = 2.5;

/// A placed message: the coloured part of its link, and the cells of its symbol.
pub(crate) struct Trail {
    /// The index of its path among those that were added.
    pub(crate) path: usize,
    pub(crate) route: Route,
    /// Narrower than its label if that has no room.
    pub(crate) symbol: Rect,
    /// The way from the symbol to the receiver, or to the bend that comes before it.
    pub(crate) direction: Point,
}

/// Which message gets its place first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rank {
    Selected,
    Notable,
    /// One of many refusals, which fits nearly anywhere.
    Arrow,
    Reply,
    Heartbeat,
}

impl Rank {
    fn of(kind: MessageKind) -> Self {
        match kind {
            MessageKind::Heartbeat => Self::Heartbeat,
            MessageKind::AppendReply => Self::Reply,
            _ => Self::Notable,
        }
    }
}

/// A message to be placed, in flight or lost.
pub(crate) struct FlightPath {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) rank: Rank,
    /// Progress along the link, from 0 to 1.
    pub(crate) progress: f64,
    pub(crate) symbol_width: u16,
}

impl FlightPath {
    /// `elapsed` is the part of the next tick that has passed, or `None` in a still frame.
    pub(crate) fn of(flight: &InFlight, now: Tick, elapsed: Option<f64>) -> Self {
        let ticks = |from: Tick, to: Tick| to.0.saturating_sub(from.0) as f64;
        let age = ticks(flight.sent, now);
        let travel_time = (age + ticks(now, flight.due)).max(1.0);
        let progress = (age + elapsed.unwrap_or(STILL_ELAPSED)) / travel_time;
        Self {
            from: flight.envelope.from,
            to: flight.envelope.to,
            rank: Rank::of(flight.envelope.message.kind()),
            progress: progress.min(1.0),
            symbol_width: 1,
        }
    }

    /// A message that never arrives.
    pub(crate) fn lost(from: NodeId, to: NodeId, kind: MessageKind) -> Self {
        Self { from, to, rank: Rank::of(kind), progress: PROGRESS_LOST, symbol_width: 1 }
    }
}

/// One direction of a link.
#[derive(Default)]
struct Lane {
    /// The indexes of its paths, in order of arrival.
    paths: Vec<usize>,
    /// The index of each placed path, and its distance from the receiver.
    placed: Vec<(usize, f64)>,
    has_oncoming: bool,
    /// A message has found no room. The rest are not tried, which bounds the work under load.
    is_full: bool,
}

impl Lane {
    /// Whether a message at this distance from the receiver is behind all earlier ones, and ahead of all later ones.
    fn is_in_order(&self, index: usize, remaining: f64) -> bool {
        self.placed.iter().all(|&(other, other_remaining)| {
            let lag = remaining - other_remaining;
            if other < index { lag >= LEAD_MIN } else { lag <= -LEAD_MIN }
        })
    }
}

impl Ring {
    /// Places the messages, most important first, so that the others give way. `paths` must be in order of arrival.
    pub(crate) fn add_messages(&mut self, mut paths: Vec<FlightPath>) {
        let notable = paths.iter().filter(|path| path.rank <= Rank::Arrow);
        let busy_links: BTreeSet<_> = notable.map(|path| (path.from, path.to)).collect();
        let mut lanes: BTreeMap<_, Lane> = BTreeMap::new();
        for (index, path) in paths.iter().enumerate() {
            lanes.entry((path.from, path.to)).or_default().paths.push(index);
        }
        for (&(from, to), lane) in &mut lanes {
            lane.has_oncoming = busy_links.contains(&(to, from));
            self.spread(&lane.paths, &mut paths);
        }
        let mut by_rank: Vec<_> = paths.iter().enumerate().collect();
        by_rank.sort_by_key(|(_, path)| path.rank);
        for (index, path) in by_rank {
            let Some(lane) = lanes.get_mut(&(path.from, path.to)).filter(|it| !it.is_full) else {
                continue;
            };
            let Some(trail) = self.place(index, path, lane) else {
                lane.is_full = true;
                continue;
            };
            lane.placed.push((index, self.distance_to(path.to, trail.symbol)));
            self.symbols.push(trail.symbol);
            self.trails.push(trail);
        }
    }

    /// Moves the messages of one lane apart, so that each leaves room behind it for those that arrive later.
    fn spread(&self, indexes: &[usize], paths: &mut [FlightPath]) {
        let width = indexes.iter().map(|index| paths[*index].symbol_width).max().unwrap_or(1);
        let Route { start, end, .. } = self.course(&paths[indexes[0]], width);
        let side_by_side =
            f64::from((width + 1) * CELL_WIDTH) / (end.0 - start.0).abs().max(EPSILON);
        // A blank row keeps two labels from looking like one.
        let stacked = f64::from(2 * CELL_HEIGHT) / (end.1 - start.1).abs().max(EPSILON);
        let spacing = side_by_side.min(stacked).min(1.0 / (indexes.len() - 1).max(1) as f64);
        let mut progress_max = 1.0;
        for (later_count, index) in (0..indexes.len()).rev().zip(indexes) {
            let progress = &mut paths[*index].progress;
            let room_behind = later_count as f64 * spacing;
            *progress = progress.max(room_behind + *progress / 2.0).min(progress_max);
            progress_max = *progress - spacing;
        }
    }

    /// Finds room for a message's label, or else for a letter and an arrow, or the arrow alone.
    /// Only an arrow may cover a timer, as a last resort.
    fn place(&self, index: usize, path: &FlightPath, lane: &Lane) -> Option<Trail> {
        let is_clear = |symbol: Rect| {
            let with_gaps = symbol.outer(Margin::new(1, 0));
            !self.slots.iter().any(|slot| slot.intersects(symbol))
                && !self
                    .labelled
                    .iter()
                    .filter_map(|node| self.line_below(node))
                    .any(|line| line.intersects(symbol))
                && !self.badges.iter().any(|(_, badge)| badge.intersects(with_gaps))
        };
        let trails = |width| self.possible_trails(index, path, width, lane);
        let mut widths = vec![path.symbol_width, path.symbol_width.min(2), 1];
        widths.dedup();
        let mut labels_then_arrows = widths.into_iter().flat_map(trails);
        labels_then_arrows.find(|trail| is_clear(trail.symbol)).or_else(|| trails(1).next())
    }

    /// The free places for a symbol of this width, nearest first. On a link with oncoming messages, it keeps to the right.
    fn possible_trails(
        &self,
        index: usize,
        path: &FlightPath,
        width: u16,
        lane: &Lane,
    ) -> impl Iterator<Item = Trail> {
        let Route { start: from, end: to, .. } = self.link(path.from, path.to);
        let course = self.course(path, width);
        let scale =
            if lane.has_oncoming { LANE_OFFSET / distance(from, to).max(EPSILON) } else { 0.0 };
        let in_lane = move |point @ (x, y): Point| {
            let shifted = (x + (from.1 - to.1) * scale, y + (to.0 - from.0) * scale);
            if self.walls.hit((point, shifted)).is_some() { point } else { shifted }
        };
        let may_shift = path.rank <= Rank::Arrow && lane.paths.len() <= SHIFTED_MESSAGES_MAX;
        let shifts = SHIFTS.into_iter().take(if may_shift { SHIFTS.len() } else { 1 });
        shifts.flat_map(|shift| DODGES.map(|dodge| (shift, dodge))).filter_map(
            move |((right, down), dodge)| {
                let Route { bend, end, .. } = course.up_to((path.progress + dodge).clamp(0.0, 1.0));
                let (x, y) = in_lane(end);
                let (right, down) = (f64::from(right), f64::from(down));
                let head = (x + right * f64::from(CELL_WIDTH), y + down * f64::from(CELL_HEIGHT));
                let symbol = self.symbol_around(head, width);
                if !lane.is_in_order(index, self.distance_to(path.to, symbol))
                    || !self.is_free(symbol)
                {
                    return None;
                }
                let route = Route { start: in_lane(from), bend: bend.map(in_lane), end: head };
                let centre = self.centre(symbol);
                // Rounding to dots could carry a trail that ends right at a wall across it.
                let clearance = (head, (head.0 + right, head.1 + down));
                if route
                    .legs()
                    .chain([(head, centre), clearance])
                    .any(|leg| self.walls.hit(leg).is_some())
                {
                    return None;
                }
                let bend_ahead = course.bend.filter(|_| bend.is_none());
                let target = bend_ahead.unwrap_or(self.centre(self.badge(path.to)));
                Some(Trail {
                    path: index,
                    route,
                    symbol,
                    direction: (target.0 - centre.0, target.1 - centre.1),
                })
            },
        )
    }

    /// The part of a link on which a symbol of this width is clear of both servers and their timers.
    fn course(&self, path: &FlightPath, width: u16) -> Route {
        self.route(path.from, path.to, |node| {
            Size::new(self.badge(node).width + 2 + width, self.slots[node.slot()].height + 1)
        })
    }

    fn distance_to(&self, node: NodeId, symbol: Rect) -> f64 {
        distance(self.centre(symbol), self.centre(self.badge(node)))
    }

    /// The cells of a symbol with this centre, moved inside the area if need be.
    fn symbol_around(&self, (x, y): Point, width: u16) -> Rect {
        let column = (x + 0.5) / f64::from(CELL_WIDTH) - f64::from(width) / 2.0;
        let row = (y + 0.5) / f64::from(CELL_HEIGHT) - 0.5;
        let (column, row) = (column.round().max(0.0) as u16, row.round().max(0.0) as u16);
        Rect::new(self.area.x + column, self.area.y + row, width, 1).clamp(self.area)
    }
}
