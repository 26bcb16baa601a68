//! Places message labels on the Network pane's ring of server cards. A label must not overlap a card or another label,
//! and should have an arrow that points at the receiver.
//!
//! Each label goes to the position with the lowest cost. Moving it one dot sideways costs 1.

use super::arrows::Arrow;
use super::costs::{CellCosts, WALL};
use super::line::CardLine;
use super::{CELL_HEIGHT, CELL_WIDTH, Ring};
use crate::raft::ids::{NodeId, Tick};
use crate::raft::transport::InFlight;
use crate::tui::toolkit::dots::{Bounds, Point, distance};
use crate::tui::toolkit::picture::{PROGRESS_LOST, Transit};
use crate::tui::toolkit::walls::Route;
use ratatui::layout::{Rect, Size};
use std::collections::BTreeSet;

/// The distance between a link and the lane of one direction, in dots.
const LANE_OFFSET: f64 = 2.5;
/// The cosine of the largest angle allowed between an arrow and the direction to the centre of the receiver's card.
const ALIGNMENT_MIN: f64 = 0.75;

/// The cost per dot of moving a label from its ideal position, along its link and across it.
const ALONG_COST: f64 = 0.5;
const ACROSS_COST: f64 = 1.0;
/// The cost of each step to a shorter form of the label.
const SHORTENING_COST: f64 = 24.0;
/// The cost of a word without an arrow.
const MISSING_ARROW_COST: f64 = 16.0;
/// The cost of a trail that passes behind a card, whose server would then seem to be the sender.
const HIDDEN_TRAIL_COST: f64 = 30.0;
/// How many columns and rows a label may move from its ideal position. In a large pane, it may move by a third of the
/// pane's size.
const REACH_MIN: (u16, u16) = (12, 5);

/// A placed message: its label, and the line from the sender's card to the label.
pub(crate) struct Trail {
    /// The index of the message's [`FlightPath`] in the list given to [`place`].
    pub(crate) path: usize,
    pub(crate) route: Route,
    /// The label's area. If the label has an arrow, its width is one of [`FlightPath::widths`].
    pub(crate) label: Rect,
    pub(crate) arrow: Option<Arrow>,
}

/// A message's priority for placement, highest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rank {
    /// The message that the frame is about, or its reply.
    Subject,
    Notable,
    /// A lost message, or one of many refusals.
    Minor,
    Routine,
}

/// A message to be placed, in flight or lost.
pub(crate) struct FlightPath {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) rank: Rank,
    /// Progress along the link, from 0 to 1.
    pub(crate) progress: f64,
    /// The widths of its label with an arrow, best first. Empty if it needs only one cell, and no arrow.
    pub(crate) widths: Vec<u16>,
}

impl FlightPath {
    pub(crate) fn new(from: NodeId, to: NodeId, progress: f64) -> Self {
        Self { from, to, rank: Rank::Notable, progress, widths: Vec::new() }
    }

    /// `elapsed` is the part of the next tick that has passed, or `None` in a still frame.
    pub(crate) fn of(flight: &InFlight, now: Tick, elapsed: Option<f64>) -> Self {
        let progress =
            Transit::Moving { sent: flight.sent, due: flight.due }.progress(now, elapsed);
        Self::new(flight.envelope.from, flight.envelope.to, progress)
    }

    /// A message that never arrives.
    pub(crate) fn lost(from: NodeId, to: NodeId) -> Self {
        Self { rank: Rank::Minor, ..Self::new(from, to, PROGRESS_LOST) }
    }

    fn full_width(&self) -> u16 {
        self.widths.first().copied().unwrap_or(1)
    }
}

/// One direction of a link.
struct Lane {
    from: NodeId,
    to: NodeId,
    /// The route from inside the sender's card to inside the receiver's.
    route: Route,
    /// The part of the route on which a label keeps its distance from the cards.
    label_route: Route,
}

