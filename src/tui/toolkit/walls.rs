//! The walls between the groups of a partition, and the routes that messages take within them.
//!
//! The servers of a group sit next to each other on the ring. All walls start at one point inside the ring, the hub, and
//! leave the ring through the gap between two groups. So each group has exactly one region, shaped like a slice of a cake.

use super::dots::{Bounds, Point, along, distance};

/// The positions that are tried for the hub, from the edge of the largest group (0) to the centre of the ring (1).
const HUB_POSITIONS: [f64; 6] = [0.0, 0.2, 0.4, 0.6, 0.8, 1.0];
/// The minimum distance from a wall to a card, in dots. A closer wall would share the card's cells, and be hidden.
const CLEARANCE: f64 = 0.6;
/// The penalty for bending a wall. A wall's other cost is the length, in dots, over which it overlaps cards.
const BEND_COST: f64 = 0.5;
/// The length of a wall in dots, which is enough to reach the edge of any screen.
const WALL_LENGTH: f64 = 2000.0;

/// Each wall runs from the hub through its bend, which is the point at which it crosses the ring.
#[derive(Default)]
pub(crate) struct Walls(Vec<Route>);

/// The path of a message: a straight line, with one bend if a wall or a card is in the way.
#[derive(Clone, Copy)]
pub(crate) struct Route {
    pub(crate) start: Point,
    pub(crate) bend: Option<Point>,
    pub(crate) end: Point,
}

impl Route {
    pub(crate) fn legs(self) -> impl Iterator<Item = (Point, Point)> {
        let first = (self.start, self.bend.unwrap_or(self.end));
        std::iter::once(first).chain(self.bend.map(|bend| (bend, self.end)))
    }

    /// The first part of the route, up to this fraction of its length.
    pub(crate) fn up_to(self, fraction: f64) -> Self {
        let Some(bend) = self.bend else {
            return Self { end: along(self.start, self.end, fraction), ..self };
        };
        let first_leg = distance(self.start, bend);
        let travelled = fraction * (first_leg + distance(bend, self.end));
        if travelled <= first_leg {
            Self { bend: None, end: towards(self.start, bend, travelled), ..self }
        } else {
            Self { end: towards(bend, self.end, travelled - first_leg), ..self }
        }
    }
}

impl Walls {
    /// Builds the straightest walls that avoid the cards. `groups` has the cards of each group, all in clockwise order.
    pub(crate) fn between(groups: &[Vec<Bounds>], centre: Point) -> Self {
        let count = groups.len();
        if count < 2 {
            return Self::default();
        }
        let cards = groups.concat();
        let gap_before = |group: usize| {
            let previous = &groups[(group + count - 1) % count];
            (previous[previous.len() - 1], groups[group % count][0])
        };
        let group_edge = match groups.iter().position(|group| 2 * group.len() >= cards.len()) {
            Some(largest) => {
                let [before, after] =
                    [largest, largest + 1].map(|it| crossings(gap_before(it), centre));
                along(before[0], after[0], 0.5)
            }
            None => centre,
        };
        let walls_from = |hub: Point| -> (f64, Vec<Route>) {
            let walls = (0..count).map(|group| best_wall(hub, gap_before(group), centre, &cards));
            let (costs, walls): (Vec<_>, _) = walls.unzip();
            (costs.iter().sum(), walls)
        };
        let candidates =
            HUB_POSITIONS.map(|position| walls_from(along(group_edge, centre, position)));
        Self(cheapest(candidates).1)
    }

    pub(crate) fn crossings(&self) -> impl Iterator<Item = Point> {
        self.0.iter().filter_map(|wall| wall.bend)
    }

    pub(crate) fn lines(&self) -> impl Iterator<Item = (Point, Point)> {
        self.0.iter().flat_map(|wall| wall.legs())
    }

    /// Returns where a line segment first meets a wall, as a fraction of its length.
    pub(crate) fn hit(&self, line: (Point, Point)) -> Option<f64> {
        self.lines().filter_map(|wall| intersection(line, wall)).min_by(f64::total_cmp)
    }
}

