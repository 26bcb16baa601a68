//! Ring geometry of the network pane: the servers' cards, a partition's walls, and the links between the cards.
//! [`seats`] places the cards, [`flights`] places the messages, and [`arrows`] chooses their arrows. [`mod@line`]
//! routes the one message that is drawn from card to card.
//!
//! It works in dots and cells, without colours. [`crate::tui::cluster_panes::network`] uses it for drawing and for clicks.

// A screen is a few thousand dots across at most, so no cast here can overflow.
#![allow(clippy::cast_precision_loss, clippy::cast_possible_truncation, clippy::cast_sign_loss)]

pub(crate) mod arrows;
mod costs;
pub(crate) mod flights;
pub(crate) mod line;
pub(crate) mod seats;

use super::dots::{Bounds, Point, ROUNDING, along};
use super::walls::{Route, Walls};
use crate::raft::ids::{NodeId, NodeSet};
use ratatui::layout::{Margin, Position, Rect, Size};
use seats::{are_apart, group_of, seating_order};

/// The size of a cell, in dots.
const CELL_WIDTH: f64 = 2.0;
const CELL_HEIGHT: f64 = 4.0;
/// A link that is blocked by a wall ends after this fraction of the way to it.
const SHORT_OF_WALL: f64 = 0.9;
/// Candidate positions for the bend of a detour, from the link's midpoint (0) to the centre of its servers' group (1)
/// and beyond.
const BEND_POSITIONS: [f64; 6] = [0.0, 0.25, 0.5, 0.75, 1.0, 1.5];

/// The positions of the servers.
pub(crate) struct Ring {
    pub(crate) area: Rect,
    /// In server order.
    pub(crate) cards: Vec<Rect>,
    /// The groups that the walls separate.
    groups: Vec<NodeSet>,
    pub(crate) walls: Walls,
}

impl Ring {
    /// Places the servers on a ring in order, with s1 at the top.
    pub(crate) fn new(node_count: usize, card: Size, area: Rect) -> Self {
        let cards = seats::seats(node_count, card, area);
        Self { area, cards, groups: Vec::new(), walls: Walls::default() }
    }

    /// Positions the cards partway between two [`seating_order`]s, for animation. `fraction` runs from 0 to 1. The
    /// cards must still be where [`Self::new`] put them.
    pub(crate) fn seat(&mut self, from: &[NodeId], to: &[NodeId], fraction: f64) {
        let seats = self.cards.clone();
        let corner = |seat: usize| (f64::from(seats[seat].x), f64::from(seats[seat].y));
        for (new, node) in to.iter().enumerate() {
            let old = from.iter().position(|other| other == node).unwrap_or(new);
            let (x, y) = along(corner(old), corner(new), fraction);
            self.cards[node.slot()] =
                Rect { x: x.round() as u16, y: y.round() as u16, ..seats[new] };
        }
    }

    /// Builds the walls between a partition's groups. The cards must be in [`seating_order`]. Messages placed
    /// afterwards never cross a wall.
    pub(crate) fn build_walls(&mut self, groups: &[NodeSet]) {
        let mut order = seating_order(self.cards.len(), groups);
        let is_together = |left: &NodeId, right: &NodeId| {
            group_of(groups, *left).unwrap_or(0) == group_of(groups, *right).unwrap_or(0)
        };
        // The group at the top may sit at both ends of the order.
        let first_run = order.chunk_by(is_together).next().map_or(0, <[NodeId]>::len);
        order.rotate_left(first_run);
        let cards_of = |group: &[NodeId]| group.iter().map(|node| self.card(*node)).collect();
        let cards: Vec<Vec<_>> = order.chunk_by(is_together).map(cards_of).collect();
        self.walls = Walls::between(&cards, self.centre_of(order.iter().copied()));
        self.groups = groups.to_vec();
    }

    /// Whether this many blank columns or rows lie between any two cards.
    pub(crate) fn has_gaps(&self, margin: Margin) -> bool {
        self.cards.iter().enumerate().all(|(slot, card)| {
            !self.cards[..slot].iter().any(|earlier| earlier.intersects(card.outer(margin)))
        })
    }

    /// The share of the area that the cards cover.
    pub(crate) fn covered_percent(&self) -> u32 {
        100 * self.cards.iter().map(|card| card.area()).sum::<u32>() / self.area.area().max(1)
    }

    /// Whether no later card covers part of a server's name, which would turn s12 into s1.
    pub(crate) fn is_legible(&self, node: NodeId) -> bool {
        let name = self.cards[node.slot()].inner(Margin::new(1, 0));
        !self.cards.iter().skip(node.slot() + 1).any(|card| card.intersects(name))
    }

