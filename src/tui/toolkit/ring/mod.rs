//! Ring geometry of the network pane: positions of the servers and a partition's walls. [`flights`] places the messages.
//!
//! It works in dots and cells, without colours. [`crate::tui::screen::network`] uses it for drawing and for clicks.

// A screen is a few thousand dots across at most, so no cast here can overflow.
#![allow(clippy::cast_precision_loss, clippy::cast_possible_truncation, clippy::cast_sign_loss)]

pub(crate) mod flights;

use super::dots::{Point, along};
use super::walls::{BADGE_COST, Route, Walls};
use crate::raft::ids::{NodeId, NodeSet};
use flights::Trail;
use ratatui::layout::{Margin, Position, Rect, Size};

/// The size of a cell, in dots.
const CELL_WIDTH: u16 = 2;
const CELL_HEIGHT: u16 = 4;
/// A link that is blocked by a wall ends after this fraction of the way to it.
const SHORT_OF_WALL: f64 = 0.9;
/// The smallest divisor, for points that coincide.
const EPSILON: f64 = 0.001;

/// The positions of the servers and the messages.
pub(crate) struct Ring {
    pub(crate) area: Rect,
    /// Each server with its badge, in server order.
    pub(crate) badges: Vec<(NodeId, Rect)>,
    /// Each badge together with the room for its timer, in the same order.
    slots: Vec<Rect>,
    /// The rows below each slot that are kept for a label: 0 or 1.
    label_height: u16,
    /// The servers that have a label.
    labelled: NodeSet,
    /// The messages, most important first.
    pub(crate) trails: Vec<Trail>,
    /// The cells of the messages and labels that have been placed.
    symbols: Vec<Rect>,
    /// The groups that the walls separate.
    groups: Vec<NodeSet>,
    pub(crate) walls: Walls,
}

impl Ring {
    /// Places the servers on a ring in order, with s1 at the top, and stretches it until it touches all four sides.
    /// `margins` are the cells that each badge needs around it: left, top, right and bottom.
    pub(crate) fn new(node_count: usize, badge: Size, margins: [u16; 4], area: Rect) -> Self {
        // The y axis points down, so -90 degrees is the top.
        let angle = |slot: usize| (360.0 * slot as f64 / node_count as f64 - 90.0).to_radians();
        let xs: Vec<_> = (0..node_count).map(|slot| angle(slot).cos()).collect();
        let ys: Vec<_> = (0..node_count).map(|slot| angle(slot).sin()).collect();
        let [left, top, right, bottom] = margins;
        // No badge touches the left or the right edge.
        let indent = left.max(1);
        let free_width = area.width.saturating_sub(indent + badge.width + right.max(1));
        let free_height = area.height.saturating_sub(top + badge.height + bottom);
        let mut ring = Self {
            area,
            badges: Vec::new(),
            slots: Vec::new(),
            label_height: 0,
            labelled: NodeSet::default(),
            trails: Vec::new(),
            symbols: Vec::new(),
            groups: Vec::new(),
            walls: Walls::default(),
        };
        for slot in 0..node_count {
            let x = area.x + indent + stretch(&xs, slot, free_width);
            let y = area.y + top + stretch(&ys, slot, free_height);
            let rect = Rect::new(x, y, badge.width, badge.height);
            ring.badges.push((NodeId::at_slot(slot), rect.intersection(area)));
            ring.slots.push(Rect::new(
                x - left,
                y - top,
                left + badge.width + right,
                top + badge.height + bottom,
            ));
        }
        ring
    }

    /// Moves the servers of a new ring this fraction of the way from one [`seating_order`] to another.
    pub(crate) fn seat(&mut self, from: &[NodeId], to: &[NodeId], fraction: f64) {
        let (badges, slots) = (self.badges.clone(), self.slots.clone());
        let moved = |old: Rect, new: Rect| {
            let corner = |rect: Rect| (f64::from(rect.x), f64::from(rect.y));
            let (x, y) = along(corner(old), corner(new), fraction);
            Rect { x: x.round() as u16, y: y.round() as u16, ..new }
        };
        for (new, node) in to.iter().enumerate() {
            let old = from.iter().position(|other| other == node).unwrap_or(new);
            self.badges[node.slot()].1 = moved(badges[old].1, badges[new].1);
            self.slots[node.slot()] = moved(slots[old], slots[new]);
        }
    }