impl Lane {
    /// Creates a lane for labels of this width. If messages also travel the other way, the lane is shifted to its
    /// right.
    fn new(ring: &Ring, (from, to): (NodeId, NodeId), width: u16, has_oncoming: bool) -> Self {
        let mut route = ring.route(from, to);
        if has_oncoming && route.bend.is_none() {
            let Route { start, end, .. } = route;
            let scale = LANE_OFFSET / distance(start, end).max(1.0);
            let shifted =
                |(x, y): Point| (x + (start.1 - end.1) * scale, y + (end.0 - start.0) * scale);
            if ring.walls.hit((shifted(start), shifted(end))).is_none() {
                (route.start, route.end) = (shifted(start), shifted(end));
            }
        }
        let margin = (f64::from(width + 2) * CELL_WIDTH / 2.0, 1.5 * CELL_HEIGHT);
        let label_route = ring.trim_to_cards(route, from, to, margin);
        Self { from, to, route, label_route }
    }

    /// The vector of length 1 from the sender towards the receiver.
    fn direction(&self) -> Point {
        let Route { start, end, .. } = self.route;
        let length = distance(start, end).max(f64::EPSILON);
        ((end.0 - start.0) / length, (end.1 - start.1) / length)
    }
}

/// Places the messages around `line`, most important first, so that the others give way.
pub(crate) fn place(
    ring: &Ring,
    paths: &[FlightPath],
    line: Option<&CardLine>,
    arrows: &[Arrow],
) -> Vec<Trail> {
    if paths.is_empty() {
        return Vec::new();
    }
    let cards = ring.cards.iter().map(|card| ring.bounds(*card)).collect();
    let mut grid = CostGrid { ring, arrows, cards, costs: CellCosts::new(ring) };
    if let Some(line) = line {
        let cells = line.cells.iter().map(|cell| Rect::from((*cell, Size::new(1, 1))));
        cells.chain([line.label]).for_each(|cells| grid.costs.reserve_label(cells));
    }
    let with_trails = paths.iter().filter(|path| path.rank < Rank::Routine);
    let busy_links: BTreeSet<_> = with_trails.map(|path| (path.from, path.to)).collect();
    let mut by_rank: Vec<_> = paths.iter().enumerate().collect();
    by_rank.sort_by_key(|(_, path)| path.rank);
    let mut trails = Vec::new();
    for (index, path) in by_rank {
        let has_oncoming = busy_links.contains(&(path.to, path.from));
        let lane = Lane::new(ring, (path.from, path.to), path.full_width(), has_oncoming);
        if let Some(trail) = grid.cheapest_trail(index, path, &lane) {
            grid.costs.reserve_label(trail.label);
            trails.push(trail);
        }
    }
    trails
}

/// The ring's area, with what it costs to put a label on each cell.
struct CostGrid<'a> {
    ring: &'a Ring,
    arrows: &'a [Arrow],
    cards: Vec<Bounds>,
    costs: CellCosts,
}