/// Returns the cheapest wall from the hub through the gap between two neighbouring cards, and its cost. Between wide
/// cards, the wall bends to run along the gap.
fn best_wall(hub: Point, gap: (Bounds, Bounds), centre: Point, cards: &[Bounds]) -> (f64, Route) {
    let [middle, inner_end] = crossings(gap, centre);
    let wall = |crossing: Point, (x, y): Point, bend_cost: f64| {
        let end = towards(crossing, (crossing.0 + x, crossing.1 + y), WALL_LENGTH);
        let route = Route { start: hub, bend: Some(crossing), end };
        let covered_length = |leg: (Point, Point)| -> f64 {
            let parts =
                cards.iter().filter_map(|card| card.grown((CLEARANCE, CLEARANCE)).clip(leg));
            parts.map(|(entry, exit)| (exit - entry) * distance(leg.0, leg.1)).sum()
        };
        (route.legs().map(covered_length).sum::<f64>() + bend_cost, route)
    };
    let (outwards_x, outwards_y) = outwards(gap);
    let mut candidates = Vec::new();
    for crossing in [middle, inner_end] {
        candidates.push(wall(crossing, (crossing.0 - hub.0, crossing.1 - hub.1), 0.0));
        for direction in [(outwards_x, 0.0), (0.0, outwards_y)] {
            if direction != (0.0, 0.0) {
                candidates.push(wall(crossing, direction, BEND_COST));
            }
        }
    }
    cheapest(candidates)
}

/// The two points at which a wall may cross the ring between two cards: the middle of their gap, and its inner end.
fn crossings((one, other): (Bounds, Bounds), centre: Point) -> [Point; 2] {
    let on_axis = |start: f64, end: f64, centre: f64| {
        let middle = f64::midpoint(start, end);
        let overlaps = start < end;
        [middle, if overlaps { centre.clamp(start, end) } else { middle }]
    };
    let xs = on_axis(one.min.0.max(other.min.0), one.max.0.min(other.max.0), centre.0);
    let ys = on_axis(one.min.1.max(other.min.1), one.max.1.min(other.max.1), centre.1);
    // Without a step outwards, both crossings of a ring of two servers would be at the hub.
    let (x, y) = outwards((one, other));
    let middle = (xs[0], ys[0]);
    let step = if distance(middle, centre) < 1.0 { (one.max.0 - one.min.0) / 2.0 } else { 0.0 };
    [middle, (xs[1], ys[1])].map(|point| towards(point, (point.0 + x, point.1 + y), step))
}

/// The direction that leads out of the ring between a card and its clockwise neighbour.
fn outwards((one, next): (Bounds, Bounds)) -> Point {
    let (from, to) = (one.centre(), next.centre());
    (to.1 - from.1, from.0 - to.0)
}

/// The first of the candidates with the lowest cost.
fn cheapest<T>(candidates: impl IntoIterator<Item = (f64, T)>) -> (f64, T) {
    let cheapest = candidates.into_iter().min_by(|one, other| one.0.total_cmp(&other.0));
    cheapest.expect("there is at least one candidate")
}

/// The point at this distance from `from`, in the direction of `to`.
fn towards(from: Point, to: Point, length: f64) -> Point {
    along(from, to, length / distance(from, to).max(f64::EPSILON))
}

/// The cross product, which is positive if a point is to the right of a line, and negative if it is to its left.
fn side((from, to): (Point, Point), point: Point) -> f64 {
    (to.0 - from.0) * (point.1 - from.1) - (to.1 - from.1) * (point.0 - from.0)
}

/// The fraction of `line` after which it crosses `other`, if it does.
fn intersection(line: (Point, Point), other: (Point, Point)) -> Option<f64> {
    let (before, after) = (side(other, line.0), side(other, line.1));
    // Touching counts as crossing. Otherwise a route whose bend lies exactly on a wall could pass through it.
    let reaches = before * after <= 0.0 && (before - after).abs() > f64::EPSILON;
    let crosses = reaches && side(line, other.0) * side(line, other.1) <= 0.0;
    crosses.then(|| before / (before - after))
}