    /// Puts up walls between groups that sit in their [`seating_order`]. Messages that are added later stay within them.
    pub(crate) fn divide(&mut self, groups: &[NodeSet]) {
        let mut order = seating_order(self.badges.len(), groups);
        let is_together = |left: &NodeId, right: &NodeId| {
            group_of(groups, *left).unwrap_or(0) == group_of(groups, *right).unwrap_or(0)
        };
        // The group at the top may sit at both ends of the order.
        let first_run = order.chunk_by(is_together).next().map_or(0, <[NodeId]>::len);
        order.rotate_left(first_run);
        // A timer below a badge counts as part of it, but a number beside it can give way.
        let position = |node: &NodeId| {
            (self.centre(self.badge(*node)).0, self.centre(self.slots[node.slot()]).1)
        };
        let positions: Vec<Vec<_>> =
            order.chunk_by(is_together).map(|group| group.iter().map(position).collect()).collect();
        let (x, y) =
            order.iter().map(position).fold((0.0, 0.0), |sum, (x, y)| (sum.0 + x, sum.1 + y));
        let centre = (x / order.len() as f64, y / order.len() as f64);
        let cost = |point: Point| {
            let cell = self.cell(point);
            if point.0 < 0.0 || point.1 < 0.0 || !self.area.contains(cell) {
                return None;
            }
            let with_label =
                |slot: &Rect| Rect { height: slot.height + self.label_height, ..*slot };
            match self.slots.iter().position(|slot| with_label(slot).contains(cell)) {
                Some(slot) if self.badges[slot].1.contains(cell) => Some(BADGE_COST),
                Some(_) => Some(1),
                None => Some(0),
            }
        };
        self.walls = Walls::between(&positions, centre, cost);
        self.groups = groups.to_vec();
    }

    /// Whether all badges and their margins lie inside the area, and none overlaps another.
    pub(crate) fn is_disjoint(&self) -> bool {
        self.slots.iter().enumerate().all(|(index, slot)| {
            let overlaps = |earlier: &Rect| earlier.intersects(*slot);
            self.area.intersection(*slot) == *slot && !self.slots[..index].iter().any(overlaps)
        })
    }

    /// Lets a server's badge take its margins too.
    pub(crate) fn enlarge(&mut self, node: NodeId) {
        self.badges[node.slot()] = (node, self.slots[node.slot()]);
    }

    /// The share of the area that the badges and their margins cover.
    pub(crate) fn covered_percent(&self) -> u32 {
        100 * self.slots.iter().map(|slot| slot.area()).sum::<u32>() / self.area.area().max(1)
    }

    /// Gives the last row of each server's margins to a label.
    pub(crate) fn with_label_rows(mut self) -> Self {
        self.label_height = 1;
        for slot in &mut self.slots {
            slot.height -= 1;
        }
        self
    }

    /// Reserves the cells for a label below a server, if they are free. `is_framed` says that a ring surrounds the badge. The
    /// label then goes below the ring or, without a row for that, onto its lower edge.
    pub(crate) fn add_label(&mut self, node: NodeId, width: u16, is_framed: bool) -> Option<Rect> {
        let badge = self.badge(node);
        let slot = self.slots[node.slot()];
        let y = badge.bottom() + if is_framed { self.label_height } else { 0 };
        let x = (2 * badge.x + badge.width).saturating_sub(width).div_ceil(2);
        if self.label_height == 0 && (y >= slot.bottom() || width > badge.width) {
            return None;
        }
        // A label that touches another server would seem to belong to that one.
        let is_clear = |label: &Rect| {
            let with_gaps = label.outer(Margin::new(1, 0));
            self.is_free(*label)
                && !self.slots.iter().any(|other| *other != slot && other.intersects(*label))
                && !self.badges.iter().any(|(_, other)| other.intersects(with_gaps))
        };
        let places =
            [x, x.saturating_sub(1), x + 1].map(|x| Rect::new(x, y, width, 1).clamp(self.area));
        let label = places.into_iter().find(is_clear)?;
        self.symbols.push(label);
        self.labelled.insert(node);
        Some(label)
    }

    /// The cells for a line below a server's badge and its label. `None` if the label has taken the only row.
    pub(crate) fn line_below(&self, node: NodeId) -> Option<Rect> {
        let badge = self.badge(node);
        let skipped = u16::from(self.labelled.contains(node));
        (skipped <= self.label_height).then_some(Rect {
            y: badge.bottom() + skipped,
            height: 1,
            ..badge
        })
    }

    pub(crate) fn badge(&self, node: NodeId) -> Rect {
        self.badges.get(node.slot()).map_or(Rect::ZERO, |(_, badge)| *badge)
    }

    /// Whether no later badge covers part of a server's name, which would turn s12 into s1.
    pub(crate) fn is_legible(&self, node: NodeId) -> bool {
        let name = self.badge(node).inner(Margin::new(1, 0));
        let mut later = self.badges.iter().skip(node.slot() + 1);
        !later.any(|(_, badge)| badge.intersects(name))
    }

