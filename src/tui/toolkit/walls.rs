//! The walls between the groups of a partition, and the routes that messages take within them.
//!
//! The servers of a group sit next to each other on the ring. All walls start at one point inside the ring, the hub, and
//! leave the ring between two groups. So each group has exactly one region, shaped like a slice of a cake. At most one slice
//! is wider than a half, and only in that one can a wall be in the way of a message, which then goes around the hub.

use super::dots::{Point, along, distance};
use std::cmp;

/// The positions that are tried for the hub, from the edge of the largest group (0) to the centre of the ring (1).
const HUB_POSITIONS: [f64; 6] = [0.0, 0.2, 0.4, 0.6, 0.8, 1.0];
/// The points that are tried for a wall to cross the ring, as fractions of the way between two servers.
const CROSSING_POSITIONS: [f64; 9] = [0.5, 0.44, 0.56, 0.38, 0.62, 0.32, 0.68, 0.26, 0.74];
/// The cost of each dot of a wall that lies on a badge. A dot on a timer costs 1.
pub(crate) const BADGE_COST: u32 = 100;
/// The distance that a message keeps from the hub, in dots.
const HUB_CLEARANCE: f64 = 6.0;
/// The length of a wall in dots, which is enough to reach the edge of any screen.
const WALL_LENGTH: u16 = 2000;

#[derive(Default)]
pub(crate) struct Walls {
    hub: Point,
    /// The point at which each wall crosses the ring, clockwise.
    pub(crate) crossings: Vec<Point>,
}

/// The path of a message: a straight line, with one bend if it has to go around the hub.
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
    /// Builds the straightest walls that avoid obstacles. `groups` has the positions of each group's servers, all in clockwise
    /// order. `cost` says how bad it is for a wall to pass through a point, and is `None` outside the pane.
    pub(crate) fn between(
        groups: &[Vec<Point>],
        centre: Point,
        cost: impl Fn(Point) -> Option<u32>,
    ) -> Self {
        let count = groups.len();
        if count < 2 {
            return Self::default();
        }
        let server_count: usize = groups.iter().map(Vec::len).sum();
        // Without a step outwards, a ring of two servers would have both crossings at the hub.
        let outwards = if server_count == 2 { HUB_CLEARANCE } else { 0.0 };
        let crossing_before = |group: usize, position: f64| {
            let previous = &groups[(group + count - 1) % count];
            let (from, to) = (previous[previous.len() - 1], groups[group][0]);
            let (x, y) = along(from, to, position);
            towards((x, y), (x + to.1 - from.1, y + from.0 - to.0), outwards)
        };
        let edge = match groups.iter().position(|group| 2 * group.len() >= server_count) {
            Some(largest) => along(
                crossing_before(largest, 0.5),
                crossing_before((largest + 1) % count, 0.5),
                0.5,
            ),
            None => centre,
        };
        let wall_before = |group: usize, hub: Point| {
            let mut best = (u32::MAX, hub);
            for position in CROSSING_POSITIONS {
                let crossing = crossing_before(group, position);
                let step = 1.0 / distance(hub, crossing).max(1.0);
                let dots = (0..WALL_LENGTH).map(|dot| along(hub, crossing, step * f64::from(dot)));
                let wall_cost: u32 = dots.map_while(&cost).sum();
                best = cmp::min_by_key(best, (wall_cost, crossing), |(cost, _)| *cost);
                // Only a badge is a reason to leave the middle.
                if wall_cost < BADGE_COST {
                    break;
                }
            }
            best
        };
        let candidates = HUB_POSITIONS.into_iter().map(|position| {
            let hub = along(edge, centre, position);
            let (costs, crossings): (Vec<_>, _) =
                (0..count).map(|group| wall_before(group, hub)).unzip();
            (costs.iter().sum::<u32>(), Self { hub, crossings })
        });
        candidates.min_by_key(|(cost, _)| *cost).map(|(_, walls)| walls).unwrap_or_default()
    }

    pub(crate) fn lines(&self) -> impl Iterator<Item = (Point, Point)> {
        self.crossings
            .iter()
            .map(|crossing| (self.hub, towards(self.hub, *crossing, WALL_LENGTH.into())))
    }

    /// The fraction of a straight line after which it meets a wall, if it does.
    pub(crate) fn hit(&self, line: (Point, Point)) -> Option<f64> {
        self.lines().filter_map(|wall| intersection(line, wall)).min_by(f64::total_cmp)
    }

    /// The point at which a line within one region must bend to avoid the hub. `None` if it can stay straight.
    pub(crate) fn detour(&self, line: (Point, Point)) -> Option<Point> {
        let hub = self.hub;
        let mut slices = self.crossings.iter().zip(self.crossings.iter().cycle().skip(1));
        // The tolerance keeps a straight wall from counting as a corner.
        let (first, second) =
            slices.find(|(first, second)| side((hub, **first), **second) < -1.0)?;
        let between_walls = along(towards(hub, *first, 1.0), towards(hub, *second, 1.0), 0.5);
        let bend = towards(hub, between_walls, -HUB_CLEARANCE);
        self.hit(line).or_else(|| intersection(line, (hub, bend))).map(|_| bend)
    }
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
    let crosses = before * after < 0.0 && side(line, other.0) * side(line, other.1) <= 0.0;
    crosses.then(|| before / (before - after))
}