impl CostGrid<'_> {
    /// Finds the cheapest position for a message's label. If no label with an arrow fits, tries a single cell.
    fn cheapest_trail(&self, index: usize, path: &FlightPath, lane: &Lane) -> Option<Trail> {
        let travelled = lane.label_route.up_to(path.progress.clamp(0.0, 1.0));
        let mut search =
            PlacementSearch { index, lane, travelled, cost: f64::INFINITY, best: None };
        for (step, width) in (0..).zip(&path.widths) {
            self.search(&mut search, *width, true, f64::from(step) * SHORTENING_COST);
        }
        // The subject's line shows where its reply goes, so the reply needs its word more than its arrow.
        if path.rank == Rank::Subject && path.full_width() > 1 {
            self.search(&mut search, path.full_width() - 1, false, MISSING_ARROW_COST);
        }
        if search.best.is_none() {
            self.search(&mut search, 1, false, 0.0);
        }
        search.best
    }

    /// Tries the places for a label of one width. The nearest come first, so that most others are ruled out by their distance.
    fn search(
        &self,
        search: &mut PlacementSearch<'_>,
        width: u16,
        needs_arrow: bool,
        base_cost: f64,
    ) {
        let area = self.ring.area;
        let Some(x_max) = area.right().checked_sub(width).filter(|x| *x >= area.x) else { return };
        let ideal = search.travelled.end;
        let middle = self.ring.cell((ideal.0 - f64::from(width - 1) * CELL_WIDTH / 2.0, ideal.1));
        let direction = search.lane.direction();
        let columns = outwards_from(middle.x, REACH_MIN.0.max(area.width / 3), area.x, x_max);
        for y in
            outwards_from(middle.y, REACH_MIN.1.max(area.height / 3), area.y, area.bottom() - 1)
        {
            let rows_away = f64::from(y.abs_diff(middle.y).saturating_sub(1));
            if base_cost + rows_away * CELL_HEIGHT * ALONG_COST >= search.cost {
                return;
            }
            for x in columns.clone() {
                let label = Rect { x, y, width, height: 1 };
                let centre = self.ring.bounds(label).centre();
                let (dx, dy) = (centre.0 - ideal.0, centre.1 - ideal.1);
                let along = (dx * direction.0 + dy * direction.1).abs();
                let across = (dx * direction.1 - dy * direction.0).abs();
                let cost = base_cost + along * ALONG_COST + across * ACROSS_COST;
                if cost < search.cost {
                    self.try_place(search, label, needs_arrow, cost);
                }
            }
        }
    }

    /// Adds the remaining costs to `cost`, and records `label` as the best position if it is allowed and still the
    /// cheapest.
    fn try_place(
        &self,
        search: &mut PlacementSearch<'_>,
        label: Rect,
        needs_arrow: bool,
        cost: f64,
    ) {
        let lane = search.lane;
        let cell_cost = self.costs.of(label);
        let mut cost = cost + f64::from(cell_cost);
        if cell_cost >= WALL || cost >= search.cost {
            return;
        }
        let arrow = if needs_arrow { self.best_arrow(label, lane.to) } else { None };
        if needs_arrow && arrow.is_none() {
            return;
        }
        let end = self.ring.bounds(label).centre();
        let route = Route { start: lane.route.start, bend: search.travelled.bend, end };
        if route.legs().any(|leg| self.ring.is_behind_card(leg, lane.from, lane.from)) {
            cost += HIDDEN_TRAIL_COST;
        }
        if cost < search.cost && route.legs().all(|leg| self.ring.walls.hit(leg).is_none()) {
            search.cost = cost;
            search.best = Some(Trail { path: search.index, route, label, arrow });
        }
    }

    /// Returns the arrow that points best at `receiver` when drawn in the label's first or last cell, if any does.
    fn best_arrow(&self, label: Rect, receiver: NodeId) -> Option<Arrow> {
        let target = self.cards.get(receiver.slot())?.centre();
        let [first, last] = [label.x, label.right() - 1]
            .map(|x| self.ring.bounds(Rect { x, width: 1, ..label }).centre());
        let mut best = None;
        let mut alignment_min = ALIGNMENT_MIN;
        for arrow in self.arrows {
            let cell = if arrow.is_leading { first } else { last };
            let alignment = arrow.alignment(cell, target);
            if alignment > alignment_min && arrow.points_at(cell, receiver.slot(), &self.cards) {
                best = Some(*arrow);
                alignment_min = alignment;
            }
        }
        best
    }
}

/// The search for the place of one message.
struct PlacementSearch<'a> {
    index: usize,
    lane: &'a Lane,
    /// The part of the lane's `label_route` that ends at the label's ideal place.
    travelled: Route,
    /// The cheapest place so far, and its cost.
    best: Option<Trail>,
    cost: f64,
}

/// The numbers from `min` to `max` that are within `reach` of `middle`, nearest first.
fn outwards_from(middle: u16, reach: u16, min: u16, max: u16) -> impl Iterator<Item = u16> + Clone {
    let at_distance = move |step: u16| [middle.checked_add(step), middle.checked_sub(step + 1)];
    (0..=reach).flat_map(at_distance).flatten().filter(move |number| (min..=max).contains(number))
}