    fn centre(&self, cells: Rect) -> Point {
        let x = f64::from(cells.x.saturating_sub(self.area.x)) + f64::from(cells.width) / 2.0;
        let y = f64::from(cells.y.saturating_sub(self.area.y)) + f64::from(cells.height) / 2.0;
        // A dot's coordinates are those of its middle.
        (x * f64::from(CELL_WIDTH) - 0.5, y * f64::from(CELL_HEIGHT) - 0.5)
    }

    /// The link from the edge of one server's badge to that of another's, or to the wall between them.
    pub(crate) fn link(&self, from: NodeId, to: NodeId) -> Route {
        self.route(from, to, |node| self.badge(node).as_size())
    }

    /// The part of a link that lies outside a rectangle of the given size around the centre of each badge.
    fn route(&self, from: NodeId, to: NodeId, size_at: impl Fn(NodeId) -> Size) -> Route {
        let line @ (start, end) = (self.centre(self.badge(from)), self.centre(self.badge(to)));
        // The first point on the way to `target` that is clear of a badge, but at most this fraction of that way.
        let clear_of = |node: NodeId, target: Point, fraction_max: f64| {
            let size = size_at(node);
            let centre = self.centre(self.badge(node));
            let clear_x = f64::from(size.width * CELL_WIDTH) / 2.0;
            let clear_y = f64::from(size.height * CELL_HEIGHT) / 2.0;
            let dx = (target.0 - centre.0).abs().max(EPSILON);
            let dy = (target.1 - centre.1).abs().max(EPSILON);
            along(centre, target, (clear_x / dx).min(clear_y / dy).min(fraction_max))
        };
        if are_apart(&self.groups, from, to) {
            let wall = along(start, end, SHORT_OF_WALL * self.walls.hit(line).unwrap_or(0.5));
            Route { start: clear_of(from, wall, 1.0), bend: None, end: wall }
        } else if let Some(bend) = self.walls.detour(line) {
            Route {
                start: clear_of(from, bend, 1.0),
                bend: Some(bend),
                end: clear_of(to, bend, 1.0),
            }
        } else {
            Route { start: clear_of(from, end, 0.5), bend: None, end: clear_of(to, start, 0.5) }
        }
    }

    /// The cell of the screen for a point.
    pub(crate) fn cell(&self, (x, y): Point) -> Position {
        let column = (x.round() / f64::from(CELL_WIDTH)).max(0.0) as u16;
        let row = (y.round() / f64::from(CELL_HEIGHT)).max(0.0) as u16;
        Position::new(self.area.x + column, self.area.y + row)
    }

    /// Whether these cells lie inside the area, and on no badge.
    fn is_beside_badges(&self, cells: Rect) -> bool {
        self.area.intersection(cells) == cells
            && !self.badges.iter().any(|(_, badge)| badge.intersects(cells))
    }

    /// Whether a symbol is clear of the badges, and has a column between it and every other symbol.
    pub(crate) fn is_free(&self, symbol: Rect) -> bool {
        let with_gaps = symbol.outer(Margin::new(1, 0));
        self.is_beside_badges(symbol)
            && !self.symbols.iter().any(|other| other.intersects(with_gaps))
    }
}

/// One of `values`, scaled so that the smallest becomes 0 and the largest `length`. If all are equal, it is the middle.
fn stretch(values: &[f64], slot: usize, length: u16) -> u16 {
    let low = values.iter().copied().fold(f64::MAX, f64::min);
    let high = values.iter().copied().fold(f64::MIN, f64::max);
    let fraction = if high - low < EPSILON { 0.5 } else { (values[slot] - low) / (high - low) };
    (fraction * f64::from(length)).round() as u16
}

fn group_of(groups: &[NodeSet], node: NodeId) -> Option<usize> {
    groups.iter().position(|group| group.contains(node))
}

/// Whether two servers are in different groups. A server that has been removed may be in none.
pub(crate) fn are_apart(groups: &[NodeSet], one: NodeId, other: NodeId) -> bool {
    matches!((group_of(groups, one), group_of(groups, other)), (Some(one), Some(other)) if one != other)
}

/// The servers around the ring, clockwise from the top, such that each group sits together. If the groups already do so in
/// numerical order, that order is kept. A server without a group sits with the first one.
pub(crate) fn seating_order(node_count: usize, groups: &[NodeSet]) -> Vec<NodeId> {
    let nodes = || (0..node_count).map(NodeId::at_slot);
    let group = |node| group_of(groups, node).unwrap_or(0);
    let first_of_group = |node: &NodeId| nodes().position(|other| group(other) == group(*node));
    let mut order: Vec<_> = nodes().collect();
    // The last servers are next to s1, so those of its group can stay.
    if let Some(last_to_move) = order.iter().rposition(|node| first_of_group(node) != Some(0)) {
        order[..=last_to_move].sort_by_cached_key(first_of_group);
    }
    order
}