    /// The link from the edge of one server's card to that of another's, or to the wall between them.
    pub(crate) fn link(&self, from: NodeId, to: NodeId) -> Route {
        self.trim_to_cards(self.route(from, to), from, to, (0.0, 0.0))
    }

    /// The cell of the screen for a point.
    pub(crate) fn cell(&self, (x, y): Point) -> Position {
        let column = ((x + ROUNDING) / CELL_WIDTH).max(0.0) as u16;
        let row = ((y + ROUNDING) / CELL_HEIGHT).max(0.0) as u16;
        Position::new(self.area.x + column, self.area.y + row)
    }

    fn bounds(&self, cells: Rect) -> Bounds {
        // A dot's coordinates are those of its middle.
        let point = |x: u16, y: u16| {
            let (column, row) = (x.saturating_sub(self.area.x), y.saturating_sub(self.area.y));
            (f64::from(column) * CELL_WIDTH - 0.5, f64::from(row) * CELL_HEIGHT - 0.5)
        };
        Bounds { min: point(cells.x, cells.y), max: point(cells.right(), cells.bottom()) }
    }

    fn card(&self, node: NodeId) -> Bounds {
        self.bounds(self.cards.get(node.slot()).copied().unwrap_or_default())
    }

    fn nodes(&self) -> impl Iterator<Item = NodeId> {
        (0..self.cards.len()).map(NodeId::at_slot)
    }

    fn centre_of(&self, nodes: impl Iterator<Item = NodeId>) -> Point {
        let mut centre = (0.0, 0.0);
        for (count, node) in (1..).zip(nodes) {
            centre = along(centre, self.card(node).centre(), 1.0 / f64::from(count));
        }
        centre
    }

    /// Finds a route from inside one card to inside another, around walls and other cards. If the servers are in
    /// different groups, the route stops short of the wall.
    fn route(&self, from: NodeId, to: NodeId) -> Route {
        let line @ (start, end) = (self.card(from).centre(), self.card(to).centre());
        if are_apart(&self.groups, from, to) {
            let fraction = SHORT_OF_WALL * self.walls.hit(line).unwrap_or(0.5);
            return Route { start, bend: None, end: along(start, end, fraction) };
        }
        let straight = Route { start, bend: None, end };
        let is_within_walls = |route: &Route| route.legs().all(|leg| self.walls.hit(leg).is_none());
        let is_clear = |route: &Route| {
            is_within_walls(route) && !route.legs().any(|leg| self.is_behind_card(leg, from, to))
        };
        if is_clear(&straight) {
            return straight;
        }
        let ring_centre = self.centre_of(self.nodes());
        let group_centre =
            self.centre_of(self.nodes().filter(|node| !are_apart(&self.groups, from, *node)));
        // A detour leaves each card on the side that faces the inside of the ring.
        let [start, end] =
            [from, to].map(|node| self.card(node).grown((-1.0, -1.0)).nearest(ring_centre));
        let detours = BEND_POSITIONS.map(|position| Route {
            start,
            bend: Some(along(along(start, end, 0.5), group_centre, position)),
            end,
        });
        let clear = detours.into_iter().find(is_clear);
        clear.or_else(|| detours.into_iter().find(is_within_walls)).unwrap_or(straight)
    }

    /// Whether a line passes behind a card other than those of a sender and a receiver.
    fn is_behind_card(&self, line: (Point, Point), from: NodeId, to: NodeId) -> bool {
        self.nodes().any(|node| node != from && node != to && self.card(node).clip(line).is_some())
    }

    /// Trims both ends of a route to keep `margin` away from the two cards. If the cards are too close for that, the
    /// route shrinks to its midpoint or bend.
    fn trim_to_cards(&self, route: Route, from: NodeId, to: NodeId, margin: Point) -> Route {
        let fraction_max = if route.bend.is_some() { 1.0 } else { 0.5 };
        let exit_point = |node: NodeId, inside: Point, target: Point| {
            let exit = self.card(node).grown(margin).clip((inside, target)).map_or(0.0, |it| it.1);
            along(inside, target, exit.min(fraction_max))
        };
        let start = exit_point(from, route.start, route.bend.unwrap_or(route.end));
        if are_apart(&self.groups, from, to) {
            return Route { start, ..route };
        }
        Route {
            start,
            bend: route.bend,
            end: exit_point(to, route.end, route.bend.unwrap_or(route.start)),
        }
    }
}
